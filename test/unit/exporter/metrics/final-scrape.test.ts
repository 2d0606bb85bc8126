import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { describe, expect, it } from 'vitest';
import type { LockEvent } from '../../../../contract/wire/event.js';
import { FinalScrape, type FinalWait } from '../../../../exporter/metrics/final-scrape.js';
import { createLog } from '../../../../exporter/model/log.js';
import { FakeClock } from '../../../support/clocks.js';
import { EXAMPLE_EVENTS } from '../../contract/examples.js';
import { makeMetrics } from './page-reader.js';

const HOLD_MS = 60_000;
const [LOST] = EXAMPLE_EVENTS.lost as [LockEvent];

/** Metrics with scrapers that fetch them, and an end that can be waited for. */
function makeBench() {
  const clock = new FakeClock();
  const metrics = makeMetrics({ clock, firstIncrementHoldMs: HOLD_MS });
  const lines: string[] = [];
  const log = createLog('info', (line) => lines.push(line), clock);
  const last = new FinalScrape({ clock, log, metrics, firstIncrementHoldMs: HOLD_MS });
  /** One whole page; returns what it says about lost locks, undefined without a series. */
  const scrape = async (scraper: Socket) => {
    let text = '';
    for await (const piece of last.render(scraper)) text += piece;
    last.scraped(scraper);
    return /redis_lock_lost_total\{.*detected_by="deadline"\} (\d+)/.exec(text)?.[1];
  };
  const end = (waitMs: number, waits: Partial<FinalWait> = {}) => {
    last.beginEnd({ waitMs, isCentral: false, ...waits });
    const state = { isOver: false, begun: 0 };
    const wait = last.untilShown(() => {
      state.begun += 1;
    });
    void wait.then(() => {
      state.isOver = true;
    });
    return state;
  };
  const lose = () => metrics.recordEvent(LOST);
  return { clock, metrics, last, lines, scrape, end, lose };
}

/** An open connection, as far as it matters here. */
function connection(): Socket {
  return Object.assign(new EventEmitter(), { destroyed: false }) as unknown as Socket;
}

function close(socket: Socket): void {
  Object.assign(socket, { destroyed: true });
  socket.emit('close');
}

