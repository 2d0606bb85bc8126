import type { Clock } from '../../contract/clock.js';
import { type Log, logThrottle } from './log.js';

/** The parts of the exporter by which internal errors are counted. `core` is everything not named before it. */
export const PARTS = [
  'client',
  'sweep',
  'watch',
  'trace',
  'connections',
  'blocked',
  'discovery',
  'core',
] as const;
export type Part = (typeof PARTS)[number];

/** Takes an error that is a bug of the exporter. @param part default `core` */
export type OnInternalError = (error: unknown, part?: Part) => void;

/** Counts each internal error, and logs it with its stack. An error that repeats is logged once a minute. */
export function internalErrorReporter(
  { log, clock }: { readonly log: Log; readonly clock: Pick<Clock, 'monoMs'> },
  count: (part: Part) => void,
): OnInternalError {
  const mayLog = logThrottle();
  return (error, part = 'core') => {
    count(part);
    const name = error instanceof Error ? error.name : typeof error;
    const stack = error instanceof Error ? framesOf(error) : undefined;
    if (mayLog(clock.monoMs(), `${part} ${name} ${stack}`))
      log.error('a fault of this program', { part, name, stack });
  };
}

/** Returns only the stack frames. The message may quote a key or a token, so all of its lines are left out. */
function framesOf({ stack = '', message }: Error): string {
  return stack
    .split('\n')
    .slice(message.split('\n').length)
    .filter((line) => /^\s+at /.test(line))
    .join('\n');
}

/**
 * Wraps a context for one part of the exporter, so that errors are reported under that part's name. An error in a timer
 * callback is reported too, instead of ending the process.
 */
export function asPart<Context extends { readonly clock: Clock; readonly onInternalError: OnInternalError }>(
  part: Part,
  context: Context,
): Context {
  const { clock } = context;
  const onInternalError = (error: unknown) => context.onInternalError(error, part);
  const guarded = (callback: () => unknown) => () => {
    try {
      const result = callback();
      if (result instanceof Promise) result.catch(onInternalError);
    } catch (error) {
      onInternalError(error);
    }
  };
  return {
    ...context,
    onInternalError,
    clock: {
      wallMs: () => clock.wallMs(),
      monoMs: () => clock.monoMs(),
      setTimer: (callback, delayMs) => clock.setTimer(guarded(callback), delayMs),
    } satisfies Clock,
  };
}

/** Whether an error comes from a programming mistake. Errors with a `code`, as from Node's sockets and TLS, do not. */
export function isBug(error: unknown): boolean {
  return [TypeError, RangeError, ReferenceError].some((kind) => error instanceof kind && !('code' in error));
}

/** For a `catch` that expects a failed connection: swallows that, and rethrows a bug. */
export function rethrowBug(error: unknown): undefined {
  if (isBug(error)) throw error;
}
