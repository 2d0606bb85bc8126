// Tests of an event that joins an open page. The page must stay open for an hour after it, so that Alertmanager repeats
// it. Without such an event it must end sooner.

import type { EventKind } from '../../../exporter/model/paging-events.js';
import { AT_RESOURCE, AT_STORE, during, gauge, type Line } from './lines.js';
import { policyLine } from './policy-line.js';
import { inputSeries, testFile } from './proof-files.js';
import { atSidecar } from './sidecar-lines.js';
import { inOtherCluster } from './time-lines.js';

/** The time of the last of these events, which are given in minutes. Each is scraped in the next full minute. */
function events(kind: EventKind, ...minutes: number[]): Line {
  const last = (now: number) => minutes.findLast((minute) => minute <= now);
  const time = gauge(
    'redis_lock_last_event_timestamp_seconds',
    { ...AT_RESOURCE, kind },
    (now) => (last(now) ?? 0) * 60,
  );
  return during(time, (now) => last(now) !== undefined);
}

const CENTRAL = [gauge('redis_lock_store_info', { ...AT_STORE, mode: 'sweep' }, () => 1), policyLine({})];
const incidents = (...minutes: number[]) => [events('lost', ...minutes), events('incident', ...minutes)];
const until = (minute: number) => (line: Line) => during(line, (now) => now <= minute);
const ofOtherResource = (line: Line) => ({ ...line, labels: { ...line.labels, resource: 'order' } });

/** The input of a test, a minute in which the page is still open, and one in which it has ended. */
type Case = readonly [lines: readonly Line[], openAt: number, endedAt: number];

function file(alert: string, cases: Readonly<Record<string, Case>>): [name: string, text: string] {
  const tests = Object.entries(cases).map(([name, [lines, openAt, endedAt]]) => ({
    name,
    interval: '1m',
    input_series: inputSeries(lines),
    promql_expr_test: [openAt, endedAt].map((minute) => ({
      expr: `count(ALERTS{alertname="RedisLock${alert}", alertstate="firing", cluster="eu1", resource!="order"})`,
      eval_time: `${minute}m`,
      exp_samples: minute === openAt ? [{ labels: '{}', value: 1 }] : [],
    })),
  }));
  return [
    `RedisLock${alert}-later.yml`,
    testFile('An event that joins an open page keeps it open for an hour.', tests),
  ];
}

const FIRES = 'fires, and not before its time';
const lost = (...minutes: number[]) => [events('lost', ...minutes), ...CENTRAL];
const twice = (kind: EventKind): Record<string, Case> => ({
  [FIRES]: [
    [events(kind, 5, 15), gauge('redis_lock_resource_listed', AT_RESOURCE, () => 1), ...CENTRAL],
    75,
    78,
  ],
});

export const LATER_EVENT_FILES = [
  file('Lost', {
    ...twice('lost'),
    'fires: a loss 48 s after the first': [lost(5, 5.8), 65, 68],
    'fires: a loss just before the page would end': [lost(5, 38), 98, 101],
    'fires: a loss under a page that another has kept open': [lost(5, 15, 74), 134, 137],
    'fires: two pods without a central exporter': [
      [
        ...atSidecar(1, events('lost', 5), policyLine({})),
        ...atSidecar(2, events('lost', 6), policyLine({})),
      ],
      66,
      69,
    ],
    'fires: the pod is gone, and another has the resource': [
      [...atSidecar(1, events('lost', 5, 15)).map(until(15)), ...atSidecar(2, policyLine({}))],
      75,
      78,
    ],
    'fires: a second incident in the same half hour': [[...incidents(5, 12), ...CENTRAL], 72, 75],
    'fires: two losses after an incident': [[events('incident', 5), ...lost(5, 7, 9)], 69, 72],
    'silent: one loss': [lost(5), 38, 42],
    'silent: a burst of 24 s': [lost(5, 5.4), 38, 43],
    'silent: a loss after the page has ended': [lost(5, 45), 78, 82],
    'silent: a loss after a page has ended that another had kept open': [lost(5, 15, 80), 113, 117],
    'silent: a sidecar and the central exporter learn of one loss minutes apart': [
      [...atSidecar(1, events('lost', 5)), ...lost(9)],
      42,
      46,
    ],
    'silent: the holders notice one incident minutes apart': [[...incidents(5, 9), ...CENTRAL], 42, 46],
    'silent: an incident in the next half hour, which is a new page': [
      [...incidents(25, 35), ...CENTRAL],
      68,
      72,
    ],
    'silent: the first loss after an incident, which is a new page': [
      [events('incident', 5), ...lost(5, 15)],
      48,
      52,
    ],
    'silent: later events of another kind, resource or cluster': [
      [
        ...lost(15),
        events('duplicate', 5, 15),
        ofOtherResource(events('lost', 5, 15)),
        ...lost(5, 15).map(inOtherCluster),
      ],
      48,
      52,
    ],
    'silent: the settings of the resource are no longer known': [lost(5, 15).map(until(15)), 63, 67],
  }),
  file('Failover', {
    [FIRES]: [[events('failover', 5, 15), ...CENTRAL], 75, 78],
    'silent: the holders notice one failover minutes apart': [[events('failover', 5, 9), ...CENTRAL], 42, 46],
  }),
  file('Overrun', twice('overrun')),
  file('Overlap', twice('overlap')),
  file('SplitBrain', twice('split_brain')),
  file('FenceRegression', twice('fence_regression')),
  file('DuplicateExecution', {
    ...twice('duplicate'),
    'fires: while a page for overlaps awaits its repeat': [
      [events('overlap', 5, 10), events('duplicate', 35), ...CENTRAL],
      35,
      72,
    ],
  }),
];
