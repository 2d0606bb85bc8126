import { measuredTime, shortTime } from '../model/durations.js';
import { ADVICE, adviceOfMinute, gaveUpShare } from '../model/hot-advice.js';
import { chooseHot } from '../model/hot-choice.js';
import type { HotAnswer, ShownHotLock } from '../store/queries/answers.js';
import { actionLines } from '../text/hot-advice.js';
import { PARTIAL_HINT, revealedKeyText } from '../text/names.js';
import { percentText } from '../text/plain.js';
import { html, type Part } from './html.js';
import {
  lockLink,
  NOT_KNOWN,
  overviewUrl,
  placeLink,
  type Scene,
  storesOf,
  type View,
  withCode,
} from './parts.js';
import { table } from './table.js';

/** How many hot locks to fetch: enough that filtering them by a resource or a search still finds the matches. */
export const SEARCHED_HOT = 1024;
const ROWS = { short: 5, all: 50 } as const;
const UNKNOWN_KEYS =
  'A lock is shown as a hash if the exporter does not have its key. Clients report most short holds by hash only, and old keys are forgotten. A search for the whole key finds such a lock.';

/** The busiest and the most used locks of the last full minute. @param view makes the table sortable */
export function hotSection(
  { locks, windowComplete, nextAtMs, isPartial, keysRevealed }: HotAnswer,
  scene: Scene,
  view?: View,
): Part {
  if (!windowComplete)
    return html`<section><h2>Hot locks <small>shown after the first full minute, in ${shortTime(nextAtMs - scene.nowMs)}</small></h2></section>`;
  if (locks.length === 0) return undefined;
  const limit = ROWS[view?.all ? 'all' : 'short'];
  const hasAttempts = locks.some(({ contendedRatio }) => contendedRatio !== null);
  const isSorted = view?.sort?.includes('hot.');
  const rows = isSorted ? locks : chooseHot(locks, limit);
  const [busiest] = chooseHot(locks, 1);
  const notes = [
    ...actionLines(
      rows.map((hot) => adviceOfMinute(hot)),
      { isPartial },
    ),
    ...(isPartial ? [PARTIAL_HINT] : []),
    ...(keysRevealed && !rows.every(revealedKeyText) ? [UNKNOWN_KEYS] : []),
  ];
  const list = table(
    rows,
    [
      {
        title: 'Lock',
        kind: 'wide',
        by: (hot) => revealedKeyText(hot) || hot.lock,
        cell: (hot) => [lockLink(hot), badge(hot, { isPartial, isBusiest: hot === busiest })],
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
        title: 'Contended attempts',
        kind: 'number',
        by: ({ contendedRatio }) => contendedRatio,
        cell: ({ contendedRatio }) => percentText(contendedRatio) || NOT_KNOWN,
      },
      rows.some(({ gaveUpCalls }) => gaveUpCalls) && {
        title: 'Gave up',
        kind: 'number',
        by: (hot) => gaveUpShare(hot) ?? null,
        cell: (hot) => percentText(gaveUpShare(hot) ?? null) || NOT_KNOWN,
      },
    ],
    { limit, sorting: view && { name: 'hot', view } },
  );
  return html`<section><h2>Hot locks <small>last full minute${!isSorted && ', busiest first'}</small></h2>${list}${locks.length > limit && cutNote(limit, view)}${notes.map((note) => html`<p class="note">${withCode(note)}</p>`)}
${!hasAttempts && html`<p class="note">${withCode(whyNoAttempts(rows, scene))}</p>`}</section>`;
}

function cutNote(limit: number, view: View | undefined): Part {
  const more =
    view && !view.all && html`<a href="${overviewUrl({ ...view, all: true }, 'hot')}">Show more</a>`;
  return html`<p class="note">Only ${limit} of the locks of that minute are shown. ${more}</p>`;
}

/** The advice on a lock. Advice that asks for nothing is shown only for the busiest, so that the rest stands out. */
function badge(
  hot: ShownHotLock,
  { isPartial, isBusiest }: { readonly isPartial: boolean | undefined; readonly isBusiest: boolean },
): Part {
  // This explains why such a lock comes last, although it is always busy.
  if (hot.isHeldByDesign) return html` <small>meant to stay held</small>`;
  const advice = adviceOfMinute(hot, { isPartial });
  if (advice === undefined) return undefined;
  const { finding, action } = ADVICE[advice];
  if (action !== '') return html` <span class="badge trouble">! ${finding}</span>`;
  return isBusiest && html` <small>${finding}</small>`;
}

function whyNoAttempts(locks: readonly ShownHotLock[], scene: Scene): string {
  const isElsewhere = ({ store, resource }: ShownHotLock) =>
    scene.resources.some((one) => one.store === store && one.resource === resource && one.callsElsewhere);
  return locks.every(isElsewhere)
    ? 'Not counted here: “Contended attempts”. The exporter that the lock clients report to has them.'
    : `Not measured: “Contended attempts” needs ${needOfAttempts(scene)}.`;
}

function needOfAttempts({ stores }: Scene): string {
  if (stores.some(({ trace }) => trace.setting === 'off')) return '--trace auto';
  return stores.every(({ trace }) => trace.mode === 'always')
    ? 'attempts that the trace can recognise, and it saw none in that minute'
    : 'the trace to run all the time';
}
