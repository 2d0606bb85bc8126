// The output of MONITOR (the stream) does not show who got a lock before it began. So the exporter queries the key (a
// reading), and gives its holds to the tracer, which interprets the stream. That is called seeding. A hold is one
// ownership of a lock, from grant to end.

import { ownerDigest } from '../../../contract/lock-id.js';
import { currentHolders, type KeyRecognizer } from '../../libraries/recognizer.js';
import { US_PER_MS } from '../../model/basics.js';
import { expiryUs, type Observation, type ObservedEvent } from '../../model/events.js';
import type { SampledNode } from '../../redis/deployment.js';
import { ignoreFailure } from '../../redis/errors.js';
import { KEYS_PER_QUERY } from '../../redis/queries.js';
import type { KeyspaceView } from '../../sources/keys/keyspace.js';
import type { KnownKey } from '../../sources/keys/known-key.js';
import type { ClientCommand, KnownHold, Tracer } from './events.js';

/** The holders of a key at one moment of Redis's clock, with their tokens. */
export interface KeyHolders {
  readonly key: string;
  readonly atUs: number;
  readonly holds: readonly KnownHold[];
  /** The key's cluster slot belongs to another master. Default false. */
  readonly isElsewhere?: boolean;
}

export interface HoldSources {
  readonly view: Pick<KeyspaceView, 'find' | 'values' | 'resourceOf' | 'size' | 'mainKeyOf'>;
  readonly recognizer: KeyRecognizer;
}

/** Limit on the commands that are queued while a reading is in flight. */
const MAX_WAITING = 100_000;

export interface SeededStreamOptions {
  readonly tracer: Tracer;
  readonly read: (keys: readonly string[]) => Promise<readonly KeyHolders[]>;
  /**
   * Called when a reading arrives. Returns known holds that the key no longer has, which are seeded before the reading.
   */
  readonly onRead: (key: string, holders: KeyHolders | undefined) => readonly KnownHold[];
  /** Called when the stream has reached the time of a reading, or at once if the reading has failed. */
  readonly onReached: (key: string, holders: KeyHolders | undefined) => void;
  readonly onOverflow: () => void;
  readonly onInternalError: (error: unknown) => void;
}

/**
 * Feeds one stream to the tracer, and inserts readings of keys at their place in time. The stream waits while a reading
 * is in flight. So each release or renewal is either in the reading or applied after it, and none is missed.
 */
export class SeededStream {
  readonly #options: SeededStreamOptions;
  readonly #unread = new Set<string>();
  /** Readings that the stream has not reached yet, oldest first. */
  #ahead: KeyHolders[] = [];
  readonly #due: { readonly atUs: number; readonly act: () => void }[] = [];
  /** Commands that are queued until the reading arrives. Undefined unless a reading is in flight. */
  #waiting: ClientCommand[] | undefined;
  #untilUs = 0;
  #isReading = false;
  #isEnded = false;

  constructor(options: SeededStreamOptions) {
    this.#options = options;
  }

  /**
   * Gives the tracer the start time of the stream. Call it before seeding, because the tracer trusts only later seeds.
   */
  begin(sinceUs: number): void {
    this.#options.tracer.tick(sinceUs);
  }

