import { expect, it } from 'vitest';
import { alertLabels } from '../../support/alert-desk.js';
import { AlertScript, series } from '../../support/alert-script.js';
import { TARGET_LABELS } from '../../support/monitoring.js';

// Prometheus and Alertmanager are real. counters.test.ts shows that the exporter writes such series.

const PAGE = { severity: 'critical', page: 'true' };
const TICKET = { severity: 'warning', page: 'false' };
const OWNERSHIP = { signal: 'event', subject: 'ownership' };
const FLUSHED = Array.from({ length: 8 }, (_, n) => `res${n}`);

const loss = (store: string, resource: string, count = 1) => ({
  [series('lost_total', { store, resource, detected_by: 'release' })]: count,
});

it.concurrent('each event alert notifies once, with its texts', async (context) => {
  const script = await AlertScript.start(context);
  const { desk, target } = script;
  const orders = (family: string, resource: string, labels = {}) =>
    series(family, { store: 'orders', resource, ...labels });
  await script.add({
    [orders('overlaps_total', 'stock')]: 1,
    ...loss('orders', 'mail'),
    ...loss('orders', 'cart'),
    [orders('ghost_holders_total', 'seat')]: 1,
    [orders('abandoned_total', 'job', { taken_over: 'true' })]: 1,
    [orders('abandoned_total', 'alone', { taken_over: 'false' })]: 1,
    [orders('fence_regressions_total', 'ship')]: 1,
    ...Object.assign({}, ...FLUSHED.map((resource) => loss('flushed', resource, 3))),
  });

  await desk.notified('/page firing RedisLockOverlap orders stock');
  for (const resource of ['mail', 'cart']) {
    const lost = await desk.notified(`/page firing RedisLockLost orders ${resource}`);
    expect(lost.labels).toEqual({
      ...alertLabels('Lost', 'orders', resource),
      ...PAGE,
      ...OWNERSHIP,
      after_incident: 'false',
    });
    expect(lost.annotations).toMatchObject({
      description: `Lock resource ${resource}: a lock ended while its holder was alive and had not released it. Check its later writes, which were not protected. Run: redis-lock-exporter findings --store='orders' --resource='${resource}'`,
      seen_by: `exporter ${target}`,
    });
  }
  const ghost = await desk.notified('/ticket firing RedisLockGhostHolder orders seat');
  expect(ghost.labels).toEqual({ ...alertLabels('GhostHolder', 'orders', 'seat'), ...TICKET, ...OWNERSHIP });
  expect(ghost.annotations).toMatchObject({
    description: `Lock resource seat: a hold was reported as live although Redis holds no such key, or the key has another owner. The client does not know yet: its work continues unprotected. Stop that work if you can. Run: redis-lock-exporter findings --store='orders' --resource='seat'`,
    seen_by: `exporter ${target}`,
  });

  for (const resource of FLUSHED) await desk.notified(`/page firing RedisLockLost flushed ${resource}`);
  const flush = await desk.notified('/page firing RedisLockMassLost flushed');
  expect(flush.labels).toEqual({ ...alertLabels('MassLost', 'flushed'), ...PAGE, ...OWNERSHIP });
  expect(flush.annotations.description).toBe(
    "Store flushed: 8 resources lost locks within 5m. Each loss also pages its team. Look for a common cause in the findings. Run: redis-lock-exporter findings --store='flushed'",
  );

  const fence = await desk.notified('/page firing RedisLockFenceRegression orders ship');
  expect(fence.labels).toEqual({
    ...alertLabels('FenceRegression', 'orders', 'ship'),
    ...PAGE,
    signal: 'event',
    subject: 'fencing',
  });
  expect(fence.annotations).toMatchObject({
    description: `Lock resource ship: a grant got a fencing token that is not above an earlier one. Check for refused or stale writes. Run: redis-lock-exporter findings --store='orders' --resource='ship'`,
    seen_by: `exporter ${target}`,
  });

  const abandoned = await desk.notified('/ticket firing RedisLockAbandonedTakenOver orders job');
  expect(abandoned.labels).toEqual({
    ...alertLabels('AbandonedTakenOver', 'orders', 'job'),
    ...TICKET,
    ...OWNERSHIP,
  });
  expect(abandoned.annotations).toMatchObject({
    description: `Lock resource job: a holder fell silent beyond the end of its lease, and another now holds the lock. If the silent holder is still working, this is an overlap that nobody can prove yet. Check whether its process is alive. Run: redis-lock-exporter findings --store='orders' --resource='job'`,
    seen_by: `exporter ${target}`,
  });

  await desk.expectNothingElse();
});

