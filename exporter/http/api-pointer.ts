// A sidecar serves its metrics and its API on different ports, and an alert contains only the metrics address. So the
// metrics port sends a header with the API's address, which a CLI command on the same host can follow.

import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';

const HEADER = 'x-redis-lock-api';

/** Builds the header with the API's address. Returns no header unless the caller is on the same host. */
export function apiPointer(caller: Socket, localAddress: string): Record<string, string> {
  if (!isSameHost(caller)) return {};
  const api = reachable(localAddress);
  return { [HEADER]: new URLSearchParams({ api, callerPort: String(caller.remotePort) }).toString() };
}

/**
 * Reads the API's address from a response. Through a tunnel both ends look local, but the address would lead to another
 * exporter on the caller's host. So the header is ignored unless the caller's port in it is this socket's own port.
 */
export function readApiPointer({ headers, socket }: IncomingMessage): string | undefined {
  const pointer = new URLSearchParams(String(headers[HEADER] ?? ''));
  const isDirect = isSameHost(socket) && pointer.get('callerPort') === String(socket.localPort);
  return (isDirect && pointer.get('api')) || undefined;
}

/** Replaces the wildcard host `0.0.0.0` or `[::]`, which callers cannot open, with `localhost`. */
export function reachable(address: string): string {
  return address.replace(/\/\/(0\.0\.0\.0|\[::\]):/, '//localhost:');
}

function isSameHost({ localAddress, remoteAddress = '' }: Socket): boolean {
  return remoteAddress === localAddress || /^(::ffff:)?127\./.test(remoteAddress);
}
