// The pages of one lock and of one finding. A finding is the record of a lock that expired, was lost or had two
// holders.

import { judgeFinding, rowOf } from '../findings/kinds.js';
import type { ShownFinding } from '../findings/shown-finding.js';
import type { TimelineEntry } from '../findings/timeline.js';
import type { Answers } from '../http/answers.js';
import { shortTime } from '../model/durations.js';
import { TROUBLES } from '../model/verdict.js';
import type { FindingAnswer } from '../store/queries/answers.js';
import type { ShownLock } from '../store/queries/locks-answer.js';
import type { Trouble } from '../store/troubles/troubles.js';
import { leftOutOfTimeline } from '../text/excerpt.js';
import { ANSWER_LABELS, findingFacts, SUMMARY_LABELS } from '../text/finding.js';
import { evidenceOf, type HoldEvidence } from '../text/hold-bars.js';
import { libraryText, REVEAL_HINT, revealedKeyText, shortPartyText } from '../text/names.js';
import { capital, plainText } from '../text/plain.js';
import { entriesText, forgottenLines, timelineText } from '../text/timeline.js';
import { dateText } from './axis.js';
import { findingsSection } from './findings.js';
import { frame, type Html, html, type Part } from './html.js';
import { stateSection } from './locks.js';
import { badge, header, overviewUrl, storesOf, withCode } from './parts.js';
import { holdsFigure } from './picture.js';
import { locksOf, releaseHint, troubleDetails } from './troubles.js';

const LISTED_FINDINGS = 5;

/**
 * The page of one lock: whether it is held, its latest finding, and its holds as a picture.
 * @param owner the hold to show; by default the latest
 */
export function lockPage(
  answers: Pick<Answers, 'status' | 'timeline' | 'findings' | 'lockNow' | 'verdict' | 'commandOptions'>,
  { lock, owner }: { readonly lock: string; readonly owner?: string | undefined },
  nowMs: number,
): string {
  const timeline = answers.timeline(lock);
  const { entries } = timeline;
  const findings = answers.findings().findings.filter((one) => one.lock === lock);
  const scene = { findings, stores: answers.status().stores, nowMs };
  const { troubles } = answers.verdict();
  const named = troubles.flatMap(locksOf).find((one) => one.lock === lock);
  const now = answers.lockNow({ lock });
  const known = now.find(({ isKnown }) => isKnown) ?? now[0];
  const held = known?.held;
  const [latest] = findings;
  const name = revealedKeyText(timeline) || revealedKeyText(held ?? named ?? {}) || lock;
  const body = html`${header(owner && html`<a href="/lock/${lock}">Its latest holds</a>`)}
<main>
<h1>Lock <code>${name}</code></h1>
${known && stateSection(known, storesOf(scene))}
${troublesOf(lock, held, troubles).map((trouble) => troubleSection(trouble, answers))}
${latest && html`<section class="verdict ${judgeFinding(latest).answer}"><p><b>Latest finding:</b> <a href="/finding/${latest.id}">${rowOf(latest).title}</a>, ${heldBy(latest, nowMs)}</p><p><b>What to do:</b> ${withCode(judgeFinding(latest).advice)}</p></section>`}
${holdsSection(holdsFigure(timeline, { owner }))}
${findings.length > 1 && findingsSection(scene, { linePer: 'finding', limit: LISTED_FINDINGS, rest: 'search for the lock' })}
${entries.length === 0 ? html`<p>${held ? 'No grant or renewal of it is remembered.' : timelineText(timeline)}</p>` : foldedTimeline('Its history', entries, evidenceOf(timeline), forgottenLines(timeline))}
${timeline.keysRevealed === false && html`<p class="note">${withCode(REVEAL_HINT)}</p>`}
</main>`;
  return frame({ title: `Lock ${lock}`, body });
}

type LockTrouble = Pick<Trouble, 'kind' | 'store'> & Partial<Trouble>;

/**
 * Returns the problems of one lock. The list `all` may name only the longest held lock of a resource, so the problems
 * of a held lock are taken from the lock itself.
 */
