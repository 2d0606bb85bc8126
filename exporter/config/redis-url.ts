import { isIP } from 'node:net';
import { explainConnectionString, isConnectionString } from './connection-string.js';
import { InvalidValue, MASK, Secret, type Warn } from './values.js';

export interface HostPort {
  readonly host: string;
  readonly port: number;
}

type RedisAddress =
  | ({ readonly kind: 'tcp'; readonly tls: boolean } & HostPort)
  | { readonly kind: 'unix'; readonly path: string }
  | {
      readonly kind: 'sentinel';
      readonly hosts: readonly HostPort[];
      /** The name under which the Sentinels monitor the master. */
      readonly master: string;
      /** Applies to both Sentinels and servers. */
      readonly tls: boolean;
    }
  | {
      readonly kind: 'cluster';
      /** Seed nodes, from which the others are discovered. */
      readonly hosts: readonly HostPort[];
      readonly tls: boolean;
    };

/** One Redis deployment and database, as a URL names it. */
export interface RedisTarget {
  readonly address: RedisAddress;
  readonly db: number;
  readonly user: string | undefined;
  readonly password: Secret | undefined;
}

const DEFAULT_PORT = 6379;
const DEFAULT_SENTINEL_PORT = 26_379;
/** Highest accepted database number. Redis itself has no limit, but a higher number is taken for a typo. */
export const MAX_DB = 99_999;
export const REDIS_URL_FORMS =
  'redis://[user[:password]@]host[:port][/db], redis+sentinel://[…@]host[:port],…/master[/db], ' +
  'redis+cluster://[…@]host[:port],…, each with rediss for TLS, or valkey for redis; host:port; or unix:/path[?db=n]';
const ENCODE =
  'must be percent-encoded where user or password hold a character such as @ : / # % (@ is %40); ' +
  'or hand the password over with --redis-password-file';

