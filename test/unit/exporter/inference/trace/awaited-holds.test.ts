import { describe, expect, it, vi } from 'vitest';
import { AwaitedHolds } from '../../../../../exporter/inference/trace/awaited-holds.js';
import { FakeClock } from '../../../../support/clocks.js';

const key = 'order:1';
const EXPIRY_US = 5_000_000;
const holdOf = (owner: string, more = {}) => ({
  ...{ key, db: 0, resource: 'order', owner, leaseMs: 5000, renewals: 0, expiresUs: EXPIRY_US },
  ...{ library: undefined, token: undefined, ownerInfo: undefined },
  ...{ grantedUs: undefined, client: undefined, peakUse: undefined },
  ...more,
});
const GRANT = { grantedUs: EXPIRY_US + 1000, client: '10.0.0.8:5200' };

function awaitHolder() {
  const [emit, clock] = [vi.fn(), new FakeClock()];
  const times = { clock, windowMs: 150_000, waitForTokenMs: 150_000 };
  const awaited = new AwaitedHolds({ ...times, emit, onUnfollowed: vi.fn(), onEvicted: vi.fn() });
  const hold = holdOf('late');
  awaited.expect(hold, 'lock');
  awaited.expired({ key, owner: hold.owner, serverUs: EXPIRY_US } as never);
  return { awaited, hold, emit, clock };
}

it.each([
  ['has the grant time and address that MONITOR showed', holdOf('next', GRANT), GRANT],
  ['is not replaced by a later holder that MONITOR showed', holdOf('later', GRANT), { grantedUs: undefined }],
  ['is named even if MONITOR showed no grant', undefined, { grantedUs: undefined }],
])(
  'when a lost lock is reported, the next holder, as read from the key in Redis, %s',
  (_, next, expected) => {
    const { awaited, hold, emit } = awaitHolder();
    awaited.read(key, { key, atUs: EXPIRY_US + 2000, holds: [holdOf('next')] });
    const lapse = { by: 'expired', atUs: EXPIRY_US } as const;
    awaited.take(
      { kind: 'lost', by: 'release', proof: 'token', isTaken: true, atUs: 2 * EXPIRY_US, hold, lapse, next },
      { sinceUs: 0, endsBy: undefined },
    );
    expect(emit.mock.lastCall).toMatchObject([{ kind: 'lost', next: { owner: 'next', ...expected } }]);
  },
);

describe.each([
  ['is not restarted', false],
  ['is restarted', true],
])('when MONITOR stops during the wait for an expired lock’s holder, and %s,', (_, reopens) => {
  it.each([
    ['over_budget', 'over_budget', true],
    ['time_share', 'time_share', true],
    ['low_memory', 'low_memory', true],
    ['overloaded', 'overloaded', true],
    ['connection', 'refused', true],
    ['connection', 'connection', undefined],
    ['connection', 'starting', undefined],
    ['over_budget', undefined, undefined],
    ['short_wait', undefined, undefined],
  ] as const)(
    'the hold is reported as no longer tracked, with wasTraceOff set only if tracing was disallowed (stop reason: %s, then: %s)',
    async (endsBy, whyNoStream, wasTraceOff) => {
      const { awaited, emit, clock } = awaitHolder();
      const read = () => awaited.read(key, { key, atUs: EXPIRY_US + 2000, holds: [] });
      read();
      awaited.interrupt(endsBy);
      awaited.tick(whyNoStream);
      if (reopens) read();
      await clock.advance(160_000);
      awaited.tick(undefined);
      expect(emit.mock.calls.map(([last]) => [last.kind, last.wasTraceOff])).toEqual([
        ['unfollowed', wasTraceOff],
      ]);
    },
  );
});
