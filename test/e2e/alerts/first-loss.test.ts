import { expect, it } from 'vitest';
import { type StillExporter, startStillExporter } from '../../support/alert-exporter.js';
import { AlertScript, series } from '../../support/alert-script.js';
import { httpPost } from '../../support/http.js';
import { EXAMPLE_EVENTS, exampleBatch } from '../../unit/contract/examples.js';

const HOLD_MS = 60_000;
const LOSSES = 'redis_lock_lost_total{resource="mail"}';
/** The times of events, which an application's own counters lack. */
const TIMES = /^redis_lock_last_event_.*\n/gm;
const PAGE = '/page firing RedisLockLost orders mail';

/** The loss is the first event of its resource, so no scrape can have seen a 0 before it. */
async function reportLoss({ localUrl }: StillExporter): Promise<void> {
  const events = [
    { ...EXAMPLE_EVENTS.lost[0], resource: 'mail', latestFence: undefined, latestGrantUs: undefined },
  ];
  const { status } = await httpPost(`${localUrl}/v1/events`, {
    ...exampleBatch(),
    store: 'orders',
    dropped: {},
    holds: [],
    events,
  });
  expect(status).toBeLessThan(300);
}

// increase() misses the first event of a series that is born at 1
// (prometheus/prometheus#1673, #13570; JiRaska/open-bank-oss#4396; aptible/supercronic#83; prometheus/client_js#63).
it.concurrent('with counters alone, the first lost lock pages, also after an exporter restart, but a scrape target that returns with its old count does not', async (context) => {
  const start = () => startStillExporter(context, `store: orders\nfirst-increment-hold: ${HOLD_MS}ms`);
  const first = await start();
  let scraped: StillExporter | undefined = first;
  const script = await AlertScript.start(context, {
    page: async () => (await scraped?.metrics())?.replace(TIMES, '') ?? Promise.reject(),
  });
  const { desk } = script;
  // Another resource pages all the time, so that Alertmanager always has a firing alert in this store.
  await script.add({ [series('lost_total', { store: 'orders', resource: 'restless' })]: 1 });
  await desk.notified('/page firing RedisLockLost orders restless');

  await reportLoss(first);
  await script.until(`sum(${LOSSES}) == 0`);
  await first.clock.advance(HOLD_MS);
  await desk.notified(PAGE);
  await script.passWindows(LOSSES);
  await script.until('absent(ALERTS{resource="mail"})');

  // The target vanishes and returns with its old count.
  scraped = undefined;
  await script.until(`absent(${LOSSES})`);
  scraped = first;
  await script.until(`sum(${LOSSES}) == 1`);

  // It restarts and counts from 0.
  const second = await start();
  await reportLoss(second);
  scraped = second;
  await script.until(`sum(${LOSSES}) == 0`);
  // This ticket shows that the rules have run since.
  await script.add({ [series('fence_rejections_total', { store: 'orders', resource: 'later' })]: 1 });
  await desk.notified('/ticket firing RedisLockFenceRejections orders later');
  expect(await script.monitoring.prometheus.query('ALERTS{resource="mail"}')).toEqual([]);
  await desk.expectNothingElse();

  await second.clock.advance(HOLD_MS);
  await desk.notified(PAGE);
  await script.until(`sum(${LOSSES}) == 1`);
  await desk.expectNothingElse();
});

it.concurrent('a loss before the first scrape pages through its timestamp metric, although its counter shows no increase', async (context) => {
  const exporter = await startStillExporter(context, 'store: orders\nfirst-increment-hold: 0s');
  await reportLoss(exporter);
  const script = await AlertScript.start(context, { page: exporter.metrics });
  await script.until(`sum(${LOSSES}) == 1`);
  await script.scraped();
  expect(await script.monitoring.prometheus.query(`sum(increase(${LOSSES}[15m]))`)).toMatchObject([
    { value: 0 },
  ]);
  await script.desk.notified(PAGE);
  await script.desk.expectNothingElse();
});
