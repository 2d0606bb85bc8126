import type { Clock } from '../../../contract/clock.js';
import type { NamedReading } from '../../../lua/exporter/sampling-scripts.js';
import type { LockKeys } from '../../libraries/patterns.js';
import { type Failure, readFailure } from '../../redis/errors.js';
import type { Queries, StepReply } from '../../redis/queries.js';
import type { StepSize } from '../../redis/scan.js';
import type { KeyspaceView } from '../keys/keyspace.js';
import type { KeyspacePart, ReadingTime } from '../keys/known-key.js';

// A sweep is one run of the periodic SCAN for lock keys on one Redis node. Each step of it is one SCAN call, together
// with reading the keys found. A sweep that reaches a limit stops early, and the next one continues from its cursor.

export interface SweepLimits {
  /** The sweep stops early after this long. */
  readonly deadlineMs: number;
  /**
   * The sweep stops early when it has found this many lock keys. The value is read at each step, because the limit is
   * shared with the other monitored databases and so can change.
   */
  readonly maxKeys: number;
  /** Whether only `--discover` selects a key. Those are forgotten first when there are too many. */
  readonly isFound?: ((name: string) => boolean) | undefined;
}

interface SweepOptions {
  readonly step: Queries['step'];
  readonly view: KeyspaceView;
  readonly part: KeyspacePart;
  readonly size: StepSize;
  readonly lockKeys: LockKeys;
  readonly clock: Clock;
  readonly limits: SweepLimits;
  /** Stops the sweep between two steps. */
  readonly signal: AbortSignal;
}

export interface SweepCounts {
  /** Distinct lock keys. */
  readonly keys: number;
  /** Keys whose type or content shows that they are not locks. */
  readonly ignored: number;
  /** Keys that were gone when they were read. */
  readonly vanished: number;
  /** Keys that were on another node. */
  readonly moved: number;
  /** Keys that the Redis user lacks the ACL permission to read. */
  readonly unreadable: number;
  /** Number of scan steps. */
  readonly steps: number;
  /** Server time that the sweep cost, in µs. */
  readonly costUs: number;
}

export type CutReason = 'time_limit' | 'max_keys';

/** How a sweep ended. `cut`: it reached a limit, and the next sweep resumes at `cursor`. */
export type SweepOutcome = { readonly counts: SweepCounts } & (
  | { readonly kind: 'done'; readonly serverUs: number }
  | { readonly kind: 'cut'; readonly by: CutReason; readonly cursor: string }
  | { readonly kind: 'stopped' }
  | ({ readonly kind: 'failed' } & Failure)
);

export const NO_COUNTS: SweepCounts = Object.freeze({
  keys: 0,
  ignored: 0,
  vanished: 0,
  moved: 0,
  unreadable: 0,
  steps: 0,
  costUs: 0,
});

/**
 * Scans a part of the keyspace from `cursor`, step by step, and updates the view. Rejects only for a bug in the
 * exporter, never for a failure of Redis, and leaves no step in flight.
 */
export function runSweep(cursor: string, options: SweepOptions): Promise<SweepOutcome> {
  if (cursor === '0') options.part.beginRound();
  else options.part.resumeRound();
  return new Sweep(options).run(cursor);
}

class Sweep {
  readonly counts = { ...NO_COUNTS };
  readonly #options: SweepOptions;
  readonly #deadlineMs: number;
  /** Time at which the step in flight was sent. */
  #sentMs = 0;

  constructor(options: SweepOptions) {
    this.#options = options;
    this.#deadlineMs = options.clock.monoMs() + options.limits.deadlineMs;
  }

  /** Decodes and applies the keys of one step while Redis works on the next. */
  async run(start: string): Promise<SweepOutcome> {
    let pending = this.#send(start);
    try {
      for (;;) {
        const reply = await pending;
        const time = { monoMs: this.#options.clock.monoMs(), serverUs: reply.serverUs, sentMs: this.#sentMs };
        this.#options.size.learn(reply.costUs);
        this.counts.steps += 1;
        this.counts.costUs += reply.costUs;
        const end = this.#endAfter(reply, time);
        if (end === undefined) pending = this.#send(reply.cursor);
        for (const key of reply.keys) this.#apply(key, time);
        if (end !== undefined) return end;
      }
    } catch (error) {
      // Wait for the step in flight, at most one command timeout. Only the first error matters.
      await pending.catch(() => {});
      return { kind: 'failed', counts: this.counts, ...readFailure(error) };
    }
  }

  #send(cursor: string): Promise<StepReply> {
    const { step, lockKeys, size, clock } = this.#options;
    this.#sentMs = clock.monoMs();
    return step({ cursor, lockKeys, count: size.count });
  }

  /**
   * Returns the outcome if the sweep ends with this step, or undefined to continue. Only cursor 0 means that the SCAN
   * is complete; a step without keys does not.
   */
  #endAfter({ cursor, found }: StepReply, { monoMs, serverUs }: ReadingTime): SweepOutcome | undefined {
    const { counts } = this;
    const { limits, signal } = this.#options;
    if (cursor === '0') return { kind: 'done', counts, serverUs };
    if (signal.aborted) return { kind: 'stopped', counts };
    const isFull = counts.keys + found >= limits.maxKeys;
    if (!isFull && monoMs < this.#deadlineMs) return undefined;
    return { kind: 'cut', by: isFull ? 'max_keys' : 'time_limit', counts, cursor };
  }

  #apply({ name, reading }: NamedReading, time: ReadingTime): void {
    const { view, part } = this.#options;
    const { counts } = this;
    if (reading.state === 'gone') counts.vanished += 1;
    else if (reading.state === 'elsewhere') counts.moved += 1;
    else if (reading.state === 'unreadable') counts.unreadable += 1;
    else {
      const seen = view.see(part, name, reading, time);
      if (seen === 'first') counts.keys += 1;
      if (seen === 'ignored') counts.ignored += 1;
    }
  }
}
