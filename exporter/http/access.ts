import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Clock } from '../../contract/clock.js';
import { parseTokens } from '../../contract/token-file.js';
import type { Logins } from './logins.js';
import { RequestRefused } from './refusals.js';

/** Returns the currently valid tokens. Called for each request. If the list is empty, no token is accepted. */
type TokenSource = () => readonly string[];

export interface AccessRules {
  /** The exporter is about to end: everything is refused with 503, so that clients try again elsewhere or later. */
  isClosing(): boolean;
  /** The valid tokens. If omitted, no token is required. */
  readonly tokens?: TokenSource;
  /** A proxy in front of the exporter checks the logins. */
  readonly isLoginByProxy?: boolean | undefined;
  /** Checks the passwords of web users (HTTP basic auth). If omitted, there are no web users. */
  readonly logins?: Logins | undefined;
}

/** @throws RequestRefused when the exporter is about to end */
export function checkOpen(rules: AccessRules): void {
  if (!rules.isClosing()) return;
  const message = 'The exporter is ending: send the batch again when it is back';
  throw new RequestRefused('shutting_down', message, { 'retry-after': '1' });
}

/**
 * Checks whether a request is allowed, in this order:
 * - On a loopback connection, `Host` must be a loopback name or a name in the server's certificate, which prevents DNS
 *   rebinding. The port is ignored, because a tunnel changes it. Any `Host` is accepted on a unix socket, and on other
 *   interfaces, where the exporter or a proxy requires a token or login.
 * - `Origin`, if sent, must be the origin that the request went to, which keeps out pages of other sites. Only browsers
 *   send it.
 * - The token or login must be valid.
 *
 * If web users exist, only they may read. Events may also be posted with a token, or on a unix socket if no tokens are
 * configured. If a proxy checks the login, everybody may read, and events need a token or a unix socket.
 *
 * @returns a promise only if a password must be checked
 * @throws RequestRefused
 */
export function checkAccess(
  request: IncomingMessage,
  rules: AccessRules,
  purpose: 'post-events' | 'read',
): Promise<void> | undefined {
  checkOpen(rules);
  const { host, origin, authorization } = request.headers;
  const { socket } = request;
  if (isLoopback(socket.localAddress) && !isLoopbackName(host) && !isCertifiedName(host, socket))
    throw new RequestRefused(
      'forbidden',
      'The Host header must name this machine: localhost, 127.0.0.1 or [::1]',
    );
  if (origin !== undefined && !isSameOrigin(origin, host, socket))
    throw new RequestRefused(
      'forbidden',
      'Requests of web pages from elsewhere are refused (their Origin is another)',
    );
  if (rules.isLoginByProxy) {
    if (purpose === 'read') return undefined;
    if (!rules.tokens && !isUnixSocket(socket))
      throw new RequestRefused('forbidden', 'Events need a token: start the exporter with --token-file');
  }
  if (rules.logins?.hasUsers()) {
    const mayPost = rules.tokens ? isTokenValid(authorization, rules.tokens()) : isUnixSocket(socket);
    return purpose === 'post-events' && mayPost ? undefined : rules.logins.require(authorization);
  }
  if (rules.tokens && !isTokenValid(authorization, rules.tokens())) {
    const problem = authorization === undefined ? 'A token is needed' : 'The token is wrong';
    // Offer Basic to browsers, because they show no login prompt for Bearer.
    const isBrowser = request.headers.accept?.includes('text/html');
    const scheme = isBrowser ? 'Basic realm="a token as password"' : 'Bearer';
    const advice = isBrowser
      ? 'Reload the page. Type any user name, and the token as the password'
      : 'Give a command the --config or --token-file of the exporter, or send the header Authorization: Bearer TOKEN';
    throw new RequestRefused('unauthorized', `${problem}. ${advice}`, { 'www-authenticate': scheme });
  }
  return undefined;
}

/**
 * Recognises a unix socket by its missing address. Closed sockets are excluded, because they have no address either.
 */
function isUnixSocket(socket: Socket): boolean {
  return socket.localAddress === undefined && !socket.destroyed;
}

/** Whether this is a loopback address. False for a unix socket, whose address is undefined. */
function isLoopback(address: string | undefined): boolean {
  return address !== undefined && /^(::1$|127\.|::ffff:127\.)/.test(address);
}

function isLoopbackName(host: string | undefined): boolean {
  return host !== undefined && /^(localhost|127\.\d+\.\d+\.\d+|\[::1\])(:\d*)?$/i.test(host);
}

function isCertifiedName(host: string | undefined, socket: Socket): boolean {
  const [, name] = /^([\w-][\w.-]*)(:\d*)?$/.exec(host ?? '') ?? [];
  return (
    name !== undefined &&
    socket instanceof TLSSocket &&
    socket.getX509Certificate()?.checkHost(name) !== undefined
  );
}

/**
 * Whether `Origin` matches `Host`. An https origin also matches on a plain connection, because a proxy may terminate
 * TLS.
 */
function isSameOrigin(origin: string, host: string | undefined, socket: Socket): boolean {
  if (host === undefined) return false;
  return origin === `https://${host}` || (origin === `http://${host}` && !(socket instanceof TLSSocket));
}

/** Compares the sent token with every valid token in constant time, to prevent timing attacks. */
function isTokenValid(authorization: string | undefined, tokens: readonly string[]): boolean {
  const digest = digestOf(sentToken(authorization));
  let valid = false;
  for (const token of tokens) {
    if (timingSafeEqual(digest, digestOf(token)) && token !== '') valid = true;
  }
  return valid;
}

/**
 * Extracts the token from a Bearer header, or from the password of a Basic header with any user, as browsers send it.
 */
function sentToken(authorization = ''): string {
  const [, scheme = '', text = ''] = /^(Bearer|Basic) +(\S+) *$/i.exec(authorization) ?? [];
  if (scheme.toLowerCase() !== 'basic') return text;
  return Buffer.from(text, 'base64')
    .toString()
    .replace(/^[^:]*:/, '');
}

function digestOf(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}

/** How long the token file is cached, so that a flood of requests does not cause a flood of file reads. */
const READ_EVERY_MS = 2000;

/**
 * Returns a reader of a file with one token per line, which it rereads every {@link READ_EVERY_MS} at most. If the file
 * is unreadable or empty, the last tokens stay valid. A file with only comments revokes them, because somebody has
 * commented them out.
 */
export function createTokenSource(
  path: string,
  readFile: (path: string) => string,
  clock: Pick<Clock, 'monoMs'>,
): TokenSource {
  let tokens: readonly string[] = [];
  let readAtMs = Number.NEGATIVE_INFINITY;
  return () => {
    if (clock.monoMs() - readAtMs < READ_EVERY_MS) return tokens;
    readAtMs = clock.monoMs();
    // A file that is being replaced must not lock clients out, which would drop events. To revoke, write other tokens.
    try {
      const text = readFile(path);
      if (text.trim() !== '') tokens = parseTokens(text);
    } catch {
      // The last tokens stay in force.
    }
    return tokens;
  };
}
