import { LIBRARIES } from '../../../libraries/all.js';
import { US_PER_MS } from '../../../model/basics.js';
import { BoundedMap } from '../../../model/bounded-map.js';
import { copyOf } from '../../../model/cached.js';
import type { TracedParties } from '../../../model/source-states.js';
import type { ClientCommand, KnownHold, ProvenHold, TracedKey, Tracer, TracerOptions } from '../events.js';
import { Calls } from './calls.js';
import { applyCommand } from './command-rules.js';
import { describe, InferredHolds } from './holds.js';
import { splitJointCalls } from './joint-calls.js';
import { KeyGroups, nameOf } from './key-groups.js';
import { LockProofs } from './lock-proofs.js';
import { LockTable, MAX_SLEEP_US } from './lock-table.js';
import { judgeLastReads, judgeReads } from './lone-reads.js';
import { type Operation, operationsByKey, operationsOf, type Script, Scripts } from './operations.js';
import { applyScript, applyUnseenScript } from './script-rules.js';
import { FOLLOW_UP_US, type Lock } from './state.js';
import type { Step } from './step.js';
import { digestOf, MAX_TOKEN_BYTES } from './tokens.js';
import { judgePendingUnlocks } from './unmatched-releases.js';
import { partiesOf } from './waiters.js';

const MAX_TRANSACTIONS = 10_000;
const MAX_DATABASES = 64;
const LOCKS_OF_CHANNEL = LIBRARIES.flatMap(({ trace }) => trace?.locksOfChannel ?? []);
const WAITS = /^(?:s?(?:un)?subscribe|blpop)$/;

/** Creates a tracer, which turns the MONITOR stream of one server into lock events. */
export function createTracer(options: TracerOptions): Tracer {
  return new StreamTracer(options);
}

/** Finds the locks that a command touches, and passes it to the rules for scripts or for plain commands. */
class StreamTracer implements Tracer {
  readonly #options: TracerOptions;
  readonly #groups: KeyGroups;
  readonly #calls: Calls;
  readonly #holds: InferredHolds;
  readonly #scripts = new Scripts();
  readonly #proofs: LockProofs | undefined;
  /** Connections between MULTI and EXEC. */
  readonly #transactions = new BoundedMap<string, true>(MAX_TRANSACTIONS);
  /** Databases that have had a lock. */
  readonly #databases = new Set<number>();
  #table = new LockTable();
  #startUs: number | undefined;
  #nowUs = 0;

  constructor(options: TracerOptions) {
    this.#options = options;
    this.#groups = new KeyGroups(options);
    this.#calls = new Calls(this.#groups, options);
    this.#holds = new InferredHolds(this.#groups, this.#calls, options);
    const { selection } = options;
    const uses = selection?.uses;
    this.#proofs = uses && new LockProofs(uses, (key) => selection.resourceOf(uses.db, key) !== undefined);
  }

  apply(command: ClientCommand): void {
    const { name, client, atUs } = command;
    this.tick(atUs);
    const script = this.#scripts.read(command);
    const calls = script && splitJointCalls(command, script);
    if (calls) {
      for (const call of calls) this.apply(call);
      return;
    }
    if (script) this.#applyScript(command, script);
    else if (name === 'multi') this.#transactions.set(copyOf(client), true);
    else if (name === 'exec' || name === 'discard') this.#transactions.delete(client);
    else if (name === 'flushall' || name === 'flushdb') this.#flush(command);
    else if (WAITS.test(name)) this.#wait(command);
    else
      for (const operation of operationsOf(command, atUs / US_PER_MS)) this.#applyCommand(command, operation);
  }

  seed(known: KnownHold): void {
    const lock = this.#lockOfKnown(known);
    if (lock.isKnown || hasOwner(lock, known.owner)) return;
    for (const guess of lock.live)
      if (guess.basis === 'guessed') this.#holds.retract(lock, guess, this.#nowUs);
    this.#holds.seed(lock, known);
    this.#table.wake(lock, this.#nowUs);
    this.#weigh(lock);
  }

  seedExpired(known: KnownHold): void {
    const lock = this.#lockOfKnown(known);
    if (hasOwner(lock, known.owner)) return;
    this.#holds.lapse(lock, this.#holds.seed(lock, known), 'expired', known.expiresUs ?? this.#nowUs);
    this.#table.wake(lock, this.#nowUs);
    this.#weigh(lock);
  }

  vanished({ db, key, owner, expiresUs: goneUs = 0 }: KnownHold): void {
    const lock = this.#table.get(`${db} ${key}`);
    const hold = lock?.live.find((one) => one.owner === owner && (one.grantedUs ?? 0) < goneUs);
    // Skip a hold whose token is unknown. It was read before the stream began, and may have been released unseen.
    if (lock === undefined || hold?.token === undefined) return;
    this.#holds.evictedByRedis(lock, hold, goneUs);
    this.#table.wake(lock, this.#nowUs);
  }

  liveHolds(): KnownHold[] {
    return [...this.#table.all()].flatMap((lock) =>
      lock.live
        .filter(({ isRandom }) => isRandom)
        .map((hold) => ({ ...describe(lock, hold), token: undefined, expiresUs: hold.expiresUs })),
    );
  }

