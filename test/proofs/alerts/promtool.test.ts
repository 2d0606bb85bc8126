// Runs again with other versions of promtool.
import { describe, expect, it } from 'vitest';
import { ruleFiles, starterFile } from '../../../alerts/source/files.js';
import { DEFAULT_OPTIONS } from '../../../alerts/source/rule.js';
import { scaleDurations, THRESHOLDS } from '../../../alerts/source/thresholds.js';
import { promtool } from '../../support/promtool.js';
import { RULE_TESTS } from '../../unit/alerts/rule-tests.js';
import { ALERTS, alertOfTest, alertsOf, readAlertsFile, shippedMemory } from '../../unit/alerts/shipped.js';
import { failedCases, type PromtoolCase } from './promtool-batch.js';

const RULE_FILES = ['alert-rules.yml', 'recording-rules.yml', 'recording-rules-daily.yml'];

describe('the shipped Prometheus rule files', () => {
  it.each(RULE_FILES)('%s is what the generator writes', (name) => {
    expect(readAlertsFile(name)).toBe(ruleFiles().get(name));
  });

  it('starter-rules.yml is up to date, and has 27 alerts that are identical to those in alert-rules.yml', () => {
    expect(readAlertsFile('starter-rules.yml')).toBe(starterFile());
    const rules = alertsOf('starter-rules.yml');
    const names = new Set(rules.map(({ alert }) => alert));
    expect(names.size).toBe(27);
    expect(rules).toEqual(alertsOf('alert-rules.yml').filter(({ alert }) => names.has(alert)));
  });

  it('promtool accepts the rules', async () => {
    const { ok, output } = await promtool([
      'check',
      'rules',
      ...[...RULE_FILES, 'starter-rules.yml'].map((name) => `${ALERTS}/${name}`),
    ]);
    expect(output).not.toContain('FAILED');
    expect(ok).toBe(true);
  });
});

describe('promtool test rules', () => {
  const tests = [...RULE_TESTS];
  const alerts = alertsOf('alert-rules.yml');
  const memory = shippedMemory();

  /** An alert's tests see its own rules only: the others can't change its outcome, but cost time at every step. */
  const toCase = ([name, test]: [string, string]): PromtoolCase => {
    const alert = alertOfTest(name);
    const rules = alerts.filter((rule) => alert === undefined || rule.alert === alert);
    return { name, rules: [...memory, ...rules], test };
  };

  it('passes each alert’s own tests of labels, texts, thresholds, delays, gaps and restarts', async () => {
    const cases = tests.filter(([name]) => alertOfTest(name) !== undefined).map(toCase);
    expect(cases.length).toBeGreaterThan(40);
    expect(await failedCases(cases)).toEqual([]);
  });

  it('passes the near-miss and real-world scenarios with all alerts loaded', async () => {
    const cases = tests.filter(([name]) => alertOfTest(name) === undefined).map(toCase);
    expect(cases.length).toBeGreaterThan(10);
    expect(await failedCases(cases)).toEqual([]);
  });
});

describe('alert rules sped up for live tests', () => {
  it('have their durations divided by the speed factor, and unchanged thresholds', () => {
    const fast = ruleFiles(scaleDurations(THRESHOLDS, 10), DEFAULT_OPTIONS).get('alert-rules.yml') ?? '';
    expect(fast).toContain('increase(redis_lock_overlaps_total[90s]) > 0');
    expect(fast).toContain('[90s]) > time() - 90\n');
    expect(fast).toContain('keep_firing_for: 90s');
    expect(fast).toContain('[12s]');
    expect(fast).toContain('> 1.001');
    expect(fast).not.toMatch(/\[15m\]|for: 5m/);
  });
});