function troublesOf(lock: string, held: ShownLock | undefined, all: readonly Trouble[]): LockTrouble[] {
  const named = all.filter((one) => locksOf(one).some((some) => some.lock === lock));
  if (held === undefined) return named;
  const { store, owner, address } = held;
  const ownerInfo = (revealedKeyText(held) && held.ownerInfo) || undefined;
  const own = {
    ...held,
    ...held.holder,
    owner: owner ?? undefined,
    address: address ?? undefined,
    ownerInfo,
    locks: 1,
  };
  return held.troubles.map((kind) => named.find((one) => one.kind === kind) ?? { kind, store, held: own });
}

function troubleSection(trouble: LockTrouble, { commandOptions }: Pick<Answers, 'commandOptions'>): Html {
  const { statement, advice } = { ...TROUBLES[trouble.kind], ...trouble };
  return html`<section class="verdict trouble"><p class="lead"><b>${capital(statement)}.</b></p>${troubleDetails(trouble)}
<p><b>What to do:</b> ${withCode(advice)}</p>${releaseHint(trouble, { optionsOf: commandOptions })}</section>`;
}

/**
 * Renders the page of one finding: a summary with advice, a chart of the holds, the details, and the saved timeline.
 */
export function findingPage(finding: FindingAnswer, nowMs: number): string {
  const { id, store, resource, lock, library, holder, entries, keysRevealed, traceUrl } = finding;
  const { answer } = judgeFinding(finding);
  const facts = findingFacts(finding, nowMs);
  // Whoever was paged for this finding need not read that it pages.
  const summary = facts.filter(
    ([label]) => ANSWER_LABELS.includes(label) && !(label === 'Alert' && finding.paging.pages),
  );
  const details = facts.filter(([label]) => label === 'Holder' || !SUMMARY_LABELS.includes(label));
  const body = html`${header(html`<a href="${overviewUrl({ store, resource })}">resource ${plainText(resource)}</a>
<a href="/lock/${lock}">This lock now</a>`)}
<main>
<section class="verdict ${answer}">
${badge(answer)}
<h1>${rowOf(finding).title}</h1>
<p class="lead">Lock <code>${revealedKeyText(finding) || lock}</code>${library && ` (${libraryText(finding)})`}, ${heldBy(finding, nowMs)}</p>
${summary.map(([label, text]) => html`<p><b>${label}:</b> ${withCode(capital(text))}${!text.endsWith('.') && '.'}</p>`)}
</section>
${holdsSection(holdsFigure(finding, { finding }))}
<h2>Facts</h2>
<dl class="card facts">${details.map(([label, text]) => html`<div><dt>${label}</dt><dd>${label === 'Trace' && traceUrl ? html`<a href="${traceUrl}">${holder.traceId}</a>` : text}</dd></div>`)}</dl>
${entries.length === 0 ? html`<p>Its timeline was not saved.</p>` : foldedTimeline('The timeline around it', entries, evidenceOf(finding), leftOutOfTimeline(finding))}
</main>
<footer>${!keysRevealed && withCode(REVEAL_HINT)} <a href="/api/v1/findings/${id}">JSON of finding ${id}</a></footer>`;
  return frame({ title: `Finding ${id}`, body });
}

function heldBy({ holder, foundAtMs }: ShownFinding, nowMs: number): Html {
  return html`held by <b>${shortPartyText(holder) || 'an unknown holder'}</b>, at ${dateText(foundAtMs)} UTC, ${shortTime(nowMs - foundAtMs)} ago.`;
}

function holdsSection(figure: Html | undefined): Part {
  return figure && html`<h2>Who held it <small>by Redis’s clock, UTC</small></h2>${figure}`;
}

function foldedTimeline(
  title: string,
  entries: readonly TimelineEntry[],
  evidence: readonly HoldEvidence[],
  notes: readonly string[] = [],
): Html {
  return html`<details><summary>${title}</summary>
<div class="card" tabindex="0" role="region" aria-label="${title}"><pre>${[...notes, entriesText(entries, evidence)].join('\n')}</pre></div></details>`;
}
