import { DIGEST_DIGITS } from '../../contract/lock-id.js';
import type { Answers, AnswersOf } from '../http/answers.js';
import { groupBy } from '../model/basics.js';
import type { LockNow } from '../store/queries/answers.js';
import type { LocksAnswer } from '../store/queries/locks-answer.js';
import { createMatcher } from '../store/queries/search.js';
import { cutListText } from '../text/cut-list.js';
import { REVEAL_HINT, revealedKeyText } from '../text/names.js';
import { MAY_BE_FORGOTTEN } from '../text/timeline.js';
import { findingsSection } from './findings.js';
import { hotSection, SEARCHED_HOT } from './hot.js';
import { frame, type Html, html, type Part } from './html.js';
import { heldSection, stateSection } from './locks.js';
import { header, placeLink, type Scene, storesOf, withCode } from './parts.js';
import { resourcesSection } from './resources.js';

const MAX_RESULTS = 20;
const LOCK_ID = new RegExp(`^[0-9a-f]{${DIGEST_DIGITS}}$`);
/** The quotes and punctuation that come along when a key is copied from a sentence. */
const PUNCTUATION = /^["'`“‘(]+|["'`”’).,:;!?]+$/g;
/** A text that stands for many keys. */
const PATTERN = /\*|:$/;

/**
 * The lock with exactly this key or id, and then the resources, findings and locks of all stores whose key, resource or
 * holder has the words of the text.
 */
export function searchPage(answersOf: AnswersOf, typed: string, nowMs: number): string {
  const answers = answersOf();
  const { text, now } = readSearch(answers, typed);
  const matches = createMatcher(text);
  const { stores } = answers.status();
  const { findings, keysRevealed, ...cuts } = answers.findings();
  const exact = now.filter(({ isKnown }) => isKnown);
  const isExact = ({ lock }: { readonly lock: string }) => now.some((one) => one.lock === lock);
  const scene: Scene = {
    stores,
    nowMs,
    verdict: answers.verdict(),
    optionsOf: answers.commandOptions,
    findings: [...findings.filter(isExact), ...findings.filter((one) => !isExact(one) && matches(one))],
    resources: answers.resources().resources.filter(matches),
  };
  const hot = answers.hot(SEARCHED_HOT);
  const hotLocks = hot.locks.filter((one) => isExact(one) || matches(one));
  const held = answers.heldLocksMatching(matches, MAX_RESULTS);
  // No further word can tell the findings of one lock apart, so those of the first lock are never cut.
  const ofFirstLock = scene.findings.filter(({ lock }) => lock === scene.findings[0]?.lock);
  const limit = Math.max(MAX_RESULTS, ofFirstLock.length);
  const sections = [
    exact.map((one) => exactSection(one, answersOf(one.store), scene)),
    scene.resources.length > 0 ? [resourcesSection(scene)] : [],
    scene.findings.length > 0
      ? [findingsSection(scene, { linePer: 'finding', limit, rest: 'add a word to the search' })]
      : [],
    held.locks.every(isExact)
      ? []
      : [
          heldSection(
            held,
            storesOf(scene),
            `This list has only ${held.locks.length}. Add a word to see others.`,
          ),
        ],
    hotLocks.length > 0 ? [hotSection({ ...hot, locks: hotLocks }, scene)] : [],
  ].flat();
  // A bare number is a part of a key. Beside other results, only a monitored text with a colon is taken for a key.
  const mayBeKey =
    sections.length === 0
      ? !LOCK_ID.test(text) && /\D/.test(text)
      : text.includes(':') && held.matching === 0 && isWatched(answers, text);
  const body = html`${header(undefined, text)}
<main>
<h1>${sections.length > 0 ? 'Results for' : 'This exporter remembers nothing of'} <code>${text}</code></h1>
${sections.length === 0 && html`<p>${MAY_BE_FORGOTTEN}</p>`}
${exact.length === 0 && mayBeKey && keyNotes(answers, text, PATTERN.test(text) ? [] : now)}
${exact.length === 0 && gapNote(held)}
${sections}
<p class="note">The search covers resources, findings, and the locks that are held now or were hot in the last minute. Any other lock is found by its whole key. ${cutListText(cuts, undefined, nowMs)}
${!keysRevealed && withCode(`${REVEAL_HINT} Until then, a part of a key finds nothing.`)}</p>
</main>`;
  return frame({ title: 'Search · Redis locks', body });
}

/** Drops the punctuation around a text, unless a known lock has it in its key, or the text is a pattern. */
function readSearch(answers: Answers, typed: string): { text: string; now: readonly LockNow[] } {
  const read = (text: string) => ({
    text,
    now: answers.lockNow(LOCK_ID.test(text) ? { lock: text } : { key: Buffer.from(text) }),
  });
  const bare = typed.replace(PUNCTUATION, '');
  if (bare === typed || bare === '') return read(typed);
  const [asTyped, asBare] = [read(typed), read(bare)];
  const known = [asTyped, asBare].find(({ now }) => now.some(({ isKnown }) => isKnown));
  return known ?? (typed.endsWith(':') ? asTyped : asBare);
}

function isWatched(answers: Answers, text: string): boolean {
  return answers.explainKey(Buffer.from(text)).some((one) => one.isWatched);
}

function exactSection(now: LockNow, answers: Answers, scene: Scene): Html {
  const { store, lock, held } = now;
  const name = revealedKeyText(held ?? answers.timeline(lock)) || lock;
  const where = scene.stores.length > 1 && html` in ${placeLink({ store }, 'several')}`;
  return stateSection(
    now,
    storesOf(scene),
    html`Lock <a class="mono" href="/lock/${lock}">${name}</a>${where}`,
  );
}

/** Says why a search that lists no held lock may have missed one. */
function gapNote({ sample, matching, omitsShortHolds, truncated }: LocksAnswer): Part {
  if (matching > 0) return undefined;
  const gaps = [
    sample === 'off' && 'This exporter does not read Redis, so held locks are missing.',
    sample !== 'off' && sample !== 'ok' && 'Redis cannot be read, so held locks are missing.',
    sample === 'ok' &&
      omitsShortHolds &&
      'This exporter misses short holds, so a lock may be in use all the same.',
    truncated && 'The last sample did not read every key.',
  ].filter(Boolean);
  return gaps.length > 0 && html`<p class="warn">${gaps.join(' ')}</p>`;
}

/** Says whether a key without a history is monitored, and whether it is free. */
function keyNotes(answers: Answers, text: string, now: readonly LockNow[]): Part {
  const all = answers.explainKey(Buffer.from(text));
  const watching = all.filter(({ isWatched }) => isWatched);
  const byText = groupBy(watching.length > 0 ? watching : all, ({ store, isWatched, text: sentence }) => {
    const { state, why, db } = now.find((one) => one.store === store) ?? {};
    if (state === 'free') return `${sentence} If this is the whole key, the lock is free in database ${db}.`;
    return isWatched && why ? `${sentence} ${why}` : sentence;
  });
  return [...byText].map(([sentence, same]) => {
    const where = same.length < all.length && `Store ${same.map(({ store }) => store).join(', ')}: `;
    return html`<p>${where}${withCode(sentence)}</p>`;
  });
}
