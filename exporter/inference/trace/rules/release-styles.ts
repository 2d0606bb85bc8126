// Decides whether a release without a random token, such as a plain DEL, must have come from a late holder: one whose
// hold (its ownership of the lock) has lapsed, as by expiry. Each holder sends one release. So a release that comes
// neither from the current holder nor from a refused caller must come from a late holder. This reasoning is no longer
// trusted for a group of keys once a release is seen there that nobody explains.
//
// A style is a feature of a release, such as "a GET came first" or "sent on the connection that acquired the lock".
import { US_PER_MS } from '../../../model/basics.js';
import type { Calls } from './calls.js';
import { learn } from './habits.js';
import {
  type BareCommand,
  type CommandStyle,
  EDGE_US,
  FOLLOW_UP_US,
  type InferredHold,
  type KeyGroup,
  type Lock,
  type OpenCall,
  owesCleanUp,
  type ReleaseStyle,
  type Sighting,
} from './state.js';

/**
 * The score of a style rises by 1 with each release that has the style, up to `most`, and falls by 1 with each release
 * that lacks it. From `usual` on, the style counts as the normal one.
 */
const SCORE = { usual: 5, most: 20 } as const;
const STYLES: readonly ReleaseStyle[] = ['read', 'del', 'script', 'same_connection', 'same_reader'];
/** Number of events from which they count as a pattern. Fewer may be commands typed by hand, or chance. */
const MIN_PATTERN_EVENTS = 3;
/** If refused callers normally send no release, a command is attributed to one only within this time of its refusal. */
const PROMPT_US = 25_000;
/**
 * After keys were traced for this long, all their holders count as known, because older locks have been read by then.
 */
const SETTLING_US = 30_000_000;
/** MONITOR gives all clients of a unix socket the same name. */
export const UNIX_SOCKET = 'unix:';

type Moment = Sighting & { readonly lock: Lock; readonly calls: Calls; readonly streamAgeUs: number };

export function bareCommandOf(step: Moment, style: CommandStyle): BareCommand {
  const { lock, calls, client, atUs, streamAgeUs } = step;
  const { firstGrantUs = atUs, leaseMs = Infinity } = lock.group;
  let refused: OpenCall | undefined;
  for (const call of lock.calls?.values() ?? [])
    if ((call.client === client || lock.group.swapsConnections) && call.lastUs > (refused?.lastUs ?? 0))
      refused = call;
  const followedUs = Math.min(streamAgeUs, atUs - firstGrantUs);
  return {
    style,
    client,
    atUs,
    refused,
    isFromTaker: calls.isTaker(client),
    sinceRefusalUs: atUs - (refused?.lastUs ?? -Infinity),
    isSettled: lock.isKnown || followedUs > Math.min(SETTLING_US, leaseMs * US_PER_MS),
  };
}

/**
 * Updates the scores with a release that came before the expiry. A style that could not be observed is undefined in
 * `has`.
 */
export function scoreRelease(
  { scores }: KeyGroup,
  has: Readonly<Record<ReleaseStyle, boolean | undefined>>,
): void {
  for (const style of STYLES)
    if (has[style] !== undefined)
      scores[style] = Math.max(0, Math.min(SCORE.most, scores[style] + (has[style] ? 1 : -1)));
}

export function isUsual({ scores }: KeyGroup, style: ReleaseStyle): boolean {
  return scores[style] >= SCORE.usual;
}

/** Whether holders release on the connection of their grant. */
export function keepsConnections(group: KeyGroup): boolean {
  return isUsual(group, 'same_connection') && !group.swapsConnections;
}

/** Whether holders normally release with this style of command, and nobody else was seen to send it. */
export function isTrusted(group: KeyGroup, style: CommandStyle): boolean {
  if (group.swapsConnections && group.cleansUp) return false;
  return isUsual(group, style) && !(style === 'read' ? group.hasOtherReads : group.hasOtherReleases);
}

