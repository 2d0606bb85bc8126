import { afterEach, describe, expect, it } from 'vitest';
import type { ChannelStats } from '../../../../client/emitter/event-tally.js';
import { CONFIGURATION_BACKOFF, TRANSIENT_BACKOFF } from '../../../../client/emitter/http/batch-sender.js';
import type { HttpEventChannel } from '../../../../client/emitter/http/http-channel.js';
import { createHttpEmitter, type HttpEmitterOptions } from '../../../../client/emitter/http/http-emitter.js';
import { MAX_BATCH_EVENTS, MAX_BATCH_HOLDS } from '../../../../contract/wire/constants.js';
import { FakeClock } from '../../../support/clocks.js';
import { makeTempDir } from '../../../support/temp-dir.js';
import { waitFor } from '../../../support/wait-for.js';
import {
  expectBalanced,
  hold,
  invalidEvent,
  numberedEvent,
  numbersOf,
  pending,
  range,
  TestSource,
} from '../../../unit/client/emitter/test-events.js';
import { TestExporter } from './test-exporter.js';

const cleanUps: (() => Promise<void> | void)[] = [];

afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

async function startExporter(): Promise<TestExporter> {
  const exporter = await new TestExporter().start();
  cleanUps.push(() => exporter.stop());
  return exporter;
}

function open(options: Partial<HttpEmitterOptions> = {}) {
  const clock = new FakeClock();
  const source = new TestSource();
  const warnings: string[] = [];
  const emitter = createHttpEmitter({
    app: 'shop',
    clock,
    random: () => 0.5,
    onWarning: (message) => warnings.push(message),
    ...options,
  });
  const channel = emitter.open(source);
  cleanUps.push(() => channel.close(0));
  return { clock, source, channel, warnings, emitter };
}

function settled(channel: HttpEventChannel): Promise<boolean> {
  return waitFor(() => channel.stats().queued === 0, { what: 'all events to be settled', everyMs: 2 });
}

