import { afterEach, expect, it } from 'vitest';
import type { LockEvent } from '../../../contract/wire/event.js';
import { type ExporterProcess, startExporterProcess } from '../../support/exporter-process.js';
import { httpGet, httpPost } from '../../support/http.js';
import { type PrometheusServer, startPrometheus } from '../../support/prometheus-server.js';
import { waitFor } from '../../support/wait-for.js';
import { EXAMPLE_EVENTS } from '../../unit/contract/examples.js';

const [LOST] = EXAMPLE_EVENTS.lost as [LockEvent];
const LOSSES = 'redis_lock_lost_total{detected_by="deadline"}';

const undo: (() => unknown)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

async function start(...flags: string[]): Promise<ExporterProcess> {
  const exporter = await startExporterProcess(['--sample-mode=off', '--shutdown-grace=0s', ...flags]);
  undo.push(() => exporter.process.kill('SIGKILL'));
  return exporter;
}

async function scrape(...targets: ExporterProcess[]): Promise<PrometheusServer> {
  const hosts = targets.map(({ metricsUrl }) => new URL(metricsUrl).host);
  const jobs = [{ job_name: 'locks', static_configs: [{ targets: hosts }] }];
  const prometheus = await startPrometheus({
    config: { global: { scrape_interval: '1s', scrape_timeout: '1s' }, scrape_configs: jobs },
  });
  undo.push(() => prometheus.stop());
  return prometheus;
}

async function lose(exporter: ExporterProcess, seq: number): Promise<void> {
  const times = { startedAtMs: 1_796_000_000_000, sentAtMs: 1_796_000_001_000 };
  const from = { v: 1, producer: 'producer-1', store: 'default', app: 'a', instance: 'i', dropped: {} };
  const answer = await httpPost(`${exporter.localUrl}/v1/events`, { ...from, ...times, seq, events: [LOST] });
  expect(JSON.parse(answer.body)).toMatchObject({ accepted: 1 });
}

it('on SIGTERM the exporter waits until two Prometheus servers have scraped its last losses, also those posted meanwhile', async () => {
  const exporter = await start('--final-scrape-wait=60s');
  const servers = [await scrape(exporter), await scrape(exporter)];
  await lose(exporter, 1);
  for (const server of servers) {
    await waitFor(async () => (await server.query(LOSSES)).length === 1, {
      what: 'the 0 to be scraped',
    });
    expect((await server.query(LOSSES))[0]?.value).toBe(0);
  }
  // Stopped, so that the last batch comes before any scrape.
  for (const server of servers) await server.process.pause();
  const ended = exporter.process.kill('SIGTERM');
  await exporter.process.stdout.next(/waiting for a scrape/, { what: 'the wait' });
  await lose(exporter, 2);
  for (const server of servers) await server.process.resume();
  expect(await ended).toEqual({ code: 0, signal: null });
  expect(exporter.process.stdout.text()).not.toContain('no scrape has seen');
  for (const server of servers) {
    const [last] = await server.query(`max_over_time(${LOSSES}[1m])`);
    expect(last?.value).toBe(2);
    expect((await server.query(`increase(${LOSSES}[1m]) > 0`)).length).toBe(1);
  }
});

it('the exporter logs the unscraped losses when no scrape comes within --final-scrape-wait', async () => {
  const exporter = await start('--final-scrape-wait=300ms');
  await lose(exporter, 1);
  expect(await exporter.process.kill('SIGTERM')).toEqual({ code: 0, signal: null });
  const line = await exporter.process.stdout.next(/no scrape has seen/);
  expect(JSON.parse(line)).toMatchObject({ level: 'warn', redis_lock_lost_total: 1 });
});

it('on SIGTERM a sidecar that was never scraped waits for a scrape, whose /metrics response has the loss', async () => {
  const exporter = await start('--final-scrape-wait=10m');
  await lose(exporter, 1);
  const ended = exporter.process.kill('SIGTERM');
  await exporter.process.stdout.next(/a lost lock is not scraped yet/);
  const { body } = await httpGet(`${exporter.metricsUrl}/metrics`);
  expect(body).toMatch(/^redis_lock_last_event_timestamp_seconds\{.*resource="stock",kind="lost"/m);
  expect(body).toMatch(/^redis_lock_verdict\{.*resource="stock".* 5\d\d$/m);
  expect(await ended).toEqual({ code: 0, signal: null });
  expect(exporter.process.stdout.text()).not.toContain('ended before');
});

it('on SIGINT the exporter exits without waiting for a final scrape', async () => {
  const exporter = await start('--final-scrape-wait=10m');
  await lose(exporter, 1);
  expect(await exporter.process.kill('SIGINT')).toEqual({ code: 0, signal: null });
});
