// Runs again with other versions of promtool.
import { expect, it } from 'vitest';
import { alertSpecs } from '../../../alerts/source/alert-rules.js';
import { explanationOf, explanations } from '../../../alerts/source/explained.js';
import { AT_RESOURCE, during, gauge, type Line, ONSET } from '../../../alerts/source/proofs/lines.js';
import { inputSeries, testFile } from '../../../alerts/source/proofs/proof-files.js';
import { PROOFS } from '../../../alerts/source/proofs/proofs.js';
import { DEFAULT_OPTIONS } from '../../../alerts/source/rule.js';
import { THRESHOLDS } from '../../../alerts/source/thresholds.js';
import { alertsOf, shippedMemory } from '../../unit/alerts/shipped.js';
import { failedCases } from './promtool-batch.js';

const SPECS = alertSpecs(THRESHOLDS, DEFAULT_OPTIONS);
const TABLE = explanations(THRESHOLDS);
const scopesOf = (name: string) => SPECS.filter((spec) => spec.name === name).map(({ scope }) => scope);

it('the table names only alerts of the right scope, and has no row that fits no alert', () => {
  for (const { resource = [], store = [] } of TABLE) {
    for (const name of resource) expect(scopesOf(name), name).toContain('resource');
    for (const name of store.flatMap(({ names }) => names)) expect(scopesOf(name), name).toContain('store');
  }
  const used = new Set(SPECS.map((spec) => JSON.stringify(explanationOf(spec, THRESHOLDS))));
  expect(TABLE.filter((row) => !used.has(JSON.stringify(row)))).toEqual([]);
});

it('no alert about a store explains the page for a loss', () => {
  const pages = SPECS.filter(({ severity, signal }) => severity === 'critical' && signal === 'event');
  expect(pages.filter((spec) => explanationOf(spec, THRESHOLDS)?.store)).toEqual([]);
});

it('an alert does not open while its source fires, opens beside another’s source, and stays open if it lasts', async () => {
  const cases = SPECS.flatMap((spec) => {
    const { resource, store = [], isBrief } = explanationOf(spec, THRESHOLDS) ?? {};
    if (!resource && store.length === 0) return [];
    const own = Object.entries({ severity: spec.severity, signal: spec.signal, ...spec.labels });
    const proof = PROOFS.find(
      ({ alert, labels }) => alert === spec.name && own.every(([name, value]) => labels[name] === value),
    );
    if (!proof) throw new Error(`${spec.name} has no proof`);
    const { instance: _, resource: stock, ...atStore } = AT_RESOURCE;
    const source = (name: string, labels: object, from: number) => {
      const firing = { alertname: `RedisLock${name}`, alertstate: 'firing', page: 'true', signal: 'state' };
      return during(
        gauge('ALERTS', { ...atStore, ...firing, ...labels, source: 'given' }, () => 1),
        (now) => now >= from,
      );
    };
    const sources = [
      ...(resource
        ? [{ name: resource.at(-1) ?? '', same: { resource: stock }, other: { resource: 'order' } }]
        : []),
      ...store
        .filter(({ during, among }) => !during && !among)
        .map(({ names }) => ({ name: names.at(-1) ?? '', same: {}, other: { store: 'cache' } })),
    ];
    const selector = own.map(([name, value]) => `${name}="${value}"`).join(',');
    const test = (name: string, line: Line, minute: number, fires: boolean) => ({
      name,
      interval: '1m',
      input_series: inputSeries([...proof.lines, line]),
      promql_expr_test: [
        {
          expr: `group(ALERTS{alertname="RedisLock${spec.name}",alertstate="firing",source="",${selector}})`,
          eval_time: `${minute}m`,
          exp_samples: fires ? [{ labels: '{}', value: 1 }] : [],
        },
      ],
    });
    const { firesAt } = proof;
    const tests = sources.flatMap(({ name, same, other }) => [
      test(`explained by ${name}`, source(name, same, ONSET - 5), firesAt, false),
      test(`${name} is about something else`, source(name, other, ONSET - 5), firesAt, true),
      test(`${name} comes later`, source(name, same, firesAt + 1), firesAt + 1, !isBrief),
    ]);
    const rules = alertsOf('alert-rules.yml').filter(({ alert }) => alert === `RedisLock${spec.name}`);
    return [{ name: spec.name, rules: [...shippedMemory(), ...rules], test: testFile(spec.name, tests) }];
  });
  expect(cases.length).toBeGreaterThan(25);
  expect(await failedCases(cases)).toEqual([]);
});
