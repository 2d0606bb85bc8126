import type { IncomingMessage, ServerResponse } from 'node:http';
import express, {
  type ErrorRequestHandler,
  type Express,
  type Request,
  type RequestHandler,
  type Response,
} from 'express';
import type { Clock } from '../../contract/clock.js';
import type { Refusal } from '../../contract/wire/batch.js';
import { REFUSALS, type RefusalId } from '../../contract/wire/refusals.js';

export interface RefusalDetails {
  readonly id: RefusalId;
  /** One sentence that says what to do. It never quotes the request. */
  readonly message: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Thrown where a request is refused. */
export class RequestRefused extends Error {
  readonly note: RefusalDetails;

  constructor(id: RefusalId, message: string, headers: RefusalDetails['headers'] = {}) {
    super(message);
    this.note = { id, message, headers };
  }
}

/** The refusal for a thrown error. Any error other than a refusal is reported as a bug. */
export function refusalOf(error: unknown, onInternalError: (error: unknown) => void): RefusalDetails {
  if (error instanceof RequestRefused) return error.note;
  // Express gives a status to the error for a path that it cannot decode.
  if (error instanceof URIError && 'status' in error)
    return { id: 'not_found', message: 'The path is not correctly percent-encoded' };
  onInternalError(error);
  return { id: 'internal', message: 'The exporter failed to answer; its log says more' };
}

/**
 * How long, and for how many bytes, the body of a refused request is still read and discarded. A client that is still
 * sending would otherwise get a TCP reset, and never see the error response.
 */
const LINGER_MS = 1000;
const LINGER_BYTES = 16 * 1_048_576;

/** Sends any value as JSON. @throws TypeError when it cannot be written as JSON; nothing was sent then */
export function sendJson(
  response: ServerResponse,
  status: number,
  value: unknown,
  headers: Readonly<Record<string, string>> = {},
): void {
  const body = encodeJson(value);
  response.writeHead(status, jsonHeaders(body, headers));
  response.end(body);
}

/**
 * Sends an error response. If the request body was not fully read, the rest is drained briefly and the connection is
 * then closed. If a response has already begun, the connection is cut instead.
 */
export function sendRefusal(
  request: IncomingMessage,
  response: ServerResponse,
  note: RefusalDetails,
  clock: Clock,
): void {
  if (response.headersSent) {
    response.destroy();
    return;
  }
  const refusal: Refusal = { error: { id: note.id, message: note.message } };
  const { status } = REFUSALS[note.id];
  if (!hasUnreadBody(request)) {
    sendJson(response, status, refusal, note.headers);
    return;
  }
  const body = encodeJson(refusal);
  response.writeHead(status, { ...jsonHeaders(body, note.headers ?? {}), connection: 'close' });
  response.write(body);
  linger(request, clock, () => response.end());
}

/** Returns a string, because Node sends a string in one piece with the headers, and a Buffer as a second piece. */
function encodeJson(value: unknown): string {
  return `${JSON.stringify(value ?? null)}\n`;
}

function jsonHeaders(body: string, headers: Readonly<Record<string, string>>): Record<string, string> {
  return {
    'content-type': 'application/json; charset=utf-8',
    'content-length': String(Buffer.byteLength(body)),
    'cache-control': 'no-store',
    'x-content-type-options': 'nosniff',
    ...headers,
  };
}

function hasUnreadBody(request: IncomingMessage): boolean {
  if (request.complete) return false;
  const { 'transfer-encoding': encoding, 'content-length': length } = request.headers;
  return encoding !== undefined || Number(length ?? 0) > 0;
}

function linger(request: IncomingMessage, clock: Clock, done: () => void): void {
  let left = LINGER_BYTES;
  const finish = () => {
    timer.cancel();
    done();
  };
  const timer = clock.setTimer(finish, LINGER_MS);
  request.on('data', (chunk: Buffer) => {
    left -= chunk.length;
    if (left < 0) finish();
  });
  request.once('close', finish);
  request.once('end', finish);
  request.on('error', () => {});
  request.resume();
}

export interface AppContext {
  readonly clock: Clock;
  /** Called with an error that a callback threw, which is a bug of this program and no problem of the request. */
  onInternalError(error: unknown): void;
  /** Counts a refused request. Not called for event batches, which have their own counter. */
  countRefusal(id: RefusalId): void;
  /** Called with each refused request that gets an error response, after `countRefusal` has counted it. */
  onRefused?(request: IncomingMessage, note: RefusalDetails): void;
  /** Shows a refusal to a browser as a page. If omitted, browsers get JSON too. */
  sendRefusalPage?(response: Response, note: RefusalDetails): void;
}

/** Creates an Express app without `X-Powered-By` or ETags, whose routes match case and trailing slashes exactly. */
export function createBareApp(): Express {
  const app = express();
  app.disable('x-powered-by');
  app.disable('etag');
  app.enable('strict routing');
  app.enable('case sensitive routing');
  app.set('query parser', 'simple');
  return app;
}

/** Returns a handler that responds with 405. Add it after the handlers of the methods that the path allows. */
export function refuseMethod(allow: string): RequestHandler {
  return () => {
    throw new RequestRefused('method_not_allowed', `This path takes ${allow} only`, { allow });
  };
}

/**
 * Adds the final handlers, which respond to unknown paths and thrown errors, without internal details. The 404
 * response lists the valid paths, because people often confuse the metrics port and the API port.
 */
export function addErrorHandlers(
  app: Express,
  { clock, countRefusal, onRefused, onInternalError, sendRefusalPage }: AppContext,
): void {
  const message = `There is nothing at this path; this listener has ${routesOf(app).join(', ')}`;
  app.use(() => {
    throw new RequestRefused('not_found', message);
  });
  const refuse: ErrorRequestHandler = (error, request, response, _next) => {
    const note = refusalOf(error, onInternalError);
    countRefusal(note.id);
    onRefused?.(request, note);
    if (sendRefusalPage && wantsPage(request) && !response.headersSent) sendRefusalPage(response, note);
    else sendRefusal(request, response, note, clock);
  };
  app.use(refuse);
}

/** Whether a browser asks for something other than the API. */
function wantsPage(request: Request): boolean {
  const isApi = /^\/(api|v1)\//.test(request.path);
  return !isApi && !hasUnreadBody(request) && request.accepts('json', 'html') === 'html';
}

/** The paths of an app, each once, as they were added. */
function routesOf(app: Express): string[] {
  return [...new Set(app.router.stack.flatMap(({ route }) => route?.path ?? []))];
}
