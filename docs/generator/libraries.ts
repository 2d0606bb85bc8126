import { LIBRARIES } from '../../exporter/libraries/all.js';
import type { Library } from '../../exporter/libraries/library.js';
import { UNKNOWN_LIBRARY } from '../../exporter/libraries/unknown-unlock.js';
import { code, table } from './markdown.js';

const SORTED = LIBRARIES.toSorted((a, b) => a.title.localeCompare(b.title));
const LOCK_TYPE_PREFIX = 'rle-';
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
  libraries: () => table(HEAD, SORTED.filter((library) => !isLockType(library)).map(row)),
  'lock-types': () =>
    table(
      ['lock type', 'holder details', '`--locks-of`', 'note'],
      SORTED.filter(isLockType).map(lockTypeRow),
    ),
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

/** Whether this is one of the lock client's types besides the plain lock, whose row they would mostly repeat. */
function isLockType({ id }: Library): boolean {
  return id.startsWith(LOCK_TYPE_PREFIX);
}

function lockTypeRow(library: Library): string[] {
  const { id, note = '' } = library;
  return [id.slice(LOCK_TYPE_PREFIX.length), holderDetails(library), code(id), note];
}

function holderDetails({ shows = [], companions = [] }: Library): string {
  const waiters = companions.some(({ says }) => says === 'waiters') ? ['waiters'] : [];
  return [...shows, ...waiters].join(', ') || '–';
}

function row(library: Library): string[] {
  const { title, language, id, keys, expiry, note = '', traced } = library;
  const versions = Object.entries(library.checked).map(([how, version]) => `${how}: ${version}`);
  return [
    title,
    language,
    code(id),
    keys.map(code).join(', ') || 'yours',
    holderDetails(library),
    expiry,
    note,
    versions.join('; '),
    traced?.checked ?? 'no',
    traced?.losses ?? 'not known',
    traced?.failedCalls ?? 'not known',
  ];
}
