import { afterEach, describe, expect, it } from 'vitest';
import {
  EXPORTER_BIN,
  type ExporterProcess,
  startExporterProcess,
  sumOf,
} from '../../support/exporter-process.js';
import { httpGet, httpPost } from '../../support/http.js';
import { spawnChild } from '../../support/processes.js';
import { startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';

const undo: (() => unknown)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

async function start(...flags: string[]): Promise<ExporterProcess> {
  const exporter = await startExporterProcess(flags);
  undo.push(() => exporter.process.kill('SIGKILL'));
  return exporter;
}

function batch(seq: number) {
  const times = { startedAtMs: 1_796_000_000_000, sentAtMs: 1_796_000_001_000 };
  const from = { v: 1, producer: 'producer-1', store: 'default', app: 'a', instance: 'i', dropped: {} };
  return { ...from, ...times, seq, events: [] };
}

describe('graceful shutdown of the exporter', () => {
  it.each(['SIGTERM', 'SIGINT'] as const)(
    'on %s, accepts batches during the grace period, then responds with 503 and Retry-After, then exits with status 0',
    async (signal) => {
      const exporter = await start('--sample-mode=off', '--shutdown-grace=3s');
      const post = (seq: number) => httpPost(`${exporter.localUrl}/v1/events`, batch(seq));
      const ended = exporter.process.kill(signal);
      await exporter.process.stdout.next(/"msg":"stopping"/, { what: 'the signal to be heard' });
      expect((await post(1)).status).toBe(200);
      expect((await httpGet(`${exporter.metricsUrl}/-/ready`)).status).toBe(200);

      let seq = 1;
      const refused = await waitFor(
        async () => {
          seq += 1;
          const answer = await post(seq);
          return answer.status === 503 ? answer : undefined;
        },
        { what: 'the refusal after the grace' },
      );
      expect(refused.headers['retry-after']).toBe('1');
      expect(JSON.parse(refused.body)).toMatchObject({ error: { id: 'shutting_down' } });
      expect((await httpGet(`${exporter.metricsUrl}/-/ready`)).status).toBe(503);
      const page = (await httpGet(`${exporter.metricsUrl}/metrics`)).body;
      expect(page).toMatch(/batches_total\{result="shutting_down"\} [1-9]/);

      expect(await ended).toEqual({ code: 0, signal: null });
      await expect(post(99)).rejects.toThrow('ECONNREFUSED');
    },
  );

  it('exits with status 0 on SIGTERM when --shutdown-grace is 0s', async () => {
    const exporter = await start('--sample-mode=off', '--shutdown-grace=0s');
    expect(await exporter.process.kill('SIGTERM')).toEqual({ code: 0, signal: null });
  });

  it('exits at once with status 1 on a second SIGINT during the grace period', async () => {
    const exporter = await start('--sample-mode=off', '--shutdown-grace=5m');
    const ended = exporter.process.kill('SIGINT');
    await exporter.process.stdout.next(/"msg":"stopping"/, { what: 'the first signal' });
    const again = setInterval(() => void exporter.process.kill('SIGINT'), 200);
    undo.push(() => clearInterval(again));
    expect(await ended).toEqual({ code: 1, signal: null });
  });
});

describe('an exporter whose Redis is frozen', () => {
  // element-hq/synapse#20214, prometheus/node_exporter#514: one hanging collector hangs the whole page.
  it('keeps serving /metrics with its event counts and redis_lock_up 0, and recovers when Redis resumes', async () => {
    const redis = await startRedis();
    undo.push(() => redis.stop());
    const often = ['--sample-schedule=* * * * * *', '--first-increment-hold=0s'];
    const exporter = await start('--redis-url', redis.url, ...often);
    const up = (value: number) =>
      waitFor(async () => (await exporter.value('redis_lock_up')) === value, {
        what: `up ${value}`,
      });
    await up(1);
    await httpPost(`${exporter.localUrl}/v1/events`, batch(1));
    // On a busy machine the first sample can fail before the connection is made, so only later errors count.
    const before = await exporter.metrics();
    await redis.pause();
    await up(0);
    const page = await httpGet(`${exporter.metricsUrl}/metrics`);
    expect(page.status).toBe(200);
    expect(page.body).toContain('redis_lock_exporter_batches_total{result="accepted"} 1');
    // Each look meets a command that is not answered, also while the silent connection is given up for a new one.
    const family = 'redis_lock_sample_errors_total';
    const reason = { reason: 'command_timeout' };
    await waitFor(
      async () => ((await exporter.value(family, reason)) ?? 0) >= (sumOf(before, family, reason) ?? 0) + 4,
      {
        what: 'more looks',
      },
    );
    const otherErrors = (metrics: string) =>
      (sumOf(metrics, family) ?? 0) - (sumOf(metrics, family, reason) ?? 0);
    expect(otherErrors(await exporter.metrics())).toBe(otherErrors(before));
    expect(page.body).toContain('redis_lock_up{store="default",reason="command_timeout"} 0');
    await redis.resume();
    await up(1);
  });
});

describe('an exporter started with invalid options', () => {
  it('prints all the errors at once and exits with status 2', async () => {
    const args = [EXPORTER_BIN, 'foo', '--sample-schedule', '61 * * * *', '--stor=x'];
    const child = await spawnChild(process.execPath, { args });
    expect((await child.exited).code).toBe(2);
    const lines = child.stderr.text();
    expect(lines).toContain('"foo" belongs to no flag');
    expect(lines).toContain('"61" is no minute (0 to 59)');
    expect(lines).toContain('--stor is not an option (did you mean --store?)');
  });
});

describe('an exporter that cannot use its Redis', () => {
  const warning = async (exporter: ExporterProcess) =>
    JSON.parse(await exporter.process.stdout.next(/"level":"warn"/, { what: 'the warning' }));

  it('logs the address and the error, without credentials, when the connection is refused', async () => {
    const redis = await startRedis();
    const { port } = redis;
    await redis.stop();
    const exporter = await start('--redis-url', `redis://user:s3cret@127.0.0.1:${port}/2`);
    expect(await warning(exporter)).toMatchObject({
      reason: 'connection',
      redis: `127.0.0.1:${port}`,
      error: `connect ECONNREFUSED 127.0.0.1:${port}`,
    });
    expect(exporter.process.stdout.text()).not.toMatch(/s3cret|user:/);
  });

  it('logs the key patterns that it needs when its ACL user may read only one of two prefixes', async () => {
    const redis = await startRedis();
    undo.push(() => redis.stop());
    await redis.client().acl('SETUSER', 'exporter', 'on', '>pw', '+@all', '~lock:*');
    await redis.client().set('job:1', 'owner', 'PX', 60_000);
    const prefixes = ['--key-prefix', 'lock:', '--key-prefix', 'job:', '--sample-schedule', '* * * * * *'];
    const exporter = await start('--redis-url', `redis://exporter:pw@127.0.0.1:${redis.port}`, ...prefixes);
    expect(await warning(exporter)).toMatchObject({
      reason: 'no_permission',
      hint: expect.stringContaining('~lock:* ~job:*'),
    });
  });

  it.each([
    ['no password', ''],
    ['a wrong password', 'default:wr0ng@'],
  ])('logs no_auth and names --redis-password-file when it connects with %s', async (_, login) => {
    const redis = await startRedis({ password: 'r1ght' });
    undo.push(() => redis.stop());
    const exporter = await start('--redis-url', `redis://${login}127.0.0.1:${redis.port}`);
    expect(await warning(exporter)).toMatchObject({
      reason: 'no_auth',
      redis: `127.0.0.1:${redis.port}`,
      hint: expect.stringContaining('--redis-password-file'),
    });
    expect(exporter.process.stdout.text()).not.toMatch(/wr0ng|r1ght/);
  });
});
