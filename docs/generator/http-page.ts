import { REFUSALS, type RefusalId } from '../../contract/index.js';
import { CAUSES } from '../../exporter/findings/causes.js';
import { FINDING_KINDS, SEVERITIES } from '../../exporter/findings/kinds.js';
import { DEFAULT_FINDING_LIMITS } from '../../exporter/findings/list.js';
import { DEFAULT_TIMELINE_LIMITS } from '../../exporter/findings/timeline.js';
import {
  DEFAULT_HOT_LIMIT,
  DEFAULT_LOCKS_LIMIT,
  MAX_HOT_LIMIT,
  MAX_LOCKS_LIMIT,
} from '../../exporter/http/api.js';
import { STEP_MS, STEPS } from '../../exporter/model/figures.js';
import { DEFAULT_HOT_KEYS } from '../../exporter/store/hot/hot-locks.js';
import {
  ENTRY_FIELDS,
  FINDING_FIELDS,
  FINDINGS_FIELDS,
  type Field,
  HOLD_FIELDS,
  HOT_FIELDS,
  HOT_LOCK_FIELDS,
  LOCK_FIELDS,
  LOCKS_FIELDS,
  LOSS_FIELDS,
  PARTY_FIELDS,
  PROOFS,
  TIMELINE_FIELDS,
} from './http-fields.js';
import { REASON_FIELDS, RESOURCE_FIELDS, TROUBLE_FIELDS, VERDICT_FIELDS } from './http-resource-fields.js';
import {
  INGEST_FIELDS,
  LEDGER_FIELDS,
  LISTENERS_FIELDS,
  SAMPLE_FIELDS,
  SAMPLER_FIELDS,
  STATUS_FIELDS,
  STORE_FIELDS,
} from './http-status-fields.js';
import { code, page, table } from './markdown.js';

/** Refusals that the pages of this listener can give. */
const REFUSED: readonly RefusalId[] = [
  'bad_query',
  'bad_json',
  'unauthorized',
  'forbidden',
  'not_found',
  'method_not_allowed',
  'too_large',
  'unsupported_media_type',
  'internal',
  'shutting_down',
];

/** `docs/reference/http-api.md`: the JSON API of the local listener. */
export function httpPage(): string {
  return page(
    'HTTP API',
    'The local listener (`--local-listen`, `127.0.0.1:9723` or a unix socket) serves the state of one exporter as JSON. It also accepts [events](events.md) and [reports of lost locks](report-a-loss.md). Everything is in the memory of that exporter, and bounded. With `--state-dir`, findings, discovered locks and their history survive a restart.',
    'A **Redis time** is in microseconds on the clock of a Redis server, comparable within one `serverId` only. A **wall time** is in milliseconds since the epoch; names in `Ms` are otherwise durations in milliseconds. A field of a party, an entry or the sampler that is not known is absent; everywhere else it is `null`. Fields may be added; ignore those that you do not know.',
    'With `--token-file` send `Authorization: Bearer …`. All paths but `/api/v1/releases` take GET and HEAD.',
    'Every path takes the parameter `store`. Without it, lists cover all stores, and each item names its own. A timeline by key is then refused if several stores have the key.',
    table(
      ['path', 'parameters', 'returns'],
      [
        ['[`/api/v1/verdict`](#verdict)', '`resource`', 'whether a lock was lost'],
        ['[`/api/v1/findings`](#findings)', '–', 'what was found lately'],
        ['[`/api/v1/findings/ID`](#findings)', '–', 'one finding with the timeline around it'],
        ['[`/api/v1/timeline`](#timeline)', '`lock`: a lock id', 'what is remembered of one lock'],
        ['[`/api/v1/resources`](#resources)', '–', 'the last 15 minutes of each resource'],
        ['[`/api/v1/hot`](#hot)', '`limit`', 'the most used locks'],
        ['[`/api/v1/locks`](#locks)', '`resource`, `limit`', 'what the last sample found in Redis'],
        [
          '`/api/v1/finds`',
          '–',
          'the patterns and rules that `--discover` has added to each store, for `locks`, `who` and `release`. Its fields may change',
        ],
        [
          '`/api/v1/unpublished`',
          '–',
          'for `report`: the hold times and renewals of lock clients that report to another exporter, which are not on `/metrics`. Its fields may change',
        ],
        [
          '`/api/v1/releases`',
          '–',
          'takes by POST that a person freed a lock: `{"owner": "…"}`, the digest of its owner. Its client’s report of the loss then counts as no loss',
        ],
        [
          '`/locks.yml`',
          '–',
          'with `--discover`: the selected and the found locks as a settings file, in YAML',
        ],
        ['[`/api/v1/status`](#status)', '–', 'how the exporter is'],
      ],
    ),
    ...verdict(),
    ...findings(),
    ...timeline(),
    ...resources(),
    ...hot(),
    ...locks(),
    ...status(),
    '## Errors',
    'Any other status has the body `{"error": {"id": …, "message": …}}`. The message says what to do, and holds nothing of the request.',
    table(
      ['id', 'status', 'meaning'],
      REFUSED.map((id) => [code(id), String(REFUSALS[id].status), REFUSALS[id].meaning]),
    ),
  );
}

function verdict(): string[] {
  return [
    '## verdict',
    'The [verdict](../on-call.md#was-a-lock-lost) of the web UI, for all resources or for one.',
    fieldTable(VERDICT_FIELDS),
    'One of `reasons`:',
    fieldTable(REASON_FIELDS),
    'One of `troubles`:',
    fieldTable(TROUBLE_FIELDS),
  ];
}