it.concurrent('each alert about an ongoing state notifies once when it fires, and a page also when it resolves', async (context) => {
  const script = await AlertScript.start(context);
  const { desk } = script;
  const orphans = series('orphan_keys', { store: 'dead', resource: 'report' });
  const missing = series('missing_events_info', { store: 'blind', resource: 'cart', reason: 'not_arriving' });
  const unsure = series('unsure_holders', { store: 'deaf', resource: 'seat' });
  const [down, up] = ['command_timeout', 'ok'].map((reason) => series('up', { store: 'frozen', reason })) as [
    string,
    string,
  ];
  await script.set({
    [orphans]: 1,
    [unsure]: 8,
    [series('holders', { store: 'deaf', resource: 'seat' })]: 8,
    [down]: 0,
  });
  const outage = await desk.notified('/page firing RedisLockRedisDown frozen');
  expect(outage.labels).toMatchObject({ ...PAGE, signal: 'state' });
  expect(outage.annotations.reasons).toBe('command_timeout');
  expect(outage.annotations.description).toMatch(
    /^Store frozen: no sample succeeded for 121s or longer: callers very likely get no locks/,
  );
  await script.add({
    [series('zombie_renewals_total', { store: 'orders', resource: 'lamp' })]: 4,
    [missing]: 1,
  });

  const ticket = { ...TICKET, signal: 'state' };
  const orphan = await desk.notified('/ticket firing RedisLockOrphanKeys dead report');
  expect(orphan.labels).toEqual({
    ...alertLabels('OrphanKeys', 'dead', 'report'),
    ...ticket,
    subject: 'expiry',
  });
  expect(orphan.annotations.description).toBe(
    'Lock resource report in store dead: keys belong to clients that have fallen silent. Such keys: 1. Nobody will release them; each blocks its lock until it expires. Wait for that, or free them as the runbook says.',
  );
  const deaf = await desk.notified('/ticket firing RedisLockUnsureHolders deaf');
  expect(deaf.labels).toEqual({ ...alertLabels('UnsureHolders', 'deaf'), ...ticket, subject: 'events' });
  expect(deaf.annotations.description).toBe(
    'Store deaf: nothing can be said about 100% of the holds: their clients did not send their full list since a restart or a gap. Check that the clients reach the exporter.',
  );
  const zombie = await desk.notified('/ticket firing RedisLockZombieRenewal orders lamp');
  expect(zombie.labels).toEqual({
    ...alertLabels('ZombieRenewal', 'orders', 'lamp'),
    ...ticket,
    subject: 'renewal',
  });
  expect(zombie.annotations.description).toMatch(
    /: a lock was renewed after its holder had released it or said goodbye\. A watchdog is still running/,
  );
  const blind = await desk.notified('/ticket firing RedisLockEventsMissing blind');
  expect(blind.labels).toMatchObject({ ...ticket, subject: 'events' });
  expect(blind.annotations.description).toMatch(
    /^Store blind: for \w+ or longer, a lock client has reached no exporter: locks of cart\. /,
  );

  await script.set({ [orphans]: 0, [unsure]: 0, [up]: 1 });
  await script.remove(missing);
  await desk.notified('/page resolved RedisLockRedisDown frozen');

  await script.passWindows();
  await script.until('absent(ALERTS)');
  await desk.expectNothingElse();
});

it.concurrent('an unreachable exporter opens one ticket, which ends when the exporter is back', async (context) => {
  let isUp = false;
  const page = () => (isUp ? Promise.resolve('') : Promise.reject());
  const script = await AlertScript.start(context, { page, durations: { exporterDownFor: 1 } });
  const { desk, target } = script;
  const ticket = await desk.notified('/ticket firing RedisLockExporterDown');
  expect(ticket.labels).toEqual({
    ...TARGET_LABELS,
    job: 'redis-lock',
    instance: target,
    alertname: 'RedisLockExporterDown',
    ...TICKET,
    signal: 'state',
    subject: 'exporter',
  });
  expect(ticket.annotations.description).toBe(
    `Exporter ${target} (job redis-lock): Prometheus has not reached it for 121s or longer. Its locks are not monitored; the applications are not affected. Read the end of its log.`,
  );
  isUp = true;
  await script.until('absent(ALERTS)');
  await desk.expectNothingElse();
});