describe('createHttpEmitter', () => {
  it('sends nothing and sets no timer before the first event', async () => {
    const exporter = await startExporter();
    const { clock } = open({ url: exporter.url });
    await clock.advance(60_000);
    expect(exporter.batches).toEqual([]);
    expect(clock.pendingTimers).toBe(0);
  });

  it('batches non-urgent events for 250 ms, and leaves no timer after sending them', async () => {
    const exporter = await startExporter();
    const { clock, channel } = open({ url: exporter.url });
    channel.emit(pending(1));
    await clock.advance(100);
    channel.emit(pending(2));
    await clock.advance(149);
    expect(exporter.batches).toEqual([]);
    await clock.advance(1);
    await exporter.until(() => exporter.accepted.length === 2);
    await settled(channel);
    expect(exporter.batches).toHaveLength(1);
    expect(clock.pendingTimers).toBe(0);
  });

  it('sends an urgent event at once, in one batch with earlier events and those of the same tick', async () => {
    const exporter = await startExporter();
    const { channel } = open({ url: exporter.url });
    channel.emit(pending(1));
    channel.emit(pending(2, true));
    channel.emit(pending(3));
    await exporter.until(() => exporter.accepted.length === 3);
    expect(exporter.batches).toHaveLength(1);
    expect(numbersOf(exporter.accepted)).toEqual([1, 2, 3]);
  });

  it('sends a full batch without waiting for the batching delay', async () => {
    const exporter = await startExporter();
    const { channel } = open({ url: exporter.url });
    for (const number of range(MAX_BATCH_EVENTS)) channel.emit(pending(number));
    await exporter.until(() => exporter.accepted.length === MAX_BATCH_EVENTS);
  });

  it('applies the normal batching delay to events left over from a full batch', async () => {
    const exporter = await startExporter();
    const { clock, channel } = open({ url: exporter.url });
    for (const number of range(MAX_BATCH_EVENTS + 1)) channel.emit(pending(number));
    await exporter.until(() => exporter.accepted.length === MAX_BATCH_EVENTS);
    await waitFor(() => channel.stats().queued === 1, { what: 'the answer' });
    expect(exporter.batches).toHaveLength(1);
    await clock.advance(250);
    await exporter.until(() => exporter.accepted.length === MAX_BATCH_EVENTS + 1);
  });

  it('sends events from before a Redis server change in a separate batch with the old server id', async () => {
    const exporter = await startExporter();
    const { channel, source } = open({ url: exporter.url });
    channel.emit(pending(1));
    source.current = { id: 'run2' };
    source.held = [hold(5)];
    channel.emit(pending(2, true));
    await exporter.until(() => exporter.accepted.length === 2);
    const told = exporter.batches.map(({ envelope }) => [
      envelope.serverId,
      numbersOf(envelope.events),
      envelope.holds?.length,
    ]);
    expect(told).toEqual([
      ['run1', [1], undefined],
      ['run2', [2], 1],
    ]);
  });

  it('sends the held locks under the new server id after a Redis server change, without waiting for an event', async () => {
    const exporter = await startExporter();
    const { channel, source } = open({ url: exporter.url });
    channel.emit(pending(1, true));
    source.current = { id: 'run2' };
    await exporter.until(() => exporter.batches.length === 2);
    expect(exporter.batches.map(({ envelope }) => envelope.serverId)).toEqual(['run1', 'run2']);
    expect(exporter.batches[1]?.envelope.holds).toEqual([]);
  });

  it('gives each of two overlapping flush calls its own timeout', async () => {
    const exporter = await startExporter();
    exporter.misbehave = () => ({ kind: 'silence' });
    const { channel, clock } = open({ url: exporter.url });
    const over: string[] = [];
    channel.emit(pending(1));
    void channel.flush?.(2000).then(() => over.push('first'));
    await exporter.until(() => exporter.batches.length === 1);
    void channel.flush?.(1000).then(() => over.push('second'));
    await clock.settle();
    expect(over).toEqual([]);
    await clock.advance(1000);
    expect(over).toEqual(['second']);
    await clock.advance(1000);
    expect(over).toEqual(['second', 'first']);
  });

  it.each([
    ['one batch', 1, 1],
    ['several batches', MAX_BATCH_EVENTS + 1, 2],
  ])('ends a flush of %s with its own events, although later ones keep coming', async (_, count, batches) => {
    const exporter = await startExporter();
    const { channel } = open({ url: exporter.url });
    exporter.misbehave = ({ seq }) => {
      channel.emit(pending(0));
      return seq > batches ? { kind: 'silence' } : undefined;
    };
    for (const number of range(count)) channel.emit(pending(number));
    await channel.flush?.(500);
    expect(numbersOf(exporter.accepted).slice(0, count)).toEqual(range(count));
    expect(channel.stats().queued).toBeGreaterThan(0);
  });

  it('does not end a flush because later events were dropped while an earlier one still waits', async () => {
    const exporter = await startExporter();
    const { channel } = open({ url: exporter.url, queueLimit: 2 });
    let flushed: Promise<void> | undefined;
    exporter.misbehave = ({ seq }) => {
      if (seq > 1) return undefined;
      channel.emit(pending(2, true));
      flushed = channel.flush?.(500);
      for (const number of range(5, 3)) channel.emit(pending(number));
      return undefined;
    };
    channel.emit(pending(1, true));
    await exporter.nextRequest();
    await flushed;
    expect(numbersOf(exporter.accepted)).toEqual([1, 2, 7]);
    expect(exporter.batches.at(-1)?.envelope.dropped).toEqual({ client_busy: 4 });
  });

  it('marks only the last batch as closing when close() sends several', async () => {
    const exporter = await startExporter();
    const { channel, source } = open({ url: exporter.url });
    for (const number of range(MAX_BATCH_EVENTS + 1)) channel.emit(pending(number));
    source.current = { id: 'run2' };
    channel.emit(pending(MAX_BATCH_EVENTS + 2));
    await channel.close();
    const closing = exporter.batches.map(({ envelope }) => envelope.closing === true);
    expect(closing.length).toBeGreaterThan(2);
    expect(closing).toEqual(closing.map((_, at) => at === closing.length - 1));
    expect(channel.stats().accepted).toBe(MAX_BATCH_EVENTS + 2);
  });

  it('keeps emitted equal to accepted + rejected + dropped + queued, also when read from its callbacks', async () => {
    const seen: ChannelStats[] = [];
    const look = () => seen.push(channel.stats());
    const { channel, source } = open({ url: 'http://127.0.0.1:1', queueLimit: 3, onWarning: look });
    const server = source.server.bind(source);
    source.server = () => {
      look();
      return server();
    };
    const emitting = () => {
      look();
      channel.emit(pending(99));
      return numberedEvent(0);
    };
    for (const number of range(10)) channel.emit(pending(number));
    channel.emit({ urgent: false, encode: emitting });
    await channel.close(0);
    channel.emit(pending(100));
    expect(seen.length).toBeGreaterThan(3);
    for (const stats of [...seen, channel.stats()]) expectBalanced(stats);
    expect(channel.stats().queued).toBe(0);
  });

  it('keeps events in order across many batches', async () => {
    const exporter = await startExporter();
    const { channel } = open({ url: exporter.url });
    for (const number of range(MAX_BATCH_EVENTS * 5 + 7)) channel.emit(pending(number, number % 400 === 0));
    await channel.close();
    expect(numbersOf(exporter.accepted)).toEqual(range(MAX_BATCH_EVENTS * 5 + 7));
    expect(exporter.batches.map(({ envelope }) => envelope.seq)).toEqual(range(6));
    expect(exporter.faults).toEqual([]);
  });

  it('sends a different producer id for each channel opened on the same emitter', async () => {
    const exporter = await startExporter();
    const { channel, emitter } = open({ url: exporter.url, instance: 'pod-7' });
    const other = emitter.open(new TestSource());
    channel.emit(pending(1, true));
    other.emit(pending(2, true));
    await Promise.all([channel.close(), other.close()]);
    const producers = exporter.batches.map(({ envelope }) => envelope.producer);
    expect(new Set(producers).size).toBe(2);
    expect(exporter.batches[0]?.envelope).toMatchObject({ app: 'shop', instance: 'pod-7', store: 'main' });
  });

  it('delivers events over a Unix socket', async () => {
    const folder = makeTempDir('emitter');
    cleanUps.push(() => folder.remove());
    const path = `${folder.path}/x.sock`;
    const exporter = await new TestExporter({ path }).start();
    cleanUps.push(() => exporter.stop());
    for (const options of [{ socketPath: path }, { url: `unix:${path}` }]) {
      const { channel } = open(options);
      channel.emit(pending(1, true));
      await channel.close();
      expect(channel.stats().accepted).toBe(1);
    }
  });

  it.each([
    [{ app: '' }, /app must be/],
    [{ app: 'x'.repeat(65) }, /app must be/],
    [{ instance: 'a\nb' }, /instance must be/],
    [{ queueLimit: 0 }, /queueLimit must be/],
    [{ queueLimit: Number.NaN }, /queueLimit must be/],
    [{ requestTimeoutMs: 0.5 }, /requestTimeoutMs must be/],
    [{ exitFlushMs: -1 }, /exitFlushMs must be/],
    [{ url: 'ftp://x' }, /url must be/],
  ])('throws on creation for the invalid option %j', (options, message) => {
    expect(() => createHttpEmitter({ app: 'shop', ...options })).toThrow(message);
  });
});

