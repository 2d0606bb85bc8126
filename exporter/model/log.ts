import type { Clock } from '../../contract/clock.js';
import { BoundedMap } from './bounded-map.js';

export const LOG_LEVELS = ['debug', 'info', 'warn', 'error'] as const;
type LogLevel = (typeof LOG_LEVELS)[number];

/** Log messages that other code recognises, to print its own wording when the output is a terminal. */
export const MESSAGES = {
  listening: 'listening',
  sampling: 'sampling works',
  notSampling: 'sampling does not work; sampled metrics are withdrawn',
  tracing: 'tracing works',
  notTracing: 'the trace is off',
  awaitingScrape: 'waiting for a scrape of the last counts',
  foundDatabase: 'another database has locks, and is watched as a store of its own',
  found: 'locks were found, and are watched',
  wouldPage: 'a loss would page',
} as const;

/** Facts beside a message. Never a secret, a token or a full key. */
export type LogFields = Readonly<Record<string, string | number | boolean | undefined>>;

/** Writes what happened. Messages are fixed texts, so that they can be searched for; what varies is in the fields. */
export type Log = { readonly [L in LogLevel]: (msg: string, fields?: LogFields) => void };

/**
 * Makes a log that writes each entry as one line of JSON with `time`, `level`, `msg` and the fields.
 * Entries below `level` are not written.
 */
export function createLog(level: LogLevel, write: (line: string) => void, clock: Pick<Clock, 'wallMs'>): Log {
  const least = LOG_LEVELS.indexOf(level);
  const writer =
    (of: LogLevel) =>
    (msg: string, fields: LogFields = {}) => {
      if (LOG_LEVELS.indexOf(of) < least) return;
      const time = new Date(clock.wallMs()).toISOString();
      write(`${JSON.stringify({ time, level: of, msg, ...fields })}\n`);
    };
  return { debug: writer('debug'), info: writer('info'), warn: writer('warn'), error: writer('error') };
}

/** A log that adds these fields to every line. */
export function withFields(log: Log, common: LogFields): Log {
  const writer = (level: LogLevel) => (msg: string, fields?: LogFields) =>
    log[level](msg, { ...fields, ...common });
  return { debug: writer('debug'), info: writer('info'), warn: writer('warn'), error: writer('error') };
}

const MAX_SUBJECTS = 100;

/** Returns a function that allows one log line about each subject in `everyMs`, and counts a true result as that line. */
export function logThrottle(everyMs = 60_000): (nowMs: number, subject?: string) => boolean {
  const loggedMs = new BoundedMap<string, number>(MAX_SUBJECTS);
  return (nowMs, subject = '') => {
    if (nowMs - (loggedMs.get(subject) ?? -Infinity) < everyMs) return false;
    loggedMs.set(subject, nowMs);
    return true;
  };
}
