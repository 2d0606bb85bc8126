import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { createSecureContext, type SecureContext } from 'node:tls';
import type { Clock, Random } from '../../../contract/clock.js';
import { RedisLockError } from '../../../contract/errors.js';
import { plainTextPattern } from '../../../contract/text.js';
import { type KnownOptions, warnOfUnknownOptions } from '../../options/unknown-options.js';
import { REAL_CLOCK } from '../../scheduling/real-time.js';
import { Warnings, warnThroughNode } from '../../warnings.js';
import { type Emitter, type EmitterSource, REPEAT_WARNING_MS } from '../emitter.js';
import { flushAtExit, forgetAtExit } from './exit-flush.js';
import { HttpChannel, type HttpEventChannel } from './http-channel.js';
import { type EmitterLogin, type EmitterTls, HttpTransport, type Token } from './http-transport.js';
import { type IngestAddress, parseIngestAddresses } from './ingest-address.js';
import { type OpenChannel, ShardedChannel } from './sharded-channel.js';

/**
 * Time limit of one attempt. An exporter usually responds within milliseconds, so this distinguishes a busy exporter from a
 * dead one, and limits the wait on a half-open connection.
 */
const DEFAULT_REQUEST_TIMEOUT_MS = 5000;
/** Longest delay of the process's exit, short enough that people do not notice it. */
const DEFAULT_EXIT_FLUSH_MS = 500;
const MAX_QUEUE_LIMIT = 1_000_000;
const MAX_TIME_MS = 600_000;
const MAX_NAME_LENGTH = 64;
/** Longest host name in the default `instance`. It leaves space for the process id within `MAX_NAME_LENGTH`. */
const MAX_HOST_LENGTH = 50;

/** The exporter's address, the sender's name, and the limits of the emitter. */
export interface HttpEmitterOptions {
  /**
   * The exporter: `http://host:port`, `https://host:port`, `host:port` or `unix:/path`. A URL's path is put before
   * `/v1/events`. For shards, separate several addresses with commas. Default: `127.0.0.1:9723`, where the exporter
   * listens by default.
   */
  readonly url?: string | undefined;
  /** The exporter's unix socket, an absolute path, instead of `url`: cheaper than loopback, and needs no token. */
  readonly socketPath?: string | undefined;
  /** Name of the application in pages and in the web UI, 1 to 64 characters. */
  readonly app: string;
  /** Name of this process, 1 to 64 characters. Default: host name and process id. */
  readonly instance?: string | undefined;
  /**
   * A token of the exporter's `--token-file`, or the text of that file, whose first token is sent. If you pass a
   * function, it is called before each request. The token is never logged or shown.
   */
  readonly token?: Token | undefined;
  /**
   * The login of one of the exporter's web users, instead of `token`. Prefer a token, because a web user may also read
   * the exporter's data.
   */
  readonly login?: EmitterLogin | undefined;
  /** Certificates for `https://` addresses. */
  readonly tls?: EmitterTls | undefined;
  /**
   * Maximum events kept while the exporter is unavailable, 1 to 1,000,000. Default 10,000. The default rises to two
   * events for each held lock. A full queue drops losses last, and counts every drop.
   */
  readonly queueLimit?: number | undefined;
  /** Time limit of one request to the exporter, 1 to 600,000 ms. Default 5,000. */
  readonly requestTimeoutMs?: number | undefined;
  /**
   * When the process has nothing left to do, its exit is delayed by up to this time to deliver the last events, 0 (off)
   * to 600,000 ms. Default 500. `process.exit()` and signals skip this delay, so close the client first. After a loss,
   * `withLock` also waits up to this time before it rejects.
   */
  readonly exitFlushMs?: number | undefined;
  /** A clock that replaces the machine's in tests. */
  readonly clock?: Clock | undefined;
  /** For tests: random numbers for the jitter of retries. Default `Math.random`. */
  readonly random?: Random | undefined;
  /** Called at most once in ten minutes for each kind of problem. Default: a process warning of type `RedisLockWarning`. */
  readonly onWarning?: ((message: string) => void) | undefined;
}

/** `HttpEmitterOptions` for several exporters, without `socketPath`. `queueLimit` applies to each shard. */
export interface ShardedEmitterOptions extends Omit<HttpEmitterOptions, 'url' | 'socketPath'> {
  /**
   * The address of each shard, as a list or with commas between them. All events of a lock go to the shard that its lock id
   * selects, so every client of a store needs the same addresses in the same order.
   */
  readonly url: string | readonly string[];
}

const KNOWN_OPTIONS: KnownOptions<HttpEmitterOptions> = {
  url: true,
  socketPath: true,
  app: true,
  instance: true,
  token: true,
  login: true,
  tls: true,
  queueLimit: true,
  requestTimeoutMs: true,
  exitFlushMs: true,
  clock: true,
  random: true,
  onWarning: true,
};

