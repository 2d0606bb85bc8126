import { RedisLockError } from '../../contract/errors.js';
import { type ListenAddress, writeListenAddress } from '../../contract/listen-address.js';
import { DEFAULT_KEY_PREFIX, parseResourceRule, type ResourceRule } from '../../contract/resource.js';
import { storeSchema } from '../../contract/wire/batch.js';
import { DEFAULT_INGEST_ADDRESS, DEFAULT_STORE } from '../../contract/wire/constants.js';
import { LIBRARIES } from '../libraries/all.js';
import { MAX_INNER_STARS } from '../libraries/patterns.js';
import { TRACE_MODES } from '../model/events.js';
import { LOG_LEVELS } from '../model/log.js';
import { readListenAddress, readTcpAddress } from './listen-address.js';
import { REDIS_URL_FORMS, readRedisUrl, readServerName, writeRedisTarget } from './redis-url.js';
import { TEAM } from './teams.js';
import {
  BYTES_PER_SECOND,
  CRON,
  choice,
  count,
  duration,
  FOLDER,
  InvalidValue,
  MASK,
  NO_VALUE,
  path,
  percentage,
  Secret,
  SWITCH,
  TRACE_LINK,
  text,
  type ValueType,
  type Warn,
} from './values.js';

/**
 * How many values an option has:
 * - `one`: always one, because it has a default.
 * - `optional`: one or none.
 * - `many`: any number, from a repeated flag or a list in the file. In every source, commas also separate values.
 */
export type Count = 'one' | 'optional' | 'many';

/** Definition of a flag, of the exporter or of a command. Parsing, checks and help come from it. */
export interface FlagSpec<T = unknown, C extends Count = Count> {
  /**
   * `--name`; the key in the settings file is the same without its dashes. Null for a secret, because every process
   * can read the command line, and settings files get copied.
   */
  readonly flag: `--${string}` | null;
  readonly type: ValueType<T>;
  readonly count: C;
  /** The default value, written as on the command line. */
  readonly default?: string;
  readonly description: string;
}

/** The parsed value of a flag. */
export type FlagValue<Spec> =
  Spec extends FlagSpec<infer T, infer C>
    ? { one: T; optional: T | undefined; many: readonly T[] }[C]
    : never;

/** One row of the option table. Flags, variables, keys of the settings file, help and reference pages come from here. */
export interface OptionSpec<T = unknown, C extends Count = Count> extends FlagSpec<T, C> {
  /** Environment variables; the first that is set wins. An empty variable counts as not set. */
  readonly env: readonly string[];
}

type Row<C extends Count> = Pick<OptionSpec, 'default' | 'description'> &
  Partial<Pick<OptionSpec<unknown, C>, 'count' | 'env'>>;

/** Defines an option. By default it has one value, and its variable is `REDIS_LOCK_` + the flag in capitals. */
export function option<T, C extends Count = 'one'>(
  flag: OptionSpec['flag'],
  type: ValueType<T>,
  row: Row<C>,
): OptionSpec<T, C> {
  const env = flag === null ? [] : [`REDIS_LOCK_${flag.slice(2).replace(/[-.]/g, '_').toUpperCase()}`];
  return { flag, env, type, count: 'one' as C, ...row };
}

const REDIS_URL = {
  form: 'url',
  range: REDIS_URL_FORMS,
  read: readRedisUrl,
  write: writeRedisTarget,
  isSecret: true,
} as const;

const PASSWORD: ValueType<Secret> = {
  form: 'password',
  range: 'the password as it is, not encoded',
  read: (password) => new Secret(password),
  write: () => MASK,
  isSecret: true,
};

const SERVER_NAME: ValueType<string> = {
  form: 'text',
  range: 'host name or IP address, without a port',
  read: readServerName,
  write: String,
  // Hidden in messages, because the user may have passed a whole URL with a password.
  isSecret: true,
};

