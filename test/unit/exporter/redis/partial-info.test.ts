import { expect, it } from 'vitest';
import { dataSetReader } from '../../../../exporter/redis/data-set.js';
import { continuityOf } from '../../../../exporter/sources/keys/interruption.js';

const WHOLE = ['maxmemory:0', 'maxmemory_policy:volatile-lru', 'evicted_keys:0', 'cmdstat_info:calls=1'];

it.each([
  [[], undefined, 'same'],
  [['maxmemory:'], 'volatile-lru', 'same'],
  [['maxmemory:', 'evicted_keys'], 'volatile-lru', 'unknown'],
  [['cmdstat_'], undefined, 'unknown'],
])('an INFO without %j does not count the field as 0', async (missing, evictionPolicy, continuity) => {
  const lines = WHOLE.filter((line) => !missing.some((name) => line.startsWith(name)));
  const text = Buffer.from(['run_id:a', ...lines].join('\r\n'));
  const data = await dataSetReader({ connections: () => 1, batch: async () => [text] }, 0)();
  const now = { data, origin: { kind: 'other', uptimeMs: 0 }, monoMs: 0 } as const;
  expect([data.evictionPolicy, continuityOf({ data, heardMs: 0, isSudden: false }, now)]).toEqual([
    evictionPolicy,
    continuity,
  ]);
});
