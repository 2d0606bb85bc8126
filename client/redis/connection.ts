import type { ConnectionOptions as TlsOptions } from 'node:tls';
import { Cluster, type ClusterOptions, Redis, type RedisOptions } from 'ioredis';
import { DEFAULT_COMMAND_TIMEOUT_MS } from '../../contract/batch.js';
import { RedisLockError } from '../../contract/errors.js';
import { hideSecrets } from '../../contract/hide-secrets.js';
import { reasonOfReply } from '../../contract/redis-reason.js';
import { ReconnectPace } from './reconnect-pace.js';

/** A host and a port. */
export interface Address {
  host: string;
  port: number;
}

/** Options of all kinds of connections. */
export interface CommonConnectionOptions {
  /** ACL user. Default: Redis's default user. */
  username?: string;
  /** Its password. */
  password?: string;
  /** TLS settings of Node.js (`ca`, `cert`, `servername` ...); `{}` for the system's authorities. */
  tls?: TlsOptions;
  /** Text before every key, fence keys included. Part of the lock's identity. */
  keyPrefix?: string;
  /** Name in CLIENT LIST. Default `redis-lock`. */
  connectionName?: string;
  /** Time limit of a command, in ms. Default 1000. Give the lock client the same. */
  commandTimeoutMs?: number;
  /** Longest wait for a connection, in ms. Default 2000. */
  connectTimeoutMs?: number;
  /** Connect at the first command instead of now. Default false. */
  lazyConnect?: boolean;
  /**
   * Gets connection errors, without passwords. Default: one process warning for each outage. Failed locks still report
   * the error by their outcome.
   */
  onError?: (error: Error) => void;
}

/** One server. */
export interface ServerConnectionOptions extends CommonConnectionOptions {
  /** `redis://` or `rediss://user:password@host:port/db`. Its parts replace the options of the same name. */
  url?: string;
  /** Name or address of the server. Default: localhost. */
  host?: string;
  /** Its port. Default 6379. */
  port?: number;
  /** Unix socket: the cheapest way to a Redis on this machine. */
  path?: string;
  /** Number of the database. Default 0. */
  db?: number;
}

/** The master that Sentinel names. */
export interface SentinelConnectionOptions extends CommonConnectionOptions {
  /** Some of the Sentinels; the others are found. */
  sentinels: readonly Address[];
  /** Name of the group. Default `mymaster`. */
  masterName?: string;
  /** ACL user on the Sentinels. */
  sentinelUsername?: string;
  /** Its password, or that of their default user. */
  sentinelPassword?: string;
  /** TLS to the Sentinels. Default: none. */
  sentinelTls?: TlsOptions;
  /** Number of the database. Default 0. */
  db?: number;
}

/** A Redis Cluster. */
export interface ClusterConnectionOptions extends CommonConnectionOptions {
  /** Some of its nodes; the others are found. */
  cluster: readonly Address[];
}

/** Replies keep their plain shapes, whatever the protocol. */
type PlainOptions = Omit<RedisOptions, 'replyMapping'>;

const DEFAULT_CONNECT_TIMEOUT_MS = 2000;
/** Command time-outs without any byte from Redis after which a socket with waiting commands is given up. */
const DEAD_SOCKET_TIMEOUTS = 3;
/** Events of ioredis that carry an error: of the connection, of a node of a Cluster, of a Sentinel. */
const ERROR_EVENTS = ['error', 'node error', 'sentinelError'] as const;

/**
 * Makes a connection that is fit for locks, and for nothing else: with a command time-out, without offline queue (the
 * lock client holds commands back itself, and can take them back), away from a demoted server at its first READONLY.
 * The caller closes it, after the lock client.
 */
export function createLockConnection(options: ClusterConnectionOptions): Cluster;
export function createLockConnection(options?: ServerConnectionOptions | SentinelConnectionOptions): Redis;
export function createLockConnection(
  options: ServerConnectionOptions | SentinelConnectionOptions | ClusterConnectionOptions = {},
): Redis | Cluster {
  const pace = new ReconnectPace();
  const connection = 'cluster' in options ? connectCluster(options, pace) : connectRedis(options, pace);
  ReconnectPace.set(connection, pace);
  // First of all listeners, so that the application's own get the error without secrets too.
  for (const event of ERROR_EVENTS) connection.on(event, hideSecrets);
  connection.on('error', options.onError ?? warnOncePerOutage(connection));
  return connection;
}

/** Reports the first error after each time that the connection was ready. */
function warnOncePerOutage(connection: Redis | Cluster): (error: Error) => void {
  let isTold = false;
  connection.on('ready', () => {
    isTold = false;
  });
  return ({ message }) => {
    if (isTold) return;
    isTold = true;
    process.emitWarning(`The connection to Redis failed and is tried again and again: ${message}`, {
      code: 'REDIS_LOCK_CONNECTION',
    });
  };
}