const RESOURCES: ValueType<string> = {
  form: 'text',
  range: 'all, or the name of a resource, in which * stands for any text',
  read: (name) => {
    if (/^(true|false|yes|no|on|off|)$/i.test(name)) throw new InvalidValue(`must be ${RESOURCES.range}`);
    return name.toLowerCase() === 'all' ? '*' : name;
  },
  write: (name) => (name === '*' ? 'all' : name),
};

const STORE = text(64, '1 to 64 of A-Z a-z 0-9 _ . -');

export const REDIS_OPTIONS = {
  redisUrl: option('--redis-url', REDIS_URL, {
    env: ['REDIS_LOCK_REDIS_URL', 'REDIS_URL'],
    default: 'redis://127.0.0.1:6379',
    description:
      'The Redis to sample: one server, the master that the Sentinels name, or a cluster. User and password in it ' +
      'are percent-encoded; they are those of the servers, not of the Sentinels. Parameters after "?" are those of ' +
      'client libraries: db and ssl=true count, others are ignored with a warning.',
  }),
  redisUser: option('--redis-user', text(512, 'name of a Redis ACL user'), {
    count: 'optional',
    description:
      'User to log in as. Wins over the user of --redis-url. Without a password it logs in with an empty one, ' +
      'which is right for a user with nopass.',
  }),
  redisPassword: option(null, PASSWORD, {
    env: ['REDIS_LOCK_REDIS_PASSWORD'],
    count: 'optional',
    description:
      'Password of Redis. Wins over the password of --redis-url; --redis-password-file wins over it.',
  }),
  redisPasswordFile: option('--redis-password-file', path(), {
    count: 'optional',
    description:
      'File that holds the password of Redis and nothing else; one line end after it is dropped. Read again at ' +
      'each reconnect, so that a changed password needs no restart.',
  }),
  redisSentinelPasswordFile: option('--redis-sentinel-password-file', path(), {
    count: 'optional',
    description:
      'File that holds the password of the Sentinels themselves, where they want one. Read again at each reconnect.',
  }),
  redisCa: option('--redis-ca', path('path of a PEM file'), {
    count: 'optional',
    description:
      'Certificates to trust for rediss:// instead of the usual ones. A server’s own certificate in it is pinned: ' +
      'it is accepted under any name. Read again at each reconnect, as are --redis-cert and --redis-key.',
  }),
  redisServerNames: option('--redis-server-name', SERVER_NAME, {
    count: 'many',
    description:
      'Name that the certificate of Redis is for, if that is not the host in --redis-url or the one that Sentinels ' +
      'or a cluster announce. Of several names, each certificate needs one. The first is sent as SNI.',
  }),
  redisCert: option('--redis-cert', path('path of a PEM file'), {
    count: 'optional',
    description:
      'Client certificate for rediss://, with --redis-key. Redis asks for one by default when TLS is on.',
  }),
  redisKey: option('--redis-key', path('path of a PEM file, not encrypted'), {
    count: 'optional',
    description: 'Private key of --redis-cert.',
  }),
  store: option(
    '--store',
    { ...STORE, read: readStore },
    {
      default: DEFAULT_STORE,
      description:
        'Name of this Redis (deployment and database): the label store, and part of every lock id. It must be the ' +
        'same as in the lock clients. Given to a command, it chooses one of several stores.',
    },
  ),
  team: option('--team', TEAM, {
    count: 'optional',
    description:
      'The label team of the alerts about this store, and about its resources that have no team in their policy.',
  }),
};

function readStore(store: string): string {
  if (!storeSchema.safeParse(store).success) throw new InvalidValue(`must be ${STORE.range}`);
  return store;
}

/**
 * TLS and login options for CLI commands that query an exporter with `--web.config.file`. The exporter ignores them.
 */