function findings(): string[] {
  return [
    '## findings',
    `The last ${DEFAULT_FINDING_LIMITS.expiries} expiries, and the last ${DEFAULT_FINDING_LIMITS.grave} of all other kinds, however old. A full list evicts the oldest finding of its most frequent kind and resource. A finding that gets more facts later (the length of an overlap, the next holder) is changed where it stands. A loss whose hold turns out to have overlapped is replaced by the overlap, which keeps its \`id\` and its facts.`,
    `\`/api/v1/findings/ID\` returns one finding, with \`keysRevealed\`, \`paging\` (\`pages\`: whether it pages by the shipped alerts and the present settings; \`text\`: the alert, or why not; \`joins\`: the id of an earlier finding whose page was still open), and its own copy of the [timeline](#timeline) as \`entries\`: the grants of \`holder\` and \`other\`, the ${SEVERITIES.loss.before} entries before it, the ${SEVERITIES.loss.after} after it, and the later reports of the holder. An expiry keeps ${SEVERITIES.expiry.before} and ${SEVERITIES.expiry.after}.`,
    fieldTable(FINDINGS_FIELDS),
    'One of `findings`:',
    fieldTable(FINDING_FIELDS),
    'A party (`holder`, `other`, each of `others`), as far as it is known:',
    fieldTable(PARTY_FIELDS),
    'A `loss`:',
    fieldTable(LOSS_FIELDS),
    'A `hold`:',
    fieldTable(HOLD_FIELDS),
    '### Kinds',
    wordTable('kind', meaningsOf(FINDING_KINDS)),
    '### Causes',
    'The watch measures `flush`, `restart`, `eviction` and `failover`, and the trace sees `overwritten`. The others are guesses from what was reported, so that the reader begins at the right end.',
    wordTable('cause', meaningsOf(CAUSES)),
    '### Proofs of an overlap',
    wordTable('provenBy', PROOFS),
  ];
}

function timeline(): string[] {
  const { perLock, total } = DEFAULT_TIMELINE_LIMITS;
  return [
    '## timeline',
    `The last ${perLock} entries of a lock, and ${total.toLocaleString('en')} of all locks: beyond that the whole timeline of the least recently active lock is evicted. Entries that the lock’s latest expiry and its latest other finding have kept are shown as well. To query by key without putting it in a URL, POST ${code('{"key": "lock:stock:1"}')}, or ${code('{"keyBase64": …}')} for a key that is no text, as ${code('application/json')}; the key as Redis stores it, or as the web UI shows it. ${code('redis-lock-exporter timeline')} prints the same for people.`,
    fieldTable(TIMELINE_FIELDS),
    'One of `entries`, as far as it applies:',
    fieldTable(ENTRY_FIELDS),
  ];
}

function resources(): string[] {
  return [
    '## resources',
    `The figures of the web UI, over the last ${STEPS} steps of ${STEP_MS / 1000} s. Unlike \`/metrics\`, they are never held back by \`--first-increment-hold\`. A count is null if it would be 0 and no present source can see it. One of \`resources\`:`,
    fieldTable(RESOURCE_FIELDS),
  ];
}

function hot(): string[] {
  const { windowMs, capacity, shown } = DEFAULT_HOT_KEYS;
  return [
    '## hot',
    `The last full window of ${windowMs / 1000} s; of the windows before nothing is kept. ${capacity} locks are counted at a time. ${code('limit')}: 1 to ${MAX_HOT_LIMIT}, ${DEFAULT_HOT_LIMIT} by default. The first ${shown} are also series (${code('redis_lock_hot_attempts')} and its like).`,
    fieldTable(HOT_FIELDS),
    'One of `locks`:',
    fieldTable(HOT_LOCK_FIELDS),
  ];
}

function locks(): string[] {
  return [
    '## locks',
    `Lock keys that the last sample found in Redis, whoever took them: first those without expiry, then those held for longest. ${code('limit')}: 1 to ${MAX_LOCKS_LIMIT}, ${DEFAULT_LOCKS_LIMIT} by default; ${code('resource')}: only those of one resource. POST ${code('{"keysBase64": [...]}')} for at most ${MAX_LOCKS_LIMIT} locks by their keys.`,
    fieldTable(LOCKS_FIELDS),
    'One of `locks`:',
    fieldTable(LOCK_FIELDS),
  ];
}

function status(): string[] {
  return [
    '## status',
    'No URL of Redis, no key and no token is on it.',
    fieldTable(STATUS_FIELDS),
    '`sampler`:',
    fieldTable(SAMPLER_FIELDS),
    '`sampler.last`:',
    fieldTable(SAMPLE_FIELDS),
    '`ingest`:',
    fieldTable(INGEST_FIELDS),
    '`ledger`:',
    fieldTable(LEDGER_FIELDS),
    'One of `stores`:',
    fieldTable(STORE_FIELDS),
    '`listeners`:',
    fieldTable(LISTENERS_FIELDS),
  ];
}

function fieldTable(fields: Readonly<Record<string, Field>>): string {
  return table(
    ['field', 'type', 'meaning'],
    Object.entries(fields).map(([name, [form, meaning]]) => [code(name), form, meaning]),
  );
}

function wordTable(head: string, words: Readonly<Record<string, string>>): string {
  return table(
    [head, 'meaning'],
    Object.entries(words).map(([word, meaning]) => [code(word), meaning]),
  );
}

function meaningsOf(rows: Readonly<Record<string, { readonly meaning: string }>>): Record<string, string> {
  return Object.fromEntries(Object.entries(rows).map(([word, { meaning }]) => [word, meaning]));
}
