import { groupBy as groupItems } from '../../exporter/model/basics.js';
import { COUNTS } from '../../exporter/model/counts.js';
import { RENEW_LATE } from '../../exporter/model/late-renewals.js';
import {
  TROUBLE_LIMITS,
  TROUBLES,
  type TroubleKind,
  UNJUDGED,
  VERDICT_COUNTERS,
  type VerdictCounter,
} from '../../exporter/model/verdict.js';
import { exportersDown, storesNotRead } from './blind-spots.js';
import { FAILED } from './common-queries.js';
import {
  BY_RESOURCE,
  groupBy,
  increaseShown,
  maxBy,
  quantileShown,
  sampledOnce,
  sumBy,
} from './expressions.js';
import { NOTHING } from './meaning.js';
import { alerts, family, scopeOf, target } from './metrics.js';
import { counted, holdAgainstLease, judged, some, unlessPolicy, withoutExpiry } from './safety-queries.js';
import {
  except,
  KNOWS,
  onlySwept,
  resourcesWithout,
  seenResources,
  storesWithoutLocks,
  within,
} from './sources.js';
import type { Answer } from './verdict.js';

/** Safe, unsafe or not known, with the reason. */
export interface SafetyAnswer extends Answer {
  readonly next: string;
  /** Labels by which `when` applies to resources. Default: store and resource. */
  readonly scope?: readonly string[];
}

export const NO_EXPORTER = {
  text: `Not known: ${NOTHING.exporter.toLowerCase()}`,
  next: 'Let Prometheus scrape the exporter, or change the filters above',
} as const;

/** The verdict of `exporter/model/verdict.ts` as queries, the worst answer first. The first true one is given. */
export function safetyAnswers(): readonly SafetyAnswer[] {
  const counters = (answer: VerdictCounter['answer']) =>
    [
      ...groupItems(
        VERDICT_COUNTERS.filter((counter) => counter.answer === answer),
        ({ brief }) => brief,
      ).values(),
    ].map(answerOf);
  const notKnown = (answers: NotKnown[]) =>
    answers.map((answer) => ({ ...answer, meaning: 'unknown' as const }));
  return [
    ...counters('unsafe'),
    ...notKnown(blind()),
    ...counters('unknown'),
    ...notKnown(unseen()),
    ...troubles(),
    ...safe(),
  ];
}

/** {@link safetyAnswers} with one result for each resource. */
export function safetyAnswersByResource(): readonly SafetyAnswer[] {
  return safetyAnswers().map((answer) => ({
    ...answer,
    when: answer.scope ? within(seenResources(), answer.scope, answer.when) : answer.when,
  }));
}

type NotKnown = Omit<SafetyAnswer, 'meaning'>;

/** Signs with the same words are one answer. */
function answerOf(counters: readonly [VerdictCounter, ...VerdictCounter[]]): SafetyAnswer {
  const [{ count, answer, brief, advice }] = counters;
  const scope = scopeOf(COUNTS[count].metrics[0]);
  const happened = counters.map((counter) => some(counted(counter.count, scope))).join(' or ');
  const common = { next: advice, ...(!scope.includes('resource') && { scope }) };
  if (answer === 'unsafe')
    return {
      ...common,
      when: happened,
      text: `Unsafe: ${brief}`,
      meaning: count === 'overlaps' ? 'overlap' : 'stolen',
    };
  const when = scope.includes('resource') ? judged(happened) : happened;
  return { ...common, when, text: `Not known: ${brief}`, meaning: 'unknown' };
}

function blind(): NotKnown[] {
  return [
    {
      when: exportersDown(),
      scope: [],
      text: 'Not known: an exporter is down',
      next: 'Find it in Exporter health, and read its log',
    },
    { when: except(seenResources(), [], family('exporter_build_info')), scope: [], ...NO_EXPORTER },
    {
      when: storesNotRead(),
      scope: ['store'],
      text: 'Not known: a Redis is not read',
      next: 'Find it under Stores below. Check Redis, and the exporter’s password and rights',
    },
  ];
}

function unseen(): NotKnown[] {
  const discover = 'Start the exporter with --discover, so that it finds your locks';
  return [
    {
      when: except(family('exporter_build_info'), [], seenResources()),
      scope: [],
      text: 'Not known: no lock was seen',
      next: discover,
    },
    {
      when: judged(onlySwept()),
      text: 'Not known: locks are only scanned',
      next: 'Use --sample-mode watch. If it is on, the exporter’s log says why it gets no change notifications',
    },
    {
      when: judged(resourcesWithout(KNOWS.safety)),
      text: 'Not known: clients are silent',
      next: 'Check that the clients run and reach the exporter',
    },
    {
      when: groupBy(['store'], storesWithoutLocks()),
      scope: ['store'],
      text: 'Not known: a store shows no lock',
      next: 'Find it under Stores below, and start its exporter with --discover',
    },
  ];
}

