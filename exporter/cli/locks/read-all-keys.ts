import type { Clock } from '../../../contract/clock.js';
import type { LiveKey } from '../../../lua/exporter/sampling-scripts.js';
import type { LockKeys } from '../../libraries/patterns.js';
import { sleep } from '../../model/sleep.js';
import type { Deployment, SampledNode } from '../../redis/deployment.js';
import { COMMAND_DUTY_SHARE, DutyBudget } from '../../redis/duty-budget.js';
import { countKeys, type KeysRead, Scan } from '../../redis/scan.js';

interface AllKeysOptions {
  readonly deployment: Pick<Deployment, 'nodes'>;
  readonly clock: Clock;
  readonly deadlineMs: number;
  /** Only these keys are read. */
  readonly lockKeys: LockKeys;
  /** Called for each key. @param name one character for each byte */
  readonly onKey: (name: string, live: LiveKey) => void;
  /** Called for each key that the user may not read. */
  readonly onUnreadable?: () => void;
  /** Awaited after each step. Its time does not count against the deadline. */
  readonly afterStep?: () => Promise<void>;
  /** Called after each step. */
  readonly onProgress: (read: KeysRead) => void;
}

/**
 * Reads the keys of Redis once, one server after the other, until the time is up. Writes nothing.
 * @throws StepFailure when a server does not answer, or refuses
 */
export async function readAllKeys(options: AllKeysOptions): Promise<KeysRead & { readonly isCut: boolean }> {
  const end = { atMs: options.clock.monoMs() + options.deadlineMs };
  const { sweep: nodes } = await options.deployment.nodes();
  const read = { keys: 0, total: 0 };
  for (const node of nodes) read.total += await countKeys(node);
  let isCut = false;
  for (const node of nodes) isCut = !(await readNode(node, options, read, end)) || isCut;
  return { ...read, isCut };
}

/** Scans one server. Returns false if the time ran out before the scan was complete. */
async function readNode(
  node: SampledNode,
  { clock, lockKeys, onKey, onUnreadable, afterStep, onProgress }: AllKeysOptions,
  read: { keys: number; readonly total: number },
  end: { atMs: number },
): Promise<boolean> {
  const duty = new DutyBudget(COMMAND_DUTY_SHARE);
  const scan = new Scan(node, lockKeys);
  for (;;) {
    const startMs = clock.monoMs();
    if (startMs >= end.atMs) return false;
    const step = await scan.step(({ name, reading }) => {
      read.keys += 1;
      if (reading.state === 'there') onKey(name, reading);
      else if (reading.state === 'unreadable') onUnreadable?.();
    });
    const readMs = clock.monoMs();
    await afterStep?.();
    end.atMs += clock.monoMs() - readMs;
    duty.spend(startMs, step.costUs);
    onProgress(read);
    await sleep(clock, duty.waitMs(clock.monoMs()));
    if (step.isLast) return true;
  }
}
