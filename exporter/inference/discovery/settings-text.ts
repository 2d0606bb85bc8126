import { stringify } from 'yaml';
import { DEFAULT_KEY_PREFIX } from '../../../contract/resource.js';
import { DEFAULT_STORE } from '../../../contract/wire/constants.js';
import { OPTIONS } from '../../config/options.js';
import { writeResources } from '../../config/policy.js';
import { withoutDatabase, writeRedisAddress, writeRedisTarget } from '../../config/redis-url.js';
import type { Settings } from '../../config/settings.js';
import { storeOfDatabase } from '../../config/settings.js';
import { MASKED, TICKET } from '../../config/values.js';
import { CAUSES } from '../../findings/causes.js';
import { type LateHolderSigns, lateHolderSigns } from '../../libraries/late-holder.js';
import { selectedPatterns } from '../../libraries/selection.js';
import { aclLine, DISCOVER_RIGHTS, type Purpose } from '../../redis/rights.js';
import type { KeysRead } from '../../redis/scan.js';
import { choosePrefixes, MAX_PREFIXES } from '../../sources/watch/watched-prefixes.js';
import type { LockCandidate } from './candidate.js';
import type { Gap } from './keyspace-scan.js';
import { isStuck, type Plan } from './plan.js';
import { isOwn, type Resource } from './resources.js';

/** Result of a search for locks. */
export interface Discovery {
  /** The database in the Redis URL comes first. */
  readonly databases: readonly { readonly db: number; readonly plan: Plan }[];
  /** Databases that have keys, and could not be read. */
  readonly unread: readonly number[];
  readonly gaps: readonly Gap[];
  /** Keys read and time taken by the `discover` command. Undefined when a running exporter writes the settings file. */
  readonly search?: KeysRead & { readonly tookMs: number };
  /** The `maxmemory-policy` of a server that may evict locks. */
  readonly evictionPolicy?: string | undefined;
}

/** Login options that are copied into the settings file. None of them is a secret. */
const LOGIN_OPTIONS = [
  'redisUser',
  'redisPasswordFile',
  'redisSentinelPasswordFile',
  'redisCa',
  'redisServerNames',
  'redisCert',
  'redisKey',
] as const;

/**
 * Maximum number of uncertain locks that the settings file lists; further ones are only counted. `MAX_STUCK` applies to
 * keys that are named like locks and have no TTL.
 */
const MAX_GUESSES = 20;
const MAX_STUCK = 200;

const SHORT_LOCKS = 'so short locks may have been missed.';
export const GAPS: Readonly<Record<Gap, string>> = {
  cut: 'The time was up before all keys were read; give it more with --for.',
  refused: `Redis refuses CLIENT TRACKING, ${SHORT_LOCKS}`,
  too_busy: `Too many keys changed to follow each, ${SHORT_LOCKS}`,
  lost: `The connection that reports changes was lost, ${SHORT_LOCKS}`,
  failed: 'Some requests to Redis failed, so locks may have been missed.',
  unreadable: 'This user may not read some keys. They were not judged, and a pattern may select them.',
  too_many_shapes: 'There are too many different key names to follow all, so locks may have been missed.',
  other_nodes: 'Some nodes of this cluster were not read. Name it with a redis+cluster:// URL.',
  no_info: 'Redis refuses INFO, so databases 0 to 15 were tried. Only those above could be selected.',
};

const KIND_REMARKS: Readonly<Record<Exclude<Resource['kind'], 'mutex'>, string>> = {
  cron: 'its library leaves it to expire, so expiries are not judged',
  leader: 'held for good',
  unknown:
    'never seen released, or often expired: is it always lost (set kind: mutex), or meant to expire (set kind: cron)?',
};

const SIGN_TEXTS: Readonly<Record<keyof LateHolderSigns, string>> = {
  token: 'its token (--trace auto)',
  process: 'its process',
  connections: 'the connections',
};

