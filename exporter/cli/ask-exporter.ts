import { request } from 'node:http';
import { text } from 'node:stream/consumers';

export interface ExporterRequest {
  /** `host:port`, `http://host:port` or `unix:/path`. */
  readonly address: string;
  readonly path: string;
  /** Posted as JSON; left out for a GET. */
  readonly body?: object;
  readonly token?: string;
}

/** Sends a request to a running exporter. Rejects when the exporter cannot be reached. */
export type AskExporter = (
  request: ExporterRequest,
) => Promise<{ readonly status: number; readonly text: string }>;

const TIMEOUT_MS = 5000;

/** The start of the URLs of the exporter at this address. */
export function originOf(address: string): string {
  return address.startsWith('unix:') ? 'http://localhost' : `http://${address.replace(/^http:\/\//, '')}`;
}

/** Sends the request over HTTP, to a TCP port or a unix socket. */
export const askExporter: AskExporter = ({ address, path, body, token }) => {
  const isSocket = address.startsWith('unix:');
  const options = {
    method: body === undefined ? 'GET' : 'POST',
    headers: {
      ...(body && { 'content-type': 'application/json' }),
      ...(token && { authorization: `Bearer ${token}` }),
    },
    agent: false,
    ...(isSocket && { socketPath: address.slice('unix:'.length) }),
  };
  return new Promise((resolve, reject) => {
    const sent = request(new URL(path, originOf(address)), options, (response) => {
      text(response).then((answer) => resolve({ status: response.statusCode ?? 0, text: answer }), reject);
    });
    sent.setTimeout(TIMEOUT_MS, () => sent.destroy(new Error(`no answer in ${TIMEOUT_MS} ms`)));
    sent.once('error', reject);
    sent.end(body && JSON.stringify(body));
  });
};
