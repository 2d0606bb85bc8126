import type { Source } from '../model/events.js';
import { type Paging, type ResourceFigures, STEPS } from '../model/figures.js';
import { TROUBLE_LIMITS, TROUBLES, UNJUDGED } from '../model/verdict.js';
import type { HotAnswer } from '../store/answers.js';
import type { LocksAnswer, ShownLock } from '../store/locks-answer.js';
import { concerns } from '../store/verdict.js';
import { ownerInfoText, partyText, revealedKeyText, shortOwner } from '../text/names.js';
import { measuredTime, percentText, plainText, shortTime } from '../text/plain.js';
import { type Html, html, type Part } from './html.js';
import { amount, badge, overviewUrl, placeLink, type Scene, table, type View, withCode } from './parts.js';

const SHOWN_HOT = 5;
const NOT_KNOWN = html`<span class="dim">–</span>`;

const SHOWN_RESOURCES = 10;
const BAR_WIDTH = 4;
const GRAPH_HEIGHT = 26;
/** A bar of one hold among thousands stays visible. */
const MIN_BAR = 3;

/** From the best source to the weakest. */
const SOURCE_NAMES: Readonly<Record<Source, string>> = {
  client: 'client',
  trace_always: 'full trace',
  trace: 'trace',
  watch: 'watch',
  sweep: 'sweep',
};

const PAGING_WORDS: Readonly<Record<Paging['pages'], string>> = {
  yes: 'Yes',
  at_times: 'At times',
  no: 'No',
};

type Stores = Parameters<typeof placeLink>[1];

/** One row for each resource, the worst first: its answer, the four numbers, a graph and its sources. */
export function resourcesSection({ resources, stores, verdict }: Scene, view: View): Html {
  const { reasons, troubles } = verdict;
  const answers = new Map(
    verdict.resources.map(({ store, resource, answer }) => [`${store} ${resource}`, answer]),
  );
  const troubleOf = ({ store, resource }: ResourceFigures) =>
    troubles.find((one) => one.store === store && one.resource === resource)?.kind;
  const gravityOf = (figures: ResourceFigures) => {
    const at = reasons.findIndex((one) => concerns(one, figures.store, figures.resource));
    return at < 0 ? reasons.length + Number(troubleOf(figures) === undefined) : at;
  };
  const rows = resources
    .map((one) => ({
      ...one,
      answer: answers.get(`${one.store} ${one.resource}`) ?? 'unknown',
      trouble: troubleOf(one),
      gravity: gravityOf(one),
    }))
    .sort(
      (a, b) => a.gravity - b.gravity || `${a.store} ${a.resource}`.localeCompare(`${b.store} ${b.resource}`),
    );
  const shown = view.all ? rows : rows.slice(0, SHOWN_RESOURCES);
  const hasGaps = shown.some(({ calls, notOwned }) => calls === null || notOwned === null);
  const traceProblem = resources.find((one) => one.traceProblem !== null)?.traceProblem;
  const list = table(shown, [
    {
      title: 'Resource',
      kind: 'wide',
      cell: (row) =>
        html`${badge(row.answer)} <b>${placeLink(row, stores.length > 1 ? 'several' : 'one')}</b>${row.answer === 'unjudged' && html` <span class="sources">${UNJUDGED}</span>`}${row.trouble && html`<small class="warn">${TROUBLES[row.trouble].brief}</small>`}`,
    },
    { title: 'Failed acquires', kind: 'number', cell: failedCell },
    { title: 'Lease used, P99', kind: 'number', cell: leaseCell },
    { title: 'Renewals', kind: 'number', cell: renewalsCell },
    { title: 'Unlock returned 0', kind: 'number', cell: notOwnedCell },
    { title: 'Last 15 minutes', cell: graph },
    { title: 'Sources', cell: sourcesCell },
    { title: 'Would a loss page?', cell: pagingCell },
  ]);
  return html`<section>
<h2>Resources <small>last 15 minutes, or since the start</small></h2>
${list}
${traceProblem && html`<p class="note warn">The trace is not running as asked (${traceProblem}). The exporter’s log says what to do.</p>`}
<p class="note">Graph: <span class="key work"></span>holds <span class="key beyond"></span>lost <span class="key expiry"></span>expired
${shown.some(({ paging }) => paging.calmShare !== null) && html`<br>Churn: connections to Redis close, so a late holder cannot be told from a killed one, which never pages.`}
${hasGaps && html`<br>${withCode('A dash means that no source measures it. --trace after-expiry shows failed unlocks, --trace always (full trace) also failed acquires. The lock client shows both.')}`}
${rows.length > shown.length && html`<a href="${overviewUrl({ ...view, all: true })}">Show all ${rows.length} resources</a>`}</p>
</section>`;
}

