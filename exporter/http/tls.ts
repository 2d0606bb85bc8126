import type { Server as HttpServer } from 'node:http';
import { isIPv6, type Socket } from 'node:net';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import type { Clock } from '../../contract/clock.js';
import type { ServerTls } from '../config/web-tls.js';
import { type Log, logThrottle } from '../model/log.js';

interface TlsGateOptions {
  readonly clock: Clock;
  readonly log: Pick<Log, 'warn'> | undefined;
  /** Returns the current TLS settings, as the same object while they are unchanged. Called for each connection. */
  readonly tls: () => ServerTls;
  /** Time limit from connecting to the end of the handshake. Bytes that trickle in do not extend it. */
  readonly handshakeMs: number;
  countRefusal(reason: 'request_timeout' | 'bad_request' | 'unauthorized'): void;
}

const HANDSHAKE_RECORD = 0x16;

/**
 * Does the TLS handshake before an HTTP server gets a connection. A connection that does not begin with a handshake is
 * passed on as it is, so that the server can send an error message; `node:https` would only hang up.
 */
export class TlsGate {
  readonly #options: TlsGateOptions;
  readonly #serve: (socket: Socket) => void;
  /**
   * Connections whose handshake has not finished. They are keyed by addresses and port, because a TLS socket does not
   * expose its TCP socket.
   */
  readonly #pending = new Map<string, { readonly socket: Socket; readonly settle: () => void }>();
  readonly #mayLog = logThrottle();
  #current: { readonly tls: ServerTls; readonly server: Server } | undefined;

  constructor(http: HttpServer, options: TlsGateOptions) {
    this.#options = options;
    const listeners = http.listeners('connection');
    this.#serve = (socket) => {
      for (const listener of listeners) listener.call(http, socket);
    };
    http.removeAllListeners('connection').on('connection', (socket) => this.#accept(socket));
  }

  /** Ends the connections that the HTTP server does not know yet. */
  closePending(): void {
    for (const { socket } of this.#pending.values()) socket.destroy();
  }

  #accept(socket: Socket): void {
    const { clock, handshakeMs, countRefusal } = this.#options;
    const endpoints = endpointsOf(socket);
    const hangUp = () => socket.destroy();
    const deadline = clock.setTimer(() => {
      countRefusal('request_timeout');
      hangUp();
    }, handshakeMs);
    const settle = () => {
      deadline.cancel();
      socket.off('end', hangUp).off('close', settle);
      this.#pending.delete(endpoints);
    };
    this.#pending.set(endpoints, { socket, settle });
    socket.on('error', hangUp).once('end', hangUp).once('close', settle);
    socket.once('data', (first: Buffer) => {
      socket.pause().unshift(first);
      if (first[0] === HANDSHAKE_RECORD) return void this.#tlsServer().emit('connection', socket);
      settle();
      this.#serve(socket);
      socket.resume();
    });
  }

  /**
   * Returns the TLS server for the current settings. Changed settings get a new server, so that no TLS session from the
   * old settings can be resumed.
   */
  #tlsServer(): Server {
    const tls = this.#options.tls();
    if (this.#current?.tls === tls) return this.#current.server;
    const { clientCert, allowedNames: _, ...context } = tls;
    const rejectUnauthorized = clientCert.isRequired && clientCert.isVerified;
    const server = createServer(
      { ...context, requestCert: clientCert.isAsked, rejectUnauthorized, ALPNProtocols: ['http/1.1'] },
      (socket) => this.#admit(socket, tls),
    );
    server.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
      this.#options.countRefusal('bad_request');
      if (socket.authorizationError) this.#logRefusal(String(socket.authorizationError), socket);
      else if (error.code?.endsWith('DID_NOT_RETURN_A_CERTIFICATE')) this.#logRefusal(NONE, socket);
      socket.destroy();
    });
    this.#current = { tls, server };
    return server;
  }

  #admit(socket: TLSSocket, tls: ServerTls): void {
    this.#pending.get(endpointsOf(socket))?.settle();
    // Renegotiation would be a further handshake without a time limit.
    socket.disableRenegotiation();
    const reason = whyRefused(socket, tls);
    if (reason === undefined) this.#serve(socket);
    else {
      this.#options.countRefusal('unauthorized');
      this.#logRefusal(reason, socket);
      socket.destroy();
    }
  }

  #logRefusal(reason: string, { remoteAddress: from }: TLSSocket): void {
    const { clock, log } = this.#options;
    if (this.#mayLog(clock.monoMs(), reason)) log?.warn('a client certificate was refused', { reason, from });
  }
}

const NONE = 'none was given';
/**
 * Matches one `type:name` entry of `subjectaltname`. Node.js quotes a name with special characters as a JSON string, so
 * that one name cannot be mistaken for two.
 */
const ALT_NAME = /(?:^|, )([\w ]+):("(?:[^"\\]|\\.)*"|[^,]*)/g;

function whyRefused(socket: TLSSocket, { clientCert, allowedNames }: ServerTls): string | undefined {
  const { raw, subjectaltname = '' } = socket.getPeerCertificate() ?? {};
  if (raw === undefined) return clientCert.isRequired || allowedNames ? NONE : undefined;
  if (clientCert.isVerified && !socket.authorized) return String(socket.authorizationError);
  const isAllowed = [...subjectaltname.matchAll(ALT_NAME)].some(
    ([, kind = '', name = '']) =>
      ['DNS', 'email', 'IP Address', 'URI'].includes(kind) && allowedNames?.includes(altNameOf(kind, name)),
  );
  return allowedNames === undefined || isAllowed ? undefined : 'it has none of client_allowed_sans';
}

function altNameOf(kind: string, text: string): string {
  if (kind === 'IP Address' && isIPv6(text)) return new URL(`http://[${text}]`).hostname.slice(1, -1);
  return text.startsWith('"') ? JSON.parse(text) : text;
}

function endpointsOf({ localAddress, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${remoteAddress} ${remotePort}`;
}
