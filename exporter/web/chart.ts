// The overview's scatter chart. Each dot is a hold, placed by its time and by the share of its lease that it used. Each
// mark is a finding: the record of a lock that expired, was lost or had two holders.

import { isGivenUp, judgeFinding, rowOf } from '../findings/kinds.js';
import type { ShownFinding } from '../findings/shown-finding.js';
import { groupBy, sumBy } from '../model/basics.js';
import { shortTime } from '../model/durations.js';
import { STEP_MS } from '../model/figures.js';
import { TROUBLE_LIMITS } from '../model/verdict.js';
import { BANDS, bandOf, CHART_MS, type LeaseUse } from '../store/resources/lease-use.js';
import { revealedKeyText, shortPartyText } from '../text/names.js';
import { plainText } from '../text/plain.js';
import { clockText, TimeAxis } from './axis.js';
import { type Html, html } from './html.js';
import { amount, legend, overviewUrl, periodText, placeLink, type Scene, storesOf } from './parts.js';

/** Y coordinates in pixels: of the marks for losses, and of holds that used 200%, 100% and 0% of their lease. */
const Y = { lost: 9, double: 24, lease: 50, zero: 176 } as const;
const MIN_PERIOD_MS = 10_000;
/** Number of columns into which the time axis is divided, to merge dots or marks that would cover each other. */
const COLUMNS = { dots: 125, marks: 60 } as const;

type Place = Pick<LeaseUse, 'store' | 'resource'>;
type Dot = Place & { readonly atMs: number; readonly share: number };

/** A mark for one finding, or for `count` findings whose details have been evicted from memory. */
interface Mark extends Place {
  readonly atMs: number;
  readonly answer: 'unsafe' | 'unknown';
  readonly count: number;
  readonly finding?: ShownFinding;
}

/**
 * The holds of the last hour against their lease, with a mark for each finding. Undefined if there is nothing to draw.
 * @param startMs wall time of the exporter's start
 */
export function leaseChart(uses: readonly LeaseUse[], scene: Scene, startMs: number): Html | undefined {
  const { nowMs } = scene;
  const marks = scene.findings
    .filter((one) => one.foundAtMs > nowMs - CHART_MS && !isGivenUp(one))
    .map(markOf);
  const firstMs = Math.min(startMs, nowMs - MIN_PERIOD_MS, ...marks.map(({ atMs }) => atMs));
  const axis = new TimeAxis(Math.max(firstMs, nowMs - CHART_MS), nowMs);
  marks.push(
    ...uses.flatMap(({ store, resource, evicted }) => evicted.map((some) => ({ store, resource, ...some }))),
  );
  const dots = highestDots(uses, axis);
  if (dots.length + marks.length === 0) return undefined;
  const closest = dots.find((dot) => toneOf(dot) !== 'beyond');
  const count = (answer: Mark['answer']) => sumBy(marks, (mark) => (mark.answer === answer ? mark.count : 0));
  const picture = html`<svg width="100%" height="${Y.zero + 20}" role="group" aria-label="${count('unsafe')} lost, ${count('unknown')} not known">
${axis.ticks(Y.lost, Y.zero)}
${[0, 0.5, 1].map(level)}
<text class="dim" x="-10" y="${Y.lost + 4}" text-anchor="end">lost</text>
${dotPaths(dots, axis)}
${groupMarks(marks, axis).map((group) => markLink(group, axis))}
</svg>`;
  return html`<section>
<h2>Holds against their lease <small>last ${periodText(nowMs - axis.fromMs)}, UTC</small></h2>
<figure class="card chart">${picture}<figcaption class="note">${legend(picture, [
    ['dots work', `one dot for all similar holds of ${shortTime(STEP_MS)}`],
    ['dots expiry', `over ${percent(TROUBLE_LIMITS.nearLease)} of its lease`],
    ['dots beyond', 'all of it, or more'],
    ['mark unsafe', 'lost: opens the finding', '✕'],
    ['mark unknown', 'expired, or not known', '?'],
  ])}
${closest && html`<span>Highest within its lease: ${percent(closest.share)}, in ${placeLink(closest, storesOf(scene))}</span>`}</figcaption></figure>
</section>`;
}

