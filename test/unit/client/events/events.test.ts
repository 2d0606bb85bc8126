import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ClientEvent, duration, type EventFields, reasonOf } from '../../../../client/events/client-event.js';
import { HoldIdentity } from '../../../../client/events/hold-identity.js';
import { LockName } from '../../../../client/events/lock-name.js';
import { RedisRun } from '../../../../client/redis/redis-run.js';
import type { ReleaseResult } from '../../../../client/results.js';
import { cleanResourceName } from '../../../../contract/resource.js';
import { EVENT_SCHEMAS } from '../../../../contract/wire/event.js';

const text = fc.string({ unit: 'binary', minLength: 1, maxLength: 40 });
const ms = fc.double({ min: -5, max: 1e12, noNaN: true });
const redisUs = fc.integer({ min: 0, max: Number.MAX_SAFE_INTEGER });
const maybe = <T>(arbitrary: fc.Arbitrary<T>) => fc.option(arbitrary, { nil: undefined });

const identity = fc
  .record({
    key: fc.oneof(text, fc.uint8Array({ minLength: 1 }).map(Buffer.from)),
    resource: text,
    fence: maybe(fc.integer({ min: 1 })),
  })
  .map(({ key, resource, fence }) => {
    const name = new LockName(key, 'default', '', () => cleanResourceName(resource));
    return new HoldIdentity(name, fence, 'a token');
  });

function redisRun(id: string | undefined): RedisRun {
  return Object.assign(new RedisRun({ isCluster: false }), { id });
}

const AT_MS = 1_790_000_000_000;

const moment = fc
  .record({
    serverUs: redisUs,
    settledUs: maybe(redisUs),
    ids: fc.tuple(maybe(fc.constant('a1')), maybe(fc.constant('b2'))),
  })
  .map(({ serverUs, settledUs, ids }) => ({
    server: { serverUs, settledUs, redisRun: redisRun(ids[0]) },
    current: redisRun(ids[1]),
  }));

const results: readonly ReleaseResult[] = [
  { outcome: 'released' },
  { outcome: 'expired' },
  { outcome: 'unknown', reason: 'connection', cause: new Error('x') },
  { outcome: 'error', reason: 'other', redisCode: 'MISCONF' },
];

describe('encoding of client events', () => {
  it('an acquire event matches the schema for any key, resource and times', async () => {
    await fc.assert(
      fc.property(moment, identity, ms, ({ server, current }, hold, waitMs) => {
        const common = {
          kind: 'acquire',
          mode: 'wait',
          attempts: 1,
          leaseMs: 1000,
          watchdog: false,
        } as const;
        const fields = { ...common, outcome: 'acquired', waitMs: duration(waitMs) } as const;
        const { serverUs, redisRun } = server;
        const event = new ClientEvent(hold, fields, AT_MS, { serverUs, redisRun }, current).encode();
        expect(EVENT_SCHEMAS.acquire.parse(JSON.parse(JSON.stringify(event)))).toEqual(event);
      }),
    );
  });

  it('a release event matches the schema for any outcome and times', async () => {
    const times = fc.record({ holdMs: ms, peakUse: ms, loopDelayMs: ms });
    await fc.assert(
      fc.property(
        moment,
        identity,
        fc.constantFrom(...results),
        times,
        ({ server, current }, hold, result, given) => {
          const rounded = Object.fromEntries(
            Object.entries(given).map(([name, value]) => [name, duration(value)]),
          );
          const common = { kind: 'release', leaseMs: 1000, renewals: 0, lost: false };
          const fields = { ...common, ...rounded, outcome: result.outcome, ...reasonOf(result) };
          const event = new ClientEvent(hold, fields as unknown as EventFields, AT_MS, server, current);
          expect(EVENT_SCHEMAS.release.parse(JSON.parse(JSON.stringify(event.encode())))).toEqual(
            event.encode(),
          );
        },
      ),
    );
  });
});

describe('the Redis server id of an event', () => {
  const now = redisRun('run2');
  const serverOf = (server: RedisRun) => {
    const hold = new HoldIdentity(new LockName('lock:a:1', 'default', '', String), undefined, 'a token');
    const stamp = { serverUs: 5, settledUs: 4, redisRun: server };
    const event = new ClientEvent(hold, { kind: 'commit', sinceGrantMs: 1 }, AT_MS, stamp, now).encode();
    return Object.entries(event).filter(([field]) => /^(server|settled)/.test(field));
  };

  it('is encoded only if it differs from the server id of the event’s batch; an event from an unknown server has no Redis timestamps either', () => {
    const clock = [
      ['serverUs', 5],
      ['settledUs', 4],
    ];
    expect(serverOf(now)).toEqual(clock);
    expect(serverOf(redisRun('run2'))).toEqual(clock);
    expect(serverOf(redisRun('run1'))).toEqual([clock[0], ['serverId', 'run1'], clock[1]]);
    expect(serverOf(redisRun(undefined))).toEqual([]);
  });
});
