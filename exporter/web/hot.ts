import { measuredTime, shortTime } from '../model/durations.js';
import { chooseHot } from '../model/hot-choice.js';
import { blocksWork } from '../model/verdict.js';
import type { HotAnswer } from '../store/answers/answers.js';
import type { LocksAnswer } from '../store/answers/locks-answer.js';
import { PARTIAL_HINT, revealedKeyText } from '../text/names.js';
import { percentText } from '../text/plain.js';
import { html, type Part } from './html.js';
import { lockLink, NOT_KNOWN, placeLink, type Scene, storesOf, type View, withCode } from './parts.js';
import { table } from './table.js';

/** Enough hot locks to find those of one resource, or of a search. */
export const SEARCHED_HOT = 1024;
const ROWS = { short: 5, all: 50 } as const;
const NAMED_SATURATED = 3;

/** The busiest and the most used locks of the last full minute. @param view makes the table sortable */
export function hotSection(
  { locks, windowComplete, nextAtMs, isPartial }: HotAnswer,
  scene: Scene,
  view?: View,
): Part {
  if (!windowComplete)
    return html`<section><h2>Hot locks <small>shown after the first full minute, in ${shortTime(nextAtMs - scene.nowMs)}</small></h2></section>`;
  if (locks.length === 0) return undefined;
  const limit = ROWS[view?.all ? 'all' : 'short'];
  const hasAttempts = locks.some(({ contendedRatio }) => contendedRatio !== null);
  const list = table(
    view?.sort?.includes('hot.') ? locks : chooseHot(locks, limit),
    [
      {
        title: 'Lock',
        kind: 'wide',
        by: (hot) => revealedKeyText(hot) || hot.lock,
        cell: (hot) => [
          lockLink(hot),
          hot.isSaturated &&
            html` <span class="badge trouble">! ${hot.holds > 0 ? 'saturated' : 'held throughout'}</span>`,
        ],
      },
      { title: 'Resource', by: ({ resource }) => resource, cell: (hot) => placeLink(hot, storesOf(scene)) },
      {
        title: 'Busy',
        kind: 'number',
        by: (hot) => hot.busyRatio,
        cell: (hot) => percentText(hot.busyRatio),
      },
      {
        title: 'Holds',
        kind: 'number',
        by: (hot) => hot.holds,
        cell: (hot) => hot.holds.toLocaleString('en'),
      },
      {
        title: 'Mean hold',
        kind: 'number',
        by: ({ meanHoldMs }) => meanHoldMs,
        cell: ({ meanHoldMs }) => (meanHoldMs === null ? NOT_KNOWN : measuredTime(meanHoldMs)),
      },
      hasAttempts && {
        title: 'Attempts refused',
        kind: 'number',
        by: ({ contendedRatio }) => contendedRatio,
        cell: ({ contendedRatio }) => percentText(contendedRatio) || NOT_KNOWN,
      },
    ],
    { limit, sorting: view && { name: 'hot', view } },
  );
  const isTraced = scene.stores.every(({ trace }) => trace.setting !== 'off');
  const needs = isTraced ? 'the trace to run all the time' : '--trace auto';
  return html`<section><h2>Hot locks <small>last full minute</small></h2>${list}${isPartial && html`<p class="note">${withCode(PARTIAL_HINT)}</p>`}
${!hasAttempts && html`<p class="note">Not measured: “Attempts refused” needs ${withCode(needs)}.</p>`}</section>`;
}

/** Names the locks that are nearly always held while callers fail or wait. One whose holder hangs needs other advice. */
export function saturatedNote({ locks }: HotAnswer, held: LocksAnswer): Part {
  const hanging = new Set(
    held.locks.filter(({ troubles }) => troubles.some(blocksWork)).map(({ lock }) => lock),
  );
  const saturated = locks.filter(({ isSaturated, lock }) => isSaturated && !hanging.has(lock));
  if (saturated.length === 0) return undefined;
  const each = saturated.slice(0, NAMED_SATURATED).map((hot) => {
    const refused = hot.contendedRatio
      ? `${percentText(hot.contendedRatio)} of its attempts were refused`
      : 'callers waited for it';
    return html`${lockLink(hot)} was held ${percentText(hot.busyRatio)} of the last minute, and ${refused}. `;
  });
  const more = saturated.length - each.length;
  return html`<p class="notice trouble"><b>Saturated:</b> ${each}${more > 0 && `So are ${more} more. `}Split such a lock into several keys, or shorten the work under it.</p>`;
}
