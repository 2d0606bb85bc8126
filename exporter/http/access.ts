import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Clock } from '../../contract/clock.js';
import { parseTokens } from '../../contract/token-file.js';
import type { Logins } from './logins.js';
import { RequestRefused } from './refusals.js';

/** The tokens that are valid now, asked for with each request. Without any, every request is refused. */
type TokenSource = () => readonly string[];

export interface AccessRules {
  /** The exporter is about to end: everything is refused with 503, so that clients try again elsewhere or later. */
  isClosing(): boolean;
  /** Left out: no token is asked for. */
  readonly tokens?: TokenSource;
  /** A proxy in front of the exporter checks the logins. */
  readonly isLoginByProxy?: boolean | undefined;
  /** Left out: there are no web users. */
  readonly logins?: Logins | undefined;
}

/** @throws RequestRefused when the exporter is about to end */
export function checkOpen(rules: AccessRules): void {
  if (!rules.isClosing()) return;
  const message = 'The exporter is ending: send the batch again when it is back';
  throw new RequestRefused('shutting_down', message, { 'retry-after': '1' });
}

/**
 * Checks whether a request is allowed: by its `Host`, its `Origin` and its token or login, in this order.
 *
 * On a loopback connection `Host` must be a loopback name or one of the certificate, whatever its port (a tunnel
 * changes that): a page that points its own name at 127.0.0.1 is kept out. On a unix socket, and beyond loopback, where
 * a token or login is required here or by a proxy, any will do.
 * `Origin` must be the very origin that the request went to: pages of others are kept out. Clients
 * that are no browsers send none.
 *
 * Where web users exist, only they may read. Events may also be posted with a token, or on a unix socket that needs none.
 * Where a proxy checks the login, everybody may read, and events need a token or a unix socket.
 *
 * @returns a promise only where a password must be checked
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
    const message = 'A token is needed: send the header Authorization: Bearer and a token of --token-file';
    // A browser asks the person only for a scheme that it knows.
    const isBrowser = request.headers.accept?.includes('text/html');
    const scheme = isBrowser ? 'Basic realm="a token as password"' : 'Bearer';
    throw new RequestRefused('unauthorized', message, { 'www-authenticate': scheme });
  }
  return undefined;
}

/** A closed TCP connection has no address either. */
function isUnixSocket(socket: Socket): boolean {
  return socket.localAddress === undefined && !socket.destroyed;
}

/** A unix socket has no address. */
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

/** A plain connection may come from a proxy that ended TLS. */
function isSameOrigin(origin: string, host: string | undefined, socket: Socket): boolean {
  if (host === undefined) return false;
  return origin === `https://${host}` || (origin === `http://${host}` && !(socket instanceof TLSSocket));
}

/** Compares with every token, in a time that depends on none. */
function isTokenValid(authorization: string | undefined, tokens: readonly string[]): boolean {
  const digest = digestOf(sentToken(authorization));
  let valid = false;
  for (const token of tokens) {
    if (timingSafeEqual(digest, digestOf(token)) && token !== '') valid = true;
  }
  return valid;
}

/** A browser asks the person, who gives a token as the password of any user. */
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

/** A changed file is noticed within this; reading it for every request would let a flood of requests read it. */
const READ_EVERY_MS = 2000;

/**
 * Gives the tokens of a file, one a line, read again now and then. A file that cannot be read, or is empty, leaves
 * the last tokens in force. A file with only comments revokes them, because somebody has commented them out.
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