const DISCOVER_LINES = [
  '# Keeps looking for locks that were not in use so far. For that, the user of Redis must be able to read all keys.',
  'discover: true',
];

const CONNECTIONS_REMARK = [
  '# What a lock causes that expires while all connections to Redis stay open: ticket, or true for a page.',
  '# With true, a killed holder can page behind a proxy that shares its connections.',
];

const HIDDEN_REMARK =
  '# Locks whose keys have no id are left out without reveal-keys. They are found again, or the command discover lists them.';

const REVEAL_REMARK = [
  '# Shows keys and holders instead of digests, to everybody who can reach the web UI and the API (--local-listen).',
  '# The value masked hides session ids and tokens, and true shows them too.',
];

/**
 * Formats the discovered locks as a file for `--config`. Key names appear only as patterns such as `order:*`, which
 * have no control characters.
 */
export function settingsText(discovery: Discovery, settings: Settings): string {
  const stores = discovery.databases.filter(({ plan }, at) => at === 0 || plan.locks.length > 0);
  const unused = discovery.databases.filter((database) => !stores.includes(database));
  const name = settings.store === DEFAULT_STORE ? [] : [`store: ${scalar(settings.store)}`];
  const sections = [
    summaryOf(discovery, settings).map(comment),
    evictionLines(discovery).map(comment),
    addressLines(settings),
    DISCOVER_LINES,
    [...CONNECTIONS_REMARK, `watch-connections: ${settings.watchConnections || TICKET}`],
    [...REVEAL_REMARK, revealLine(settings)],
    listLines('ignore', [...new Set([...settings.ignore, ...stores.flatMap(({ plan }) => plan.ignore)])]),
    stores.length > 1
      ? storeLines(stores, settings)
      : [...name, ...stores.flatMap(({ plan }) => planLines(plan))],
    ...unused.map(unusedLines),
    rightsLines(stores, settings),
  ];
  const texts = sections.filter((lines) => lines.length > 0).map((lines) => lines.join('\n'));
  return `${texts.join('\n\n')}\n`;
}

function summaryOf({ search, gaps, databases, unread }: Discovery, { redisUrl }: Settings): string[] {
  const where = `${writeRedisAddress(redisUrl)}, ${databasesText(databases.map(({ db }) => db))}`;
  const hasLocks = databases.some(({ plan }) => plan.locks.length > 0);
  const read = ({ keys, total }: KeysRead) =>
    gaps.includes('cut') ? `${keys}${total > 0 ? ` of about ${total}` : ''}` : `all ${keys}`;
  return [
    'Settings for redis-lock-exporter --config FILE.',
    search
      ? `Read ${read(search)} keys of ${where}, and watched for ${Math.round(search.tookMs / 1000)} s.`
      : `The locks that a running exporter knows in ${where}. Its other settings, such as listeners, are not here.`,
    ...gaps.map((gap) => GAPS[gap]),
    ...(unread.length > 0
      ? [`Not read, but with keys: ${databasesText(unread)}. That needs +select, or the number in the URL.`]
      : []),
    hasLocks
      ? 'Every resource that is named here can page. Move keys that are no locks to a list named ignore.'
      : 'No lock was found so far. With these settings the exporter finds them when the application uses them.',
  ];
}

/** Keeps the setting that is in force, so that the file never reveals more than the user has chosen. */
function revealLine({ revealKeys, showsSecrets }: Settings): string {
  return revealKeys ? `reveal-keys: ${showsSecrets || MASKED}` : `# reveal-keys: ${MASKED}`;
}

function addressLines(settings: Settings): string[] {
  const { redisUrl, redisPassword, redisPasswordFile } = settings;
  const hasSecret = redisPasswordFile === undefined && (redisPassword ?? redisUrl.password) !== undefined;
  const url = writeRedisTarget({ ...redisUrl, password: undefined });
  const hint = `# The password is not written here. Set ${OPTIONS.redisPassword.env[0]}, or add redis-password-file.`;
  return [
    ...(hasSecret ? [hint] : []),
    `redis-url: ${scalar(settings.isDatabaseNamed ? url : withoutDatabase(url))}`,
    ...LOGIN_OPTIONS.flatMap((option) => {
      const value = settings[option];
      return value?.length ? [`${OPTIONS[option].flag?.slice(2)}: ${scalar(String(value))}`] : [];
    }),
  ];
}

