import type { IncomingMessage } from 'node:http';
import type { Clock } from '../../contract/clock.js';
import type { Log, LogFields } from '../model/log.js';
import type { RefusalDetails } from './refusals.js';

/** Matches the URL for reporting a lost lock, even if mistyped as `/api/v1/losses` or `/v1/loss/`. */
const REPORT_URL = /^[^?]*\/loss/i;
const REPEAT_LOG_MS = 60_000;

/** For one cause: the number of refusals since it was last logged, and the log fields of the latest refusal. */
interface Unlogged {
  readonly reports: number;
  readonly fields: LogFields;
}

/**
 * Logs refused reports of lost locks, because their senders usually ignore the response. The first refusal for each
 * cause is logged at once. Further ones are counted, and logged as one line a minute.
 */
export class RefusedReports {
  readonly #clock: Pick<Clock, 'setTimer'>;
  readonly #log: Log;
  /** Pending refusals for each cause that was logged in the last minute. The value is undefined if none are pending. */
  readonly #unlogged = new Map<string, Unlogged | undefined>();

  constructor({ clock, log }: { readonly clock: Pick<Clock, 'setTimer'>; readonly log: Log }) {
    this.#clock = clock;
    this.#log = log;
  }

  /** Records a refused request if it was a report of a lost lock, and ignores any other. */
  add({ url = '', socket }: IncomingMessage, { id, message }: RefusalDetails): void {
    if (!REPORT_URL.test(url)) return;
    // `bad_query` covers every invalid field, so its message identifies the cause. The messages are fixed texts, which
    // bounds the number of causes.
    const cause = id === 'bad_query' ? message : id;
    const isRepeat = this.#unlogged.has(cause);
    const reports = (this.#unlogged.get(cause)?.reports ?? 0) + 1;
    this.#unlogged.set(cause, { reports, fields: { reason: id, hint: message, from: socket.remoteAddress } });
    if (!isRepeat) this.#writeEveryMinute(cause);
  }

  /** Logs the counts that are pending. Call it before the exporter ends. */
  flush(): void {
    for (const cause of this.#unlogged.keys()) this.#write(cause);
  }

  #writeEveryMinute(cause: string): void {
    if (this.#write(cause)) this.#clock.setTimer(() => this.#writeEveryMinute(cause), REPEAT_LOG_MS);
    else this.#unlogged.delete(cause);
  }

  /** Returns false if there was nothing to log. */
  #write(cause: string): boolean {
    const unlogged = this.#unlogged.get(cause);
    if (unlogged === undefined) return false;
    this.#log.warn('a report of a lost lock was refused, and does not page', {
      ...unlogged.fields,
      reports: unlogged.reports,
    });
    this.#unlogged.set(cause, undefined);
    return true;
  }
}
