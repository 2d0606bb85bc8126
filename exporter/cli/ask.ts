import { X509Certificate } from 'node:crypto';
import http from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import { checkServerIdentity, type PeerCertificate, rootCertificates } from 'node:tls';
import { explainTlsFailure } from '../../contract/tls-hint.js';
import { readApiPointer } from '../http/api-pointer.js';

/**
 * Credentials and trusted certificates for a CLI command's requests to an exporter. Certificates and key are PEM texts.
 */
export interface ExporterAccess {
  readonly token?: string;
  /** `user:password`; sent instead of the token. */
  readonly login?: string;
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  /** The certificate in the exporter's own settings. It is trusted under any host name. */
  readonly serverCert?: string;
}

export interface ExporterRequest extends ExporterAccess {
  /** `host:port`, `http://host:port`, `https://host:port` or `unix:/path`. */
  readonly address: string;
  readonly path: string;
  /** Posted as JSON; left out for a GET. */
  readonly body?: object;
  /** Timeout for inactivity on the socket. Default 5 s. */
  readonly timeoutMs?: number;
}

/** Sends a request to a running exporter. Rejects when the exporter cannot be reached. */
export type AskExporter = (
  request: ExporterRequest,
) => Promise<{ readonly status: number; readonly text: string }>;

/** An HTTP response of any status. */
export interface HttpAnswer {
  readonly status: number;
  /** Target of a redirect. */
  readonly location?: string | undefined;
  readonly text: string;
}

const TIMEOUT_MS = 5000;

/** The URL origin (scheme, host and port) for requests to the exporter at this address. */
function originOf(address: string): string {
  if (address.startsWith('unix:')) return 'http://localhost';
  return /^https?:\/\//i.test(address) ? address : `http://${address}`;
}

/** Sends the request over HTTP or HTTPS, to a TCP port or a unix socket. */
export const askExporter: AskExporter = async (request) => {
  const first = await send(request);
  const { status, text } = first.api === undefined ? first : await send({ ...request, address: first.api });
  return { status, text };
};

/**
 * Sends one request.
 * @returns the response. If the request reached the metrics port of an exporter on this host, `api` is the address of
 *   that exporter's API
 */
async function send(request: ExporterRequest): Promise<HttpAnswer & { readonly api: string | undefined }> {
  const { address, path, body, token, login, timeoutMs = TIMEOUT_MS } = request;
  const url = new URL(path, originOf(address));
  const isSecure = url.protocol === 'https:';
  const authorization = login ? `Basic ${Buffer.from(login).toString('base64')}` : token && `Bearer ${token}`;
  const options = {
    method: body === undefined ? 'GET' : 'POST',
    headers: { ...(body && { 'content-type': 'application/json' }), ...(authorization && { authorization }) },
    agent: false,
    ...(address.startsWith('unix:') && { socketPath: address.slice('unix:'.length) }),
    ...(isSecure && tlsOptions(request)),
  };
  return await new Promise((resolve, reject) => {
    const sent = (isSecure ? https : http).request(url, options, (response) => {
      const api = readApiPointer(response);
      text(response).then(
        (answer) => resolve({ status: response.statusCode ?? 0, text: answer, api }),
        reject,
      );
    });
    sent.setTimeout(timeoutMs, () => sent.destroy(new Error(`no answer in ${timeoutMs} ms`)));
    sent.on('error', (error) => reject(new Error(explainTlsFailure(error.message), { cause: error })));
    sent.end(body && JSON.stringify(body));
  });
}

function tlsOptions({ ca, cert, key, serverCert }: ExporterAccess) {
  if (serverCert === undefined) return { ca, cert, key };
  const own = new X509Certificate(serverCert);
  return {
    cert,
    key,
    ca: [own.toString(), ...(ca === undefined ? rootCertificates : [ca])],
    allowPartialTrustChain: true,
    // Skip the host name check for the exporter's own certificate, which usually names a service and not localhost.
    checkServerIdentity: (host: string, peer: PeerCertificate) =>
      own.raw.equals(peer.raw) ? undefined : checkServerIdentity(host, peer),
  };
}

/** Timeout of {@link fetchAnswer}. Long, because Prometheus queries over many days and exporters are slow. */
const FETCH_TIMEOUT_MS = 60_000;

/** Fetches a URL, and follows no redirect. Rejects when there is no response. */
export async function fetchAnswer(
  url: string,
  headers: Readonly<Record<string, string>>,
): Promise<HttpAnswer> {
  try {
    const response = await fetch(url, {
      headers,
      redirect: 'manual',
      signal: AbortSignal.timeout(FETCH_TIMEOUT_MS),
    });
    const location = response.headers.get('location') ?? undefined;
    return { status: response.status, location, text: await response.text() };
  } catch (error) {
    // fetch hides the reason, such as ECONNREFUSED, in the cause.
    throw error instanceof Error && error.cause instanceof Error ? error.cause : error;
  }
}
