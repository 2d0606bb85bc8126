import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { joinPairs } from '../../../../../client/emitter/http/join-pairs.js';
import type { LockEvent } from '../../../../../contract/wire/event.js';
import { EXAMPLE_EVENTS, eventsOfPair, examplePair } from '../../../contract/examples.js';

const [GRANT, RELEASE] = eventsOfPair(examplePair());
const OTHER_OWNER = '00000000000000aa';
const COMMIT: LockEvent = {
  kind: 'commit',
  atMs: GRANT.atMs,
  resource: 'stock',
  lock: GRANT.lock,
  owner: 'fedcba9876543210',
  sinceGrantMs: 1,
};

/** One of the two events with changes. */
function changed(event: LockEvent, change: object): LockEvent {
  return { ...event, ...change } as LockEvent;
}

describe('joinPairs', () => {
  it('encodes a grant event and its release event as one equivalent compact pair', async () => {
    const thousandths = fc.nat({ max: 1e13 });
    const columns = fc.record({
      fenceOffset: fc.option(fc.integer({ min: -1e12, max: 1e12 })),
      waitUs: thousandths,
      grantUs: fc.integer({ min: 1.1e15, max: 8e15 }),
      grantOffsetMs: fc.integer({ min: -1e10, max: 1e10 }),
      holdUs: thousandths,
      peakUseThousandths: thousandths,
      loopDelayUs: thousandths,
      releaseOffsetMs: fc.integer({ min: -1e10, max: 1e10 }),
      settledOffsetUs: fc.integer({ min: -1e12, max: 1e12 }),
      releasedOffsetUs: fc.integer({ min: -1e12, max: 1e12 }),
    });
    await fc.assert(
      fc.property(columns, (values) => {
        const pair = examplePair(values);
        expect(joinPairs(eventsOfPair(pair))).toEqual([pair]);
      }),
    );
  });

  it('omits the lock key from a pair, because the lock has been released', () => {
    expect(joinPairs([changed(GRANT, { keyBase64: 'bG9jazpzdG9jazox' }), RELEASE])).toEqual([examplePair()]);
  });

  it('puts a pair at its grant’s position, and keeps the order of the other events', () => {
    const other = eventsOfPair(examplePair({ owner: OTHER_OWNER }));
    const contended = changed(EXAMPLE_EVENTS.acquire[1] as LockEvent, {});
    expect(joinPairs([contended, GRANT, other[0], RELEASE, contended, other[1]])).toEqual([
      contended,
      examplePair(),
      examplePair({ owner: OTHER_OWNER }),
      contended,
    ]);
  });

  it('leaves a grant or a release unchanged when it has no matching event', () => {
    const other = changed(RELEASE, { owner: OTHER_OWNER });
    for (const events of [[GRANT], [RELEASE], [GRANT, other], [RELEASE, GRANT]]) {
      expect(joinPairs(events)).toEqual(events);
    }
  });

  it('does not join a grant and a release with another event of the same hold between them', () => {
    expect(joinPairs([GRANT, COMMIT, RELEASE])).toEqual([GRANT, COMMIT, RELEASE]);
  });

  it.each([
    ['a trace id', { traceId: '4bf92f3577b34da6' }, {}],
    ['a grant by another server', { serverId: 'run2' }, {}],
    ['a release by another server', {}, { serverId: 'run2' }],
    ['a grant without a Redis timestamp', { serverUs: undefined }, {}],
    ['a release without a Redis timestamp', {}, { serverUs: undefined }],
    ['a release without the time at which the work ended', {}, { settledUs: undefined }],
    ['renewals', {}, { renewals: 1 }],
    ['a loss', {}, { lost: true }],
    ['a lock that was not released', {}, { outcome: 'expired' }],
    ['a Redis whose clock starts at 0', { serverUs: 5_000_000 }, {}],
    ['a fencing token that is far from Redis’s clock', { fence: 7 }, {}],
    ['a client clock that is far from Redis’s clock', { atMs: GRANT.atMs + 2e10 }, {}],
    ['a jump of the wall clock between the two events', {}, { atMs: GRANT.atMs + 2e10 }],
    ['a fraction of a millisecond', { atMs: GRANT.atMs + 0.5 }, {}],
    ['a hold that lasted weeks on Redis’s clock', {}, { settledUs: Number(GRANT.serverUs) + 2e12 }],
    ['a release weeks after the end of the work', {}, { serverUs: Number(GRANT.serverUs) + 2e12 }],
  ])(
    'keeps a grant event and its release event separate when the compact pair format cannot represent %s',
    (_, ofGrant, ofRelease) => {
      const events = [changed(GRANT, ofGrant), changed(RELEASE, ofRelease)];
      expect(joinPairs(events)).toEqual(events);
    },
  );
});
