import { isQueued, isShared } from '../../../../contract/forms.js';
import type { AcquireArgs, LockArgs, RenewArgs } from '../../../../lua/arguments.js';
import { helperKey } from '../../../../lua/forms/helper-keys.js';
import type {
  AcquireReply,
  CheckReply,
  Held,
  NotOwned,
  ReleaseReply,
  RenewReply,
  WrongType,
} from '../../../../lua/replies.js';
import { formOf, ModelQueue, mayShare, suffixOf } from './model-queue.js';

/** One lock script and its arguments. */
export type ScriptCall =
  | { readonly name: 'acquire'; readonly args: AcquireArgs }
  | { readonly name: 'renew'; readonly args: RenewArgs }
  | { readonly name: 'release'; readonly args: LockArgs }
  | { readonly name: 'check'; readonly args: LockArgs };

export type ScriptReply = AcquireReply | RenewReply | ReleaseReply | CheckReply;

type Key = string | Buffer;

const LARGEST_INTEGER = Number.MAX_SAFE_INTEGER;
/** The value of a key whose type no lock script writes, such as a hash. */
const OTHER_TYPE = '\0other type';

/**
 * The hand-written twin of the lock scripts in `lua/`, for every lock type. It needs no Redis and has its own clock, so
 * that tests are exact and fast. `model-redis.test.ts` and `test/quick/lua/script-model.test.ts` compare it with
 * the scripts on a real server.
 *
 * It leaves out the changing life of a fence key, which here always follows `fenceTtlMs`.
 */
export class ModelRedis {
  readonly runId: string;
  readonly #nowUs: () => number;
  /** The values of each key, with the time in ms at which each ends. Only a shared lock has several. */
  readonly #keys = new Map<string, Map<string, number>>();
  readonly #queues = new Map<string, ModelQueue>();

  /** @param nowUs the server's own clock in whole µs */
  constructor(runId: string, nowUs: () => number) {
    this.runId = runId;
    this.#nowUs = nowUs;
  }

  run(call: ScriptCall): ScriptReply {
    switch (call.name) {
      case 'acquire':
        return this.acquire(call.args);
      case 'renew':
        return this.renew(call.args);
      case 'release':
        return this.release(call.args);
      case 'check':
        return this.check(call.args);
      default:
        return call satisfies never;
    }
  }

