// Decides whether a release without a random token can only be that of one late holder. Each hold sends one release, so
// one that no live hold and no refused caller explains is that of a lapsed hold. Any other surplus ends this trust.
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

/** A style gains a point with each release that has it, and loses one with each other. */
const SCORE = { usual: 5, most: 20 } as const;
const STYLES: readonly ReleaseStyle[] = ['read', 'del', 'script', 'same_connection', 'same_reader'];
/** Fewer events than these may be the doing of a person, or chance. */
const FEW = 3;
/** Where refused callers are known to send nothing more, only a command this soon after a refusal may be theirs. */
const PROMPT_US = 25_000;
/** Within this time, readings have shown the holds that began before their keys were traced. */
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

/** Scores a release in time. A style that is undefined could not be seen. */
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

/** Whether holders normally release by such a command, and nothing else sends it. */
export function isTrusted(group: KeyGroup, style: CommandStyle): boolean {
  if (group.swapsConnections && group.cleansUp) return false;
  return isUsual(group, style) && !(style === 'read' ? group.hasOtherReads : group.hasOtherReleases);
}

/** Whether a late holder would be recognised by its connection. One that reads first may send nothing else. */
export function knowsConnections(group: KeyGroup): boolean {
  if (isUsual(group, 'read')) return isUsual(group, 'same_reader') && isTrusted(group, 'read');
  return keepsConnections(group) && isTrusted(group, isUsual(group, 'script') ? 'script' : 'del');
}

/** Whether a refused caller may have sent the command, as one does that unlocks in `finally`. */
export function mayBeOfRefused(group: KeyGroup, { refused, sinceRefusalUs }: BareCommand): boolean {
  if (group.cleansUp && owesCleanUp(refused)) return true;
  if (group.failedCalls < FEW) return sinceRefusalUs < Infinity;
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
  // A delete that finds a holder may be that holder's own, if connections are swapped or the lapse is a guess too.
  const mayBeOfHolder =
    style === 'del' && live.length > 0 && (lapse.by === 'deleted' || !keepsConnections(group));
  return isTrusted(group, style) && !mayBeOfHolder && !mayBeOfRefused(group, command);
}

/** Learns from a command that belongs to no hold. */
export function noteSurplus(group: KeyGroup, command: BareCommand): void {
  const { style, atUs, refused, sinceRefusalUs, isSettled, isFromTaker } = command;
  const hasRetried = (refused?.lastUs ?? 0) > atUs && refused?.isRandom;
  if (refused && sinceRefusalUs < FOLLOW_UP_US && !hasRetried) {
    refused.cleanedUpUs = atUs;
    learn(group, 'cleansUp', true, atUs);
  } else if (isSettled && (isFromTaker || ++group.foreignCommands % FEW === 0))
    learn(group, style === 'read' ? 'hasOtherReads' : 'hasOtherReleases', true, atUs);
}

/**
 * Removes the GET that has prepared a release or a renewal. Returns whether one came just before it.
 * @param holder set if it is live, because a pool may then have sent its GET on another connection
 */
export function takeRead({ reads, group }: Lock, { client, atUs }: Sighting, holder?: InferredHold): boolean {
  if (!reads?.length) return false;
  const during = reads.filter((read) => holder === undefined || read.holder === holder);
  const own = during.filter((read) => read.client === client || read.client === holder?.client);
  const mayBePooled = holder !== undefined && (isUsual(group, 'read') || !keepsConnections(group));
  const fitting = mayBePooled && (own.length === 0 || group.cleansUp) ? during : own;
  // The GET of a refused caller may have come in between.
  const read = fitting.findLast(({ sinceRefusalUs }) => sinceRefusalUs >= FOLLOW_UP_US) ?? fitting[0];
  if (read) reads.splice(reads.indexOf(read), 1);
  return fitting.some((one) => atUs - one.atUs < FOLLOW_UP_US);
}
