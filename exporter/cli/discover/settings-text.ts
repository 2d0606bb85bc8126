import { stringify } from 'yaml';
import { CAUSES } from '../../findings/causes.js';
import { selectedPatterns } from '../../libraries/selection.js';
import { aclLine, type Purpose } from '../../redis/rights.js';
import { choosePrefixes, MAX_PREFIXES } from '../../sources/watch/watched-prefixes.js';
import type { Discovery, Gap } from './discovery.js';
import { type Found, isStuck, type Plan } from './plan.js';
import type { Resource } from './resources.js';

/** The Redis that was searched. */
interface Target {
  /** Without a password. */
  readonly address: string;
  /** Name for the database of the URL. */
  readonly store: string;
  readonly isCluster: boolean;
}

/** Further guesses are only counted, except keys that may be stuck. */
const MAX_GUESSES = 20;
const MAX_STUCK = 200;

const SHORT_LOCKS = 'so short locks may have been missed.';
const GAPS: Readonly<Record<Gap, string>> = {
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
  unknown: 'never seen released: is it always lost (set kind: mutex), or meant to expire (set kind: cron)?',
};

const MUTEX_REMARKS: Readonly<Record<Resource['overruns'], string>> = {
  reported: 'its client reports lost locks',
  seen: 'pages when a holder outlives its lock; other expiries open a ticket',
  inferred: 'pages when it expires and no client of Redis has gone away; other expiries open a ticket',
  traced:
    'a late holder looks like a dead one: only repeated expiries open a ticket, unless you add --trace after-expiry',
  hidden: 'a late holder looks like a dead one: only repeated expiries open a ticket',
};

const CONNECTIONS = [
  '# Tells a late holder from a dead one by the connections of Redis.',
  '# Remove it behind a proxy that shares its connections among applications: a deploy could page there.',
  'watch-connections: true',
];

const REVEAL_OFFER = [
  'The web UI, the API and findings show digests of keys and holders. With the next line they show them in full,',
  'to everybody who can reach the local listener (--local-listen). Metrics and logs never show them.',
  'reveal-keys: true',
];

/** Formats the result as a file for `--config`. Key names appear only as shapes, which have no control characters. */
export function settingsText(discovery: Discovery, target: Target): string {
  const stores = discovery.databases.filter(({ plan }, at) => at === 0 || plan.locks.length > 0);
  const unused = discovery.databases.filter((database) => !stores.includes(database));
  const sections = [
    summaryOf(discovery, target).map(comment),
    evictionLines(discovery).map(comment),
    REVEAL_OFFER.map(comment),
    CONNECTIONS,
    stores.length > 1 ? storeLines(stores, target) : stores.flatMap(({ plan }) => planLines(plan)),
    ...unused.map(unusedLines),
    rightsLines(stores, target),
  ];
  const texts = sections.filter((lines) => lines.length > 0).map((lines) => lines.join('\n'));
  return `${texts.join('\n\n')}\n`;
}

