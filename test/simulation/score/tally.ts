export const NUMBER_NAMES = [
  'failure rate',
  'hold P99 / lease',
  'unlock returned 0',
  'renewals a minute',
] as const;
export type NumberName = (typeof NUMBER_NAMES)[number];

/** The counts behind the score. Those of several worlds add up. */
export type Count =
  | 'scenarios'
  | 'incidents that struck no hold'
  | 'simulated ms'
  | 'false pages'
  | 'needless tickets'
  | 'alerts behind a proxy'
  | 'false "No loss seen"'
  | 'excused Safe'
  | 'false Yes'
  | 'data taken for locks'
  | 'healthy verdicts'
  | 'healthy verdicts not Safe'
  | 'losses with a ticket'
  | `${'losses' | 'hangs'}${'' | ' reported' | ' missed' | ' unjudged' | ` apart: ${string}`}`
  | `${NumberName}: ${'due ms' | 'absent ms' | 'compared' | 'wrong' | 'sum of errors'}`
  | 'commands'
  | 'MONITOR CPU ms';

export type Tally = Partial<Record<Count, number>>;

/** One way in which the exporter has failed a scenario. */
export interface Failure {
  readonly world: string;
  /** `store` for an alert that names no application's resource. */
  readonly scenario: string;
  /** The same in every run that fails this way, as in `known-failures.txt`. */
  readonly check: string;
  /** What happened, with times. */
  readonly story: readonly string[];
}

export interface Score {
  readonly tally: Tally;
  readonly failures: readonly Failure[];
}

export function add(tally: Tally, count: Count, amount = 1): void {
  tally[count] = (tally[count] ?? 0) + amount;
}

export function sumOf(scores: readonly Score[]): Score {
  const tally: Tally = {};
  for (const [count, amount] of scores.flatMap((score) => Object.entries(score.tally)))
    add(tally, count as Count, amount);
  return { tally, failures: scores.flatMap(({ failures }) => failures) };
}

export function idOf({ world, scenario, check }: Failure): string {
  return `${world} | ${scenario} | ${check}`;
}
