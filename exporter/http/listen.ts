import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  type Server,
  type ServerResponse,
} from 'node:http';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Clock } from '../../contract/clock.js';
import { RedisLockError } from '../../contract/errors.js';
import { type ListenAddress, writeListenAddress } from '../../contract/listen-address.js';
import type { ServerTls } from '../config/web-tls.js';
import type { Log } from '../model/log.js';
import { sendRefusal } from './refusals.js';
import { type ConnectionRefusal, refuseConnection, refuseTunnel } from './refuse-connection.js';
import { clearSocketPath, withSocketPermissions } from './socket-file.js';
import { TlsGate } from './tls.js';

interface ListenOptions {
  readonly clock: Clock;
  /** Log for refused client certificates. Default: they are not logged. */
  readonly log?: Pick<Log, 'warn'>;
  /** Called with an error of the server itself, such as no file descriptor left for a connection. */
  onInternalError(error: unknown): void;
  /** Counts a connection that was closed at once, or on which no request could be read. */
  countRefusal(reason: ConnectionRefusal | 'forbidden' | 'unauthorized' | 'too_many_connections'): void;
  /** Maximum number of connections at a time; more are closed at once. Default: no limit. */
  readonly maxConnections?: number;
  /** The TLS settings in force. Left out: plain HTTP. */
  readonly tls?: (() => ServerTls) | undefined;
}

/**
 * Timeouts in ms. A whole request must arrive within `requestTimeout`, so that a slow sender cannot occupy a slot.
 * `keepAliveTimeout` is longer than the pause between a client's batches, because closing a connection just as it is
 * reused would break that request. `SOCKET_TIMEOUT_MS`, below, ends a connection whose client does not read the response.
 */
const SERVER_TIMES = {
  headersTimeout: 10_000,
  requestTimeout: 15_000,
  connectionsCheckingInterval: 1000,
  keepAliveTimeout: 65_000,
} as const;
const SOCKET_TIMEOUT_MS = 120_000;

/**
 * Starts a server. `localhost` always binds 127.0.0.1, however the system resolves it, so that client and server agree.
 * @throws RedisLockError `listen_failed`, naming the address and the reason
 */
export async function listen(
  app: RequestListener,
  address: ListenAddress,
  options: ListenOptions,
): Promise<Listener> {
  const misfit = address.kind === 'unix' ? await clearSocketPath(address.path, options.clock) : undefined;
  if (misfit !== undefined) throw listenError(address, misfit);
  const listener = new Listener(app, options);
  await listener.start(address);
  return listener;
}

/** A server that listens; made by {@link listen}. */
export class Listener {
  /** The bound address with the actual port, such as `127.0.0.1:9723`, `[::1]:9723` or `unix:/path`. */
  address = '';
  readonly #server: Server;
  readonly #options: ListenOptions;
  readonly #answers = new WeakMap<Socket, ServerResponse>();
  readonly #gate: TlsGate | undefined;
  #closed: Promise<void> | undefined;