function summaryOf(
  { keys, total, gaps, tookMs, databases, unread }: Discovery,
  { address }: Target,
): string[] {
  const part = gaps.includes('cut') ? `${keys}${total > 0 ? ` of about ${total}` : ''}` : `all ${keys}`;
  const numbers = databases.map(({ db }) => db);
  const hasLocks = databases.some(({ plan }) => plan.locks.length > 0);
  return [
    'Settings for redis-lock-exporter --config FILE.',
    `Read ${part} keys of ${address}, ${databasesText(numbers)}, and watched for ${Math.round(tookMs / 1000)} s.`,
    ...gaps.map((gap) => GAPS[gap]),
    ...(unread.length > 0
      ? [`Not read, but with keys: ${databasesText(unread)}. That needs +select, or the number in the URL.`]
      : []),
    ...(hasLocks
      ? []
      : [
          'No lock was found, so only keys that begin with lock: are watched. Run this while the application is busy.',
        ]),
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

function storeLines(stores: Discovery['databases'], { store }: Target): string[] {
  return [
    'stores:',
    ...stores.flatMap(({ db, plan }, at) => [
      `  - store: ${scalar(at === 0 ? store : `db${db}`)}`,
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
  const { locks, selection, rules, resources } = plan;
  const libraries = selection.locksOf.map((id) => {
    const found = locks.filter(({ library }) => library?.id === id);
    const isGuess = found.every(({ family }) => family.library === undefined);
    const title = `${found[0]?.library?.title}${isGuess ? ', guessed from the tokens' : ''}`;
    return item(id, `${title}: ${keysText(found)}`);
  });
  const patterns = locks.flatMap((lock) =>
    lock.patterns.map((pattern, at) => item(pattern, at === 0 ? `${keysText([lock])}: ${lock.reason}` : '')),
  );
  const guesses = guessLines(plan.guesses);
  return [
    ...section('locks-of', libraries),
    ...section('key-pattern', patterns),
    ...(guesses.length > 0 && patterns.length === 0 ? [comment('key-pattern:')] : []),
    ...(guesses.length > 0 ? ['  # Guesses. Remove the first # of those that are locks:', ...guesses] : []),
    ...unwatchedLines(plan),
    ...section(
      'resource-rule',
      rules.map(({ pattern, name }) => item(`${pattern}=${name}`, '')),
    ),
    ...section('resources', resources.map(policyLine)),
  ];
}

function guessLines(guesses: readonly Found[]): string[] {
  const stuck = guesses.filter(({ family }) => isStuck(family));
  const others = guesses.filter(({ family }) => !isStuck(family));
  const shown = [...stuck.slice(0, MAX_STUCK), ...others.slice(0, MAX_GUESSES)];
  const lines = shown.map(
    (guess) => `  # - ${scalar(guess.family.shape)} # ${keysText([guess])}: ${guess.reason}`,
  );
  return shown.length < guesses.length ? [...lines, `  # and ${guesses.length - shown.length} more`] : lines;
}

function unwatchedLines({ selection }: Plan): string[] {
  // The exporter learns the prefixes of a pattern that begins with `*`.
  const unwatched = choosePrefixes(selectedPatterns(selection)).unwatched.filter(Boolean);
  if (unwatched.length === 0) return [];
  const patterns = unwatched.map((prefix) => JSON.stringify(`${Buffer.from(prefix, 'latin1')}*`));
  return [
    `Only swept, so that most expiries are missed: ${patterns.join(' ')}`,
    `${MAX_PREFIXES} key prefixes are watched. Put those that matter most first in key-pattern, or set watch-all-keys.`,
  ].map(comment);
}

function policyLine({ name, kind, overruns, isOfLibrary }: Resource): string {
  const opensTickets = kind === 'mutex' ? overruns !== 'reported' : kind === 'unknown' && isOfLibrary;
  const paging = opensTickets ? ', page-on: overruns' : '';
  return `  ${scalar(name)}: { kind: ${kind}${paging} } # ${kind === 'mutex' ? MUTEX_REMARKS[overruns] : KIND_REMARKS[kind]}`;
}

function rightsLines(stores: Discovery['databases'], { isCluster }: Target): string[] {
  const patterns = stores.flatMap(({ plan }) => selectedPatterns(plan.selection));
  const purposes: Purpose[] = ['scan', 'script', 'watch', 'connections'];
  if (isCluster) purposes.push('cluster');
  if (stores.some(({ db }) => db > 0)) purposes.push('database');
  return ['The least rights in Redis for these settings:', aclLine(purposes, patterns)].map(comment);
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

/** Text on one line, quoted where YAML needs it. */
function scalar(text: string): string {
  const plain = stringify(text, { lineWidth: 0 }).trimEnd();
  return plain === text && /^[\w:./*-]+$/.test(text) ? text : JSON.stringify(text);
}

function keysText(found: readonly Found[]): string {
  const keys = found.reduce((sum, { family }) => sum + family.keys.length, 0);
  if (found.some(({ family }) => family.hasMore)) return `over ${keys} keys`;
  return `${keys} ${keys === 1 ? 'key' : 'keys'}`;
}
