import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { fetchAnswer } from '../../../exporter/cli/ask.js';
import { startPrometheus } from '../../support/prometheus-server.js';
import { waitFor } from '../../support/wait-for.js';
import { runCli } from '../../unit/exporter/cli/run-cli.js';

it('the report command gets its resources and hot locks from a real Prometheus, and filters them by --job', async () => {
  let holds = 0;
  const at = 'store="s",resource="stock"';
  const page = () =>
    [
      `redis_lock_acquire_total{${at},mode="wait"} ${holds}`,
      ...['0.1', '2.5', '+Inf'].map((le) => `redis_lock_hold_seconds_bucket{le="${le}",${at}} ${holds}`),
      `redis_lock_hot_attempts{${at},lock="0123456789abcdef"} 700`,
      `redis_lock_hot_busy_ratio{${at},lock="0123456789abcdef"} 0.5\n`,
    ].join('\n');
  const exporter = createServer((_request, response) => {
    holds += 100;
    response.setHeader('content-type', 'text/plain; version=0.0.4').end(page());
  });
  await new Promise<void>((resolve) => exporter.listen(0, '127.0.0.1', resolve));
  const target = `127.0.0.1:${(exporter.address() as AddressInfo).port}`;
  const prometheus = await startPrometheus({
    config: {
      global: { scrape_interval: '200ms', scrape_timeout: '200ms' },
      scrape_configs: ['prod.eu', 'staging'].map((job_name) => ({
        job_name,
        static_configs: [{ targets: [target] }],
      })),
    },
  });
  try {
    const report = async (...flags: string[]) => {
      const argv = ['report', '--json', '--prometheus', prometheus.url, '--days', '1', ...flags];
      const { status, out } = await runCli(argv, { fetchAnswer });
      return status === 0 && JSON.parse(out);
    };
    await waitFor(async () => (await report())?.resources?.[1]?.holds > 200, {
      what: 'a report',
      everyMs: 500,
    });
    expect(await report('--job', 'prod.eu')).toMatchObject({
      resources: [{ resource: 'stock', job: 'prod.eu', holdP99Ms: 99, suggestedLeaseMs: null }],
      hotLocks: [{ store: 's', lock: '0123456789abcdef', attempts: 700, busyRatio: 0.5 }],
    });
  } finally {
    await prometheus.stop();
    exporter.close();
  }
});
