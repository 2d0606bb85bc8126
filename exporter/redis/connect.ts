import type { Clock, Random } from '../../contract/clock.js';
import type { RedisReason } from '../../contract/wire/outcomes.js';
import { type CommandGroup, loadSamplingScripts } from '../../lua/exporter/sampling-scripts.js';
import { OPTIONS } from '../config/options.js';
import { serverKey, writeRedisAddress } from '../config/redis-url.js';
import type { Settings } from '../config/settings.js';
import type { IncidentKind } from '../model/events.js';
import type { Log } from '../model/log.js';
import type { ReadFile } from '../model/read-file.js';
import { type ChangeConnection, type ChangeHandlers, ChangeListener } from './change-listener.js';
import { allKeysCheck, ClusterDeployment } from './cluster.js';
import { type CommandConnection, SampleRedis } from './connection.js';
import type { ConnectionSettings, IgnoredLogin, ServerAddress } from './connection-options.js';
import { type ConnectedNode, createNode, type Deployment, type Listen, singleServer } from './deployment.js';
import { isReply, readFailure, redisReasonOf } from './errors.js';
import { failureHint } from './failure-hint.js';
import type { LatestInfos } from './info-reader.js';
import { redisLogin } from './login.js';
import { followingAddress } from './moving-address.js';

/** Opens the connections to one server. */
export interface Connector {
  commands(settings: ConnectionSettings): CommandConnection;
  changes(settings: ConnectionSettings, handlers: ChangeHandlers): ChangeConnection;
}

const SOCKETS: Connector = {
  commands: (settings) => new SampleRedis(settings),
  changes: (settings, handlers) => new ChangeListener(settings, handlers),
};

export interface ConnectionContext {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly readFile: ReadFile;
  /** Opens the connections. Default: real connections, made by ioredis. */
  readonly connector?: Connector;
  /** Name of the connections in CLIENT LIST, by which exporters recognise each other. */
  readonly connectionName?: string | undefined;
  /** Cache through which connections to one server share INFO replies. Default: each connection reads INFO itself. */
  readonly latestInfos?: LatestInfos;
  /** Called when a server that worked becomes unreachable, and when a reconnect leads to another run id. */
  readonly onIncident?: (kind: IncidentKind, agoMs?: number) => void;
  /** Called when a server that worked stops replying, also if that is no incident yet. */
  readonly onInterrupted?: (() => void) | undefined;
}

interface ConnectedRedis {
  readonly deployment: Deployment;
  /** The address without its password. */
  readonly address: string;
  /** Text of the last connection error. */
  readonly lastError: () => string | undefined;
  /** Describes a failure of Redis for the user. Rethrows any other error. */
  readonly explain: (error: unknown) => string;
}

/** Starts connecting to the configured Redis: a standalone server, a Sentinel setup, or a cluster. */
export function connectRedis(settings: Settings, context: ConnectionContext): ConnectedRedis {
  let lastError: string | undefined;
  let refusedFor: RedisReason | undefined;
  const deployment = connectDeployment(settings, context, (error) => {
    lastError = describeRedisError(error);
    const reason = redisReasonOf(error);
    refusedFor = reason === 'no_auth' || isReply(error) ? reason : undefined;
  });
  const address = writeRedisAddress(settings.redisUrl);
  const explain = (error: unknown) => {
    const { reason: failure, refusal } = readFailure(error);
    // A refused login or SELECT closes the connection, so commands fail with a connection error. Report the real cause.
    const reason = failure === 'connection' ? (refusedFor ?? failure) : failure;
    const text = lastError ?? refusal;
    const hint = failureHint(reason, settings, { error: text });
    return [`${address} cannot be read: ${reason}`, text, hint].filter(Boolean).join('; ');
  };
  return { deployment, address, lastError: () => lastError, explain };
}

