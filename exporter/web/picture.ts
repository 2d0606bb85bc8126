import type { TimelineEntry } from '../findings/timeline.js';
import { US_PER_MS } from '../model/basics.js';
import { orderByServer, type ServerEntries } from '../text/entries.js';
import { type HoldBar, holdBars, lastUsOf } from '../text/hold-bars.js';
import { partyText } from '../text/names.js';
import { countText, measuredTime } from '../text/plain.js';
import { type Html, html } from './html.js';

const ROW = 40;
/** Height of the name above each bar. */
const LABEL = 16;
const TOP = 22;
const MAX_HOLDS = 8;
const MAX_NAME = 64;
/** A longer name starts at the left edge, because it would not fit beside its bar on a phone. */
const SHORT_NAME = 24;
const HOLDS_BEFORE = 1;
/** Horizontal positions are percentages, so that the picture fits any screen and its text keeps its size. */
const WIDTH = 99;
/** Time around the hold that is shown, as a share of its length. */
const MARGIN = 0.5;
const TICKS = 5;
const LEGEND: readonly (readonly [kind: string, text: string, mark?: string])[] = [
  ['work', 'held'],
  ['open', 'held, end of the work not known'],
  ['beyond', 'without the lock'],
  ['overlap', 'two worked at once'],
  ['unused', 'unused lease'],
  ['renewal', 'renewed', '|'],
  ['commit', 'commit', '◆'],
  ['loss', 'expired, or loss noticed', '✕'],
];

/** The part of a history that is drawn, by the clock of one server. */
interface Excerpt {
  readonly bars: readonly HoldBar[];
  readonly fromUs: number;
  readonly toUs: number;
}

/** The picture of the holds around one hold, with a legend of the shapes that it uses. Undefined without a hold. */
export function holdsFigure(
  entries: readonly TimelineEntry[],
  owner: string | undefined,
  grantUs?: number,
): Html | undefined {
  const pictures = orderByServer(entries).flatMap((server) => timelinePicture(server, owner, grantUs) ?? []);
  if (pictures.length === 0) return undefined;
  const legend = LEGEND.filter(([kind]) => pictures.some(({ text }) => text.includes(`class="${kind}"`))).map(
    ([kind, text, mark]) =>
      html`<span>${mark ? html`&ensp;${mark} ` : html`<span class="key ${kind}"></span>`}${text}</span> `,
  );
  return html`<figure class="card">${pictures}<figcaption class="note">${legend}</figcaption></figure>`;
}

/**
 * The holds of one server as a picture: a row for each holder on one axis, with its lease, its work, renewals, commits
 * and the times in which holds overlapped. Undefined without a hold.
 * @param owner the hold to show; by default the latest
 * @param grantUs which of its holds, where a library reuses tokens
 */
function timelinePicture(server: ServerEntries, owner?: string, grantUs?: number): Html | undefined {
  const excerpt = chooseExcerpt(holdBars(server), owner, grantUs);
  if (excerpt === undefined) return undefined;
  const { bars, fromUs, toUs } = excerpt;
  const xOf = (us: number) => {
    const share = (Math.min(Math.max(us, fromUs), toUs) - fromUs) / (toUs - fromUs);
    return Math.round(share * WIDTH * 100) / 100;
  };
  const height = TOP + bars.length * ROW;
  const overlaps = server.timed.filter(({ entry }) => entry.kind === 'overlap');
  return html`<svg width="100%" height="${height}" role="img" aria-label="${describe(bars, overlaps.length)}">
${overlaps.map(({ entry, us = 0 }) => {
  const late = bars.find((bar) => bar.grant.owner === entry.owner);
  return late && rectangle('overlap', xOf(us), xOf(late.endUs ?? toUs), TOP - 4, height - TOP + 4);
})}
${ticksOf(fromUs, toUs).map((us) => axisLine(xOf(us), height, measuredTime((us - fromUs) / US_PER_MS)))}
${bars.map((bar, row) => barOf(bar, TOP + LABEL + row * ROW, xOf, toUs))}
${server.timed.map(({ entry, us }) => {
  const row = bars.findLastIndex(
    (bar) => bar.grant.owner === entry.owner && us !== undefined && us >= bar.grantUs,
  );
  return (
    row >= 0 &&
    us !== undefined &&
    // A lease is known only to the millisecond.
    us <= toUs + US_PER_MS &&
    eventMark(entry.kind, entry.outcome, xOf(us), TOP + LABEL + row * ROW)
  );
})}
</svg>`;
}

/** The holds around the one that was asked for, or the latest. */
function chooseExcerpt(
  all: readonly HoldBar[],
  owner: string | undefined,
  grantUs?: number,
): Excerpt | undefined {
  const own = all.filter((bar) => bar.grant.owner === owner);
  const chosen = own.find((bar) => bar.grantUs === grantUs) ?? own.at(-1);
  const last = all.at(-1);
  if (last === undefined) return undefined;
  if (chosen === undefined) return excerptOf(all.slice(-MAX_HOLDS));
  const endUs = lastUsOf(chosen);
  const marginUs = (endUs - chosen.grantUs) * MARGIN;
  const [fromUs, toUs] = [chosen.grantUs - marginUs, endUs + marginUs];
  const near = all.filter((bar) => lastUsOf(bar) >= fromUs && bar.grantUs <= toUs);
  const at = near.indexOf(chosen);
  const first = Math.max(0, at - HOLDS_BEFORE);
  return excerptOf(near.slice(first, first + MAX_HOLDS));
}

