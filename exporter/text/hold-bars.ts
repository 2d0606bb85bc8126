import type { LossFacts } from '../../contract/loss-cause.js';
import { EARLY_END_US } from '../../contract/wire/outcomes.js';
import type { Damage } from '../findings/damage.js';
import type { Party } from '../findings/finding.js';
import type { TimelineEntry } from '../findings/timeline.js';
import { US_PER_MS } from '../model/basics.js';
import { isFinding, isGrant, type ServerEntries } from './entries.js';

/** One hold as a bar: from its grant over its lease to the end of its work, by one server's clock. */
export interface HoldBar {
  readonly grant: TimelineEntry;
  readonly grantUs: number;
  /** When Redis last confirmed that the holder owned the lock. */
  ownUs: number;
  /** When the lease ended, or an earlier time at which the lock was found gone. Infinite for a lock without a lease. */
  leaseEndUs: number;
  /** The lock may have disappeared at any time between `ownUs` and `leaseEndUs`. */
  isEndUncertain: boolean;
  /** When the work ended; left out while that is not known. */
  endUs?: number;
  /** The last time after `leaseEndUs` at which the holder still used the lock. */
  lateUs?: number;
  /** Its lock is known to have ended without a release. */
  hasExpired: boolean;
  /** Set for a loss that our lock client has measured. */
  lost?: { readonly damage: Damage; readonly loss: LossFacts };
  /** Its entries, the grant first. */
  readonly timed: { readonly entry: TimelineEntry; readonly us: number }[];
}

/** The holds that one server granted, in the order of their grants. A lost hold is drawn by its finding's damage. */
export function holdBars(
  { timed, elsewhere }: ServerEntries,
  findings: readonly HoldEvidence[] = [],
): HoldBar[] {
  const bars: HoldBar[] = [];
  const byOwner = new Map<string, HoldBar>();
  for (const { entry, us } of [...timed, ...elsewhere]) {
    if (entry.owner === undefined || us === undefined) continue;
    const bar = byOwner.get(entry.owner);
    const leaseEndUs = us + (entry.leaseMs ?? Number.POSITIVE_INFINITY) * US_PER_MS;
    if (bar && isSameGrant(bar, entry, us)) continue;
    // Some libraries use the same token for many holds, and an expired hold has no release.
    const isNext = isGrant(entry) && (bar === undefined || bar.endUs !== undefined || us > bar.grantUs);
    if (isNext) {
      const next = {
        grant: entry,
        grantUs: us,
        ownUs: us,
        leaseEndUs,
        isEndUncertain: false,
        hasExpired: false,
        timed: [{ entry, us }],
      };
      bars.push(next);
      byOwner.set(entry.owner, next);
    } else if (bar) addTo(bar, entry, us, leaseEndUs);
  }
  for (const [at, bar] of bars.entries()) trimToNextGrant(bar, bars[at + 1]);
  for (const { holder, damage, loss } of findings) {
    const bar = byOwner.get(holder.owner ?? '');
    if (bar && damage && loss) applyDamage(bar, damage, loss);
  }
  return bars;
}

/**
 * The fields of a finding (the record of a lost or expired lock) that identify its hold, and say until when its holder
 * was alive.
 */
export interface HoldEvidence {
  readonly holder: Pick<Party, 'owner' | 'grantUs'>;
  readonly suspectFromUs: number | null;
  readonly holderAliveUs?: number;
  readonly damage?: Damage | undefined;
  readonly loss?: LossFacts | null;
}

/**
 * Finds the hold that a finding is about. Some libraries reuse a token, so among holds with the same token it takes the
 * last one granted before `suspectFromUs`.
 */
export function barAbout(
  bars: readonly HoldBar[],
  { holder, suspectFromUs }: HoldEvidence,
): HoldBar | undefined {
  const own = bars.filter(({ grant }) => grant.owner === holder.owner);
  if (holder.grantUs !== undefined && own.length === 1) return own[0];
  return own.findLast(({ grantUs }) => grantUs < (suspectFromUs ?? Infinity));
}

/**
 * Identifies the holder from a hold's entries. `app` is used only from a client's report: otherwise it names the
 * library.
 */
