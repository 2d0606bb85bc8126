import { sumBy } from '../../../exporter/model/basics.js';
import { REASONS } from '../../../exporter/model/reasons.js';
import { MINUTE, timeText } from '../../simulation/clock.js';
import { type Answer, STEP_MS, STEPS } from './answers.js';
import { FIRST_HOLD_MS, WINDOW_MS } from './truth.js';
import { WORKLOAD } from './workload.js';

type Line = readonly (number | undefined)[];

/** For this time after a pod's start, its counters show 0, or their first rise is in a graph's window. */
const SETTLING_MS = 3 * MINUTE;
const FIRST_STEP = SETTLING_MS / STEP_MS;
/** A counter that is new at one exporter may be old at another, so an event may show a minute sooner or later. */
const NEIGHBOURS = [-2, -1, 0, 1, 2];
/** Prometheus extrapolates each series to the ends of its window, and beyond the last scrape of a pod. */
const TOLERANCE = 0.15;
/** After the outage, only an exporter without the clients' events has these doubts. */
const DOUBTS: Line = [REASONS.gap.rank, REASONS.unknown_ends.rank];

/** Describes where two results of one query differ. Verdicts, alerts and the sums of bars must be equal. */
export function differences(name: string, expected: Answer, actual: Answer): string[] {
  const { expr } = expected;
  const isVerdict = /redis_lock_verdict[{_]/.test(expr);
  const tolerance = isVerdict || name.startsWith('RedisLock') || expr.includes('ALERTS') ? 0 : TOLERANCE;
  const hasBars = expr.includes(`offset ${STEP_MS}ms`);
  return [...new Set([...expected.lines.keys(), ...actual.lines.keys()])].flatMap((labels) => {
    const [want, got] = [expected.lines.get(labels) ?? [], actual.lines.get(labels) ?? []];
    // Sidecars seldom read notes, so they lack this line of zeros.
    if (labels.includes('"note"') && total(want) + total(got) === 0) return [];
    if (hasBars && total(want) !== total(got))
      return `${labels}: the bars add up to ${total(got)}, not ${total(want)}`;
    const wrong = Array.from({ length: STEPS }, (_, at) => at)
      .filter((at) => at >= FIRST_STEP && (tolerance === 0 || isComplete(expr + labels, at)))
      .filter((at) => !(isVerdict && DOUBTS.includes(got[at]) && at * STEP_MS >= WORKLOAD.outage.untilMs))
      .filter(
        (at) =>
          !fits(got[at], around(want, at), tolerance) ||
          (tolerance === 0 && !around(got, at).includes(want[at])),
      )
      .map((at) => `${got[at]?.toPrecision(3)} for ${want[at]?.toPrecision(3)} at ${timeText(at * STEP_MS)}`);
    return wrong.length === 0
      ? []
      : `${labels}: ${wrong.length} steps, such as ${wrong.slice(0, 2).join(', ')}`;
  });
}

/**
 * Whether sidecars have all of a figure. Around a deploy, an old pod's last minute is estimated, and a new pod holds back
 * its first calls and takes its first holds for those of a passing key. The hot key is too busy for that to matter.
 * A key that nobody gets during the outage may drop out of a pod's hot keys.
 */
function isComplete(series: string, step: number): boolean {
  const atMs = step * STEP_MS;
  const isOfKey = series.includes('redis_lock_hot_');
  if (isOfKey && series.includes('"sale"')) return true;
  if (isOfKey && atMs > WORKLOAD.outage.fromMs) return false;
  // Calls that were held back at the start leave a mean's window late.
  if (series.includes('acquire_wait_seconds') && Math.abs(atMs - FIRST_HOLD_MS - WINDOW_MS) <= STEP_MS)
    return false;
  return !WORKLOAD.pods.some(({ untilMs }) => atMs > untilMs && atMs < untilMs + SETTLING_MS);
}

function around(line: Line, step: number): Line {
  return NEIGHBOURS.map((by) => line[Math.min(STEPS - 1, step + by)]);
}

function fits(value: number | undefined, near: Line, tolerance: number): boolean {
  if (near.includes(value)) return true;
  const known = near.filter((one): one is number => Number.isFinite(one));
  if (value === undefined || tolerance === 0) return false;
  const [least, most] = [Math.min(...known), Math.max(...known)];
  return value >= least * (1 - tolerance) && value <= most * (1 + tolerance);
}

function total(line: Line): number {
  return sumBy(line, (value) => value ?? 0);
}
