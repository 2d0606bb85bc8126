import { expect, it } from 'vitest';
import { alertSpecs, isStarter } from '../../../alerts/source/alert-rules.js';
import { type AlertSpec, DEFAULT_OPTIONS, type Need } from '../../../alerts/source/rule.js';
import { THRESHOLDS } from '../../../alerts/source/thresholds.js';
import { CATALOGUE } from '../../../exporter/metrics/catalogue/catalogue.js';
import { readAlertsFile } from './shipped.js';

const HEADINGS: Readonly<Record<Need, string>> = {
  exporter: 'Any exporter',
  sweep: 'Scans',
  watch: 'Change notifications',
  trace: 'The trace or our client',
  trace_always: 'The trace all the time, or our client',
  client: 'Our client',
};
const REACH = { critical: '**yes**', warning: 'ticket', info: 'note' };
/** These page only by a policy that no discovered lock has. */
const PAGES_BY_POLICY = ['WithoutExpiry', 'LocksExpired'];
const reachOf = ({ name, severity }: AlertSpec) =>
  severity === 'critical' && PAGES_BY_POLICY.includes(name)
    ? 'ticket, unless the policy asks for a page'
    : REACH[severity];
const rank = ({ severity }: AlertSpec) => Object.keys(REACH).indexOf(severity);
/** The worst variant of each alert, the worst alerts first. */
const specs = alertSpecs(THRESHOLDS, DEFAULT_OPTIONS)
  .toSorted((a, b) => rank(a) - rank(b))
  .filter((spec, at, all) => all.findIndex(({ name }) => name === spec.name) === at);

const index = readAlertsFile('README.md');

function rowsOf(text: string) {
  return [...text.matchAll(/^\| \[(\w+)\]\(runbooks\/\1\.md\)( †)? \| (.+) \| (.+) \| (.+) \|$/gm)].map(
    ([, alert = '', mark, meaning, pages, step = '']) => ({ alert, mark, meaning, pages, step }),
  );
}

it.each(Object.entries(HEADINGS))(
  'alerts/README.md lists the alerts that need the data source "%s" in their section, most severe first',
  (need, heading) => {
    const section = index.split(/^## /m).find((text) => text.startsWith(`${heading}\n`)) ?? '';
    expect(rowsOf(section).map(({ alert, meaning, pages }) => [alert, meaning, pages])).toEqual(
      specs
        .filter(({ needs }) => needs === need)
        .map((spec) => [`RedisLock${spec.name}`, spec.summary, reachOf(spec)]),
    );
  },
);

it('alerts/README.md marks exactly the alerts that are not in the starter rules', () => {
  const starters = new Set(
    alertSpecs(THRESHOLDS, DEFAULT_OPTIONS)
      .filter(isStarter)
      .map(({ name }) => `RedisLock${name}`),
  );
  expect(new Set(rowsOf(index).flatMap(({ alert, mark }) => (mark ? [] : alert)))).toEqual(starters);
});

it('no alert that is documented to work with any lock library depends on a metric that only our lock client provides', () => {
  const ofClient = CATALOGUE.filter(({ sources }) => sources.join() === 'client');
  // An alternative only adds cases for our client.
  const required = (expr: string) => expr.replace(/^ *or .*$/gm, '');
  const misplaced = specs.filter(
    ({ needs, expr, reads = [] }) =>
      needs !== 'client' &&
      ofClient.some(({ name }) => [{ expr }, ...reads].some((rule) => required(rule.expr).includes(name))),
  );
  expect(misplaced.map(({ name }) => name)).toEqual([]);
});

it.each(rowsOf(index))(
  'the commands that alerts/README.md gives as the first step for $alert are in its runbook’s first section',
  ({ alert, step }) => {
    const [, first = ''] = readAlertsFile(`runbooks/${alert}.md`).split(/^## /m);
    for (const [, command = ''] of step.matchAll(/`([^`]+)`/g)) expect(first).toContain(command);
  },
);

/** These tickets can open after their rush has ended, when only Prometheus still knows of it. */
const AFTER_A_RUSH = ['HotLockSaturated', 'AcquireFailureRateHigh', 'AcquireWaitHigh'];
/** These can outlast the pod that knew the slow hold. */
const AFTER_A_RUN = ['LastHoldNearLease', 'HoldNearLease'];
const firstCommandOf = (name: string) =>
  /```sh\n(.*)/.exec(readAlertsFile(`runbooks/RedisLock${name}.md`))?.[1];

it.each(
  specs.filter(
    ({ scope, name }) => scope === 'resource' && ![...AFTER_A_RUSH, ...AFTER_A_RUN].includes(name),
  ),
)('the runbook of $name begins with the findings or locks command for the resource', ({ name }) => {
  expect(firstCommandOf(name)).toMatch(/^redis-lock-exporter (findings|locks) --resource stock/);
});

it.each([...AFTER_A_RUSH, ...AFTER_A_RUN])('the runbook of %s begins with a report on the past', (name) => {
  expect(firstCommandOf(name)).toMatch(/^redis-lock-exporter report --prometheus \S+ .*--resource stock/);
});

it('the threshold example in alerts/README.md matches the shipped alert rule', () => {
  const [, example = 'none'] = /```text\n(.*?)```/s.exec(index) ?? [];
  expect(readAlertsFile('starter-rules.yml')).toContain(example.replace(/^(?=.)/gm, '  '));
});