describe('the HTTP emitter’s reporting of held locks', () => {
  it('sends the full list of held locks in the first batch, and does not repeat it in the next', async () => {
    const exporter = await startExporter();
    const { channel, source } = open({ url: exporter.url });
    source.held = [hold(1)];
    channel.emit(pending(1, true));
    await settled(channel);
    channel.emit(pending(2, true));
    await settled(channel);
    expect(exporter.batches.map(({ envelope }) => envelope.holds)).toEqual([[hold(1)], undefined]);
  });

  it('sends heartbeats while a lock is held, and stops when none is', async () => {
    const exporter = await startExporter();
    const { channel, source, clock } = open({ url: exporter.url });
    source.held = [hold(1)];
    channel.holdsChanged();
    for (const beats of [1, 2, 3]) {
      await clock.advance(1000);
      await exporter.until(() => exporter.batches.length === beats);
      await waitFor(() => clock.pendingTimers === 1, { what: 'the answer', everyMs: 2 });
    }
    expect(exporter.batches.map(({ envelope }) => envelope.events)).toEqual([[], [], []]);
    source.held = [];
    channel.holdsChanged();
    await clock.advance(10_000);
    expect(exporter.batches).toHaveLength(3);
    expect(clock.pendingTimers).toBe(0);
  });

  it('postpones the next heartbeat whenever it sends a batch', async () => {
    const exporter = await startExporter();
    const { channel, source, clock } = open({ url: exporter.url });
    source.held = [hold(1)];
    channel.holdsChanged();
    await clock.advance(600);
    channel.emit(pending(1, true));
    await exporter.until(() => exporter.batches.length === 1);
    await settled(channel);
    await clock.advance(999);
    expect(exporter.batches).toHaveLength(1);
    await clock.advance(1);
    await exporter.until(() => exporter.batches.length === 2);
  });

  it('resends the full list at once when a response shows that the exporter restarted, even if it is empty', async () => {
    const exporter = await startExporter();
    const { channel, source } = open({ url: exporter.url });
    channel.emit(pending(1, true));
    await settled(channel);
    exporter.forget('epoch-2');
    source.held = [hold(5)];
    channel.emit(pending(2, true));
    await exporter.until(() => exporter.batches.length === 3);
    exporter.forget('epoch-3');
    source.held = [];
    channel.emit(pending(3, true));
    await exporter.until(() => exporter.batches.length === 5);
    expect(exporter.batches.map(({ envelope }) => envelope.holds)).toEqual([
      [],
      undefined,
      [hold(5)],
      undefined,
      [],
    ]);
  });

  it('splits a long list over several batches, which also carry events', async () => {
    const exporter = await startExporter();
    const { channel, source } = open({ url: exporter.url });
    source.held = range(MAX_BATCH_HOLDS * 2 + 1).map((number) => hold(number));
    channel.emit(pending(1, true));
    await exporter.until(() => exporter.batches.length === 1);
    channel.emit(pending(2, true));
    await exporter.until(() => exporter.batches.length === 3);
    const seen = exporter.batches.map(({ envelope }) => ({
      holds: envelope.holds?.length,
      more: envelope.holdsMore,
      events: numbersOf(envelope.events),
    }));
    expect(seen).toEqual([
      { holds: MAX_BATCH_HOLDS, more: true, events: [1] },
      { holds: MAX_BATCH_HOLDS, more: true, events: [2] },
      { holds: 1, more: undefined, events: [] },
    ]);
  });

  it('loses only the events of the first batch when the exporter refuses every batch that lists held locks', async () => {
    const exporter = await startExporter();
    const { channel, source } = open({ url: exporter.url });
    exporter.misbehave = ({ holds, seq }) => {
      // Waiting when the refusal comes, so that it could travel with the next try to tell the holds.
      if (seq === 1) channel.emit(pending(2, true));
      return holds?.length ? { kind: 'answer', status: 400 } : undefined;
    };
    source.held = [hold(1)];
    for (const number of [1, 3, 4, 5]) {
      channel.emit(pending(number, true));
      await settled(channel);
    }
    expect(channel.stats()).toMatchObject({ accepted: 4, dropped: { refused: 1 } });
    expectBalanced(channel.stats());
  });

  it('still sends events, and warns, when listing the held locks throws', async () => {
    const exporter = await startExporter();
    const { channel, source, warnings } = open({ url: exporter.url });
    source.holds = () => {
      throw new Error('bug');
    };
    channel.emit(pending(1, true));
    await exporter.until(() => exporter.accepted.length === 1);
    expect(warnings).toHaveLength(1);
  });
});

