import { describe, expect, it } from 'vitest';
import { parsePromql } from '../../support/promql.js';
import type { KnownFamily } from '../../unit/alerts/known-families.js';
import { LINTS } from '../../unit/alerts/lints/all.js';
import { type Pack, withRecorded } from '../../unit/alerts/lints/lint.js';
import { WITH_FIRST_LOSS } from '../../unit/alerts/lints/seeded-words.js';
import { RULE_TESTS } from '../../unit/alerts/rule-tests.js';
import { alertOfTest, shippedAlerts } from '../../unit/alerts/shipped.js';
import { shippedPack } from '../../unit/alerts/shipped-pack.js';
import { findKillers, survivors } from './mutant-search.js';
import { MEMORY, partMutants, rulesOf, thresholdMutants } from './mutations.js';
import { failedCases } from './promtool-batch.js';

describe('mutation testing of the alert rules', () => {
  it('every changed threshold fails a rule test', async () => {
    const mutants = thresholdMutants(shippedAlerts());
    expect(mutants.length).toBeGreaterThan(100);
    expect(await survivors(mutants, 'thresholds')).toEqual([]);
  });

  it('every removed part of a rule fails a rule test', async () => {
    const mutants = partMutants(shippedAlerts());
    expect(mutants.length).toBeGreaterThan(250);
    expect(await survivors(mutants, 'parts')).toEqual([]);
  });

  it('the pages pass their tests while nothing is changed', async () => {
    const cases = [...RULE_TESTS].flatMap(([name, test]) => {
      const alert = alertOfTest(name);
      return alert && /^RedisLock(Overrun|Overlap|WithoutExpiry)$/.test(alert)
        ? [{ name, test, rules: [...MEMORY, ...rulesOf(shippedAlerts(), alert)] }]
        : [];
    });
    expect(await failedCases(cases)).toEqual([]);
  });

  it('finds which test kills a mutant even when the saved list of killing tests is stale', async () => {
    const alert = 'RedisLockOrphanKeys';
    const own = shippedAlerts().filter((rule) => rule.alert === alert);
    const rules = [...MEMORY, ...own];
    const intact = { name: 'intact', alert, rules, page: 'either', look: 'all' } as const;
    const hasty = {
      ...intact,
      name: 'hasty',
      rules: [...MEMORY, ...own.map((rule) => ({ ...rule, for: '0s' }))],
    };
    const firing = `${alert}.yml: fires, and not before its time`;
    const stale = { intact: firing, hasty: `${alert}.yml: a test that was removed` };
    expect(await findKillers([intact, hasty], stale)).toEqual(new Map([['hasty', firing]]));
  });
});

describe('mutation testing of the alert lints', () => {
  const pack = shippedPack();
  const lints = LINTS.filter(({ name }) => ['runbooks', 'seeded-words'].includes(name));
  const unnoticed = (mutants: readonly [string, Pack][]) =>
    mutants
      .filter(([, mutant]) => lints.every(({ check }) => check(mutant).length === 0))
      .map(([name]) => name);

  it('deleting any runbook fails a lint', () => {
    const mutants = [...pack.runbooks.keys()].map((page): [string, Pack] => {
      const runbooks = new Map([...pack.runbooks].filter(([name]) => name !== page));
      return [page, { ...pack, runbooks }];
    });
    expect(mutants.length).toBeGreaterThan(30);
    expect(unnoticed(mutants)).toEqual([]);
  });

  it('deleting the initial zero series of a counter that an event alert reads fails a lint', () => {
    const events = pack.alerts.filter(({ labels }) => labels.signal === 'event');
    const selectors = events
      .flatMap(({ expr }) => withRecorded(expr, pack))
      .flatMap((expr) => parsePromql(expr).selectors());
    const mutants = pack.families.flatMap((family) => {
      const asked = selectors.filter(({ name }) => name === family.name).flatMap(({ matchers }) => matchers);
      if (family.type !== 'counter' || !selectors.some(({ name }) => name === family.name)) return [];
      const words = asked
        .filter(({ op }) => op === '=')
        .map(({ value }) => value)
        .filter((word) => !WITH_FIRST_LOSS.includes(word));
      const seeds = [
        ['no seeds', []],
        ...words.map((word) => [`no ${word}`, family.seeds.filter((seed) => !seed.includes(word))]),
      ] as [string, KnownFamily['seeds']][];
      return family.seeds.length === 0
        ? []
        : seeds.map(([name, left]): [string, Pack] => [
            `${family.name}: ${name}`,
            {
              ...pack,
              families: pack.families.map((one) => (one === family ? { ...one, seeds: left } : one)),
            },
          ]);
    });
    expect(mutants.length).toBeGreaterThan(4);
    expect(unnoticed(mutants)).toEqual([]);
  });
});
