import type { Socket } from 'node:net';
import type { Clock } from '../../contract/clock.js';
import { type Log, MESSAGES } from '../model/log.js';
import type { Metrics } from './metrics.js';

/** The longest scrape interval that we expect: half of the five minutes after which Prometheus forgets a series. */
const LONGEST_INTERVAL_MS = 150_000;
/**
 * The longest wait at shutdown if the exporter was never scraped. It is short, because there may be no scraper at all,
 * and `docker stop` kills the process after 10 s.
 */
const FIRST_SCRAPE_MS = 8000;

interface ShownPage {
  readonly startMs: number;
  /** When this scraper's next scrape is expected. Undefined after its first scrape, when its interval is unknown. */
  readonly nextMs: number | undefined;
  readonly counts: Map<string, number>;
  /** Number of events that wake the on-call, such as lost locks, that had happened when this scrape began. */
  readonly pagingEvents: number;
}

export interface FinalScrapeOptions {
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: Pick<Metrics, 'render' | 'counted' | 'pagingEvents'>;
  readonly firstIncrementHoldMs: number;
}

export interface FinalWait {
  /** The longest wait for a last scrape, counted from the start of the shutdown. */
  readonly waitMs: number;
  /**
   * Whether this exporter reads all locks from Redis. A sidecar or shard waits the full `waitMs` for a lost lock to be
   * scraped, even if nobody seems to scrape, because Prometheus may not have discovered its pod yet.
   */
  readonly isCentral: boolean;
}

/**
 * Tracks the counts that each scraper has received, so that the exporter can delay its shutdown until all have the
 * final values. A "page" is one response of `/metrics`.
 *
 * A scraper is identified by its open connection. Prometheus keeps its connection between scrapes, so two servers are
 * two scrapers. A client that reconnects for each scrape is served too, but the shutdown does not wait for it to
 * return. Nor does it wait for a scraper that is due only after the deadline.
 *
 * Counting stops at the first scrape of the wait. The clients of a sidecar or shard keep their events meanwhile, but nobody
 * keeps the changes in Redis for a central exporter. So it ends with that scrape, and its successor can start.
 *
 * A new counter normally shows 0 for a while, because `increase()` sees a rise only after a scrape of the 0. During the
 * shutdown, that delay is cut short:
 * - A counter that this scraper has seen as 0 shows its value at once.
 * - A counter created since the last scrape shows 0, if the exporter will wait for this scraper's next scrape.
 * - Otherwise it shows its value. `increase()` misses that, but the value is stored, whereas a 0 would lose it.
 */
export class FinalScrape {
  readonly #options: FinalScrapeOptions;
  readonly #scrapers = new Map<Socket, ShownPage>();
  /** The response that is being written to each scraper. */
  readonly #begun = new WeakMap<Socket, ShownPage>();
  /** The last whole page that anybody got. */
  #latest: ShownPage | undefined;
  /** When a scrape was last seen; at first, when this exporter started. */
  #seenMs: number;
  /** Undefined until the shutdown begins. `usualMs` is the normal wait: `waitMs`, or less if nobody seems to scrape. */
  #end: (FinalWait & { readonly beganMs: number; readonly usualMs: number }) | undefined;
  /** Set while the exporter waits. */
  #stopCounting: (() => void) | undefined;
  /** The scrape with which a central exporter ends. */
  #final: { readonly scraper: Socket; isOver: boolean } | undefined;
  #onChange: () => void = () => {};

  constructor(options: FinalScrapeOptions) {
    this.#options = options;
    this.#seenMs = options.clock.monoMs();
  }

  render(scraper: Socket): AsyncIterable<string> {
    const startMs = this.#options.clock.monoMs();
    this.#onScrapeBegun(scraper);
    const last = this.#scrapers.get(scraper);
    const page = {
      startMs,
      nextMs: last && 2 * startMs - last.startMs,
      counts: new Map<string, number>(),
      pagingEvents: this.#options.metrics.pagingEvents(),
    };
    this.#begun.set(scraper, page);
    return this.#options.metrics.render({ asOfMs: this.#asOfMs(scraper, startMs), shown: page.counts });
  }

