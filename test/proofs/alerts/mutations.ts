import { alertRecordingRules, alertRules, alertSpecs } from '../../../alerts/source/alert-rules.js';
import { unlessExplained } from '../../../alerts/source/explained.js';
import { ownerRules, withOwner } from '../../../alerts/source/policy.js';
import {
  type AlertRule,
  DEFAULT_OPTIONS,
  type RecordingRule,
  type Rule,
  readBy,
} from '../../../alerts/source/rule.js';
import { THRESHOLDS, type Thresholds } from '../../../alerts/source/thresholds.js';
import { parsePromql } from '../../support/promql.js';

/** The rules with one thing changed that some test must notice. */
export interface Mutant {
  readonly name: string;
  /** The alert whose tests must fail. */
  readonly alert: string;
  readonly rules: readonly Rule[];
  /** For a resource that does not page, for one that does, or either. */
  readonly page: 'true' | 'false' | 'either';
  /** Which of its tests are enough to look at: what fires when, those with failed scrapes, or the silent ones as well. */
  readonly look: 'firing' | 'all' | 'gaps';
}

/** Numbers where a fifth more or less lies within the same bucket, the same minute of a test, or between two counts. */
const OTHER_FACTORS: Readonly<Record<string, readonly [number, number]>> = {
  acquireWaitSeconds: [0.5, 2],
  renewalsPerHold: [0.5, 2.1],
  expiredLocks: [0.7, 1.3],
};

/** Less and more. */
const FACTORS = { durations: [0.5, 2], limits: [0.83, 1.2], floors: [0.9, 1.1] } as const;

const WITHIN_A_MINUTE = 'the tests evaluate once a minute, so every shorter wait ends at the same evaluation';

const EXPLAINED_TOO = 'the page explains the ticket as well, except in a ruler that stores ALERTS late';

/** Changes that no test can tell, each for a reason. */
const UNTOLD: Readonly<Record<string, string>> = {
  'redisDownFor less': 'a minute less is what the windows of Prometheus 3 make of it as well',
  'locksExpiredFor less': WITHIN_A_MINUTE,
  'troubleFor less': WITHIN_A_MINUTE,
  'evaluation less': WITHIN_A_MINUTE,
  'evaluation more': WITHIN_A_MINUTE,
  'RedisLockFailover: no and resource:redis_lock_owner:info{page="false"}': EXPLAINED_TOO,
  'RedisLockFailover: no page="false"': EXPLAINED_TOO,
  'resource:redis_lock_reported:group: by without cluster': 'it is joined only by store and resource',
  'policyWindow more': 'a policy that outlives its exporter for longer changes nothing that fires',
};

/** Each threshold a little lower and a little higher; a test of any alert that it touches must notice. */
export function thresholdMutants(shipped: readonly AlertRule[]): Mutant[] {
  const groups = ['durations', 'limits', 'floors'] as const;
  return groups.flatMap((group) =>
    Object.entries<number>(THRESHOLDS[group]).flatMap(([name, value]) =>
      variants(group, name, value).flatMap(([word, changed]) => {
        const thresholds = {
          ...THRESHOLDS,
          [group]: { ...THRESHOLDS[group], [name]: changed },
        } as Thresholds;
        return `${name} ${word}` in UNTOLD ? [] : changedAlerts(shipped, thresholds, `${name} ${word}`);
      }),
    ),
  );
}

function variants(group: keyof Thresholds, name: string, value: number): [string, number][] {
  if (name === 'bridge') return [['less', 1]];
  const [less, more] = OTHER_FACTORS[name] ?? FACTORS[group];
  const whole = group === 'durations' ? value : Math.round(value);
  // A count changes by one at least: 4 holders for 5, not 4.5.
  const isCount = whole === value && group !== 'durations';
  return [
    ['less', isCount ? Math.min(value - 1, Math.round(value * less)) : value * less],
    ['more', isCount ? Math.max(value + 1, Math.round(value * more)) : value * more],
  ];
}

