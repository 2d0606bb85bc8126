import express, { type ErrorRequestHandler, type Express, type RequestHandler } from 'express';
import type { Clock } from '../../contract/clock.js';
import type { RefusalId } from '../../contract/refusals.js';
import { noteOf, RequestRefused, sendRefusal } from './requests/refusal.js';

export interface AppContext {
  readonly clock: Clock;
  /** Called with an error that a callback threw: a fault of this program, never of the request. */
  reportFault(error: unknown): void;
  /** Counts a refused request. Not called for a batch: those have their own counter. */
  countRefusal(id: RefusalId): void;
}

/** An app that reveals nothing about itself, and takes paths literally. */
export function createBareApp(): Express {
  const app = express();
  app.disable('x-powered-by');
  app.disable('etag');
  app.enable('strict routing');
  app.enable('case sensitive routing');
  app.set('query parser', 'simple');
  return app;
}

/** Refuses the methods of a path that no handler before took. */
export function refuseMethod(allow: string): RequestHandler {
  return () => {
    throw new RequestRefused('method_not_allowed', `This path takes ${allow} only`, { allow });
  };
}

/**
 * Ends an app: what no route took, and what a handler threw, is answered in JSON, without any inside view. A wrong
 * path is answered with the right ones: most who come there have mistaken one listener for the other.
 */
export function closeApp(app: Express, { clock, countRefusal, reportFault }: AppContext): void {
  const message = `There is nothing at this path; this listener has ${routesOf(app).join(', ')}`;
  app.use(() => {
    throw new RequestRefused('not_found', message);
  });
  const refuse: ErrorRequestHandler = (error, request, response, _next) => {
    const note = noteOf(error, reportFault);
    countRefusal(note.id);
    sendRefusal(request, response, note, clock);
  };
  app.use(refuse);
}

/** The paths of an app, each once, as they were added. */
function routesOf(app: Express): string[] {
  return [...new Set(app.router.stack.flatMap(({ route }) => route?.path ?? []))];
}
