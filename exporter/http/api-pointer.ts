// An alert knows only the address of a sidecar's metrics. On the sidecar's host, that address leads a command to its API.

import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';

const HEADER = 'x-redis-lock-api';

/** The header that names the local listener, for a caller on the same host. */
export function apiPointer(caller: Socket, localAddress: string): Record<string, string> {
  if (!isSameHost(caller)) return {};
  const api = reachable(localAddress);
  return { [HEADER]: new URLSearchParams({ api, callerPort: String(caller.remotePort) }).toString() };
}

/**
 * The address in that header. Through a tunnel both ends look local, but the address would be that of another
 * exporter. The caller's port then differs, and the header is ignored.
 */
export function readApiPointer({ headers, socket }: IncomingMessage): string | undefined {
  const pointer = new URLSearchParams(String(headers[HEADER] ?? ''));
  const isDirect = isSameHost(socket) && pointer.get('callerPort') === String(socket.localPort);
  return (isDirect && pointer.get('api')) || undefined;
}

/** The address of a listener for callers on its host. That of all interfaces cannot be opened. */
export function reachable(address: string): string {
  return address.replace(/\/\/(0\.0\.0\.0|\[::\]):/, '//localhost:');
}

function isSameHost({ localAddress, remoteAddress = '' }: Socket): boolean {
  return remoteAddress === localAddress || /^(::ffff:)?127\./.test(remoteAddress);
}
