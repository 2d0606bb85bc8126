import { isTransient } from '../connection/redis-reason.js';
import { StepFailure } from './queries.js';

export interface FallbackOptions<Request> {
  /** Number of connects so far. A new connection may reach another server, or have other permissions. */
  readonly connections: () => number;
  /** Called with the server's error when plain commands succeeded after the script was refused. */
  readonly onFallback: (refusal: unknown, request: Request) => void;
}

/**
 * Queries by script, and falls back to plain commands once the server refuses the script for any reason. The script is
 * retried on a new connection, and after the plain commands have failed too.
 */
export function createFallback<Request, Reply>(
  byScript: (request: Request) => Promise<Reply>,
  byCommands: (request: Request) => Promise<Reply>,
  { connections, onFallback }: FallbackOptions<Request>,
): (request: Request) => Promise<Reply> {
  let fallbackConnection: number | undefined;
  return async (request) => {
    const connection = connections();
    if (fallbackConnection !== connection) {
      try {
        return await byScript(request);
      } catch (error) {
        if (!(error instanceof StepFailure) || isTransient(error.reason)) throw error;
        const reply = await byCommands(request);
        fallbackConnection = connection;
        onFallback(error.cause, request);
        return reply;
      }
    }
    try {
      return await byCommands(request);
    } catch (error) {
      fallbackConnection = undefined;
      throw error;
    }
  };
}
