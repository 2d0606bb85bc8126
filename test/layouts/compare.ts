import { sumBy } from '../../exporter/model/basics.js';
import { MINUTE, timeText } from '../simulation/clock.js';
import { type Answer, STEP_MS, STEPS } from './answers.js';
import { PODS } from './workload.js';

type Line = readonly (number | undefined)[];

/** Until then, new counters show 0 and hot locks lack a full minute. */
const FIRST_STEP = (3 * MINUTE) / STEP_MS;
/** A counter that is new at one exporter may be old at another, so an event may show a minute sooner or later. */
const NEIGHBOURS = [-2, -1, 0, 1, 2];
/** Prometheus extrapolates each series to the ends of its window, and beyond the last scrape of a pod. */
const TOLERANCE = 0.15;

/** Describes where two results of one query differ. Verdicts, alerts and the sums of bars must be equal. */
export function differences(expected: Answer, actual: Answer): string[] {
  const { expr } = expected;
  const tolerance = /redis_lock_verdict[{_]|ALERTS/.test(expr) ? 0 : TOLERANCE;
  const hasBars = expr.includes(`offset ${STEP_MS}ms`);
  return [...new Set([...expected.lines.keys(), ...actual.lines.keys()])].flatMap((labels) => {
    const [want, got] = [expected.lines.get(labels) ?? [], actual.lines.get(labels) ?? []];
    if (hasBars && total(want) !== total(got))
      return `${labels}: the bars add up to ${total(got)}, not ${total(want)}`;
    const wrong = Array.from({ length: STEPS }, (_, at) => at)
      .filter((at) => at >= FIRST_STEP)
      .filter(
        (at) =>
          !fits(got[at], around(want, at), tolerance, slackOf(expr + labels, at)) ||
          (tolerance === 0 && !around(got, at).includes(want[at])),
      )
      .map((at) => `${got[at]?.toPrecision(3)} for ${want[at]?.toPrecision(3)} at ${timeText(at * STEP_MS)}`);
    return wrong.length === 0
      ? []
      : `${labels}: ${wrong.length} steps, such as ${wrong.slice(0, 2).join(', ')}`;
  });
}

/**
 * Right after a deploy, an old pod's last minute is estimated, and a new pod holds back its first few calls. A figure
 * may then be off by this much more, which is about one or two calls of the workload. The hot key gets no such slack.
 */
const SLACK: readonly (readonly [RegExp, number])[] = [
  [/hot_busy_ratio/, 2 / 60],
  [/hot_contended_ratio/, 0.1],
  [/hot_holds/, 1],
  [/hot_attempts/, 10],
  [/acquire_wait_seconds/, 0.1],
  [/\[1m\]/, 2 / 60],
];

function slackOf(series: string, step: number): number {
  const isAfterEnd = PODS.some(
    ({ untilMs }) => step * STEP_MS > untilMs && step * STEP_MS < untilMs + 2 * MINUTE,
  );
  if (!isAfterEnd || series.includes('"sale"')) return 0;
  return SLACK.find(([figure]) => figure.test(series))?.[1] ?? 0;
}

function around(line: Line, step: number): Line {
  return NEIGHBOURS.map((by) => line[Math.min(STEPS - 1, step + by)]);
}

function fits(value: number | undefined, near: Line, tolerance: number, slack: number): boolean {
  if (near.includes(value)) return true;
  const known = near.filter((one): one is number => Number.isFinite(one));
  if (value === undefined || tolerance === 0) return false;
  const [least, most] = [Math.min(...known), Math.max(...known)];
  return value >= least * (1 - tolerance) - slack && value <= most * (1 + tolerance) + slack;
}

function total(line: Line): number {
  return sumBy(line, (value) => value ?? 0);
}
