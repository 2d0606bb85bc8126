import { LIBRARIES } from '../../exporter/libraries/all.js';
import type { Library } from '../../exporter/libraries/library.js';
import { UNKNOWN_LIBRARY } from '../../exporter/libraries/unknown-unlock.js';
import { code, table } from './markdown.js';

const SORTED = LIBRARIES.toSorted((a, b) => a.title.localeCompare(b.title));
const HEAD = [
  'library',
  'language',
  '`--locks-of`',
  'keys',
  'holder details',
  'lease',
  'note',
  'checked',
  'trace checked',
  'trace finds losses',
  'trace counts failed calls',
];

/** The generated parts of `libraries.md` and `release.md`. */
export const LIBRARY_PARTS = {
  libraries: () => table(HEAD, SORTED.map(row)),
  unlocks: () =>
    table(
      ['library, and how it was checked', '`release`'],
      [...unlockRows(), ['not recognised', UNKNOWN_LIBRARY.does]],
    ),
};

/** Libraries that unlock alike share a row. */
function unlockRows(): string[][] {
  const namesByAction = new Map<string, string[]>();
  for (const { id, unlock } of SORTED) {
    const action = unlock?.does ?? 'Refuses.';
    const checked = unlock?.ranWith ? `run: ${unlock.ranWith}` : 'read';
    namesByAction.set(action, [...(namesByAction.get(action) ?? []), `${code(id)} (${checked})`]);
  }
  return [...namesByAction].map(([action, names]) => [names.join(', '), action]);
}

function row(library: Library): string[] {
  const { title, language, id, keys, shows = [], companions = [], expiry, note = '', traced } = library;
  const waiters = companions.some(({ says }) => says === 'waiters') ? ['waiters'] : [];
  const known = [...shows, ...waiters].join(', ');
  const versions = Object.entries(library.checked).map(([how, version]) => `${how}: ${version}`);
  return [
    title,
    language,
    code(id),
    keys.map(code).join(', ') || 'yours',
    known || '–',
    expiry,
    note,
    versions.join('; '),
    traced?.checked ?? 'no',
    traced?.losses ?? 'not known',
    traced?.failedCalls ?? 'not known',
  ];
}