/** The most urgent first. No trouble is called safe. */
function troubles(): SafetyAnswer[] {
  const answer = (kind: TroubleKind, when: string): SafetyAnswer => {
    const { brief, advice } = TROUBLES[kind];
    return { when, text: `Needs attention: ${brief}`, next: advice, meaning: 'expired' };
  };
  const troubled = (reason: TroubleKind) => sampledOnce(family('troubled_keys', `reason="${reason}"`));
  const required = within(
    `${withoutExpiry(BY_RESOURCE)} > 0`,
    BY_RESOURCE,
    family('resource_info', 'expiry="required"'),
  );
  const stuck = `${troubled('stuck')} or ${some(counted('givenUp', BY_RESOURCE))}`;
  return [
    { ...answer('refusing', maxBy(['store'], family('refusing_seconds'))), scope: ['store'] },
    answer('deadlock', troubled('deadlock')),
    answer('failing_calls', failingCalls()),
    { ...answer('no_expiry', required), text: 'Needs attention: a required expiry is missing' },
    {
      // A long time range can hide what the rules see in their shorter windows.
      when: within(seenResources(), BY_RESOURCE, alerts('page="true"', 'signal="state"')),
      text: 'Needs attention: an alert pages',
      next: 'Follow the runbook of the alert that is firing.',
      meaning: 'expired',
    },
    answer('stuck', unlessPolicy(stuck, 'kind="leader"')),
    answer('left_over', troubled('left_over')),
    answer('overdue', unlessPolicy(troubled('overdue'), 'kind="leader"')),
    answer('dead_waiters', troubled('dead_waiters')),
    answer('wrong_token', troubled('wrong_token')),
    answer('no_expiry', unlessPolicy(troubled('no_expiry'), 'expiry="none"')),
    answer('near_lease', judged(nearLease())),
  ];
}

/** Where a library renews late by default, only the holds without a renewal are judged. */
function nearLease(): string {
  const above = (quantile: string) => `(${quantile}) > ${TROUBLE_LIMITS.nearLease}`;
  const renewsLate = family('resource_library_info', `library=~"${RENEW_LATE}"`);
  const unrenewed = quantileShown(0.99, 'hold_lease_ratio', BY_RESOURCE, 'renewed="false"');
  return `${except(above(holdAgainstLease(BY_RESOURCE)), BY_RESOURCE, renewsLate)} or ${within(above(unrenewed), BY_RESOURCE, renewsLate)}`;
}

function failingCalls(): string {
  const by = [...BY_RESOURCE, 'mode'];
  const calls = sumBy(by, increaseShown(family('acquire_total')));
  const expected = `last_over_time(${family('refusals_expected')}[$__range]) == 1`;
  const failed = sumBy(
    by,
    `${increaseShown(family('acquire_failures_total', FAILED))} unless ignoring (reason) ${expected}`,
  );
  return `${failed} > ${TROUBLE_LIMITS.failingShare} * (${calls} >= ${TROUBLE_LIMITS.failingCalls})`;
}

function safe(): SafetyAnswer[] {
  const safeResources = judged(seenResources());
  const exporters = family('exporter_build_info');
  const restarted = within(
    `changes(${target('process_start_time_seconds')}[$__range]) > 0`,
    ['job', 'instance'],
    exporters,
  );
  return [
    {
      when: within(
        safeResources,
        ['job', 'instance'],
        `${restarted} or ${except(exporters, ['job', 'instance'], `${exporters} offset $__range`)}`,
      ),
      text: 'Safe since the exporter started',
      next: 'Nothing to fix. The exporter started within this time, and knows nothing from before.',
      meaning: 'fine',
    },
    {
      when: judged(resourcesWithout(KNOWS.losses)),
      text: 'Safe: no lock expired',
      next: 'Nothing to fix. --trace would also show late releases',
      meaning: 'fine',
    },
    { when: safeResources, text: 'Safe: no lock was lost', next: 'Nothing to fix', meaning: 'fine' },
    {
      when: seenResources(),
      text: `Not judged: ${UNJUDGED}`,
      next: 'Nothing to fix, if these locks are really meant to expire',
      meaning: 'unknown',
    },
  ];
}
