import { createSecureContext } from 'node:tls';
import { Redis } from 'ioredis';
import type { Timer } from '../../contract/clock.js';
import type { Settings } from '../config/settings.js';
import type { ReadFile } from '../model/read-file.js';
import { askingFor, type RedisTls } from './certificate.js';
import { type ConnectionSettings, connectionOptions, type IgnoredLogin } from './connection-options.js';
import { isReply } from './errors.js';
import { survivingTlsErrors } from './socket-errors.js';

/** Login and TLS settings, shared by all servers of a deployment. */
type RedisLogin = Pick<
  ConnectionSettings,
  'db' | 'user' | 'readPassword' | 'isPasswordInFile' | 'readSentinelPassword' | 'readTls'
>;

/** Builds the login from the settings. Password and certificate files are read at each connect. */
export function redisLogin(settings: Settings, readFile: ReadFile): RedisLogin {
  const { db, user } = settings.redisUrl;
  return {
    db,
    user: settings.redisUser ?? user,
    readPassword: passwordReader(settings, readFile),
    isPasswordInFile: settings.redisPasswordFile !== undefined,
    readSentinelPassword: fileReader(settings.redisSentinelPasswordFile, readFile),
    readTls: tlsReader(settings, readFile),
  };
}

/** Order of precedence: file, environment variable, URL. */
function passwordReader(settings: Settings, readFile: ReadFile): () => string | undefined {
  const { redisPasswordFile, redisPassword, redisUrl } = settings;
  if (redisPasswordFile === undefined) return () => (redisPassword ?? redisUrl.password)?.reveal();
  return fileReader(redisPasswordFile, readFile);
}

/**
 * Returns a reader of a password file. It keeps the last password while the file cannot be read, for example while the
 * file is being replaced.
 */
function fileReader(path: string | undefined, readFile: ReadFile): () => string | undefined {
  if (path === undefined) return () => undefined;
  let last: string | undefined;
  return () => {
    try {
      last = dropLineEnd(readFile(path));
    } catch {
      // Keep the last password. If Redis refuses it, the connection reports that.
    }
    return last;
  };
}

/** Drops one trailing newline, which editors and `echo` add. Any other whitespace may belong to the secret. */
function dropLineEnd(text: string): string {
  return text.replace(/\r?\n$/, '');
}

/**
 * Returns a reader of the certificate files. They are renewed while the exporter runs, one file after the other. While
 * the files do not match, the last valid set is kept, because a mismatch would make ioredis give up the connection
 * permanently.
 */
function tlsReader(settings: Settings, readFile: ReadFile): () => RedisTls | undefined {
  const { redisUrl, redisCa, redisCert, redisKey } = settings;
  if (redisUrl.address.kind === 'unix' || !redisUrl.address.tls) return () => undefined;
  const names = namesOf(settings.redisServerNames);
  let last = names;
  return () => {
    try {
      const tls = {
        ...names,
        ...(redisCa === undefined ? {} : { ca: readFile(redisCa) }),
        ...(redisCert === undefined ? {} : { cert: readFile(redisCert) }),
        ...(redisKey === undefined ? {} : { key: readFile(redisKey) }),
      };
      createSecureContext(tls);
      last = tls;
    } catch {
      // Keep the last certificates. If Redis refuses them, the connection reports that.
    }
    return last;
  };
}

function namesOf(serverNames: readonly string[]): RedisTls {
  return serverNames.length === 0 ? {} : askingFor(serverNames[0], { serverNames });
}

const CHECK_MS = 1000;
/** Delay before a failed login is retried. The password file may change before the server knows the new password. */
const RETRY_MS = 5000;

/**
 * Logs an open connection in again when its password file changes, because managed servers close a connection whose
 * token has expired. Call it when the connection is created, because it assumes that the file's current password is the
 * one in use. Returns a function that stops checking the file.
 * @param auth sends AUTH with these arguments; rejects if that fails
 */
export function renewLogin(
  settings: ConnectionSettings,
  auth: (login: string[]) => Promise<unknown>,
): () => void {
  const { clock, user, readPassword, isPasswordInFile, onNewLogin } = settings;
  if (!isPasswordInFile) return () => {};
  let accepted = readPassword();
  let timer: Timer | undefined;
  const check = async () => {
    const password = readPassword();
    let pauseMs = CHECK_MS;
    // A file that is being written is empty for a moment.
    if (password && password !== accepted) {
      try {
        const login = user === undefined ? [password] : [user, password];
        await probeLogin(settings, login);
        if (timer === undefined) return;
        await auth(login);
        accepted = password;
        onNewLogin?.('accepted');
      } catch (error) {
        if (timer !== undefined && isReply(error)) onNewLogin?.('refused');
        pauseMs = RETRY_MS;
      }
    }
    timer &&= clock.setTimer(check, pauseMs);
  };
  timer = clock.setTimer(check, CHECK_MS);
  return () => {
    timer?.cancel();
    timer = undefined;
  };
}

/**
 * Tries a login on a new connection, and rejects if it fails. Redis 8 does not answer a refused AUTH while other
 * replies are pending, so on a connection in use every later command would get the reply of the next one.
 */
async function probeLogin(settings: ConnectionSettings, login: string[]): Promise<void> {
  const noHandshake = { db: 0, readOnly: false, user: undefined, readPassword: () => undefined };
  const options = connectionOptions({ ...settings, ...noHandshake }, () => null);
  const probe = survivingTlsErrors(new Redis({ ...options, lazyConnect: true })).on('error', () => {});
  try {
    await probe.connect();
    await probe.call('auth', ...login);
  } finally {
    probe.disconnect();
  }
}

const IGNORED_LOGIN_REPLIES: readonly (readonly [RegExp, IgnoredLogin])[] = [
  // The first wording is from Redis 5 and before, the second from Redis 6 and later.
  [/no password is set|without any password configured for the default user/, 'password'],
  [/wrong number of arguments for 'auth' command/, 'user'],
];

/**
 * Finds from an error reply to AUTH whether Redis ignored the password or the user. Undefined if it refused the login.
 */
export function ignoredPartOf(reply: string): IgnoredLogin | undefined {
  return IGNORED_LOGIN_REPLIES.find(([words]) => words.test(reply))?.[1];
}

/** Reports a login that Redis ignores. ioredis would print its own warning, as plain text in a JSON log. */
export function reportIgnoredLogin(
  redis: Redis,
  onIgnored: (part: IgnoredLogin, reply: Error) => void,
): void {
  const auth = redis.auth.bind(redis) as (...login: unknown[]) => Promise<'OK'>;
  const quietAuth = (...login: unknown[]) =>
    auth(...login).catch((error: Error) => {
      const part = ignoredPartOf(String(error));
      if (part === undefined) throw error;
      onIgnored(part, error);
      return 'OK' as const;
    });
  redis.auth = quietAuth as typeof redis.auth;
}
