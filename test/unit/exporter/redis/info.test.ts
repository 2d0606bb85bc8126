import { expect, it } from 'vitest';
import { Info } from '../../../../exporter/redis/info.js';

const lines = (...all: string[]) => new Info(all.map((line) => line.concat('\r\n')).join(''));

it('the INFO parser matches a field by its whole name, not by a substring', () => {
  const info = lines('# Memory', 'used_memory_rss:9', 'used_memory:7', 'instantaneous_input_kbps:0.25');
  expect(['used_memory', 'instantaneous_input_kbps', 'memory'].map((name) => info.number(name))).toEqual([
    7,
    0.25,
    undefined,
  ]);
});

it('the INFO parser reads the run id and the cluster mode of both Redis and Valkey', () => {
  expect(lines('redis_mode:standalone', 'run_id:ab12')).toMatchObject({ runId: 'ab12', isCluster: false });
  expect(lines('server_mode:cluster')).toMatchObject({ runId: null, isCluster: true });
});

it('the INFO parser returns 0 calls for a command that is missing from commandstats', () => {
  const info = lines('cmdstat_flushdb:calls=12,usec=30');
  expect([info.calls('flushdb'), info.calls('flushall')]).toEqual([12, 0]);
});

it('the INFO parser lists only the databases that have keys', () => {
  const info = lines('# Keyspace', 'db0:keys=3,expires=1', 'db1:keys=0,expires=0', 'db12:keys=40,expires=0');
  expect(Object.fromEntries(info.keysByDatabase())).toEqual({ 0: 3, 12: 40 });
});

it('Info.of returns undefined for an error reply, and parses a Buffer reply', () => {
  expect(Info.of(new Error('NOPERM'))).toBeUndefined();
  expect(Info.of(Buffer.from('run_id:ab12\r\n'))?.runId).toBe('ab12');
});
