import type { Read, Write } from '../../../lua/exporter/free-lock.js';
import { guessUnlock, UNKNOWN_LIBRARY } from '../../libraries/unknown-unlock.js';
import { type Held, hasToken, leaseByType, UnlockRefused } from '../../libraries/unlock.js';
import { US_PER_MS } from '../../model/basics.js';
import { isRenewal } from '../../model/events.js';
import type { SampledNode } from '../../redis/deployment.js';
import type { FoundHolder, FoundLock } from './found-lock.js';
import { Transaction } from './transaction.js';

interface HoldContext {
  readonly nodeOf: (key: string) => Promise<SampledNode>;
  readonly find: (key: string) => Promise<FoundLock | undefined>;
}

/**
 * How the hold has changed since it was first read. `renewed` also covers a new grant with the same token, which looks
 * the same in Redis. `ended`: the holder no longer has the lock.
 */
type HoldToFreeState = 'same' | 'renewed' | 'ended';

/**
 * Result of freeing a hold. `others`: this holder was removed, and others still hold the lock. `in_part`: some keys of
 * the lock could not be deleted.
 */
export type Freed = 'free' | 'others' | 'in_part' | Exclude<HoldToFreeState, 'same'>;

/**
 * Maximum number of attempts to free a lock. An attempt fails if other holders or waiters change the lock between read
 * and write.
 */
const MAX_ATTEMPTS = 5;
const NO_KEY = '-2';

/**
 * Frees one specific hold (one acquisition of a lock by one holder), and not a later one. The token alone does not
 * identify a hold, because many libraries reuse their tokens. So the lease's expiry time on Redis's clock is compared
 * too, and a lock without expiry is guarded by a WATCH on its key.
 * Methods reject with StepFailure or {@link UnlockRefused}.
 */
export class HoldToFree {
  readonly #lock: FoundLock;
  readonly #holder: FoundHolder;
  readonly #context: HoldContext;
  readonly #node: SampledNode;
  #unlock = UNKNOWN_LIBRARY;
  #lease: readonly Required<Read>[] = [];
  /** The value of `connections()` when WATCH was sent. A change means a reconnect, which has dropped the WATCH. */
  #watchedOn: number | undefined;

  private constructor(lock: FoundLock, holder: FoundHolder, context: HoldContext, node: SampledNode) {
    this.#lock = lock;
    this.#holder = holder;
    this.#context = context;
    this.#node = node;
  }

  /** Remembers the holder's current hold. Refuses at once if the lock cannot be unlocked. */
  static async of(lock: FoundLock, holder: FoundHolder, context: HoldContext): Promise<HoldToFree> {
    const hold = new HoldToFree(lock, holder, context, await context.nodeOf(lock.name));
    await hold.#remember();
    return hold;
  }

  /** Time left on the holder's lease when the lock was read; `null` if it has no expiry. */
  get leftMs(): number | null {
    const { endsAtMs } = this.#holder;
    return endsAtMs === undefined ? this.#lock.leftMs : endsAtMs - this.#lock.lastSeen.serverUs / US_PER_MS;
  }

  /** Whether the lock's library is unknown. Freeing it then publishes no message, so sleeping waiters are not woken. */
  get isOfUnknownLibrary(): boolean {
    return this.#unlock === UNKNOWN_LIBRARY;
  }

  state(): Promise<HoldToFreeState> {
    return this.#state(this.#held(new Transaction(this.#node)));
  }

