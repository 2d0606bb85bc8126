import { US_PER_MS } from '../../../model/basics.js';
import { BoundedMap } from '../../../model/bounded-map.js';
import { copyOf } from '../../../model/cached.js';
import { unwrapped } from '../../../model/serialized.js';
import type { ClientCommand, KeyUses, ProvenHold } from '../events.js';
import { Arguments } from './arguments.js';
import { type KeyOperations, type Operation, roleOfShape, type Script } from './operations.js';
import { digestOf, isRandom } from './tokens.js';

const MAX_KEYS = 20_000;
/**
 * Attempts that are kept for each key: the probable holder's and the latest others. MONITOR shows no replies, so any of
 * them may be the one that got the lock.
 */
const MAX_ATTEMPTS = 4;
const MAX_BYTES = 256;
/** A GET or WATCH at most this long before a delete counts as the holder's check of its token. */
const COMPARE_US = 1_000_000;
/** Matches values that look like one-time codes. Those are also read and then deleted, but are not locks. */
const CODE = /^[A-Za-z0-9]{4,8}$/;

/** A conditional write, which may have been refused. */
interface Attempt {
  /** Digest of the value. The value itself is not kept, because the key may hold a secret and not be a lock at all. */
  readonly owner: string;
  readonly bytes: number;
  readonly atUs: number;
  leaseMs: number | undefined;
  expiresUs: number;
}

/** An attempt, and its token as a later command has sent it. */
interface OwnAttempt {
  readonly attempt: Attempt;
  readonly token: string;
}

/** The attempt that probably got the key, and how the key was used since. */
interface Grant {
  readonly attempt: Attempt;
  readonly client: string;
  /**
   * How many more reads are plausible for a lock: one for each attempt. A key that is read more often is a cache entry.
   */
  readsLeft: number;
  readUs: number;
  isChanged: boolean;
  readonly mayBeCode: boolean;
}

/**
 * Discovers locks among all keys in the output of MONITOR, whether or not they are configured as locks. A key is proven
 * to be a lock if it is written only when missing, and then released by a command that compares the token. Keys that
 * are written like that and deleted without a token are reported too, through `uses.deleted`.
 */
export class LockProofs {
  readonly #uses: KeyUses;
  readonly #needsNoProof: (key: string) => boolean;
  readonly #keys = new BoundedMap<string, { readonly attempts: Attempt[]; readonly grant: Grant }>(MAX_KEYS);

  /** @param isSelected whether a key is already tracked as a lock */
  constructor(uses: KeyUses, isSelected: (key: string) => boolean) {
    this.#uses = uses;
    this.#needsNoProof = (key) => uses.isProven?.(key) === true && isSelected(key);
  }

  /** Forgets all attempts. Call it when MONITOR stops, because renewals and releases may be missed from then on. */
  interrupt(): void {
    this.#keys.clear();
  }

  /**
   * Applies an operation of a command outside a script. Returns the hold if the operation proves that its key is a
   * lock.
   */
  applyCommand(operation: Operation, command: ClientCommand): ProvenHold | undefined {
    const { key, name } = operation;
    const { db, atUs } = command;
    if (db !== this.#uses.db || (operation.does === 'take' && this.#needsNoProof(key))) return undefined;
    if (operation.does === 'take') this.#uses.mayBeLock?.(key);
    if (operation.does === 'take') this.#attempt(operation, command);
    else if (operation.does === 'remove' && /^del/.test(name))
      return this.#prove(key, this.#findOwn(key, new Arguments([operation.token])), atUs);
    else if (operation.does === 'delete') this.#delete(operation, command);
    else this.#use(operation, atUs);
    if (operation.does === 'write' && operation.leaseMs !== undefined && isSmall(operation))
      this.#uses.written(key, 'unconditionally');
    return undefined;
  }

  /** Applies the operations of a script on one key. Returns the hold if they prove that the key is a lock. */
  applyScript(
    { db, key, operations }: KeyOperations,
    script: Script,
    command: ClientCommand,
  ): ProvenHold | undefined {
    const { atUs } = command;
    const [first] = operations;
    const hasLease = operations.some((one) => 'leaseMs' in one);
    if (db !== this.#uses.db || (hasLease && !this.#keys.has(key) && this.#needsNoProof(key)))
      return undefined;
    if (hasLease) this.#uses.mayBeLock?.(key);
    const hasAsked = first?.does === 'read';
    // A lock in a hash counts its holder's entries too, but its script asks first whether the lock is free.
    if (operations.some(({ does }) => does === 'field'))
      this.#uses.written(key, hasAsked || first?.name === 'hsetnx' ? 'if_missing' : 'unconditionally');
    const grant = operations.find(({ does }) => does === 'take' || (does === 'write' && hasAsked));
    if (grant && 'token' in grant && 'leaseMs' in grant) this.#attempt(grant, command);
    const own = grant ? undefined : this.#findOwn(key, script.inArgs);
    const attempt = grant ? this.#keys.get(key)?.attempts.at(-1) : own?.attempt;
    for (const operation of operations)
      if (operation.does === 'count') this.#use(operation, atUs);
      else if (attempt && 'leaseMs' in operation) extend(attempt, operation, atUs);
    if (own === undefined || first?.name !== 'get') return undefined;
    if (operations.some(({ does }) => does === 'delete'))
      return this.#prove(key, own, atUs, { wasHeld: true });
    return operations.length === 1 &&
      atUs > own.attempt.expiresUs &&
      this.#isOfHolder(script, operations, own.token)
      ? this.#prove(key, own, atUs)
      : undefined;
  }

  /** Whether a script that has only read the key was meant to release or renew it. */
  #isOfHolder(script: Script, operations: Operation[], token: string): boolean {
    const known = script.knownRole;
    return known
      ? known === 'release' || known === 'renew'
      : roleOfShape(script, operations, token) === 'release';
  }

  #attempt(
    write: { key: string; token: string; leaseMs: number | undefined },
    { atUs, client }: ClientCommand,
  ): void {
    const { key, token } = write;
    if (!isSmall(write)) return;
    const known = this.#keys.get(key);
    const attempt = {
      owner: digestOf(token),
      bytes: token.length,
      atUs,
      leaseMs: undefined,
      expiresUs: Infinity,
    };
    extend(attempt, write, atUs);
    const others = (known?.attempts ?? []).filter(({ owner }) => owner !== attempt.owner);
    const holder = others.find(({ expiresUs }) => expiresUs > atUs);
    if (others.length >= MAX_ATTEMPTS) others.splice(others[0] === holder ? 1 : 0, 1);
    const isHeld = known !== undefined && known.grant.attempt.expiresUs > atUs;
    if (!isHeld) this.#uses.written(key, 'if_missing');
    const grant = isHeld
      ? known.grant
      : {
          attempt,
          client: copyOf(client),
          readsLeft: 0,
          readUs: -Infinity,
          isChanged: false,
          mayBeCode: CODE.test(unwrapped(token)),
        };
    grant.readsLeft += 1;
    this.#keys.delete(key);
    this.#keys.set(copyOf(key), { attempts: [...others, attempt], grant });
  }

