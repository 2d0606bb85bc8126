import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import type { Express } from 'express';
import type { Clock } from '../../contract/clock.js';
import type { Answer, Refusal } from '../../contract/wire/batch.js';
import { EVENTS_PATH, MAX_BODY_BYTES } from '../../contract/wire/constants.js';
import type { RefusalId } from '../../contract/wire/refusals.js';
import type { RefusedBatch } from '../model/missing-events.js';
import { type AccessRules, checkAccess, checkOpen } from './access.js';
import type { AnswersOf } from './answers.js';
import { addApiRoutes } from './api.js';
import { identifySender } from './batch-sender.js';
import { ANY_CHARSET, BodyBuffers, type BodyReading, readJsonBody } from './body.js';
import { LOSSES_PATH, type LossAnswer } from './losses.js';
import {
  type AppContext,
  addErrorHandlers,
  createBareApp,
  RequestRefused,
  refusalOf,
  refuseMethod,
  sendJson,
  sendRefusal,
} from './refusals.js';
import { Slots } from './slots.js';

interface BatchHandlerOptions extends AccessRules {
  readonly clock: Clock;
  /** Receives the parsed body. Not called for a request that was refused. Must not throw. */
  receiveBatch(
    body: unknown,
  ): { readonly status: 200; readonly answer: Answer } | { readonly status: 400; readonly refusal: Refusal };
  /** Counts a batch that was refused here, or not read to its end; `receiveBatch` counts the others. */
  countBatch(result: RefusalId | 'aborted'): void;
  /** Receives each batch that was refused here, unless a web page sent it. Must not throw. */
  onBatchRefused?(batch: RefusedBatch): void;
  /** Called with an error that a callback threw, which is a bug of this program and no problem of the request. */
  onInternalError(error: unknown): void;
}

export interface LocalAppOptions extends BatchHandlerOptions, AppContext {
  readonly answersOf: AnswersOf;
  /** Receives the parsed report of a lost lock. @throws RequestRefused */
  receiveLoss(body: unknown): LossAnswer;
  /** Adds the routes of the web UI. */
  addPages(app: Express): void;
  readonly limits?: Partial<typeof LOCAL_LIMITS>;
}

const LOCAL_LIMITS = {
  /** Size limit of a body, both before and after decompression. */
  maxBodyBytes: MAX_BODY_BYTES,
  /** Batches being read at the same time; bounds the memory for bodies. */
  maxBatches: 64,
};
/** Time after which reading a body may be aborted if all slots are taken. A body of 1 MB needs only milliseconds. */
const BODY_TURN_MS = 1000;

/**
 * Creates the app that receives event batches and serves the JSON API. It responds in JSON, even to invalid requests.
 *
 * Batches posted to exactly `EVENTS_PATH` bypass Express, because Express changes the prototype of each request, which
 * makes V8 create new hidden classes all the time. Other spellings of the URL go through Express.
 */
export function createLocalApp(options: LocalAppOptions): RequestListener {
  const app = createBareApp();
  const { maxBodyBytes, maxBatches } = { ...LOCAL_LIMITS, ...options.limits };
  const slots = new Slots({ clock: options.clock, limit: maxBatches, turnMs: BODY_TURN_MS });
  const reading = { maxBytes: maxBodyBytes, buffers: new BodyBuffers(maxBodyBytes), slots };
  const takeBatch = createBatchHandler(options, reading);
  app.post(EVENTS_PATH, takeBatch);
  app.post(LOSSES_PATH, async (request, response) => {
    await checkAccess(request, options, 'post-events');
    const body = request.destroyed
      ? undefined
      : await readJsonBody(request, { ...reading, charsets: ANY_CHARSET });
    if (body === undefined)
      throw new RequestRefused(
        'bad_request',
        'The connection ended before the report was read: wait for the answer',
      );
    checkOpen(options);
    sendJson(response, 202, options.receiveLoss(body));
  });
  app.use(async (request, _response, next) => {
    await checkAccess(request, options, 'read');
    if (!request.destroyed) next();
  });
  for (const path of [EVENTS_PATH, LOSSES_PATH]) app.all(path, refuseMethod('POST'));
  addApiRoutes(app, options.answersOf, reading);
  options.addPages(app);
  addErrorHandlers(app, options);
  return (request, response) => {
    if (request.method !== 'POST' || request.url !== EVENTS_PATH) return app(request, response);
    takeBatch(request, response).catch((error) => {
      response.destroy();
      options.onInternalError(error);
    });
  };
}

/** Makes the function that answers a posted batch. It rejects only when a refusal cannot be counted. */
function createBatchHandler(options: BatchHandlerOptions, reading: BodyReading) {
  return async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    try {
      const login = checkAccess(request, options, 'post-events');
      if (login) await login;
      if (request.destroyed) return options.countBatch('aborted');
      const body = await readJsonBody(request, reading);
      if (body === undefined) return options.countBatch('aborted');
      // Check again for a shutdown that began while the body was read, because events accepted after the last scrape
      // would be lost.
      checkOpen(options);
      const result = options.receiveBatch(body);
      sendJson(response, result.status, result.status === 200 ? result.answer : result.refusal);
    } catch (error) {
      const note = refusalOf(error, options.onInternalError);
      options.countBatch(note.id);
      if (request.headers.origin === undefined)
        identifySender(request, (sender) => options.onBatchRefused?.({ ...sender, id: note.id }));
      sendRefusal(request, response, note, options.clock);
    }
  };
}
