import { expect, it } from 'vitest';
import { BoundedMap } from '../../../../exporter/model/bounded-map.js';

it.each([
  ['set', 'a', 'bc'],
  ['setNewest', 'b', 'ac'],
] as const)(
  'after %s() on its oldest key "a", a full BoundedMap evicts the key "%s" next',
  (method, gone, kept) => {
    const evicted: string[] = [];
    const map = new BoundedMap<string, number>(2, (_, key) => evicted.push(key));
    map.set('a', 1).set('b', 2)[method]('a', 3).set('c', 4);
    expect([evicted, [...map.keys()].join('')]).toEqual([[gone], kept]);
  },
);
