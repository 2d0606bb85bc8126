import type { Clock } from '../../contract/clock.js';
import type { AcquireArgs, LockArgs, RenewArgs } from '../../lua/arguments.js';
import { FORM_SCRIPTS } from '../../lua/forms/form-scripts.js';
import type {
  AcquireReply,
  CheckReply,
  NotOwned,
  ReleaseReply,
  RenewReply,
  WrongType,
} from '../../lua/replies.js';
import type { LockScripts } from '../../lua/scripts.js';
import type { Masters } from './masters.js';
import { type Question, type Verdict, vote } from './vote.js';

/**
 * The masters get a lease that is longer by this fraction plus `DRIFT_MS`, because their clocks may run faster than the
 * holder's.
 */
const DRIFT_SHARE = 0.01;
const DRIFT_MS = 2;
/**
 * How long an acquire waits for the remaining masters when a majority has replied but the vote is split. After that it
 * counts as refused, and the caller releases its grants and may try again.
 */
const TIE_BREAK_MS = 100;

type AnyReply = AcquireReply | RenewReply | ReleaseReply;

/**
 * Runs each lock script on all masters, and combines the majority's replies into one. Times in that reply use the client's
 * clock, because the clocks of the masters cannot be compared.
 */
export class MajorityScripts implements LockScripts {
  readonly #masters: Masters;
  readonly #scripts: LockScripts;
  readonly #clock: Clock;
  readonly #originMs: number;

  /** @param scripts the scripts that run on a single master */
  constructor(masters: Masters, scripts: LockScripts, clock: Clock) {
    this.#masters = masters;
    this.#scripts = scripts;
    this.#clock = clock;
    this.#originMs = clock.wallMs() - clock.monoMs();
  }

  /**
   * Acquires the lock in two rounds. First, each master that grants it proposes a fencing token. Then the highest token
   * is stored on all of these masters. Every later majority includes one of them, so later tokens are higher.
   */
  async acquire(_: unknown, args: AcquireArgs): Promise<AcquireReply> {
    const granted = await this.#vote('granted', {
      ask: (master) => this.#scripts.acquire(master, withDrift(args)),
      tieBreakMs: TIE_BREAK_MS,
    });
    if (!granted.isYes) return this.#refusal(granted.replies);
    const { form } = args;
    if (!form?.fenceTtlMs) return { word: 'granted', serverUs: this.#nowUs(), fence: null };
    const fence = Math.max(...[...granted.replies.values()].map((reply) => reply.fence ?? 0));
    const stored = await this.#vote('held', {
      ask: (master) => FORM_SCRIPTS.confirm(master, { ...args, fence }, form),
      masters: [...granted.replies.keys()],
    });
    return stored.isYes ? { word: 'granted', serverUs: this.#nowUs(), fence } : this.#refusal(stored.replies);
  }

  async renew(_: unknown, args: RenewArgs): Promise<RenewReply> {
    const verdict = await this.#vote('renewed', {
      ask: (master) => this.#scripts.renew(master, withDrift(args)),
    });
    return verdict.isYes ? { word: 'renewed', serverUs: this.#nowUs() } : this.#loss(verdict.replies);
  }

  async release(_: unknown, args: LockArgs): Promise<ReleaseReply> {
    const verdict = await this.#vote('released', { ask: (master) => this.#scripts.release(master, args) });
    return verdict.isYes ? { word: 'released', serverUs: this.#nowUs() } : this.#loss(verdict.replies);
  }

  async check(_: unknown, args: LockArgs): Promise<CheckReply> {
    const verdict = await this.#vote('held', { ask: (master) => this.#scripts.check(master, args) });
    if (!verdict.isYes) return this.#loss(verdict.replies);
    return { word: 'held', serverUs: this.#nowUs(), leftMs: leastLeftMs([...verdict.replies.values()]) };
  }

  #vote<Word extends AnyReply['word'], Yes extends Extract<AnyReply, { word: Word }>>(
    word: Word,
    question: Pick<Question<AnyReply, Yes>, 'ask'> & Partial<Question<AnyReply, Yes>>,
  ): Promise<Verdict<AnyReply, Yes>> {
    const isYes = (reply: AnyReply): reply is Yes => reply.word === word;
    return vote(
      { masters: this.#masters.all, needed: this.#masters.majority, isYes, ...question },
      this.#clock,
    );
  }

  #refusal(replies: readonly AnyReply[]): AcquireReply {
    return wrongTypeOf(replies) ?? { word: 'held', serverUs: this.#nowUs(), leftMs: leastLeftMs(replies) };
  }

  #loss(replies: readonly AnyReply[]): NotOwned | WrongType {
    const [latest] = replies
      .filter((reply) => 'latestFence' in reply)
      .sort((a, b) => (b.latestFence ?? 0) - (a.latestFence ?? 0));
    if (latest === undefined) return { word: 'wrong_type', of: 'lock' };
    const serverUs = this.#nowUs();
    const { latestGrantUs: grantUs } = latest;
    return {
      ...latest,
      serverUs,
      latestGrantUs: grantUs === null ? null : serverUs - (latest.serverUs - grantUs),
    };
  }

  #nowUs(): number {
    return Math.round((this.#originMs + this.#clock.monoMs()) * 1000);
  }
}

function withDrift<Args extends RenewArgs>(args: Args): Args {
  return { ...args, leaseMs: Math.ceil(args.leaseMs * (1 + DRIFT_SHARE)) + DRIFT_MS };
}

function wrongTypeOf(replies: readonly AnyReply[]): WrongType | undefined {
  return replies.every((reply) => reply.word === 'wrong_type') ? replies[0] : undefined;
}

/** The shortest remaining lease among the replies; `null` when no key has an expiry. */
function leastLeftMs(replies: readonly AnyReply[]): number | null {
  const left = replies.flatMap((reply) => ('leftMs' in reply ? (reply.leftMs ?? []) : 0));
  return left.length === 0 ? null : Math.min(...left);
}