  /** Unlocks as the library does, if the hold is still the same. */
  async free(): Promise<Freed> {
    const { name } = this.#lock;
    const isWatching = this.#watchedOn !== undefined;
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
      const holders = (await this.#context.find(name))?.holders ?? [];
      const otherKeys = await this.#prepareOtherKeys();
      const transaction = new Transaction(this.#node);
      const held = this.#held(transaction);
      const state = await this.#state(held);
      if (state !== 'same') return state;
      const writes = await this.#unlock.writes(held);
      if (isWatching && this.#watchedOn !== this.#node.redis.connections())
        throw new UnlockRefused('the connection was lost meanwhile, so a new grant may have been missed');
      if (await transaction.commit(writes, { isWatching })) {
        const results = await Promise.allSettled(otherKeys.map((commit) => commit()));
        if (results.some(({ status }) => status === 'rejected')) return 'in_part';
        return holders.some(({ token }) => !isRemoved(name, token, writes)) ? 'others' : 'free';
      }
      // Do not retry, because EXEC has ended the WATCH, and a new grant would no longer be noticed.
      if (isWatching) return (await this.state()) === 'ended' ? 'ended' : 'renewed';
    }
    throw new UnlockRefused('other holders or waiters keep changing the lock. Try again');
  }

  async #remember(): Promise<void> {
    const { library } = this.#lock;
    const held = this.#held(new Transaction(this.#node));
    const unlock = library ? library.unlock : await guessUnlock(held);
    if (unlock === undefined)
      throw new UnlockRefused(`it is not known how ${library?.title} unlocks. Use the library's own unlock`);
    this.#unlock = unlock;
    if (this.leftMs === null) await this.#watch();
    const commands = await (unlock.lease ?? leaseByType)(held);
    this.#lease = await Promise.all(
      commands.map(async (command) => ({ command, reply: await held.read(...command) })),
    );
    if (await this.#isHeld(held)) await unlock.writes(held);
  }

  async #watch(): Promise<void> {
    const { name, library } = this.#lock;
    // The empty MULTI/EXEC tests whether this Redis user may run transactions.
    const { replies } = await this.#node.ask([['MULTI'], ['EXEC'], ['WATCH', Buffer.from(name, 'latin1')]]);
    if (!replies.some((reply) => reply instanceof Error)) this.#watchedOn = this.#node.redis.connections();
    else if (library?.isTokenReused)
      throw new UnlockRefused(
        'Redis refuses WATCH or MULTI, so a new grant with the same token would not be noticed',
      );
  }

  async #state(held: Held): Promise<HoldToFreeState> {
    if (!(await this.#isHeld(held))) return 'ended';
    for (const before of this.#lease) {
      if (!isSameLease(before, await held.read(...before.command)))
        return (await this.#isHeld(held)) ? 'renewed' : 'ended';
    }
    return 'same';
  }

  async #isHeld(held: Held): Promise<boolean> {
    return (await held.read('TYPE', held.key))[0] === held.type && (this.#unlock.isHeld ?? hasToken)(held);
  }

  /**
   * For a lock that consists of several keys, reads the other keys before anything is written.
   * @returns a function for each key that has the holder's token, which frees that key
   */
  async #prepareOtherKeys(): Promise<(() => Promise<boolean>)[]> {
    const commits = (this.#unlock.otherKeys?.(this.#lock.name) ?? []).map(async (key) => {
      const transaction = new Transaction(await this.#context.nodeOf(key));
      const held = this.#held(transaction, key);
      if (!(await this.#isHeld(held))) return [];
      const writes = await this.#unlock.writes(held);
      return [() => transaction.commit(writes)];
    });
    return (await Promise.all(commits)).flat();
  }

  #held(transaction: Transaction, key = this.#lock.name): Held {
    return {
      key,
      type: this.#lock.type,
      token: this.#holder.token,
      isShared: this.#lock.holders.length > 1,
      read: (...command) => transaction.read(command),
      peek: (...command) => transaction.peek(command),
      nowMs: async () => Number((await transaction.peek(['TIME']))[0]) * 1000,
    };
  }
}

function isSameLease(
  { command: [name], reply: [before] }: Required<Read>,
  [now]: readonly string[],
): boolean {
  if (now === before) return true;
  if (!name.endsWith('PTTL')) return false;
  // The key that carried the lease has expired, although the holder is still listed. That is not a renewal.
  if (now === NO_KEY) return true;
  const [beforeUs, nowUs] = [Number(before) * US_PER_MS, Number(now) * US_PER_MS];
  return beforeUs > 0 && nowUs > 0 && !isRenewal(beforeUs, nowUs) && !isRenewal(nowUs, beforeUs);
}

/** Whether a write takes the lock from the holder with this token. */
function isRemoved(key: string, token: string, writes: readonly Write[]): boolean {
  return writes.some(
    ({ command: [name, written, ...members] }) =>
      written === key && (name === 'DEL' || name === 'DECRBY' || members.includes(token)),
  );
}