export const COMMAND_OPTIONS = {
  caFile: option('--ca-file', path(), {
    count: 'optional',
    description: 'For commands: PEM file with the authority that signed the certificate of the exporter.',
  }),
  clientCertFile: option('--client-cert-file', path(), {
    count: 'optional',
    description: 'For commands: PEM file with the certificate to show to the exporter.',
  }),
  clientKeyFile: option('--client-key-file', path(), {
    count: 'optional',
    description: 'For commands: PEM file with the private key of --client-cert-file.',
  }),
  webUser: option('--web-user', text(256, 'user name'), {
    count: 'optional',
    description: 'For commands: the user of --web.config.file to log in as.',
  }),
  webPassword: option(null, PASSWORD, {
    env: ['REDIS_LOCK_WEB_PASSWORD'],
    count: 'optional',
    description: 'For commands: password of --web-user; --web-password-file wins over it.',
  }),
  webPasswordFile: option('--web-password-file', path(), {
    count: 'optional',
    description: 'For commands: file that holds the password of --web-user and nothing else.',
  }),
};

const TCP_ADDRESS: ValueType<ListenAddress & { kind: 'tcp' }> = {
  form: 'address',
  range: 'host:port or [IPv6]:port',
  read: readTcpAddress,
  write: writeListenAddress,
};

const ADDRESS: ValueType<ListenAddress> = {
  ...TCP_ADDRESS,
  range: 'host:port, [IPv6]:port or unix:/path',
  read: readListenAddress,
};

export const LISTENER_OPTIONS = {
  metricsListen: option('--metrics-listen', TCP_ADDRESS, {
    default: '0.0.0.0:9722',
    description: 'Where Prometheus finds /metrics, /-/healthy and /-/ready, and nothing else.',
  }),
  localListen: option('--local-listen', ADDRESS, {
    default: DEFAULT_INGEST_ADDRESS,
    description:
      'Where lock clients post events, and people find the web UI (/) and the HTTP API (/api/v1/). An address that other machines can ' +
      'reach needs --token-file, or users in --web.config.file.',
  }),
  maxConnections: option('--max-connections', count(10, 100_000), {
    default: '10000',
    description:
      'Maximum open connections of each listener. Each lock client keeps one. Further ones are closed at once and counted.',
  }),
  tokenFile: option('--token-file', path(), {
    count: 'optional',
    description:
      'File with bearer tokens, one a line: any of them opens the local listener. Read again while running, so ' +
      'that tokens can be changed one after the other. A missing or empty file changes nothing: to revoke a token, ' +
      'write another, or comment it out. # starts a comment, at the beginning of a line or after a space.',
  }),
  webConfigFile: option('--web.config.file', path(), {
    count: 'optional',
    description:
      'YAML file with TLS and users for both listeners, in the format that Prometheus exporters share. It and its ' +
      'certificates are read again when they change. A unix socket stays without TLS.',
  }),
  revealKeys: option('--reveal-keys', SWITCH, {
    default: 'false',
    description:
      'Show keys and holders in full, not as digests, in the web UI, the HTTP API and the commands findings, timeline and hot. Session ids in keys stay masked if only an address turns this on. It puts no key into metrics or logs.',
  }),
  publishHotKeys: option('--publish-hot-keys', RESOURCES, {
    count: 'many',
    description:
      'Put the keys of these resources’ hot locks on /metrics, so that the dashboards and report --prometheus show them. Everybody who can read the metrics can then read these keys. A key appears after three minutes in a row among the ten hottest. Session ids stay masked.',
  }),
};

