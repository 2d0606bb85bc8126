import { expect, it } from 'vitest';
import { type DataSet, isSameData } from '../../../../../exporter/redis/data-set.js';
import { disturbedBy } from '../../../../../exporter/sources/keys/disturbances.js';
import { type InterruptedHold, wasReplicated } from '../../../../../exporter/sources/keys/interruption.js';
import type { KnownKey } from '../../../../../exporter/sources/keys/known-key.js';

it.each([
  ['a master gets its first replica', { replication: { id: 'b', offset: 0 } }, true],
  ['a master was a replica meanwhile', { replication: { id: 'b', parent: { id: 'c', offset: 9 } } }, false],
  ['a replica gets another master', { isReplica: true, replication: { id: 'b' } }, false],
  ['the server restarts', { name: 'other' }, false],
])(
  'isSameData, which checks that a Redis server has kept its data set, returns $2 when %s',
  (_, change, isSame) => {
    const before = { name: 'run', replication: { id: 'a' } } as DataSet;
    expect(isSameData(before, { ...before, ...change })).toBe(isSame);
  },
);

it.each([
  ['granted', 100, 100, 100, 'yes'],
  ['granted', 101, 101, 100, 'no'],
  ['granted', 90, 101, 100, 'unknown'],
  ['joined', 101, 101, 100, 'unknown'],
  ['granted', 101, 101, undefined, 'unknown'],
  ['granted', undefined, undefined, 100, 'unknown'],
  ['granted', undefined, undefined, 200, 'yes'],
])(
  'wasReplicated returns $4 for a lock %s at replication offset %s and last written at %s, if the new master had reached %s',
  (state, grant, offset, inheritedOffset, answer) => {
    const key = { hold: { state, offset }, heldSince: { offset: grant } };
    const interruption = { data: { replication: { offset: 200 } } };
    expect(wasReplicated({ key, interruption, inheritedOffset } as InterruptedHold)).toBe(answer);
  },
);

it.each([
  [{}, undefined],
  [{ stall: 20_000 }, 'stall'],
  [{ stall: 9000 }, 'stall'],
  [{ stall: 7000 }, undefined],
  [{ stall: 30_000, failover: 20_000 }, 'failover'],
])(
  'an expiry is blamed on a stall or failover only if that ended near or after the last renewal at 10000 ms (end times: %j)',
  (ended, cause) => {
    expect(disturbedBy({ facts: {}, hold: { extendedMs: 10_000 } } as KnownKey, ended)).toBe(cause);
  },
);