/** Thins out the dots: keeps the hold with the highest lease use in each cell of a grid. Returns the highest first. */
function highestDots(uses: readonly LeaseUse[], { fromMs, toMs }: TimeAxis): Dot[] {
  const cells = new Array<Dot | undefined>((COLUMNS.dots + 1) * (BANDS + 1)).fill(undefined);
  const columnMs = (toMs - fromMs) / COLUMNS.dots;
  for (const { store, resource, visitHolds } of uses)
    visitHolds((atMs, share) => {
      const column = Math.floor((Math.min(Math.max(atMs, fromMs), toMs) - fromMs) / columnMs);
      const cell = column * (BANDS + 1) + bandOf(share);
      if (share > (cells[cell]?.share ?? 0)) cells[cell] = { store, resource, atMs, share };
    });
  return cells.filter((dot) => dot !== undefined).sort((a, b) => b.share - a.share);
}

function markOf(finding: ShownFinding): Mark {
  const { store, resource, foundAtMs: atMs } = finding;
  return { store, resource, atMs, answer: judgeFinding(finding).answer, count: 1, finding };
}

/** Maps a share of the lease to a y coordinate. The scale is compressed above 100%, and capped at 200%. */
function yOf(share: number): number {
  if (share <= 1) return Math.round(Y.zero - share * (Y.zero - Y.lease));
  return Math.round(Y.lease - Math.min(1, share - 1) * (Y.lease - Y.double));
}

function level(share: number): Html {
  const y = yOf(share);
  return html`<line class="${share === 1 ? 'limit' : 'axis'}" x1="0" x2="100%" y1="${y}" y2="${y}"/><text class="${share < 1 && 'dim'}" x="-10" y="${y + 4}" text-anchor="end">${share === 1 ? 'lease' : percent(share)}</text>`;
}

function toneOf({ share }: Dot): 'work' | 'expiry' | 'beyond' {
  if (share >= 1) return 'beyond';
  return share > TROUBLE_LIMITS.nearLease ? 'expiry' : 'work';
}

/** One path for each colour, because thousands of circles would make the page large. */
function dotPaths(dots: readonly Dot[], axis: TimeAxis): Html {
  const paths = [...groupBy(dots, toneOf)].reverse().map(([tone, own]) => {
    const points = own.map(({ atMs, share }) => `M${Math.round(axis.xOf(atMs) * 10)} ${yOf(share)}h0`);
    return html`<path class="dots ${tone}" d="${points.join('')}"/>`;
  });
  return html`<svg width="100%" height="${Y.zero}" viewBox="0 0 1000 ${Y.zero}" preserveAspectRatio="none">${paths}</svg>`;
}

/**
 * Groups the marks of one kind that fall into the same column. Each group begins with its latest finding that is still
 * in memory. The groups are ordered so that later marks are drawn on top.
 */
function groupMarks(marks: readonly Mark[], axis: TimeAxis): (readonly [Mark, ...Mark[]])[] {
  const sorted = marks.toSorted((a, b) => Number(!a.finding) - Number(!b.finding) || b.atMs - a.atMs);
  const columnOf = ({ atMs, answer }: Mark) =>
    `${answer} ${Math.floor((axis.xOf(atMs) / 100) * COLUMNS.marks)}`;
  return [...groupBy(sorted, columnOf).values()].reverse();
}

function markLink(group: readonly [Mark, ...Mark[]], axis: TimeAxis): Html {
  const [{ finding, answer, atMs, store, resource }] = group;
  const more = sumBy(group, ({ count }) => count) - 1;
  const what = finding
    ? `${rowOf(finding).title}: ${revealedKeyText(finding) || plainText(resource)}, ${shortPartyText(finding.holder) || 'holder not known'}`
    : `A finding of ${plainText(resource)} that is no longer kept`;
  const [x, y] = [`${axis.xOf(atMs)}%`, answer === 'unsafe' ? Y.lost : Y.lease];
  return html`<a class="mark ${answer}" href="${finding ? `/finding/${finding.id}` : overviewUrl({ store, resource })}"><title>${clockText(atMs)} ${what}${more > 0 && `, and ${amount(more, 'other')}`}</title>${answer === 'unsafe' && html`<line x1="${x}" x2="${x}" y1="${y}" y2="${Y.lease}"/>`}<circle cx="${x}" cy="${y}" r="8"/><text x="${x}" y="${y + 4}">${answer === 'unsafe' ? '✕' : '?'}</text></a>`;
}

function percent(share: number): string {
  return `${Math.floor(share * 100)}%`;
}
