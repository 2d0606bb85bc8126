import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { runs } from '../../../../../support/properties.js';
import { START_US, tracing } from '../../../../../unit/exporter/inference/trace/rules/stream.js';

const HOUR_MS = 3_600_000;
const CHANNEL = 'redisson_lock__channel:{k}';
const hex = (n: number) => n.toString(16).padStart(8, '0');
const uuid = (n: number) => `${hex(n)}-d9cb-469f-a165-70867728950e`;
const redisPy = (n: number) => `${hex(n)}d9cb11f1a16570867728950e`;
const thread = (n: number) => `${uuid(0)}:${n}`;
const take = (token: string) => `set k ${token} NX PX 5000`;
const release = (token: string) => `evalsha r 1 k ${token} | get k | del k`;
const ask = `evalsha a 1 k 5000 ${thread(2)} | exists k | hexists k ${thread(2)} | pttl k`;
const enter = `evalsha a 1 k 5000 ${thread(1)} | exists k | hincrby k ${thread(1)} 1 | pexpire k 5000`;
const leave = (keys = `2 k ${CHANNEL}`) =>
  `evalsha u ${keys} ${thread(1)} | hexists k ${thread(1)} | hincrby k ${thread(1)} -1 | del k`;

/** The lines of one hold that begins at this time. */
type Story = (ms: number) => string[];

function held(
  ms: number,
  [first, last]: readonly [string, string],
  others: string[] = [],
  gapMs = 100,
): string[] {
  return [
    `${ms} 1 ${first}`,
    ...others.map((one, n) => `${ms + (n + 1) * gapMs} 2 ${one}`),
    `${ms + 2000} 1 ${last}`,
  ];
}
const byToken = (token: string) => [take(token), release(token)] as const;
const four = (make: (n: number) => string) => [1, 2, 3, 4].map(make);

const STORIES = {
  uncontended: (ms) => held(ms, byToken(uuid(ms))),
  polling: (ms) =>
    held(
      ms,
      byToken(uuid(ms)),
      four(() => take(uuid(ms + 1))),
    ),
  redisPyTryLock: (ms) =>
    held(
      ms,
      byToken(redisPy(ms)),
      four((n) => take(redisPy(ms + n))),
    ),
  redissonTryLock: (ms) =>
    held(
      ms,
      [enter, leave()],
      four(() => ask),
    ),
  spinLock: (ms) =>
    held(
      ms,
      [enter, leave('1 k')],
      four(() => ask),
    ),
  subscribedBeforeStream: (ms) => held(ms, [enter, leave()], [ask, ask], 1),
  killedListener: (ms) => held(ms, [enter, leave()], [ask, `subscribe ${CHANNEL}`, ask]),
  tokenPerRetry: (ms) =>
    held(
      ms,
      byToken(uuid(ms)),
      four((n) => take(uuid(ms + n))),
    ),
  tokenPerProcess: (ms) =>
    held(
      ms,
      byToken(uuid(1)),
      four(() => take(uuid(2))),
    ),
  reusedToken: (ms) => [ms, ms + 2500].flatMap((at) => held(at, byToken(uuid(ms)))),
  sharedToken: (ms) => held(ms, byToken(uuid(ms)), [take(uuid(ms))]),
  pooledDel: (ms) => [`${ms} 1 ${take(uuid(ms))}`, `${ms + 9} 2 del k`],
  getThenDel: (ms) => [`${ms} 1 ${take(uuid(ms))}`, `${ms + 9} 1 get k`, `${ms + 10} 1 del k`],
  constantToken: (ms) => held(ms, [take('1'), 'del k']),
  counter: (ms) => ['watch k', 'get k', 'set k 0 PX 100'].map((one) => `${ms} 1 ${one}`),
  expiryApart: (ms) => held(ms, [`setnx k ${uuid(ms)}`, release(uuid(ms))], ['expire k 5']),
  expiryAtOnce: (ms) => held(ms, [`setnx k ${uuid(ms)}`, release(uuid(ms))], ['expire k 5'], 0),
  lateHolder: (ms) => [`${ms} 1 ${take(uuid(ms))}`, `${ms + 5500} 1 evalsha r 1 k ${uuid(ms)} | get k`],
} satisfies Record<string, Story>;
type Name = keyof typeof STORIES;

const times = (count: number, name: Name) => Array.from({ length: count }, () => name);

/** Plays the stories at this interval, and returns the events of the later ones. */
function eventsOf(earlier: readonly Name[], later: readonly Name[], everyMs = 8000) {
  const { events, finish } = tracing();
  const names = [...earlier, ...later];
  finish([
    ...names.flatMap((name, n) => STORIES[name]((n + 1) * everyMs)),
    `${(names.length + 2) * everyMs} 9 ping`,
  ]);
  return events.filter(({ atUs }) => atUs >= START_US + (earlier.length + 1) * everyMs * 1000);
}

function callsOf(...story: Parameters<typeof eventsOf>) {
  const events = eventsOf(...story);
  return {
    granted: events.filter((event) => event.kind === 'granted' && event.call).length,
    failed: events.filter(({ kind }) => kind === 'failed_call').length,
    isUnknown: events.some(({ kind }) => kind === 'calls_unknown'),
  };
}

describe('acquire calls inferred from MONITOR', () => {
  const UNKNOWN = { granted: 0, failed: 0, isUnknown: true };

  it.each<Name>(['redisPyTryLock', 'redissonTryLock'])(
    'are counted as granted or failed when other callers keep trying the held lock (scenario %s)',
    (name) => {
      expect(callsOf([name], times(600, name))).toEqual({ granted: 600, failed: 2400, isUnknown: false });
    },
  );

  it.each<Name>(['tokenPerRetry', 'tokenPerProcess', 'spinLock', 'subscribedBeforeStream'])(
    'are reported as unknown while separate calls cannot be distinguished from retries (scenario %s)',
    (name) => {
      expect(callsOf(times(3, name), times(600, name))).toEqual(UNKNOWN);
    },
  );

  it('stay unknown after ambiguous retries until both an hour and many calls have passed', () => {
    expect(callsOf(['tokenPerRetry'], times(400, 'uncontended'))).toEqual(UNKNOWN);
    expect(callsOf(['tokenPerRetry'], times(30, 'uncontended'), 24 * HOUR_MS)).toEqual(UNKNOWN);
  });

  it('are still counted as failed after a subscribed Redisson waiter was killed', () => {
    expect(callsOf(['killedListener', 'redissonTryLock'], times(5, 'redissonTryLock')).failed).toBe(20);
  });
});

it('one hold with a different command pattern, followed by hours of the usual pattern, does not change what the tracer reports later', async () => {
  const anyStory = fc.constantFrom(...(Object.keys(STORIES) as Name[]));
  const healthy = fc.constantFrom<Name>(
    'uncontended',
    'polling',
    'redisPyTryLock',
    'redissonTryLock',
    'pooledDel',
    'getThenDel',
    'constantToken',
  );
  await fc.assert(
    fc.property(
      healthy,
      anyStory,
      fc.nat(3),
      fc.array(anyStory, { minLength: 1, maxLength: 4 }),
      (usual, odd, before, later) => {
        const after = (name: Name) =>
          eventsOf([...times(before, usual), name, ...times(270, usual)], later, 40_000);
        expect(after(odd)).toEqual(after(usual));
      },
    ),
    { numRuns: runs(60) },
  );
});
