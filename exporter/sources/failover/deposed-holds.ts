import type { Clock } from '../../../contract/clock.js';
import { libraryById } from '../../libraries/all.js';
import type { DroppedEvent, ExpiredEvent, Observation, ObservedEvent } from '../../model/events.js';
import type { DropCause, EmitEvent } from '../keys/hold-follower.js';
import type { KeyspaceView } from '../keys/keyspace.js';
import { isExclusive } from '../keys/known-key.js';
import type { UnreadGrant } from '../watch/change-reader.js';
import { DoubleGrants, type Master } from './double-grants.js';

/** Size limit of `#onNew`, the set of holds seen on the new master. The set is cleared when it is full. */
const MAX_ON_NEW = 50_000;
const NOT_REPLICATED: DropCause = { cause: 'failover', failover: 'not_replicated' };
const OLD_MASTER: DropCause = { cause: 'failover', failover: 'old_master' };

export interface DeposedHoldsOptions {
  /** The locks of the new master. */
  readonly view: KeyspaceView;
  readonly emit: EmitEvent;
  /** Called for a hold that only the old master has. Its end is emitted later. */
  readonly onStranded: (hold: Observation) => void;
  readonly clock: Pick<Clock, 'monoMs'>;
}

/**
 * After a failover, merges the lock events of the new master with those of the old master, which may still grant locks,
 * so that each hold ends exactly once.
 *
 * A hold is **stranded** if only the old master has it: either the old master granted it after the failover, or its key
 * is missing on the new master. A stranded hold is reported as dropped (removed by the failover) unless the old master
 * receives its release. Without that release, the holder is either still working, or has sent its release to the new
 * master, where it had no effect. For all other holds, the new master's events decide.
 */
export class DeposedHolds {
  /** The locks of the old master. */
  readonly view: KeyspaceView;
  readonly #newView: KeyspaceView;
  readonly #emit: EmitEvent;
  readonly #onStranded: DeposedHoldsOptions['onStranded'];
  readonly #clock: Pick<Clock, 'monoMs'>;
  readonly #doubles = new DoubleGrants();
  /**
   * The stranded holds, each with the cause to report if it is dropped. Keyed by {@link idOf}, like `#onNew` and
   * `#released`.
   */
  readonly #stranded = new Map<string, DropCause>();
  readonly #onNew = new Set<string>();
  /**
   * Releases on the old master of holds from before the failover. If such a hold is later found missing on the new
   * master, its release is emitted instead of a loss.
   */
  readonly #released = new Map<string, ObservedEvent>();
  #isEnded = false;

