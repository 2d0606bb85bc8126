import { expect, it, vi } from 'vitest';
import { KeyspacePart } from '../../../../../exporter/sampler/known-keys/keyspace-part.js';
import { KeyspaceView } from '../../../../../exporter/sampler/known-keys/keyspace-view.js';

const at = (monoMs: number) => ({ monoMs, serverUs: monoMs * 1000 });
const held = (token = 'one') =>
  ({ state: 'there', leftMs: 1000, type: 'string', owner: null, reply: Buffer.from(token) }) as const;

function follow() {
  const port = { granted: vi.fn(), renewed: vi.fn(), ended: vi.fn() };
  const part = new KeyspacePart();
  part.beginRound();
  return { port, part, view: new KeyspaceView(() => 'order', undefined, undefined, port) };
}

it('a hold that began before the watch has renewals, but no length', () => {
  const { view, part, port } = follow();
  view.see(part, 'k', held(), at(0));
  view.follow(part, 'k', held(), at(300));
  view.endNow(part, 'k', 'released', at(500));
  expect(port.renewed.mock.calls).toEqual([[expect.anything(), 700]]);
  expect(port.ended).not.toHaveBeenCalled();
});

it('a release that is heard late is no hold beyond the lease, which would page', () => {
  const { view, part, port } = follow();
  view.follow(part, 'k', held(), at(0));
  view.endNow(part, 'k', 'released', at(1200));
  expect(port.ended.mock.calls).toMatchObject([[{}, { holdMs: 1000, peakUse: 1 }]]);
});

it('an expiry is counted although a sweep finds the key gone first', () => {
  const { view, part } = follow();
  view.follow(part, 'k', held(), at(0));
  part.beginRound();
  part.end = { kind: 'done', serverUs: 1_010_000, isExplained: true };
  view.endSweeps(1010, 10);
  view.follow(part, 'k', { state: 'gone' }, at(1020));
  expect(view.takeChanges()).toMatchObject([{ expired: 1, unreportedExpiries: 1 }]);
  expect([view.expiries.since(1000), view.expiries.since(1001)]).toEqual([['order'], []]);
});

it('an expiry of ShedLock is not among those that page', () => {
  const { view, part } = follow();
  view.follow(part, 'k', held('ADDED:2026-12-24T13:00:00.000Z@host-1'), at(0));
  view.follow(part, 'k', { state: 'gone' }, at(1020));
  expect(view.takeChanges()).toMatchObject([{ expired: 1, unreportedExpiries: 0 }]);
});

it.each([
  ['released', 400, 400],
  ['expired', 1100, 1000],
] as const)('a lock that is %s is dated by its end, not by its last reading', (how, heardMs, endMs) => {
  const { view, part, port } = follow();
  view.follow(part, 'k', held(), at(0));
  view.endNow(part, 'k', how, at(heardMs));
  expect(port.ended.mock.calls).toMatchObject([[{ atUs: endMs * 1000 }, { how }]]);
});

it('a lock that was free between two owners changed hands', () => {
  const { view, part } = follow();
  for (const [turn, token] of ['one', 'two', 'two', 'three'].entries()) {
    view.follow(part, 'k', held(token), at(turn * 200));
    view.follow(part, 'k', { state: 'gone' }, at(turn * 200 + 100));
  }
  expect(view.takeChanges()).toMatchObject([{ released: 4, handovers: 2 }]);
});