/** The same mutant once for each alert whose rules the changed threshold touches. */
function changedAlerts(shipped: readonly AlertRule[], thresholds: Thresholds, name: string): Mutant[] {
  const rules = alertRules(thresholds, DEFAULT_OPTIONS);
  // Texts name durations; a test of texts would notice any change of them, and prove nothing.
  const mixed = rules.map((rule, n) => ({ ...rule, annotations: shipped[n]?.annotations ?? {} }));
  const touched = mixed.filter((rule, n) => JSON.stringify(rule) !== JSON.stringify(shipped[n]));
  // A policy's window shows where there is a policy; anything else in the rule that pages.
  const page = name.startsWith('policyWindow') ? 'either' : 'true';
  const memory = alertRecordingRules(thresholds, DEFAULT_OPTIONS);
  const recorded = MEMORY.filter((rule, n) => rule.expr !== memory[n]?.expr);
  const alerts = new Set([
    ...touched.map(({ alert }) => alert),
    ...recorded.flatMap((rule) => readersOf(rule, shipped)),
  ]);
  return [...alerts].map((alert) => {
    const rules = [...memory, ...rulesOf(mixed, alert)];
    return { name, alert, rules, page, look: lookFor(name) };
  });
}

const SPECS = alertSpecs(THRESHOLDS, DEFAULT_OPTIONS);
export const MEMORY = alertRecordingRules(THRESHOLDS, DEFAULT_OPTIONS);

/** The alerts that read a recording rule, those that name it themselves first. */
function readersOf(rule: RecordingRule, shipped: readonly AlertRule[]): string[] {
  const direct = shipped.filter(({ expr }) => expr.includes(rule.record));
  const all = shipped.filter(({ alert }) =>
    rulesOf(shipped, alert).some(({ expr }) => readBy([expr], MEMORY).includes(rule)),
  );
  return [...new Set([...direct, ...all].map(({ alert }) => alert))];
}

/** A bridge shows across a failed scrape, a wait in what fires when; a window or limit may show in any case. */
function lookFor(name: string): Mutant['look'] {
  // Only a hold that ends early shows this wait, because the proof's failed scrape must come before the onset.
  if (name === 'hangFor less') return 'all';
  if (name === 'bridge less') return 'gaps';
  return /(For|Keep) /.test(name) ? 'firing' : 'all';
}

/** Each rule without a part of it: `for`, an annotation, a floor, an exemption, a matcher, a label of an aggregation. */
export function partMutants(shipped: readonly AlertRule[]): Mutant[] {
  // The owners have tests of their own, in hosted.test.ts.
  const figures = MEMORY.filter(
    (rule) => !ownerRules(THRESHOLDS).some(({ record }) => record === rule.record),
  );
  return [...alertPartMutants(shipped), ...figures.flatMap((rule) => memoryPartMutants(rule, shipped))];
}

function memoryPartMutants(rule: RecordingRule, shipped: readonly AlertRule[]): Mutant[] {
  const parts = expressionsWithoutPart(rule.expr).filter(([part]) => !(`${rule.record}: ${part}` in UNTOLD));
  return parts.flatMap(([part, expr]) =>
    readersOf(rule, shipped).map(
      (alert): Mutant => ({
        name: `${rule.record}: ${part}`,
        alert,
        page: 'either',
        rules: [...MEMORY.map((one) => (one === rule ? { ...rule, expr } : one)), ...rulesOf(shipped, alert)],
        look: 'all',
      }),
    ),
  );
}

function alertPartMutants(shipped: readonly AlertRule[]): Mutant[] {
  return shipped.flatMap((rule, index) =>
    partsRemoved(rule)
      .filter(([part]) => !(`${rule.alert}: ${part}` in UNTOLD))
      .map(([part, changed, look]) => ({
        name: `${rule.alert} (${shipped.filter(({ alert }) => alert === rule.alert).indexOf(rule)}): ${part}`,
        alert: rule.alert,
        page: pageFor(rule, part),
        rules: [
          ...MEMORY,
          ...rulesOf(
            shipped.map((other, n) => (n === index ? changed : other)),
            rule.alert,
          ),
        ],
        look,
      })),
  );
}