  constructor({ view: newView, emit, onStranded, clock }: DeposedHoldsOptions) {
    this.view = newView.forOldMaster((event) => this.#fromOld(event));
    this.#newView = newView;
    this.#emit = emit;
    this.#onStranded = onStranded;
    this.#clock = clock;
    for (const { key } of this.view.interrupted())
      if (key.owner !== null && isExclusive(key))
        this.#doubles.inherit(key.name, key.owner, key.heldSince.serverUs);
  }

  /** Takes each event of the new master, and passes it on unless the old master decides how its hold ends. */
  fromNew(event: ObservedEvent): void {
    if (event.kind === 'acquire' && event.source === 'watch') this.#endIfTakenAgain(event);
    const loss = this.#compare('new', event);
    if (event.kind === 'dropped' && event.failover) this.#missingOnNew(event);
    else this.#emit(event);
    if (loss) this.#emit(loss);
    // Do not add a hold to `#onNew` if only a SCAN has found it, which can happen just before the notification of its
    // grant is handled. Until then, `#isOnNew` finds the key in `#newView`.
    const isFound = event.kind === 'acquire' && event.source === 'sweep';
    if (this.#isEnded || event.kind === 'dropped' || isFound) return;
    if (this.#onNew.size >= MAX_ON_NEW) this.#onNew.clear();
    this.#onNew.add(idOf(event));
  }

  /**
   * Reports as dropped the locks that the old master granted just before its change notifications ended, and whose keys
   * were never read.
   */
  dropUnread(grants: Iterable<UnreadGrant>): void {
    for (const { name, time } of grants) {
      this.#stranded.set(idOf({ key: name, owner: undefined }), NOT_REPLICATED);
      this.view.dropUnread(name, OLD_MASTER, time);
    }
  }

  /**
   * Ends all stranded holds, because the exporter has stopped reading the old master. Holds that were still open when
   * its change notifications stopped are reported as dropped. The others have an unknown outcome.
   */
  end({ wasWatched }: { readonly wasWatched: boolean }): void {
    for (const { key, wasOpen, interruption } of [...this.view.interrupted()]) {
      const hold = { key: key.name, owner: key.owner ?? undefined };
      const known = this.#stranded.get(idOf(hold));
      if (known === undefined || !wasOpen || this.#isOnNew(hold)) continue;
      const isDemoted = wasWatched && interruption.isSudden && known.failover === 'not_replicated';
      this.view.drop(key.name, isDemoted ? OLD_MASTER : known, interruption.heardMs);
    }
    for (const { name } of [...this.view.all()]) this.view.vanish(name);
    this.#isEnded = true;
    this.#doubles.oldMasterGone();
    this.#stranded.clear();
    this.#onNew.clear();
    this.#released.clear();
  }

  /**
   * Whether the new master has, or has had, this key with the same owner. If the library reuses tokens, the match may
   * be an earlier hold of that owner.
   */
  #isOnNew(hold: Pick<Observation, 'key' | 'owner'>): boolean {
    return this.#onNew.has(idOf(hold)) || this.#newView.get(hold.key)?.owner === (hold.owner ?? null);
  }

  /**
   * Ends a stranded hold when the same owner takes the same lock on the new master, which is possible with libraries
   * that reuse tokens. The owner has either sent its release to the new master without effect, or is retrying an
   * acquire that it considered failed.
   */
  #endIfTakenAgain(grant: Observation): void {
    const id = idOf(grant);
    const key = this.view.get(grant.key);
    if (!this.#stranded.has(id) || this.#onNew.has(id) || !key?.facts.isOwnerReused) return;
    this.view.drop(key.name, { ...OLD_MASTER, mayBeOrphan: true }, key.lastSeen.monoMs);
  }

  #strand(hold: Observation, why: DropCause): void {
    this.#stranded.set(idOf(hold), why);
    if (!this.#isOnNew(hold)) this.#onStranded(hold);
  }

  /**
   * Whether the expiry of a stranded hold on the old master counts as a loss caused by the failover. It does not after
   * a stall of the old master, because the caller may have timed out before the lock was granted.
   */
  #isLostAtExpiry(expiry: ExpiredEvent): boolean {
    if (expiry.mayBeRelease || expiry.disturbedBy === 'stall' || this.#isOnNew(expiry)) return false;
    return this.#stranded.get(idOf(expiry))?.failover === 'not_replicated';
  }

  #missingOnNew(event: DroppedEvent): void {
    const { cause, failover, outageMs } = event;
    const release = this.#released.get(idOf(event));
    if (release) this.#emit(release);
    else if (this.view.get(event.key)?.owner === (event.owner ?? null))
      this.#strand(event, { cause, failover, outageMs });
    else this.#emit(event);
  }

  #fromOld(change: ObservedEvent): void {
    if (this.#isEnded) return;
    const id = idOf(change);
    if (change.kind === 'acquire') this.#strand(change, NOT_REPLICATED);
    const event = change.kind === 'expired' && this.#isLostAtExpiry(change) ? dropOfExpiry(change) : change;
    const rival = event.kind === 'dropped' ? this.#doubles.rivalOnNew(event) : undefined;
    const loss = this.#compare('old', event);
    const effect = this.#stranded.get(id)?.failover;
    if (effect === undefined) {
      if (event.kind === 'release') this.#released.set(id, event);
    } else {
      if (isEnd(event)) this.#stranded.delete(id);
      if (event.kind === 'dropped') this.#emit(dropOf(event, effect, rival));
      else if (event.kind === 'expired') this.#emit({ ...event, disturbedBy: 'failover', isUnseen: true });
      else this.#emit(event);
    }
    if (loss) this.#emit(loss);
  }

  #compare(master: Master, event: ObservedEvent): DroppedEvent | undefined {
    const nowMs = this.#clock.monoMs();
    if (event.kind !== 'acquire') return this.#doubles.changed(master, event, nowMs);
    const key = (master === 'old' ? this.view : this.#newView).get(event.key);
    // Use only grants from change notifications, because a SCAN also finds leftover keys that nobody holds any more.
    if (event.source === 'watch' && key && isExclusive(key)) this.#doubles.granted(master, event, nowMs);
    return undefined;
  }
}

function idOf({ key, owner }: Pick<Observation, 'key' | 'owner'>): string {
  return `${owner} ${key}`;
}

function isEnd(event: ObservedEvent): boolean {
  return event.kind === 'unwatched' ? event.hasEnded : event.kind !== 'acquire' && event.kind !== 'renew';
}

function dropOfExpiry({ mayBeRelease: _, lastWrite: _lastWrite, ...end }: ExpiredEvent): DroppedEvent {
  return { ...end, kind: 'dropped', ...OLD_MASTER };
}

/**
 * Attributes a hold that was dropped on the old master to the failover. This also applies if the drop looked like a
 * flush, because a demoted master flushes its data when it syncs as a replica.
 */
function dropOf(
  event: DroppedEvent,
  effect: DroppedEvent['failover'],
  rival: Observation | undefined,
): DroppedEvent {
  const failover = event.failover ?? effect;
  if (failover === 'old_master' && libraryById(event.library)?.waitsForReplica && !event.renewals)
    return { ...event, cause: 'failover', failover, mayBeOrphan: true };
  // Report a double grant only if the hold lasted until its expiry or the old master's demotion (`old_master`). In
  // other cases it may have been over before the new master granted the key.
  const isTwice = rival !== undefined && failover === 'old_master';
  return { ...event, cause: 'failover', ...(isTwice ? { failover: 'granted_twice', rival } : { failover }) };
}
