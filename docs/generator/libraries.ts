import { LIBRARIES } from '../../exporter/libraries/all.js';
import type { Library } from '../../exporter/libraries/library.js';
import { code, table } from './markdown.js';

const SORTED = LIBRARIES.toSorted((a, b) => a.title.localeCompare(b.title));
const HEAD = ['library', '`--locks-of`', 'keys', 'checked', 'trace finds losses', 'note'];

/** The generated parts of `libraries.md`. */
export const LIBRARY_PARTS = {
  libraries: () => table(HEAD, SORTED.filter((library) => !isLockType(library)).map(row)),
  'lock-types': () =>
    SORTED.filter(isLockType)
      .map(({ id }) => code(id))
      .join(', '),
};

/** Whether this is one of the lock client's types besides the plain lock, whose row they would mostly repeat. */
function isLockType({ id }: Library): boolean {
  return id.startsWith('rle-');
}

function row({ title, id, keys, checked, traced, note = '' }: Library): string[] {
  return [
    title,
    code(id),
    keys.map(code).join(', ') || 'yours',
    'run' in checked ? 'run' : 'read',
    traced?.losses ?? 'not known',
    note,
  ];
}
