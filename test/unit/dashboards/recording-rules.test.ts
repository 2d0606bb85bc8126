import { expect, it } from 'vitest';
import { recordsIn } from '../../../alerts/source/rule.js';
import { HOT_RECORDED_RULE, HOT_RULES, SIDECAR_RULES } from '../../../exporter/model/report-series.js';
import { listQueries } from '../../support/panel-queries.js';
import { alertsOf, readAlertsFolder, recordingsOf, shippedRecordings } from '../alerts/shipped.js';

const OF_REPORT = [HOT_RECORDED_RULE, ...Object.values(HOT_RULES), ...Object.values(SIDECAR_RULES)];
const PANELS = listQueries().map(({ expr }) => expr);
const RUNBOOKS = [...readAlertsFolder('runbooks').values()].flatMap(
  (text) => text.match(/```promql.*?```/gs) ?? [],
);

it.each([
  ['starter-rules.yml', recordingsOf('starter-rules.yml')],
  ['alert-rules.yml', shippedRecordings()],
])('an alert of %s, a panel, a runbook’s query or `report` reads every recording rule', (file, rules) => {
  const alerts = alertsOf(file).flatMap(({ expr, annotations }) => [expr, ...Object.values(annotations)]);
  const read = new Set([...alerts, ...PANELS, ...RUNBOOKS, ...OF_REPORT].flatMap(recordsIn));
  // The loop also visits the names that it adds.
  for (const name of read)
    for (const { record, expr } of rules)
      if (record === name) for (const input of recordsIn(expr)) read.add(input);
  expect(rules.map(({ record }) => record).filter((name) => !read.has(name))).toEqual([]);
});

it('the default rules record every series that the status, the panels and `report` read', () => {
  const rules = recordingsOf('starter-rules.yml');
  const read = [...rules.map(({ expr }) => expr), ...PANELS, ...OF_REPORT].flatMap(recordsIn);
  expect(read.filter((name) => !rules.some(({ record }) => record === name))).toEqual([]);
});
