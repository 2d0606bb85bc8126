import { US_PER_MS } from '../../model/basics.js';
import type { DroppedEvent, Observation, ObservedEvent, ObservedGrant } from '../../model/events.js';

export type Master = 'old' | 'new';

interface OpenHold {
  readonly owner: string;
  readonly sinceUs: number;
  /** The other master's grant of the same key, which was read at this monotonic time. */
  rival?: { readonly grant: Observation; readonly atMs: number; readonly hold: OpenHold };
  /**
   * The key was already on the new master when the exporter arrived, and its holder has not used it there since. It
   * may be the replicated copy of a hold that was released on the old master.
   */
  mayBeCopy?: boolean;
  /** The other holder's loss, which is proven once this key turns out to be no copy. */
  withheld?: DroppedEvent;
}

const OTHER = { old: 'new', new: 'old' } as const;

/**
 * Finds locks that the old and the new master of a failover have granted to different holders at the same time. A key
 * on one master may be a leftover that nobody holds. So an overlap is proven only when the first holder renews or
 * releases after the second grant. The two servers' clocks are never compared.
 */
export class DoubleGrants {
  readonly #open = { old: new Map<string, OpenHold>(), new: new Map<string, OpenHold>() };
  #isOldGone = false;

  /** Records a hold from before the failover as open on both masters, because both may have its key. */
  inherit(key: string, owner: string, sinceUs: number): void {
    for (const holds of Object.values(this.#open)) holds.set(key, { owner, sinceUs });
  }

  /** Records a grant on one master. Call it only for locks that have one holder at a time. */
  granted(master: Master, grant: Observation & Pick<ObservedGrant, 'isWriteUnseen'>, nowMs: number): void {
    const { key, owner, serverUs: sinceUs } = grant;
    if (owner === undefined || this.#isOldGone) return;
    const hold = { owner, sinceUs, mayBeCopy: master === 'new' && grant.isWriteUnseen === true };
    this.#open[master].set(key, hold);
    const other = this.#open[OTHER[master]].get(key);
    if (other && other.owner !== owner && (!other.rival || other.rival.hold.mayBeCopy))
      other.rival = { grant, atMs: nowMs, hold };
  }

  /**
   * Records any change other than a grant. Returns a `dropped` event if the change proves that the lock had two
   * holders.
   */
  changed(master: Master, event: ObservedEvent, nowMs: number): DroppedEvent | undefined {
    const { kind, key, owner, serverUs, notBeforeUs = Number.NEGATIVE_INFINITY } = event;
    const hold = this.#open[master].get(key);
    if (hold === undefined || hold.owner !== owner) return undefined;
    const { rival, sinceUs } = hold;
    const isByHolder = kind === 'renew' || kind === 'release';
    const isProven = isByHolder && rival && nowMs - (serverUs - notBeforeUs) / US_PER_MS > rival.atMs;
    const withheld = isByHolder && hold.mayBeCopy ? hold.withheld : undefined;
    if (isByHolder) hold.mayBeCopy = false;
    if (isProven || kind !== 'renew') this.#open[master].delete(key);
    // After a release, forget the same hold on the other master, where its key is only a leftover.
    const copies = this.#open[OTHER[master]];
    if (kind === 'release' && copies.get(key)?.owner === owner) copies.delete(key);
    if (!isProven) return withheld;
    const unmeasured = { sinceUs, holdMs: undefined, renewals: undefined, peakUse: undefined };
    const drop = {
      kind: 'dropped',
      cause: 'failover',
      failover: 'granted_twice',
      rival: rival.grant,
    } as const;
    const loss = { ...unmeasured, ...event, ...drop };
    if (!rival.hold.mayBeCopy) return loss;
    rival.hold.withheld = loss;
    return undefined;
  }

  /** The new master's grant of a key that is still held on the old one. */
  rivalOnNew({ key, owner }: Observation): Observation | undefined {
    const hold = this.#open.old.get(key);
    return hold?.owner === owner && !hold?.rival?.hold.mayBeCopy ? hold?.rival?.grant : undefined;
  }

  /**
   * Forgets all holds except those on the new master whose key the old master has granted too. A later renewal or
   * release can still prove that overlap.
   */
  oldMasterGone(): void {
    this.#isOldGone = true;
    this.#open.old.clear();
    for (const [key, { rival, withheld }] of this.#open.new)
      if (!rival && !withheld) this.#open.new.delete(key);
  }
}
