import type { Schedule, StartSchedule } from './ports.js';

export interface RepeatOptions {
  readonly schedule: StartSchedule;
  /** Called when a sample rejects, which means a bug in the exporter. */
  readonly reportFault: (error: unknown) => void;
  /** Called when a tick comes while a sample is running. */
  readonly onBusy?: () => void;
}

/** Runs samples on a schedule, one at a time. */
export class RepeatedSample {
  readonly #options: RepeatOptions;
  readonly #sample: () => Promise<void>;
  #schedule: Schedule | undefined;
  #running: Promise<void> | undefined;

  constructor(options: RepeatOptions, sample: () => Promise<void>) {
    this.#options = options;
    this.#sample = sample;
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  start(): void {
    this.#schedule = this.#options.schedule(() => this.tick());
  }

  async stop(): Promise<void> {
    this.#schedule?.stop();
    await this.#running;
  }

  /** Ms until the next tick by the schedule; 0 without one. */
  msToNext(): number {
    return this.#schedule?.msToNext() ?? 0;
  }

  tick(): Promise<void> {
    if (this.#running !== undefined) this.#options.onBusy?.();
    return this.run();
  }

  /** Starts a sample, or joins the running one. Never rejects. */
  run(): Promise<void> {
    this.#running ??= this.#sample()
      .catch(this.#options.reportFault)
      .finally(() => {
        this.#running = undefined;
      });
    return this.#running;
  }
}