  constructor(app: RequestListener, options: ListenOptions) {
    const { clock, log, countRefusal, maxConnections, tls } = options;
    this.#options = options;
    // The apps judge the Host header themselves, and say in JSON what is wrong with it.
    this.#server = createServer({ ...SERVER_TIMES, requireHostHeader: false }, (request, response) => {
      this.#trackResponse(response, request.socket);
      if (tls && !(request.socket instanceof TLSSocket)) this.#refusePlain(request, response);
      else if (isReadable(request.url)) app(request, response);
      else this.#refuse(request, response, 'The address of the request cannot be read');
    });
    const handshakeMs = SERVER_TIMES.headersTimeout;
    this.#gate = tls && new TlsGate(this.#server, { clock, log, countRefusal, tls, handshakeMs });
    this.#server.on('checkExpectation', (request: IncomingMessage, response: ServerResponse) => {
      this.#trackResponse(response, request.socket);
      this.#refuse(request, response, 'The Expect header may only be 100-continue');
    });
    this.#server.on('connect', (_request, socket) => countRefusal(refuseTunnel(socket)));
    if (maxConnections !== undefined) this.#server.maxConnections = maxConnections;
    this.#server.timeout = SOCKET_TIMEOUT_MS;
    this.#server.on('clientError', (error, socket) => {
      const reason = refuseConnection(error, socket, this.#answers.get(socket as Socket));
      if (reason !== undefined) countRefusal(reason);
    });
    this.#server.on('drop', () => countRefusal('too_many_connections'));
  }

  start(wanted: ListenAddress): Promise<void> {
    return new Promise((resolve, reject) => {
      const fail = (error: Error) => reject(listenError(wanted, reasonOf(error), error));
      this.#server.once('error', fail);
      this.#server.once('listening', () => {
        this.#server.off('error', fail);
        this.#server.on('error', this.#options.onInternalError);
        this.address = writeListenAddress(readBound(this.#server, wanted));
        resolve();
      });
      if (wanted.kind === 'unix') withSocketPermissions(() => this.#server.listen({ path: wanted.path }));
      else
        this.#server.listen({
          host: wanted.host === 'localhost' ? '127.0.0.1' : wanted.host,
          port: wanted.port,
        });
    });
  }

  /**
   * Stops accepting connections, lets requests in flight end, and cuts them off after `graceMs`. Resolves when all is
   * closed; removes the socket file. Safe to repeat. Never rejects.
   */
  close(graceMs: number): Promise<void> {
    this.#closed ??= new Promise((resolve) => {
      const cut = this.#options.clock.setTimer(() => this.#server.closeAllConnections(), graceMs);
      this.#server.close(() => {
        cut.cancel();
        resolve();
      });
      this.#server.closeIdleConnections();
      this.#gate?.closePending();
    });
    return this.#closed;
  }

  /** Refuses a request that no app can handle. */
  #refuse(request: IncomingMessage, response: ServerResponse, message: string): void {
    this.#options.countRefusal('bad_request');
    sendRefusal(request, response, { id: 'bad_request', message }, this.#options.clock);
  }

  /** Refuses plain HTTP on a TLS port. The status is 403, because after a 400 a lock client would drop its events. */
  #refusePlain(request: IncomingMessage, response: ServerResponse): void {
    const message = 'This port speaks TLS only: use https:// in the address of the exporter';
    this.#options.countRefusal('forbidden');
    sendRefusal(
      request,
      response,
      { id: 'forbidden', message, headers: { connection: 'close' } },
      this.#options.clock,
    );
  }

  /**
   * Records a socket's current response. During shutdown, also closes the connection when the response ends, because it
   * would otherwise stay open until the keep-alive timeout.
   */
  #trackResponse(response: ServerResponse, socket: Socket): void {
    this.#answers.set(socket, response);
    if (this.#closed) response.setHeader('connection', 'close');
    response.once('close', () => {
      if (this.#closed) setImmediate(() => this.#server.closeIdleConnections());
    });
  }
}

/** Whether the URL can be parsed. For a broken absolute URL, Express would answer with its own page. */
function isReadable(url: string | undefined): boolean {
  return url === undefined || url.startsWith('/') || URL.canParse(url, 'http://localhost');
}

/** The address that the server is bound to, including the port that the system chose. */
function readBound(server: Server, wanted: ListenAddress): ListenAddress {
  const bound = server.address();
  if (bound === null || typeof bound === 'string') return wanted;
  return { kind: 'tcp', host: bound.address, port: bound.port };
}

function listenError(address: ListenAddress, reason: string, cause?: Error): RedisLockError {
  return new RedisLockError('listen_failed', `Cannot listen on ${writeListenAddress(address)}: ${reason}`, {
    cause,
  });
}

function reasonOf(error: Error): string {
  const code = 'code' in error ? error.code : undefined;
  switch (code) {
    case 'EADDRINUSE':
      return 'another process listens there';
    case 'EADDRNOTAVAIL':
      return 'this machine has no such address';
    case 'EACCES':
      return 'this user may not listen there';
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return 'this host name is not known';
    default:
      return error.message;
  }
}
