import { shortTime } from '../model/durations.js';
import { type Answer, blocksWork, type LockTrouble } from '../model/verdict.js';
import type { LockNow } from '../store/queries/answers.js';
import type { LocksAnswer, ShownLock } from '../store/queries/locks-answer.js';
import { revealedKeyText, sharersText, shortPartyText } from '../text/names.js';
import { type Html, html, type Part } from './html.js';
import { amount, NOT_KNOWN, placeLink, type Stores, withCode } from './parts.js';
import { type TableOptions, table } from './table.js';

const TROUBLE_MARKS: Readonly<Record<LockTrouble, string>> = {
  deadlock: 'deadlock',
  stuck: 'stuck',
  overdue: 'held too long',
  left_over: 'left over',
  blocking: 'blocks callers',
  no_expiry: 'no expiry',
};

/**
 * Renders the locks that are held now. Those with a problem that blocks work come first, then those with waiters.
 * @param rest the note to show below the list if it is truncated
 * @param options `isInUse`: a lock was taken a moment ago, so an empty list may only lack the next hold
 */
export function heldSection(
  { matching, locks, omitsShortHolds, truncated }: LocksAnswer,
  stores: Stores,
  rest: Part,
  options: TableOptions & { readonly isInUse?: boolean } = {},
): Html {
  const urgency = ({ troubles, waiters }: ShownLock) =>
    2 * Number(troubles.some(blocksWork)) + Number(Boolean(waiters));
  const rows = locks.toSorted((a, b) => urgency(b) - urgency(a));
  const title = `${amount(matching, 'lock')} held now`;
  const partialTitle = matching === 0 ? 'No lock seen held' : `At least ${title}`;
  const caveat = omitsShortHolds
    ? 'without short holds, which this exporter misses'
    : matching === 0 && options.isInUse && 'but locks are in use, and a new hold takes a moment to show';
  return html`<section>
<h2>${caveat || truncated ? partialTitle : title}${caveat && html` <small>${caveat}</small>`}</h2>
${rows.length > 0 && heldTable(rows, stores, options)}
${matching > Math.min(rows.length, options.limit ?? Infinity) && html`<p class="note">${rest}</p>`}
${truncated && html`<p class="note">The last sample did not read every key, so locks may be missing.</p>`}
</section>`;
}

function heldTable(locks: readonly ShownLock[], stores: Stores, options?: TableOptions): Html {
  return table(
    locks,
    [
      {
        title: 'Lock',
        kind: 'wide',
        by: (lock) => revealedKeyText(lock) || lock.lock,
        cell: (lock) =>
          html`<a class="mono" href="/lock/${lock.lock}?owner=${lock.owner}">${revealedKeyText(lock) || lock.lock}</a>${lock.troubles.filter(blocksWork).map((kind) => html` <span class="badge trouble">! ${TROUBLE_MARKS[kind]}</span>`)}${lock.mayBeReleased && html` <span class="badge unknown">? may be released</span>`}`,
      },
      {
        title: 'Resource',
        kind: 'long',
        by: ({ resource }) => resource,
        cell: (lock) => placeLink(lock, stores),
      },
      { title: 'Holder', kind: 'long', by: holderText, cell: holderText },
      { title: 'Held', kind: 'number', by: ({ heldMs }) => heldMs, cell: ({ heldMs }) => shortTime(heldMs) },
      {
        title: 'Ends in',
        kind: 'number',
        by: ({ leftMs }) => leftMs ?? Infinity,
        cell: ({ leftMs }) =>
          leftMs === null ? html`<span class="warn">no expiry</span>` : shortTime(leftMs),
      },
      locks.some(({ renewals }) => renewals) && {
        title: 'Renewed',
        kind: 'number',
        by: ({ renewals }) => renewals,
        cell: ({ renewals }) => renewals ?? NOT_KNOWN,
      },
      locks.some(({ waiters }) => waiters !== null) && {
        title: 'Waiting',
        kind: 'number',
        by: ({ waiters }) => waiters,
        cell: ({ waiters }) => waiters ?? NOT_KNOWN,
      },
    ],
    options,
  );
}

const STATES: Readonly<Record<LockNow['state'], { readonly word: string; readonly tone: Answer }>> = {
  held: { word: 'Held now', tone: 'safe' },
  kept: { word: 'Released, but not free yet', tone: 'safe' },
  free: { word: 'Free', tone: 'safe' },
  unknown: { word: 'Cannot tell', tone: 'unknown' },
};

/** Says whether one lock is held, and by whom. @param name shown first, on a page about several locks */
export function stateSection({ state, why, holders = [], held }: LockNow, stores: Stores, name?: Part): Html {
  const { word, tone } = STATES[state];
  const reported = holders.map((one) => shortPartyText(one)).join(', ');
  return html`<section class="verdict ${tone}">${name && html`<p>${name}</p>`}
<p><b>${word}.</b> ${why && withCode(why)} ${reported && `Its holder, as its client last reported: ${reported}.`}</p></section>
${held && state === 'held' && [heldTable([held], stores), waitersSection(held)]}`;
}

/** The callers that wait for one lock. */
function waitersSection(lock: ShownLock): Part {
  const { waiters, waiting } = lock;
  if (!waiters) return undefined;
  const unnamed = waiters - waiting.length;
  const list = table(waiting, [
    {
      title: 'Caller',
      kind: 'wide',
      cell: ({ ownerInfo, ...waiter }) =>
        shortPartyText({ ...waiter, ...(revealedKeyText(lock) && { ownerInfo }) }),
    },
    { title: 'Waits for', kind: 'number', cell: ({ waitedMs }) => shortTime(waitedMs) },
  ]);
  const note =
    waiting.length > 0
      ? `And ${unnamed} more.`
      : withCode('Redis only counts them. --trace auto names them while it traces all the time.');
  return html`<h2>At least ${amount(waiters, 'caller')} waiting</h2>${waiting.length > 0 && list}${unnamed > 0 && html`<p class="note">${note}</p>`}`;
}

function holderText(lock: ShownLock): string {
  const { holder, owner, ownerInfo, address, tooLarge } = lock;
  if (tooLarge) return 'too large to read';
  // Where keys are not revealed, the texts of `ownerInfo` are digests, which are of no use to a reader.
  const details = revealedKeyText(lock) && ownerInfo ? { ownerInfo } : {};
  return (
    shortPartyText({ ...holder, ...details, owner: owner ?? undefined, address: address ?? undefined }) +
    sharersText(lock)
  );
}