function excerptOf(bars: readonly HoldBar[]): Excerpt {
  const fromUs = Math.min(...bars.map(({ grantUs }) => grantUs));
  const toUs = Math.max(...bars.map(lastUsOf), fromUs + 1);
  return { bars, fromUs, toUs };
}

function barOf(bar: HoldBar, y: number, xOf: (us: number) => number, toUs: number): Html {
  const { grant, grantUs, leaseEndUs, endUs } = bar;
  const who = partyText(grant);
  const workEndUs = endUs ?? Math.max(lastUsOf(bar), toUs);
  const fence = grant.fence === undefined ? '' : `, fence ${grant.fence}`;
  const length = endUs === undefined ? 'end not known' : measuredTime((endUs - grantUs) / US_PER_MS);
  const underLeaseUs = Math.min(workEndUs, leaseEndUs);
  const beyondMs = ((endUs ?? 0) - leaseEndUs) / US_PER_MS;
  const label =
    who.length > SHORT_NAME ? { x: 0, anchor: 'start' } : labelAt(xOf(grantUs), xOf(endUs ?? underLeaseUs));
  return html`<g>
<title>${who}${fence}: ${length}</title>
<text class="who" x="${label.x}%" text-anchor="${label.anchor}" y="${y - 4}">${who.length > MAX_NAME ? `${who.slice(0, MAX_NAME)}…` : who} ${beyondMs > 0 ? html`<tspan class="bad">${measuredTime(beyondMs)} without the lock</tspan>` : html`<tspan class="dim">${length}</tspan>`}</text>
${grant.leaseMs !== undefined && rectangle('lease', xOf(grantUs), xOf(underLeaseUs), y, 20)}
${endUs !== undefined && grant.leaseMs !== undefined && leaseEndUs > endUs && rectangle('unused', xOf(endUs), xOf(leaseEndUs), y, 20)}
${rectangle(endUs === undefined ? 'open' : 'work', xOf(grantUs), xOf(underLeaseUs), y + 4, 12)}
${endUs !== undefined && endUs > leaseEndUs && rectangle('beyond', xOf(leaseEndUs), xOf(endUs), y + 4, 12)}
</g>`;
}

/** Puts a name above its bar, so that it extends towards the middle of the picture. */
function labelAt(from: number, to: number): { x: number; anchor: string } {
  if (from <= WIDTH / 4) return { x: from, anchor: 'start' };
  if (to >= (3 * WIDTH) / 4) return { x: to, anchor: 'end' };
  return { x: Math.round((from + to) / 2), anchor: 'middle' };
}

function rectangle(kind: string, from: number, to: number, y: number, height: number): Html {
  return html`<rect class="${kind}" x="${from}%" y="${y}" width="${Math.max(0.2, to - from).toFixed(2)}%" height="${height}"/>`;
}

function axisLine(x: number, height: number, text: string): Html {
  const anchor = x === 0 ? 'start' : x > 0.9 * WIDTH ? 'end' : 'middle';
  return html`<line class="axis" x1="${x}%" x2="${x}%" y1="${TOP - 4}" y2="${height}"/><text class="dim" x="${x}%" y="12" text-anchor="${anchor}">${text}</text>`;
}

/** A renewal is a line, a commit a diamond, a loss a cross. */
function eventMark(kind: string, outcome: string | undefined, x: number, y: number): Html | undefined {
  if (outcome === 'renewed')
    return html`<line class="renewal" x1="${x}%" x2="${x}%" y1="${y}" y2="${y + 20}"><title>renewed</title></line>`;
  if (kind === 'commit')
    return html`<text class="commit" x="${x}%" y="${y + 14}" text-anchor="middle">◆<title>commit</title></text>`;
  if (kind === 'lost' || kind === 'expired')
    return html`<text class="loss" x="${x}%" y="${y + 14}" text-anchor="middle">✕<title>${kind}</title></text>`;
  return undefined;
}

/** Whole steps of 1, 2 or 5. */
function ticksOf(fromUs: number, toUs: number): number[] {
  const rough = (toUs - fromUs) / TICKS;
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = [1, 2, 5, 10].map((factor) => factor * power).find((size) => size >= rough) ?? rough;
  return Array.from({ length: Math.floor((toUs - fromUs) / step) + 1 }, (_, at) => fromUs + at * step);
}

function describe(bars: readonly HoldBar[], overlaps: number): string {
  const holds = `${countText(bars.length, 'hold')} on one time axis`;
  return overlaps > 0 ? `${holds}; two worked at once ${countText(overlaps, 'time')}` : holds;
}
