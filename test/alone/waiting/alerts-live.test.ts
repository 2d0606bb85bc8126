import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { AlertDesk, alertLabels } from '../../support/alert-desk.js';
import { ZERO_SCRAPES } from '../../support/alert-script.js';
import { httpGet } from '../../support/http.js';
import { startLockSite } from '../../support/lock-site.js';
import { startMonitoring } from '../../support/monitoring.js';
import { startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';

/** Longer than the test. */
const LONG_MS = 600_000;
const SCRAPE_MS = 2000;

// The whole chain with the default rules and the shipped routes. Each part is a process of its own.
it('two real holders of one lock cause one RedisLockOverlap page with labels and links, and no other alert', async () => {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const site = await startLockSite(redis, 'orders', [
    '--first-increment-hold',
    '0s',
    '--sample-duty',
    '100%',
  ]);
  onTestFinished(() => site.stop());
  const monitoring = await startMonitoring({ target: site.target, scrapeMs: SCRAPE_MS, isStarter: true });
  onTestFinished(() => monitoring.stop());
  const desk = new AlertDesk(monitoring);
  const [late, next] = await Promise.all([site.holder(), site.holder()]);
  await next.ask({ op: 'cycles', key: 'lock:stock:', count: 1, leaseMs: LONG_MS });
  await monitoring.connected();
  const zeros = `count_over_time(redis_lock_overlaps_total[15m]) >= ${ZERO_SCRAPES}`;
  await waitFor(async () => (await monitoring.prometheus.query(zeros)).length > 0, {
    what: 'the counters to be scraped as 0',
    everyMs: 200,
  });

  const key = 'lock:stock:1';
  const { hold, fence } = await late.ask({ op: 'acquire', key, leaseMs: 5000 });
  // Without its report, the expiry would count like that of any library, which changes the other alerts.
  const calls = () => site.exporter.value('redis_lock_acquire_total');
  await waitFor(async () => (await calls()) === 2, { what: 'the report of the grant', everyMs: 50 });
  await late.process.pause();
  const granted = await next.ask({ op: 'acquire', key, leaseMs: LONG_MS, waitMs: 60_000 });
  expect(granted).toMatchObject({ ok: true });
  // The end of the work is uncertain by a round trip, so a shorter overlap could not be proven on a busy machine.
  await sleep(3000);
  const release = late.ask({ op: 'release', hold });
  await late.process.resume();
  expect(await release).toMatchObject({ result: { outcome: 'stolen' } });

  const page = await desk.notified('/page firing RedisLockOverlap orders stock');
  expect(page.labels).toEqual({
    ...alertLabels('Overlap', 'orders', 'stock'),
    severity: 'critical',
    page: 'true',
    signal: 'event',
    subject: 'ownership',
  });
  expect(page.annotations).toMatchObject({
    summary: expect.stringMatching(/^\[stock\] Two holders had one Redis lock in service holder\b/),
    description: expect.stringContaining('a second holder got the lock while the first still worked'),
    command: "redis-lock-exporter findings --store='orders' --resource='stock'",
    findings_url: 'https://exporter.example.com/?store=orders&resource=stock',
    runbook_url: 'https://runbooks.example.com/redis-lock/RedisLockOverlap.md',
    dashboard_url:
      'https://grafana.example.com/d/redis-lock-resource?var-cluster=lab&var-namespace=shop&var-job=redis-lock&var-store=orders&var-resource=stock',
  });

  // The first step of the page's runbook: which two holders, and when.
  const finding = await waitFor(
    async () => {
      const { body } = await httpGet(`${site.exporter.localUrl}/api/v1/findings`);
      const { findings } = JSON.parse(body) as {
        findings: { resource: string; lengthMs: number | null }[];
      };
      return findings.find(({ resource, lengthMs }) => resource === 'stock' && lengthMs !== null);
    },
    { what: 'the overlap with its length', everyMs: 200 },
  );
  expect(finding).toMatchObject({
    kind: 'overlap',
    holder: { fence, app: 'holder', instance: expect.any(String) },
    other: { fence: granted.fence, app: 'holder' },
    suspectFromUs: expect.any(Number),
    suspectUntilUs: expect.any(Number),
  });
  await desk.expectNothingElse();
});
