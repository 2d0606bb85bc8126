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

it('names a cycle in the order of its waits, without the locks that only hang behind it', () => {
  expect(
    cycles(
      lock('behind', 'D', waiter('E')),
      lock('a', 'A', waiter('C'), waiter('D')),
      lock('c', 'C', waiter('B')),
      lock('b', 'B', waiter('A')),
    ),
  ).toEqual(['a b c']);
});

it('names a thread that waits for its own lock, beside another cycle', () => {
  expect(
    cycles(lock('rw', 'A', waiter('A')), lock('b', 'B', waiter('C')), lock('c', 'C', waiter('B'))),
  ).toEqual(['rw', 'b c']);
});

it('is silent for a chain, and for a thread that works between its attempts', () => {
  expect(cycles(lock('a', 'A', waiter('B')), lock('b', 'B', waiter('C')))).toEqual([]);
  expect(cycles(lock('a', 'A', waiter('B')), lock('b', 'B', waiter('A', 0, false)))).toEqual([]);
});

it('follows the lock that a thread has asked for last', () => {
  const [a, b] = [lock('a', 'A', waiter('B')), lock('b', 'B', waiter('A', 9000))];
  expect(cycles(a, b, lock('c', 'C', waiter('A', 100)))).toEqual([]);
});

it('does not take a process for a thread', () => {
  const [one, two] = [{ process: 'one' }, { process: 'two' }];
  const waits = (ownerInfo: object) => [{ ownerInfo, askedMs: 0, isBlocked: true }];
  expect(
    findDeadlocks([
      { holder: one, waiters: waits(two) },
      { holder: two, waiters: waits(one) },
    ]),
  ).toEqual([]);
});
