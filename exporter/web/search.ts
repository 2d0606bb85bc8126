import { DIGEST_DIGITS } from '../../contract/lock-id.js';
import type { Answers, AnswersOf } from '../http/answers.js';
import { groupBy } from '../model/basics.js';
import { createMatcher } from '../store/queries/search.js';
import { evictedText } from '../text/evicted.js';
import { REVEAL_HINT, revealedKeyText } from '../text/names.js';
import type { ShownTimeline } from '../text/timeline.js';
import { findingsSection } from './findings.js';
import { hotSection, SEARCHED_HOT } from './hot.js';
import { frame, html, type Part } from './html.js';
import { heldSection } from './locks.js';
import { header, placeLink, type Scene, storesOf, withCode } from './parts.js';
import { resourcesSection } from './resources.js';

const MAX_RESULTS = 20;
const LOCK_ID = new RegExp(`^[0-9a-f]{${DIGEST_DIGITS}}$`);

/** The resources, findings and locks of all stores whose key, resource or holder has the words of the text. */
export function searchPage(answersOf: AnswersOf, text: string, nowMs: number): string {
  const answers = answersOf();
  const matches = createMatcher(text);
  const { stores } = answers.status();
  const { findings, keysRevealed, evicted } = answers.findings();
  const scene: Scene = {
    stores,
    nowMs,
    verdict: answers.verdict(),
    optionsOf: answers.commandOptions,
    findings: findings.filter(matches),
    resources: answers.resources().resources.filter(matches),
  };
  const hot = answers.hot(SEARCHED_HOT);
  const hotLocks = hot.locks.filter(matches);
  const held = answers.heldLocksMatching(matches, MAX_RESULTS);
  const exact = stores.map(({ store }) => timelineOf(answersOf(store), text)).filter(isRemembered);
  const sections = [
    exact.map(
      (one) =>
        html`<p class="found">The lock <a class="mono" href="/lock/${one.lock}">${revealedKeyText(one) || one.lock}</a>${stores.length > 1 && html` in ${placeLink({ store: one.store ?? undefined }, 'several')}`} has a history.</p>`,
    ),
    scene.resources.length > 0 ? [resourcesSection(scene)] : [],
    scene.findings.length > 0
      ? [findingsSection(scene, { linePer: 'finding', limit: MAX_RESULTS, rest: 'add a word to the search' })]
      : [],
    held.matching > 0 ? [heldSection(held, storesOf(scene), 'Add a word to the search to see others.')] : [],
    hotLocks.length > 0 ? [hotSection({ ...hot, locks: hotLocks }, scene)] : [],
  ].flat();
  const body = html`${header(undefined, text)}
<main>
<h1>${sections.length > 0 ? 'Results for' : 'Nothing was found for'} <code>${text}</code></h1>
${sections}
${exact.length === 0 && held.matching === 0 && keyNotes(answers, text, sections.length > 0)}
<p class="note">The search covers resources, findings, and the locks that are held now or were hot in the last minute. Any other lock is found by its whole key. ${evictedText(evicted, undefined, nowMs)}
${!keysRevealed && withCode(`${REVEAL_HINT} Until then, a part of a key finds nothing.`)}</p>
</main>`;
  return frame({ title: 'Search · Redis locks', body });
}

/**
 * Explains why the searched key has no history. If the search has other results, the text counts as a key only if it
 * contains a colon.
 */
function keyNotes(answers: Answers, text: string, hasResults: boolean): Part {
  if (LOCK_ID.test(text) || text === '' || (hasResults && !text.includes(':'))) return undefined;
  const all = answers.explainKey(Buffer.from(text));
  const watching = all.filter(({ isWatched }) => isWatched);
  const byText = groupBy(watching.length > 0 ? watching : all, (one) => one.text);
  return [...byText].map(([sentence, same]) => {
    const where = same.length < all.length && `Store ${same.map(({ store }) => store).join(', ')}: `;
    return html`<p>${where}${withCode(sentence)}</p>`;
  });
}

function timelineOf(answers: Answers, text: string): ShownTimeline {
  return LOCK_ID.test(text) ? answers.timeline(text) : answers.timelineOfKey(Buffer.from(text));
}

function isRemembered({ entries, findings = [] }: ShownTimeline): boolean {
  return entries.length + findings.length > 0;
}
