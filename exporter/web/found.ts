import type { Answers } from '../http/answers.js';
import { RequestRefused } from '../http/refusals.js';
import type { DiscoveryView, FoundResource } from '../store/queries/discovery-view.js';
import { plainText } from '../text/plain.js';
import { frame, type Html, html, type Part } from './html.js';
import { amount, header, placeLink, type View, withCode } from './parts.js';
import { table } from './table.js';

export const FOUND_PATH = '/found';
export const SETTINGS_PATH = '/locks.yml';

const MAX_PATTERNS = 3;
const MAX_GUESSES = 20;

/**
 * Renders the page with the locks that `--discover` has found, the key patterns that only might be locks, and a link to
 * download the results as a settings file.
 */
export function foundPage(answers: Pick<Answers, 'discoveries'>): string {
  const all = answers.discoveries();
  const sections = [...all].flatMap(([store, found]) => {
    if (!found?.hasScanned) return [];
    const link = `${SETTINGS_PATH}?${new URLSearchParams({ store })}`;
    return html`<section><h2>${amount(found.resources.length, found.listed > 0 ? 'further resource' : 'resource')}${all.size > 1 && ` in store ${store}`}</h2>
${found.listed > 0 && html`<p>Your settings list ${amount(found.listed, 'resource')} already. The overview shows each once it is used.</p>`}
${found.resources.length > 0 && resourcesTable(found, store)}
${found.otherDatabases.map(otherDatabase)}
${found.guesses.length > 0 && guessesTable(found.guesses)}
<p class="note">The exporter keeps looking. <a href="${link}">This settings file</a> lists all locks that it knows; <code>--config locks.yml</code> or <code>--state-dir</code> keeps them across a restart.</p></section>`;
  });
  const searches = [...all.values()].some((found) => found !== undefined);
  const nothing = searches
    ? 'The search has just begun.'
    : withCode('This exporter does not search for locks. Only a central exporter with --discover does.');
  const body = html`${header(undefined)}
<main><h1>Found in Redis</h1>${sections.length > 0 ? sections : html`<p>${nothing}</p>`}</main>`;
  return frame({ title: 'Found in Redis · Redis locks', body });
}

/** Renders the link to {@link foundPage}, or nothing without `--discover`. */
export function foundLink(answers: Pick<Answers, 'discoveries'>, { store }: View): Part {
  const link = store === undefined ? FOUND_PATH : `${FOUND_PATH}?${new URLSearchParams({ store })}`;
  return [...answers.discoveries().values()].some(Boolean) && html`<a href="${link}">Found in Redis</a> `;
}

export function guessesNote(answers: Pick<Answers, 'discoveries'>, view: View): Part {
  const locks = [...answers.discoveries().values()].flatMap((found) => found?.guesses ?? []);
  if (locks.length === 0) return undefined;
  return html`<p><b>Not monitored:</b> ${patterns({ locks })}. ${foundLink(answers, view)}says why.</p>`;
}

/** @throws RequestRefused unless exactly one of the chosen stores has `--discover` */
export function settingsFile(answers: Pick<Answers, 'settingsFiles'>): string {
  const [only, ...others] = answers.settingsFiles();
  if (only === undefined)
    throw new RequestRefused('not_found', 'Only a store with --discover offers a settings file');
  if (others.length > 0) throw new RequestRefused('bad_query', 'Name one store with the parameter store');
  return only();
}

function resourcesTable({ resources }: DiscoveryView, store: string): Html {
  return table(resources, [
    { title: 'Resource', kind: 'wide', cell: ({ name }) => placeLink({ store, resource: name }, 'one') },
    { title: 'Keys', cell: patterns },
    { title: 'Library', cell: libraryText },
    {
      title: 'Kind',
      cell: ({ policy, kind }) =>
        html`${policy.kind === 'unknown' && kind === 'mutex' ? UNCONFIRMED : KINDS[policy.kind]}${!policy.page && html`<small>opens only tickets</small>`}`,
    },
  ]);
}

const KINDS = {
  mutex: 'a lock that its holder releases',
  try: 'a lock that is tried once',
  cron: 'a lock that is meant to expire',
  leader: 'the lock of a leader',
  unknown: 'not known: often expires, or no release seen yet',
} as const;
const UNCONFIRMED = 'not known yet: tokens and cache entries are deleted too';

function otherDatabase({ db, resources }: DiscoveryView['otherDatabases'][number]): Html {
  return html`<p><span class="warn">Database ${db} is not monitored</span>, and has these locks: ${patterns({ locks: resources.flatMap(({ locks }) => locks) })}.
The settings file adds it as a store.</p>`;
}

function guessesTable(guesses: DiscoveryView['guesses']): Html {
  const rows = table(guesses.slice(0, MAX_GUESSES), [
    { title: 'Pattern', kind: 'wide', cell: (guess) => patterns({ locks: [guess] }) },
    { title: 'Seen', cell: ({ seen }) => seen },
    { title: 'Doubt', cell: ({ reason }) => plainText(reason) },
  ]);
  return html`<h2>Guesses <small>${amount(guesses.length, 'pattern')} that may be locks, and ${guesses.length === 1 ? 'is' : 'are'} not monitored</small></h2>
${rows}
${guesses.length > MAX_GUESSES && html`<p class="note">Only the first ${MAX_GUESSES} are shown.</p>`}
<p class="note">If one is a lock, select it with <code>--key-pattern</code>. <code>--ignore</code> hides one that is not.</p>`;
}

function patterns({ locks }: Pick<FoundResource, 'locks'>): Html {
  const shapes = [...new Set(locks.map(({ family }) => family.shape))];
  const shown = shapes
    .slice(0, MAX_PATTERNS)
    .map((shape, at) => html`${at > 0 && ', '}<code>${plainText(shape)}</code>`);
  return html`${shown}${shapes.length > MAX_PATTERNS && ` and ${shapes.length - MAX_PATTERNS} more`}`;
}

function libraryText({ locks, isOfLibrary }: FoundResource): Part {
  const titles = [...new Set(locks.map(({ library }) => library?.title ?? 'not known'))];
  const isGuess = locks.every(({ library }) => library !== undefined && (!isOfLibrary || library.isImitated));
  return html`${titles.join(', ')}${isGuess && html`<small>guessed from its values</small>`}`;
}
