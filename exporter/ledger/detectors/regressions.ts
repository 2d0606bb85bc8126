import type { FenceRegression } from '../finding.js';
import type { Hold } from '../holds/hold.js';
import type { HoldTable } from '../holds/hold-table.js';
import { partyOf } from '../holds/party.js';

/** Compares the fence of `hold` with those of the lock's other grants by the same server. */
export function findRegressions(hold: Hold, table: HoldTable, found: (one: FenceRegression) => void): void {
  if (hold.fence === undefined || hold.grantUs === undefined || hold.serverId === undefined) return;
  for (const other of table.holdsOf(hold.lock)) {
    if (other === hold || other.serverId !== hold.serverId || other.grantUs === undefined) continue;
    if (other.grantUs === hold.grantUs || other.sharesWith(hold)) continue;
    const [earlier, later] = other.grantUs < hold.grantUs ? [other, hold] : [hold, other];
    if (!isRegression(earlier, later)) continue;
    later.mark('regression');
    const { lock, resource } = later;
    found({
      kind: 'fence_regression',
      resource,
      lock,
      holder: partyOf(later),
      other: partyOf(earlier),
    });
  }
}

/**
 * A fence ahead of the clock that granted it says that the clock was set back. Then the order by the clock is not the true one
 * when the reports came in the opposite order.
 */
function isRegression(earlier: Hold, later: Hold): boolean {
  if (later.is('regression') || earlier.fence === undefined || later.fence === undefined) return false;
  if (later.fence > earlier.fence) return false;
  const clockWasSet = earlier.fence > (earlier.grantUs ?? 0) && earlier.order > later.order;
  return !clockWasSet;
}
