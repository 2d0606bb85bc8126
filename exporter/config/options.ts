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
  SWITCH_OR_MASKED,
  SWITCH_OR_TICKET,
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
      'The Redis to monitor: a server, a Sentinel group or a cluster. Percent-encode user and password; ' +
      'they are not sent to Sentinels. Parameters other than db and ssl=true are ignored with a warning.',
  }),
  redisUser: option('--redis-user', text(512, 'name of a Redis ACL user'), {
    count: 'optional',
    description:
      'The Redis user, which overrides the one in --redis-url. A user with nopass needs no password.',
  }),
  redisPassword: option(null, PASSWORD, {
    env: ['REDIS_LOCK_REDIS_PASSWORD'],
    count: 'optional',
    description:
      'The Redis password. It overrides the one in --redis-url, and --redis-password-file overrides both.',
  }),
  redisPasswordFile: option('--redis-password-file', path(), {
    count: 'optional',
    description:
      'File with only the Redis password; one final newline is ignored. Changing the file needs no restart.',
  }),
  redisSentinelPasswordFile: option('--redis-sentinel-password-file', path(), {
    count: 'optional',
    description: 'File with the password of the Sentinels. It is read again at each reconnect.',
  }),
  redisCa: option('--redis-ca', path('path of a PEM file'), {
    count: 'optional',
    description:
      'Certificates to trust for rediss://, instead of the public authorities. If the file has a server’s ' +
      'own certificate, that certificate is accepted under any name. All TLS files are read again at each ' +
      'reconnect.',
  }),
  redisServerNames: option('--redis-server-name', SERVER_NAME, {
    count: 'many',
    description:
      'The name to expect in Redis’s certificate, if it differs from the server’s host. With several names, ' +
      'a certificate must have one of them. The first is sent as SNI.',
  }),
  redisCert: option('--redis-cert', path('path of a PEM file'), {
    count: 'optional',
    description: 'Client certificate for rediss://, which Redis requires by default. It needs --redis-key.',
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
        'Name of this Redis database, used as the label store and in every lock id. Lock clients must use the ' +
        'same name. For a command, it selects one of several stores.',
    },
  ),
  team: option('--team', TEAM, {
    count: 'optional',
    description: 'The label team of this store’s alerts, unless a resource’s policy names another team.',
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
    description: 'For commands: PEM file of the authority that signed the exporter’s certificate.',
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
    description: 'For commands: password of --web-user; --web-password-file overrides it.',
  }),
  webPasswordFile: option('--web-password-file', path(), {
    count: 'optional',
    description: 'For commands: file with only the password of --web-user.',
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
    description: 'The address that serves only /metrics, /-/healthy and /-/ready.',
  }),
  localListen: option('--local-listen', ADDRESS, {
    default: DEFAULT_INGEST_ADDRESS,
    description:
      'The address for lock clients’ events, the web UI (/) and the HTTP API (/api/v1/). If other machines ' +
      'can reach it, you need --token-file or users in --web.config.file.',
  }),
  maxConnections: option('--max-connections', count(10, 100_000), {
    default: '10000',
    description:
      'Maximum open connections of each port or socket. Each lock client keeps one open. Further ' +
      'connections are closed and counted.',
  }),
  tokenFile: option('--token-file', path(), {
    count: 'optional',
    description:
      'File with the bearer tokens for --local-listen, one on each line. Changes need no restart. If the ' +
      'file becomes missing or empty, the old tokens stay valid, so revoke a token by replacing it or ' +
      'commenting it out. # starts a comment at the beginning of a line or after a space.',
  }),
  webConfigFile: option('--web.config.file', path(), {
    count: 'optional',
    description:
      'YAML file with TLS settings and users for both ports, in the format that Prometheus exporters share. ' +
      'The file and its certificates are reloaded when they change.',
  }),
  revealKeys: option('--reveal-keys', SWITCH_OR_MASKED, {
    default: 'false',
    description:
      'Show keys and holders instead of their hashes in the web UI, the HTTP API and the commands findings, ' +
      'timeline and hot, but not in metrics or logs. With the value masked, which the ADDRESS shortcut sets, ' +
      'session ids and tokens in keys are masked everywhere. Commands that read Redis also mask them unless this is true.',
  }),
  publishHotKeys: option('--publish-hot-keys', RESOURCES, {
    count: 'many',
    description:
      'Put the keys of these resources’ hot locks on /metrics, for the dashboards and report --prometheus. ' +
      'Everybody who can read the metrics can then read these keys. A key appears after three minutes in a ' +
      'row among the ten hottest. Session ids and tokens stay masked.',
  }),
};

