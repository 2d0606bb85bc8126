import { expect, it } from 'vitest';
import { tellNoTimes } from './mutants.js';
import { CALM } from './network.js';
import { acquire, brokenRules, carried, process, step } from './told-history.js';

// Found by random histories, when a clean-up began at the late answer to an attempt though the next one was under way.
it('a late reply to an acquire’s first attempt does not release the lock that its second attempt got', async () => {
  const slow = process({ fates: [carried(1, 60), carried(1, 5)], commandTimeoutMs: 30 });
  const broken = await brokenRules(slow, [
    step(acquire({ leaseMs: 1000, waitMs: 2000 }), 120),
    step(acquire({ leaseMs: 1000, process: 1 }), 50),
  ]);
  expect(broken).toEqual([]);
});

// Found by random histories, when close() forgot the time limits of what was under way.
it('a release that gets no reply still settles after its client has closed', async () => {
  const lossy = process({ fates: [carried(1, 1), { ...carried(1, 1), kind: 'lose_request' }] });
  const broken = await brokenRules(lossy, [
    step(acquire({}), 5),
    step({ kind: 'release', pick: 0 }, 1),
    step({ kind: 'close', process: 0 }, 5),
  ]);
  expect(broken).toEqual([]);
});

// Too rare for random histories: the work settled in time, its release came late, and another was granted before it.
it('a lock taken by another client after the work ended, but before its slow release, is no overlap; without the event’s timestamps it looks like one', async () => {
  const slow = process({ fates: [carried(1, 1), carried(60, 1)], commandTimeoutMs: 1000 });
  const steps = [
    step(acquire({ leaseMs: 20 }), 10),
    step({ kind: 'release', pick: 0 }, 20),
    step(acquire({ leaseMs: 1000, process: 1, fence: true }), 100),
  ];
  expect(await brokenRules(slow, steps)).toEqual([]);
  expect(await brokenRules(slow, steps, tellNoTimes())).toEqual(['overlap_invented']);
});

// Found by random histories: the next three.
it('no check event follows the release event when the connection breaks with both in flight', async () => {
  const first = process({ fates: [CALM, carried(5, 0)], commandTimeoutMs: 1000 });
  const broken = await brokenRules(first, [
    step(acquire({ leaseMs: 400 }), 5),
    step({ kind: 'check', pick: 0 }, 0),
    step({ kind: 'release', pick: 0 }, 0),
    step({ kind: 'cut', process: 0, downMs: 1, strays: false }, 5),
  ]);
  expect(broken).toEqual([]);
});

it('a check whose reply arrives after the work has ended reports no overlap', async () => {
  const first = process({ fates: [CALM, carried(60, 1)], commandTimeoutMs: 1000 });
  const broken = await brokenRules(first, [
    step(acquire({ leaseMs: 20 }), 5),
    step({ kind: 'check', pick: 0 }, 5),
    step({ kind: 'release', pick: 0 }, 15),
    step(acquire({ leaseMs: 1000, process: 1 }), 100),
  ]);
  expect(broken).toEqual([]);
});

it('a resent release reports no loss when its second send finds a key of another type', async () => {
  const first = process({ fates: [CALM, carried(1, 60)], commandTimeoutMs: 1000, resends: true });
  const broken = await brokenRules(first, [
    step(acquire({ leaseMs: 1000 }), 5),
    step({ kind: 'release', pick: 0 }, 5),
    step({ kind: 'spoil', lock: 0 }, 0),
    step({ kind: 'cut', process: 0, downMs: 1, strays: false }, 20),
  ]);
  expect(broken).toEqual([]);
});

// Found by random histories: with a leap of the client's clock in between, the lease is over by it, and nobody can ask for more.
it('a lock whose release was lost with the connection is released after the reconnect', async () => {
  const lossy = process({ fates: [CALM, { ...CALM, kind: 'lose_request' }, CALM], commandTimeoutMs: 30 });
  const taken = step(acquire({ leaseMs: 1000, workMs: 1 }), 31);
  const next = step(acquire({ leaseMs: 20, process: 1, lock: 1 }), 0);
  expect(await brokenRules(lossy, [taken, next])).toEqual([]);
  expect(await brokenRules(lossy, [taken, step({ kind: 'leap', process: 0, byMs: 980 }, 0), next])).toEqual(
    [],
  );
});
