// Tests of an event that joins an open page. The page must stay open for an hour after it, so that Alertmanager repeats
// it. Without such an event it must end sooner.

import { JOINED_MS } from '../../../exporter/model/paging.js';
import type { EventKind } from '../../../exporter/model/paging-events.js';
import { JOINED, LAST_EVENT } from '../recent-events.js';
import { AT_RESOURCE, AT_STORE, during, gauge, type Line } from './lines.js';
import { policyLine } from './policy-line.js';
import { inputSeries, testFile } from './proof-files.js';
import { inOtherCluster } from './time-lines.js';

/** The time of the last of these events, which are given in minutes. */
function events(kind: EventKind, ...minutes: number[]): Line {
  const last = (now: number) => minutes.findLast((minute) => minute <= now);
  const time = gauge(LAST_EVENT, { ...AT_RESOURCE, kind }, (now) => (last(now) ?? 0) * 60);
  return during(time, (now) => last(now) !== undefined);
}

/** The exporter's series for an event in minute 5, and for one that joins its page in minute 15. */
function twice(kind: EventKind): Line[] {
  const joined = gauge(JOINED, { ...AT_RESOURCE, kind }, () => 15 * 60);
  return [events(kind, 5, 15), during(joined, (now) => now >= 15 && now < 15 + JOINED_MS / 60_000)];
}

const CENTRAL = [
  gauge('redis_lock_store_info', { ...AT_STORE, mode: 'sweep' }, () => 1),
  gauge('redis_lock_resource_listed', AT_RESOURCE, () => 1),
  policyLine({}),
];
const ofOtherResource = (line: Line) => ({ ...line, labels: { ...line.labels, resource: 'order' } });

/** The input of a test, a minute in which the page is still open, and one in which it has ended. */
type Case = readonly [lines: readonly Line[], openAt: number, endedAt: number];

function file(alert: string, cases: Readonly<Record<string, Case>>): [name: string, text: string] {
  const tests = Object.entries(cases).map(([name, [lines, openAt, endedAt]]) => ({
    name,
    interval: '1m',
    input_series: inputSeries([...lines, ...CENTRAL]),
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

const staysOpen = (kind: EventKind): Record<string, Case> => ({
  'fires, and not before its time': [twice(kind), 75, 78],
});

export const LATER_EVENT_FILES = [
  file('Lost', {
    ...staysOpen('lost'),
    'fires: a second incident in the same half hour': [[...twice('lost'), events('incident', 5, 15)], 75, 78],
    'silent: a second incident does not also page as an ordinary loss': [
      [...twice('lost'), events('incident', 5, 15)],
      50,
      78,
    ],
    'silent: one loss': [[events('lost', 5)], 38, 42],
    'silent: later events of another kind, resource or cluster': [
      [
        events('lost', 15),
        ...twice('duplicate'),
        ...twice('lost').map(ofOtherResource),
        ...twice('lost').map(inOtherCluster),
      ],
      48,
      52,
    ],
  }),
  file('Failover', staysOpen('failover')),
  file('Overrun', staysOpen('overrun')),
  file('Overlap', staysOpen('overlap')),
  file('SplitBrain', staysOpen('split_brain')),
  file('FenceRegression', staysOpen('fence_regression')),
  file('DuplicateExecution', {
    ...staysOpen('duplicate'),
    'fires: while a page for overlaps awaits its repeat': [
      [...twice('overlap'), events('duplicate', 40)],
      40,
      77,
    ],
  }),
];
