import type { Firing } from '../alerts.js';
import type { Application } from '../apps/application.js';
import type { Hold } from '../apps/truth.js';
import { MINUTE } from '../clock.js';
import { dueTraceOf } from '../redis/kinds.js';
import type { World } from '../scenario.js';
import { isHang } from './due.js';

/** Whether the truth about one application is a reason for an alert to begin at this time. */
type Cause = (app: Application, atMs: number, world: World) => boolean;

/** Whether a hold or its work was going on at any time of the last minutes. */
function wasActive({ grantedMs, end, done }: Hold, atMs: number, minutes: number): boolean {
  return grantedMs <= atMs && Math.max(end?.atMs ?? atMs, done?.atMs ?? atMs) >= atMs - minutes * MINUTE;
}

const loss: Cause = ({ truth }, atMs) =>
  truth.losses.some((hold) => Number(hold.end?.atMs) <= atMs && wasActive(hold, atMs, 5));

/** Apart from `loss`, because a page for the store is no proof that one resource's loss was noticed. */
const oneOfManyLosses: Cause = (...given) => loss(...given);

const hang: Cause = ({ truth }, atMs) => truth.holds.some((hold) => isHang(hold) && wasActive(hold, atMs, 5));

const lateHolder: Cause = ({ truth }, atMs) =>
  truth.holds.some((hold) => hold.incident === 'late' && wasActive(hold, atMs, 30));

const threeExpiries: Cause = ({ truth }, atMs) =>
  truth.holds.filter(
    (hold) => hold.end?.how === 'expired' && hold.done?.how !== 'left' && wasActive(hold, atMs, 16),
  ).length >= 3;

const noMonitor: Cause = (_app, _atMs, world) => dueTraceOf(world) === 'never';

const noToken: Cause = ({ recipe }) => recipe.lateSign === 'command' || recipe.lateSign === 'nothing';

/** Nothing in a simulated world is a reason for any other alert. */
const CAUSES: Readonly<Record<'page' | 'ticket', Readonly<Record<string, readonly Cause[]>>>> = {
  page: {
    RedisLockLost: [loss],
    RedisLockMassLost: [oneOfManyLosses],
    RedisLockOverrun: [loss],
    RedisLockOverlap: [loss],
    RedisLockAcquireFailing: [hang],
  },
  ticket: {
    RedisLockLikelyLost: [loss],
    RedisLockLocksExpired: [threeExpiries],
    RedisLockWatchdogRunaway: [hang],
    RedisLockHoldNearLease: [lateHolder],
    RedisLockLastHoldNearLease: [lateHolder],
    RedisLockNotTraced: [noMonitor],
    RedisLockCannotPage: [noMonitor, noToken],
  },
};

/** @param apps those that the alert can be about */
export function hasCause(
  { alert, pages, fromMs }: Firing,
  apps: readonly Application[],
  world: World,
): boolean {
  const causes = CAUSES[pages ? 'page' : 'ticket'][alert] ?? [];
  return causes.some((cause) => apps.some((app) => cause(app, fromMs, world)));
}

/**
 * Whether an alert took a killed holder for a living one, where nothing in Redis tells them apart: a proxy keeps its
 * connections open, and no token of a late holder would be traced.
 */
export function isMisledByProxy({ alert, fromMs }: Firing, app: Application, world: World): boolean {
  const minutes = alert === 'RedisLockLikelyLost' ? 5 : alert === 'RedisLockHoldNearLease' ? 30 : 0;
  const isUntraced = noToken(app, fromMs, world) || noMonitor(app, fromMs, world);
  if (minutes === 0 || app.scenario.connections !== 'proxy' || !isUntraced) return false;
  return app.truth.holds.some(
    (hold) => hold.done?.how === 'killed' && hold.end?.how === 'expired' && wasActive(hold, fromMs, minutes),
  );
}

/** The alerts by which a loss reaches somebody. */
export function alertsForLoss(severity: 'page' | 'ticket'): string[] {
  return Object.entries(CAUSES[severity]).flatMap(([alert, causes]) =>
    causes.includes(loss) ? [alert] : [],
  );
}
