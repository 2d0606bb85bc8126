import { groupBy, sumBy } from '../model/basics.js';
import { shortTime } from '../model/durations.js';
import { RECENT_MS, type ResourceFigures } from '../model/figures.js';
import { blocksWork, UNJUDGED } from '../model/verdict.js';
import type { Reason } from '../store/answers/verdict.js';
import type { Trouble } from '../store/troubles/troubles.js';
import { libraryText, revealedKeyText, shortPartyText } from '../text/names.js';
import { capital } from '../text/plain.js';
import { clockText } from './axis.js';
import { type Html, html, type Part } from './html.js';
import { amount, badge, lockLink, periodText, placeLink, type Scene, storesOf, withCode } from './parts.js';
import { locksOf, releaseHint, troubleDetails } from './troubles.js';

const SHOWN_PLACES = 3;
const OPENINGS = {
  unsafe: 'Locks are not safe',
  unknown: 'It is not known whether locks are safe',
  trouble: 'No lost lock was seen, but locks need attention',
} as const;

/** Reasons, troubles or warnings with one statement. */
type Group = readonly [Line, ...Line[]];
type Line = Omit<Reason, 'answer' | 'code'> &
  Partial<Pick<Reason, 'answer'> & Pick<Trouble, 'kind' | 'held' | 'cycle' | 'free'>>;

/** The answer that a page shows first. Work that hangs now matters more than a doubt about the past. */
export function leadingAnswer({ answer, troubles }: Scene['verdict']): Scene['verdict']['answer'] {
  return answer === 'unknown' && troubles.some(({ kind }) => blocksWork(kind)) ? 'trouble' : answer;
}

/** The verdict as a statement, with its reason, the next step, and the trouble beside it. */
export function verdictSection(scene: Scene): Html {
  const { answer, reasons, troubles, warnings, sinceAtMs } = scene.verdict;
  const ofAnswer = (wanted: Reason['answer']) => reasons.filter((one) => one.answer === wanted);
  const troubled = troubles.map(
    ({ resource, ...trouble }): Line => ({ ...trouble, ...(resource && { resource }) }),
  );
  const isBlocked = troubles.some(({ kind }) => blocksWork(kind));
  const leads = leadingAnswer(scene.verdict);
  const middle = isBlocked ? [...troubled, ...ofAnswer('unknown')] : [...ofAnswer('unknown'), ...troubled];
  const lines: Line[] = [...ofAnswer('unsafe'), ...middle, ...warnings];
  const [first, ...others] = [...groupBy(lines, ({ statement }) => statement).values()];
  const since = html`The check for lost locks goes back to ${clockText(sinceAtMs)} UTC.`;
  const head =
    answer === 'safe' || answer === 'unjudged'
      ? html`<h1>${answer === 'safe' ? safeText(scene) : `Locks are not judged: every resource ${UNJUDGED}.`}</h1>
<p>${answer === 'safe' ? basisText(scene) : 'Their kind is cron, so an expiry is their intended end.'} ${since}</p>${blindSpotsText(scene)}
<p><b>Next step:</b> ${first ? lineText(first, scene) : 'none, if the resources below include all your locks.'}</p>${first && lockDetails(first)}`
      : first &&
        html`<h1>${leads === answer ? OPENINGS[answer] : 'Locks need attention'}: ${first[0].statement}.</h1>
<p>${whereText(first, scene)} ${answer === 'trouble' && since}</p>
${latestText(first[0], scene)}${lockDetails(first)}
<p><b>Next step:</b> ${withCode(first[0].advice)}</p>${releaseHint(first[0], scene)}`;
  const items = others.map(
    (group) => html`<li class="${group[0].answer ?? 'trouble'}">${otherText(group, scene)}</li>`,
  );
  return html`<section class="verdict ${answer}">
${badge(leads)}
${head}
${items.length > 0 && html`<ul aria-label="Other reasons">${items}</ul>`}
</section>`;
}

function blindSpotsText(scene: Scene): Part {
  return [...groupBy(scene.verdict.blindSpots ?? [], ({ statement }) => statement).values()].map(
    (group) =>
      html`<p><b>Not covered:</b> ${group[0].statement}. <span class="dim">${whereText(group, scene)} ${withCode(group[0].advice)}</span></p>`,
  );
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

function safeText({ verdict, nowMs }: Scene): string {
  return `Locks are safe: no lost lock was seen in the last ${periodText(Math.min(nowMs - verdict.sinceAtMs, RECENT_MS))}.`;
}

function basisText({ resources: all, stores, verdict }: Scene): Html {
  const resources = all.filter(({ store, resource }) =>
    verdict.resources.some(
      (one) => one.store === store && one.resource === resource && one.answer === 'safe',
    ),
  );
  const periodMs = Math.min(RECENT_MS, Math.max(...resources.map((one) => one.periodMs)));
  const reported = resources.filter(({ sources }) => sources.includes('client')).length;
  const isTraced = ({ sources }: ResourceFigures) =>
    sources.includes('trace_always') && !sources.includes('client');
  const traced = resources.filter(isTraced).length;
  const elsewhere = resources.filter((one) => one.reportsElsewhere && !isTraced(one)).length;
  const watched = resources.length - reported - traced - elsewhere;
  const basis = [
    reported > 0 && `${amount(reported, 'resource')} reported by the lock client`,
    traced > 0 && `${amount(traced, 'resource')} traced`,
    watched > 0 && `${amount(watched, 'resource')} monitored without the trace`,
    elsewhere > 0 &&
      `${amount(elsewhere, 'resource')} of a lock client, as Redis shows ${elsewhere > 1 ? 'them' : 'it'}`,
  ].filter(Boolean);
  const finished = sumBy(resources, ({ releases }) => releases ?? 0);
  const holds = finished > 0 ? `This rests on ${amount(finished, 'finished hold')}` : 'No hold has ended';
  return html`${holds} in ${periodText(periodMs)}: ${basis.join(', ')}.
${all.length > resources.length && `It leaves out ${amount(all.length - resources.length, 'resource')} of the kind cron.`}
${stores.some(({ watchesAll }) => !watchesAll) && 'Some keys are only scanned now and then, so short holds may be missing.'}`;
}
