import { LIBRARIES } from '../../exporter/libraries/all.js';
import type { Library } from '../../exporter/libraries/library.js';
import { UNKNOWN_LIBRARY } from '../../exporter/libraries/unknown-unlock.js';
import { code, page, table } from './markdown.js';

/** `docs/reference/release.md`: the unlock of each library. */
export function releasePage(): string {
  const rows = LIBRARIES.toSorted((a, b) => a.title.localeCompare(b.title)).map(row);
  return page(
    'How `release` unlocks',
    '[`release`](../on-call.md#free-a-lock) follows the unlock of each library. "Run" means that the next caller of the real library then got the lock. "Read" means that only its source was read.',
    table(
      ['library', '`--locks-of`', '`release`', 'checked'],
      [...rows, ['not recognised', '–', UNKNOWN_LIBRARY.does, '–']],
    ),
    "Redisson's readers and DistributedLock's readers renew for each other. So a dead reader beside a live one needs `--force`.",
    '## Permissions',
    "The exporter's [read-only login](redis-rights.md) cannot free a lock. `release` needs scripts, and the keys, channels and commands of the library's unlock. For a lock without expiry it also uses `WATCH`, `MULTI` and `EXEC`, to notice a new grant with the same token.",
    'If the login lacks a permission, `release` changes nothing. Redis 6 is the exception: it stops at the first write that the login may not run.',
  );
}

function row({ id, title, unlock }: Library): string[] {
  if (unlock === undefined) return [title, code(id), 'Refuses.', '–'];
  return [title, code(id), unlock.does, unlock.ranWith ? `run, version: ${unlock.ranWith}` : 'read'];
}
