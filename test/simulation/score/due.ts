// What the exporter owes for a lost lock and for a hang. It follows from the truth and from what Redis can show, by
// docs/operations/paging.md and docs/hangs.md, and never from what the exporter does.
import type { Application } from '../apps/application.js';
import { CONNECTION_KINDS } from '../apps/connections.js';
import type { Hold } from '../apps/truth.js';
import { MINUTE, SECOND } from '../clock.js';
import type { Recording } from '../recording.js';
import { dueTraceOf } from '../redis/kinds.js';

/** `because`: what Redis shows of it. `apart`: why nothing in Redis can show it. */
export type Due<Owed> =
  | { readonly owed: Owed; readonly because: string; readonly apart?: undefined }
  | { readonly apart: string };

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
  const { use, connections } = app.scenario;
  const trace = dueTraceOf(recording.world);
  const { renewedMs, end, done } = hold;
  if (lateSign === 'report') return { owed: 'page', because: 'the lock client reports it' };
  if (
    recording.downtimes.some(
      ({ fromMs, untilMs }) => untilMs >= renewedMs && fromMs <= (done?.atMs ?? Infinity),
    )
  )
    return { apart: 'the exporter was not running' };
  if (end?.how === 'evicted' && trace !== 'always')
    return { apart: 'an eviction looks like a release, unless the trace runs all the time' };
  if (end?.how === 'deleted' && trace !== 'always')
    return { apart: 'a DEL by somebody else looks like a release, unless the trace runs all the time' };
  if (done?.how === 'killed' && hold.back === undefined)
    return { apart: 'the holder was killed before it came back' };
  if (lateSign === 'token' && trace !== 'never')
    return { owed: 'page', because: 'the holder came back with its token' };
  if (use === 'leader' || use === 'marker')
    return { apart: 'no token was seen, and other signs count only for a mutex' };
  if (hold.earlierReleases < HISTORY)
    return { apart: 'no token was seen, and too few releases to know that the key is a mutex' };
  const because = end?.how === 'expired' ? signOfLife(recording, app, hold) : undefined;
  if (because) return { owed: 'page', because };
  if (trace === 'never') return { apart: 'without MONITOR, and the holder could have exited' };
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
  const hasAnyClosed = closings.some((atMs) => atMs >= renewedMs - SECOND && atMs <= endMs + SIGN_OF_LIFE_MS);
  return hasAnyClosed ? undefined : 'no connection closed, so the holder cannot have exited';
}

/** Whether a hold blocks its key for far longer than its work would take. */
export function isHang({ incident }: Hold): boolean {
  return incident === 'hang' || incident === 'left-over';
}

/** The time by which its ticket must be open. */
export function dueForHang({ grantedMs, earlierReleases, usualMs }: Hold): Due<number> {
  if (earlierReleases < HISTORY) return { apart: 'too few releases to know the usual length of a hold' };
  const limitMs = Math.max(HANG.leastMs, HANG.timesUsual * usualMs);
  return {
    owed: grantedMs + limitMs + HANG.alertMs,
    because: `healthy holds took at most ${usualMs / SECOND} s`,
  };
}
