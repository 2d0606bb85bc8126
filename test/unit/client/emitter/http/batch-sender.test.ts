import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  BatchSender,
  backoffMs,
  CONFIGURATION_BACKOFF,
  MAX_RETRY_AFTER_MS,
  type PostPort,
  TRANSIENT_BACKOFF,
} from '../../../../../client/emitter/http/batch-sender.js';
import { judgeAnswer, retry, type Verdict } from '../../../../../client/emitter/http/response.js';
import { FakeClock } from '../../../../support/clocks.js';

const DONE: Verdict = { kind: 'done', answer: { epoch: 'e', accepted: 1, rejected: [], duplicate: false } };
const DOWN = retry('connect ECONNREFUSED', 'transient');
const STALE = retry('socket hang up', 'stale_socket');
const BODY = Buffer.from('{}');

function status(code: number, retryAfter?: string): Verdict {
  return judgeAnswer(code, '', retryAfter);
}

/** A wire that answers as told, and never when nothing is left to tell. */
class ScriptedPort implements PostPort {
  readonly posted: Buffer[] = [];
  isClosed = false;

  constructor(readonly verdicts: Verdict[]) {}

  post(body: Buffer): Promise<Verdict> {
    this.posted.push(body);
    const verdict = this.verdicts.shift();
    return verdict ? Promise.resolve(verdict) : new Promise(() => {});
  }

  close(): void {
    this.isClosed = true;
  }
}

function setUp(...verdicts: Verdict[]) {
  const clock = new FakeClock();
  const port = new ScriptedPort(verdicts);
  const log: string[] = [];
  const sender = new BatchSender(port, clock, () => 0.5);
  const send = async () => {
    const verdict = await sender.send(BODY, (text) => log.push(`failed: ${text}`));
    log.push(verdict?.kind === 'refused' ? `refused: ${verdict.text}` : (verdict?.kind ?? 'given up'));
  };
  void send();
  return { clock, port, log, sender };
}

describe('BatchSender', () => {
  it('resolves when the batch is delivered, and leaves no timer', async () => {
    const { log, clock } = setUp(DONE);
    await clock.settle();
    expect(log).toEqual(['done']);
    expect(clock.pendingTimers).toBe(0);
  });

  it('resends the same bytes with exponential backoff until they are accepted', async () => {
    const { log, port, clock } = setUp(DOWN, status(500), status(429), DONE);
    await clock.settle();
    expect(clock.nextTimerInMs).toBe(100);
    await clock.advance(100);
    expect(clock.nextTimerInMs).toBe(200);
    await clock.advance(200);
    expect(clock.nextTimerInMs).toBe(400);
    await clock.advance(400);
    expect(log.at(-1)).toBe('done');
    expect(port.posted).toHaveLength(4);
    expect(new Set(port.posted)).toEqual(new Set([BODY]));
  });

  it('does not retry a batch that is refused with 413', async () => {
    const { log, port, clock } = setUp(status(413));
    await clock.settle();
    expect(log).toEqual(['refused: answered 413']);
    expect(port.posted).toHaveLength(1);
  });

  it('honours the Retry-After header of a 503 response', async () => {
    const { clock } = setUp(status(503, '5'));
    await clock.settle();
    expect(clock.nextTimerInMs).toBe(5100);
  });

  it('uses a longer backoff after configuration errors such as 401 and 404', async () => {
    const { clock } = setUp(status(401), status(404));
    await clock.settle();
    expect(clock.nextTimerInMs).toBe(5000);
    await clock.advance(5000);
    expect(clock.nextTimerInMs).toBe(10_000);
  });

  it('retries at once after a stale socket, without reporting a failure', async () => {
    const { log, port, clock } = setUp(STALE, DONE);
    await clock.settle();
    expect(log).toEqual(['done']);
    expect(port.posted).toHaveLength(2);
  });

  it('ends the backoff on hurry(), and posts only once if it is called twice', async () => {
    const { sender, port, clock } = setUp(DOWN);
    await clock.settle();
    sender.hurry();
    sender.hurry();
    await clock.settle();
    expect(port.posted).toHaveLength(2);
    expect(clock.pendingTimers).toBe(0);
  });

  it('ignores a response that arrives after close()', async () => {
    const { sender, log, port, clock } = setUp(DONE);
    sender.close();
    await clock.settle();
    expect(log).toEqual(['given up']);
    expect(port.isClosed).toBe(true);
  });

  it('does not retry when it is closed during the backoff', async () => {
    const { sender, log, port, clock } = setUp(DOWN, DONE);
    await clock.settle();
    sender.close();
    await clock.settle();
    expect(log.at(-1)).toBe('given up');
    expect(port.posted).toHaveLength(1);
    expect(clock.pendingTimers).toBe(0);
  });
});

describe('backoffMs', () => {
  it('doubles the delay with each failure, up to the cap', () => {
    const pauses = [1, 2, 3, 6, 7, 1000].map((failures) => backoffMs(failures, TRANSIENT_BACKOFF, () => 0.5));
    expect(pauses).toEqual([100, 200, 400, 3200, 5000, 5000]);
  });

  it('stays between its floor and its cap for any random value', async () => {
    const curve = fc.constantFrom(TRANSIENT_BACKOFF, CONFIGURATION_BACKOFF);
    const chance = fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true });
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 5000 }), curve, chance, (failures, { ...bounds }, draw) => {
        const pauseMs = backoffMs(failures, bounds, () => draw);
        expect(pauseMs).toBeGreaterThanOrEqual(bounds.floorMs);
        expect(pauseMs).toBeLessThanOrEqual(bounds.capMs);
      }),
    );
  });

  it('waits at least as long as Retry-After asks, up to a maximum', () => {
    expect(backoffMs(1, TRANSIENT_BACKOFF, () => 0, 3000)).toBe(3020);
    expect(backoffMs(1, TRANSIENT_BACKOFF, () => 0, 1e9)).toBe(MAX_RETRY_AFTER_MS + 20);
  });
});
