import { type ServerResponse, STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';
import type { Refusal } from '../../contract/wire/batch.js';
import { REFUSALS } from '../../contract/wire/refusals.js';

export type ConnectionRefusal =
  'headers_too_large' | 'request_timeout' | 'bad_request' | 'method_not_allowed';

/**
 * Ends a connection on which no request could be read: broken HTTP, headers too large, or too slow. Sends a JSON error
 * first, unless a response has already begun or the client is gone.
 * @returns the refusal that was sent, if any
 */
export function refuseConnection(
  error: Error,
  socket: Duplex,
  answer: ServerResponse | undefined,
): ConnectionRefusal | undefined {
  const begun = answer?.headersSent === true && !answer.writableFinished;
  if (begun || !socket.writable) {
    socket.destroy();
    return undefined;
  }
  switch ('code' in error ? error.code : undefined) {
    case 'HPE_HEADER_OVERFLOW':
      return endWith(socket, 'headers_too_large', 'The headers are too large');
    case 'ERR_HTTP_REQUEST_TIMEOUT':
      return endWith(socket, 'request_timeout', 'The request did not come to its end in time');
    default:
      return endWith(socket, 'bad_request', 'This is not an HTTP/1.1 request');
  }
}

/** Refuses a CONNECT request and ends its connection, because the exporter is not a proxy. */
export function refuseTunnel(socket: Duplex): ConnectionRefusal {
  return endWith(socket, 'method_not_allowed', 'CONNECT is not taken here: this is no proxy');
}

function endWith(socket: Duplex, id: ConnectionRefusal, message: string): ConnectionRefusal {
  const refusal: Refusal = { error: { id, message } };
  const body = `${JSON.stringify(refusal)}\n`;
  const { status } = REFUSALS[id];
  const head = [
    `HTTP/1.1 ${status} ${STATUS_CODES[status]}`,
    'Content-Type: application/json; charset=utf-8',
    `Content-Length: ${Buffer.byteLength(body)}`,
    'Connection: close',
  ];
  socket.on('error', () => {});
  socket.end(`${head.join('\r\n')}\r\n\r\n${body}`, () => socket.destroy());
  return id;
}