export function holderOf(entries: readonly TimelineEntry[]): Partial<Party> {
  const { owner, app, instance, source } = entries[0] ?? {};
  if (source === undefined || source === 'client') return { owner, app, instance };
  // Prefer the latest entry with a name, because the exporter may learn the holder's name only after the grant.
  const { ownerInfo } =
    entries.findLast((entry) => entry.ownerInfo?.name) ?? entries.find((entry) => entry.ownerInfo) ?? {};
  return { owner, ownerInfo, address: entries.find((entry) => entry.address)?.address };
}

/**
 * Trims a hold known from change notifications, so that it ends by the next grant. These show only one holder at a
 * time, so an apparent overlap just means that a change was read late.
 */
function trimToNextGrant(bar: HoldBar, next: HoldBar | undefined): void {
  if (next === undefined || bar.grant.source !== 'watch') return;
  if (bar.endUs === undefined) bar.leaseEndUs = Math.min(bar.leaseEndUs, next.grantUs);
  else if (bar.endUs <= bar.leaseEndUs) bar.endUs = Math.min(bar.endUs, next.grantUs);
}

/** The last known time of a hold: the end of its work, else of its lease. */
export function lastUsOf({ endUs, leaseEndUs, ownUs, lateUs, grantUs }: HoldBar): number {
  return Math.max(endUs ?? lateUs ?? (Number.isFinite(leaseEndUs) ? leaseEndUs : ownUs), grantUs);
}

/**
 * Whether an entry repeats this hold's grant from another source. When MONITOR lags, change notifications record it
 * too.
 */
function isSameGrant(bar: HoldBar, entry: TimelineEntry, us: number): boolean {
  return (
    isGrant(entry) && entry.source !== bar.grant.source && bar.endUs === undefined && us < bar.leaseEndUs
  );
}

function addTo(bar: HoldBar, entry: TimelineEntry, us: number, leaseEndUs: number): void {
  const { kind, outcome, settledUs, leaseAgeMs = 0, leaseMs = 0 } = entry;
  // A paused holder notices the end of its lease late.
  const overdueUs = Math.max(0, leaseAgeMs - leaseMs) * US_PER_MS;
  bar.timed.push({ entry, us });
  bar.hasExpired ||= kind === 'expired' || showsGone(entry);
  if (outcome === 'renewed') bar.leaseEndUs = leaseEndUs;
  if (outcome === 'renewed' || outcome === 'held') bar.ownUs = us;
  if (kind === 'expired' || (kind === 'lost' && outcome === 'deadline'))
    bar.leaseEndUs = Math.min(bar.leaseEndUs, us - overdueUs);
  else if (showsGone(entry) && us < bar.leaseEndUs - EARLY_END_US) {
    bar.leaseEndUs = us;
    bar.isEndUncertain = true;
  }
  if (!isFinding(entry) && kind !== 'expired' && bar.hasExpired && us > bar.leaseEndUs) bar.lateUs = us;
  // Make the hold at least 1 µs long, so that it is still drawn.
  if (kind === 'release') bar.endUs = Math.max(settledUs ?? us, bar.grantUs + 1);
}

function applyDamage(bar: HoldBar, damage: Damage, loss: LossFacts): void {
  const at = (ageMs: number) => bar.grantUs + ageMs * US_PER_MS;
  bar.lost = { damage, loss };
  bar.ownUs = at(damage.confirmedMs);
  bar.leaseEndUs = at(damage.goneMs);
  bar.isEndUncertain = true;
  bar.hasExpired = true;
  // Change notifications take a deleted key for a release, so only the holder can say when its work ended.
  if (damage.endMs === undefined) delete bar.endUs;
  else bar.endUs = at(damage.endMs);
}

/**
 * Whether the entry shows that the lock was gone. A loss at `maxHoldMs` does not, because the key is still in Redis.
 */
function showsGone({ kind, outcome }: TimelineEntry): boolean {
  if (kind === 'lost') return outcome !== 'max_hold';
  return kind === 'overlap' || kind === 'ghost_holder' || outcome === 'expired' || outcome === 'stolen';
}