  /** Records a finished scrape. Call it when the whole response has been sent. */
  scraped(scraper: Socket): void {
    const page = this.#begun.get(scraper);
    if (!page) return;
    this.#latest = page;
    this.#seenMs = page.startMs;
    if (!this.#scrapers.has(scraper)) scraper.once('close', () => this.#forget(scraper));
    if (!scraper.destroyed) this.#scrapers.set(scraper, page);
    this.#onScrapeOver(scraper);
  }

  /** Starts the shutdown. From now on, new counters show their true values as early as possible. */
  beginEnd(wait: FinalWait): void {
    const nowMs = this.#options.clock.monoMs();
    const isScraped = nowMs - this.#seenMs < LONGEST_INTERVAL_MS;
    const usualMs = isScraped ? Math.min(wait.waitMs, this.#latest ? Infinity : FIRST_SCRAPE_MS) : 0;
    this.#end = { ...wait, beganMs: nowMs, usualMs };
  }

  /**
   * Resolves when every scraper has received all counts, when there is no scraper to wait for, or at the deadline.
   *
   * @param stopCounting called just before the scrape that shows the final counts
   */
  async untilShown(stopCounting: () => void): Promise<void> {
    const { clock, log } = this.#options;
    const leftMs = () =>
      this.#final?.isOver || this.#isAllShown() ? 0 : Math.round(this.#deadlineMs() - clock.monoMs());
    if (leftMs() <= 0) return;
    log.info(MESSAGES.awaitingScrape, { atMostMs: leftMs() });
    // Warn before the wait, because a short grace period may kill the process before it can log the outcome.
    if (!this.#showsAllPagingEvents(this.#latest))
      log.warn('a lost lock is not scraped yet', { atMostMs: leftMs() });
    this.#stopCounting = stopCounting;
    for (let ms = leftMs(); ms > 0; ms = leftMs()) await this.#untilChange(ms);
    this.#stopCounting = undefined;
  }

  /** Logs the counts that no finished scrape has included. They are lost when the process exits. */
  logUnseen(level: 'info' | 'warn'): void {
    const { log } = this.#options;
    const unseen = this.#missingOn(this.#latest);
    if (Object.keys(unseen).length > 0) log[level]('ended with counts that no scrape has seen', unseen);
    if (!this.#showsAllPagingEvents(this.#latest))
      log[level]('ended before a lost lock was scraped, so this exporter cannot page for it', {
        hint: 'Check that Prometheus scrapes this exporter, and more often than --final-scrape-wait.',
      });
  }

  #onScrapeBegun(scraper: Socket): void {
    if (!this.#stopCounting || this.#final) return;
    if (this.#end?.isCentral) {
      // A single request, as from a browser, must not take the last scrape from Prometheus.
      const isDue = ({ nextMs = 0 }: ShownPage) => nextMs > this.#options.clock.monoMs();
      if (!this.#scrapers.has(scraper) && [...this.#scrapers.values()].some(isDue)) return;
      this.#final = { scraper, isOver: false };
      scraper.once('close', () => this.#onScrapeOver(scraper));
    }
    this.#stopCounting();
  }

  #onScrapeOver(scraper: Socket): void {
    if (this.#final?.scraper === scraper) this.#final.isOver = true;
    this.#onChange();
  }

  /** The time at which the wait ends at the latest. */
  #deadlineMs(): number {
    if (this.#end === undefined) return Number.NEGATIVE_INFINITY;
    const { beganMs, waitMs, usualMs, isCentral } = this.#end;
    return beganMs + (!isCentral && !this.#showsAllPagingEvents(this.#latest) ? waitMs : usualMs);
  }

  /**
   * Whether all counts were on the latest page, and on the last page of each scraper that is due before the deadline.
   */
  #isAllShown(): boolean {
    const due = [...this.#scrapers.values()].filter(({ nextMs = 0 }) => nextMs <= this.#deadlineMs());
    return [this.#latest, ...due].every(
      (page) => this.#showsAllPagingEvents(page) && Object.keys(this.#missingOn(page)).length === 0,
    );
  }

  /** Waits until a scrape ends or a scraper leaves. */
  async #untilChange(atMostMs: number): Promise<void> {
    await new Promise<void>((resolve) => {
      const timer = this.#options.clock.setTimer(resolve, atMostMs);
      this.#onChange = () => {
        timer.cancel();
        resolve();
      };
    });
    this.#onChange = () => {};
  }

  #showsAllPagingEvents(page: ShownPage | undefined): boolean {
    return (page?.pagingEvents ?? 0) === this.#options.metrics.pagingEvents();
  }

  #missingOn(page: ShownPage | undefined): Record<string, number> {
    const missing = [...this.#options.metrics.counted()].map(
      ([family, count]) => [family, count - (page?.counts.get(family) ?? 0)] as const,
    );
    return Object.fromEntries(missing.filter(([, count]) => count > 0));
  }

  /**
   * Returns the time against which this page checks whether a new counter must still show 0. That is normally now.
   * During the shutdown it may be later, so that counters show their values early.
   */
  #asOfMs(scraper: Socket, nowMs: number): number {
    if (this.#end === undefined) return nowMs;
    if (this.#end.isCentral && this.#stopCounting) return Number.POSITIVE_INFINITY;
    const last = this.#scrapers.get(scraper) ?? this.#latest;
    const nextMs = last === undefined ? Number.POSITIVE_INFINITY : nowMs + (nowMs - last.startMs);
    if (last === undefined || nextMs > this.#end.beganMs + this.#end.usualMs) return Number.POSITIVE_INFINITY;
    return Math.max(nowMs, last.startMs + this.#options.firstIncrementHoldMs);
  }

  #forget(scraper: Socket): void {
    this.#scrapers.delete(scraper);
    this.#onChange();
  }
}
