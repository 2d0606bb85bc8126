import type { IncomingMessage, OutgoingHttpHeaders, RequestListener, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import { constants, createGzip } from 'node:zlib';
import type { Request } from 'express';
import { apiPointer } from './api-pointer.js';
import type { Logins } from './logins.js';
import {
  type AppContext,
  addErrorHandlers,
  createBareApp,
  RequestRefused,
  refuseMethod,
} from './refusals.js';
import { Slots, type Turn } from './slots.js';

export interface MetricsAppOptions extends AppContext {
  /** Renders the metrics page in chunks. Called once per scrape, and abandoned when the client disconnects. */
  renderMetrics(connection: Socket): AsyncIterable<string>;
  /** Called when the last page rendered for this connection was sent to its end. */
  scraped?(connection: Socket): void;
  /** Content type of the page, sent whatever the client accepts. */
  readonly contentType: string;
  /** The process is up and listens. Must not depend on Redis. */
  isReady(): boolean;
  /** The address of the listener that has the API. */
  localAddress?(): string;
  /** Checks the logins of web users. If any exist, only they may scrape. The health routes need no login. */
  readonly logins?: Logins | undefined;
}

/** Maximum number of concurrent scrapes; more are refused. Two Prometheus servers and a person need only three. */
const MAX_SCRAPES = 16;
/** Time after which a scrape may be aborted if all slots are taken. It is Prometheus's default scrape timeout. */
const SCRAPE_TURN_MS = 10_000;

const NO_API =
  'This port has only the metrics. Run the command on the host of this exporter, or name the address of its --local-listen';

const LANDING_PAGE = `<!doctype html>
<html lang="en">
<meta name="color-scheme" content="light dark">
<title>redis-lock-exporter</title>
<h1>redis-lock-exporter</h1>
<p><a href="metrics">/metrics</a></p>
<p>The web UI has a port of its own: 9723, unless --local-listen names another.</p>
</html>
`;

/**
 * Creates the app that serves only `/metrics`, `/-/healthy`, `/-/ready` and a link at `/`. It sends no conditional
 * responses (304), so a scrape either gets 200 with a page, or fails. If rendering fails halfway, the connection is
 * cut, so that Prometheus does not accept a partial page.
 */
export function createMetricsApp(options: MetricsAppOptions): RequestListener {
  const app = createBareApp();
  const scrapes = new Slots({ clock: options.clock, limit: MAX_SCRAPES, turnMs: SCRAPE_TURN_MS });
  app.get('/metrics', async (request, response) => {
    if (options.logins?.hasUsers()) await options.logins.require(request.headers.authorization);
    const scrape = scrapes.run((turn) => sendPage(request, response, { ...options, turn }));
    if (!scrape)
      throw new RequestRefused('overloaded', `At most ${MAX_SCRAPES} scrapes are served at a time`, {
        'retry-after': '1',
      });
    await scrape;
  });
  app.get('/-/healthy', (_request, response) => sendText(response, 'healthy\n'));
  app.get('/-/ready', (_request, response) => {
    if (!options.isReady()) throw new RequestRefused('not_ready', 'The exporter is starting or stopping');
    sendText(response, 'ready\n');
  });
  app.get('/', (_request, response) => {
    response.writeHead(200, { 'content-type': 'text/html; charset=utf-8', 'cache-control': 'no-store' });
    response.end(LANDING_PAGE);
  });
  app.use('/api/v1', ({ socket }) => {
    throw new RequestRefused(
      'not_found',
      NO_API,
      options.localAddress && apiPointer(socket, options.localAddress()),
    );
  });
  app.all(['/', '/metrics', '/-/healthy', '/-/ready'], refuseMethod('GET, HEAD'));
  addErrorHandlers(app, options);
  return app;
}

function sendText(response: ServerResponse, text: string): void {
  response.writeHead(200, { 'content-type': 'text/plain; charset=utf-8', 'cache-control': 'no-store' });
  response.end(text);
}

async function sendPage(
  request: Request,
  response: ServerResponse,
  options: MetricsAppOptions & { turn: Turn },
): Promise<void> {
  const isGzip = request.acceptsEncodings('gzip', 'identity') === 'gzip';
  const headers: OutgoingHttpHeaders = {
    'content-type': options.contentType,
    'cache-control': 'no-store',
    vary: 'Accept-Encoding',
  };
  if (isGzip) headers['content-encoding'] = 'gzip';
  if (request.method === 'HEAD') {
    response.writeHead(200, headers).end();
    return;
  }
  options.turn.giveUp = () => {
    options.countRefusal('overloaded');
    response.destroy();
  };
  const gone = whenGone(request, response);
  const pieces = options.renderMetrics(request.socket)[Symbol.asyncIterator]();
  // Render the first chunk before sending the status, so that an immediate failure gets an error response.
  let piece = await Promise.race([pieces.next(), gone]);
  if (piece) response.writeHead(200, headers);
  const body = isGzip ? gzipInto(response, gone, options) : response;
  while (piece && !piece.done) {
    if (!body.write(piece.value)) await Promise.race([drained(body), gone]);
    piece = await Promise.race([pieces.next(), gone]);
  }
  if (piece) {
    response.once('finish', () => options.scraped?.(request.socket));
    body.end();
    // The scrape keeps its slot while the compressor exists, so that the slots bound the compressors' memory.
    if (isGzip) await gone;
  } else {
    // Not awaited: a page that hangs would occupy this scrape's slot forever.
    pieces.return?.().then(undefined, options.onInternalError);
  }
}

/** Returns a stream that compresses into the response, outside the event loop. It is freed when `gone` resolves. */
function gzipInto(
  response: ServerResponse,
  gone: Promise<undefined>,
  { onInternalError }: AppContext,
): Writable {
  const gzip = createGzip({ level: constants.Z_BEST_SPEED });
  gzip.on('error', (error) => {
    onInternalError(error);
    response.destroy();
  });
  gzip.pipe(response);
  void gone.then(() => gzip.destroy());
  return gzip;
}

/**
 * Resolves when the response or its connection closes. Both are needed, because a pipelined response that is still
 * queued emits no `close` when the connection ends.
 */
function whenGone(request: IncomingMessage, response: ServerResponse): Promise<undefined> {
  const { socket } = request;
  return new Promise((resolve) => {
    const done = () => {
      response.off('close', done);
      socket.off('close', done);
      resolve(undefined);
    };
    response.once('close', done);
    socket.once('close', done);
    if (socket.destroyed) done();
  });
}

function drained(body: Writable): Promise<void> {
  return new Promise((resolve) => body.once('drain', resolve));
}
