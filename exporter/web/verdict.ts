// Renders the verdict at the top of the overview: whether the locks were safe in the last 15 minutes, and why not. A
// `trouble` is a problem other than a lost lock, such as a deadlock. A finding is the record of one lost or expired
// lock.

import { groupBy, sumBy } from '../model/basics.js';
import { shortTime } from '../model/durations.js';
import { RECENT_MS } from '../model/figures.js';
import { blocksWork, NOT_SEEN, UNJUDGED } from '../model/verdict.js';
import type { Reason } from '../store/queries/verdict.js';
import type { Trouble } from '../store/troubles/troubles.js';
import { type Figure, NOT_HERE, verdictFigures } from '../text/counts.js';
import { libraryText, revealedKeyText, shortPartyText } from '../text/names.js';
import { capital } from '../text/plain.js';
import { busyText } from '../text/troubles.js';
import { type Html, html, type Part } from './html.js';
import { amount, badge, lockLink, periodText, placeLink, type Scene, storesOf, withCode } from './parts.js';
import { locksOf, releaseHint, troubleDetails } from './troubles.js';

const SHOWN_PLACES = 3;
const SILENT_MS = 60_000;

/** Reasons, problems or warnings that have the same `statement`, and are shown together. */
type Group = readonly [Line, ...Line[]];
type Line = Omit<Reason, 'answer' | 'code'> &
  Partial<Pick<Reason, 'answer' | 'code'> & Pick<Trouble, 'kind' | 'held' | 'cycle' | 'free'>>;

/**
 * Returns the status to show. It is `trouble` instead of `unknown` if work is blocked now, because that matters more
 * than a possible loss in the past.
 */
export function leadingAnswer({ answer, troubles }: Scene['verdict']): Scene['verdict']['answer'] {
  return answer === 'unknown' && troubles.some(({ kind }) => blocksWork(kind)) ? 'trouble' : answer;
}

/** The verdict as a statement, with the next step, the counts, and the other reasons. */
export function verdictSection(scene: Scene, unmonitored: Part): Html {
  const { answer, reasons, troubles, warnings, blindSpots, sinceAtMs } = scene.verdict;
  const ofAnswer = (wanted: Reason['answer']) => reasons.filter((one) => one.answer === wanted);
  const troubled = troubles.map(
    ({ resource, ...trouble }): Line => ({ ...trouble, ...(resource && { resource }) }),
  );
  const isBlocked = troubles.some(({ kind }) => blocksWork(kind));
  const middle = isBlocked ? [...troubled, ...ofAnswer('unknown')] : [...ofAnswer('unknown'), ...troubled];
  const unseen = blindSpots.filter(({ held }) => !held);
  const lines: Line[] = [...ofAnswer('unsafe'), ...middle, ...warnings, ...unseen];
  const others = [...groupBy(lines, ({ statement }) => statement).values()];
  const first = answer === 'safe' || answer === 'unjudged' ? undefined : others.shift();
  // Show an ongoing outage of Redis above the headline, so that an earlier loss does not hide it.
  const down = others.filter(([{ code }]) => code === 'not_read');
  const { counts, oldestHold } = verdictFigures(scene.resources);
  const tiles = [...counts.map((one) => tile(one, 'count')), tile(oldestHold, 'time')].filter(Boolean);
  const period = periodText(Math.min(scene.nowMs - sinceAtMs, RECENT_MS));
  const head = first
    ? html`<h1>${capital(first[0].statement)}.</h1>
<p>${whereText(first, scene)}</p>
${findingLinks(first[0], scene)}${lockDetails(first)}
<p><b>Next step:</b> ${withCode(first[0].advice)}</p>${releaseHint(first[0], scene)}`
    : html`<h1>${answer === 'safe' ? `No loss seen in the last ${period}` : `Every resource ${UNJUDGED}`}.</h1>${silence(scene)}`;
  const items = others
    .filter((group) => !down.includes(group))
    .map((group) => html`<li class="${group[0].answer ?? 'trouble'}">${otherText(group, scene)}</li>`);
  return html`<section class="verdict ${answer}">
${badge(leadingAnswer(scene.verdict))}
${down.map((group) => html`<p class="now"><b>Now:</b> ${lineText(group, scene)}</p>`)}${head}${callsElsewhere(scene)}${pastOutages(scene)}${unmonitored}
${tiles.length > 0 && html`<div class="counts">${tiles}</div>`}
<p class="dim">${tiles.length > 0 && 'Counted over the last 15 minutes, or since the start. '}${NOT_SEEN}</p>
${items.length > 0 && html`<ul aria-label="Other reasons">${items}</ul>`}
</section>`;
}

/** Says beside any status which calls it does not cover, and names the busiest keys among them. */
function callsElsewhere(scene: Scene): Part {
  const { elsewhere = [] } = scene.verdict;
  const [first] = elsewhere;
  if (first === undefined) return undefined;
  const busy = elsewhere.flatMap((one) => one.busy ?? []).sort((a, b) => b.busyRatio - a.busyRatio);
  const groups = [...groupBy(elsewhere, ({ statement }) => statement).values()];
  return [
    busy
      .slice(0, SHOWN_PLACES)
      .map((one) => html`<p class="busy"><b>Nearly always held:</b> ${lockLink(one)} ${busyText(one)}</p>`),
    omitted(busy.length, 'such lock'),
    html`<p class="elsewhere"><b>Not counted here:</b> ${groups.map((group) => html`${capital(group[0].statement)}. <span class="dim">${whereText(group, scene)}</span><br>`)}${withCode(first.advice)}</p>`,
  ];
}