  forget({ db, key }: Pick<TracedKey, 'db' | 'key'>): void {
    const lock = this.#table.get(`${db} ${key}`);
    if (lock === undefined) return;
    for (const hold of [...lock.lapsed, ...lock.live]) this.#holds.forget(lock, hold);
    this.#table.delete(lock);
  }

  unseed({ db, key, owner, expiresUs }: KnownHold): void {
    const lock = this.#table.get(`${db} ${key}`);
    if (lock === undefined) return;
    for (const hold of [...lock.lapsed, ...lock.live])
      if (hold.owner === owner && hold.expiresUs === expiresUs) this.#holds.forget(lock, hold);
  }

  reinstate(known: KnownHold): void {
    const lock = this.#table.get(`${known.db} ${known.key}`);
    if (lock) {
      lock.lapsed = lock.lapsed.filter(({ owner }) => owner !== known.owner);
      lock.isKnown = false;
    }
    this.seed(known);
  }

  partiesOf({ db, key }: Pick<TracedKey, 'db' | 'key'>): TracedParties | undefined {
    const lock = this.#table.get(`${db} ${key}`);
    return lock && partiesOf(lock, this.#nowUs);
  }

  tick(untilUs: number): void {
    this.#startUs ??= untilUs;
    this.#nowUs = untilUs;
    for (const lock of this.#table.takeDue(untilUs)) this.#visit(lock);
  }

  interrupt(): void {
    for (const lock of this.#table.all()) {
      this.#holds.advance(lock, this.#nowUs);
      judgeLastReads({ lock, holds: this.#holds }, this.#nowUs);
      this.#calls.advance(lock, this.#nowUs);
      this.#calls.finish(lock, this.#nowUs);
      this.#forget(lock);
    }
    this.#table = new LockTable();
    this.#transactions.clear();
    this.#calls.releases.clear();
    this.#proofs?.interrupt();
    this.#startUs = undefined;
  }

  /**
   * Reports a key that a command has just proven to be a lock. If the key was not tracked so far, and the command came
   * after its expiry, the expired hold is added now, so that the same command is then reported as a lost lock.
   */
  #proven(db: number, hold: ProvenHold | undefined): void {
    if (hold === undefined) return;
    const { selection } = this.#options;
    const { key, token, grantedUs, leaseMs, expiredUs: expiresUs } = hold;
    const wasSelected = selection?.resourceOf(db, key) !== undefined;
    selection?.uses?.proven(hold);
    const resource = wasSelected || expiresUs === undefined ? undefined : selection?.resourceOf(db, key);
    if (resource === undefined) return;
    const { library, ownerInfo } = this.#groups.identify(key, 'string', token) ?? {};
    const holder = { token, owner: digestOf(token), ownerInfo, library: library?.id };
    this.seedExpired({ db, key, resource, ...holder, grantedUs, leaseMs, expiresUs, renewals: 0 });
  }

  #lockOfKnown({ db, key, resource }: KnownHold): Lock {
    const id = `${db} ${key}`;
    return this.#table.get(id) ?? this.#table.add(id, db, key, this.#groups.ofResource(resource));
  }

  #applyCommand(command: ClientCommand, operation: Operation): void {
    this.#proven(command.db, this.#proofs?.applyCommand(operation, command));
    const lock = this.#lockOfCommand(command.db, operation);
    if (lock === undefined) return;
    const step = this.#begin(lock, command);
    applyCommand(Object.assign(step, { isInTransaction: this.#transactions.has(command.client) }), operation);
    this.#finish(lock);
  }

  #lockOfCommand(db: number, operation: Operation): Lock | undefined {
    const { key, does, name } = operation;
    if (name === 'hsetnx' || name === 'hdel') {
      // Some libraries keep all their locks as fields of one hash.
      const field = ('token' in operation && operation.token) || '';
      const id = `${db}.${field.length} ${field}${key}`;
      const known = this.#table.get(id);
      if (known) return known;
      if (name === 'hsetnx')
        return this.#groups.identify(key, 'hash', field)?.library?.sharesHash
          ? this.#open(id, db, key)
          : undefined;
    }
    const id = `${db} ${key}`;
    const isIgnored =
      does === 'read'
        ? !(name === 'get' && this.#holds.followsReads)
        : does === 'field' || does === 'unknown';
    const isFollowed = does === 'take' || (this.#groups.hasSelection && !isIgnored);
    return isData(operation)
      ? undefined
      : (this.#table.get(id) ?? (isFollowed ? this.#open(id, db, key) : undefined));
  }

  #applyScript(command: ClientCommand, script: Script): void {
    const byKey = operationsByKey(command);
    for (const one of byKey) this.#proven(command.db, this.#proofs?.applyScript(one, script, command));
    if (command.isPartial && command.inner.length === 0) this.#applyUnseenScript(command, script);
    const run = { script, granted: new Set<string>(), refused: new Set<string>() };
    const aliases = new Set(script.keys.map(nameOf));
    for (const { id, db, key, operations } of byKey) {
      if (aliases.has(key)) continue;
      const mayGrant = operations.some(({ does }) => does !== 'unknown');
      const lock = operations.some(isData)
        ? undefined
        : (this.#table.get(id) ?? (mayGrant ? this.#open(id, db, key) : undefined));
      if (lock === undefined) continue;
      const learnt = this.#scripts.learntOf(script, operations);
      applyScript(Object.assign(this.#begin(lock, command), run, { learnt, operations }));
      this.#finish(lock);
    }
  }

  #applyUnseenScript(command: ClientCommand, script: Script): void {
    const role = script.knownRole ?? (script.args.length === 1 ? 'release' : undefined);
    for (const lock of script.keys.flatMap((key) => this.#table.get(`${command.db} ${key}`) ?? [])) {
      applyUnseenScript(this.#begin(lock, command), script.inArgs, role);
      this.#finish(lock);
    }
  }

  #wait(command: ClientCommand): void {
    const { name, args, db, atUs } = command;
    for (const channel of args) {
      const keys = LOCKS_OF_CHANNEL.flatMap((locksOf) => locksOf(channel));
      // Look for the lock in every database, because channels belong to none, and a subscriber need not run SELECT.
      const ids = keys.flatMap((key) => [
        `${db} ${key}`,
        ...[...this.#databases].map((one) => `${one} ${key}`),
      ]);
      const locks = ids.flatMap((id) => this.#table.get(id) ?? []);
      const lock = locks.find(({ calls, listeners }) => calls?.size || listeners?.size);
      if (lock === undefined) continue;
      if (name === 'blpop') this.#calls.block(lock, atUs, Number(args.at(-1)));
      else if (name.includes('un')) this.#calls.unsubscribe(lock, channel, command);
      else this.#calls.subscribe(lock, command);
    }
  }

  #flush({ name, db, atUs }: ClientCommand): void {
    for (const lock of this.#table.all()) {
      if (name === 'flushdb' && lock.db !== db) continue;
      this.#holds.expire(lock, atUs);
      for (const hold of lock.live) this.#holds.lapse(lock, hold, 'deleted', atUs);
      Object.assign(lock, { isKnown: true, staysUntilUs: 0 });
      this.#table.wake(lock, atUs);
    }
  }

  #open(id: string, db: number, key: string): Lock | undefined {
    const group = this.#groups.of(db, key);
    if (group && this.#databases.size < MAX_DATABASES) this.#databases.add(db);
    return group && this.#table.add(copyOf(id), db, copyOf(key), group);
  }

  #begin(lock: Lock, { client, atUs, isExcerpt = false, isPartial = false }: ClientCommand): Step {
    const holds = this.#holds;
    holds.expire(lock, atUs);
    const streamAgeUs = atUs - (this.#startUs ?? atUs);
    return {
      lock,
      client,
      atUs,
      streamAgeUs,
      isExcerpt,
      isPartial,
      holds,
      calls: this.#calls,
      groups: this.#groups,
    };
  }

  #finish(lock: Lock): void {
    const nowUs = this.#nowUs;
    for (const hold of lock.live)
      if ((hold.announceUs ?? Infinity) <= nowUs) this.#holds.announce(lock, hold);
    lock.seenUs = nowUs;
    this.#table.wake(lock, nowUs + FOLLOW_UP_US);
    this.#weigh(lock);
  }

  #weigh(lock: Lock): void {
    for (const old of this.#table.weigh(lock)) {
      if (!old.group.withheld && isBusy(old)) this.#options.onEvicted?.();
      this.#forget(old);
    }
  }

  #visit(lock: Lock): void {
    const nowUs = this.#nowUs;
    const getUs = (lock.get?.atUs ?? Infinity) + FOLLOW_UP_US;
    if (getUs <= nowUs) lock.get = undefined;
    const nextUs = Math.min(
      judgeReads({ lock, holds: this.#holds }, nowUs),
      judgePendingUnlocks({ lock, holds: this.#holds, groups: this.#groups }, nowUs),
      this.#holds.advance(lock, nowUs),
      this.#calls.advance(lock, nowUs),
      lock.get ? getUs : Infinity,
    );
    const isIdle = !isBusy(lock) && lock.staysUntilUs < nowUs && nowUs - (lock.seenUs ?? 0) >= MAX_SLEEP_US;
    if (isIdle) this.#table.delete(lock);
    else this.#table.wake(lock, Math.min(nextUs, nowUs + MAX_SLEEP_US));
  }

  #forget(lock: Lock): void {
    for (const hold of [...lock.lapsed, ...lock.live]) this.#holds.drop(lock, hold, this.#nowUs);
    this.#table.delete(lock);
  }
}

function hasOwner({ live, lapsed }: Lock, owner: string): boolean {
  return [...live, ...lapsed].some((hold) => hold.owner === owner && !hold.isSilent);
}

function isBusy({ live, lapsed, calls }: Lock): boolean {
  return live.length + lapsed.length + (calls?.size ?? 0) > 0;
}

function isData(operation: Operation): boolean {
  return 'token' in operation && (operation.token?.length ?? 0) > MAX_TOKEN_BYTES;
}
