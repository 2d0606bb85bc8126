import type { Clock } from '../../../contract/clock.js';
import { isBug } from '../../model/internal-errors.js';
import { askingFor } from '../../redis/certificate.js';
import type { SampledNode } from '../../redis/deployment.js';
import { redisReasonOf } from '../../redis/errors.js';
import { Info } from '../../redis/info.js';
import { ignoredPartOf } from '../../redis/login.js';
import { SentinelMaster } from '../../redis/sentinel.js';
import type { DrainJob } from './drain.js';
import type { StartDrain } from './drain-worker.js';
import { MonitorSocket } from './monitor-socket.js';
import type { Words } from './monitor-timeout.js';
import { connectionFailed, failureOf, internalError, kindOf, type Stopped } from './stopped.js';

export interface ConnectOptions {
  readonly node: SampledNode;
  readonly clock: Clock;
  /** Limit on the bytes that MONITOR may send within any one second. */
  readonly budgetBytesPerS: number;
  /** Opens and reads the socket. By default, that happens in a worker thread. */
  readonly startDrain?: StartDrain | undefined;
}

/** A connection for MONITOR that is logged in to the node's server. */
export interface TraceConnection {
  readonly socket: MonitorSocket;
  /** The arguments of AUTH; empty if the server needs no login. */
  readonly login: Words;
  /** Asks the Sentinels for the current master; undefined without Sentinel. It is closed when the socket ends. */
  readonly sentinels: SentinelMaster | undefined;
}

const OPEN_TIMEOUT_MS = 10_000;

/**
 * Connects, and runs a handshake within a time limit. The connection stays open only if that succeeds. Never rejects.
 * @param handshake resolves with undefined if the connection has ended
 */
export async function connectForTrace<Result extends object>(
  options: ConnectOptions,
  handshake: (connection: TraceConnection) => Promise<Result | Stopped | undefined>,
): Promise<Result | Stopped> {
  const { settings } = options.node.redis;
  const { address } = settings;
  const sentinels = address.kind === 'sentinel' ? new SentinelMaster(settings, address) : undefined;
  const socket = await openSocket(options, sentinels).catch((error: unknown) =>
    isBug(error) ? internalError(error) : connectionFailed(`its thread did not start (${kindOf(error)})`),
  );
  if ('reason' in socket) {
    sentinels?.close();
    return socket;
  }
  void socket.ended.then(() => sentinels?.close());
  const timer = options.clock.setTimer(
    () => socket.close(connectionFailed('the server does not answer')),
    OPEN_TIMEOUT_MS,
  );
  const login = await logIn(socket, options.node);
  const result =
    login === undefined || 'reason' in login
      ? login
      : await handshake({ socket, login, sentinels }).catch(internalError);
  timer.cancel();
  if (result !== undefined && !('reason' in result)) return result;
  socket.close(result);
  return (await socket.ended) ?? connectionFailed('it was closed');
}

async function openSocket(
  { node, budgetBytesPerS, startDrain }: ConnectOptions,
  sentinels: SentinelMaster | undefined,
): Promise<MonitorSocket | Stopped> {
  const address = await addressOf(node, sentinels);
  if (address === undefined) return connectionFailed('no Sentinel names the master');
  const given = node.redis.settings.readTls();
  const tls = given && askingFor('host' in address ? address.host : undefined, given);
  return new MonitorSocket({ address, tls, budgetBytesPerS }, startDrain);
}

async function addressOf(
  node: SampledNode,
  sentinels: SentinelMaster | undefined,
): Promise<DrainJob['address'] | undefined> {
  const { address } = node.redis.settings;
  if (address.kind === 'unix') return { path: address.path };
  if (address.kind === 'tcp') return { host: address.host, port: address.port };
  for (const _host of address.hosts) {
    const master = await sentinels?.current();
    if (master !== undefined) return master;
  }
  return undefined;
}

async function logIn(socket: MonitorSocket, node: SampledNode): Promise<Words | Stopped | undefined> {
  const { user, readPassword, address } = node.redis.settings;
  const password = readPassword();
  const login = [...(user === undefined ? [] : [user]), password ?? ''];
  const reply = user === undefined && password === undefined ? undefined : await socket.ask('AUTH', ...login);
  if (reply instanceof Error && ignoredPartOf(reply.message) === undefined) return failureOf('AUTH', reply);
  const info = await socket.ask('INFO', 'server');
  // The server has ignored AUTH, so this is the default user. If that user may not run INFO, report the failed login.
  if (reply instanceof Error && redisReasonOf(info) === 'no_permission') return failureOf('AUTH', reply);
  if (typeof info !== 'string') return info && failureOf('INFO', info);
  // This socket must reach the same server as the node's main connection, over which memory and load are checked.
  if (new Info(info).runId === (await node.readServerInfo()).id)
    return typeof reply === 'string' ? login : [];
  if (address.kind === 'sentinel') node.redis.reconnect();
  return connectionFailed('its address leads to another server than the one that is sampled');
}
