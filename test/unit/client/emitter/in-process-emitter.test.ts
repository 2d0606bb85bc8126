import { describe, expect, it } from 'vitest';
import type { EventHandler } from '../../../../client/emitter/in-process-emitter.js';
import { createInProcessEmitter } from '../../../../client/emitter/in-process-emitter.js';
import type { LockEvent } from '../../../../contract/wire/event.js';
import { FakeClock } from '../../../support/clocks.js';
import { waitFor } from '../../../support/wait-for.js';
import { expectBalanced, hold, numbersOf, pending, range, TestSource } from './test-events.js';

function setUp(sink: EventHandler, queueLimit = 100) {
  const clock = new FakeClock();
  const warnings: string[] = [];
  const onWarning = (message: string) => void warnings.push(message);
  const channel = createInProcessEmitter(sink, { queueLimit, clock, onWarning }).open(new TestSource());
  return { clock, warnings, channel };
}

describe('createInProcessEmitter', () => {
  it('delivers the events of one tick to the sink asynchronously, together and in order', async () => {
    const calls: number[][] = [];
    const { channel, clock } = setUp((events) => void calls.push(numbersOf(events)));
    for (const number of range(3)) channel.emit(pending(number, number === 2));
    expect(calls).toEqual([]);
    await clock.settle();
    expect(calls).toEqual([[1, 2, 3]]);
    expect(channel.stats()).toEqual({ emitted: 3, accepted: 3, rejected: 0, dropped: {}, queued: 0 });
  });

  it.each<[string, EventHandler]>([
    [
      'throws',
      () => {
        throw new Error('full disk');
      },
    ],
    ['rejects', () => Promise.reject(new Error('full disk'))],
  ])('keeps running when the sink %s, counts the events as refused and warns once', async (_, sink) => {
    const { channel, clock, warnings } = setUp(sink);
    for (const number of range(3)) {
      channel.emit(pending(number));
      await clock.settle();
    }
    expect(channel.stats()).toMatchObject({ emitted: 3, dropped: { refused: 3 } });
    expect(warnings).toEqual([
      'the sink of lock events failed, and its events are dropped: Error: full disk',
    ]);
  });

  it('buffers two events per held lock when no queueLimit is set', () => {
    const source = new TestSource();
    source.held = range(6000).map((number) => hold(number));
    const channel = createInProcessEmitter(() => {}, { clock: new FakeClock() }).open(source);
    for (const number of range(12_001)) channel.emit(pending(number));
    expect(channel.stats()).toMatchObject({ queued: 12_000, dropped: { queue_full: 1 } });
  });

  it('never calls a slow sink concurrently, and bounds the queue meanwhile', async () => {
    const releases: (() => void)[] = [];
    const calls: number[][] = [];
    const sink = (events: LockEvent[]) => {
      calls.push(numbersOf(events));
      return new Promise<void>((resolve) => releases.push(resolve));
    };
    const { channel, clock } = setUp(sink, 2);
    for (const number of range(5)) {
      channel.emit(pending(number));
      await clock.settle();
    }
    expect(calls).toEqual([[1]]);
    expect(channel.stats()).toMatchObject({ queued: 3, dropped: { queue_full: 2 } });
    releases.shift()?.();
    await clock.settle();
    expect(calls).toEqual([[1], [4, 5]]);
    expectBalanced(channel.stats());
    releases.shift()?.();
    await channel.close();
    expect(channel.stats().accepted).toBe(3);
  });

  it('closes at its timeout when the sink hangs, and counts undelivered events as shutdown drops', async () => {
    const { channel, clock } = setUp(() => new Promise(() => {}));
    channel.emit(pending(1));
    await clock.settle();
    channel.emit(pending(2));
    const closed = channel.close(50);
    await clock.advance(50);
    await closed;
    channel.emit(pending(3));
    expect(channel.stats()).toEqual({
      emitted: 3,
      accepted: 0,
      rejected: 0,
      dropped: { shutdown: 3 },
      queued: 0,
    });
    expect(clock.pendingTimers).toBe(0);
  });

  it('resolves pending flush and close calls as soon as the sink finishes, not at their timeouts', async () => {
    let finish = () => {};
    const { channel, clock } = setUp(() => new Promise((resolve) => (finish = resolve)));
    channel.emit(pending(1));
    await clock.settle();
    const over: string[] = [];
    const waits = [channel.flush?.(50), channel.flush?.(50), channel.close(50)];
    for (const [at, wait] of waits.entries()) void wait?.then(() => over.push(`wait ${at}`));
    finish();
    await clock.settle();
    expect(over.sort()).toEqual(['wait 0', 'wait 1', 'wait 2']);
    expect(clock.pendingTimers).toBe(0);
  });

  it('drops only the event that fails to encode, and delivers the rest', async () => {
    const calls: number[][] = [];
    const { channel } = setUp((events) => void calls.push(numbersOf(events)));
    channel.emit({
      urgent: false,
      encode: () => {
        throw new Error('bug');
      },
    });
    channel.emit(pending(2));
    await channel.close();
    expect(calls).toEqual([[2]]);
    expect(channel.stats()).toMatchObject({ accepted: 1, dropped: { encode_failed: 1 } });
  });
});

it('a flush of the in-process emitter waits only for earlier events, but close() also for later ones', async () => {
  const answers: (() => void)[] = [];
  const clock = new FakeClock();
  const sink = () => new Promise<void>((resolve) => answers.push(resolve));
  const channel = createInProcessEmitter(sink, { clock }).open(new TestSource());
  const over: string[] = [];
  const answerCall = async (later: number) => {
    await waitFor(() => answers.length > 0, { what: 'a call of the sink' });
    if (later > 0) channel.emit(pending(later));
    answers.pop()?.();
    await clock.settle();
  };
  channel.emit(pending(1));
  void channel.flush?.(500).then(() => over.push('flush'));
  void channel.close(500).then(() => over.push('close'));
  await answerCall(2);
  expect(over).toEqual(['flush']);
  await answerCall(0);
  expect([over, channel.stats().accepted]).toEqual([['flush', 'close'], 2]);
});
