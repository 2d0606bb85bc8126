import { expect, it } from 'vitest';
import { findDeadlocks } from '../../../../exporter/store/troubles/deadlocks.js';

const thread = (name: string) => ({ process: 'p', thread: name });
const waiter = (name: string, askedMs = 0, isBlocked = true) => ({
  ownerInfo: thread(name),
  askedMs,
  isBlocked,
});
const lock = (key: string, holder: string, ...waiters: ReturnType<typeof waiter>[]) => ({
  key,
  holder: thread(holder),
  waiters,
});
const cycles = (...locks: ReturnType<typeof lock>[]) =>
  findDeadlocks(locks).map((cycle) => cycle.map(({ key }) => key).join(' '));

it('reports a deadlock cycle in wait order, leaving out locks that only wait behind the cycle', () => {
  expect(
    cycles(
      lock('behind', 'D', waiter('E')),
      lock('a', 'A', waiter('C'), waiter('D')),
      lock('c', 'C', waiter('B')),
      lock('b', 'B', waiter('A')),
    ),
  ).toEqual(['a b c']);
});

it('reports a thread that waits for its own lock as a deadlock, alongside another cycle', () => {
  expect(
    cycles(lock('rw', 'A', waiter('A')), lock('b', 'B', waiter('C')), lock('c', 'C', waiter('B'))),
  ).toEqual(['rw', 'b c']);
});

it('reports no deadlock for a wait chain without a cycle, or for a thread that is not blocked between attempts', () => {
  expect(cycles(lock('a', 'A', waiter('B')), lock('b', 'B', waiter('C')))).toEqual([]);
  expect(cycles(lock('a', 'A', waiter('B')), lock('b', 'B', waiter('A', 0, false)))).toEqual([]);
});

it('considers only the lock that a thread requested last when searching for deadlocks', () => {
  const [a, b] = [lock('a', 'A', waiter('B')), lock('b', 'B', waiter('A', 9000))];
  expect(cycles(a, b, lock('c', 'C', waiter('A', 100)))).toEqual([]);
});

it('reports no deadlock between processes whose threads are unknown', () => {
  const [one, two] = [{ process: 'one' }, { process: 'two' }];
  const waits = (ownerInfo: object) => [{ ownerInfo, askedMs: 0, isBlocked: true }];
  expect(
    findDeadlocks([
      { holder: one, waiters: waits(two) },
      { holder: two, waiters: waits(one) },
    ]),
  ).toEqual([]);
});
