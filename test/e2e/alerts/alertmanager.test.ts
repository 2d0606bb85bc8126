import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { toSeconds } from '../../../alerts/source/routing.js';
import { THRESHOLDS } from '../../../alerts/source/thresholds.js';
import { spawnChild } from '../../support/processes.js';
import { requireBinary } from '../../support/require-binary.js';
import { type Inhibition, labelsOf, mutes, outlivedMutes } from '../../unit/alerts/inhibition.js';
import { ALERTS, groupsOf, readAlertsFile, shippedAlerts } from '../../unit/alerts/shipped.js';

const FILE = `${ALERTS}/alertmanager.yml`;

interface Route {
  receiver: string;
  group_by?: string[];
  group_wait?: string;
  routes?: Route[];
}

interface AlertmanagerFile {
  route: Route;
  inhibit_rules: Inhibition[];
  receivers: { name: string; webhook_configs?: { send_resolved: boolean }[] }[];
}

const config = () => parse(readAlertsFile('alertmanager.yml')) as AlertmanagerFile;

describe('the example Alertmanager configuration', () => {
  it('is accepted by amtool', async () => {
    const { code, output } = await amtool(['check-config', FILE]);
    expect(output).toContain('SUCCESS');
    expect(code).toBe(0);
  });

  it('sends "resolved" notifications for alerts about ongoing states, but not for one-off events', () => {
    const resolved = Object.fromEntries(
      config().receivers.map(({ name, webhook_configs = [] }) => [name, webhook_configs[0]?.send_resolved]),
    );
    expect(resolved).toEqual({
      'lock-page-events': false,
      'lock-page-states': true,
      'example-page-events': false,
      'example-page-states': true,
      'lock-ticket-events': false,
      'lock-tickets': true,
      'lock-notes': false,
      nobody: undefined,
      other: undefined,
    });
  });
});

describe('Alertmanager routes', () => {
  // A route inherits what it does not set.
  const leaves = ({ routes = [], ...route }: Route): Route[] => [
    route,
    ...routes.flatMap((child) => leaves({ ...route, ...child })),
  ];
  const routes = leaves(config().route);

  it('keep rule evaluation plus group_wait of a page under 15 s, and wait long enough for an inhibiting alert', () => {
    const evaluation = toSeconds(groupsOf('alert-rules.yml')[0]?.interval ?? '1m');
    expect(evaluation).toBe(THRESHOLDS.durations.evaluation);
    for (const { receiver, group_wait = '30s' } of routes.filter(({ receiver }) => /page/.test(receiver))) {
      expect(evaluation + toSeconds(group_wait), receiver).toBeLessThan(15);
      expect(toSeconds(group_wait), receiver).toBeGreaterThan(evaluation);
    }
  });

  it('delay ticket and info notifications by more than the slower rule evaluation interval, so that an inhibiting alert can arrive first', () => {
    const waits = routes
      .filter(({ receiver }) => /ticket|note/.test(receiver))
      .map(({ group_wait = '30s' }) => toSeconds(group_wait));
    expect(waits).toHaveLength(5);
    expect(Math.min(...waits)).toBeGreaterThan(THRESHOLDS.durations.slowEvaluation);
  });

  it('group event alerts by resource and alert name, except losses of one incident, which share a group', () => {
    const shared = routes.filter(
      ({ receiver, group_by }) =>
        receiver.endsWith('-events') && !(group_by?.includes('resource') && group_by.includes('alertname')),
    );
    const group_by = ['cluster', 'namespace', 'store', 'after_incident', 'team'];
    expect(shared).toMatchObject([
      { receiver: 'lock-page-events', matchers: ['after_incident="true"'], group_by },
      { receiver: 'example-page-events', group_by },
    ]);
  });

  it.each([
    ['RedisLockLost', 'true', 'lock-page-events'],
    ['RedisLockLost', 'false', 'lock-ticket-events'],
    ['RedisLockFailover', 'true', 'lock-page-events'],
    ['RedisLockMassLost', 'true', 'lock-page-events'],
    ['RedisLockSplitBrain', 'true', 'lock-page-events'],
    ['RedisLockRedisDown', 'true', 'lock-page-states'],
    ['RedisLockAcquireFailing', 'true', 'lock-page-states'],
    ['RedisLockAcquireFailing', 'false', 'lock-tickets'],
    ['RedisLockReleaseNotOwned', 'false', 'lock-ticket-events'],
    ['RedisLockLastHoldNearLease', 'false', 'lock-ticket-events'],
    ['RedisLockExporterDown', 'false', 'lock-tickets'],
    ['RedisLockContentionHigh', 'false', 'lock-notes'],
    ['RedisLockRedisWasDown', 'false', 'nobody'],
  ])('send the alert %s with page=%s to the receiver %s', async (alert, page, receiver) => {
    const rule = shippedAlerts().find(({ alert: name, labels }) => name === alert && labels.page === page);
    const { severity = '', signal = '' } = rule?.labels ?? {};
    expect(await route({ alertname: alert, severity, page, signal })).toBe(receiver);
  });

  it.each([
    ['example', 'event', 'example-page-events'],
    ['example', 'state', 'example-page-states'],
    ['without-a-route', 'event', 'lock-page-events'],
  ])('send a page of the team %s with signal=%s to the receiver %s', async (team, signal, receiver) => {
    expect(
      await route({ alertname: 'RedisLockLost', severity: 'critical', page: 'true', signal, team }),
    ).toBe(receiver);
  });

  it('send an alert that is not about locks to the fallback receiver', async () => {
    expect(await route({ alertname: 'NodeDown', severity: 'critical', page: 'true' })).toBe('other');
  });
});