describe('the HTTP emitter’s handling of rejections, tokens and shutdown', () => {
  it('counts each rejected event, and warns once per cause', async () => {
    const exporter = await startExporter();
    const { channel, warnings } = open({ url: exporter.url });
    for (let round = 0; round < 3; round += 1) {
      for (const event of [pending(1), invalidEvent(), invalidEvent(), pending(2, true)]) channel.emit(event);
      await settled(channel);
    }
    expect(channel.stats()).toEqual({ emitted: 12, accepted: 6, rejected: 6, dropped: {}, queued: 0 });
    expect(warnings).toHaveLength(1);
    expect(warnings[0]).toMatch(/rejected an event \(lock: must be 16 lower-case hex digits\)/);
  });

  it('keeps its counters consistent when a response counts events that were never sent', async () => {
    const exporter = await startExporter();
    const issue = { index: 0, path: 'lock', message: 'wrong' };
    const rejected = [issue, issue, { ...issue, index: 7 }];
    const body = JSON.stringify({ epoch: 'e', accepted: 1e9, rejected, duplicate: false });
    exporter.misbehave = () => ({ kind: 'answer', status: 200, body });
    const { channel } = open({ url: exporter.url });
    channel.emit(pending(1));
    channel.emit(pending(2, true));
    await settled(channel);
    expect(channel.stats()).toEqual({ emitted: 2, accepted: 1, rejected: 1, dropped: {}, queued: 0 });
  });

  it('drops a refused batch, then reports the drop and all held locks at once under a new sequence number', async () => {
    const exporter = await startExporter();
    exporter.misbehave = ({ seq }) => (seq === 2 ? { kind: 'answer', status: 413 } : undefined);
    const { channel, warnings } = open({ url: exporter.url });
    channel.emit(pending(1, true));
    await settled(channel);
    channel.emit(pending(2));
    channel.emit(pending(3, true));
    await exporter.until(() => exporter.batches.at(-1)?.envelope.seq === 3);
    expect(exporter.batches.at(-1)?.envelope).toMatchObject({
      dropped: { refused: 2 },
      holds: [],
      events: [],
    });
    expect(channel.stats()).toMatchObject({ emitted: 3, accepted: 1, dropped: { refused: 2 } });
    expect(warnings).toEqual([expect.stringMatching(/refused a batch of 2 events.*answered 413/)]);
  });

  it('sends a closing batch on close(), unless it has never sent anything', async () => {
    const exporter = await startExporter();
    const { channel } = open({ url: exporter.url });
    channel.emit(pending(1, true));
    await exporter.until(() => exporter.batches.length === 1);
    await channel.close();
    expect(exporter.batches.map(({ envelope }) => envelope.closing)).toEqual([undefined, true]);
    const { channel: silent } = open({ url: exporter.url });
    await silent.close();
    expect(exporter.batches).toHaveLength(2);
  });

  it('does not keep retrying an exporter that refuses every batch, and still closes at once', async () => {
    const exporter = await startExporter();
    let asked = 0;
    exporter.misbehave = () => {
      asked += 1;
      return { kind: 'answer', status: 400 };
    };
    const { channel, clock } = open({ url: exporter.url });
    channel.emit(pending(1, true));
    // The events, then the drop that follows from their refusal.
    await exporter.until(() => asked === 2);
    await channel.close();
    await clock.settle();
    // And the goodbye, once.
    expect(asked).toBe(3);
    expect(channel.stats()).toMatchObject({ emitted: 1, dropped: { refused: 1 }, queued: 0 });
  });

  it('sends the first token as bearer token when given the whole content of a token file', async () => {
    const exporter = await startExporter();
    const { channel } = open({ url: exporter.url, token: '\ufeff# Ansible managed\rnew # shop\rold\r' });
    channel.emit(pending(1, true));
    await exporter.until(() => exporter.accepted.length === 1);
    expect(exporter.batches[0]?.headers.authorization).toBe('Bearer new');
  });

  it('picks up a rotated token without losing an event, and puts no token in a warning', async () => {
    const exporter = await startExporter();
    let token = 'old-secret\n';
    const seen: unknown[] = [];
    const { channel, clock, warnings } = open({ url: exporter.url, token: () => token });
    exporter.misbehave = () => {
      if (token === 'new-secret') return undefined;
      const error = { id: 'unauthorized', message: `no such token: ${token.trim()}` };
      return { kind: 'answer', status: 401, body: JSON.stringify({ error }) };
    };
    channel.emit(pending(1, true));
    await waitFor(() => warnings.length === 1, { what: 'the refusal', everyMs: 2 });
    token = 'new-secret';
    await clock.advance(CONFIGURATION_BACKOFF.floorMs);
    await exporter.until(() => exporter.accepted.length === 1);
    seen.push(...exporter.batches.map(({ headers }) => headers.authorization));
    expect(seen).toEqual(['Bearer new-secret']);
    expect(warnings.join()).toContain('answered 401 (unauthorized: no such token: [token])');
    expect(warnings.join()).not.toContain('secret');
  });

  it.each([
    [
      'fails',
      () => {
        throw new Error('cannot read /run/hunter2');
      },
    ],
    ['returns a control character', () => 'hunter2\0x'],
  ])(
    'keeps the event queued and warns without revealing the token when the token callback %s',
    async (_, token) => {
      const exporter = await startExporter();
      const { channel, warnings } = open({ url: exporter.url, token });
      channel.emit(pending(1, true));
      await waitFor(() => warnings.length === 1, { what: 'the warning', everyMs: 2 });
      expect(warnings[0]).toMatch(/token|authorization/);
      expect(warnings[0]).not.toMatch(/hunter2/);
      expect(channel.stats().queued).toBe(1);
    },
  );
});