function evictionLines({ evictionPolicy }: Discovery): string[] {
  if (evictionPolicy === undefined) return [];
  return [
    `Warning: with maxmemory-policy ${evictionPolicy}, Redis evicts held locks when its memory is full.`,
    CAUSES.eviction.fix,
  ];
}

function databasesText(numbers: readonly number[]): string {
  return `${numbers.length === 1 ? 'database' : 'databases'} ${numbers.toSorted((a, b) => a - b).join(', ')}`;
}

function storeLines(stores: Discovery['databases'], { store }: Settings): string[] {
  return [
    'stores:',
    ...stores.flatMap(({ db, plan }, at) => [
      `  - store: ${scalar(at === 0 ? store : storeOfDatabase(db))}`,
      ...[`database: ${db}`, ...planLines(plan)].map((line) => `    ${line}`),
    ]),
  ];
}

function unusedLines({ db, plan }: Discovery['databases'][number]): string[] {
  const guesses = guessLines(plan.guesses);
  if (guesses.length === 0) return [];
  return [
    comment(`Database ${db} has no certain locks. For these guesses it needs an entry in stores:`),
    ...guesses,
  ];
}

function planLines(plan: Plan): string[] {
  const { locks, selection, rules, resources, policies = new Map(), team, teams = new Map() } = plan;
  const discovered = resources.filter(({ name }) => !policies.has(name));
  const libraries = selection.locksOf.map((id) => {
    const found = locks.filter(({ library }) => library?.id === id);
    const isGuess = found.every(({ family }) => family.library === undefined);
    const title = `${found[0]?.library?.title}${isGuess ? ', guessed from the tokens' : ''}`;
    return item(id, found.length > 0 ? `${title}: ${keysText(found)}` : '');
  });
  const patterns = selection.keyPatterns.map((pattern) => {
    const lock = locks.find(({ patterns: [first] }) => first === pattern);
    return item(pattern, lock ? `${keysText([lock])}: ${lock.reason}` : '');
  });
  const guesses = guessLines(plan.guesses);
  const { keyPrefixes } = selection;
  return [
    ...(team === undefined ? [] : [`team: ${scalar(team)}`]),
    ...listLines('key-prefix', keyPrefixes.join() === DEFAULT_KEY_PREFIX ? [] : keyPrefixes),
    ...section('locks-of', libraries),
    ...section('key-pattern', patterns),
    ...(guesses.length > 0 && patterns.length === 0 ? [comment('key-pattern:')] : []),
    ...(guesses.length > 0 ? ['  # Guesses. Remove the first # of those that are locks:', ...guesses] : []),
    ...(plan.hasHiddenKeys ? [HIDDEN_REMARK] : []),
    ...unwatchedLines(plan),
    ...listLines(
      'resource-rule',
      rules.map(({ pattern, name }) => `${pattern}=${name}`),
    ),
    ...section('resources', [
      ...writeResources(policies, teams)
        .filter(([name]) => !discovered.some((resource) => resource.name === name))
        .map(([name, text]) => `  ${scalar(name)}: ${text}`),
      ...discovered.map((resource) => policyLine(resource, teams.get(resource.name))),
    ]),
  ];
}

function guessLines(guesses: readonly LockCandidate[]): string[] {
  const stuck = guesses.filter(({ family }) => isStuck(family));
  const others = guesses.filter(({ family }) => !isStuck(family));
  const shown = [...stuck.slice(0, MAX_STUCK), ...others.slice(0, MAX_GUESSES)];
  const lines = shown.map(
    (guess) => `  # - ${scalar(guess.family.shape)} # ${keysText([guess])}: ${guess.reason}`,
  );
  return shown.length < guesses.length ? [...lines, `  # and ${guesses.length - shown.length} more`] : lines;
}

