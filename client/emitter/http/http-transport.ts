import http from 'node:http';
import https from 'node:https';
import type { SecureContext } from 'node:tls';
import type { Clock } from '../../../contract/clock.js';
import { explainTlsFailure } from '../../../contract/tls-hint.js';
import { parseTokens } from '../../../contract/token-file.js';
import { MAX_BODY_BYTES } from '../../../contract/wire/constants.js';
import type { PostPort } from './batch-sender.js';
import type { IngestAddress } from './ingest-address.js';
import { judgeAnswer, retry, type Verdict } from './response.js';

/** Maximum size of a response. Enough even if every event of the batch was rejected. */
const MAX_ANSWER_BYTES = MAX_BODY_BYTES;

/** The secret of the exporter's `--token-file`; a function is called before each attempt, so that it may be rotated. */
export type Token = string | (() => string);

/** TLS settings for the connection to the exporter. Each value is the content of a PEM file, not its path. */
export interface EmitterTls {
  /** The authority that signed the exporter's certificate. Default: the authorities that Node trusts. */
  readonly ca?: string | Uint8Array | undefined;
  /** The client certificate, where the exporter requires one. */
  readonly cert?: string | Uint8Array | undefined;
  /** The private key of `cert`. */
  readonly key?: string | Uint8Array | undefined;
}

/** A user of the exporter's `--web.config.file`. A password function is called before each attempt. */
export interface EmitterLogin {
  readonly user: string;
  readonly password: string | (() => string);
}

/** How batches are posted. */
export interface HttpTransportOptions {
  readonly address: IngestAddress;
  readonly token: Token | undefined;
  readonly login: EmitterLogin | undefined;
  readonly secureContext: SecureContext | undefined;
  /** Time for one attempt, from connecting to the last byte of the response. */
  readonly requestTimeoutMs: number;
  readonly clock: Clock;
}

/**
 * Posts batches over one keep-alive connection, which does not keep the process alive, whether idle or waiting for a
 * response. Operations that Node cannot unref (DNS lookup, connecting, a full send buffer) end at the time limit.
 */
export class HttpTransport implements PostPort {
  readonly #options: HttpTransportOptions;
  readonly #agent: http.Agent;
  #request: http.ClientRequest | undefined;

  constructor(options: HttpTransportOptions) {
    this.#options = options;
    // Try both address families, because `localhost` may resolve to ::1 first and be served on 127.0.0.1 only.
    const settings = { keepAlive: true, maxSockets: 1, maxFreeSockets: 1, autoSelectFamily: true };
    const { address, secureContext } = options;
    this.#agent = address.secure ? new https.Agent({ ...settings, secureContext }) : new http.Agent(settings);
  }

  post(body: Buffer): Promise<Verdict> {
    return new Promise((resolve) => {
      try {
        this.#attempt(body, this.#readToken(), resolve);
      } catch (error) {
        resolve(retry(describeError(error), 'transient'));
      }
    });
  }

  close(): void {
    this.#request?.destroy();
    this.#agent.destroy();
  }

  #attempt(body: Buffer, token: string, resolve: (verdict: Verdict) => void): void {
    const { clock, requestTimeoutMs, address } = this.#options;
    const open = address.secure ? https.request : http.request;
    const request = open({ ...this.#requestOptions(body, token), agent: this.#agent });
    this.#request = request;
    const finish = (verdict: Verdict) => {
      limit.cancel();
      resolve(verdict);
    };
    const giveUp = (text: string) => {
      finish(retry(text, 'transient'));
      request.destroy();
    };
    const limit = clock.setTimer(() => giveUp(`no answer within ${requestTimeoutMs} ms`), requestTimeoutMs);
    request.once('socket', (socket) => socket.unref());
    // Not `once`, because a second error may follow, and an error without a listener ends the process.
    request.on('error', (error) =>
      finish(retry(describeError(error), isStale(error, request) ? 'stale_socket' : 'transient')),
    );
    request.once('response', (response) => {
      response.on('error', (error) =>
        finish(retry(`the answer was cut off (${describeError(error)})`, 'transient')),
      );
      collect(response, giveUp, (text) => {
        const { statusCode = 0, headers } = response;
        finish(judgeAnswer(statusCode, withoutToken(text, token), headers['retry-after']));
      });
    });
    request.end(body);
  }

  #requestOptions(body: Buffer, token: string): http.RequestOptions {
    const { address, login } = this.#options;
    return {
      ...address.target,
      method: 'POST',
      path: address.path,
      headers: {
        'content-type': 'application/json',
        'content-length': body.length,
        ...(token !== '' && { authorization: `${login ? 'Basic' : 'Bearer'} ${token}` }),
      },
    };
  }

  /** The token or the encoded login, or ''. The error of the caller's function may contain secrets, so it is not passed on. */
  #readToken(): string {
    const { token = '', login } = this.#options;
    try {
      if (login) {
        const password = typeof login.password === 'string' ? login.password : login.password();
        return Buffer.from(`${login.user}:${password.replace(/[\r\n]+$/, '')}`).toString('base64');
      }
      // Applications often pass the whole text of the exporter's token file.
      return parseTokens(typeof token === 'string' ? token : token())[0] ?? '';
    } catch {
      throw new Error(
        login
          ? 'the password could not be read: password() failed'
          : 'the token could not be read: token() failed',
      );
    }
  }
}

/** Reads the whole response, or gives up above `MAX_ANSWER_BYTES`. */
function collect(
  response: http.IncomingMessage,
  giveUp: (text: string) => void,
  done: (text: string) => void,
): void {
  const chunks: Buffer[] = [];
  let bytes = 0;
  response.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
    if (bytes > MAX_ANSWER_BYTES) giveUp(`an answer of more than ${MAX_ANSWER_BYTES} bytes`);
    else chunks.push(chunk);
  });
  response.once('end', () => done(Buffer.concat(chunks).toString('utf8')));
}

/**
 * The message of a network error. When a host has several addresses, Node tries each and throws an AggregateError without a
 * message. Its inner messages are joined, so that every address is named.
 */
export function describeError(error: unknown): string {
  if (!Error.isError(error)) return 'failed';
  const { errors } = error as Partial<AggregateError>;
  if (errors?.length) return errors.map(describeError).join('; ');
  return explainTlsFailure(error.message) || (error as NodeJS.ErrnoException).code || error.name;
}

/** The server closed the idle connection while the request was in flight (the keep-alive race). */
function isStale(error: Error, request: http.ClientRequest): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return request.reusedSocket && (code === 'ECONNRESET' || code === 'EPIPE');
}

/** Redacts the token in a response body, because some servers echo the request. */
function withoutToken(text: string, token: string): string {
  return token === '' ? text : text.replaceAll(token, '[token]');
}