/** Names the recent outages beside any status, except in stores whose ongoing outage is shown already. */
function pastOutages(scene: Scene): Part {
  const { outages = [], reasons } = scene.verdict;
  const past = outages.filter(
    ({ store }) => !reasons.some((one) => one.code === 'not_read' && one.store === store),
  );
  const groups = [...groupBy(past, ({ statement }) => statement).values()];
  return [
    groups
      .slice(0, SHOWN_PLACES)
      .map((group) => html`<p class="outage"><b>Outage:</b> ${lineText(group, scene)}</p>`),
    omitted(groups.length, 'outage'),
  ];
}

/** Says how many entries of a list of this length are not shown. */
function omitted(length: number, noun: string): Part {
  return (
    length > SHOWN_PLACES && html`<p class="dim">And ${amount(length - SHOWN_PLACES, `more ${noun}`)}.</p>`
  );
}

/** Says since when no lock has been taken, because an application that cannot lock at all loses none either. */
function silence({ resources }: Scene): Part {
  const sinceMs = Math.min(...resources.flatMap(({ sinceGrantMs }) => sinceGrantMs ?? []));
  if (sinceMs < SILENT_MS || sinceMs === Infinity) return undefined;
  return html`<p>The exporter last saw a lock being taken ${shortTime(sinceMs)} ago.</p>`;
}

/**
 * Renders one figure, if any exporter measures it. CSS puts the label on top. The HTML is ordered so that it also reads well as
 * plain text: "3 expired" for a count, and "Oldest hold now 4s" for a time.
 */
function tile({ label, value, notes, isElsewhere }: Figure, kind: 'count' | 'time'): Part {
  if (isElsewhere) return tile({ label, value: '–', notes: [NOT_HERE] }, kind);
  if (value === undefined) return undefined;
  const parts = [html`<span>${label}</span> `, html`<b>${value}</b> `];
  return html`<p>${kind === 'count' ? parts.reverse() : parts}<small>${notes.join(', ')}</small></p>\n`;
}

/**
 * Renders an item of the list below the headline. If the page shows several resources, a problem gets only one line,
 * with links to the pages of its locks for the details.
 */
function otherText(group: Group, scene: Scene): Part {
  const named = group.flatMap(locksOf);
  if (named.length === 0 || scene.resources.length === 1)
    return [lineText(group, scene), lockDetails(group), releaseHint(group[0], scene)];
  const locks = [...new Map(named.map((one) => [one.lock, one])).values()];
  const links = locks.slice(0, SHOWN_PLACES).map((lock, at) => [at > 0 && ', ', lockLink(lock)]);
  return html`${capital(group[0].statement)}: ${links}${locks.length > SHOWN_PLACES && ` and ${locks.length - SHOWN_PLACES} more`}. <span class="dim">${whereText(group, scene)}</span>`;
}

/** Renders the locks involved, without duplicates. A deadlock across several resources is reported for each of them. */
function lockDetails(group: Group): Part {
  const idsOf = (line: Line) =>
    locksOf(line)
      .map(({ lock }) => lock)
      .sort()
      .join();
  const details = [...groupBy(group, idsOf).values()].map(([line]) => troubleDetails(line)).filter(Boolean);
  return [details.slice(0, SHOWN_PLACES), omitted(details.length, 'such problem')];
}

/** Renders the findings behind the headline: first the one to which the advice refers, and then the latest. */
function findingLinks({ finding }: Line, { findings }: Scene): Part {
  const link = (label: string, id: string | undefined) => {
    const found = findings.find((one) => one.id === id);
    if (found === undefined) return undefined;
    const { lock, library, holder } = found;
    return html`<p><b>${label}:</b> lock <code>${revealedKeyText(found) || lock}</code>${library && ` (${libraryText(found)})`}, held by <b>${shortPartyText(holder) || 'an unknown holder'}</b>. <a href="/finding/${id}">Open the finding</a></p>`;
  };
  const { id, endedId, withOtherHolder } = finding ?? {};
  if (!withOtherHolder || finding?.kind === 'overlap')
    return [link('Latest whose end is known', endedId), link('Latest', id)];
  const taken = `With another holder${withOtherHolder > 1 ? `, one of at least ${withOtherHolder}` : ''}`;
  return [link(taken, endedId ?? id), endedId && link('Latest', id)];
}

function lineText(group: Group, scene: Scene): Html {
  const [{ statement, advice, finding }] = group;
  return html`${capital(statement)}. <span class="dim">${whereText(group, scene)}</span> ${!finding && withCode(advice)}`;
}

function whereText(group: Group, scene: Scene): Part {
  const { stores, nowMs } = scene;
  const isNamed = (store: string) => group.some((one) => one.store === store && one.resource !== undefined);
  const named = group.filter(({ store, resource }) => resource !== undefined || !isNamed(store));
  const places = [...groupBy(named, ({ store, resource }) => JSON.stringify([store, resource])).values()];
  const [{ finding, resource }] = group;
  if (resource === undefined && stores.length === 1) return undefined;
  const links = places
    .slice(0, SHOWN_PLACES)
    .map(([place], at) => [at > 0 && ', ', placeLink(place, storesOf(scene))]);
  const where = html`In ${links}${places.length > SHOWN_PLACES && ` and ${places.length - SHOWN_PLACES} more`}`;
  if (finding === undefined) return html`${where}.`;
  // This is a lower bound, because the exporter keeps only the latest findings.
  const count = sumBy(group, (one) => one.finding?.count ?? 0);
  return html`${where}: ${count === 1 ? 'once,' : `at least ${count} times, most recently`} ${shortTime(nowMs - finding.foundAtMs)} ago.`;
}
