import { expect, it } from 'vitest';
import type { ResourcePolicy } from '../../../../exporter/config/policy.js';
import { RecentServices } from '../../../../exporter/metrics/recent-services.js';
import type { ClientEvent } from '../../../../exporter/model/events.js';
import { FakeClock } from '../../../support/clocks.js';

const MINUTE = 60_000;
const SHOP = { app: 'shop', instance: 'shop-1' };
const MUTEX: ResourcePolicy = {
  kind: 'mutex',
  page: true,
  expiry: 'optional',
  events: 'expected',
  pageOn: 'overruns',
  intervalMs: undefined,
};
const call = (outcome: string, reason?: string, attempts = 1) => ({
  kind: 'acquire',
  outcome,
  reason,
  attempts,
});
const release = (peakUse: number, renewals: number) => ({ kind: 'release', peakUse, renewals });

function bench() {
  const clock = new FakeClock();
  const services = new RecentServices(clock, (resource) => resource);
  const post = (event: object, sender = SHOP, policy: Partial<ResourcePolicy> = {}) =>
    services.addEvent({ resource: 'stock', ...event } as ClientEvent, sender, { ...MUTEX, ...policy });
  const shown = () => services.rows().map(({ values }) => values.slice(1).filter(Boolean).join(' '));
  return { clock, services, post, shown };
}

it.each<[string, object, Partial<ResourcePolicy>, string[]]>([
  ['a grant', call('acquired'), {}, []],
  ['a refused try', call('contended'), {}, []],
  ['an aborted call', call('aborted', 'signal'), {}, []],
  ['a release at the thresholds', release(0.8, 100), {}, []],
  ['an expected time-out', call('timeout', 'wait_limit'), { kind: 'cron' }, []],
  ['an absorbed duplicate', { kind: 'duplicate', outcome: 'absorbed' }, {}, []],
  ['a time-out', call('timeout', 'wait_limit'), {}, ['failure shop wait_limit']],
  ['an error of a job', call('error', 'no_auth'), { kind: 'cron' }, ['failure shop no_auth']],
  ['a grant after a wait', call('acquired', undefined, 2), {}, ['wait shop']],
  ['a scheduled run', call('acquired'), { intervalMs: MINUTE }, ['run shop']],
  ['a release above the thresholds', release(0.81, 101), {}, ['near_lease shop', 'renewals shop']],
  ['a hold that reached maxHoldMs', { kind: 'lost', by: 'max_hold' }, {}, ['max_hold shop shop-1']],
  ['a duplicate', { kind: 'duplicate', outcome: 'executed' }, {}, ['duplicate shop']],
])('%s names the service only for the alerts that count it', (_, event, policy, expected) => {
  const { post, shown } = bench();
  post(event, SHOP, policy);
  expect(shown()).toEqual(expected);
});

it('ranks recent failures above older ones, and forgets them when they end', async () => {
  const { clock, post, shown } = bench();
  for (let calls = 0; calls < 3; calls += 1) post(call('timeout', 'wait_limit'));
  await clock.advance(MINUTE);
  for (let calls = 0; calls < 2; calls += 1) post(call('error', 'no_auth'));
  expect(shown()).toEqual(['failure shop no_auth', 'failure shop wait_limit']);
  await clock.advance(2 * MINUTE);
  expect(shown()).toEqual([]);
});

it('keeps the service of a job’s last run until its resource is removed', async () => {
  const { clock, services, post, shown } = bench();
  for (const app of ['old', 'new']) post(call('acquired'), { ...SHOP, app }, { intervalMs: MINUTE });
  await clock.advance(100_000 * MINUTE);
  expect(shown()).toEqual(['run new']);
  services.forget('stock');
  expect(shown()).toEqual([]);
});

it('names each of the four pods with the newest hangs once, and none after the hangs have ended', () => {
  const { services, shown } = bench();
  const hang = { resource: 'stock', kind: 'hang', app: 'shop' } as const;
  services.setHolders([9, 1, 1, 2, 3, 4].map((n) => ({ ...hang, instance: `p${n}`, heldMs: n * MINUTE })));
  expect(shown()).toEqual([1, 2, 3, 4].map((n) => `hang shop p${n}`));
  services.setHolders([]);
  expect(shown()).toEqual([]);
});

it.each([
  ['jo@example.com', 'jo@example.com', []],
  ['shop', 'nightly-29123456-x2k9p', ['max_hold shop nightly-29123456-x2k9p']],
  ['a\nb', 'c\nd', ['max_hold a\\u{a}b c\\u{a}d']],
])('hides or escapes the names %j and %j where that is needed', (app, instance, expected) => {
  const { post, shown } = bench();
  post({ kind: 'lost', by: 'max_hold' }, { app, instance });
  expect(shown()).toEqual(expected);
});
