import { expect, it } from 'vitest';
import type { LossFacts } from '../../../../contract/loss-cause.js';
import { Incidents, ServerIncidents } from '../../../../exporter/store/losses/incidents.js';
import { FakeClock } from '../../../support/clocks.js';
import { makeStore } from './make-store.js';

it.each([
  { loss: 'is attributed to a Redis incident that began during its last lease', afterS: 30, isPart: true },
  {
    loss: 'is not attributed to a Redis incident that began before its lease, although the exporter may still be disconnected',
    afterS: 40,
    isPart: false,
  },
  {
    loss: 'is attributed to a Redis incident five minutes earlier if its cause is a restart',
    afterS: 300,
    cause: 'restart',
    isPart: true,
  },
  {
    loss: 'is attributed to a Redis incident that the exporter noticed 2 s after the loss',
    afterS: -2,
    isPart: true,
  },
  {
    loss: 'is not attributed to a Redis incident that began 20 s after the loss, even if its loss note is read later',
    afterS: -20,
    isPart: false,
  },
])('a lost lock $loss', ({ afterS, cause = 'deleted', isPart }) => {
  const clock = new FakeClock(1_700_000_000_000);
  const incidents = new Incidents(clock);
  const atMs = clock.wallMs() + afterS * 1000;
  incidents.begin('outage');
  clock.stall(600_000);
  expect(incidents.includes({ cause, leaseMs: 30_000, atMs })).toBe(isPart);
});

const RAN_OUT: LossFacts = {
  by: 'deadline',
  sinceGrantMs: 3000,
  leaseMs: 3000,
  leaseAgeMs: 3000,
  loopDelayMs: 0,
  pauseMs: 0,
};
const renewing = (renewalError?: string, more: Partial<LossFacts> = {}) => ({
  ...RAN_OUT,
  watchdog: true,
  renewalError,
  ...more,
});
const VANISHED = { by: 'renew', leaseAgeMs: 1000 } as const;

it.each<[string, boolean, LossFacts]>([
  ...['connection', 'command_timeout', 'busy', 'loading', 'readonly', 'cluster_down', 'MISCONF'].map(
    (error): [string, boolean, LossFacts] => [`its renewals failed with ${error}`, true, renewing(error)],
  ),
  ['its key was gone when the connection came back', true, renewing('connection', VANISHED)],
  ['another server replied', true, renewing(undefined, { ...VANISHED, isServerChanged: true })],
  ['its key was deleted', false, renewing(undefined, VANISHED)],
  ['its key had another type', false, renewing('wrong_type')],
  ['the application closed the connection', false, renewing('connection', { isConnectionClosed: true })],
  ['a pause kept it from reading the reply', false, renewing('command_timeout', { pauseMs: 2900 })],
  ['its work was slow', false, RAN_OUT],
])(
  'an exporter that noticed nothing decides whether a loss is in an incident if %s: %s',
  (_, isPart, loss) => {
    const incidents = new Incidents(new FakeClock(1_700_000_000_000));
    expect(incidents.includes({ cause: undefined, loss, leaseMs: loss.leaseMs })).toBe(isPart);
  },
);

it.each([
  { outage: 'during its lease', lostAfterMs: 1000, isPart: true },
  { outage: 'just before its grant', lostAfterMs: 4000, isPart: false },
  { outage: 'just after its loss', lostAfterMs: -1000, isPart: false },
  { outage: 'that then held up its note', lostAfterMs: 300_000, transitMs: 299_000, isPart: true },
])('slow work shares the page of an outage $outage: $isPart', ({ lostAfterMs, transitMs = 0, isPart }) => {
  const clock = new FakeClock(1_700_000_000_000);
  const incidents = new Incidents(clock);
  const atMs = clock.wallMs() + lostAfterMs;
  incidents.begin('outage');
  clock.stall(600_000);
  expect(incidents.includes({ cause: 'slow_work', loss: RAN_OUT, leaseMs: 3000, atMs, transitMs })).toBe(
    isPart,
  );
});

it.each([
  ['outage', true],
  ['restart', true],
  ['flush', false],
] as const)(
  'whether the %s of one database is an incident of another on its server: %s',
  (kind, isShared) => {
    const [clock, server] = [new FakeClock(1_700_000_000_000), new ServerIncidents()];
    const [noticing, other] = [new Incidents(clock, () => server), new Incidents(clock, () => server)];
    noticing.begin(kind);
    expect(noticing.includes({ cause: 'deleted' })).toBe(true);
    expect(other.includes({ cause: 'deleted' })).toBe(isShared);
    expect(other.all.some((one) => one.kind === kind)).toBe(isShared);
  },
);

it('an outage that many stores notice does not evict the earlier incidents of their server', () => {
  const [clock, server] = [new FakeClock(1_700_000_000_000), new ServerIncidents()];
  new Incidents(clock, () => server).begin('restart');
  for (let stores = 0; stores < 100; stores += 1) new Incidents(clock, () => server).begin('outage');
  expect(server.all.map(({ kind }) => kind)).toEqual(['restart', 'outage']);
});

it('a store without a watch knows the failover that another store of its server saw', () => {
  const watching = makeStore();
  watching.redis.failoverMs = 50_000;
  const server = { incidents: new ServerIncidents(), stores: [watching.store.state] };
  const argv = ['--sample-mode', 'off'];
  expect(makeStore({ argv, server }).store.state.seenInRedis('lock').failover?.untilMs).toBe(50_000);
  expect(makeStore({ argv }).store.state.seenInRedis('lock').failover).toBeUndefined();
});

it.each([
  ['the central exporter', [], ['outage', 'restart']],
  ['a sidecar, which may be cut off with its pod,', ['--sample-mode', 'held'], ['restart']],
])('%s takes these of its incidents for facts about Redis', (_, argv, kinds) => {
  const { state } = makeStore({ argv }).store;
  state.incidents.begin('outage');
  state.incidents.begin('restart');
  expect(state.seenInRedis('lock').incidents.map(({ kind }) => kind)).toEqual(kinds);
});

it.each([
  ['redis+cluster://127.0.0.1:6379', '10.0.0.7:6379'],
  ['redis://127.0.0.1:6379', undefined],
])('a stall of %s has the node %s', (url, node) => {
  const { store, redis } = makeStore({ argv: ['--redis-url', url] });
  redis.stall = { fromMs: 0, untilMs: 4500, node: '10.0.0.7:6379' };
  expect(store.state.seenInRedis('lock').stall?.node).toBe(node);
});
