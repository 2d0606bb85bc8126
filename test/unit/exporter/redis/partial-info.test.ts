import { expect, it } from 'vitest';
import { AutoMode } from '../../../../exporter/inference/trace/auto-mode.js';
import { readTotals } from '../../../../exporter/inference/trace/server-load.js';
import { StreamCost } from '../../../../exporter/inference/trace/stream-cost.js';
import { dataSetReader } from '../../../../exporter/redis/data-set.js';
import { continuityOf } from '../../../../exporter/sources/keys/interruption.js';
import { infoReaderOf } from '../../../support/sampled-keys.js';

const WHOLE = ['maxmemory:0', 'maxmemory_policy:volatile-lru', 'evicted_keys:0', 'cmdstat_info:calls=1'];

it.each([
  [[], undefined, 'same'],
  [['maxmemory:'], 'volatile-lru', 'same'],
  [['maxmemory:', 'evicted_keys'], 'volatile-lru', 'unknown'],
  [['cmdstat_'], undefined, 'unknown'],
])(
  'whether Redis dropped keys is unknown only if INFO lacks a counter that the check needs (omitted fields: %j)',
  async (missing, evictionPolicy, continuity) => {
    const lines = WHOLE.filter((line) => !missing.some((name) => line.startsWith(name)));
    const text = ['run_id:a', ...lines].join('\r\n');
    const data = await dataSetReader({ connections: () => 1 }, infoReaderOf(text), 0)();
    const now = { data, origin: { kind: 'other', uptimeMs: 0 }, monoMs: 0 } as const;
    expect([data.evictionPolicy, continuityOf({ data, heardMs: 0, isSudden: false }, now)]).toEqual([
      evictionPolicy,
      continuity,
    ]);
  },
);

it.each([
  ['role:master', 60_000, 'failover'],
  ['role:master', 500, 'unknown'],
  ['role:master', Number.NaN, 'unknown'],
  ['role:slave', 60_000, 'unknown'],
  ['role:master\r\nredis_mode:cluster', 60_000, 'failover'],
  ['role:master\r\nredis_mode:cluster\r\nmaster_replid:b', 60_000, 'unknown'],
])(
  'when the run id changes and the rest of INFO is only %j, at an uptime of %d ms, the cause is "%s"',
  async (role, uptimeMs, continuity) => {
    const read = (...lines: string[]) =>
      dataSetReader({ connections: () => 1 }, infoReaderOf(lines.join('\r\n')), 0)();
    const [before, data] = [await read('run_id:a', 'role:master'), await read('run_id:b', role)];
    const now = { data, origin: { kind: 'other', uptimeMs }, monoMs: 1000 } as const;
    expect(continuityOf({ data: before, heardMs: 0, isSudden: true }, now)).toBe(continuity);
    expect(continuityOf({ data: before, heardMs: 0, isSudden: false, isReload: true }, now)).toBe('unknown');
  },
);

it.each([
  ['bytes_received_per_sec:2000\r\ninstantaneous_ops_per_sec:50', true],
  ['bytes_received_per_sec:2000000\r\ninstantaneous_ops_per_sec:50', false],
  ['instantaneous_ops_per_sec:50', true],
  ['instantaneous_ops_per_sec:20000', false],
  ['', false],
])(
  'without total_net_input_bytes, --trace auto considers a server quiet only if INFO shows a low rate (%j)',
  async (stats, isQuiet) => {
    const node = { info: infoReaderOf(`total_commands_processed:9\r\n${stats}`) };
    const [auto, cost] = [new AutoMode(), new StreamCost()];
    for (let atMs = 0; atMs < 6000; atMs += 1000) {
      cost.add((await readTotals(node)) as never, { bytes: 0, openMs: 0, closedMs: 1000 }, atMs);
      auto.judge(cost, atMs);
    }
    expect([auto.isMeasured, auto.isCheap]).toEqual([true, isQuiet]);
  },
);

it.each([
  ['valkey_version:9.1.0 io_threads_active:1', 0.01, 'traced'],
  ['valkey_version:9.1.0 io_threads_active:1', 0.9, 'overloaded'],
  ['valkey_version:9.0.0 io_threads_active:1', undefined, 'traced'],
  ['valkey_version:8.1.0 io_threads_active:0 io_threaded_reads_processed:5', undefined, 'traced'],
  ['valkey_version:8.1.0 io_threads_active:0 io_threaded_reads_processed:0', undefined, 'overloaded'],
  ['redis_version:8.8.0 io_threads_active:1', undefined, 'overloaded'],
])(
  '--trace auto treats a full core as overload unless Valkey may only be polling I/O threads (%s, active time share %s: %s)',
  async (fields, active, result) => {
    const [auto, cost] = [new AutoMode(), new StreamCost()];
    for (let second = 0; second < 6; second += 1) {
      const lines = [
        ...fields.split(' '),
        `total_commands_processed:${second * 100}`,
        `total_net_input_bytes:${second * 5000}`,
        'used_cpu_sys_main_thread:0',
        `used_cpu_user_main_thread:${second}`,
        ...(active === undefined ? [] : [`used_active_time_main_thread:${second * active}`]),
      ];
      const totals =
        (await readTotals({ info: infoReaderOf(lines.join('\r\n')) })) ?? expect.fail('no totals');
      cost.add(totals, { bytes: 0, openMs: 0, closedMs: 1000 }, second * 1000);
      auto.judge(cost, second * 1000);
    }
    expect([auto.isCheap, auto.overload !== undefined]).toEqual([
      result === 'traced',
      result === 'overloaded',
    ]);
  },
);

it('Valkey’s active time counts as load only up to the CPU time of its main thread', async () => {
  const text = 'used_cpu_sys_main_thread:1\r\nused_cpu_user_main_thread:2\r\nused_active_time_main_thread:9';
  expect((await readTotals({ info: infoReaderOf(text) }))?.cpuMs).toBe(3000);
});
