import type { Application } from '../apps/application.js';
import type { Hold } from '../apps/truth.js';
import { MINUTE, SECOND } from '../clock.js';
import { isResourceOf, type Recording } from '../recording.js';
import { dueTraceOf } from '../redis/kinds.js';
import { SCRAPE_MS, type Series } from '../scrapes.js';
import { dueForLoss } from './due.js';
import type { NumberName } from './tally.js';

const METRICS = {
  calls: 'redis_lock_acquire_total',
  failedCalls: 'redis_lock_acquire_failures_total',
  ratios: 'redis_lock_hold_lease_ratio_bucket',
  notOwned: 'redis_lock_release_not_owned_total',
  renewals: 'redis_lock_renewals_total',
};
export const NUMBER_METRICS = Object.values(METRICS);

/** From the first grant until its lock must be discovered. */
const DISCOVERY_MS = 30 * SECOND;
/** After a first event and after a restart, because a new counter shows 0 for a minute. */
const SETTLE_MS = 2 * MINUTE;
/** The range of the manual's queries. Without an event in it, a number may be absent. */
const RANGE_MS = 5 * MINUTE;

/** One number of one application, over the time in which it should be shown. */
export interface Measurement {
  readonly dueMs: number;
  readonly absentMs: number;
  /** Undefined if too little happened while the number was shown. */
  readonly comparison: Comparison | undefined;
}

interface Comparison {
  readonly shown: number;
  readonly truth: number;
  readonly isWrong: boolean;
}

/** The scrapes at which a number was shown. Each stands for the time since the scrape before it. */
interface Shown {
  /** How much the series of a metric rose in that time. */
  increase(metric: string, where?: (labels: Series['labels']) => boolean): number;
  includes(atMs: number | undefined): boolean;
  labels(metric: string, name: string): string[];
}

interface NumberRule {
  readonly metric: string;
  /** Times of the events that the number is about. None if Redis cannot show it, by docs/dashboards.md. */
  events(app: Application, recording: Recording): readonly number[];
  compare(shown: Shown, app: Application, recording: Recording): Comparison | undefined;
}

const RULES: Readonly<Record<NumberName, NumberRule>> = {
  'failure rate': {
    metric: METRICS.calls,
    events: ({ recipe, truth }, { world }) =>
      recipe.lateSign === 'report' || (dueTraceOf(world) === 'always' && !recipe.repeatsValue)
        ? truth.times.calls
        : [],
    compare: (shown, { truth: { times } }) => {
      const calls = times.calls.filter(shown.includes).length;
      if (calls < 20) return undefined;
      const rate = shown.increase(METRICS.failedCalls) / Math.max(1, shown.increase(METRICS.calls));
      return within(rate, times.failedCalls.filter(shown.includes).length / calls, 0.05);
    },
  },
  'hold P99 / lease': {
    metric: METRICS.ratios,
    events: (app) => timedHolds(app).map(({ done }) => Number(done?.atMs)),
    compare: compareHoldTimes,
  },
  'unlock returned 0': {
    metric: METRICS.notOwned,
    events: ({ recipe: { lateSign }, truth }, { world }) =>
      lateSign === 'report' || (lateSign === 'token' && dueTraceOf(world) !== 'never')
        ? truth.holds.flatMap(({ done }) => (done?.how === 'finished' ? [done.atMs] : []))
        : [],
    compare: (shown, app, recording) => {
      const all = app.truth.losses.filter(
        ({ done }) => done?.how === 'finished' && shown.includes(done.atMs),
      );
      const visible = all.filter((hold) => dueForLoss(recording, app, hold).apart === undefined);
      const count = shown.increase(METRICS.notOwned);
      return within(count, Math.min(all.length, Math.max(visible.length, count)), 0);
    },
  },
  'renewals a minute': {
    metric: METRICS.renewals,
    events: ({ truth }) => truth.times.renewals,
    compare: (shown, { truth }, { scrapes }) => {
      const minutes =
        (scrapes.up.filter((_, at) => shown.includes(at * SCRAPE_MS)).length * SCRAPE_MS) / MINUTE;
      const count = truth.times.renewals.filter(shown.includes).length;
      if (count < 20) return undefined;
      return within(shown.increase(METRICS.renewals) / minutes, count / minutes, (0.1 * count) / minutes);
    },
  },
};

function within(shown: number, truth: number, tolerance: number): Comparison {
  return { shown, truth, isWrong: Math.abs(shown - truth) > tolerance };
}

/** The holds that were never renewed and whose work has ended. A throttle has no work to time, and the first hold begins before its key is discovered. */
function timedHolds({ scenario, truth }: Application): Hold[] {
  if (scenario.use === 'throttle') return [];
  return truth.holds
    .slice(1)
    .filter(({ done, renewedMs, grantedMs }) => done?.how === 'finished' && renewedMs === grantedMs);
}