function figure(value: string, detail: string, tone?: 'bad' | 'warn' | false): Html {
  return html`<span class="${tone}">${value}</span><small>${detail}</small>`;
}

function missing(why: string): Html {
  return html`<span class="dim">–</span><small>${why}</small>`;
}

function failedCell({ calls, failedCalls, sources }: ResourceFigures): Html {
  if (calls === null) return missing(sources.includes('trace_always') ? 'needs client' : 'needs full trace');
  if (calls === 0) return missing('no calls');
  return figure(percentText((failedCalls ?? 0) / calls), `of ${amount(calls, 'call')}`);
}

function leaseCell({ leaseUseP99, holds, expired }: ResourceFigures): Html {
  if (holds === null) return missing('needs watch');
  if (leaseUseP99 === null) return missing(holds === 0 ? 'no hold ended' : 'lease not known');
  const { above, atMost } = leaseUseP99;
  const percent = (ratio: number) => `${Math.round(ratio * 100)}%`;
  const basis = `of ${amount(holds, 'hold')}`;
  if (atMost === null || above >= 1) return figure(`> ${percent(above)}`, basis, 'bad');
  // Redis shows a hold only until its expiry, so the work may have taken longer.
  if (atMost >= 1 && expired) return figure('≥ 100%', basis, 'warn');
  return figure(`≤ ${percent(atMost)}`, basis, above >= TROUBLE_LIMITS.nearLease && 'warn');
}

function renewalsCell({ renewals, periodMs }: ResourceFigures): Html {
  if (renewals === null) return missing('needs watch');
  const perMinute = (renewals * 60_000) / Math.max(1000, periodMs);
  return figure(Number(perMinute.toPrecision(2)).toLocaleString('en'), 'per minute');
}

function notOwnedCell({ notOwned, sources }: ResourceFigures): Html {
  if (notOwned === null && sources.includes('trace')) return missing('not all followed');
  if (notOwned === null) return missing(sources.includes('trace_always') ? 'needs tokens' : 'needs trace');
  return figure(notOwned.toLocaleString('en'), notOwned === 1 ? 'time' : 'times', notOwned > 0 && 'bad');
}

function pagingCell({ paging: { pages, text } }: ResourceFigures): Html {
  return html`<span class="${pages !== 'yes' && 'warn'}">${PAGING_WORDS[pages]}</span><small class="why">${withCode(text)}</small>`;
}

function sourcesCell({ sources }: ResourceFigures): Part {
  const names = Object.entries(SOURCE_NAMES)
    .filter(([source]) => sources.some((own) => own === source))
    .filter(([source]) => source !== 'trace' || !sources.includes('trace_always'))
    .map(([, name]) => name);
  return html`<span class="sources">${names.join(', ') || 'none now'}</span>`;
}

function graph({ steps, holds }: ResourceFigures): Html {
  if (holds === null) return html`<small>needs watch</small>`;
  const most = Math.max(1, ...steps.flat());
  const bars = (kind: string, counts: readonly number[]) => {
    const shapes = counts.map((count, at) => {
      const x = (STEPS - steps.length + at) * BAR_WIDTH;
      const height = Math.max(MIN_BAR, Math.round((count / most) * GRAPH_HEIGHT));
      return count > 0 ? `M${x} ${GRAPH_HEIGHT}v-${height}h${BAR_WIDTH - 1}v${height}z` : '';
    });
    return html`<path class="${kind}" d="${shapes.join('')}"/>`;
  };
  const column = (at: 0 | 1 | 2) => steps.map((step) => step[at]);
  const width = STEPS * BAR_WIDTH;
  return html`<svg class="graph" width="${width}" height="${GRAPH_HEIGHT + 2}" role="img" aria-label="${amount(holds, 'hold')}">
<path class="axis" d="M0 ${GRAPH_HEIGHT + 1}h${width}"/>${bars('work', column(0))}${bars('expiry', column(2))}${bars('beyond', column(1))}</svg>`;
}

