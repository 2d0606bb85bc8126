import express, { type ErrorRequestHandler, type Express, type RequestHandler } from 'express';
import type { Clock } from '../../contract/clock.js';
import type { RefusalId } from '../../contract/wire/refusals.js';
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
 * Adds the last handlers: unknown paths and thrown errors are answered in JSON, without internal details. A wrong path
 * is answered with the right ones: people often mistake one listener for the other.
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
