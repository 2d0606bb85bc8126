import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { KeyspaceView } from '../../../../../exporter/sources/keys/keyspace.js';
import { KeyspacePart } from '../../../../../exporter/sources/keys/known-key.js';
import { ChangeReader } from '../../../../../exporter/sources/watch/change-reader.js';
import { FakeClock } from '../../../../support/clocks.js';
import { ObservedEvents } from '../../../../support/observed-events.js';
import { runs } from '../../../../support/properties.js';
import { SimulatedRedis, Wire } from '../../../../unit/exporter/sources/watch/simulated-redis.js';

const STORY_MS = 4000;
const ms = (min: number, max: number) => fc.integer({ min, max });

/** Renewals and releases come in the first 85 % of a lease: a later one that is heard late may count as an expiry. */
const HOLD = fc.record({
  key: ms(0, 7),
  atMs: ms(1, STORY_MS),
  leaseMs: ms(400, 2000),
  renewals: ms(0, 2),
  usedPercent: ms(1, 85),
  isReleased: fc.boolean(),
  /** A burst of like holds on other keys. */
  copies: fc.oneof({ weight: 20, arbitrary: fc.constant(1) }, { weight: 1, arbitrary: fc.constant(150) }),
});
const TROUBLE = fc.record({
  kind: fc.constantFrom('pause', 'late messages', 'late replies', 'lost messages', 'failover', 'sweep'),
  atMs: ms(1, STORY_MS),
  forMs: ms(20, 3000),
});
type Hold = typeof HOLD extends fc.Arbitrary<infer T> ? T : never;
type Trouble = typeof TROUBLE extends fc.Arbitrary<infer T> ? T : never;

async function play(holds: readonly Hold[], troubles: readonly Trouble[], isNotified: boolean) {
  const clock = new FakeClock();
  const redis = new SimulatedRedis(clock);
  const events = new ObservedEvents();
  const view = new KeyspaceView(() => 'r', events.emit);
  const [messages, replies] = [new Wire(clock), new Wire(clock)];
  const swept = new KeyspacePart();
  const faults: unknown[] = [];
  let pausedUntilMs = 0;
  let reader: ChangeReader | undefined;

  const connect = () => {
    reader?.close();
    const own = new ChangeReader({
      view,
      isNotified,
      clock: {
        wallMs: () => clock.wallMs(),
        monoMs: () => clock.monoMs(),
        setTimer: (callback, delayMs) =>
          clock.setTimer(callback, Math.max(delayMs, pausedUntilMs - clock.monoMs())),
      },
      node: {
        query: (keys) => {
          const readings = keys.map((key) => redis.read(String(key)));
          return replies.answer({ serverUs: redis.serverUs, serverId: 's', costUs: 0, readings });
        },
      },
      ping: () => messages.answer(true),
      onRead: () => {},
      onBroken: () => {},
      onInternalError: (fault) => faults.push(fault),
    });
    reader = own;
    redis.onChange = (name, isEnd) =>
      messages.send(() => reader === own && own.changed(name, isEnd || !isNotified ? 'end' : 'write'));
  };
  const disconnect = (forMs: number) => {
    reader?.close();
    reader = undefined;
    view.forgetFollowed();
    clock.setTimer(() => reader ?? connect(), forMs);
  };
  const delay = (wire: Wire, forMs: number) => {
    wire.delayMs = forMs;
    wire.send(() => {});
    wire.delayMs = 1;
  };
  const sweep = async () => {
    const readings = redis.names().map((name) => [name, redis.read(name)] as const);
    const sentMs = clock.monoMs();
    const serverUs = await replies.answer(redis.serverUs);
    swept.beginRound();
    for (const [name, reading] of readings)
      if (reading.state === 'there')
        view.see(swept, name, reading, { monoMs: clock.monoMs(), serverUs, sentMs });
    swept.end = { kind: 'done', serverUs, isExplained: false };
    view.endSweeps(clock.monoMs(), 10_000);
    for (const key of view.values()) if (!key.hold) reader?.adopt(key);
  };
  const cause = ({ kind, forMs }: Trouble) => {
    if (kind === 'pause') pausedUntilMs = clock.monoMs() + forMs;
    if (kind === 'pause' || kind === 'late messages') delay(messages, forMs);
    if (kind === 'pause' || kind === 'late replies') delay(replies, forMs);
    if (kind === 'failover') redis.failOver();
    if (kind === 'failover' || kind === 'lost messages') disconnect(forMs);
    if (kind === 'sweep') void sweep();
  };

  connect();
  for (const trouble of troubles) clock.setTimer(() => cause(trouble), trouble.atMs);
  for (const [index, { key, atMs, leaseMs, renewals, usedPercent, isReleased, copies }] of holds.entries()) {
    const at = (step: number, act: (name: string, token: string) => void) =>
      clock.setTimer(
        () => {
          for (let copy = 0; copy < copies; copy += 1) act(`lock:${key}:${copy}`, `token-${index}-${copy}`);
        },
        atMs + (step * leaseMs * usedPercent) / 100,
      );
    at(0, (name, token) => redis.take(name, token, leaseMs));
    for (let step = 1; step <= renewals; step += 1)
      at(step, (name, token) => redis.renew(name, token, leaseMs));
    if (isReleased) at(renewals + 1, (name, token) => redis.release(name, token));
  }
  await clock.advance(STORY_MS + 9000);
  reader?.close();
  expect(faults).toEqual([]);
  const truly = (how: string) => [...redis.ends].filter(([, end]) => end === how).map(([owner]) => owner);
  return { events, truly };
}

