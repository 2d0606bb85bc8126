import { afterEach, describe, expect, it } from 'vitest';
import { createHttpEmitter } from '../../../../client/emitter/http/http-emitter.js';
import { shardOf } from '../../../../contract/shard.js';
import { MAX_BATCH_HOLDS, MIN_HEARTBEAT_MS } from '../../../../contract/wire/constants.js';
import { FakeClock } from '../../../support/clocks.js';
import { waitFor } from '../../../support/wait-for.js';
import {
  expectBalanced,
  hold,
  invalidEvent,
  numbersOf,
  pending,
  range,
  TestSource,
} from '../../../unit/client/emitter/test-events.js';
import { TestExporter } from './test-exporter.js';

const cleanUps: (() => Promise<void>)[] = [];

afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

async function open(options: { queueLimit?: number } = {}) {
  const shards = [await new TestExporter().start(), await new TestExporter().start()] as const;
  const [clock, source, warnings] = [new FakeClock(), new TestSource(), [] as string[]];
  const url = shards.map((shard) => shard.url);
  const onWarning = (message: string) => warnings.push(message);
  const channel = createHttpEmitter({ app: 'shop', url, clock, onWarning, ...options }).open(source);
  cleanUps.push(...shards.map((shard) => () => shard.stop()), () => channel.close(0));
  const emit = (numbers: number[]) => {
    for (const number of numbers) channel.emit(pending(number, true));
  };
  const accepted = (count: number) =>
    waitFor(() => channel.stats().accepted === count, { what: `${count} events to be accepted` });
  return { shards, clock, source, channel, warnings, emit, accepted };
}

/** The numbers up to `count` whose events and holds belong to this shard. */
const numbersAt = (shard: number, count: number) =>
  range(count).filter((number) => shardOf(hold(number).lock, 2) === shard);

const holdsAt = ({ batches }: TestExporter) => batches.flatMap(({ envelope }) => envelope.holds ?? []);

describe('an HTTP emitter that sends to several exporter shards', () => {
  it('sends each shard its own events in order, and a last batch when it closes', async () => {
    const { shards, channel, emit } = await open();
    emit(range(40));
    const closing = channel.close();
    expect(channel.close()).toBe(closing);
    await closing;
    for (const [index, shard] of shards.entries()) {
      expect(numbersOf(shard.accepted)).toEqual(numbersAt(index, 40));
      expect(shard.batches.at(-1)?.envelope.closing).toBe(true);
    }
    expect(channel.stats()).toEqual({ emitted: 40, accepted: 40, rejected: 0, dropped: {}, queued: 0 });
  });

  it('sends each shard only its own held locks, in several batches if needed', async () => {
    const { shards, source, channel, emit } = await open();
    const count = 3 * MAX_BATCH_HOLDS;
    source.held = range(count).map((number) => hold(number));
    emit(range(40));
    await channel.flush?.(1000);
    for (const [index, shard] of shards.entries()) {
      expect(holdsAt(shard)).toEqual(numbersAt(index, count).map((number) => hold(number)));
    }
  });

  it('sends heartbeats also to a shard that owns none of the held locks', async () => {
    const { shards, source, channel, clock } = await open();
    source.held = numbersAt(0, 10).map((number) => hold(number));
    channel.holdsChanged();
    await clock.advance(MIN_HEARTBEAT_MS);
    for (const shard of shards) await shard.until(() => shard.batches.length === 1);
    expect(shards.map(holdsAt)).toEqual([source.held, []]);
  });

  it('sends each shard its held locks again when the lock client asks for that', async () => {
    const { shards, source, channel, emit, accepted } = await open();
    emit(range(10));
    await accepted(10);
    source.held = range(10).map((number) => hold(number));
    channel.resendHolds?.();
    emit(range(10));
    await accepted(20);
    expect(shards.flatMap(holdsAt)).toHaveLength(10);
  });

  it('resends the list of held locks only to the shard that restarted', async () => {
    const { shards, source, emit, accepted } = await open();
    source.held = range(10).map((number) => hold(number));
    emit(range(10));
    await accepted(10);
    shards[1].forget('epoch-2');
    emit(range(10));
    await accepted(20);
    await shards[1].until(() => holdsAt(shards[1]).length === 2 * numbersAt(1, 10).length);
    expect(holdsAt(shards[0])).toHaveLength(numbersAt(0, 10).length);
  });

  it.each(['hangs', 'is down'])(
    'delivers all events of one shard while the other %s and its queue overflows',
    async (fault) => {
      const { shards, channel, clock, warnings, emit, accepted } = await open({ queueLimit: 20 });
      const [sick, well] = shards;
      const { url } = sick;
      if (fault === 'hangs') sick.misbehave = () => ({ kind: 'silence' });
      else await sick.stop();
      for (const round of range(20)) {
        emit(range(10, 10 * round - 9));
        await accepted(numbersAt(1, 10 * round).length);
      }
      const closing = channel.close(1000);
      await well.until(() => well.batches.at(-1)?.envelope.closing === true);
      await clock.advance(1000);
      await closing;

      expect(numbersOf(well.accepted)).toEqual(numbersAt(1, 200));
      expect(well.batches.at(-1)?.envelope.dropped).toEqual({});
      expect(channel.stats()).toMatchObject({ emitted: 200, accepted: well.accepted.length, queued: 0 });
      expectBalanced(channel.stats());
      expect(warnings).toContainEqual(expect.stringContaining(`${url} never got the last`));
      expect(warnings.filter((warning) => !warning.includes(`${url} `))).toEqual([]);
    },
  );

  it('warns separately about each shard when both fail in the same way', async () => {
    const { shards, warnings, emit } = await open();
    for (const shard of shards) shard.misbehave = () => ({ kind: 'answer', status: 503 });
    emit(range(10));
    await waitFor(() => warnings.length === 2, { what: 'two warnings' });
    for (const { url } of shards) expect(warnings).toContainEqual(expect.stringContaining(`${url} takes no`));
  });

  it('does not encode an event to pick its shard when the event already carries its lock id', async () => {
    const { channel } = await open();
    let builds = 0;
    const encode = () => {
      builds += 1;
      return pending(1).encode();
    };
    channel.emit({ urgent: false, lock: hold(1).lock, encode });
    expect(builds).toBe(0);
  });

  it('counts events without a valid lock id as rejected or dropped', async () => {
    const { channel } = await open();
    channel.emit(invalidEvent());
    channel.emit({ urgent: false, encode: () => JSON.parse('{') });
    await channel.close();
    expect(channel.stats()).toMatchObject({ emitted: 2, rejected: 1, dropped: { encode_failed: 1 } });
  });
});
