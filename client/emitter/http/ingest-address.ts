import { RedisLockError } from '../../../contract/errors.js';
import { DEFAULT_INGEST_ADDRESS, EVENTS_PATH } from '../../../contract/wire/constants.js';

const UNIX_PREFIX = 'unix:';
/** Matches an address that has a path. A comma after it may be part of the path instead of a separator. */
const IN_PATH = /^\s*(unix:|(\w+:\/\/)?[^/]+\/[^/])/;
/**
 * Matches text after a comma that starts a new address instead of continuing a path: a scheme, a host with a port, or
 * nothing.
 */
const NEXT_ADDRESS = /^\s*(unix:|\w+:\/\/|[^/]+:\d+(\/|\s*$)|$)/;

/** Where batches are posted, in the terms of `node:http`. */
export interface IngestAddress {
  /** The address as shown in messages. Never contains a secret. */
  readonly text: string;
  readonly secure: boolean;
  readonly path: string;
  readonly target:
    | { readonly hostname: string; readonly port: number | undefined }
    | { readonly socketPath: string };
}

/**
 * Parses one address or those of all shards, in their order: a list, or a text with commas. Empty and repeated entries are
 * refused, because skipping one would send locks to other shards than the other clients do.
 *
 * @throws RedisLockError `invalid_option`; the message names an entry by its position
 */
export function parseIngestAddresses(
  url: string | readonly string[] | undefined,
  socketPath: string | undefined,
): IngestAddress[] {
  const entries = [url ?? []].flat().flatMap(splitAtCommas);
  if (Array.isArray(url) && entries.length === 0) throw badUrl('url is an empty list');
  if (entries.length <= 1 || socketPath !== undefined) return [parseIngestAddress(entries[0], socketPath)];
  const addresses = entries.map((entry, index) => parseUrl(entry.trim(), `entry ${index + 1} of url`));
  for (const [index, { text }] of addresses.entries()) {
    const first = addresses.findIndex((other) => other.text === text);
    if (first < index) throw badUrl(`entries ${first + 1} and ${index + 1} of url are the same address`);
  }
  return addresses;
}

function splitAtCommas(text: string, index: number): string[] {
  if (typeof text !== 'string') throw badUrl(`entry ${index + 1} of url is not a string`);
  const entries: string[] = [];
  for (const part of text.split(',')) {
    const continuesPath = IN_PATH.test(entries.at(-1) ?? '') && !NEXT_ADDRESS.test(part);
    entries.push(continuesPath ? `${entries.pop()},${part}` : part);
  }
  return entries;
}

/**
 * Parses the address of the exporter: `http://host:port`, `https://…`, `host:port`, `unix:/path`, or a separate socket
 * path. A path in the URL is put before `EVENTS_PATH`. Default: `127.0.0.1:9723`, the exporter's default.
 *
 * @throws RedisLockError `invalid_option`; the message does not repeat the value, which may contain a password
 */
export function parseIngestAddress(url: string | undefined, socketPath: string | undefined): IngestAddress {
  if (url !== undefined && socketPath !== undefined) throw badUrl('url and socketPath exclude each other');
  if (socketPath !== undefined) return unixAddress(socketPath, 'socketPath');
  return parseUrl(url ?? DEFAULT_INGEST_ADDRESS, 'url');
}

/** Parses one address. @param name how error messages refer to it, such as `entry 2 of url` */
function parseUrl(text: string, name: string): IngestAddress {
  if (text === '') throw badUrl(`${name} is empty`);
  if (text.startsWith(UNIX_PREFIX))
    return unixAddress(text.slice(UNIX_PREFIX.length), `the socket in ${name}`);
  return httpAddress(text.includes('://') ? text : `http://${text}`, name);
}

function unixAddress(socketPath: string, name: string): IngestAddress {
  if (!socketPath.startsWith('/')) throw badUrl(`${name} must be an absolute path`);
  const text = `${UNIX_PREFIX}${socketPath}`;
  return { text, secure: false, path: EVENTS_PATH, target: { socketPath } };
}

function httpAddress(text: string, name: string): IngestAddress {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (!url || (url.protocol !== 'http:' && url.protocol !== 'https:')) {
    throw badUrl(`${name} must be http://host:port, https://host:port or unix:/path`);
  }
  if (url.username || url.password || url.search || url.hash) {
    throw badUrl(
      `${name} must hold no user, password, query or fragment (the exporter’s secret belongs in token or login)`,
    );
  }
  const base = url.pathname.replace(/\/+$/, '');
  return {
    text: `${url.origin}${base}`,
    secure: url.protocol === 'https:',
    path: `${base}${EVENTS_PATH}`,
    // Remove the brackets of an IPv6 literal, because the resolver would treat them as part of a name.
    target: {
      hostname: url.hostname.replace(/^\[(.*)\]$/, '$1'),
      port: url.port === '' ? undefined : Number(url.port),
    },
  };
}

function badUrl(fault: string): RedisLockError {
  return new RedisLockError('invalid_option', `The address of the exporter cannot be used: ${fault}`);
}