function connectCluster(options: ClusterConnectionOptions, { pauseMs }: ReconnectPace): Cluster {
  const { keyPrefix, lazyConnect = false, tls } = options;
  return new Cluster([...options.cluster], {
    ...given({ keyPrefix }),
    lazyConnect,
    enableOfflineQueue: false,
    clusterRetryStrategy: pauseMs,
    // It asks for CLUSTER INFO, which a narrow ACL refuses. A cluster that is down says so by its replies.
    enableReadyCheck: false,
    // Certificates name hosts, so a name must not be replaced by its address before TLS sees it.
    ...(tls === undefined ? {} : { dnsLookup: keepName }),
    // The lock client waits and retries by itself, within its limits and under its own token.
    retryDelayOnClusterDown: 0,
    redisOptions: nodeOptions(options),
  } satisfies ClusterOptions);
}

function connectRedis(
  options: ServerConnectionOptions | SentinelConnectionOptions,
  { pauseMs }: ReconnectPace,
): Redis {
  const { keyPrefix, lazyConnect = false } = options;
  const settings: PlainOptions = {
    ...nodeOptions(options),
    ...('sentinels' in options ? sentinelOptions(options, pauseMs) : serverOptions(options)),
    ...given({ keyPrefix }),
    lazyConnect,
    enableOfflineQueue: false,
    retryStrategy: pauseMs,
    // Once for each socket: ioredis would end it again for every command under way, and warn of a leak of listeners.
    reconnectOnError: (error) => isReadonly(error) && redis.stream?.writableEnded !== true,
  };
  const url = 'url' in options ? bareUrl(options.url) : undefined;
  if (url !== undefined) checkUrl(url);
  const redis: Redis = url === undefined ? new Redis(settings) : new Redis(url, settings);
  return redis;
}

/** Environment files add line ends and quotes to REDIS_URL. */
function bareUrl(url: string | undefined): string | undefined {
  return url?.trim().replace(/^(["'])(.*)\1$/, '$2');
}

/**
 * Refuses a URL whose password has a character that ends the host for ioredis: what is left of the password would
 * be looked up as a host name, and Node's error for a URL that it cannot read holds the whole URL.
 */
function checkUrl(url: string): void {
  const isSocketPath = /^\/(?!\/)/.test(url);
  const full = /^rediss?:\/\//i.test(url) ? url : `redis://${url.replace(/^\/\//, '')}`;
  const parsed = URL.canParse(full) ? new URL(full) : undefined;
  const hasLogin = parsed !== undefined && `${parsed.username}${parsed.password}` !== '';
  const isCut = !hasLogin && `${parsed?.pathname}${parsed?.hash}`.includes('@');
  if (isSocketPath || (parsed !== undefined && !isCut)) return;
  throw new RedisLockError(
    'invalid_option',
    'url cannot be read; user and password in it must be percent-encoded (@ is %40, / is %2F, # is %23)',
  );
}

function nodeOptions(options: CommonConnectionOptions) {
  const { username, password, tls, connectionName = 'redis-lock' } = options;
  const { commandTimeoutMs = DEFAULT_COMMAND_TIMEOUT_MS, connectTimeoutMs = DEFAULT_CONNECT_TIMEOUT_MS } =
    options;
  return {
    ...given({ username, password, tls }),
    connectionName,
    commandTimeout: commandTimeoutMs,
    connectTimeout: connectTimeoutMs,
    // It asks for INFO, which some services do not have and a narrow ACL refuses. A server that loads its data says so.
    enableReadyCheck: false,
    // A silent socket is not noticed by a command time-out: without this it would be used for minutes.
    socketTimeout: commandTimeoutMs * DEAD_SOCKET_TIMEOUTS,
    // Resent once after a reconnect, which the owner token makes harmless; then it fails, so that nothing is resent late.
    autoResendUnfulfilledCommands: true,
    maxRetriesPerRequest: 1,
    reconnectOnError: isReadonly,
  } satisfies PlainOptions;
}

function serverOptions({ host, port, path, db }: ServerConnectionOptions): PlainOptions {
  return given({ host, port, path, db });
}

function sentinelOptions(
  options: SentinelConnectionOptions,
  pauseMs: (attempt: number) => number,
): PlainOptions {
  const {
    sentinels,
    masterName = 'mymaster',
    sentinelUsername,
    sentinelPassword,
    sentinelTls,
    db,
    tls,
  } = options;
  return {
    sentinels: [...sentinels],
    name: masterName,
    role: 'master',
    failoverDetector: true,
    sentinelRetryStrategy: pauseMs,
    // Finds out whether the Sentinel named a server that is no master.
    enableReadyCheck: true,
    enableTLSForSentinelMode: tls !== undefined,
    ...given({ sentinelUsername, sentinelPassword, sentinelTLS: sentinelTls, db }),
  };
}

/** Leaves out the options that are undefined. */
function given<Options extends object>(
  options: Options,
): { [Name in keyof Options]?: Exclude<Options[Name], undefined> } {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as Options;
}

/** The `dnsLookup` that ioredis documents for clusters with TLS: the name is looked up when the socket is opened. */
function keepName(host: string, callback: (error: null, address: string) => void): void {
  callback(null, host);
}

/** The server was demoted: leave it. The failed command is not resent; the lock client decides about it. */
function isReadonly(error: Error): boolean {
  // Redis 6 wraps the error of a command in a script, so READONLY is not always the first word.
  return reasonOfReply(error.message) === 'readonly';
}