describe('an HTTP emitter channel', () => {
  it('delivers all queued events on close()', async () => {
    const exporter = await startExporter();
    const { channel } = open({ url: exporter.url });
    for (const number of range(1234)) channel.emit(pending(number));
    await channel.close();
    expect(channel.stats()).toMatchObject({ accepted: 1234, queued: 0, dropped: {} });
    expect(exporter.accepted).toHaveLength(1234);
  });

  it('closes at its timeout if the exporter hangs, warns, and counts unsent and later events as dropped', async () => {
    const exporter = await startExporter();
    exporter.misbehave = () => ({ kind: 'silence' });
    const { channel, clock, warnings } = open({ url: exporter.url });
    channel.emit(pending(1, true));
    await exporter.until(() => exporter.batches.length === 1);
    channel.emit(pending(2));
    const closed = channel.close(700);
    expect(channel.close(1)).toBe(closed);
    await clock.advance(700);
    await closed;
    channel.emit(pending(3, true));
    channel.holdsChanged();
    expect(channel.stats()).toEqual({
      emitted: 3,
      accepted: 0,
      rejected: 0,
      dropped: { shutdown: 3 },
      queued: 0,
    });
    expect(warnings.at(-1)).toContain('never got the last 2 events');
    expect(clock.pendingTimers).toBe(0);
  });

  it('retries at once on close() instead of waiting out the backoff', async () => {
    const exporter = await startExporter();
    exporter.misbehave = ({ seq }) => (seq === 1 ? { kind: 'answer', status: 503 } : undefined);
    const { channel, clock, warnings } = open({ url: exporter.url });
    channel.emit(pending(1, true));
    await waitFor(() => warnings.length === 1, { what: 'the first failure', everyMs: 2 });
    exporter.misbehave = () => undefined;
    await channel.close();
    expect(channel.stats()).toMatchObject({ accepted: 1, dropped: {} });
    expect(clock.monoMs()).toBe(new FakeClock().monoMs());
  });

  it('removes the beforeExit listener that all emitters share only when the last channel closes', async () => {
    const before = process.listenerCount('beforeExit');
    const emitters = Array.from({ length: 12 }, () => open());
    const [last, ...others] = emitters.flatMap(({ channel, emitter }) => [
      channel,
      emitter.open(new TestSource()),
    ]);
    expect(process.listenerCount('beforeExit')).toBe(before + 1);
    await Promise.all(others.map((channel) => channel.close()));
    expect(process.listenerCount('beforeExit')).toBe(before + 1);
    await last?.close();
    expect(process.listenerCount('beforeExit')).toBe(before);
  });

  it('still retries and delivers an event when the onWarning callback throws', async () => {
    const exporter = await startExporter();
    exporter.misbehave = () => ({ kind: 'answer', status: 500 });
    let told = 0;
    const onWarning = () => {
      told += 1;
      throw new Error('bug');
    };
    const { channel, clock } = open({ url: exporter.url, onWarning });
    channel.emit(pending(1, true));
    await waitFor(() => told === 1, { what: 'the warning', everyMs: 2 });
    exporter.misbehave = () => undefined;
    await clock.advance(TRANSIENT_BACKOFF.baseMs);
    await exporter.until(() => exporter.accepted.length === 1);
  });
});
