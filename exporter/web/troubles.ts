import { shortTime } from '../model/durations.js';
import { revealedKey, type ShownKey } from '../model/revealed.js';
import type { Trouble, TroubledLock } from '../store/troubles/troubles.js';
import { sharersText, shortPartyText } from '../text/names.js';
import {
  blockingText,
  mayBeLeftOver,
  releaseCommand,
  saturationText,
  usualText,
  WAITS_FOR_ITSELF,
  waitersText,
} from '../text/troubles.js';
import { type Html, html, type Part } from './html.js';
import { amount, lockLink, type Scene } from './parts.js';

/** Returns the locks involved in a problem, such as all locks of a deadlock's cycle. */
export function locksOf({
  cycle,
  held,
  free,
  hot,
  others = [],
}: Partial<Trouble>): readonly (ShownKey & { readonly lock: string })[] {
  const one = held ?? free ?? hot;
  return cycle ?? (one ? [one, ...others] : []);
}

/**
 * Renders the locks involved in a problem, with their holders and waiters. Undefined if it involves no specific lock.
 */
export function troubleDetails(trouble: Partial<Trouble>): Part {
  const { held, cycle, free, hot, kind, others = [] } = trouble;
  if (hot) return html`<p><b>Saturated:</b> ${lockLink(hot)} ${saturationText(hot)}</p>`;
  if (free)
    return html`<p>${lockLink(free)} has been free for at least ${shortTime(free.freeMs)}, with ${amount(free.waiters, 'waiter')} in its queue.</p>`;
  if (cycle?.length === 1) return html`<p class="cycle">${cycle.map(heldText)}. ${WAITS_FOR_ITSELF}</p>`;
  if (cycle)
    return html`<ol class="cycle">${cycle.map((lock, at) => html`<li>${heldText(lock)}. That thread waits for ${lockLink(cycle[at + 1] ?? cycle[0] ?? lock)}.</li>`)}</ol>`;
  if (!held) return undefined;
  return html`<p>${heldText(held)}. ${usualText(held)} ${blockingText(held, kind)} ${waitersText(held)} ${held.locks > 1 && `The resource has ${amount(held.locks - 1, 'more such lock')}.`}</p>${others.map((other) => html`<p>${heldText(other)}.</p>`)}`;
}

/**
 * Suggests the `release` command for a lock whose holder may be dead. That command refuses if the holder seems alive.
 */
export function releaseHint(
  { kind, store = '', held }: Partial<Trouble>,
  { optionsOf }: Pick<Scene, 'optionsOf'>,
): Part {
  const key = held && kind && mayBeLeftOver(kind) ? revealedKey(held) : undefined;
  return key && html`<p>If its holder is dead: <code>${releaseCommand(key, optionsOf(store))}</code></p>`;
}

function heldText(lock: TroubledLock): Html {
  return html`${lockLink(lock)} is held by <b>${shortPartyText(lock) || 'an unknown holder'}</b>${sharersText(lock)} for at least ${shortTime(lock.heldMs)}`;
}