export const PROCESS_OPTIONS = {
  firstIncrementHoldMs: option('--first-increment-hold', duration(0, 600_000), {
    default: '60s',
    description:
      'How long a new counter is shown as 0 before its first increments, so that increase() sees them. At ' +
      'least two scrape intervals. The calls and releases that only the trace counts are 0 for one scrape, ' +
      'and so is steady traffic with --sample-mode held.',
  }),
  finalScrapeWaitMs: option('--final-scrape-wait', duration(0, 600_000), {
    default: '45s',
    description:
      'How long after SIGTERM an exporter stays up, at most, until its last counts are scraped. It ends as soon as they ' +
      'are, but not before --shutdown-grace. The default is enough for a scrape every 30 s. ' +
      'systemd, Kubernetes or Docker must give it 10 s more to end.',
  }),
  shutdownGraceMs: option('--shutdown-grace', duration(0, 300_000), {
    default: '5s',
    description:
      'How long events are still accepted and metrics served after SIGTERM, to receive the application’s last batch.',
  }),
  traceLink: option('--trace-link', TRACE_LINK, {
    count: 'optional',
    description:
      'Address of one trace in your tracing system, such as https://jaeger.example.com/trace/{traceId}. Findings of lock clients with a tracer link to it. Unrelated to --trace.',
  }),
  stateDir: option('--state-dir', FOLDER, {
    count: 'optional',
    description:
      'Folder in which findings, found locks and open holds are saved, so that they survive a restart. Each exporter needs ' +
      'its own. Keys, holders and open holds are saved only with --reveal-keys, which an address alone turns on.',
  }),
  stateMaxAgeMs: option('--state-max-age', duration(1000, 31_622_400_000), {
    default: '168h',
    description:
      'Findings that are older than this, and found locks that were not in use for as long, are removed from --state-dir.',
  }),
  logLevel: option('--log-level', choice(...LOG_LEVELS), {
    default: 'info',
    description: 'The lowest level of log lines that are written.',
  }),
};

const PREFIX = text(512, '1 to 512 bytes without a comma; literal, no pattern');
const PATTERN = text(512, '1 to 512 bytes without a comma; * is any text');
const RULE: ValueType<ResourceRule> = {
  form: 'rule',
  range: 'PATTERN=NAME',
  read: readRule,
  write: ({ pattern, name }) => `${pattern}=${name}`,
};

export const SAMPLING_OPTIONS = {
  discover: option('--discover', SWITCH, {
    default: 'false',
    description:
      'Find the locks in Redis, at the start and later, and watch them besides those that you selected. They page once their library, ' +
      'the trace or their releases show that they are locks. The user needs permission to read all keys.',
  }),
  ignore: option(
    '--ignore',
    { ...PATTERN, read: readKeyPattern },
    {
      count: 'many',
      description:
        'Keys that match it are never locks, whatever selects or finds them; * stands for any text.',
    },
  ),
  keyPrefixes: option(
    '--key-prefix',
    { ...PREFIX, read: readPrefix },
    {
      count: 'many',
      default: DEFAULT_KEY_PREFIX,
      description: 'Keys that begin with it are locks. Characters such as * and [ stand for themselves.',
    },
  ),
  keyPatterns: option(
    '--key-pattern',
    { ...PATTERN, read: readKeyPattern },
    {
      count: 'many',
      description:
        'Keys that match it are locks too; * stands for any text. Their resource is the text before the first *, so order:* is order. ' +
        'One that begins with * makes scans slower, because Redis then returns every key.',
    },
  ),
  locksOf: option('--locks-of', choice(...LIBRARIES.map(({ id }) => id)), {
    count: 'many',
    description:
      'Libraries whose locks are in this Redis. The exporter finds their keys, if the library names them itself, and leaves out helper keys. ' +
      'docs/reference/libraries.md describes each; --discover finds yours.',
  }),
  resourceRules: option('--resource-rule', RULE, {
    count: 'many',
    description:
      'Keys that match PATTERN belong to the resource NAME, such as bull:<queue>:*:lock=bull-$queue. First match ' +
      'wins. Without one it is the segment after the prefix when another follows (lock:stock:1 is stock). ' +
      'lock:nightly-report is nightly-report when a rule or a policy has that name, else default: a last segment may ' +
      'be an id.',
  }),
  sampleMode: option('--sample-mode', choice('watch', 'sweep', 'held', 'off'), {
    default: 'watch',
    description:
      'watch: scan, and have Redis name each lock key that changes, so that every grant, renewal and expiry is seen. ' +
      'sweep: read all lock keys of Redis by SCAN, and every 5 s those that clients of this exporter hold. ' +
      'held: only the latter, for one exporter beside each application. off: never connect to Redis; only events ' +
      'are seen.',
  }),
  watchLimit: option('--watch-limit', count(1, 100_000), {
    count: 'optional',
    description:
      'With --sample-mode watch: the most changes of lock keys a second, over ten seconds. Beyond it the exporter only scans, and tries again after 20 s. ' +
      'Without it, watching may take a fifth of Redis’s time, and beyond that the busiest resource is only scanned.',
  }),
  watchAllKeys: option('--watch-all-keys', SWITCH, {
    default: 'false',
    description:
      'Have Redis name every key that changes, if a --key-pattern begins with * or there are more than 32 prefixes. ' +
      'The exporter then receives the names of all keys, such as those of sessions, and drops those that are no locks.',
  }),
  watchNotifications: option('--watch-notifications', SWITCH, {
    default: 'false',
    description:
      'Declare that notify-keyspace-events has KA, for a server that refuses both CLIENT TRACKING and CONFIG GET.',
  }),
  watchConnections: option('--watch-connections', SWITCH, {
    default: 'false',
    description:
      'Count an expired lock as lost if no client of Redis has gone away since its grant or last renewal. ' +
      'Needs CLIENT LIST and --sample-mode watch. Leave it off behind a proxy that shares its connections among applications.',
  }),
  sampleFrom: option('--sample-from', choice('master', 'replica'), {
    default: 'master',
    description:
      'replica: scan a replica of each master, with Sentinels and clusters. It lags behind, so a scan may show ' +
      'locks that are gone. Keys that clients hold are still sampled on the master.',
  }),
  sampleSchedule: option('--sample-schedule', CRON, {
    default: '*/15 * * * * *',
    description: 'When to scan.',
  }),
  sampleDuty: option('--sample-duty', percentage(0.01, 100), {
    default: '1%',
    description:
      'The largest share of a Redis server’s time that scans may take; samples of held keys may take as much again, and so may samples of keys whose leases are about to end. ' +
      'A tick of the schedule is skipped while it is spent.',
  }),
  sampleCommands: option('--sample-commands', choice('auto', 'plain'), {
    default: 'auto',
    description:
      'auto: sample by a script, and by plain commands (SCAN, PTTL, TYPE) where the server refuses scripts. plain: ' +
      'always by plain commands, as behind the proxy of Redis Enterprise, which spreads only a plain SCAN over all ' +
      'shards.',
  }),
  sampleMaxKeys: option('--sample-max-keys', count(1000, 2_000_000), {
    default: '250000',
    description:
      'Maximum number of lock keys tracked at a time; a cluster divides them among its masters. Beyond it a sample shows a ' +
      'changing part of them, and redis_lock_sample_incomplete{reason="max_keys"} is 1. Memory grows with the keys: see docs/deploy.md#sizing.',
  }),
};

