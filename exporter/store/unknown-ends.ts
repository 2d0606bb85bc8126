import type { Observation } from '../model/events.js';

/** The trace reports an end later than the watch by less than this, or its stream breaks. */
const TRACE_LAG_MS = 3000;
const MAX_WAITING = 20_000;
const MAX_ENDED_KEYS = 50_000;

export interface UnknownEndsContext {
  readonly count: (resource: string) => void;
  /** Redis's clock since which all commands for the key are traced without a gap. */
  readonly tracedSinceUs: (key: string) => number | undefined;
}

interface Waiting extends Pick<Observation, 'resource' | 'key'> {
  readonly tracedSinceUs: number;
  readonly dueMs: number;
}

/**
 * Counts the ends that the watch cannot explain, unless the trace has seen them. That is decided within seconds, by the
 * stream of that time, so a trace that comes back later vouches for nothing that it missed.
 */
export class UnknownEnds {
  readonly #context: UnknownEndsContext;
  #waiting: Waiting[] = [];
  /** Keys with a traced end, in this period and in the one before. */
  #ended = { now: new Set<string>(), before: new Set<string>(), untilMs: 0 };

  constructor(context: UnknownEndsContext) {
    this.#context = context;
  }

  /** @param tracedSinceUs start of the stream that counts for this hold; undefined if there is none */
  add({ resource, key }: Observation, tracedSinceUs: number | undefined, nowMs: number): void {
    if (tracedSinceUs === undefined || this.#waiting.length >= MAX_WAITING) this.#context.count(resource);
    else this.#waiting.push({ resource, key, tracedSinceUs, dueMs: nowMs + TRACE_LAG_MS });
  }

  /** The trace has seen a hold of this key end. */
  traced(key: string): void {
    if (this.#ended.now.size < MAX_ENDED_KEYS) this.#ended.now.add(key);
  }

  /** Call it every second. */
  tick(nowMs: number): void {
    const { now, before, untilMs } = this.#ended;
    const waiting = this.#waiting;
    this.#waiting = waiting.filter(({ dueMs }) => dueMs > nowMs);
    for (const { resource, key, tracedSinceUs, dueMs } of waiting) {
      if (dueMs > nowMs) break;
      const isTraced =
        (now.has(key) || before.has(key)) && this.#context.tracedSinceUs(key) === tracedSinceUs;
      if (!isTraced) this.#context.count(resource);
    }
    if (nowMs >= untilMs) this.#ended = { now: new Set(), before: now, untilMs: nowMs + 3 * TRACE_LAG_MS };
  }
}