function unwatchedLines({ selection }: Plan): string[] {
  // Do not warn about a pattern that begins with `*` and so has an empty prefix. The running exporter learns the
  // prefixes of its keys, and subscribes to their changes then.
  const unwatched = choosePrefixes(selectedPatterns(selection)).unwatched.filter(Boolean);
  if (unwatched.length === 0) return [];
  const patterns = unwatched.map((prefix) => JSON.stringify(`${Buffer.from(prefix, 'latin1')}*`));
  return [
    `Only scanned, so that most expiries are missed: ${patterns.join(' ')}`,
    `${MAX_PREFIXES} key prefixes get change notifications. Put those that matter most first in key-pattern, or set watch-all-keys.`,
  ].map(comment);
}

function policyLine(
  { name, kind, locks, isOfLibrary, mayBeData }: Resource,
  team: string | undefined,
): string {
  const paging = kind === 'unknown' && isOfLibrary ? ', page-on: overruns' : '';
  const owner = team === undefined ? '' : `, team: ${JSON.stringify(team)}`;
  if (mayBeData)
    return `  ${scalar(name)}: { kind: ${kind}, page: false${paging}${owner} } # deleted as data is too: remove page: false if these are locks`;
  return `  ${scalar(name)}: { kind: ${kind}${paging}${owner} } # ${kind === 'mutex' ? mutexRemark(locks) : KIND_REMARKS[kind]}`;
}

/**
 * Comment for the settings file: how the exporter can detect, for this library, a holder that works on after its lock
 * has expired. Only the running exporter knows whether that works on this Redis.
 */
function mutexRemark(locks: readonly LockCandidate[]): string {
  if (locks.every(isOwn)) return 'its client reports lost locks';
  const signs = (['token', 'process', 'connections'] as const)
    .filter((sign) => locks.every(({ library }) => lateHolderSigns(library)[sign]))
    .map((sign) => SIGN_TEXTS[sign]);
  return signs.length > 0
    ? `a late holder can show by ${new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(signs)}; other expiries open a ticket`
    : 'a late holder looks like a dead one: only repeated expiries open a ticket';
}

function rightsLines(stores: Discovery['databases'], { redisUrl, isDatabaseNamed }: Settings): string[] {
  const patterns = stores.flatMap(({ plan }) => selectedPatterns(plan.selection));
  const purposes: Purpose[] = ['scan', 'script', 'watch', 'connections'];
  if (redisUrl.address.kind === 'cluster') purposes.push('cluster');
  else if (!isDatabaseNamed || stores.some(({ db }) => db > 0)) purposes.push('database');
  return [
    'The least ACL permissions in Redis for the locks above:',
    aclLine(purposes, patterns),
    `To let it find further locks, add: ${DISCOVER_RIGHTS}`,
  ].map(comment);
}

function listLines(name: string, values: readonly string[]): string[] {
  return section(
    name,
    values.map((value) => item(value, '')),
  );
}

function section(name: string, lines: readonly string[]): string[] {
  return lines.length > 0 ? [`${name}:`, ...lines] : [];
}

function item(value: string, remark: string): string {
  return `  - ${scalar(value)}${remark && ` # ${remark}`}`;
}

function comment(text: string): string {
  return `# ${text}`;
}

/** Formats text as a one-line YAML scalar, quoted where needed. */
function scalar(text: string): string {
  const plain = stringify(text, { lineWidth: 0 }).trimEnd();
  return plain === text && /^[\w:./*-]+$/.test(text) ? text : JSON.stringify(text);
}

export function keysText(found: readonly LockCandidate[]): string {
  const keys = found.reduce((sum, { family }) => sum + family.keys.length, 0);
  if (found.some(({ family }) => family.hasMore)) return `over ${keys} keys`;
  return `${keys} ${keys === 1 ? 'key' : 'keys'}`;
}