/**
 * Reads a key prefix. Rejects quotes left by a template, and warns of glob characters, because either would silently
 * match no key.
 */
function readPrefix(prefix: string, warn: Warn): string {
  if (/^["']|["']$/.test(prefix))
    throw new InvalidValue('begins or ends with a quote, which would be part of it: drop the quotes');
  if (/[*?[\]]/.test(prefix))
    warn(
      'is literal: characters such as * stand for themselves. Where a pattern is meant, use --key-pattern',
    );
  return PREFIX.read(prefix, warn);
}

/**
 * Reads a key pattern. Limits the number of `*`, because many make matching long keys slow. Rejects a pattern of only
 * `*`, which would make every key a lock.
 */
function readKeyPattern(pattern: string, warn: Warn): string {
  const texts = PATTERN.read(pattern, warn).split(/\*+/);
  if (texts.every((part) => part === '')) throw new InvalidValue('must have more than *');
  if (texts.length - 2 > MAX_INNER_STARS)
    throw new InvalidValue(`must have at most ${MAX_INNER_STARS + 1} *`);
  return pattern;
}

function readRule(rule: string): ResourceRule {
  try {
    return parseResourceRule(rule);
  } catch (error) {
    if (error instanceof RedisLockError) throw new InvalidValue(`is no rule: ${error.message}`);
    throw error;
  }
}

const MODE = choice(...TRACE_MODES, 'auto');
/** Accepts `false` for `off`, because Helm and Ansible read a bare `off` as a boolean, and pass it on as `false`. */
const readMode: typeof MODE.read = (text, warn) => MODE.read(/^false$/i.test(text) ? 'off' : text, warn);

export const TRACE_OPTIONS = {
  trace: option(
    '--trace',
    { ...MODE, read: readMode },
    {
      default: 'off',
      description:
        'Read the commands of your applications with MONITOR, which sends every value to the exporter and costs Redis CPU time: see docs/security.md. ' +
        'auto: always where that adds at most 5% of a core, after-expiry within the same budget elsewhere, and off near Redis’s limits. ' +
        'after-expiry: only from the end of a lease until its holder shows up, to find lost locks and late releases. ' +
        'always: all the time, to count failed calls and waits too.',
    },
  ),
  traceAcceptRisk: option('--trace-accept-risk', SWITCH, {
    default: 'false',
    description:
      'Trace a server that does not end MONITOR by itself, and shows no limit on a client’s output buffer. If the exporter then freezes, ' +
      'the stream fills Redis’s memory, and Redis may evict locks or refuse writes.',
  }),
  traceBudgetBytesPerS: option('--trace-budget', BYTES_PER_SECOND, {
    default: '1MB',
    description:
      'The most bytes a second that MONITOR may send from one server. Beyond it the stream is closed, and tried again later. ' +
      'auto keeps to it only if you set it, and then traces all the time only below half of it.',
  }),
  traceWindowMs: option('--trace-window', duration(1000, 3_600_000), {
    default: '150s',
    description:
      'How long a window waits for the holder of an expired lock. A trace that runs all the time still recognises a token for an hour.',
  }),
  traceShare: option('--trace-share', percentage(0.1, 100), {
    default: '10%',
    description:
      'The largest share of the time for which windows keep MONITOR open on a server. Unused time is saved for an hour, and half of it is kept for the first 30 s after each expiry. auto keeps to it only if you set it.',
  }),
};

/**
 * The option table. The name of a row is the name of the value in {@link Settings}; its unit, where it has one, is in
 * the name.
 */
export const OPTIONS = {
  ...REDIS_OPTIONS,
  ...SAMPLING_OPTIONS,
  ...TRACE_OPTIONS,
  ...LISTENER_OPTIONS,
  ...PROCESS_OPTIONS,
  ...COMMAND_OPTIONS,
};

/** Flags that are not settings: the settings file, and actions that replace serving. */
export const ACTIONS = {
  config: option('--config', path(), {
    count: 'optional',
    description:
      'YAML file with settings; its keys are the flags without their dashes. Its list "stores" names several Redis servers or databases. SIGHUP reads it again.',
  }),
  checkConfig: action(
    '--check-config',
    'Check the configuration, report every fault, and exit: status 0 when there is none, else 2.',
  ),
  printConfig: action(
    '--print-config',
    'Print the effective settings and where each comes from, secrets masked, and exit.',
  ),
  version: action('--version', 'Print the version and exit.'),
  help: action('--help', 'Print this text and exit.'),
};

function action(flag: `--${string}`, description: string) {
  return option(flag, NO_VALUE, { count: 'optional', env: [], description });
}

export type OptionName = keyof typeof OPTIONS;
type ActionName = keyof typeof ACTIONS;

export const OPTION_ROWS = Object.entries(OPTIONS) as [OptionName, OptionSpec][];
/** Options that concern one Redis, so that an entry of `stores:` may have them. The others concern the process. */
export const STORE_OPTIONS: ReadonlySet<OptionName> = new Set([
  ...(Object.keys({ ...REDIS_OPTIONS, ...SAMPLING_OPTIONS, ...TRACE_OPTIONS }) as OptionName[]),
  'revealKeys',
  'publishHotKeys',
]);
/** Rows of both the options and the actions. */
export const ALL_ROWS = Object.entries({ ...OPTIONS, ...ACTIONS }) as [OptionName | ActionName, OptionSpec][];

/** Keys of the settings file that are not options. */
export const STORES_KEY = 'stores';
export const DATABASE_KEY = 'database';