describe('an exporter that is shutting down', () => {
  it('waits for exactly one more scrape when a new counter has so far been scraped only as 0', async () => {
    const { clock, scrape, end, lose } = makeBench();
    const prometheus = connection();
    lose();
    await clock.advance(5000);
    expect(await scrape(prometheus), 'held back').toBe('0');
    const state = end(20_000);
    await clock.advance(10_000);
    expect(state.isOver).toBe(false);
    expect(await scrape(prometheus)).toBe('1');
    await clock.settle();
    expect(state).toEqual({ isOver: true, begun: 1 });
    expect(clock.pendingTimers).toBe(0);
  });

  it('does not wait if everything was scraped, nothing was counted, or nobody scrapes it', async () => {
    const shown = makeBench();
    shown.lose();
    await shown.clock.advance(HOLD_MS);
    await shown.scrape(connection());
    const empty = makeBench();
    const alone = makeBench();
    alone.lose();
    await alone.clock.advance(150_000);
    for (const { clock, end } of [shown, empty, alone]) {
      const state = end(20_000, { isCentral: true });
      await clock.settle();
      expect(state.isOver).toBe(true);
    }
  });

  it('waits only 8 s for a first scrape if it has just started, and then logs the unscraped counts', async () => {
    const { clock, last, lines, end, lose } = makeBench();
    lose();
    const state = end(20_000, { isCentral: true });
    await clock.advance(7999);
    expect(state.isOver).toBe(false);
    await clock.advance(1);
    expect(state.isOver).toBe(true);
    last.logUnseen('warn');
    expect(JSON.parse(lines.at(-2) ?? '')).toMatchObject({ level: 'warn', redis_lock_lost_total: 1 });
  });

  it('waits a full 30 s scrape interval for counts that arrived just after a scrape', async () => {
    const { clock, metrics, scrape, end } = makeBench();
    const prometheus = connection();
    await scrape(prometheus);
    await clock.advance(30_000);
    await scrape(prometheus);
    for (const event of EXAMPLE_EVENTS.release) metrics.recordEvent(event);
    const state = end(45_000);
    await clock.advance(30_000);
    expect(state.isOver).toBe(false);
    await scrape(prometheus);
    await clock.settle();
    expect(state.isOver).toBe(true);
  });

  it('extends its wait for a first scrape when a lock is lost meanwhile', async () => {
    const { clock, metrics, end, lose } = makeBench();
    for (const event of EXAMPLE_EVENTS.acquire) metrics.recordEvent(event);
    const state = end(45_000);
    await clock.advance(6000);
    lose();
    await clock.advance(30_000);
    expect(state.isOver).toBe(false);
  });

  it('waits until each Prometheus server has scraped it or disconnected', async () => {
    const { clock, scrape, end, lose } = makeBench();
    const [one, other, third] = [connection(), connection(), connection()];
    for (const server of [one, other, third]) await scrape(server);
    lose();
    const state = end(20_000);
    await scrape(one);
    await scrape(one);
    await scrape(other);
    await scrape(other);
    await clock.settle();
    expect(state.isOver).toBe(false);
    close(third);
    await clock.settle();
    expect(state.isOver).toBe(true);
  });

  it('also waits for a connection that has scraped only once, which may be a second Prometheus server', async () => {
    const { clock, scrape, end, lose } = makeBench();
    const prometheus = connection();
    lose();
    await clock.advance(HOLD_MS);
    for (const scraper of [prometheus, prometheus, connection()]) await scrape(scraper);
    lose();
    const state = end(45_000);
    await scrape(prometheus);
    await clock.settle();
    expect(state.isOver).toBe(false);
  });

  it('does not wait for a scraper whose next scrape is due after the shutdown deadline', async () => {
    const { clock, scrape, end, lose } = makeBench();
    const [prometheus, rare] = [connection(), connection()];
    lose();
    await scrape(rare);
    await clock.advance(HOLD_MS);
    await scrape(rare);
    await scrape(prometheus);
    lose();
    const state = end(20_000);
    await clock.advance(5000);
    expect(state.isOver).toBe(false);
    await scrape(prometheus);
    await clock.settle();
    expect(state.isOver).toBe(true);
  });

  it('keeps waiting after a scrape that was aborted midway', async () => {
    const { clock, last, end, lose } = makeBench();
    lose();
    const state = end(20_000);
    for await (const _ of last.render(connection())) break;
    await clock.settle();
    expect(state.isOver).toBe(false);
  });
});

describe('a stopping central exporter', () => {
  /** The servers have scraped every 15 s. A lock is lost after that, and the next scrape is due. */
  async function stopWith(...servers: Socket[]) {
    const bench = makeBench();
    for (const server of servers) await bench.scrape(server);
    await bench.clock.advance(15_000);
    for (const server of [...servers, connection()]) await bench.scrape(server);
    await bench.clock.advance(5000);
    bench.lose();
    const state = bench.end(45_000, { isCentral: true });
    await bench.clock.advance(9000);
    return { ...bench, state };
  }

  it("shows a new counter's true value instead of 0 in the next scrape, and then exits", async () => {
    const prometheus = connection();
    const { clock, scrape, state } = await stopWith(prometheus);
    expect(await scrape(prometheus)).toBe('1');
    await clock.settle();
    expect(state).toEqual({ isOver: true, begun: 1 });
  });

  it('keeps counting after a one-off scrape, and exits once the first of two Prometheus servers has scraped', async () => {
    const prometheus = connection();
    const { clock, scrape, state, lose } = await stopWith(prometheus, connection());
    await scrape(connection());
    await clock.settle();
    expect(state).toEqual({ isOver: false, begun: 0 });
    lose();
    expect(await scrape(prometheus)).toBe('2');
    await clock.settle();
    expect(state).toEqual({ isOver: true, begun: 1 });
  });

  it('exits if its final scrape is aborted, because it has already stopped watching Redis', async () => {
    const prometheus = connection();
    const { clock, last, state } = await stopWith(prometheus);
    for await (const _ of last.render(prometheus)) break;
    close(prometheus);
    await clock.settle();
    expect(state.isOver).toBe(true);
  });
});