/** The most used locks of the last full minute. */
export function hotSection(
  { locks, windowComplete, nextAtMs }: HotAnswer,
  stores: Stores,
  nowMs: number,
): Part {
  if (!windowComplete)
    return html`<section><h2>Hot locks <small>shown after the first full minute, in ${shortTime(nextAtMs - nowMs)}</small></h2></section>`;
  if (locks.length === 0) return undefined;
  const list = table(locks.slice(0, SHOWN_HOT), [
    {
      title: 'Lock',
      kind: 'wide',
      cell: (hot) => html`<a class="mono" href="/lock/${hot.lock}">${revealedKeyText(hot) || hot.lock}</a>`,
    },
    { title: 'Resource', cell: (hot) => placeLink(hot, stores) },
    { title: 'Busy', kind: 'number', cell: ({ busyRatio }) => percentText(busyRatio) },
    { title: 'Holds', kind: 'number', cell: ({ holds }) => holds.toLocaleString('en') },
    {
      title: 'Mean hold',
      kind: 'number',
      cell: ({ meanHoldMs }) => (meanHoldMs === null ? NOT_KNOWN : measuredTime(meanHoldMs)),
    },
    {
      title: 'Attempts refused',
      kind: 'number',
      cell: ({ contendedRatio }) => percentText(contendedRatio) || html`<small>needs client</small>`,
    },
  ]);
  return html`<section><h2>Hot locks <small>last full minute</small></h2>${list}</section>`;
}

/** The locks that are in Redis now. */
export function heldSection({ matching, locks }: LocksAnswer, stores: Stores, view: View): Html {
  const list = table(locks, [
    {
      title: 'Lock',
      kind: 'wide',
      cell: (lock) =>
        html`<a class="mono" href="/lock/${lock.lock}?owner=${lock.owner}">${revealedKeyText(lock) || lock.lock}</a>`,
    },
    { title: 'Resource', cell: (lock) => placeLink(lock, stores) },
    {
      title: 'Holder',
      cell: (lock) => [
        holderText(lock),
        lock.library && html` <span class="dim">${plainText(lock.library)}</span>`,
      ],
    },
    { title: 'Held', kind: 'number', cell: ({ heldMs }) => shortTime(heldMs) },
    {
      title: 'Ends in',
      kind: 'number',
      cell: ({ leftMs }) => (leftMs === null ? html`<span class="warn">no expiry</span>` : shortTime(leftMs)),
    },
    { title: 'Renewed', kind: 'number', cell: ({ renewals }) => renewals ?? NOT_KNOWN },
    locks.some(({ waiters }) => waiters !== null) && {
      title: 'Waiting',
      kind: 'number',
      cell: ({ waiters }) => waiters ?? NOT_KNOWN,
    },
  ]);
  const more = !view.all && html`<a href="${overviewUrl({ ...view, all: true })}">Show more</a>`;
  return html`<section>
<h2>${amount(matching, 'lock')} held now</h2>
${locks.length > 0 && list}
${matching > locks.length && html`<p class="note">Locks without expiry come first, then the longest held. ${more}</p>`}
</section>`;
}

function holderText(lock: ShownLock): string {
  const { holder, owner, ownerInfo, tooLarge } = lock;
  if (tooLarge) return 'too large to read';
  if (holder) return partyText({ ...holder, owner: owner ?? undefined });
  // Where keys are not revealed, these texts are digests, which are of no use to a reader.
  return (revealedKeyText(lock) && ownerInfoText(ownerInfo ?? {})) || shortOwner(owner ?? '').trim();
}
