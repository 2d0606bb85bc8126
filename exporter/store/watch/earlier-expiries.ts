import type { ShownFinding } from '../../findings/shown-finding.js';
import { libraryById } from '../../libraries/all.js';
import type { ExpiredEvent } from '../../model/events.js';
import { RECENT_MS } from '../../model/figures.js';
import { revealedKey } from '../../model/revealed.js';
import type { UnreleasedHolds } from '../losses/unreleased-holds.js';
import type { StoreState } from '../state.js';

/**
 * After the exporter restarts, resumes looking in MONITOR for the holders of recently expired locks, in case they come
 * back. Works only for saved findings that include the lock's whole key.
 */
export function awaitEarlierHolders(
  { findings, sampling, clock, inference }: StoreState,
  unreleased: UnreleasedHolds,
): void {
  for (const finding of findings.shown()) {
    const expiry = clock.wallMs() - finding.foundAtMs < RECENT_MS ? expiryOf(finding) : undefined;
    if (expiry === undefined || !sampling?.selects(expiry.key)) continue;
    unreleased.restore(finding, expiry);
    inference?.tracing?.awaitHolder(expiry);
  }
}

/**
 * Rebuilds the expiry event from a saved finding. Undefined if the finding is not an expiry, lacks the whole key, or
 * its holder was already seen alive.
 */
function expiryOf(finding: ShownFinding): ExpiredEvent | undefined {
  const { kind, resource, maskedKey, holder, hold, suspectFromUs: serverUs } = finding;
  const name = maskedKey === undefined && revealedKey(finding);
  if (kind !== 'expired' || finding.holderSeenAlive || !name || !hold || serverUs === null) return undefined;
  const { app, instance, ownerInfo } = holder;
  const reports = libraryById(finding.library ?? undefined)?.isOwnClient ? 'yes' : 'no';
  return {
    kind,
    source: 'watch',
    reports,
    mayBeRelease: false,
    isUnseen: true,
    resource,
    key: name.toString('latin1'),
    owner: holder.owner,
    ownerInfo: app && instance ? { ...ownerInfo, sender: { app, instance } } : ownerInfo,
    library: finding.library ?? undefined,
    serverUs,
    serverId: finding.serverId ?? undefined,
    sinceUs: hold.sinceUs,
    holdMs: hold.isGrantSeen ? hold.heldMs : undefined,
    peakUse: undefined,
    leaseMs: hold.leaseMs ?? undefined,
    renewals: hold.renewals ?? undefined,
  };
}
