import type { TraceStop } from '../../model/source-states.js';
import { isTransient, redisReasonOf } from '../../redis/errors.js';
import { sizeText } from '../../text/plain.js';

/** Why a trace, which reads the MONITOR stream of a server, did not start or has ended. */
export interface Stopped {
  readonly reason: TraceStop;
  /** One line with the cause and the fix. It has no secret, and nothing from the stream. */
  readonly message: string;
  /** With `low_memory`: the MONITOR output of a single value may not fit into Redis's spare memory. Default false. */
  readonly isLargeValue?: boolean;
  /** With `internal_error`: what was thrown. */
  readonly error?: unknown;
}

export const MB = 1024 * 1024;

export function connectionFailed(cause: string): Stopped {
  return { reason: 'connection', message: `The trace has no connection to Redis: ${cause}.` };
}

export function internalError(error: unknown): Stopped {
  const message = `The trace stopped at an internal error (${kindOf(error)}). Please report this.`;
  return { reason: 'internal_error', message, error };
}

export function overBudget(cause: string): Stopped {
  return { reason: 'over_budget', message: `The trace would burden Redis: ${cause}.` };
}

export const OVERLOADED: Stopped = {
  reason: 'overloaded',
  message:
    'The exporter is too short of CPU to read the stream; Redis is not the cause. Give the exporter more CPU.',
};

export function tooMuchTraffic(traffic: string, budgetBytesPerS: number): Stopped {
  const budget = `the budget of ${sizeText(budgetBytesPerS)} a second`;
  return overBudget(`${traffic} ${budget}. Trace at a quieter time, or raise --trace-budget`);
}

/** Whether the reply is a permanent error, such as a missing ACL permission, which a retry would get again. */
export function isRefusal(reply: unknown): boolean {
  return reply instanceof Error && !isTransient(redisReasonOf(reply));
}

/** Explains the error of a command that the trace needs. The server's own text is left out, because it may quote a secret. */
export function failureOf(command: string, error: unknown): Stopped {
  const reason = redisReasonOf(error);
  if (isTransient(reason)) return connectionFailed(`${command} failed (${reason})`);
  if (reason === 'no_auth' || command === 'AUTH')
    return connectionFailed('the login was refused. Check the user and the password');
  const message =
    reason === 'no_permission'
      ? `The Redis user may not run ${command}, which the trace needs. Allow it with: ACL SETUSER <user> +${command.toLowerCase()}`
      : `This server does not offer ${command}, which the trace needs: it is renamed, or blocked by a proxy or the provider.`;
  return { reason: 'refused', message };
}

/** Names an error without its message, which may quote the stream. */
export function kindOf(error: unknown): string {
  if (!(error instanceof Error)) return 'unknown';
  return 'code' in error ? String(error.code) : error.name;
}