/**
 * Whether a late holder would be recognised by its connection. If holders GET before they release, the connection of
 * the GET decides, because a late holder may send nothing after it.
 */
export function knowsConnections(group: KeyGroup): boolean {
  if (isUsual(group, 'read')) return isUsual(group, 'same_reader') && isTrusted(group, 'read');
  return keepsConnections(group) && isTrusted(group, isUsual(group, 'script') ? 'script' : 'del');
}

/**
 * Whether a refused caller may have sent the command, as happens when code unlocks in `finally` without having the
 * lock.
 */
export function mayBeOfRefused(group: KeyGroup, { refused, sinceRefusalUs }: BareCommand): boolean {
  if (group.cleansUp && owesCleanUp(refused)) return true;
  if (group.failedCalls < MIN_PATTERN_EVENTS) return sinceRefusalUs < Infinity;
  return sinceRefusalUs < (group.cleansUp ? FOLLOW_UP_US : PROMPT_US);
}

/** Whether only the holder of this lapsed hold can have sent the command. */
export function isOnlyFrom({ group, live }: Lock, hold: InferredHold, command: BareCommand): boolean {
  const { lapse, isConditional, isShared, isAmbiguous } = hold;
  const { style, client, atUs } = command;
  if (hold.client !== client || client.startsWith(UNIX_SOCKET) || lapse === undefined) return false;
  if (!isConditional || isShared || isAmbiguous || group.isCounter) return false;
  if (lapse.by === 'replaced' || lapse.by === 'vanished' || hold.failedCalls?.some(owesCleanUp)) return false;
  if (lapse.by !== 'deleted' && atUs - lapse.atUs < EDGE_US) return false;
  // A DEL while the lock is held may be the current holder's own release. That is possible if holders change
  // connections, or if the old hold ended by a delete, whose sender was only guessed too.
  const mayBeOfHolder =
    style === 'del' && live.length > 0 && (lapse.by === 'deleted' || !keepsConnections(group));
  return isTrusted(group, style) && !mayBeOfHolder && !mayBeOfRefused(group, command);
}

/**
 * Learns from a read or release that no holder explains. Either refused callers send releases (`cleansUp`), or other
 * code uses these keys.
 */
export function noteUnexplained(group: KeyGroup, command: BareCommand): void {
  const { style, atUs, refused, sinceRefusalUs, isSettled, isFromTaker } = command;
  const hasRetried = (refused?.lastUs ?? 0) > atUs && refused?.isRandom;
  if (refused && sinceRefusalUs < FOLLOW_UP_US && !hasRetried) {
    refused.cleanedUpUs = atUs;
    learn(group, 'cleansUp', true, atUs);
  } else if (isSettled && (isFromTaker || ++group.foreignCommands % MIN_PATTERN_EVENTS === 0))
    learn(group, style === 'read' ? 'hasOtherReads' : 'hasOtherReleases', true, atUs);
}

/**
 * Removes from the pending reads the GET that belongs to this release or renewal. Returns whether a matching GET came
 * just before the command.
 * @param holder the hold, if it still has the lock. Its GET may then be on another connection of a pool.
 */
export function takeRead({ reads, group }: Lock, { client, atUs }: Sighting, holder?: InferredHold): boolean {
  if (!reads?.length) return false;
  const during = reads.filter((read) => holder === undefined || read.holder === holder);
  const own = during.filter((read) => read.client === client || read.client === holder?.client);
  const mayBePooled = holder !== undefined && (isUsual(group, 'read') || !keepsConnections(group));
  const fitting = mayBePooled && (own.length === 0 || group.cleansUp) ? during : own;
  // Prefer a GET that did not closely follow a refusal, because a refused caller may have sent a GET of its own.
  const read = fitting.findLast(({ sinceRefusalUs }) => sinceRefusalUs >= FOLLOW_UP_US) ?? fitting[0];
  if (read) reads.splice(reads.indexOf(read), 1);
  return fitting.some((one) => atUs - one.atUs < FOLLOW_UP_US);
}
