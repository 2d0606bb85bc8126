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

/** Sends the request over HTTP, to a TCP port or a unix socket. */
export const askExporter: AskExporter = ({ address, path, body, token }) => {
  const isSocket = address.startsWith('unix:');
  const base = isSocket ? 'http://localhost' : `http://${address.replace(/^http:\/\//, '')}`;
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
    const sent = request(new URL(path, base), options, (response) => {
      text(response).then((answer) => resolve({ status: response.statusCode ?? 0, text: answer }), reject);
    });
    sent.setTimeout(TIMEOUT_MS, () => sent.destroy(new Error(`no answer in ${TIMEOUT_MS} ms`)));
    sent.once('error', reject);
    sent.end(body && JSON.stringify(body));
  });
};
