import type { PlainFinding } from '../../../findings/finding.js';
import { type Hold, partyOf } from '../hold.js';
import type { HoldTable } from '../hold-table.js';

/**
 * Reports a grant whose fencing token is not higher than that of an earlier grant, at most once for each grant.
 * Compares `hold` with the lock's other grants by the same server, ordered by that server's clock.
 *
 * It misses regressions between two servers, whose clocks are not compared, and between grants without a fencing token
 * or a time. If a library takes its fencing tokens from a counter, a clock that was set back between two grants looks
 * like a regression too.
 */
export function findRegressions(hold: Hold, table: HoldTable, found: (one: PlainFinding) => void): void {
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
      atUs: later.grantUs,
    });
  }
}

/**
 * Whether `later` has a fencing token that is too low, and was not yet reported for it. There is one exception. A
 * fencing token that is ahead of its grant time shows that the server's clock was set back. If `earlier` has such a
 * token and was also reported after `later`, the clock has put the two grants in the wrong order.
 */
function isRegression(earlier: Hold, later: Hold): boolean {
  if (later.is('regression') || earlier.fence === undefined || later.fence === undefined) return false;
  if (later.fence > earlier.fence) return false;
  const clockWasSet = earlier.fence > (earlier.grantUs ?? 0) && earlier.order > later.order;
  return !clockWasSet;
}
