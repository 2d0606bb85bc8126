import { expect, test } from 'vitest';
import type { Lease } from '../../../../client/index.js';
import { makeBench } from '../lock-bench.js';

const OPTIONS = { leaseMs: 1000 };
const warningOf = (resource: string) => ({
  code: 'commit_after_release',
  message: expect.stringContaining(`resource "${resource}"`),
});

test('work that outlives withLock and commits gets one warning for each resource, and its signal has aborted', async () => {
  const { client, warnings } = makeBench();
  for (const key of ['lock:stock:1', 'lock:stock:2', 'lock:mail:1']) {
    const [lease, signal] = await client.withLock(key, OPTIONS, (held) => [held, held.signal] as const);
    lease.committed();
    expect([signal.aborted, lease.isValid()]).toEqual([true, false]);
  }
  expect(warnings).toEqual([warningOf('stock'), warningOf('mail')]);
});

test('a commit while the release is in flight gets the warning', async () => {
  const { grant, warnings } = makeBench();
  const lease = await grant();
  const released = lease.release();
  lease.committed();
  await released;
  expect(warnings).toEqual([warningOf('stock')]);
});

test('a commit before the release gets no warning, even if the lease was lost', async () => {
  const { client, clock, grant, warnings } = makeBench();
  await client.withLock('lock:mail:1', OPTIONS, (lease: Lease) => lease.committed());
  const late = await grant();
  await clock.advance(1000);
  late.committed();
  await late.release();
  expect(warnings).toEqual([]);
});

test('a commit after the release gets the warning only once holdAtLeastMs has passed', async () => {
  const { clock, grant, warnings } = makeBench();
  const lease = await grant('lock:stock:1', { ...OPTIONS, holdAtLeastMs: 500 });
  await lease.release();
  await clock.advance(499);
  lease.committed();
  expect(warnings).toEqual([]);
  await clock.advance(1);
  lease.committed();
  expect(warnings).toEqual([warningOf('stock')]);
});