/**
 * The true holds go into the exporter's buckets, so that their width is no error. A loss that Redis cannot show may be
 * counted or not, and without the trace a hold is measured only up to its lease.
 */
function compareHoldTimes(shown: Shown, app: Application, recording: Recording): Comparison | undefined {
  const all = timedHolds(app).filter(({ done }) => shown.includes(done?.atMs));
  if (all.length < 20) return undefined;
  const bounds = shown.labels(METRICS.ratios, 'le');
  const p99Of = (countUpTo: (bound: string) => number) =>
    Math.min(1, p99(bounds.map((bound) => ({ bound: numberOf(bound), count: countUpTo(bound) }))));
  const measured = p99Of((bound) =>
    shown.increase(METRICS.ratios, ({ le, renewed }) => le === bound && renewed === 'false'),
  );
  const isHidden = (hold: Hold) => app.truth.losses.includes(hold) && dueForLoss(recording, app, hold).apart;
  const comparisons = [all, all.filter((hold) => !isHidden(hold))].map((holds) => {
    const ratios = holds.map(({ grantedMs, done }) => (Number(done?.atMs) - grantedMs) / app.leaseMs);
    const truth = p99Of((bound) => ratios.filter((ratio) => ratio <= numberOf(bound)).length);
    return within(measured, truth, Math.max(0.02, truth / 4));
  });
  return comparisons.sort((a, b) => Math.abs(a.shown - a.truth) - Math.abs(b.shown - b.truth))[0];
}

function numberOf(bound: string): number {
  return bound === '+Inf' ? Infinity : Number(bound);
}

/** As `histogram_quantile` does it; 0 without any count. @param buckets cumulative, in rising order */
function p99(buckets: readonly { readonly bound: number; readonly count: number }[]): number {
  const rank = 0.99 * (buckets.at(-1)?.count ?? 0);
  const at = buckets.findIndex(({ count }) => count >= rank);
  const [lower = { bound: 0, count: 0 }, upper] = [buckets[at - 1], buckets[at]];
  if (upper === undefined || rank === 0) return 0;
  if (upper.bound === Infinity) return lower.bound;
  return lower.bound + ((upper.bound - lower.bound) * (rank - lower.count)) / (upper.count - lower.count);
}

/** Compares one of the four numbers with the truth. */
export function measure(name: NumberName, app: Application, recording: Recording): Measurement {
  const rule = RULES[name];
  const own = recording.scrapes.all().filter(({ labels }) => isResourceOf(app, labels.resource));
  const seriesOf = (metric: string) => own.filter((one) => one.metric === metric);
  const foundMs = (app.truth.holds[0]?.grantedMs ?? Infinity) + DISCOVERY_MS;
  const due = dueScrapes(
    rule.events(app, recording).filter((atMs) => atMs >= foundMs),
    recording,
  );
  const main = seriesOf(rule.metric);
  const present = due.filter((at) => main.some((series) => !Number.isNaN(rise(series, at))));
  const isPresent = new Set(present);
  const shown: Shown = {
    increase: (metric, where = () => true) =>
      seriesOf(metric)
        .filter(({ labels }) => where(labels))
        .flatMap((series) => present.map((at) => rise(series, at) || 0))
        .reduce((sum, one) => sum + one, 0),
    includes: (atMs) => isPresent.has(Math.ceil(Number(atMs) / SCRAPE_MS)),
    labels: (metric, label) => [...new Set(seriesOf(metric).map(({ labels }) => labels[label] ?? ''))],
  };
  return {
    dueMs: due.length * SCRAPE_MS,
    absentMs: (due.length - present.length) * SCRAPE_MS,
    comparison: present.length > 0 ? rule.compare(shown, app, recording) : undefined,
  };
}

/** The rise of a counter since the scrape before; NaN if either lacks it. */
function rise({ values }: Series, at: number): number {
  const [before = Number.NaN, now = Number.NaN] = [values[at - 1], values[at]];
  return now < before ? now : now - before;
}

function dueScrapes(events: readonly number[], { scrapes, downtimes }: Recording): number[] {
  const times = events.toSorted((a, b) => a - b);
  let next = 0;
  return [...scrapes.up.keys()].filter((at) => {
    const atMs = at * SCRAPE_MS;
    while ((times[next] ?? Infinity) < atMs - RANGE_MS) next += 1;
    const isRestarting = downtimes.some(
      ({ fromMs, untilMs }) => atMs > fromMs && atMs <= untilMs + SETTLE_MS,
    );
    return (times[next] ?? Infinity) <= atMs - SETTLE_MS && !isRestarting;
  });
}
