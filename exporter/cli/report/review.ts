import { groupBy } from '../../model/basics.js';
import { leaseTime } from '../../model/durations.js';
import type { CountedSample } from '../../model/report-series.js';
import { countText } from '../../text/plain.js';
import { MEASURING, numbersOf, REPORT_SOURCES, type ReportSource, type ResourceNumbers } from './figures.js';
import { growthByRow } from './growth.js';
import { type AdviceSummary, type LeaseAdvice, leaseAdvice } from './lease-advice.js';
import { longestText } from './quantiles.js';
import {
  CountedSeries,
  markApplications,
  provesClient,
  type ReportNumbers,
  rowKey,
  type Scope,
  scopeOf,
} from './series.js';

/** The report on one resource in one cluster, namespace and job: its figures, lease advice and review checklist. */
export interface ResourceReport extends ResourceNumbers, LeaseAdvice, Scope {
  readonly store: string;
  readonly resource: string;
  /** Calls in the last whole weeks, compared with as many weeks before: 0.1 is a tenth more. */
  readonly growth: number | null;
  readonly review: readonly ReviewAnswer[];
  /** Short form of the lease advice. Used only in the text output, not in JSON or CSV. */
  readonly summary: AdviceSummary;
}

/** One question of the review, answered from what was observed. */
export interface ReviewAnswer {
  readonly question: string;
  readonly answer: string;
}

/** One report for each resource that was used, those with most calls and holds first. */
export function resourceReports(input: ReportNumbers): ResourceReport[] {
  const ofResources = input.samples.filter(({ labels }) => labels.resource !== undefined);
  const growth = growthByRow(input.weeks);
  const use = ({ calls, holds }: ResourceReport) => (calls ?? 0) + (holds ?? 0);
  return [...groupBy(ofResources, ({ labels }) => rowKey(labels))]
    .map(([key, samples]) => resourceReport(key, markApplications(samples), input, growth.get(key) ?? null))
    .filter((report) => use(report) > 0 || (report.lost ?? 0) > 0)
    .sort((a, b) => use(b) - use(a));
}

function resourceReport(
  key: string,
  samples: readonly CountedSample[],
  input: ReportNumbers,
  growth: number | null,
): ResourceReport {
  const labels = samples[0]?.labels ?? {};
  const spans = input.spans?.get(key);
  const counted = new CountedSeries(samples, spans);
  const ageMs = spans
    ? Math.max(...[...spans.values()].map(({ firstAgeS }) => firstAgeS * 1000))
    : input.periodMs;
  const periodMs = Math.min(input.periodMs, ageMs);
  const dataMs = periodMs + (input.earlierMs ?? 0);
  const listed = REPORT_SOURCES.filter((source) => counted.has('resource_source_info', { source }));
  const numbers = numbersOf(counted, sourcesOf(samples, listed), { periodMs, dataMs });
  const measuredMs = Math.min(periodMs, input.measuredMs?.get(key) ?? periodMs);
  const advice = leaseAdvice(counted, numbers, {
    dataMs,
    measuredMs,
    isComplete:
      !input.warnings?.length && (listed.length === 0 || listed.some((one) => MEASURING.includes(one))),
  });
  // Reorder the fields so that newer ones come after `suggestedLeaseMs`, because programs read CSV columns by position.
  const {
    expired,
    lateReleases,
    lostWhileAlive,
    unmatchedReleases,
    renewalsPerMinute,
    standbyRatio,
    sources,
    periodMs: _,
    ...rest
  } = numbers;
  const { waitP99AtMostMs, holdP99AtMostMs, leaseUseP99AtMost, leases, refusedRate, abortedRate, ...first } =
    rest;
  return {
    store: labels.store ?? '',
    resource: labels.resource ?? '',
    ...first,
    growth,
    ...advice,
    ...scopeOf(labels),
    sources,
    periodMs,
    expired,
    lateReleases,
    lostWhileAlive,
    waitP99AtMostMs,
    holdP99AtMostMs,
    leaseUseP99AtMost,
    leases,
    refusedRate,
    abortedRate,
    unmatchedReleases,
    renewalsPerMinute,
    standbyRatio,
    review: reviewAnswers(counted, { ...numbers, ...advice }),
  };
}

/**
 * The data sources of a resource: those `listed` in `resource_source_info`, plus those that its counters imply. A
 * source may have ended before its info series was scraped.
 */
