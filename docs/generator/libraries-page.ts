import { LIBRARIES } from '../../exporter/libraries/all.js';
import type { Library } from '../../exporter/libraries/library.js';
import { code, page, table } from './markdown.js';

/** `docs/reference/libraries.md`: the locks of each library, as the exporter recognises them. */
export function librariesPage(): string {
  const rows = LIBRARIES.toSorted((a, b) => a.title.localeCompare(b.title)).map(row);
  return page(
    'Lock libraries',
    `How the exporter recognises and shows locks that it knows from Redis alone. [The guide](../other-libraries.md#name-rare-locks) says how to select them.`,
    table(
      [
        'library',
        'language',
        '`--locks-of`',
        'keys',
        'known of the owner',
        'expiry of a lock',
        'note',
        'checked',
        'trace checked',
        'trace finds losses',
        'trace counts failed calls',
      ],
      rows,
    ),
    'Checked: "run" means that the row was compared with the keys that the real library wrote; "read" only with its source.',
    'Trace checked: "run" means that the [trace](../security.md#the-trace) has read the commands of the real library; "read" that its rules were only compared with the commands in the source. Both give grants, renewals and hold times. A loss is "likely" where the holder comes back without a token, and such a loss pages only [on the connection of its grant](trace.md#the-connection-of-the-grant).',
    `Keys: these are the defaults; a library is also recognised under a prefix of the application. "yours" means that the application names its locks, so ${code('--key-pattern')} or ${code('--key-prefix')} selects them. Known of the owner: beside a digest of its token, in ${code('/api/v1/locks')}; ${code('process')} is a pid or the random id of a client, ${code('name')} a text that the application chose.`,
  );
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
