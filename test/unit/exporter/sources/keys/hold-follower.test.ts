import { describe, expect, it } from 'vitest';
import { KeyspaceView } from '../../../../../exporter/sources/keys/keyspace.js';
import { KeyspacePart } from '../../../../../exporter/sources/keys/known-key.js';
import { atOnce, ObservedEvents } from '../../../../support/observed-events.js';

const at = (monoMs: number) => atOnce({ monoMs, serverUs: monoMs * 1000 });
/** A change between two times, which was read at the second. */
const between = (fromMs: number, toMs: number) => ({ ...at(toMs), notBeforeUs: fromMs * 1000 });
const GONE = { state: 'gone' } as const;
const shedLock = (leftMs: number, second = '00') => ({
  ...held(`ADDED:2026-12-24T13:00:${second}.000Z@host-1`),
  leftMs,
});
const held = (token = 'one') =>
  ({ state: 'there', leftMs: 1000, type: 'string', owner: null, reply: Buffer.from(token) }) as const;

function follow() {
  const events = new ObservedEvents();
  const part = new KeyspacePart();
  part.beginRound();
  return { events, part, view: new KeyspaceView(() => 'order', events.emit) };
}

it('reports renewals but no hold time for a hold that began before the watch', () => {
  const { view, part, events } = follow();
  view.see(part, 'k', held(), at(0));
  view.follow(part, 'k', held(), at(300));
  view.follow(part, 'k', GONE, at(500));
  expect(events.of('renew', 'release')).toMatchObject([
    { leftMs: 700 },
    { holdMs: undefined, renewals: 1, sinceUs: 0 },
  ]);
});

it.each([
  [
    'a release if a change was notified before its expiry, although the key was read only after it',
    { ...between(980, 1005), heardUs: 995_000 },
    'release',
  ],
  ['an expiry if the key was unchanged until shortly before its expiry', between(960, 1020), 'expired'],
  [
    'an expiry if the key was unchanged until its expiry, and read much later',
    between(1010, 30_000),
    'expired',
  ],
  ['unknown if the key disappeared at some time around its expiry', between(890, 1020), 'unwatched'],
  ['unknown if the key was found gone after a pause of the exporter', between(500, 30_000), 'unwatched'],
  [
    'unknown if a change was notified in time, but the key was read only after a pause',
    { ...between(500, 30_000), heardUs: 510_000 },
    'unwatched',
  ],
])('a watched lock’s end counts as %s', (_, time, kind) => {
  const { view, part, events } = follow();
  view.follow(part, 'k', held(), at(0));
  view.follow(part, 'k', GONE, time);
  expect(events.all.slice(1)).toMatchObject([kind === 'unwatched' ? { kind, hasEnded: true } : { kind }]);
});

it.each([
  ['grant', between(-600, 0), at(900)],
  ['release', at(0), between(100, 900)],
])('reports no hold time for a watched hold whose %s was read late', (_, grant, release) => {
  const { view, part, events } = follow();
  view.follow(part, 'k', held(), grant);
  view.follow(part, 'k', GONE, release);
  expect(events.of('release')).toMatchObject([{ holdMs: undefined, peakUse: undefined }]);
});

it('treats the same token seen after the expiry as a new hold, not a renewal', () => {
  const { view, part, events } = follow();
  view.follow(part, 'k', held(), at(0));
  view.follow(part, 'k', held(), at(1040));
  expect(events.all.map(({ kind }) => kind)).toEqual(['acquire', 'expired', 'acquire']);
});

it('the watch reports an expiry even when a sweep finds the key gone first', () => {
  const { view, part, events } = follow();
  view.follow(part, 'k', held(), at(0));
  part.beginRound();
  part.end = { kind: 'done', serverUs: 1_010_000, isExplained: true };
  view.endSweeps(1010, 10);
  view.follow(part, 'k', { state: 'gone' }, at(1020));
  expect(events.of('expired')).toMatchObject([{ source: 'watch', serverUs: 1_000_000, mayBeRelease: false }]);
});

describe('a watched ShedLock key', () => {
  it.each([
    ['a certain expiry if it was watched from its grant and never rewritten', at(0), false],
    ['possibly released if it was written twice before it was first read', { ...at(0), writes: 2 }, true],
    ['possibly released if its grant was read late', between(-600, 0), true],
  ])('that expires is reported as %s', (_, grant, mayBeRelease) => {
    const { view, part, events } = follow();
    view.follow(part, 'k', shedLock(1000), grant);
    view.follow(part, 'k', GONE, at(1020));
    expect(events.of('expired')).toMatchObject([{ mayBeRelease, holdMs: mayBeRelease ? undefined : 1000 }]);
  });

  it.each([
    ['a shorter TTL', shedLock(300)],
    ['its remaining TTL', shedLock(830)],
    ['a new value, as older versions do', shedLock(800, '01')],
  ])('counts as released when it is rewritten with %s', (_, rewritten) => {
    const { view, part, events } = follow();
    view.follow(part, 'k', shedLock(1000), at(0));
    view.follow(part, 'k', rewritten, at(200));
    view.follow(part, 'k', GONE, at(1100));
    expect(events.all.slice(1)).toMatchObject([{ kind: 'release', holdMs: 200 }]);
  });
});

it.each([
  ['released', 400, 400],
  ['expired', 1100, 1000],
] as const)(
  'timestamps a lock that is %s with the time at which it ended, not with its last reading',
  (_, heardMs, endMs) => {
    const { view, part, events } = follow();
    view.follow(part, 'k', held(), at(0));
    view.follow(part, 'k', GONE, at(heardMs));
    expect(events.of('release', 'expired')).toMatchObject([{ serverUs: endMs * 1000 }]);
  },
);

