import type { Party } from '../findings/finding.js';
import { measuredTime, shortTime } from '../model/durations.js';
import type { HotLock } from '../model/figures.js';
import { shortPartyText } from './names.js';
import { countText, keyText, percentText, plainText, shellWord } from './plain.js';

/** Maximum number of waiters that are listed by name. */
const NAMED = 3;

/** Ends the description of a deadlock that has only one lock. */
export const WAITS_FOR_ITSELF =
  'That thread waits for its own lock, as when a reader asks for the write lock.';

interface Waiters {
  readonly waiters?: number | null;
  readonly waiting?: readonly (Partial<Party> & { readonly waitedMs: number })[];
}

/** One waiter, ready to print. */
export function waiterText(waiter: NonNullable<Waiters['waiting']>[number]): string {
  return `${shortPartyText(waiter)}, for ${shortTime(waiter.waitedMs)}`;
}

/** A sentence about the callers that wait for a lock; empty if none is known. */
export function waitersText({ waiters, waiting = [] }: Waiters): string {
  if (!waiters) return '';
  const names = waiting.slice(0, NAMED).map(waiterText);
  const more = waiters > names.length ? `; and ${waiters - names.length} more` : '';
  const count = `At least ${countText(waiters, 'caller')} ${waiters === 1 ? 'waits' : 'wait'} for it`;
  return names.length > 0 ? `${count}: ${names.join('; ')}${more}.` : `${count}.`;
}

/** A sentence that compares a long hold with the others; empty if those are not known. */
export function usualText({ usualHoldMs }: { readonly usualHoldMs?: number | undefined }): string {
  return usualHoldMs ? `Holds that end in time take at most ${measuredTime(usualHoldMs)}.` : '';
}

interface Blocking {
  readonly leftMs?: number | null | undefined;
  readonly refused?: { readonly calls: number; readonly address?: string | undefined } | undefined;
}

/** Sentences about how long a lock will stay, and whom it has blocked; empty if neither is known. */
export function blockingText({ leftMs, refused }: Blocking, kind = ''): string {
  const left = leftMs && kind !== 'stuck' ? `It expires in ${shortTime(leftMs)}.` : '';
  const from = refused?.address ? `, the last from ${plainText(refused.address)}` : '';
  return [left, refused && `It has blocked ${countText(refused.calls, 'call')}${from}.`]
    .filter(Boolean)
    .join(' ');
}

/** Whether a lock with this kind of problem may have a dead holder, so that the `release` command may be the fix. */
export function mayBeLeftOver(kind: string): boolean {
  return ['left_over', 'overdue', 'blocking', 'no_expiry'].includes(kind);
}

/** Returns the CLI arguments for a key. It is passed as Base64 if it needs escaping or begins with a dash. */
export function keyArguments(key: Buffer): string[] {
  const name = key.toString('latin1');
  const isPlain = !name.startsWith('-') && keyText(name) === key.toString();
  return isPlain ? [key.toString()] : ['--base64', key.toString('base64')];
}

/** The command that frees a lock, for a POSIX shell. */
export function releaseCommand(key: Buffer, options: readonly string[]): string {
  return `redis-lock-exporter release ${[...keyArguments(key), ...options].map(shellWord).join(' ')}`;
}

/** The rest of a sentence that begins with a saturated lock's name. */
export function saturationText({
  busyRatio,
  contendedRatio,
  locks,
  isInferred,
}: Pick<HotLock, 'busyRatio' | 'contendedRatio'> & {
  readonly locks: number;
  readonly isInferred?: true;
}): string {
  const callers = contendedRatio
    ? `${percentText(contendedRatio)} of its attempts found it held`
    : `callers ${isInferred ? 'may have ' : ''}waited for it`;
  const more = locks > 1 ? ` The resource has ${countText(locks - 1, 'more such lock')}.` : '';
  return `was held ${percentText(busyRatio)} of the last minute, and ${callers}.${more}`;
}

/** The rest of a sentence that begins with the name of a lock whose callers this exporter does not see. */
export function busyText({ busyRatio }: Pick<HotLock, 'busyRatio'>): string {
  return `was held ${percentText(busyRatio)} of the last minute. If its callers wait or fail, split it into several keys, or shorten the work under it.`;
}