  acquire(args: AcquireArgs): AcquireReply {
    const { key, token, fenceKey, joinedToken, passesQueue } = args;
    if (this.#live(key).has(OTHER_TYPE)) return { word: 'wrong_type', of: 'lock' };
    if (this.#live(key).has(token)) return this.#grantedBefore(args);
    if (joinedToken !== undefined && !this.#live(key).has(joinedToken)) return this.#held(args);
    const isNext = !isQueued(formOf(token)) || passesQueue || this.queueOf(key).isNext(token);
    if (!this.#isOpenTo(args) || !isNext) return this.#refuse(args);
    if (fenceKey !== null && this.#live(fenceKey).has(OTHER_TYPE)) return { word: 'wrong_type', of: 'fence' };
    const fence = this.#grantFence(args);
    this.#setLease(args);
    this.queueOf(key).leave(token);
    return { word: 'granted', serverUs: this.#nowUs(), fence, ...this.#holderCount(args) };
  }

  renew(args: RenewArgs): RenewReply {
    if (!this.#live(args.key).has(args.token)) return this.#notOwned(args);
    this.#setLease(args);
    return { word: 'renewed', serverUs: this.#nowUs() };
  }

  release(args: LockArgs): ReleaseReply {
    this.queueOf(args.key).leave(args.token);
    if (!this.#live(args.key).delete(args.token)) return this.#notOwned(args);
    return { word: 'released', serverUs: this.#nowUs() };
  }

  check(args: LockArgs): CheckReply {
    return this.#live(args.key).has(args.token) ? this.#held(args) : this.#notOwned(args);
  }

  /** Stores the fence on which a majority of Redlock's masters agreed. */
  confirm(args: AcquireArgs & { fence: number }): CheckReply {
    const reply = this.check(args);
    if (reply.word === 'held') this.#storeFence(args, args.fence);
    return reply;
  }

  /** Writes a key as another program would. The value undefined makes it a hash. */
  set(key: Key, value: string | undefined, lifeMs = Infinity): void {
    this.#keys.set(String(key), new Map([[value ?? OTHER_TYPE, this.nowMs() + lifeMs]]));
  }

  delete(key: string): void {
    this.#keys.delete(key);
  }

  persist(key: string): void {
    const values = this.#live(key);
    for (const value of values.keys()) values.set(value, Infinity);
  }

  flush(): void {
    this.#keys.clear();
    this.#queues.clear();
  }

  /** Returns the value of a key, or the first token of a shared lock. A missing key and a hash have none. */
  valueOf(key: Key): string | undefined {
    const [value] = this.#live(key).keys();
    return value === OTHER_TYPE ? undefined : value;
  }

  /** Returns the time at which a key expires on the server's clock, or undefined if it is missing or never expires. */
  endMsOf(key: string): number | undefined {
    const endMs = Math.max(...this.#live(key).values());
    return Number.isFinite(endMs) ? endMs : undefined;
  }

  /** Returns the queue of a lock, without the waiters whose time is over. */
  queueOf(key: Key): ModelQueue {
    const queue = this.#queues.get(String(key)) ?? new ModelQueue();
    this.#queues.set(String(key), queue);
    queue.removeDead(this.nowMs());
    return queue;
  }

  nowMs(): number {
    return Math.floor(this.#nowUs() / 1000);
  }

  protected nextFence(fenceKey: Key): number {
    return Math.max(this.#nowUs(), (this.#latest(fenceKey, LARGEST_INTEGER - 1).fence ?? 0) + 1);
  }

  /** Replies to an acquire that arrives for the second time. */
  #grantedBefore(args: AcquireArgs): AcquireReply {
    const { serverUs, leftMs } = this.#held(args);
    const count = this.#holderCount(args);
    if (formOf(args.token) === 'redlock')
      return { word: 'granted', serverUs, fence: this.#grantFence(args), ...count };
    const { fence, grantUs } = this.#latest(args.fenceKey, LARGEST_INTEGER - 1);
    return { word: 'own', serverUs, fence, grantUs, leftMs, ...count };
  }

  #refuse(args: LockArgs): Held {
    const { key, token, form } = args;
    if (!form?.waiterTimeoutMs) return this.#held(args);
    const entry = this.queueOf(key).wait(token, this.nowMs() + form.waiterTimeoutMs, form.maxWaiters);
    return { ...this.#held(args), ...entry };
  }

  /** Reports the rest of the caller's lease, or the rest of the lock if others hold it. */
  #held({ key, token }: LockArgs): Held {
    const holders = this.#live(key);
    const leftMs = (holders.get(token) ?? Math.max(this.nowMs(), ...holders.values())) - this.nowMs();
    return { word: 'held', serverUs: this.#nowUs(), leftMs: leftMs === Infinity ? null : leftMs };
  }

  #notOwned(args: LockArgs): NotOwned | WrongType {
    if (this.#live(args.key).has(OTHER_TYPE)) return { word: 'wrong_type', of: 'lock' };
    const { fence, grantUs } = this.#latest(args.fenceKey, LARGEST_INTEGER);
    const word = this.#isOpenTo(args) ? 'expired' : 'stolen';
    return { word, serverUs: this.#nowUs(), latestFence: fence, latestGrantUs: grantUs };
  }

  /** Counts the holders for a reply. The scripts of the plain lock do not report them. */
  #holderCount({ key, form }: LockArgs): { holders?: number } {
    return form ? { holders: this.#live(key).size } : {};
  }

  #isOpenTo({ key, token }: LockArgs): boolean {
    return [...this.#live(key).keys()].every((holder) => mayShare(holder, token));
  }

  #setLease({ key, token, leaseMs }: RenewArgs): void {
    this.#keys.set(String(key), this.#live(key).set(token, this.nowMs() + leaseMs));
  }

  /** Chooses the fence of a grant. All readers between two writers share one, and so do the entries of one owner. */
  #grantFence(args: AcquireArgs): number | null {
    const { key, token, fenceKey } = args;
    if (fenceKey === null) return null;
    if (formOf(token) === 'read' || this.#live(key).size > 0) {
      const { fence } = this.#latest(fenceKey, LARGEST_INTEGER - 1);
      if (this.valueOf(helperKey(fenceKey, 'sharers')) === `${fence}${suffixOf(token)}`) return fence;
    }
    const fence = this.nextFence(fenceKey);
    // Redlock's fence is only a proposal until it is confirmed.
    if (formOf(token) !== 'redlock') this.#storeFence(args, fence);
    return fence;
  }

  #storeFence({ token, fenceKey, fenceTtlMs }: AcquireArgs, fence: number): void {
    if (fenceKey === null) return;
    const serverUs = this.#nowUs();
    const lifeMs = fenceTtlMs + Math.max(0, Math.ceil((fence - serverUs) / 1000));
    this.set(fenceKey, `${digits(fence)} ${digits(serverUs)}`, lifeMs);
    if (isShared(formOf(token)))
      this.set(helperKey(fenceKey, 'sharers'), `${fence}${suffixOf(token)}`, lifeMs);
  }

  /** Reads the latest grant from the fence key. A fence above `largest` counts as absent. */
  #latest(fenceKey: Key | null, largest: number): { fence: number | null; grantUs: number | null } {
    const stored = fenceKey === null ? undefined : this.valueOf(fenceKey);
    const [, fence = 0, grantUs = 0] = /^(\d{16}) (\d{16})$/.exec(stored ?? '')?.map(Number) ?? [];
    const isReadable = fence >= 1 && fence <= largest && grantUs <= LARGEST_INTEGER;
    return isReadable ? { fence, grantUs } : { fence: null, grantUs: null };
  }

  /** Returns the values of a key, and deletes the expired ones. As in Redis, a value lives through its last millisecond. */
  #live(key: Key): Map<string, number> {
    const values = this.#keys.get(String(key)) ?? new Map<string, number>();
    for (const [value, endMs] of values) if (endMs < this.nowMs()) values.delete(value);
    return values;
  }
}

function digits(value: number): string {
  return String(value).padStart(16, '0');
}