/** An emitter whose channels report their event counts. */
export interface HttpEmitter extends Emitter {
  open(source: EmitterSource): HttpEventChannel;
}

/**
 * Sends the events of lock clients to an exporter. The emitter cannot affect a lock: it never throws after creation, is
 * awaited only after a loss or a failed call, uses bounded memory, and does not keep the process alive. Dropped events are counted and
 * reported to the exporter. It does not connect before the first event.
 *
 * Each lock client gets its own connection and its own sender id (`producer`), for each shard.
 *
 * @throws RedisLockError `invalid_option`
 */
export function createHttpEmitter(options: HttpEmitterOptions | ShardedEmitterOptions): HttpEmitter {
  const addresses = parseIngestAddresses(
    options.url,
    'socketPath' in options ? options.socketPath : undefined,
  );
  const { app, instance = `${hostname().slice(0, MAX_HOST_LENGTH)}-${process.pid}` } = options;
  const { requestTimeoutMs = DEFAULT_REQUEST_TIMEOUT_MS, exitFlushMs = DEFAULT_EXIT_FLUSH_MS } = options;
  const { clock = REAL_CLOCK, random = Math.random, onWarning = warnThroughNode } = options;
  const { token, login, queueLimit } = options;
  const secureContext = options.tls && readTls(options.tls, addresses);
  if (login) checkLogin(login, token);
  checkName('app', app);
  checkName('instance', instance);
  if (queueLimit !== undefined) checkWhole('queueLimit', queueLimit, 1, MAX_QUEUE_LIMIT);
  checkWhole('requestTimeoutMs', requestTimeoutMs, 1, MAX_TIME_MS);
  checkWhole('exitFlushMs', exitFlushMs, 0, MAX_TIME_MS);
  const once = new Warnings(onWarning, clock);
  warnOfUnknownOptions(options, KNOWN_OPTIONS, 'createHttpEmitter', ({ message }) =>
    once.give(message, message),
  );
  const shards = addresses.map((address): OpenChannel => {
    // Each shard has its own rate limit for warnings, so that a warning about one shard does not suppress that about
    // another.
    const warnings = new Warnings(onWarning, clock, REPEAT_WARNING_MS);
    return (source) => {
      const channel: HttpChannel = new HttpChannel({
        identity: { producer: randomUUID(), startedAtMs: clock.wallMs(), app, instance },
        source,
        port: new HttpTransport({ address, token, login, secureContext, requestTimeoutMs, clock }),
        queueLimit,
        exitFlushMs,
        clock,
        random,
        warnings,
        address: address.text,
        onClosed: () => forgetAtExit(channel),
      });
      flushAtExit(channel, exitFlushMs);
      return channel;
    };
  });
  const only = shards.length === 1 ? shards[0] : undefined;
  return { sender: { app, instance }, open: only ?? ((source) => new ShardedChannel(source, shards)) };
}

function readTls(tls: EmitterTls, addresses: readonly IngestAddress[]): SecureContext {
  if (addresses.some(({ secure, target }) => !secure && 'hostname' in target))
    throw invalid('tls needs a url with https://, else nothing is encrypted');
  const [ca, cert, key] = (['ca', 'cert', 'key'] as const).map((name) => {
    const given = tls[name];
    const pem = ArrayBuffer.isView(given) ? Buffer.from(given).toString() : given;
    if (pem === undefined || String(pem).includes('-----BEGIN ')) return pem;
    throw invalid(`tls.${name} must be the content of a PEM file, not its path`);
  });
  if ((cert === undefined) !== (key === undefined)) throw invalid('tls.cert and tls.key need each other');
  try {
    return createSecureContext({ ca, cert, key });
  } catch {
    throw invalid('tls.key must be the unencrypted private key of tls.cert');
  }
}

function checkLogin({ user, password }: EmitterLogin, token: Token | undefined): void {
  if (token !== undefined) throw invalid('token and login exclude each other');
  if (typeof user !== 'string' || !/^[^:]+$/.test(user))
    throw invalid('login.user must be a name without a colon');
  if (!['string', 'function'].includes(typeof password)) throw invalid('login.password is missing');
}

function checkName(option: string, value: string): void {
  const fits = typeof value === 'string' && value.length <= MAX_NAME_LENGTH && plainTextPattern().test(value);
  if (!fits) throw invalid(`${option} must be 1 to ${MAX_NAME_LENGTH} characters without control characters`);
}

function checkWhole(option: string, value: number, min: number, max: number): void {
  if (Number.isInteger(value) && value >= min && value <= max) return;
  throw invalid(`${option} must be a whole number from ${min} to ${max}`);
}

function invalid(fault: string): RedisLockError {
  return new RedisLockError('invalid_option', `The emitter cannot be made: ${fault}`);
}