function connectDeployment(
  settings: Settings,
  context: ConnectionContext,
  onError: (error: Error) => void,
): Deployment {
  const { clock, random, readFile, latestInfos: latest, connector = SOCKETS, onIncident } = context;
  const login = redisLogin(settings, readFile);
  const scripts = loadSamplingScripts();
  const onIgnoredLogin = ignoredLoginLog(context.log, settings);
  const onNewLogin = newLoginLog(context.log);
  const options = {
    db: login.db,
    commands: settings.sampleCommands,
    onFallback: fallbackLog(context.log),
    onRefused: refusalLog(context.log),
    onNewRun: (uptimeMs: number) => onIncident?.('restart', uptimeMs),
  };
  const connect = (address: ServerAddress, name: string, { readOnly = false } = {}): ConnectedNode => {
    const connection = { ...login, address, readOnly, clock, random, name: context.connectionName };
    const listeners = { onError, onIgnoredLogin, onNewLogin, onUnreachable: () => onIncident?.('outage') };
    const redis = connector.commands({ ...connection, ...listeners, onInterrupted: context.onInterrupted });
    const listen: Listen = (handlers) => connector.changes(connection, handlers);
    const sharing = latest && { latest, address: `${serverKey(settings.redisUrl)} ${name}` };
    return createNode(name, redis, scripts, clock, { ...options, listen, sharing });
  };
  const { address } = settings.redisUrl;
  const fromReplica = settings.sampleFrom === 'replica';
  if (address.kind === 'cluster')
    return new ClusterDeployment({
      seeds: address.hosts,
      sweepReplicas: fromReplica,
      connect: (at, name, role) => connect({ kind: 'tcp', ...at }, name, { readOnly: role === 'replica' }),
    });
  if (address.kind !== 'sentinel') {
    const server = followingAddress(connect(address, 'swept'), () => connect(address, 'probe'), clock);
    return singleServer(server, server, allKeysCheck(server.redis));
  }
  const swept = connect({ ...address, role: fromReplica ? 'replica' : 'master' }, 'swept');
  const master = fromReplica ? connect({ ...address, role: 'master' }, 'master') : swept;
  return {
    ...singleServer(swept, master, allKeysCheck(swept.redis)),
    connectTo: (at) => connect({ kind: 'tcp', ...at }, `${at.host}:${at.port} (deposed)`),
  };
}

/**
 * Returns a function that logs the fallback from the sampling script to plain commands. It logs once for all servers
 * and connections, because the fallback is harmless and always the same.
 */
function fallbackLog(log: Log): (refusal: string) => void {
  let isLogged = false;
  return (refusal) => {
    if (!isLogged)
      log.info('the server refuses the sampling script; plain commands are used instead', { refusal });
    isLogged = true;
  };
}

/** For each group of optional commands: what happens if Redis refuses it, and the ACL rules that allow it. */
const REFUSALS: Readonly<Record<CommandGroup, { readonly effect: string; readonly needs: string }>> = {
  contents: {
    effect: 'the server refuses to read hashes and sets, so their holders are not shown',
    needs: '+hscan +sscan +zrange',
  },
  sizes: {
    effect: 'the server refuses to report sizes, so reading a large hash or set can block it',
    needs: '+memory|usage +hlen +scard +zcard',
  },
  field_ttls: {
    effect: 'the server refuses HPTTL, so locks in hash fields are shown without expiry',
    needs: '+hpttl, and Redis 7.4 or Valkey 9',
  },
};

/** Logs each refusal once for all servers and connections. */
function refusalLog(log: Log): (group: CommandGroup) => void {
  const logged = new Set<CommandGroup>();
  return (group) => {
    if (logged.has(group)) return;
    logged.add(group);
    const { effect, needs } = REFUSALS[group];
    // Only `sizes` is a warning, because without the size check, reading a large key can block the server.
    log[group === 'sizes' ? 'warn' : 'info'](effect, { needs });
  };
}

const MESSAGES: Readonly<Record<IgnoredLogin, string>> = {
  password:
    'Redis wants no password, though one is set; check that it is the right Redis, name its user with --redis-user, or drop the option',
  user: 'Redis is older than version 6 and has no users; give it a password alone',
};

/** Logs a login that Redis ignores, once for all servers and connections. It names the option and never its value. */
function ignoredLoginLog(log: Log, settings: Settings): (part: IgnoredLogin) => void {
  const logged = new Set<IgnoredLogin>();
  return (part) => {
    if (logged.has(part)) return;
    logged.add(part);
    log.warn(MESSAGES[part], {
      option: optionOf(part, settings),
      redis: writeRedisAddress(settings.redisUrl),
    });
  };
}

/**
 * Returns a function that logs when Redis starts to refuse a changed password, and when it accepts one again. Other
 * password changes are not logged, because short-lived tokens change too often.
 */
function newLoginLog(log: Log): (result: 'accepted' | 'refused') => void {
  let last = 'accepted';
  return (result) => {
    if (result === last) return;
    last = result;
    if (result === 'accepted') log.info('Redis has accepted the new password');
    else
      log.warn('Redis refuses the new password of --redis-password-file; open connections keep their login');
  };
}

/** The option that supplied this part of the login. */
function optionOf(part: IgnoredLogin, settings: Settings): string | undefined {
  const { redisUrl, redisUser, redisPassword, redisPasswordFile } = OPTIONS;
  if (part === 'user') return (settings.redisUser === undefined ? redisUrl : redisUser).flag ?? undefined;
  if (settings.redisPasswordFile !== undefined) return redisPasswordFile.flag ?? undefined;
  return settings.redisPassword === undefined ? (redisUrl.flag ?? undefined) : redisPassword.env[0];
}

/**
 * The first line of a connection error, which never contains keys. Falls back to the code, because the error for
 * several refused addresses has no message.
 */
function describeRedisError(error: Error): string {
  const code = 'code' in error && typeof error.code === 'string' ? error.code : error.name;
  return error.message.split('\n')[0]?.slice(0, 400) || code;
}
