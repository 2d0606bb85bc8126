import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, it } from 'vitest';
import { sumOf } from '../../support/exporter-process.js';
import { type ChildHandle, spawnChild } from '../../support/processes.js';
import { startPrometheus } from '../../support/prometheus-server.js';
import { promtoolCheckMetrics } from '../../support/promtool.js';
import { findMarked, RUN_MARK } from '../../support/run-mark.js';
import { signalProcess } from '../../support/signal-process.js';
import { waitFor } from '../../support/wait-for.js';

const START = fileURLToPath(new URL('../../../scripts/start.mjs', import.meta.url));

/** Families that must move within a minute of `npm start`. */
const MOVING = [
  'acquire_total',
  'acquire_failures_total',
  'acquire_wait_seconds_count',
  'hold_seconds_count',
  'hold_lease_ratio_count',
  'release_total',
  'release_not_owned_total',
  'lost_total',
  'overlaps_total',
  'renewals_total',
  'up',
  'keys',
  'keys_without_expiry',
  'sample_timestamp_seconds',
  'exporter_batches_total',
  'exporter_events_total',
  'exporter_producers',
].map((name) => `redis_lock_${name}`);

/** The demo as a user starts it, its processes known by a mark of their own. */
async function startDemo(mark: string): Promise<{ child: ChildHandle; metricsUrl: string }> {
  const env = { [RUN_MARK]: mark, REDIS_URL: undefined, REDIS_LOCK_REDIS_URL: undefined };
  const args = [START, '--metrics-listen', '127.0.0.1:0', '--local-listen', '127.0.0.1:0'];
  const child = await spawnChild(process.execPath, { args, env });
  const line = await child.stdout.next(/^Metrics /);
  const url = /http:\S+/.exec(line)?.[0] ?? '';
  return { child, metricsUrl: url.replace(/\/metrics$/, '') };
}

const gone = (mark: string) =>
  waitFor(() => findMarked(mark).length === 0, {
    what: 'all processes of the demo to be gone',
  });

describe('npm start', () => {
  const mark = (name: string) => `${process.env[RUN_MARK] ?? 'run'}.${name}-${process.pid}`;
  let child: ChildHandle | undefined;

  afterEach(async () => {
    await child?.stop();
  });

  it('runs a demo whose main metrics all rise above 0, in a /metrics response that promtool and Prometheus accept', async () => {
    const demo = await startDemo(mark('moving'));
    child = demo.child;
    const page = async () => (await fetch(`${demo.metricsUrl}/metrics`)).text();
    const target = demo.metricsUrl.replace('http://', '');
    const prometheus = await startPrometheus({
      config: {
        global: { scrape_interval: '1s' },
        scrape_configs: [{ job_name: 'redis-lock', static_configs: [{ targets: [target] }] }],
      },
    });
    const still = async () => {
      const text = await page();
      return MOVING.filter((family) => !((sumOf(text, family) ?? 0) > 0));
    };
    await waitFor(async () => (await still()).length === 0 || undefined, {
      what: 'every family to move',
      everyMs: 500,
    });
    expect(await promtoolCheckMetrics(await page())).toMatchObject({ ok: true });
    await waitFor(async () => (await prometheus.query('sum(redis_lock_acquire_total)'))[0]?.value, {
      what: 'Prometheus to have a sample',
    });
    expect(await prometheus.targets()).toMatchObject([{ health: 'up', lastError: '' }]);
    expect(prometheus.complaints()).toEqual([]);
    await prometheus.stop();
    await demo.child.stdout.next(
      /^last \w+: [1-9]\d*\.\d acquires\/s, .*, unlock returned 0: \d+, locks lost: \d+$/,
    );
    expect(demo.child.stderr.lines).toEqual([]);
  });

  it.each(['SIGTERM', 'SIGINT'] as const)(
    'stops all of its processes on %s, and exits with status 0',
    async (signal) => {
      const demo = await startDemo(mark(signal));
      child = demo.child;
      // Redis, exporter, four workers, and the one that started them; the last may be between its fork and its exec.
      await waitFor(() => findMarked(mark(signal)).length >= 7, { what: 'seven processes' });
      expect(await demo.child.kill(signal)).toEqual({ code: 0, signal: null });
      expect(demo.child.stdout.text()).toMatch(/^Findings +http:\S+\/api\/v1\/findings$/m);
      expect(demo.child.stdout.text()).toMatch(/^Open +http:\S+\/\nRedis /m);
      expect(demo.child.stdout.lines.at(-1)).toBe('Stopped.');
      await gone(mark(signal));
    },
  );

  it.each(['redis-server', 'worker.js', 'bin.js'])(
    'stops the other processes and prints an error when one (%s) crashes',
    async (part) => {
      const demo = await startDemo(mark(part));
      child = demo.child;
      const victim = await waitFor(
        () => findMarked(mark(part)).find(({ command }) => command.includes(part)),
        {
          what: `a process of ${part}`,
        },
      );
      signalProcess(victim.pid, 'SIGKILL');
      expect(await demo.child.exited).toEqual({ code: 1, signal: null });
      expect(demo.child.stderr.text()).toContain('ended unexpectedly (SIGKILL)');
      await gone(mark(part));
    },
  );

  it('leaves no child process behind when it is killed with SIGKILL', async () => {
    const demo = await startDemo(mark('killed'));
    child = demo.child;
    await demo.child.kill('SIGKILL');
    await gone(mark('killed'));
  });
});
