import type { Plain } from './grafana-types.js';

/** Colours by what they say. As in the web UI, only trouble is red or yellow. */
export const COLOURS = {
  /** A lock was lost, or a limit is crossed. */
  bad: 'red',
  /** Work is blocked, or a limit is near. Grafana's own yellow cannot be read on white. */
  warn: '#b87d00',
  /** Not evaluated. */
  unknown: '#7b8290',
  /** Neutral colours: `plain` for a number, `line` for a line, and `otherLine` for a second line in the same graph. */
  plain: 'text',
  line: 'blue',
  otherLine: 'purple',
} as const;

export type Meaning = keyof typeof COLOURS;

/** Texts of panels that have nothing to show, by the reason. */
export const NOTHING = {
  exporter: 'No exporter is scraped',
  locks: 'No lock is seen',
  losses: 'Needs --trace or the lock client',
  calls: 'No calls seen. Needs the full trace or the lock client',
  sample: 'Redis is not sampled',
  /** For panels by resource. They are also empty when Redis is sampled successfully but has no locks. */
  keys: 'No lock seen in Redis',
  /** Says "seen", because locks that are only scanned periodically may be busy without the exporter noticing. */
  traffic: 'No traffic seen',
  renewals: 'No renewal seen',
  holds: 'No hold was measured',
  recordedCalls: 'No calls recorded. Needs the rules, and the full trace or the lock client',
  recordedHolds: 'No hold was recorded by the rules',
} as const;

/** Colour thresholds: each meaning applies from its value upwards. Values below the first step are `plain`. */
export type Steps = readonly (readonly [from: number, meaning: Meaning])[];

// Grafana's own files have null for the lowest step; the published type says number.
type Thresholds = NonNullable<Plain<import('@grafana/schema').FieldConfig>['thresholds']>;

/** Thresholds in the unit of the data, never in the unit of the display. */
export function thresholds(steps: Steps, base: Meaning = 'plain') {
  const rest = steps.map(([value, meaning]) => ({ color: COLOURS[meaning], value }));
  return {
    mode: 'absolute',
    steps: [{ color: COLOURS[base], value: null }, ...rest],
  } as unknown as Thresholds;
}

/** Words for single values, such as 1 for "up". */
export type Words = Readonly<Record<string, readonly [text: string, meaning: Meaning]>>;

/** Shows a missing value in words and in grey: without this, Grafana gives it the colour of the lowest threshold. */
export function mappings(nothing: string, words: Words = {}) {
  const options = Object.entries(words).map(
    ([value, [text, meaning]], index) => [value, { text, color: COLOURS[meaning], index }] as const,
  );
  const missing = {
    type: 'special',
    options: { match: 'null', result: { text: nothing, color: COLOURS.unknown, index: options.length } },
  } as const;
  if (options.length === 0) return [missing];
  return [{ type: 'value', options: Object.fromEntries(options) } as const, missing];
}
