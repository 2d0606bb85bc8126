import { afterEach, describe, expect, it } from 'vitest';
import type { PendingEvent } from '../../../../client/emitter/emitter.js';
import { createHttpEmitter } from '../../../../client/emitter/http/http-emitter.js';
import { MAX_BATCH_EVENTS } from '../../../../contract/wire/constants.js';
import type { LockEvent } from '../../../../contract/wire/event.js';
import { FakeClock } from '../../../support/clocks.js';
import { expectBalanced, pending, range, TestSource } from '../../../unit/client/emitter/test-events.js';
import { eventsOfPair, examplePair } from '../../../unit/contract/examples.js';
import { TestExporter } from './test-exporter.js';

const cleanUps: (() => Promise<void> | void)[] = [];

afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

/** The grant and the release of a hold of its own. */
function holdEvents(number: number): [LockEvent, LockEvent] {
  return eventsOfPair(examplePair({ owner: number.toString(16).padStart(16, '0') }));
}

const asPending = (event: LockEvent): PendingEvent => ({ urgent: false, encode: () => event });

/** A channel whose exporter has answered once, so that the channel knows whether it reads pairs. */
async function startChannel({ readsPairs = true } = {}) {
  const exporter = await new TestExporter().start();
  cleanUps.push(() => exporter.stop());
  exporter.readsPairs = readsPairs;
  const source = new TestSource();
  const clock = new FakeClock();
  const emitter = createHttpEmitter({ app: 'shop', clock, url: exporter.url, onWarning: () => {} });
  const channel = emitter.open(source);
  cleanUps.push(() => channel.close(0));
  /** Emits events, and waits until the exporter has answered them. */
  const deliver = async (...events: LockEvent[]) => {
    for (const event of events) channel.emit(asPending(event));
    await channel.flush?.(60_000);
    expect(channel.stats().queued).toBe(0);
  };
  await deliver(pending(0).encode());
  exporter.accepted = [];
  exporter.batches = [];
  const entries = () => exporter.batches.map(({ envelope }) => envelope.events.length);
  return { exporter, source, channel, deliver, entries };
}

describe('the grant and release events of one hold, sent by the HTTP emitter', () => {
  it('are sent as one compact pair to an exporter that supports pairs, and count as two events', async () => {
    const { exporter, channel, deliver, entries } = await startChannel();
    await deliver(...holdEvents(1));
    expect(exporter.accepted).toEqual(holdEvents(1));
    expect(entries()).toEqual([1]);
    expect(channel.stats()).toMatchObject({ emitted: 3, accepted: 3 });
  });

  it('are sent as two entries to an exporter that does not support compact pairs', async () => {
    const { exporter, deliver, entries } = await startChannel({ readsPairs: false });
    await deliver(...holdEvents(1));
    expect(exporter.accepted).toEqual(holdEvents(1));
    expect(entries()).toEqual([2]);
  });

  it('are not joined into a pair when they fall into different batches', async () => {
    const { exporter, deliver, entries } = await startChannel();
    const [grant, release] = holdEvents(1);
    await deliver(grant);
    await deliver(release);
    expect(exporter.accepted).toEqual([grant, release]);
    expect(entries()).toEqual([1, 1]);
  });

  it('are sent in separate batches when the Redis server changed between them', async () => {
    const { exporter, source, channel, deliver, entries } = await startChannel();
    const [grant, release] = holdEvents(1);
    channel.emit(asPending(grant));
    source.current = { id: 'run2' };
    await deliver(release);
    expect(exporter.accepted).toEqual([grant, release]);
    expect(entries()).toEqual([1, 1]);
  });

  it('count as two rejections when a downgraded exporter rejects their pair, and later ones are sent unpaired', async () => {
    const { exporter, channel, deliver } = await startChannel();
    exporter.readsPairs = false;
    await deliver(...holdEvents(1), pending(5).encode());
    expect(channel.stats()).toMatchObject({ emitted: 4, accepted: 2, rejected: 2 });
    await deliver(...holdEvents(2));
    expect(exporter.accepted).toEqual([pending(5).encode(), ...holdEvents(2)]);
    expect(channel.stats()).toMatchObject({ emitted: 6, accepted: 4, rejected: 2 });
  });

  it('are resent as the same pair, and accepted once, when the response was lost', async () => {
    const { exporter, deliver } = await startChannel();
    let cuts = 1;
    exporter.misbehave = () => (cuts-- > 0 ? { kind: 'cut' } : undefined);
    await deliver(...holdEvents(1));
    expect(exporter.batches.map(({ duplicate }) => duplicate)).toEqual([false, true]);
    expect(exporter.accepted).toEqual(holdEvents(1));
    expect(exporter.faults).toEqual([]);
  });

  it('count as two dropped events when the exporter refuses their batch', async () => {
    const { exporter, channel, deliver } = await startChannel();
    exporter.misbehave = ({ events }) =>
      events.length > 0 ? { kind: 'answer', status: 400, body: '{}' } : undefined;
    await deliver(...holdEvents(1));
    expect(channel.stats()).toMatchObject({ dropped: { refused: 2 }, queued: 0 });
    expectBalanced(channel.stats());
  });

  it('all arrive in order when there are more holds than fit into one batch', async () => {
    const { exporter, channel, deliver } = await startChannel();
    const holds = range(MAX_BATCH_EVENTS + 1).map(holdEvents);
    await deliver(...holds.flat());
    expect(exporter.accepted).toEqual(holds.flat());
    expect(exporter.faults).toEqual([]);
    expect(channel.stats()).toMatchObject({ accepted: 2 * holds.length + 1, dropped: {} });
  });
});
