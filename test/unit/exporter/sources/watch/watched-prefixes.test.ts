import { expect, it } from 'vitest';
import { readPattern } from '../../../../../exporter/libraries/patterns.js';
import { choosePrefixes, WatchedPrefixes } from '../../../../../exporter/sources/watch/watched-prefixes.js';

const numbered = (count: number, end: string) => Array.from({ length: count }, (_, at) => `p${at}:${end}`);

it('watches at most 32 key prefixes, and omits a prefix that a shorter one covers', () => {
  const patterns = ['p0:a:*', ...numbered(33, '*'), '*:lock'].map(readPattern);
  expect(choosePrefixes(patterns)).toEqual({ watched: numbered(32, ''), unwatched: ['p32:', ''] });
});

it.each([
  ['*laravel_unique_job:*', 'shop_cache:laravel_unique_job:App\\Job:7', 'shop_cache:laravel_unique_job:'],
  ['*:lock', 'order:abc:lock', 'order:'],
  ['*:lock:*', 'tenant:42:lock:a', 'tenant:'],
  ['*:lock:*', 'user:9f3a71c2:lock:a', 'user:'],
  ['*lock_*', ':1:lock_report', ':1:lock_'],
  ['*.lock', 'invoice-17.lock', 'invoice-'],
])('for the key pattern %s, finding the lock %s adds the watched prefix %s', (pattern, name, prefix) => {
  const prefixes = new WatchedPrefixes([readPattern(pattern)], false);
  expect(prefixes.coverage).toBe('partly');
  expect([prefixes.learn([{ name }]), prefixes.learn([{ name }])]).toEqual([true, false]);
  expect([prefixes.watched, prefixes.coverage]).toEqual([[prefix], 'learned']);
});

it('reports partial coverage when the locks that were found need more than 32 watched prefixes', () => {
  const prefixes = new WatchedPrefixes([readPattern('*:lock')], false);
  prefixes.learn(numbered(40, 'lock').map((name) => ({ name })));
  expect([prefixes.watched.length, prefixes.coverage]).toEqual([32, 'partly']);
});

it.each([
  ['*:lock', ['']],
  ['order:*', ['order:']],
])(
  'when watching all keys is allowed, the key pattern %s is fully covered by its literal prefix, even an empty one',
  (pattern, watched) => {
    expect(new WatchedPrefixes([readPattern(pattern)], true)).toMatchObject({ watched, coverage: 'ok' });
  },
);

it('does not report partial watch coverage for a library’s key pattern that the application may never use', () => {
  const patterns = [
    ['order:', ''],
    ['', 'unique_job:', ''],
  ] as const;
  expect(new WatchedPrefixes(patterns, false).coverage).toBe('partly');
  expect(new WatchedPrefixes(patterns, false, { mayBeUnused: true }).coverage).toBe('learned');
});

it('watches all keys when discovery finds too many prefixes, except while Redis is busy', () => {
  const prefixes = new WatchedPrefixes([readPattern('lock:*')], false);
  const after = (changes: number, nowMs: number) => {
    for (let count = 0; count < changes; count += 1) prefixes.countChange();
    prefixes.review(nowMs);
    return [prefixes.watched, prefixes.coverage];
  };
  prefixes.setFound(numbered(40, '*').map(readPattern));
  prefixes.review(0);
  expect(after(90_000, 10_000)).toEqual([[''], 'ok']);
  expect(after(110_000, 12_000)).toEqual([['lock:', ...numbered(31, '')], 'partly']);
  expect(after(0, 600_000)[1]).toBe('partly');
  expect(after(0, 612_000)).toEqual([[''], 'ok']);
});

it('stops watching the learned prefixes of a discovered pattern when that pattern is removed', () => {
  const prefixes = new WatchedPrefixes([], false);
  prefixes.setFound(['*:lock', '*:mutex'].map(readPattern));
  prefixes.learn([{ name: 'a:lock' }, { name: 'b:mutex' }]);
  prefixes.setFound([readPattern('*:mutex')]);
  expect(prefixes.watched).toEqual(['b:']);
});
