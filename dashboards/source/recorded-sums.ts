// Queries on the recording rules. The rules have already summed over all pods, so these queries cost the same for any
// number of pods, and the dashboard's variable `Instance` does not affect them.

/** Subquery step of {@link total}. A fixed step makes the sum independent of how often the rules are evaluated. */
export const TOTAL_STEP_S = 30;

/** The least step of a graph with {@link perPoint}. Prometheus evaluates rules once a minute by default. */
export const RULE_STEP = '1m';

/** One point of a graph, from all samples since the point before, so that a long time range skips none. */
export function perPoint(how: 'avg' | 'max' | 'min', selector: string, offset = ''): string {
  return `${how}_over_time(${selector}[$__interval]${offset})`;
}

/** The number of events in a time, from their recorded rate. */
export function total(selector: string, range: string, offset = ''): string {
  return `${TOTAL_STEP_S} * sum_over_time(${selector}[${range}:${TOTAL_STEP_S}s]${offset})`;
}
