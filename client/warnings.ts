import type { Clock } from '../contract/clock.js';

/** A warning about a setting or usage that works now but can break a lock later. */
export interface LockWarning {
  /** Stable identifier of the kind of problem, such as `unknown_option`. */
  readonly code: string;
  /** The problem, its effect and the fix. Contains no key and no secret. */
  readonly message: string;
}

/** Receives each warning once. Its exceptions are ignored. */
export type OnWarning = (warning: LockWarning) => void;

/** Maximum remembered subjects, to bound memory. Beyond it, warnings about new subjects are dropped. */
const MAX_SUBJECTS = 500;

/** Passes on at most one warning per subject every `repeatMs`. Never throws. */
export class Warnings<Warning = LockWarning> {
  readonly #onWarning: (warning: Warning) => void;
  readonly #clock: Clock;
  readonly #repeatMs: number;
  readonly #givenAtMs = new Map<string, number>();

  constructor(onWarning: (warning: Warning) => void, clock: Clock, repeatMs = Number.POSITIVE_INFINITY) {
    this.#onWarning = onWarning;
    this.#clock = clock;
    this.#repeatMs = repeatMs;
  }

  give(subject: string, warning: Warning): void {
    const nowMs = this.#clock.monoMs();
    for (const [given, atMs] of this.#givenAtMs) {
      if (nowMs - atMs < this.#repeatMs) break;
      this.#givenAtMs.delete(given);
    }
    if (this.#givenAtMs.has(subject) || this.#givenAtMs.size >= MAX_SUBJECTS) return;
    this.#givenAtMs.set(subject, nowMs);
    try {
      this.#onWarning(warning);
    } catch {
      // The listener's own fault must fail neither a lock nor the telemetry.
    }
  }
}

/** Warns through Node, where `--no-warnings` silences it and `process.on('warning')` sees it. */
export function warnThroughNode(warning: string | LockWarning): void {
  if (typeof warning === 'string') process.emitWarning(warning, 'RedisLockWarning');
  else process.emitWarning(warning.message, { type: 'RedisLockWarning', code: warning.code });
}