function sourcesOf(samples: readonly CountedSample[], listed: readonly ReportSource[]): ReportSource[] {
  const found = new Set(listed);
  const counted = samples.filter(({ labels, value }) => value > 0 && labels.source !== 'application');
  if (samples.some(provesClient)) found.add('client');
  if (samples.some(({ labels }) => labels.source === 'application')) found.add('application');
  if (counted.some(({ labels }) => labels.mode === 'unknown')) found.add('trace_always');
  if (
    !MEASURING.some((source) => found.has(source)) &&
    counted.some(({ name }) => name === 'hold_seconds_bucket')
  )
    found.add('watch');
  return REPORT_SOURCES.filter((source) => found.has(source));
}

/** Answers a checklist of design questions about a lock, as far as metrics can. */
function reviewAnswers(counted: CountedSeries, numbers: ResourceNumbers & LeaseAdvice): ReviewAnswer[] {
  const answers: Readonly<Record<string, string>> = {
    'How long is the lease?': leaseAnswer(numbers),
    'How long does anybody wait at most?': waitAnswer(counted, numbers),
    'Who renews it?': renewalAnswer(counted, numbers),
    'How is a call cancelled?': numbers.sources.includes('client')
      ? cancelAnswer(counted)
      : 'not known: only the lock client reports that',
    'What happens after a crash?': crashAnswer(counted, numbers),
    'Does it survive a failover?': failoverAnswer(counted, numbers),
    'Is the work idempotent?': duplicateAnswer(counted),
    'Does the storage refuse late writes?': fenceAnswer(counted),
  };
  return Object.entries(answers).map(([question, answer]) => ({ question, answer }));
}

function leaseAnswer({ leaseMs, leaseAdvice }: ResourceNumbers & LeaseAdvice): string {
  return leaseMs === null ? leaseAdvice : `about ${leaseTime(leaseMs)}; ${leaseAdvice}`;
}

function waitAnswer(counted: CountedSeries, { periodMs }: ResourceNumbers): string {
  const longest = counted.highest('acquire_wait_seconds');
  if (longest === null) return 'not known: no wait was measured';
  const limits = count(counted, 'acquire_failures_total', { reason: 'wait_limit' });
  const time = longestText({ above: longest.above * 1000, upTo: longest.upTo * 1000 }, periodMs);
  return `${time}; ${countText(limits, 'call')} reached the limit`;
}

function renewalAnswer(counted: CountedSeries, { heldAtOnce, lost, sources }: ResourceNumbers): string {
  if (heldAtOnce === null) return 'not known: its locks are only scanned';
  const renewals = count(counted, 'renewals_total');
  const holds = countText(lost ?? 0, 'hold');
  const isReported = sources.includes('client');
  if (renewals > 0)
    return `its holders: ${countText(renewals, 'renewal')}; ${holds} ${isReported ? 'lost the lock' : 'expired or lost the lock'} anyway`;
  return `nobody: the work must end within the lease. ${holds} ${isReported ? 'did not' : 'expired or lost the lock'}`;
}

function cancelAnswer(counted: CountedSeries): string {
  const [signals = 0, deadlines] = ['signal', 'deadline'].map((reason) =>
    count(counted, 'acquire_failures_total', { reason }),
  );
  return `${countText(signals, 'call')} ended by a signal, ${deadlines} at the deadline`;
}

function crashAnswer(counted: CountedSeries, { leaseMs, expired, sources }: ResourceNumbers): string {
  const abandoned = count(counted, 'abandoned_total') + (expired ?? 0);
  const free = leaseMs === null ? 'when its lease ends' : `about ${leaseTime(leaseMs)} later`;
  if (expired === null && !sources.includes('client')) return `the lock is free ${free}`;
  return `the lock is free ${free}; ${countText(abandoned, 'hold')} ended without a release`;
}

function failoverAnswer(counted: CountedSeries, numbers: ResourceNumbers): string {
  const risk = 'not by itself: a grant that was not replicated is lost';
  if (numbers.overlaps === null) return risk;
  const splits = count(counted, 'split_brains_total');
  return `${risk}. ${countText(splits, 'lock')} had two masters, ${countText(numbers.overlaps, 'hold')} overlapped`;
}

function duplicateAnswer(counted: CountedSeries): string {
  const [absorbed = 0, harmful = 0] = ['true', 'false'].map((word) =>
    count(counted, 'duplicate_executions_total', { absorbed: word }),
  );
  if (!absorbed && !harmful) return 'not known: the application reported no work that ran twice';
  return `work ran twice ${countText(absorbed + harmful, 'time')}; it did harm ${countText(harmful, 'time')}`;
}

function fenceAnswer(counted: CountedSeries): string {
  const refused = count(counted, 'fence_rejections_total');
  return refused > 0
    ? `yes: it refused ${countText(refused, 'write')}`
    : 'not known: no refusal was reported';
}

function count(counted: CountedSeries, name: string, labels = {}): number {
  return Math.round(counted.sum(name, labels));
}
