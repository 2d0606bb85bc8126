import { expect, it } from 'vitest';
import { startStillExporter } from '../../support/alert-exporter.js';
import { AlertScript, ZERO_SCRAPES } from '../../support/alert-script.js';
import { httpPost } from '../../support/http.js';
import { readShipped } from '../../support/monitoring.js';
import { EXAMPLE_EVENTS, exampleBatch } from '../../unit/contract/examples.js';

const HOLD_MS = 60_000;
const SETTINGS = `store: orders
first-increment-hold: ${HOLD_MS}ms
resources:
  stock: { team: example }
  "invoice*": { team: billing }
`;

/** Copies each route and receiver of the team `example` for another team, as the guide says. */
function withTeam(team: string): string {
  return readShipped('alertmanager.yml').replace(
    /^ +- \{ matchers: \['team="example"'\].*\n|^ {2}- name: example-.*\n(?: {4}.*\n)+/gm,
    (lines) => lines + lines.replaceAll('example', team),
  );
}

it('the losses of two teams reach two receivers, and one without a team reaches the default one', async (context) => {
  const exporter = await startStillExporter(context, SETTINGS);
  const script = await AlertScript.start(context, { page: exporter.metrics, routes: withTeam('billing') });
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
    desk.notified('/page/example firing RedisLockLost orders stock'),
    desk.notified('/page/billing firing RedisLockLost orders invoices'),
    desk.notified('/page firing RedisLockLost orders mail'),
  ]);
  expect(pages.map(({ labels }) => labels.team)).toEqual(['example', 'billing', undefined]);
  await desk.expectNothingElse();
});