describe('during shutdown, a counter created after the last scrape', () => {
  it('shows 0 first if there is time for a second scrape, so that increase() sees it rise', async () => {
    const { clock, scrape, end, lose } = makeBench();
    const prometheus = connection();
    await scrape(prometheus);
    await clock.advance(4000);
    lose();
    const state = end(20_000);
    await clock.advance(1000);
    expect(await scrape(prometheus)).toBe('0');
    await clock.advance(5000);
    expect(state.isOver).toBe(false);
    expect(await scrape(prometheus)).toBe('1');
  });

  it('shows its value at once if there is no time for a second scrape, or the scrape interval is unknown', async () => {
    const seldom = makeBench();
    const prometheus = connection();
    await seldom.scrape(prometheus);
    await seldom.clock.advance(14_000);
    const never = makeBench();
    for (const { clock, end, lose, scrape } of [seldom, never]) {
      lose();
      end(20_000);
      await clock.advance(6000);
      expect(await scrape(prometheus)).toBe('1');
    }
  });
});

describe.each([
  { sidecar: 'that is scraped every 30 s', scrapes: 2, idleMs: 0, usualMs: 45_000 },
  { sidecar: 'in its first seconds', scrapes: 0, idleMs: 0, usualMs: 8000 },
  { sidecar: 'that was last scraped ten minutes ago', scrapes: 2, idleMs: 600_000, usualMs: 0 },
])('on shutdown, a sidecar $sidecar', ({ scrapes, idleMs, usualMs }) => {
  async function makeSidecar() {
    const [bench, prometheus] = [makeBench(), connection()];
    for (let at = 0; at < scrapes; at += 1) {
      await bench.clock.advance(30_000);
      await bench.scrape(prometheus);
    }
    await bench.clock.advance(idleMs);
    return { ...bench, prometheus, end: () => bench.end(45_000) };
  }

  it('waits for one scrape after a loss, even if the loss set only a timestamp and no counter', async () => {
    const { clock, metrics, last, lines, scrape, prometheus, end } = await makeSidecar();
    metrics.markEvent('stock', 'lost');
    const state = end();
    await clock.advance(30_000);
    expect(state.isOver).toBe(false);
    await scrape(prometheus);
    await clock.settle();
    expect(state.isOver).toBe(true);
    last.logUnseen('warn');
    expect(lines.join()).not.toContain('ended');
  });

  it('exits at once if it has nothing new to report', async () => {
    const { clock, end } = await makeSidecar();
    const state = end();
    await clock.settle();
    expect(state.isOver).toBe(true);
  });

  it('logs a warning if a lost lock was not scraped before the deadline', async () => {
    const { clock, last, lines, lose, end } = await makeSidecar();
    lose();
    const state = end();
    await clock.settle();
    await clock.advance(45_000);
    expect(state.isOver).toBe(true);
    last.logUnseen('warn');
    expect(lines.at(-1)).toMatch(/"warn".*before a lost lock was scraped/);
  });

  it('does not extend its wait for ordinary counts, or for a loss that is too old to page', async () => {
    const { clock, metrics, end } = await makeSidecar();
    for (const event of EXAMPLE_EVENTS.acquire) metrics.recordEvent(event);
    metrics.markEvent('stock', 'lost', clock.wallMs() - 900_000);
    const state = end();
    await clock.advance(usualMs);
    expect(state.isOver).toBe(true);
  });
});