export const PROCESS_OPTIONS = {
  firstIncrementHoldMs: option('--first-increment-hold', duration(0, 600_000), {
    default: '60s',
    description:
      'How long a new counter shows 0, so that increase() sees its first increments. Use at least two ' +
      'scrape intervals. Calls and releases that only the trace counts show 0 for just one scrape, as does ' +
      'steady traffic with --sample-mode held.',
  }),
  finalScrapeWaitMs: option('--final-scrape-wait', duration(0, 600_000), {
    default: '45s',
    description:
      'How long after SIGTERM the exporter waits, at most, for its last counts to be scraped. The default ' +
      'is enough for a scrape every 30 s. Let systemd, Kubernetes or Docker wait 10 s longer.',
  }),
  shutdownGraceMs: option('--shutdown-grace', duration(0, 300_000), {
    default: '5s',
    description:
      'The minimum time for which the exporter keeps working after SIGTERM, to receive the application’s ' +
      'last events.',
  }),
  traceLink: option('--trace-link', TRACE_LINK, {
    count: 'optional',
    description:
      'URL template of your tracing system, such as https://jaeger.example.com/trace/{traceId}. If a lock ' +
      'client has a tracer, its findings link there. Unrelated to --trace.',
  }),
  stateDir: option('--state-dir', FOLDER, {
    count: 'optional',
    description:
      'Folder that keeps findings and discovered locks across restarts. Each exporter needs its own. Keys, ' +
      'holders and held locks are saved only with --reveal-keys, which the ADDRESS shortcut can turn on.',
  }),
  stateMaxAgeMs: option('--state-max-age', duration(1000, 31_622_400_000), {
    default: '168h',
    description: 'How long --state-dir keeps findings, and discovered locks that are no longer used.',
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
      'Keep searching Redis for locks, and monitor them besides those that you selected. A discovered key ' +
      'can page once its library, the trace or its releases show that it is a lock. The Redis user must be ' +
      'allowed to read all keys.',
  }),
  ignore: option(
    '--ignore',
    { ...PATTERN, read: readKeyPattern },
    {
      count: 'many',
      description: 'Never treat keys that match this pattern as locks, even if another option selects them.',
    },
  ),
  keyPrefixes: option(
    '--key-prefix',
    { ...PREFIX, read: readPrefix },
    {
      count: 'many',
      default: DEFAULT_KEY_PREFIX,
      description: 'Treat keys with this prefix as locks. Characters such as * and [ are literal.',
    },
  ),
  // A leading `*` makes scans slower, because Redis then returns every key.
  keyPatterns: option(
    '--key-pattern',
    { ...PATTERN, read: readKeyPattern },
    {
      count: 'many',
      description:
        'Also treat keys that match this pattern as locks. Their resource is the text before the first *, ' +
        'such as order for order:*. A leading * makes scans slower.',
    },
  ),
  locksOf: option('--locks-of', choice(...LIBRARIES.map(({ id }) => id)), {
    count: 'many',
    description:
      'The lock libraries that use this Redis. The exporter selects the keys that a library names itself, ' +
      'except its helper keys. See docs/reference/libraries.md, or use --discover.',
  }),
  resourceRules: option('--resource-rule', RULE, {
    count: 'many',
    description:
      'Assign keys that match PATTERN to the resource NAME, as in bull:<queue>:*:lock=bull-$queue. The ' +
      'first matching rule applies. Without a match, lock:stock:1 belongs to stock, and lock:nightly-report ' +
      'belongs to default unless a rule or a policy is named nightly-report.',
  }),
  sampleMode: option('--sample-mode', choice('watch', 'sweep', 'held', 'off'), {
    default: 'watch',
    description:
      'How the exporter reads Redis. held, for sidecars: read only the keys that this exporter’s clients ' +
      'hold, every 5 s. sweep: also scan all lock keys. watch: also get change notifications, to see every ' +
      'grant, renewal and expiry. off: never connect to Redis, and only receive events.',
  }),
  watchLimit: option('--watch-limit', count(1, 100_000), {
    count: 'optional',
    description:
      'Maximum changes of lock keys a second for --sample-mode watch, averaged over ten seconds. Above it, ' +
      'the exporter only scans, and retries after 20 s. Without this option, the exporter stops ' +
      'watching the busiest resource if watching takes over a fifth of Redis’s time.',
  }),
  watchAllKeys: option('--watch-all-keys', SWITCH, {
    default: 'false',
    description:
      'Get change notifications for all keys if a --key-pattern begins with *, or there are more than 32 ' +
      'prefixes. The exporter then also receives the names of other keys, such as sessions, and discards ' +
      'them.',
  }),
  watchNotifications: option('--watch-notifications', SWITCH, {
    default: 'false',
    description:
      'Declare that notify-keyspace-events has KA, for a server that refuses both CLIENT TRACKING and CONFIG GET.',
  }),
  watchConnections: option('--watch-connections', SWITCH_OR_TICKET, {
    default: 'false',
    description:
      'Page for an expired lock if no Redis client has disconnected since the lock’s grant or last renewal. ' +
      'The value ticket, which the ADDRESS shortcut sets, opens a ticket instead, because a proxy can keep a ' +
      'killed holder’s connections open. Needs CLIENT LIST and --sample-mode watch.',
  }),
  sampleFrom: option('--sample-from', choice('master', 'replica'), {
    default: 'master',
    description:
      'With Sentinels or a cluster, replica scans a replica of each master. A lagging replica may show ' +
      'locks that are gone. Keys that lock clients hold are still read on the master.',
  }),
  sampleSchedule: option('--sample-schedule', CRON, {
    default: '*/15 * * * * *',
    description: 'When to scan, as a cron expression.',
  }),
  sampleDuty: option('--sample-duty', percentage(0.01, 100), {
    default: '1%',
    description:
      'Maximum share of a Redis server’s time for scans. A scan that is due is skipped while this budget is ' +
      'spent. Reads of held keys, and reads of keys about to expire, each have another budget of this size.',
  }),
  // `plain` exists because the proxy of Redis Enterprise sends a SCAN to all shards only if it is not inside a script.
  sampleCommands: option('--sample-commands', choice('auto', 'plain'), {
    default: 'auto',
    description:
      'auto: read keys with a script, or with plain commands (SCAN, PTTL, TYPE) if the server refuses ' +
      'scripts. plain: always use plain commands, as the proxy of Redis Enterprise requires.',
  }),
  sampleMaxKeys: option('--sample-max-keys', count(1000, 2_000_000), {
    default: '250000',
    description:
      'Maximum number of lock keys tracked at a time, divided among a cluster’s masters. With more keys, ' +
      'each scan shows a different subset, and redis_lock_sample_incomplete{reason="max_keys"} is 1. For ' +
      'memory use, see docs/tested.md#sizing.',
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
        'Read your applications’ commands with MONITOR, which sends every value to the exporter and costs ' +
        'Redis CPU time: see docs/security.md. after-expiry: trace from the end of a lease until its holder ' +
        'returns, to find lost locks. always: trace all the time, to count failed calls and waits too. auto: ' +
        'use always if that costs at most 5% of a core, otherwise after-expiry within that budget, and stop ' +
        'near Redis’s limits.',
    },
  ),
  traceAcceptRisk: option('--trace-accept-risk', SWITCH, {
    default: 'false',
    description:
      'Trace even if the server neither ends MONITOR by itself nor shows a limit on output buffers. A ' +
      'frozen exporter can then fill Redis’s memory, so that Redis evicts locks or refuses writes.',
  }),
  traceBudgetBytesPerS: option('--trace-budget', BYTES_PER_SECOND, {
    default: '1MB',
    description:
      'Maximum bytes a second from one server’s MONITOR. Above it, the trace stops and retries later. ' +
      '--trace auto normally ignores the default. If you set a budget, auto traces all the time only below ' +
      'half of it.',
  }),
  traceWindowMs: option('--trace-window', duration(1000, 3_600_000), {
    default: '150s',
    description:
      'How long the trace stays on after an expiry, to wait for the lock’s holder. A trace that runs all ' +
      'the time recognises a late holder for an hour.',
  }),
  traceShare: option('--trace-share', percentage(0.1, 100), {
    default: '10%',
    description:
      'Average share of the time for which MONITOR may run on a server after expiries. Unused time is saved, ' +
      'up to an hour’s share or one --trace-window, whichever is more. Half of it is reserved for the first ' +
      '30 s after each expiry. --trace auto ignores the default.',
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
      'YAML settings file, whose keys are the flags without the leading dashes. Its list "stores" names ' +
      'several Redis servers or databases. SIGHUP reloads the file.',
  }),
  checkConfig: action(
    '--check-config',
    'Check the settings, print all errors, and exit with status 0 if they are valid, or 2 if not.',
  ),
  printConfig: action(
    '--print-config',
    'Print the effective settings and their sources, with secrets masked, and exit.',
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
