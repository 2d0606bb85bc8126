import { isIP, isIPv6 } from 'node:net';
import type { ListenAddress } from '../../contract/listen-address.js';
import { InvalidValue } from './values.js';

/** Longest path of a unix socket in bytes. Linux allows 108, including the terminating zero byte. */
const MAX_SOCKET_PATH_BYTES = 107;
const HOST_NAME = /^[A-Za-z0-9]([A-Za-z0-9.-]{0,251}[A-Za-z0-9])?$/;

/** Reads `host:port`, `[IPv6]:port` or `unix:/path`. @throws InvalidValue */
export function readListenAddress(text: string): ListenAddress {
  return text.startsWith('unix:') ? readSocketPath(text.slice('unix:'.length)) : readTcpAddress(text);
}

/** Reads `host:port` or `[IPv6]:port`; a unix socket is refused, because Prometheus cannot scrape one. */
export function readTcpAddress(text: string): ListenAddress & { kind: 'tcp' } {
  const [, literal, name, digits] = /^(?:\[([^\]]+)\]|([^:[\]]+)):(\d{1,5})$/.exec(text) ?? [];
  const host = literal ?? name;
  if (host === undefined) throw new InvalidValue('must be host:port, such as 127.0.0.1:9723 or [::1]:9723');
  if (literal !== undefined && !isIPv6(literal))
    throw new InvalidValue('has no IPv6 address between [ and ]');
  if (name !== undefined && !isHostName(name))
    throw new InvalidValue('has no IP address or host name before the port');
  if (Number(digits) > 65_535) throw new InvalidValue('has a port above 65535');
  return { kind: 'tcp', host, port: Number(digits) };
}

/** Whether only this machine can reach the address. False for every host name other than `localhost`. */
export function isLocalOnly(address: ListenAddress): boolean {
  return address.kind === 'unix' || /^(127\.[\d.]+|::1|localhost)$/.test(address.host);
}

/** Whether two listeners need the same port: on one address, or where one of them listens on all addresses. */
export function isSamePort(one: ListenAddress, other: ListenAddress): boolean {
  if (one.kind === 'unix' || other.kind === 'unix' || one.port === 0 || one.port !== other.port) return false;
  const hosts = [one, other].map(({ host }) => (host === 'localhost' ? '127.0.0.1' : host));
  return hosts[0] === hosts[1] || hosts.some((host) => host === '0.0.0.0' || host === '::');
}

function readSocketPath(path: string): ListenAddress {
  if (!path.startsWith('/') || path.endsWith('/'))
    throw new InvalidValue('must name a file by its full path: unix:/path');
  if (Buffer.byteLength(path) > MAX_SOCKET_PATH_BYTES)
    throw new InvalidValue(
      `has a socket path of more than ${MAX_SOCKET_PATH_BYTES} bytes; choose a shorter one`,
    );
  if (path.includes('\0')) throw new InvalidValue('must not hold a zero byte');
  return { kind: 'unix', path };
}

/** A name of only digits and dots must be an IP address, so that `127.0.0.300` is rejected as a typo. */
function isHostName(name: string): boolean {
  return isIP(name) !== 0 || (HOST_NAME.test(name) && !/^[\d.]+$/.test(name));
}
