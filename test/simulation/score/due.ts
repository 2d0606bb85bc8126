// What the exporter owes for a lost lock and for a hang. It follows from the truth and from what Redis can show, and
// never from what the exporter does. A rule or a budget of the exporter excuses nothing, however good its reason.
import type { Application } from '../apps/application.js';
import { CONNECTION_KINDS } from '../apps/connections.js';
import type { Hold } from '../apps/truth.js';
import { MINUTE, SECOND } from '../clock.js';
import type { Recording } from '../recording.js';
import { dueTraceOf } from '../redis/kinds.js';

/** `because`: what Redis shows of it. `apart`: why nothing in Redis can show it. */
export type Due<Owed> =
  { readonly owed: Owed; readonly because: string; readonly apart?: undefined } | { readonly apart: string };

/** A process that takes a lock again within this time after the work has shown that it lives. */
const SIGN_OF_LIFE_MS = 30 * SECOND;
/** A connection that closes this soon after an expiry may be that of a holder who died just before. */
const CLOSING_MS = 2 * SECOND;
const NONE_CLOSED = 'no connection closed, so the holder has probably not exited';
/** No healthy hold of any world takes `mostMs`. */
const HANG = { leastMs: MINUTE, timesUsual: 10, mostMs: 6 * MINUTE, alertMs: 150 * SECOND };

export function dueForLoss(
  recording: Recording,
  app: Application,
  hold: Hold,
): Due<'page' | 'page or ticket'> {
  const { lateSign } = app.recipe;
  const { connections } = app.scenario;
  const trace = dueTraceOf(recording.world);
  const { end, done } = hold;
  if (lateSign === 'report') return { owed: 'page', because: 'the lock client reports it' };
  if (end?.how !== 'expired' && trace === 'never')
    return { apart: 'Redis refuses MONITOR, so a deletion or an eviction looks like a release' };
  if (lateSign === 'token' && hold.back !== undefined && trace !== 'never')
    return { owed: 'page', because: 'the holder came back with its token' };
  const because = end?.how === 'expired' ? signOfLife(recording, app, hold) : undefined;
  const isKnownByConnection =
    trace !== 'never' && hold.back?.on === hold.grantedOn && !CONNECTION_KINDS[connections].isShared;
  // Redis cannot show whether a proxy keeps the connections open, so they alone are no reason for a page.
  if (because)
    return { owed: because === NONE_CLOSED && !isKnownByConnection ? 'page or ticket' : 'page', because };
  if (trace === 'never') return { apart: 'Redis refuses MONITOR, and the holder could have exited' };
  if (done?.how === 'killed' && hold.back === undefined)
    return { apart: 'the holder was killed before it came back' };
  if (hold.back === undefined) return { apart: 'the late holder sent nothing' };
  if (hold.back.on !== hold.grantedOn)
    return { apart: 'the release had no token, and came on another connection' };
  return {
    owed: CONNECTION_KINDS[connections].isShared ? 'page or ticket' : 'page',
    because: 'the holder came back on the connection of its grant',
  };
}

/** What shows without MONITOR that the holder of an expired lock was alive. */
function signOfLife(
  { closings }: Recording,
  { recipe, scenario, truth }: Application,
  hold: Hold,
): string | undefined {
  const { process, renewedMs, end, done } = hold;
  const endMs = end?.atMs ?? Infinity;
  const untilMs = (done?.atMs ?? endMs) + SIGN_OF_LIFE_MS;
  const isLater = (one: Hold) => one.process === process && one.grantedMs > endMs && one.grantedMs < untilMs;
  if (recipe.namesProcess && truth.holds.some(isLater)) return 'the holder’s process took a lock again';
  // A proxy keeps the connections of a dead holder open.
  if (scenario.connections === 'proxy') return undefined;
  const hasAnyClosed = closings.some((atMs) => atMs >= renewedMs - SECOND && atMs <= endMs + CLOSING_MS);
  return hasAnyClosed ? undefined : NONE_CLOSED;
}

/** Whether a hold blocks its key for far longer than its work would take. */
export function isHang({ incident }: Hold): boolean {
  return incident === 'hang' || incident === 'left-over';
}

/** The time from which a hold is far longer than the healthy ones. */
export function obviousHangMs({ grantedMs, usualMs }: Hold): number {
  const limitMs = usualMs > 0 ? Math.max(HANG.leastMs, HANG.timesUsual * usualMs) : Infinity;
  return grantedMs + Math.min(HANG.mostMs, limitMs);
}

/** The time by which its ticket must be open. */
export function dueForHang(hold: Hold): Due<number> {
  if (hold.usualMs === 0) return { apart: 'no healthy hold has shown how long the work takes' };
  return {
    owed: obviousHangMs(hold) + HANG.alertMs,
    because: `healthy holds took at most ${hold.usualMs / SECOND} s`,
  };
}
