// What the exporter owes for a lost lock and for a hang. It follows from the truth and from what Redis can show, by
// docs/operations/paging.md and docs/hangs.md, and never from what the exporter does.
import type { Application } from '../apps/application.js';
import { CONNECTION_KINDS } from '../apps/connections.js';
import type { Hold } from '../apps/truth.js';
import { MINUTE, SECOND } from '../clock.js';
import type { Recording } from '../recording.js';
import { dueTraceOf } from '../redis/kinds.js';

/** `apart`: why nothing in Redis can show it. */
export type Due<Owed> = { readonly owed: Owed; readonly apart?: undefined } | { readonly apart: string };

/** Releases after which a resource is known as a mutex, with a few for the time until it is discovered. */
const HISTORY = 25;
/** Every living host sends something within this time, which shows that its connections are not merely left open. */
const SIGN_OF_LIFE_MS = 30 * SECOND;
const HANG = { leastMs: MINUTE, timesUsual: 10, alertMs: 150 * SECOND };

export function dueForLoss(
  recording: Recording,
  app: Application,
  hold: Hold,
): Due<'page' | 'page or ticket'> {
  const { lateSign } = app.recipe;
  const trace = dueTraceOf(recording.world);
  const { renewedMs, end, done } = hold;
  if (lateSign === 'report') return { owed: 'page' };
  if (
    recording.downtimes.some(
      ({ fromMs, untilMs }) => untilMs >= renewedMs && fromMs <= (done?.atMs ?? Infinity),
    )
  )
    return { apart: 'the exporter was not running' };
  if (end?.how === 'evicted') return { apart: 'Redis does not name the keys that it evicts' };
  if (end?.how === 'deleted' && trace !== 'always')
    return { apart: 'a DEL by somebody else looks like a release, unless the trace runs all the time' };
  if (done?.how === 'killed' && hold.back === undefined)
    return { apart: 'the holder was killed before it came back' };
  if (lateSign === 'token' && trace !== 'never') return { owed: 'page' };
  if (hold.earlierReleases < HISTORY)
    return { apart: 'no token was seen, and too few releases to know that the key is a mutex' };
  if (end?.how === 'expired' && isHolderSeenAlive(recording, app, hold)) return { owed: 'page' };
  if (trace === 'never') return { apart: 'without MONITOR, and the holder could have exited' };
  if (hold.back === undefined) return { apart: 'the late holder sent nothing' };
  if (hold.back.on !== hold.grantedOn)
    return { apart: 'the release had no token, and came on another connection' };
  return { owed: CONNECTION_KINDS[app.scenario.connections].isShared ? 'page or ticket' : 'page' };
}

/** Its process takes a lock again, or no connection closes that could have been the holder's. */
function isHolderSeenAlive(
  { closings }: Recording,
  { recipe, scenario, truth }: Application,
  hold: Hold,
): boolean {
  const { process, renewedMs, end, done } = hold;
  const endMs = end?.atMs ?? Infinity;
  const untilMs = (done?.atMs ?? endMs) + SIGN_OF_LIFE_MS;
  const isLater = (one: Hold) => one.process === process && one.grantedMs > endMs && one.grantedMs < untilMs;
  if (recipe.namesProcess && truth.holds.some(isLater)) return true;
  // A proxy keeps the connections of a dead holder open.
  if (scenario.connections === 'proxy') return false;
  return !closings.some((atMs) => atMs >= renewedMs - SECOND && atMs <= endMs + SIGN_OF_LIFE_MS);
}

/** Whether a hold blocks its key for far longer than its work would take. */
export function isHang({ incident }: Hold): boolean {
  return incident === 'hang' || incident === 'left-over';
}

/** The time by which its ticket must be open. */
export function dueForHang({ grantedMs, earlierReleases, usualMs }: Hold): Due<number> {
  if (earlierReleases < HISTORY) return { apart: 'too few releases to know the usual length of a hold' };
  return { owed: grantedMs + Math.max(HANG.leastMs, HANG.timesUsual * usualMs) + HANG.alertMs };
}
