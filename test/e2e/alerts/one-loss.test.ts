import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { AlertScript, series } from '../../support/alert-script.js';

const ODD_NAME = `-it's "$(echo x)" \\ a&b=库存`;
const RESOURCES = ['overrun-first', 'loss-first', 'together'];

const of = (resource: string, family: string, labels = {}) =>
  series(family, { store: 'shop', resource, ...labels });
const listed = (resource: string) => ({
  [of(resource, 'resource_listed')]: 1,
  [of(resource, 'resource_info', { kind: 'mutex', page: 'true' })]: 1,
});
const overrun = (resource: string) => ({ [of(resource, 'overruns_total')]: 1 });
const loss = (resource: string) => ({
  [of(resource, 'lost_total', { role: 'application', detected_by: 'release' })]: 1,
});
/** Series that a loss raises too, and that open tickets without one. */
const lateRelease = (resource: string) => ({
  [of(resource, 'release_not_owned_total', { role: 'application', cause: 'expired' })]: 1,
  [of(resource, 'release_total')]: 1,
  [of(resource, 'last_hold_lease_ratio')]: 1.5,
  [of(resource, 'lease_peak_use_ratio_bucket', { le: '0.8' })]: 0,
  [of(resource, 'lease_peak_use_ratio_bucket', { le: '1.05' })]: 0,
  [of(resource, 'lease_peak_use_ratio_bucket', { le: '+Inf' })]: 1,
  [of(resource, 'hold_lease_ratio_count', { renewed: 'false' })]: 1,
  [of(resource, 'hold_lease_ratio_bucket', { renewed: 'false', le: '0.8' })]: 0,
});
const expiries = (resource: string, count: number) => ({
  [of(resource, 'observed_unreported_expired_total')]: count,
});

it.concurrent('one lost lock sends one notification, in whichever order its sources report it', async (context) => {
  // The overrun stops holding when the loss is reported, and explains it only while it is kept firing.
  const script = await AlertScript.start(context, { durations: { eventKeep: 3600, eventPageKeep: 3600 } });
  const { desk } = script;
  const reported = (resource: string) => ({
    ...listed(resource),
    [of(resource, 'resource_source_info', { role: 'application', source: 'application' })]: 1,
  });
  await script.set(Object.assign({}, ...RESOURCES.map(reported)));

  await script.add({
    ...overrun('overrun-first'),
    ...loss('loss-first'),
    ...overrun('together'),
    ...loss('together'),
  });
  const overrunPage = await desk.notified('/page firing RedisLockOverrun shop overrun-first');
  const lossPage = await desk.notified('/page firing RedisLockLost shop loss-first');
  for (const text of ['summary', 'description', 'runbook_url'])
    expect(overrunPage.annotations[text]?.replaceAll('overrun-first', 'loss-first')).toBe(
      lossPage.annotations[text],
    );
  await desk.notified('/page firing RedisLockLost shop together');

  // The rule groups run only a second apart here, so the pages are stored before the tickets' series rise.
  await desk.expectNothingElse();

  await script.add({ ...loss('overrun-first'), ...overrun('loss-first') });
  await script.add(Object.assign({}, ...RESOURCES.map(lateRelease)));
  await script.add(Object.assign({}, ...RESOURCES.map((resource) => expiries(resource, 3))));

  await script.add({ [of(ODD_NAME, 'fence_rejections_total')]: 1 });
  const { annotations } = await desk.notified(`/ticket firing RedisLockFenceRejections shop ${ODD_NAME}`);
  await desk.expectNothingElse();

  const words = execFileSync('sh', ['-c', `printf '%s\\n' ${annotations.command}`], { encoding: 'utf8' });
  expect(words).toBe(`redis-lock-exporter\nfindings\n--store=shop\n--resource=${ODD_NAME}\n`);
  const { searchParams } = new URL(annotations.findings_url ?? '');
  expect(Object.fromEntries(searchParams)).toEqual({ store: 'shop', resource: ODD_NAME });
});

it.concurrent('for resources set to page only on overruns (a live holder outlasts its lease), many expired locks open one ticket, and a single overrun pages', async (context) => {
  const script = await AlertScript.start(context);
  for (const resource of ['cart', 'order'])
    await script.set({ ...listed(resource), [of(resource, 'resource_overruns_only')]: 1 });
  await script.add({ ...expiries('cart', 10), ...expiries('order', 10) });
  const { labels, annotations } = await script.desk.notified('/ticket firing RedisLockLocksExpired shop');
  expect([labels.severity, annotations.resources]).toEqual(['warning', 'cart, order']);
  await script.desk.expectNothingElse();

  await script.add({ ...expiries('order', 1), ...overrun('order') });
  await script.desk.notified('/page firing RedisLockOverrun shop order');
  await script.desk.expectNothingElse();
});
