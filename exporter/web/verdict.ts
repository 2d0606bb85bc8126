import { groupBy, sumBy } from '../model/basics.js';
import { shortTime } from '../model/durations.js';
import { RECENT_MS } from '../model/figures.js';
import { blocksWork, NOT_SEEN, UNJUDGED } from '../model/verdict.js';
import type { Reason } from '../store/answers/verdict.js';
import type { Trouble } from '../store/troubles/troubles.js';
import { type Figure, verdictFigures } from '../text/counts.js';
import { libraryText, revealedKeyText, shortPartyText } from '../text/names.js';
import { capital } from '../text/plain.js';
import { type Html, html, type Part } from './html.js';
import { badge, lockLink, periodText, placeLink, type Scene, storesOf, withCode } from './parts.js';
import { locksOf, releaseHint, troubleDetails } from './troubles.js';

const SHOWN_PLACES = 3;

/** Reasons, troubles or warnings with one statement. */
type Group = readonly [Line, ...Line[]];
type Line = Omit<Reason, 'answer' | 'code'> &
  Partial<Pick<Reason, 'answer' | 'code'> & Pick<Trouble, 'kind' | 'held' | 'cycle' | 'free'>>;

/** The answer that a page shows first. Work that hangs now matters more than a doubt about the past. */
export function leadingAnswer({ answer, troubles }: Scene['verdict']): Scene['verdict']['answer'] {
  return answer === 'unknown' && troubles.some(({ kind }) => blocksWork(kind)) ? 'trouble' : answer;
}

/** The verdict as a statement, with the next step, the counts, and the other reasons. */
export function verdictSection(scene: Scene, unmonitored: Part): Html {
  const { answer, reasons, troubles, warnings, blindSpots = [], sinceAtMs } = scene.verdict;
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
  // An outage that is going on now must not hide below an earlier loss.
  const down = others.filter(([{ code }]) => code === 'not_read');
  const { counts, times } = verdictFigures(scene.resources);
  const period = periodText(Math.min(scene.nowMs - sinceAtMs, RECENT_MS));
  const head = first
    ? html`<h1>${capital(first[0].statement)}.</h1>
<p>${whereText(first, scene)}</p>
${latestText(first[0], scene)}${lockDetails(first)}
<p><b>Next step:</b> ${withCode(first[0].advice)}</p>${releaseHint(first[0], scene)}`
    : html`<h1>${answer === 'safe' ? `No loss seen in the last ${period}` : `Every resource ${UNJUDGED}`}.</h1>`;
  const items = others
    .filter((group) => !down.includes(group))
    .map((group) => html`<li class="${group[0].answer ?? 'trouble'}">${otherText(group, scene)}</li>`);
  return html`<section class="verdict ${answer}">
${badge(leadingAnswer(scene.verdict))}
${down.map((group) => html`<p class="now"><b>Now:</b> ${lineText(group, scene)}</p>`)}${head}${unmonitored}
<div class="counts">${counts.map((one) => tile(one, 'count'))}${times.map((one) => tile(one, 'time'))}</div>
<p class="dim">Counted over the last 15 minutes, or since the start. ${NOT_SEEN}</p>
${items.length > 0 && html`<ul aria-label="Other reasons">${items}</ul>`}
</section>`;
}

/** The style sheet puts the label on top. Without it, a count reads "3 expired", and a time "Last grant 4s ago". */
function tile({ label, value, notes }: Figure, kind: 'count' | 'time'): Html {
  const parts = [html`<span>${label}</span> `, value ? html`<b>${value}</b> ` : html`<i>not measured</i> `];
  return html`<p>${value && kind === 'count' ? parts.reverse() : parts}<small>${notes.join(', ')}</small></p>\n`;
}

/** Among several resources, a further trouble takes one line. The pages of its locks have the rest. */
function otherText(group: Group, scene: Scene): Part {
  const named = group.flatMap(locksOf);
  if (named.length === 0 || scene.resources.length === 1)
    return [lineText(group, scene), lockDetails(group), releaseHint(group[0], scene)];
  const locks = [...new Map(named.map((one) => [one.lock, one])).values()];
  const links = locks.slice(0, SHOWN_PLACES).map((lock, at) => [at > 0 && ', ', lockLink(lock)]);
  return html`${capital(group[0].statement)}: ${links}${locks.length > SHOWN_PLACES && ` and ${locks.length - SHOWN_PLACES} more`}. <span class="dim">${whereText(group, scene)}</span>`;
}

/** The resources of one deadlock all have its cycle, which is shown once. */
function lockDetails(group: Group): Part {
  const idsOf = (line: Line) =>
    locksOf(line)
      .map(({ lock }) => lock)
      .sort()
      .join();
  return [...groupBy(group, idsOf).values()].slice(0, SHOWN_PLACES).map(([line]) => troubleDetails(line));
}

/** The lock and the holder that the next step is about. */
function latestText(line: Line, { findings }: Scene): Part {
  const finding = findings.find(({ id }) => id === line.finding?.id);
  if (finding === undefined) return undefined;
  const { id, lock, library, holder } = finding;
  return html`<p><b>Latest:</b> lock <code>${revealedKeyText(finding) || lock}</code>${library && ` (${libraryText(finding)})`}, held by <b>${shortPartyText(holder) || 'an unknown holder'}</b>. <a href="/finding/${id}">Open the finding</a></p>`;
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
  // The exporter keeps only the latest findings.
  const count = sumBy(group, (one) => one.finding?.count ?? 0);
  return html`${where}: ${count === 1 ? 'once,' : `at least ${count} times, most recently`} ${shortTime(nowMs - finding.foundAtMs)} ago.`;
}