/** What a policy decides shows where there is one and where there is none. */
function pageFor({ labels }: AlertRule, part: string): Mutant['page'] {
  if (labels.severity !== 'critical' || /no_page|page=|expiry=|source=/.test(part)) return 'either';
  return labels.page === 'false' ? 'false' : 'true';
}

type Removed = [part: string, rule: AlertRule, look: Mutant['look']];

function partsRemoved(rule: AlertRule): Removed[] {
  const { for: wait, keep_firing_for: keep, ...rest } = rule;
  return [
    ...(wait === undefined ? [] : [['no for', rest, 'firing'] satisfies Removed]),
    ...(keep === undefined
      ? []
      : [['no keep_firing_for', { ...rest, ...(wait ? { for: wait } : {}) }, 'firing'] satisfies Removed]),
    // promtool compares texts and labels exactly: one of each tells that the test has them.
    ['no description', { ...rule, annotations: without(rule.annotations, 'description') }, 'firing'],
    ['no severity', { ...rule, labels: without(rule.labels, 'severity') }, 'firing'],
    ...expressionsWithoutPart(rule.expr).map(
      ([part, expr, look]): Removed => [part, { ...rule, expr }, look],
    ),
  ];
}

function expressionsWithoutPart(expr: string): [string, string, Mutant['look']][] {
  const tree = parsePromql(expr);
  const operands = tree
    .binaries()
    .filter(({ op }) => op === 'and' || op === 'unless')
    .map(({ op, right }): [string, string, Mutant['look']] => [
      `no ${op} ${right.slice(0, 60)}`,
      expr.replace(new RegExp(`\\n\\s*${op}\\s+((on|ignoring) \\([^)]*\\)\\s+)?${escapeRegex(right)}`), ''),
      'all',
    ]);
  const matchers = tree
    .selectors()
    .flatMap((selector) => selector.matchers)
    .map(({ label, op, value }) => `${label}${op}"${value}"`);
  // Exact labels notice each of them alike, and a lint those of every rule: one stands for all.
  const alike = ['namespace', 'job', 'store', 'le'];
  const labels = new Set(tree.aggregations().flatMap(({ by = [] }) => by));
  for (const label of alike) labels.delete(label);
  return [
    ...operands,
    ...[...new Set(matchers)].map((text): [string, string, Mutant['look']] => [
      `no ${text}`,
      expr.replaceAll(text, ''),
      'all',
    ]),
    ...[...labels].map((label): [string, string, Mutant['look']] => [
      `by without ${label}`,
      withoutLabel(expr, label),
      ['mode', 'instance'].includes(label) ? 'all' : 'firing',
    ]),
  ].filter(([, changed]) => changed !== expr);
}

/** Aggregations that lose a label; matching goes on by the labels that are left. */
function withoutLabel(expr: string, label: string): string {
  return expr.replaceAll(/\b(by|on) \(([^)]*)\)/g, (_, word: string, labels: string) => {
    const kept = labels.split(', ').filter((name) => name !== label);
    return `${word} (${kept.join(', ')})`;
  });
}

/** The rules of one alert, with their explanations and their owner. */
export function rulesOf(rules: readonly AlertRule[], alert: string): AlertRule[] {
  return SPECS.flatMap((spec, n) => {
    const rule = rules[n];
    if (rule?.alert !== alert) return [];
    const condition = unlessExplained({ ...spec, expr: rule.expr }, THRESHOLDS);
    return [{ ...rule, expr: withOwner(condition, spec, THRESHOLDS) }];
  });
}

function without(record: Readonly<Record<string, string>>, name: string): Record<string, string> {
  const { [name]: _, ...rest } = record;
  return rest;
}

function escapeRegex(text: string): string {
  return text.replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&');
}
