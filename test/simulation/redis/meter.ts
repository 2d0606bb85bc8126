import type { Clock } from '../../../contract/clock.js';

/** CPU time of Redis 7.0, rounded from measurements. A command in a script or a pipeline needs no system call. */
const COST_US = { command: 7, inScript: 2, scannedKey: 0.3, inputByte: 0.001, byteInScript: 0.005 };
const MONITOR_COST_US = { command: 5, inScript: 1.7, byte: 0.049 };

/** Redis averages its instantaneous rates over 16 samples. */
const RATE = { sampleMs: 100, samples: 16 };

export type Work = 'command' | 'inScript';

export function monitorCostUs(work: Work, lines: number, bytes: number): number {
  return lines * MONITOR_COST_US[work] + bytes * MONITOR_COST_US.byte;
}

/** The counters and the clock of a server. Its work takes time, so its clock can be ahead of the simulation's. */
export class Meter {
  commands = 0;
  inputBytes = 0;
  cpuUs = 0;
  /** The part of `cpuUs` that MONITOR has caused. */
  monitorCpuUs = 0;
  readonly #clock: Clock;
  #busyUntilUs = 0;
  /** The totals before the first command of each sample, the oldest first. */
  readonly #samples: { readonly index: number; readonly commands: number; readonly inputBytes: number }[] =
    [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  nowUs(): number {
    return Math.max(this.#busyUntilUs, Math.floor(this.#clock.wallMs() * 1000));
  }

  /** Time until the work that has arrived is done. */
  backlogMs(): number {
    return this.nowUs() / 1000 - this.#clock.wallMs();
  }

  ran(work: Work, inputBytes: number): void {
    this.#count(1, inputBytes);
    this.#work(COST_US[work] + inputBytes * COST_US.inputByte);
  }

  /** A script has read a value, which Lua copies and encodes. */
  readInScript(bytes: number): void {
    this.#work(bytes * COST_US.byteInScript);
  }

  scanned(keys: number): void {
    this.#work(keys * COST_US.scannedKey);
  }

  /** Counts commands that were spread over the time before, and so delay nobody. */
  ranMeanwhile(commands: number, inputBytes: number): void {
    this.#count(commands, inputBytes);
    this.cpuUs += commands * COST_US.command + inputBytes * COST_US.inputByte;
  }

  printed(work: Work, lines: number, bytes: number): void {
    const costUs = monitorCostUs(work, lines, bytes);
    this.cpuUs += costUs;
    this.monitorCpuUs += costUs;
  }

  rates(): { readonly commandsPerS: number; readonly bytesPerS: number } {
    this.#count(0, 0);
    const [first = this, last = this] = [this.#samples[0], this.#samples.at(-1)];
    const seconds = (RATE.sampleMs * RATE.samples) / 1000;
    return {
      commandsPerS: (last.commands - first.commands) / seconds,
      bytesPerS: (last.inputBytes - first.inputBytes) / seconds,
    };
  }

  #count(commands: number, inputBytes: number): void {
    const index = Math.floor(this.#clock.monoMs() / RATE.sampleMs);
    const samples = this.#samples;
    if (samples.at(-1)?.index !== index) {
      samples.push({ index, commands: this.commands, inputBytes: this.inputBytes });
      while ((samples[0]?.index ?? index) < index - RATE.samples) samples.shift();
    }
    this.commands += commands;
    this.inputBytes += inputBytes;
  }

  #work(us: number): void {
    this.cpuUs += us;
    this.#busyUntilUs = this.nowUs() + Math.round(us);
  }
}
