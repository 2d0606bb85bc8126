// Reads the address of a server as people write it. No error here quotes its input, which may contain a password.

import { invalidOption } from '../options/option-checks.js';

/** Maps each accepted scheme to one that ioredis knows. ioredis would read any other scheme as a host name. */
const SCHEMES: ReadonlyMap<string, string> = new Map([
  ['redis', 'redis://'],
  ['valkey', 'redis://'],
  ['rediss', 'rediss://'],
  ['valkeys', 'rediss://'],
]);
const SOCKET = /^(?:(?:redis\+|valkey\+)?unix:(?:\/\/)?)?(\/(?!\/).*)$/is;
const SCHEME = /^([a-z][\w+.:-]*):\/\//i;
const SEVERAL_SERVERS = 'for Sentinel or Cluster, give the option sentinels or cluster';

/**
 * Returns a URL in the form that ioredis understands.
 * @throws RedisLockError `invalid_option`
 */
export function readUrl(given: unknown): string {
  if (typeof given !== 'string' && !(given instanceof URL)) throw invalidOption('url must be a string');
  // Environment files often leave whitespace and quotes around a value.
  const text = String(given)
    .trim()
    .replace(/^(["'])(.*)\1$/, '$2');
  const [, socket] = SOCKET.exec(text) ?? [];
  if (socket !== undefined) return socket;
  const [written = '', name] = SCHEME.exec(text) ?? [];
  const scheme = name === undefined ? '' : SCHEMES.get(name.toLowerCase());
  if (scheme === undefined)
    throw invalidOption(
      `url must begin with redis://, rediss://, valkey://, valkeys:// or unix:///; ${SEVERAL_SERVERS}`,
    );
  const rest = text.slice(written.length);
  checkAfterScheme(rest.replace(/^\/\//, ''), { hasScheme: scheme !== '' || rest.startsWith('//') });
  return scheme + rest;
}

/** Refuses a URL in the option `host`, because the failed lookup of that name would quote it. */
export function checkHost(host: unknown): void {
  if (typeof host === 'string' && /[@/]/.test(host))
    throw invalidOption('host must be a name or an IP address; give a URL as url, and a socket as path');
}

/**
 * Refuses a list of hosts, and a password with an unescaped character such as `/` or `#`. Otherwise the password could
 * leak: ioredis would look part of it up as a host name or a socket, or Node would quote the whole URL in its error.
 */
function checkAfterScheme(rest: string, { hasScheme }: { readonly hasScheme: boolean }): void {
  if (/^[^/?]*,/.test(rest.slice(rest.lastIndexOf('@') + 1)))
    throw invalidOption(`url must name one server, without a comma; ${SEVERAL_SERVERS}`);
  const full = `redis://${rest}`;
  const parsed = URL.canParse(full) ? new URL(full) : undefined;
  if (parsed === undefined || `${parsed.pathname}${parsed.hash}`.includes('@') || !hasValidEscapes(parsed))
    throw invalidOption(
      'url cannot be read; user and password in it must be percent-encoded (@ is %40, / is %2F, # is %23, % is %25)',
    );
  // Without a scheme, ioredis takes the number of the database for the path of a socket.
  if (!hasScheme && /^\/\d+$/.test(parsed.pathname))
    throw invalidOption('url must begin with redis:// if it names a database');
}

function hasValidEscapes({ username, password }: URL): boolean {
  try {
    decodeURIComponent(`${username}:${password}`);
    return true;
  } catch {
    return false;
  }
}