  seed(keys: readonly string[]): void {
    for (const key of keys) this.#unread.add(key);
    if (!this.#isReading) void this.#readAll().catch(this.#options.onInternalError);
  }

  /** Calls back once every command up to this time of Redis's clock was applied; never if the stream ends before. */
  after(atUs: number, act: () => void): void {
    if (this.#due.length < MAX_WAITING) this.#due.push({ atUs, act });
  }

  apply(command: ClientCommand): void {
    if (this.#isEnded) return;
    if (this.#waiting === undefined) this.#applyNow(command);
    else if (this.#waiting.push(command) > MAX_WAITING) this.#options.onOverflow();
  }

  progress(untilUs: number): void {
    this.#untilUs = untilUs;
    if (this.#isEnded || this.#waiting !== undefined) return;
    this.#seedUntil(untilUs);
    this.#options.tracer.tick(untilUs);
  }

  end(): void {
    this.#isEnded = true;
    for (const command of this.#waiting?.splice(0) ?? []) this.#applyNow(command);
    this.#options.tracer.interrupt();
  }

  async #readAll(): Promise<void> {
    this.#isReading = true;
    try {
      while (this.#unread.size > 0 && !this.#isEnded) await this.#readUnread();
    } finally {
      this.#isReading = false;
    }
  }

  async #readUnread(): Promise<void> {
    const { tracer, read, onRead, onReached } = this.#options;
    const keys = [...this.#unread];
    const waiting: ClientCommand[] = [];
    this.#unread.clear();
    this.#waiting = waiting;
    const readings = await read(keys).finally(() => {
      this.#waiting = undefined;
    });
    if (this.#isEnded) return;
    const byKey = new Map(readings.map((reading) => [reading.key, reading]));
    for (const key of keys) {
      for (const hold of onRead(key, byKey.get(key))) tracer.seed(hold);
      if (!byKey.has(key)) onReached(key, undefined);
    }
    this.#ahead = this.#ahead.concat(readings);
    for (const command of waiting) this.#applyNow(command);
    if (this.#untilUs > 0) this.progress(this.#untilUs);
  }

  #applyNow(command: ClientCommand): void {
    this.#seedUntil(command.atUs);
    this.#options.tracer.apply(command);
  }

  #seedUntil(nowUs: number): void {
    const { tracer, onReached } = this.#options;
    for (let next = this.#ahead[0]; next && next.atUs <= nowUs; next = this.#ahead[0]) {
      this.#ahead.shift();
      onReached(next.key, next);
      for (const hold of next.holds) tracer.seed(hold);
    }
    while ((this.#due[0]?.atUs ?? Infinity) < nowUs) this.#due.shift()?.act();
  }
}

/**
 * Queries the current holders of keys. The cached `view` would not do, because it keeps no tokens and may be outdated.
 * If a query fails, its keys and all later ones are missing from the result.
 */
export async function readHolders(
  node: SampledNode,
  keys: readonly string[],
  { view, recognizer }: HoldSources,
): Promise<KeyHolders[]> {
  const found: KeyHolders[] = [];
  for (let from = 0; from < keys.length; from += KEYS_PER_QUERY) {
    const some = keys.slice(from, from + KEYS_PER_QUERY);
    const reply = await node.query(some.map((key) => Buffer.from(key, 'latin1'))).catch(ignoreFailure);
    // A reply without a server id has this machine's time, which cannot be compared with Redis's times in the stream.
    if (reply === undefined || reply.serverId === null) break;
    const atUs = reply.serverUs;
    for (const [index, key] of some.entries()) {
      const live = reply.readings[index];
      const lock = live?.state === 'there' ? recognizer.recognise(key, live) : undefined;
      const leftMs = live?.state === 'there' ? live.leftMs : null;
      const known = view.find(key);
      const holds = (lock ? currentHolders(lock, atUs / US_PER_MS) : []).map(({ token, endsAtMs }) => {
        const owner = ownerDigest(Buffer.from(token, 'latin1'));
        const endUs = Math.min(atUs + (leftMs ?? Infinity) * US_PER_MS, (endsAtMs ?? Infinity) * US_PER_MS);
        return {
          db: node.db,
          key,
          resource: view.resourceOf(key),
          library: lock?.library?.id,
          ...historyOf(known?.owner === owner ? known : undefined),
          owner,
          token,
          expiresUs: Number.isFinite(endUs) ? endUs : undefined,
        };
      });
      found.push({ key, atUs, holds, isElsewhere: live?.state === 'elsewhere' });
    }
  }
  return found;
}

/** The hold of a known key; undefined if its owner could not be read. */
export function holdOfKey(known: KnownKey, db: number): KnownHold | undefined {
  const { name: key, resource, owner, facts } = known;
  if (owner === null) return undefined;
  const expiresUs = expiryUs(known) ?? undefined;
  return {
    db,
    key,
    resource,
    library: facts.library,
    owner,
    token: undefined,
    ...markOf(facts),
    expiresUs,
    ...historyOf(known),
  };
}

/** A hold that has ended; undefined if its owner could not be read. */
export function holdOfEnd(end: ObservedEvent, db: number): KnownHold | undefined {
  const { key, resource, library, owner, ownerInfo, leaseMs, serverUs: expiresUs } = end;
  if (owner === undefined) return undefined;
  const isMeasured = 'holdMs' in end && end.holdMs !== undefined;
  const [grantedUs, renewals] = isMeasured ? [end.sinceUs, end.renewals ?? 0] : [undefined, 0];
  return {
    db,
    key,
    resource,
    library,
    owner,
    token: undefined,
    ...markOf(end),
    ownerInfo,
    grantedUs,
    leaseMs,
    renewals,
    expiresUs,
  };
}

/** Describes a hold that only the old master has after a failover, as if it had expired when it was last seen. */
export function holdOnOldMaster(
  seen: Observation & { readonly sinceUs?: number },
  db: number,
): KnownHold | undefined {
  const { key, resource, library, owner, ownerInfo, leaseMs, serverUs, sinceUs = serverUs } = seen;
  if (owner === undefined) return undefined;
  const times = { grantedUs: sinceUs, leaseMs, renewals: 0, expiresUs: serverUs };
  return { db, key, resource, library, owner, token: undefined, ownerInfo, ...times, ...markOf(seen) };
}

function markOf({ reports }: Pick<Observation, 'reports'>): Pick<KnownHold, 'isMarked'> {
  return reports === 'yes' ? { isMarked: true } : {};
}

function historyOf(
  known: KnownKey | undefined,
): Pick<KnownHold, 'ownerInfo' | 'grantedUs' | 'leaseMs' | 'renewals'> {
  return {
    ownerInfo: known?.facts.owner,
    grantedUs: known?.hold?.state === 'granted' ? known.heldSince.serverUs : undefined,
    leaseMs: (known?.hold && known.longestLeftMs) || undefined,
    renewals: known?.hold?.renewals ?? 0,
  };
}