/** A sweep reads a lock while nothing is watched. Its reply comes after the release, when the watch is back. */
const SHORT = { key: 0, leaseMs: 400, renewals: 0, usedPercent: 1, copies: 1 } as const;
const SWEEP_ANSWERED_LATE: [Hold[], Trouble[], boolean] = [
  [
    { ...SHORT, atMs: 1564, isReleased: true },
    { ...SHORT, atMs: 1569, isReleased: false },
  ],
  [
    { kind: 'late messages', atMs: 571, forMs: 2140 },
    { kind: 'pause', atMs: 1178, forMs: 1332 },
    { kind: 'failover', atMs: 1328, forMs: 740 },
    { kind: 'sweep', atMs: 1568, forMs: 20 },
  ],
  false,
];

it('the change reader never reports a false expiry, even with delayed or lost notifications, pauses and failovers', async () => {
  const seen = { expired: 0, unknown: 0 };
  const troubles = fc.array(TROUBLE, { minLength: 1, maxLength: 6 });
  await fc.assert(
    fc.property(
      fc.array(HOLD, { minLength: 8, maxLength: 25 }),
      troubles,
      fc.boolean(),
      async (holds, troubles, isNotified) => {
        const { events, truly } = await play(holds, troubles, isNotified);
        const found = events.of('expired').map(({ owner }) => owner ?? '');
        const expired = new Set(truly('expired'));
        expect(found.filter((owner) => !expired.delete(owner))).toEqual([]);
        seen.expired += found.length;
        seen.unknown += events.of('unwatched').filter(({ hasEnded }) => hasEnded).length;
      },
    ),
    { numRuns: runs(100), examples: [SWEEP_ANSWERED_LATE] },
  );
  expect(Math.min(seen.expired, seen.unknown)).toBeGreaterThan(0);
});

/** Sweeps right after a hold's grant and expiry, as when its lease is a multiple of their interval. */
const sweepsBeside = ({ atMs, leaseMs }: Hold, afterMs: number): Trouble[] =>
  [atMs, atMs + leaseMs].map((ms) => ({ kind: 'sweep', atMs: ms + afterMs, forMs: 0 }));

it('without faults, the change reader reports every expiry and no extra release, whenever scans run', async () => {
  await fc.assert(
    fc.property(
      fc.array(HOLD, { minLength: 8, maxLength: 25 }),
      fc.array(ms(1, 30), { maxLength: 8 }),
      fc.boolean(),
      async (holds, delaysMs, isNotified) => {
        const sweeps = holds.flatMap((hold, at) => (delaysMs[at] ? sweepsBeside(hold, delaysMs[at]) : []));
        const { events, truly } = await play(holds, sweeps, isNotified);
        expect(
          events
            .of('expired')
            .map(({ owner }) => owner)
            .sort(),
        ).toEqual(truly('expired').sort());
        expect(events.counts().released).toBeLessThanOrEqual(truly('released').length);
      },
    ),
    { numRuns: runs(30) },
  );
});
