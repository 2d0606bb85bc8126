import { describe, expect, it } from 'vitest';
import { HttpChannel } from '../../../../client/emitter/http/http-channel.js';
import { retry, type Verdict } from '../../../../client/emitter/http/response.js';
import { Warnings } from '../../../../client/warnings.js';
import type { Batch } from '../../../../contract/wire/batch.js';
import { MAX_BATCH_EVENTS, MAX_BATCH_HOLDS } from '../../../../contract/wire/constants.js';
import { FakeClock } from '../../../support/clocks.js';
import {
  expectBalanced,
  hold,
  LiveSource,
  pending,
  range,
} from '../../../unit/client/emitter/test-events.js';

const ADDRESS = 'the-exporter';

/** A channel whose exporter answers as soon as it has a batch, unless a test says otherwise. */
function setUp({ held = 0, queueLimit }: { held?: number; queueLimit?: number }) {
  const clock = new FakeClock();
  const source = new LiveSource();
  source.held = range(held).map((number) => hold(number));
  const warnings: string[] = [];
  const batches: Batch[] = [];
  const exporter = {
    onBatch: (_: Batch) => {},
    reply: (epoch: string): Verdict | Promise<Verdict> => {
      const answer = { epoch, accepted: 0, rejected: [], duplicate: false };
      return { kind: 'done', answer };
    },
  };
  const channel = new HttpChannel({
    identity: { producer: 'producer-1', startedAtMs: clock.wallMs(), app: 'shop', instance: 'shop-1' },
    port: {
      post: async (body) => {
        const batch: Batch = JSON.parse(body.toString());
        batches.push(batch);
        exporter.onBatch(batch);
        return exporter.reply('epoch-1');
      },
      close: () => {},
    },
    warnings: new Warnings<string>((message) => warnings.push(message), clock),
    address: ADDRESS,
    onClosed: () => {},
    random: () => 0.5,
    source,
    queueLimit,
    clock,
  });
  const emit = (count: number) => {
    for (const number of range(count)) channel.emit(pending(number));
  };
  const sendAll = async () => {
    for (let turn = 0; turn < 1000 && channel.stats().queued > 0; turn += 1) await clock.advance(250);
  };
  return { clock, source, channel, warnings, batches, exporter, emit, sendAll };
}

describe('the HTTP emitter’s queue, with a healthy exporter', () => {
  it('drops no event under full load while a long list of held locks is being sent', async () => {
    const parts = 6;
    const queueLimit = 3 * MAX_BATCH_EVENTS;
    const { channel, exporter, batches, warnings, emit, sendAll } = setUp({
      held: parts * MAX_BATCH_HOLDS,
      queueLimit,
    });
    exporter.onBatch = ({ holds }) => {
      if (holds) emit(MAX_BATCH_EVENTS);
    };
    emit(MAX_BATCH_EVENTS);
    await sendAll();
    const withHolds = batches.filter(({ holds }) => holds?.length);
    expect(withHolds).toHaveLength(parts);
    expect(withHolds.map(({ events }) => events.length)).toEqual(withHolds.map(() => MAX_BATCH_EVENTS));
    expect(channel.stats()).toMatchObject({ dropped: {}, queued: 0 });
    expect(warnings).toEqual([]);
  });

  it('buffers two events per held lock, and at least 10,000, before it drops any', async () => {
    for (const [held, room] of [
      [30_000, 60_000],
      [10, 10_000],
    ] as const) {
      const { channel, emit, sendAll } = setUp({ held });
      emit(room);
      expect(channel.stats()).toMatchObject({ dropped: {}, queued: room });
      emit(1000);
      await sendAll();
      expect(channel.stats()).toMatchObject({ accepted: room, dropped: { client_busy: 1000 } });
      expectBalanced(channel.stats());
    }
  });

  it('keeps all release events of 30,000 locks, although the number of held locks falls meanwhile', async () => {
    const held = 30_000;
    const { channel, source, emit, sendAll } = setUp({ held });
    for (let left = held; left > 0; left -= 1000) {
      emit(1000);
      source.held.length = left - 1000;
    }
    await sendAll();
    expect(channel.stats()).toMatchObject({ accepted: held, dropped: {} });
  });

  it('attributes an overflow to the client (client_busy), not the exporter, when the event loop was blocked', async () => {
    const { clock, channel, warnings, exporter, emit } = setUp({ queueLimit: 100 });
    exporter.reply = () => new Promise(() => {});
    emit(100);
    await clock.settle();
    clock.stall(5000);
    emit(200);
    expect(channel.stats().dropped).toEqual({ client_busy: 100 });
    expect(warnings).toHaveLength(1);
    expect(warnings[0]).toMatch(/^This process emits lock events faster than it can post them/);
  });
});

describe('the HTTP emitter’s queue, after an exporter outage', () => {
  it('counts drops as queue_full until the backlog is delivered, and as client_busy afterwards', async () => {
    const { clock, channel, exporter, emit } = setUp({ queueLimit: 5000 });
    const answer = exporter.reply;
    exporter.reply = () => retry('unreachable', 'transient');
    emit(6000);
    await clock.settle();
    exporter.reply = answer;
    const reasons: string[] = [];
    let before = channel.stats().dropped;
    exporter.onBatch = () => {
      if (reasons.length === 10) return;
      emit(2000);
      const now = channel.stats().dropped;
      reasons.push(now.client_busy === before.client_busy ? 'queue_full' : 'client_busy');
      before = now;
    };
    await clock.advance(1000);
    const turned = reasons.indexOf('client_busy');
    expect(turned).toBeGreaterThan(1);
    expect(reasons.slice(0, turned)).not.toContain('client_busy');
    expect(reasons.slice(turned)).toEqual(reasons.slice(turned).map(() => 'client_busy'));
    expectBalanced(channel.stats());
  });
});

describe('the HTTP emitter’s queue, with an unavailable exporter', () => {
  const away = retry('unreachable', 'transient');

  it.each([
    ['is unreachable', () => away],
    ['does not respond', () => new Promise<Verdict>(() => {})],
  ])(
    'counts drops as queue_full and names the exporter in a warning when the exporter %s',
    async (_, reply) => {
      const { clock, channel, warnings, exporter, emit, sendAll } = setUp({ queueLimit: 100 });
      const answer = exporter.reply;
      exporter.reply = reply;
      emit(100);
      await clock.advance(100);
      emit(200);
      const { queue_full: dropped = 0, ...others } = channel.stats().dropped;
      expect(dropped).toBeGreaterThan(0);
      expect(others).toEqual({});
      expect(warnings.at(-1)).toContain(`${ADDRESS} takes events too slowly or not at all`);
      if (reply() !== away) return;
      exporter.reply = answer;
      await sendAll();
      emit(200);
      expect(channel.stats().dropped).toEqual({ queue_full: dropped, client_busy: 100 });
    },
  );
});