describe('Alertmanager inhibition rules', () => {
  const { inhibit_rules } = config();
  const alerts = shippedAlerts();
  const muted = (source: string, target: string) =>
    inhibit_rules.some((rule) => mutes(rule, labelsOf(alerts, source), labelsOf(alerts, target)));

  it.each([
    ['Overlap', 'Lost'],
    ['Overlap', 'ReleaseNotOwned'],
    ['Overlap', 'GhostHolder'],
    ['Overlap', 'AbandonedTakenOver'],
    ['Lost', 'ReleaseNotOwned'],
    ['Lost', 'GhostHolder'],
    ['MassLost', 'AbandonedTakenOver'],
    ['Failover', 'LikelyLost'],
    ['Failover', 'ReleaseNotOwned'],
    ['Overrun', 'LocksExpired'],
    ['Overrun', 'Lost'],
    ...['Lost', 'Overrun'].flatMap((source) =>
      ['HoldBeyondLease', 'LastHoldNearLease', 'ForeignExpired'].map((target) => [source, target]),
    ),
    ['Overrun', 'ReleaseNotOwned'],
    ['Lost', 'LocksExpired'],
    ['RedisDown', 'NotWatched'],
    ['RedisDown', 'NotTraced'],
    ...['NotWatched', 'NotTraced', 'RedisDown'].map((blind) => [blind, 'CannotPage']),
    ['HoldBeyondLease', 'HoldNearLease'],
    ['HoldNearLease', 'LeaseNearlyUsedUp'],
    ['HoldNearLease', 'LastHoldNearLease'],
    ['AcquireFailing', 'AcquireFailureRateHigh'],
    ['AcquireFailureRateHigh', 'ContentionHigh'],
    ['HotLockSaturated', 'HotLockSkew'],
    ['HotLockSaturated', 'AcquireFailureRateHigh'],
    ['RedisDown', 'AcquireFailing'],
    ['RedisDown', 'AcquireWaitHigh'],
    ['RedisDown', 'RenewalFailures'],
    ['RedisDown', 'SampleStale'],
    ['RedisWasDown', 'AcquireFailing'],
    ['RedisWasDown', 'AcquireFailureRateHigh'],
  ])('the alert %s mutes the alert %s', (source, target) => {
    expect(muted(source, target)).toBe(true);
  });

  it.each([
    ['Overlap', []],
    ['SplitBrain', []],
    ['Failover', []],
    ['Overrun', []],
    ['Lost', ['Overlap', 'Overrun']],
    ['FenceRegression', []],
    ['DuplicateExecution', ['Overlap']],
  ])('the list of alerts that can mute the alert %s is exactly %j', (target, sources) => {
    const names = new Set(alerts.map(({ alert }) => alert.replace('RedisLock', '')));
    expect([...names].filter((source) => source !== target && muted(source, target))).toEqual(sources);
  });

  it.each([
    ['Lost', 'Overlap'],
    ['MassLost', 'HoldBeyondLease'],
    ['LocksExpired', 'Overrun'],
    ['Lost', 'Overrun'],
    ['RedisDown', 'Lost'],
    ['RedisWasDown', 'RedisDown'],
    ['ReleaseNotOwned', 'Lost'],
    ['AcquireFailing', 'HoldNearLease'],
    ['ExporterDown', 'ExporterAbsent'],
  ])('the alert %s does not mute the alert %s', (source, target) => {
    expect(muted(source, target)).toBe(false);
  });

  it('the alert ExporterRefused mutes no other alert', () => {
    const names = alerts.map(({ alert }) => alert.replace('RedisLock', ''));
    expect(names.filter((target) => muted('ExporterRefused', target))).toEqual([]);
  });

  it('an inhibiting alert outlasts the alerts it mutes, so that they do not notify late', () => {
    expect(outlivedMutes(alerts, inhibit_rules)).toEqual([]);
  });

  it.each([
    ['Lost', 'RedisLockLost ends before RedisLockReleaseNotOwned'],
    ['MassLost', 'RedisLockMassLost ends before RedisLockAbandonedTakenOver'],
    ['RedisWasDown', 'RedisLockRedisWasDown ends before RedisLockAcquireFailureRateHigh'],
  ])(
    'the check for inhibitions that end too early fails if keep_firing_for of %s is cut to 9m',
    (name, fault) => {
      const shorter = alerts.map((rule) =>
        rule.alert === `RedisLock${name}` ? { ...rule, keep_firing_for: '9m' } : rule,
      );
      expect(outlivedMutes(shorter, inhibit_rules)).toContain(fault);
    },
  );

  it('no rule mutes an alert of another cluster, namespace or store', () => {
    for (const { equal } of config().inhibit_rules) {
      expect(equal).toEqual(expect.arrayContaining(['cluster', 'namespace', 'store']));
    }
  });
});

async function route(labels: Record<string, string>): Promise<string> {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}=${value}`);
  const { output } = await amtool(['config', 'routes', 'test', `--config.file=${FILE}`, ...pairs]);
  return output.trim();
}

async function amtool(args: readonly string[]): Promise<{ code: number | null; output: string }> {
  const child = await spawnChild(requireBinary('amtool', 'prometheus-alertmanager'), { args });
  child.endInput();
  const { code } = await child.exited;
  return { code, output: child.stdout.lines.join('\n') };
}