it('counts a handover when the owner changes, even if the lock was free in between', () => {
  const { view, part, events } = follow();
  for (const [turn, token] of ['one', 'two', 'two', 'three'].entries()) {
    view.follow(part, 'k', held(token), at(turn * 200));
    view.follow(part, 'k', { state: 'gone' }, at(turn * 200 + 100));
  }
  expect(events.take()).toMatchObject([{ released: 4, handovers: 2 }]);
});

it('attributes a renewal to the watched hold even when a sweep reads it first', () => {
  const { view, part, events } = follow();
  view.follow(part, 'k', held(), at(0));
  view.see(part, 'k', held(), at(600));
  view.follow(part, 'k', { ...held(), leftMs: 995 }, at(605));
  view.follow(part, 'k', { state: 'gone' }, at(1400));
  expect(events.of('renew', 'release')).toMatchObject([{ source: 'watch' }, { holdMs: 1400, renewals: 1 }]);
});

describe('a grant that a sweep reads before the watch does', () => {
  const grant = { ...between(-50, 8), span: { fromMs: -50, untilMs: 8 } };

  it('still gets its hold time measured by the watch', () => {
    const { view, part, events } = follow();
    view.see(part, 'k', held(), at(0));
    view.follow(part, 'k', { ...held(), leftMs: 992 }, grant);
    view.follow(part, 'k', GONE, at(408));
    expect(events.all).toMatchObject([
      { kind: 'acquire', source: 'sweep' },
      { kind: 'acquire', source: 'watch', serverUs: 8000 },
      { kind: 'release', holdMs: 400, sinceUs: 8000, leaseMs: 1000 },
    ]);
  });

  it('keeps the time of its write for the expiry event, even if the next sweep finds the key gone first', () => {
    const { view, part, events } = follow();
    view.see(part, 'k', held(), at(0));
    view.follow(part, 'k', { ...held(), leftMs: 992 }, grant);
    part.beginRound();
    part.end = { kind: 'done', serverUs: 1_001_000, isExplained: true };
    view.endSweeps(1001, 10);
    view.follow(part, 'k', GONE, at(1020));
    expect(events.of('expired', 'unwatched')).toMatchObject([{ kind: 'expired', lastWrite: grant.span }]);
  });

  it('counts as one handover, not two', () => {
    const { view, part, events } = follow();
    view.follow(part, 'k', shedLock(1000), at(-2000));
    view.follow(part, 'k', shedLock(300), at(-1800));
    view.see(part, 'k', shedLock(1000, '02'), at(0));
    view.follow(part, 'k', shedLock(992, '02'), grant);
    expect(events.counts().handovers).toBe(1);
  });

  it('marks a ShedLock key’s expiry as a possible release, because that write may have been the unlock', () => {
    const { view, part, events } = follow();
    view.see(part, 'k', shedLock(1000), at(0));
    view.follow(part, 'k', shedLock(992), grant);
    view.follow(part, 'k', GONE, at(1020));
    expect(events.of('expired')).toMatchObject([{ mayBeRelease: true }]);
  });

  it.each([
    ['a write long after the sweep', { ...held(), leftMs: 700 }, between(250, 300)],
    ['a renewal right after the sweep', { ...held(), leftMs: 2000 }, grant],
    ['a reading without a write', { ...held(), leftMs: 992 }, { ...grant, writes: 0 }],
  ])(
    'is not reported again by the watch, and gets no hold time, when the watch sees %s',
    (_, reading, time) => {
      const { view, part, events } = follow();
      view.see(part, 'k', held(), at(0));
      view.follow(part, 'k', reading, time);
      view.follow(part, 'k', GONE, at(400));
      expect(events.of('acquire', 'release')).toMatchObject([{ source: 'sweep' }, { holdMs: undefined }]);
    },
  );
});

it('reports an unknown end for a watched hash lock that grows too large to read', () => {
  const { view, part, events } = follow();
  const hash = { ...held(), type: 'hash', reply: ['holder', '1'].map((text) => Buffer.from(text)) };
  view.follow(part, 'k', hash, at(0));
  view.follow(part, 'k', { ...hash, reply: undefined, unread: 'too_large' }, at(100));
  expect(events.all).toMatchObject([{ kind: 'acquire' }, { kind: 'unwatched', hasEnded: true }]);
});

it('a sweep of a replica that lags behind does not undo a renewal', () => {
  const { view, part, events } = follow();
  view.follow(part, 'k', held(), at(0));
  view.follow(part, 'k', held(), at(600));
  view.see(part, 'k', { ...held(), leftMs: 350 }, at(650));
  view.follow(part, 'k', GONE, at(1200));
  expect(events.counts()).toMatchObject({ released: 1, expired: 0 });
});

it('counts an expiry when a sweep finds the key gone just before its expiry by the exporter’s clock', () => {
  const { view, part, events } = follow();
  view.follow(part, 'k', held(), at(0));
  part.beginRound();
  part.end = { kind: 'done', serverUs: 1_001_000, isExplained: true };
  view.endSweeps(999, 10);
  view.follow(part, 'k', GONE, at(1010));
  expect(events.counts().expired).toBe(1);
});

it('attributes no activity time to a holder when a reader joins or leaves a shared lock', () => {
  const { view, part, events } = follow();
  const readers = (...names: string[]) => ({
    ...held(),
    type: 'hash',
    reply: names.flatMap((name) => [Buffer.from(name), Buffer.from('1')]),
  });
  view.follow(part, 'k', readers('dead'), at(0));
  view.follow(part, 'k', readers('dead', 'alive'), at(300));
  view.follow(part, 'k', readers('dead'), at(600));
  expect(events.all.map(({ notBeforeUs }) => notBeforeUs)).toEqual([0, undefined, undefined]);
});
