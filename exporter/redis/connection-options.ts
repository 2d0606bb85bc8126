import { checkServerIdentity } from 'node:tls';
import type { RedisOptions } from 'ioredis';
import type { Clock, Random } from '../../contract/clock.js';
import type { HostPort } from '../config/redis-url.js';
import { askingFor, type RedisTls, verifying } from './certificate.js';

/** Shown by CLIENT LIST. The name of every connection of the exporter begins with it. */
export const CONNECTION_NAME = 'redis-lock-exporter';

export type { HostPort };

/** One server: a fixed address, or one that is resolved through the Sentinels at each connect. */
export type ServerAddress =
  | ({ readonly kind: 'tcp' } & HostPort)
  | { readonly kind: 'unix'; readonly path: string }
  | {
      readonly kind: 'sentinel';
      readonly hosts: readonly HostPort[];
      /** Name under which the Sentinels watch the master. */
      readonly master: string;
      readonly role: 'master' | 'replica';
    };

/** The part of a login that Redis ignores, because it needs no password or is too old to have users. */
export type IgnoredLogin = 'password' | 'user';

export interface ConnectionSettings {
  readonly address: ServerAddress;
  readonly db: number;
  /** Default {@link CONNECTION_NAME}. */
  readonly name?: string | undefined;
  readonly user: string | undefined;
  /**
   * Returns the password, or undefined if there is none. Called at each connect, so that a changed password needs no
   * restart. Must not throw.
   */
  readonly readPassword: () => string | undefined;
  /** The password may change while a connection is open. Default false. */
  readonly isPasswordInFile?: boolean;
  /** Like `readPassword`, for the Sentinels themselves. Default: no password. */
  readonly readSentinelPassword?: () => string | undefined;
  /**
   * TLS settings, for Sentinels too; undefined for a plain connection. Called at each connect, like `readPassword`, so
   * that a renewed certificate needs no restart. Must not throw, and Node must accept them.
   */
  readonly readTls: () => RedisTls | undefined;
  /** Sends READONLY, so that a cluster replica serves its master's keys. Default false. */
  readonly readOnly?: boolean;
  /** Default 2000. */
  readonly commandTimeoutMs?: number;
  readonly clock: Clock;
  readonly random: Random;
  /** Receives each connection error (refused, lost, login failed), without secrets. */
  readonly onError?: (error: Error) => void;
  /** Called at the first failed attempt to reconnect. */
  readonly onUnreachable?: (() => void) | undefined;
  /**
   * Called when a server that replied stops doing so: a command times out, or the attempt to reconnect fails in any way.
   * Not called again until the server has replied.
   */
  readonly onInterrupted?: (() => void) | undefined;
  /** Called with the result of logging an open connection in again with a changed password. */
  readonly onNewLogin?: (result: 'accepted' | 'refused') => void;
  /** Called at each connect at which Redis ignores a part of the login. */
  readonly onIgnoredLogin?: (part: IgnoredLogin) => void;
}

/** ioredis options without `replyMapping`, so that replies have the same types in RESP2 and RESP3. */
type PlainOptions = Omit<RedisOptions, 'replyMapping'>;

const COMMAND_TIMEOUT_MS = 2000;
const CLOSE_TIMEOUT_MS = 500;

/** ioredis options for a connection of the sampler. `retryStrategy` returns the next backoff in ms, or `null` to give up. */
export function connectionOptions(
  settings: ConnectionSettings,
  retryStrategy: () => number | null,
): PlainOptions {
  const { address, db, commandTimeoutMs = COMMAND_TIMEOUT_MS } = settings;
  return {
    ...addressOptions(address, commandTimeoutMs, retryStrategy),
    ...accessOptions(settings),
    db,
    readOnly: settings.readOnly ?? false,
    // RESP2 needs no HELLO, so it also works with old servers and narrow ACLs.
    protocol: 2,
    connectTimeout: commandTimeoutMs,
    commandTimeout: commandTimeoutMs,
    disconnectTimeout: CLOSE_TIMEOUT_MS,
    // A late sample would be out of date, so commands are neither queued nor resent.
    enableOfflineQueue: false,
    autoResendUnfulfilledCommands: false,
    maxRetriesPerRequest: 0,
    // The ready check needs INFO and waits silently while Redis is loading. Commands report that state.
    enableReadyCheck: false,
    disableClientInfo: true,
    retryStrategy,
  };
}

/** Current user, passwords and certificates. Copy them into the ioredis options before each connect. */
export function accessOptions(settings: ConnectionSettings): PlainOptions {
  const given = settings.readTls();
  if (given === undefined) return loginOf(settings);
  // With Sentinels, no host is used as the SNI name, because ioredis uses one set of options for all hosts.
  const host = settings.address.kind === 'tcp' ? settings.address.host : undefined;
  const tls = verifying(askingFor(host, given), checkServerIdentity);
  const sentinelTls =
    settings.address.kind === 'sentinel' ? { sentinelTLS: tls, enableTLSForSentinelMode: true } : {};
  return { ...loginOf(settings), tls, ...sentinelTls };
}

function addressOptions(
  address: ServerAddress,
  timeoutMs: number,
  retryStrategy: () => number | null,
): PlainOptions {
  switch (address.kind) {
    case 'tcp':
      return { host: address.host, port: address.port };
    case 'unix':
      return { path: address.path };
    case 'sentinel': {
      return {
        sentinels: [...address.hosts],
        name: address.master,
        role: address.role === 'replica' ? 'slave' : 'master',
        // The connections of ioredis's failoverDetector leave a rejection unhandled when they are dropped. It is seldom
        // needed, because Sentinels close all connections of a master that they demote. A master that they cannot
        // reach is sampled until its connection breaks.
        failoverDetector: false,
        sentinelRetryStrategy: retryStrategy,
        sentinelCommandTimeout: timeoutMs,
      };
    }
    default:
      return address satisfies never;
  }
}

/**
 * Builds ioredis's login options. A user without a password (`nopass`) is given an empty password, because the
 * connection would otherwise log in as the default user.
 */
function loginOf({ user, readPassword, readSentinelPassword }: ConnectionSettings): PlainOptions {
  const password = readPassword();
  const asUser = user === undefined ? {} : { username: user, password: password ?? '' };
  const login = user === undefined && password !== undefined ? { password } : asUser;
  const sentinelPassword = readSentinelPassword?.();
  return sentinelPassword === undefined ? login : { ...login, sentinelPassword };
}