  #use(operation: Operation, atUs: number): void {
    const { key, name, does } = operation;
    if (does === 'count') this.#uses.written(key, 'counted');
    if (does === 'field') this.#uses.written(key, name === 'hsetnx' ? 'if_missing' : 'unconditionally');
    const known = this.#keys.get(key);
    if (known === undefined) return;
    const { attempts, grant } = known;
    if ('leaseMs' in operation)
      for (const attempt of [grant.attempt, ...attempts]) extend(attempt, operation, atUs);
    if (name === 'get' || name === 'mget') grant.readsLeft -= 1;
    if (name === 'get' || name === 'watch') grant.readUs = atUs;
    if (does === 'count') this.#keys.delete(key);
    if (does === 'unknown') grant.isChanged = true;
    if (does === 'write' || does === 'rewrite') grant.isChanged ||= !hasToken(grant.attempt, operation.token);
  }

  #delete({ key, name }: Operation, { atUs, client }: ClientCommand): void {
    const grant = this.#keys.get(key)?.grant;
    this.#keys.delete(key);
    // Ignore keys that are used like data: changed, read often, or consumed by GETDEL as one-time tokens are.
    if (grant === undefined || grant.isChanged || grant.readsLeft < 0 || name === 'getdel') return;
    const { owner, leaseMs, expiresUs } = grant.attempt;
    if (leaseMs === undefined || atUs > expiresUs) return;
    const wasRead = atUs - grant.readUs <= COMPARE_US && !grant.mayBeCode;
    this.#uses.deleted({ key: copyOf(key), owner, leaseMs, isByTaker: client === grant.client, wasRead });
  }

  /** The latest attempt whose token is among these arguments. */
  #findOwn(key: string, args: Arguments): OwnAttempt | undefined {
    for (const attempt of this.#keys.get(key)?.attempts.toReversed() ?? []) {
      const token = args.withDigest(attempt.owner);
      if (token && args.has(token)) return { attempt, token };
    }
    return undefined;
  }

  #prove(
    key: string,
    own: OwnAttempt | undefined,
    atUs: number,
    { wasHeld = false } = {},
  ): ProvenHold | undefined {
    if (own === undefined) return undefined;
    this.#keys.delete(key);
    const { leaseMs, atUs: grantedUs, expiresUs } = own.attempt;
    // A key with neither an expiry nor a random value may be a counter. Scripts also read and then delete counters, and
    // an argument can equal the count by chance.
    if (leaseMs === undefined && !isRandom(own.token)) return undefined;
    const expiredUs = !wasHeld && atUs > expiresUs ? expiresUs : undefined;
    return { key: copyOf(key), token: copyOf(own.token), leaseMs, grantedUs, expiredUs };
  }
}

function hasToken({ owner, bytes }: Attempt, token: string): boolean {
  return token.length === bytes && digestOf(token) === owner;
}

function extend(attempt: Attempt, { leaseMs }: { readonly leaseMs: number | undefined }, atUs: number): void {
  if (leaseMs !== undefined) Object.assign(attempt, { leaseMs, expiresUs: atUs + leaseMs * US_PER_MS });
}

function isSmall({ key, token }: { readonly key: string; readonly token: string }): boolean {
  return key.length <= MAX_BYTES && token.length <= MAX_BYTES;
}
