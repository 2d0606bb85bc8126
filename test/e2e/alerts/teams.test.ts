import { expect, it } from 'vitest';
import { startStillExporter } from '../../support/alert-exporter.js';
import { AlertScript, ZERO_SCRAPES } from '../../support/alert-script.js';
import { foreignConfig } from '../../support/guide-route.js';
import { httpPost } from '../../support/http.js';
import { EXAMPLE_EVENTS, exampleBatch } from '../../unit/contract/examples.js';

const HOLD_MS = 60_000;
const SETTINGS = `store: orders
first-increment-hold: ${HOLD_MS}ms
resources:
  stock: { team: shop }
  "invoice*": { team: billing }
`;

it('with the guide’s routes, a team’s loss reaches its own pager, and any other loss the common one', async (context) => {
  const exporter = await startStillExporter(context, SETTINGS);
  const script = await AlertScript.start(context, { page: exporter.metrics, routes: foreignConfig() });
  const lost = { ...EXAMPLE_EVENTS.lost[0], latestFence: undefined, latestGrantUs: undefined };
  for (const [at, resource] of ['stock', 'invoices', 'mail'].entries()) {
    const batch = exampleBatch();
    const { status } = await httpPost(`${exporter.localUrl}/v1/events`, {
      ...batch,
      seq: batch.seq + at,
      store: 'orders',
      dropped: {},
      holds: [],
      events: [{ ...lost, resource, lock: String(at).repeat(16) }],
    });
    expect(status).toBeLessThan(300);
  }
  for (let n = 0; n < ZERO_SCRAPES; n += 1) await script.scraped();
  await exporter.clock.advance(HOLD_MS);

  const { desk } = script;
  const pages = await Promise.all([
    desk.notified('/SHOP-PAGER firing RedisLockLost orders stock'),
    desk.notified('/YOUR-PAGER firing RedisLockLost orders invoices'),
    desk.notified('/YOUR-PAGER firing RedisLockLost orders mail'),
  ]);
  expect(pages.map(({ labels }) => labels.team)).toEqual(['shop', 'billing', undefined]);
  await desk.expectNothingElse();
});