/** Matches `scheme://[login@]hosts[/path][/]`. The `URL` class cannot parse a list of hosts. */
const SERVER_URL = /^(rediss?)(?:\+(sentinel|cluster))?:\/\/(?:([^/#]*)@)?([^@/#]*)(?:\/([^@#]*?))?\/?$/i;

const HOST_PORT = /^(?:(?:[\w.-]+|\[[\da-f:.]+\]):\d{1,5}|localhost|\d+\.\d+\.\d+\.\d+)(?:\/\d+)?$/i;

/** The URL suffix with which Rust's Redis client turns certificate verification off. */
const INSECURE = /#insecure$/i;

/** Whether a word on the command line is meant as the address of Redis, be it valid or not. */
export function isAddress(word: string): boolean {
  return /^(?:[a-z+]+:\/\/|unix:)/i.test(word) || HOST_PORT.test(word) || isConnectionString(word);
}

/**
 * Reads the URL of a Redis deployment. User and password are percent-decoded.
 * @throws InvalidValue whose message never repeats the URL, which may hold a password
 */
export function readRedisUrl(text: string, warn: Warn): RedisTarget {
  // `docker --env-file` and some templates leave quotes around a value.
  const unquoted = /^(["'])(.*)\1$/s.exec(text)?.[2]?.trim() ?? text;
  if (isConnectionString(unquoted)) throw new InvalidValue(explainConnectionString(unquoted));
  const [url = '', ...rest] = unquoted.replace(INSECURE, '').split('?');
  const query = rest.join('?');
  if (/[@#]/.test(query)) throw new InvalidValue(ENCODE);
  const target = url.startsWith('unix:') ? readSocketUrl(url) : readServerUrl(withRedisScheme(url));
  const parameters = new URLSearchParams(query);
  const db = readDbParameter(parameters, target.db);
  if (target.address.kind === 'cluster' && db !== 0)
    throw new InvalidValue('must end after the hosts: a cluster has database 0 only');
  const { address } = target;
  const asksForTls = address.kind !== 'unix' && [...parameters].some(isTlsSwitch);
  const ignored = [...parameters].filter((one) => one[0] !== 'db' && !(asksForTls && isTlsSwitch(one)));
  warnOfIgnored(INSECURE.test(unquoted) ? [...ignored, ['insecure', 'true']] : ignored, warn);
  return { ...target, db, address: asksForTls ? { ...address, tls: true } : address };
}

/** Whether a valid URL names a database explicitly, even database 0. */
export function namesDatabase(text: string): boolean {
  const [url = '', query = ''] = text
    .replace(/["'\s]+$/, '')
    .replace(INSECURE, '')
    .split('?');
  const path = /^[^:]*\+sentinel:/i.test(url) ? /[^/]\/[^/]+\/\d+\/?$/ : /[^/]\/\d+\/?$/;
  return new URLSearchParams(query).has('db') || (!url.includes('unix:') && path.test(url));
}

function withRedisScheme(url: string): string {
  if (HOST_PORT.test(url)) return `redis://${url}`;
  // PHP's clients write tls:// for rediss://.
  return url.replace(/^valkey(?=s?[:+])/i, 'redis').replace(/^tls:/i, 'rediss:');
}

function readSocketUrl(url: string): RedisTarget {
  const path = url.replace(/^unix:(\/\/(?=\/))?/, '');
  if (!path.startsWith('/')) throw new InvalidValue(`must be ${REDIS_URL_FORMS}`);
  return { address: { kind: 'unix', path }, db: 0, user: undefined, password: undefined };
}

function readServerUrl(url: string): RedisTarget {
  if (!/^rediss?(\+sentinel|\+cluster)?:\/\//i.test(url))
    throw new InvalidValue(`must be ${REDIS_URL_FORMS}`);
  const parts = SERVER_URL.exec(url);
  if (parts === null) throw new InvalidValue(ENCODE);
  const [, scheme = '', kind = '', login = '', list = '', path = ''] = parts;
  const tls = scheme.toLowerCase() === 'rediss';
  const isSentinel = kind.toLowerCase() === 'sentinel';
  const hosts = readHosts(list, isSentinel ? DEFAULT_SENTINEL_PORT : DEFAULT_PORT);
  const [master = '', ...db] = isSentinel ? path.split('/') : ['', path];
  if (isSentinel && master === '')
    throw new InvalidValue(
      'must have the name of the master after the Sentinels: redis+sentinel://host:port,host:port/master',
    );
  const [, user = '', password = ''] = /^([^:]*):?(.*)$/s.exec(login) ?? [];
  const target = {
    db: readDb(db.join('/')),
    user: decode(user) || undefined,
    password: password === '' ? undefined : new Secret(decode(password)),
  };
  if (isSentinel) return { address: { kind: 'sentinel', hosts, master: decode(master), tls }, ...target };
  if (kind !== '') return { address: { kind: 'cluster', hosts, tls }, ...target };
  const [server, ...others] = hosts;
  if (server === undefined || others.length > 0)
    throw new InvalidValue('names several hosts: begin it with redis+sentinel:// or redis+cluster://');
  return { address: { kind: 'tcp', ...server, tls }, ...target };
}

function readHosts(list: string, defaultPort: number): HostPort[] {
  return list.split(',').map((text) => {
    if (/^[\da-f]*:[\da-f]*:[\da-f:.]*$/i.test(text))
      throw new InvalidValue('has an IPv6 address without brackets: write it as redis://[::1]:6379');
    const [, literal, name, digits] = /^(?:\[([\da-f:.]+)\]|([^:[\]\s=]+))(?::(\d{1,5}))?$/i.exec(text) ?? [];
    const host = literal ?? name;
    const port = Number(digits ?? defaultPort);
    if (host === undefined || port < 1 || port > 65_535)
      throw new InvalidValue(`has no host, or one with a wrong port: it must be ${REDIS_URL_FORMS}`);
    return { host, port };
  });
}

function readDb(text: string): number {
  if (!/^\d{0,5}$/.test(text))
    throw new InvalidValue(`must end in the number of a database, 0 to ${MAX_DB}; or it ${ENCODE}`);
  return Number(text);
}

/**
 * Returns the value of the URL's `db=` parameter, or without one the argument `db`, which comes from the URL's path.
 */
function readDbParameter(parameters: URLSearchParams, db: number): number {
  const text = parameters.get('db') ?? String(db);
  if (!/^\d{1,5}$/.test(text))
    throw new InvalidValue(`must have the number of a database after db=, 0 to ${MAX_DB}`);
  if (db !== 0 && db !== Number(text))
    throw new InvalidValue(`names two databases: ${db}, and ${text} after db=`);
  return Number(text);
}

type Parameter = readonly [name: string, value: string];

/** Whether a URL parameter turns TLS on, such as `ssl=true`. Ignoring it would send the password in the clear. */
function isTlsSwitch([name, value]: Parameter): boolean {
  return /^(?:ssl|tls)$/i.test(name) && /^(?:true|1|yes)$/i.test(value);
}

/**
 * Advice on which flag to use instead of an ignored URL parameter. Patterns match `name=value`; the first match wins.
 */
const REPLACEMENTS: readonly (readonly [RegExp, string])[] = [
  [
    /^[^=]*(?:cert_?reqs|verif|check_?hostname|unauthorized|insecure|self_?signed)[^=]*=(?!(?:cert_)?required$|full$)/i,
    'The certificate of Redis is always verified: if it is refused, give its authority or the certificate itself ' +
      'with --redis-ca, and its name with --redis-server-name',
  ],
  [/^[^=]*(?:server_?name|peer_name|sni\b)/i, 'Give the name in the certificate with --redis-server-name'],
  [/^[^=]*(?:ca_?(?:cert|file|path|data)|\bca\b)/i, 'Give the authority with --redis-ca'],
  [
    /^[^=]*(?:cert_?file|key_?file|local_(?:cert|pk))/i,
    'Give a client certificate with --redis-cert and --redis-key',
  ],
  [/^(?:password|auth|user(?:name)?)\b/i, 'Give the login with --redis-user and --redis-password-file'],
];

/** Warns of ignored URL parameters, which are meant for an application's client library. Never shows their values. */
function warnOfIgnored(ignored: readonly Parameter[], warn: Warn): void {
  if (ignored.length === 0) return;
  // Hide an unusual name, or a name without a value, because it may be part of a password.
  const names = ignored.map(([name, value]) =>
    value !== '' && /^[a-z_]{1,32}(?:\[[a-z_]{1,32}\]|\.[a-z_]{1,32})?$/i.test(name) ? name : '…',
  );
  const advice = ignored.flatMap((one) => REPLACEMENTS.find(([form]) => form.test(one.join('=')))?.[1] ?? []);
  warn([`has parameters that are ignored: ${[...new Set(names)].join(', ')}`, ...new Set(advice)].join('. '));
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new InvalidValue(ENCODE);
  }
}

/**
 * Reads the host name or IP address that a certificate is for. Also accepts OpenSSL's notation, such as
 * `DNS:*.example.com`.
 * @throws InvalidValue
 */
export function readServerName(text: string): string {
  const name = text.replace(/^(?:DNS:|IP(?: Address)?:|CN ?= ?)/i, '');
  if (isIP(name) === 0 && !/^(?:\*\.)?[\w-][\w .-]{0,252}$/.test(name))
    throw new InvalidValue('must be a host name or an IP address, without a scheme or a port');
  return name;
}

/** The target as a URL without its password. */
export function writeRedisTarget({ address, db, user = '', password }: RedisTarget): string {
  if (address.kind === 'unix') return `unix:${address.path}?db=${db}`;
  const scheme = `${address.tls ? 'rediss' : 'redis'}${address.kind === 'tcp' ? '' : `+${address.kind}`}`;
  const login = `${encodeURIComponent(user)}${password === undefined ? '' : `:${MASK}`}`;
  const master = address.kind === 'sentinel' ? `/${encodeURIComponent(address.master)}` : '';
  const path = address.kind === 'cluster' ? '' : `${master}/${db}`;
  return `${scheme}://${login === '' ? '' : `${login}@`}${writeHosts(address)}${path}`;
}

/** Removes the default database from a written URL. An address that names none covers all, which `/0` would end. */
export function withoutDatabase(url: string): string {
  return url.replace(/(\/|\?db=)0$/, '');
}

/** The address without user, password and database: `host:port`, several with commas, or the path of the socket. */
export function writeRedisAddress({ address }: RedisTarget): string {
  if (address.kind === 'unix') return `unix:${address.path}`;
  return `${address.kind === 'sentinel' ? `${address.master} of ` : ''}${writeHosts(address)}`;
}

function writeHosts(address: Exclude<RedisAddress, { kind: 'unix' }>): string {
  const hosts = address.kind === 'tcp' ? [address] : address.hosts;
  return hosts.map(({ host, port }) => `${host.includes(':') ? `[${host}]` : host}:${port}`).join(',');
}

const LOOPBACK_NAMES: ReadonlySet<string> = new Set(['localhost', '127.0.0.1', '::1']);

/** Identifies the server of a URL, so that all its databases get the same key. Host names are not resolved. */
export function serverKey({ address }: RedisTarget): string {
  if (address.kind === 'unix') return `unix:${address.path}`;
  const hosts = (address.kind === 'tcp' ? [address] : address.hosts).map(({ host, port }) => {
    const name = host.toLowerCase();
    return `${LOOPBACK_NAMES.has(name) ? 'localhost' : name}:${port}`;
  });
  return `${address.kind} ${address.kind === 'sentinel' ? address.master : ''} ${hosts.sort().join(',')}`;
}
