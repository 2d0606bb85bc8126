// The verdict answers the question "were the locks safe in the last 15 minutes?" for a store (one monitored Redis
// database) and for each of its resources. It is built from findings (detected incidents, such as lost locks),
// counters, current problems such as stuck locks, and gaps in the monitoring.

import { OTHER_RESOURCE } from '../../../contract/resource.js';
import type { ResourcePolicy } from '../../config/policy.js';
import { CAUSES } from '../../findings/causes.js';
import { hadOtherHolder } from '../../findings/damage.js';
import { firstAdvice, firstToRead } from '../../findings/first-to-read.js';
import { isGivenUp, judgeFinding, kindRank, restsOnConnections } from '../../findings/kinds.js';
import type { ShownFinding } from '../../findings/shown-finding.js';
import { WHOLE_STORE } from '../../metrics/totals.js';
import { groupBy } from '../../model/basics.js';
import { type CountedFigures, followsHolds, RECENT_MS } from '../../model/figures.js';
import type { PagingEvent } from '../../model/paging-events.js';
import { REASONS, type ReasonCode } from '../../model/reasons.js';
import { GIVEN_UP, type GivenUp } from '../../model/source-states.js';
import {
  ANSWERS,
  type Answer,
  PAGING_COUNTS,
  VERDICT_COUNTERS,
  WHERE_CALLS_ARE,
} from '../../model/verdict.js';
import type { Recovery } from '../outages.js';
import { type RecentCounts, sumOf } from '../resources/count-history.js';
import type { ResourceRecord } from '../resources/record.js';
import { byUrgency, type Trouble } from '../troubles/troubles.js';
import type { CallsElsewhere } from './calls-elsewhere.js';
import type { DiscoveryView } from './discovery-view.js';
import type { StoreStatus } from './status.js';

/** The response of `/api/v1/verdict`. */
export interface Verdict {
  /**
   * The worst answer among the resources: `unsafe`, `unknown`, `trouble`, `safe` ("No loss seen") or `unjudged`
   * (locks that are meant to expire).
   */
  readonly answer: Answer;
  /** Start of the period that the answer covers, at most 15 minutes ago. */
  readonly sinceAtMs: number;
  /** The most severe first. */
  readonly reasons: readonly Reason[];
  /** Problems other than losses, the most urgent first. */
  readonly troubles: readonly Trouble[];
  /**
   * Risks that may be intended. Each warning has `store`, `statement` and `advice`, and may have `resource` and
   * `held`.
   */
  readonly warnings: readonly Warning[];
  /** For each store whose Redis could not be read in the last 15 minutes, when and for how long. Absent if none. */
  readonly outages?: readonly Warning[];
  /** The resources whose calls this exporter does not get, or gets only in part. Absent if none. */
  readonly elsewhere?: readonly CallsElsewhere[];
  /** Kinds of failure that the exporter could not have detected for the `safe` resources. */
  readonly blindSpots: readonly Warning[];
  /** The `store`, `resource` and `answer` of each resource. */
  readonly resources: readonly {
    readonly store: string;
    readonly resource: string;
    readonly answer: Answer;
  }[];
}

/** Why the answer for a Redis database, or for one resource in it, is not `safe`. */
export interface Reason {
  /** The verdict that this reason leads to: `unsafe`, `unknown` or `trouble`. */
  readonly answer: Exclude<Answer, 'safe' | 'unjudged'>;
  /** The label `reason` of `redis_lock_verdict`. */
  readonly code: ReasonCode;
  /** A clause, not a full sentence. Reasons with the same statement are shown together. */
  readonly statement: string;
  /** The next step. Its wording, and that of `statement`, may change. */
  readonly advice: string;
  readonly store: string;
  /** Absent if the reason concerns the whole store, or another database. */
  readonly resource?: string;
  /** Set if the reason concerns another database of the same server, and so none of the store's resources. */
  readonly database?: number;
  /**
   * `id`, `kind` and `foundAtMs` of the latest finding with this reason, and the `count` of such findings.
   * `withOtherHolder` counts those with a second holder. `endedId` is an earlier one to read first, which `advice` is
   * then about: one with a second holder, or else one with the same cause that knows how its work ended.
   */
  readonly finding?: Pick<ShownFinding, 'id' | 'kind' | 'foundAtMs'> & {
    readonly count: number;
    /** An earlier finding with a second holder, or that knows how its work ended. The advice is then about that one. */
    readonly endedId?: string;
    /** How many of them are known to have had a second holder, if any. */
    readonly withOtherHolder?: number;
  };
}

/** A setting of Redis that can lose locks, a reason why `--discover` may miss some, or a risk of one resource's locks. */
export type Warning = Pick<Reason, 'store' | 'resource' | 'statement' | 'advice'> &
  Partial<Pick<Trouble, 'held'>>;

export interface VerdictInput {
  /** The store exists only for its loss notes, so it is not meant to be sampled. */
  readonly isNotesOnly?: true | undefined;
  /** `address` is where lock clients send their events. */
  readonly status: StoreStatus & { readonly address?: string | undefined };
  /** The store runs with `--sample-mode watch`, which `status` reports as `sweep`. Default false. */
  readonly isWatchMode?: boolean;
  /** The chosen `resource` is counted under `__other__`. Default false. */
  readonly isMerged?: boolean;
  readonly outage?: Pick<Warning, 'statement' | 'advice'> | undefined;
  readonly recovery?: Recovery | undefined;
  /** The lock clients whose events are refused or do not arrive. Default none. */
  readonly missingEvents?: readonly Reason[];
  readonly resources: readonly Pick<CountedFigures, 'store' | 'resource' | 'sources' | 'followedMs'>[];
  readonly recent: RecentCounts;
  readonly records: ReadonlyMap<
    string,
    Pick<ResourceRecord, 'earlierCounts' | 'unselected'> &
      Partial<Pick<ResourceRecord, 'hasClient' | 'isMarked'>>
  >;
  /** Sorted with the latest first. */
  readonly findings: readonly ShownFinding[];
  /** By resource, the events that page now. Default none. */
  readonly pagingEvents?: ReadonlyMap<string, readonly PagingEvent[]>;
  readonly troubles: readonly Trouble[];
  /** Warnings about individual resources. Default none. */
  readonly warnings?: readonly Warning[] | undefined;
  /**
   * Whether a resource recently had expiries that look intended, and were therefore counted in `unknownEnds`. Default:
   * false for all.
   */
  readonly hasGuessedExpiries?: (resource: string) => boolean;
  readonly kindOf: (resource: string) => ResourcePolicy['kind'];
  /** The results of `--discover`; undefined without that flag. */
  readonly discovery?:
    | Pick<DiscoveryView, 'hasScanned' | 'otherDatabases' | 'problems' | 'guesses'>
    | undefined;
  /** An internal error has recently interrupted the monitoring. Default false. */
  readonly hadInternalError?: boolean;
  /**
   * The kinds of work that the exporter skips now for lack of CPU. Empty if it skipped some recently but has recovered,
   * and undefined if it skipped none.
   */
  readonly overload?: readonly GivenUp[] | undefined;
  readonly nowMs: number;
  /** If set, only this resource is judged. */
  readonly resource?: string | undefined;
}

const INTERNAL_ERROR = unknown(
  'gap',
  'the exporter had an internal error, so it may have missed a loss',
  'Report the error with the stack from the exporter’s log.',
);
const RECOVERING: Readonly<Record<Recovery, ReasonText>> = {
  unread: unknown(
    'not_read',
    'Redis stopped replying or was replaced, and its locks have not been read since',
    'Check Redis. Once it replies, this ends shortly after the next sample.',
  ),
  settling: unknown(
    'not_read',
    'Redis replies again, but a lock that was lost meanwhile may not have shown yet',
    'Wait a few seconds.',
  ),
};
const SELECT_THEM = 'Select them with --key-pattern, or leave them out with --ignore.';
const MAY_HAVE_SIDECAR = `If its service reports to a sidecar, this exporter gets none of its calls, and sees only the keys that its settings select. ${WHERE_CALLS_ARE}`;
const MERGED = {
  statement: `this resource is counted under ${OTHER_RESOURCE}, because there are too many resources`,
  advice: `Open the resource ${OTHER_RESOURCE}. To count this one apart, name it under \`resources\` in the settings file.`,
};
const NAME_THE_KIND =
  'Say in the settings what these keys are: kind: mutex if holders should release them, kind: cron if they are meant to expire, or --ignore if they are no locks.';

/** Judges the last 15 minutes of one store, by the tables of `model/verdict.ts`. */
export function judgeStore(all: VerdictInput): Verdict {
  const input = narrowed(all);
  const { status, resources, troubles, recent, kindOf, nowMs } = input;
  const { store } = status;
  const found = findingReasons(input);
  const unread = input.isNotesOnly ? undefined : unreadReason(input);
  const paging = [...(input.pagingEvents?.keys() ?? [])].filter((name) => (input.resource ?? name) === name);
  const counted = [...new Set([WHOLE_STORE, ...input.records.keys(), ...paging])].flatMap((resource) =>
    countedReasons(resource, input, found),
  );
  const blind: Reason[] = unread
    ? [{ store, ...unread }]
    : [
        ...resources.flatMap((one) =>
          sourceReasons(one, input).map((text) => ({ store, resource: one.resource, ...text })),
        ),
        ...otherDatabaseReasons(input),
        // Do not say "no lock has been seen" if there is a loss. A resource may be known only from a loss that an
        // application reported or recorded in Redis.
        ...(paging.length > 0 ||
        (found.some(({ answer }) => answer === 'unsafe') && input.resource !== undefined)
          ? []
          : emptyReasons(input).map((text) => ({ store, ...text }))),
      ];
  const troubled = troubles.map(
    ({ kind, statement, advice, resource }): Reason => ({
      answer: 'trouble',
      code: kind,
      statement,
      advice,
      store,
      ...(resource !== WHOLE_STORE && { resource }),
    }),
  );
  const interrupted: Reason[] = input.hadInternalError ? [{ store, ...INTERNAL_ERROR }] : [];
  const overloaded: Reason[] = input.overload ? [{ store, ...overloadText(input.overload) }] : [];
  // The expiries of a scheduled job are no doubt, but its missing events are.
  const unexcused = (some: readonly Reason[]) =>
    some.filter(
      ({ answer, resource }) => answer !== 'unknown' || resource === undefined || kindOf(resource) !== 'cron',
    );
  const others = [...overloaded, ...blind, ...interrupted, ...counted, ...troubled];
  const reasons = [...unexcused(found), ...(input.missingEvents ?? []), ...unexcused(others)].sort(byAnswer);
  const answers = [...new Set([...resources.map(({ resource }) => resource), ...paging])].map((resource) => {
    const reason = reasons.find((one) => concerns(one, store, resource));
    // Our client reports the losses of a scheduled job too, so its job is safe unless a doubt was excused.
    const { hasClient, isMarked } = input.records.get(resource) ?? {};
    const isInDoubt = () => [...found, ...others].some((one) => one.resource === resource);
    const isUnjudged = kindOf(resource) === 'cron' && (!(hasClient || isMarked) || isInDoubt());
    return {
      store,
      resource,
      answer: reason?.answer ?? (isUnjudged ? 'unjudged' : 'safe'),
    } as const;
  });
  const followed = resources.filter(({ sources }) => followsHolds(sources));
  const knownMs = Math.min(recent.periodMs, ...followed.map(({ followedMs }) => followedMs));
  return {
    answer: worstOf([...reasons, ...answers]),
    sinceAtMs: nowMs - knownMs,
    reasons,
    troubles,
    warnings: [
      ...(input.warnings ?? []).filter(({ resource }) => (input.resource ?? resource) === resource),
      ...warningsOf(status),
      ...(input.discovery?.problems ?? []).map((one) => ({ store, ...one })),
    ],
    ...(input.outage && { outages: [{ store, ...input.outage }] }),
    resources: answers,
    blindSpots: [],
  };
}

/**
 * Merges the verdicts of several stores or exporters. If `resource` is given, verdicts that do not mention it are
 * ignored, unless none does.
 */
export function mergeVerdicts(verdicts: readonly Verdict[], resource?: string): Verdict {
  const knowing = verdicts.filter(
    ({ resources, reasons }) => resources.length > 0 || reasons.some((one) => one.resource),
  );
  const all = resource !== undefined && knowing.length > 0 ? knowing : verdicts;
  const outages = all.flatMap((one) => one.outages ?? []);
  const elsewhere = all.flatMap((one) => one.elsewhere ?? []);
  return {
    answer: worstOf(all.filter(({ resources, reasons }) => resources.length + reasons.length > 0)),
    sinceAtMs: Math.max(...all.map(({ sinceAtMs }) => sinceAtMs)),
    reasons: all.flatMap(({ reasons }) => reasons).sort(byGravityOfReason),
    troubles: all.flatMap(({ troubles }) => troubles).sort(byUrgency),
    warnings: all.flatMap(({ warnings }) => warnings),
    ...(outages.length > 0 && { outages }),
    ...(elsewhere.length > 0 && { elsewhere }),
    blindSpots: all.flatMap(({ blindSpots }) => blindSpots),
    resources: all.flatMap(({ resources }) => resources),
  };
}

/**
 * Drops the reason "no lock has been seen" if any database has locks, so that an empty discovered database does not
 * make the verdict unknown.
 */
export function withoutEmpty(verdicts: readonly Verdict[]): readonly Verdict[] {
  if (verdicts.every(({ resources }) => resources.length === 0)) return verdicts;
  return verdicts.map((one) => ({
    ...one,
    reasons: one.reasons.filter(({ code }) => code !== 'no_lock'),
  }));
}

/** The most severe answer; `unknown` if there are no parts. */
export function worstOf(parts: readonly { readonly answer: Answer }[]): Answer {
  return ANSWERS.find((answer) => parts.some((part) => part.answer === answer)) ?? 'unknown';
}

/** Whether a reason applies to a resource. A reason for the whole store applies to all of its resources. */
export function concerns(reason: Reason, store: string, resource: string): boolean {
  return (
    reason.store === store && reason.database === undefined && (reason.resource ?? resource) === resource
  );
}

export function byAnswer(a: { readonly answer: Answer }, b: { readonly answer: Answer }): number {
  return ANSWERS.indexOf(a.answer) - ANSWERS.indexOf(b.answer);
}

export function byGravity(a: ShownFinding, b: ShownFinding): number {
  const byOther = Number(hadOtherHolder(b)) - Number(hadOtherHolder(a));
  return byAnswer(judgeFinding(a), judgeFinding(b)) || kindRank(a.kind) - kindRank(b.kind) || byOther;
}

function byGravityOfReason(a: Reason, b: Reason): number {
  if (!a.finding || !b.finding) return byAnswer(a, b) || Number(!a.finding) - Number(!b.finding);
  return (
    byAnswer(a, b) ||
    kindRank(a.finding.kind) - kindRank(b.finding.kind) ||
    Number(!a.finding.withOtherHolder) - Number(!b.finding.withOtherHolder) ||
    b.finding.foundAtMs - a.finding.foundAtMs
  );
}

function narrowed(input: VerdictInput): VerdictInput {
  const chosen = <T extends { readonly resource: string }>(items: readonly T[]) =>
    items.filter(({ resource }) => (input.resource ?? resource) === resource);
  return {
    ...input,
    resources: chosen(input.resources),
    records: new Map([...input.records].filter(([name]) => (input.resource ?? name) === name)),
    findings: chosen(input.findings),
    missingEvents: (input.missingEvents ?? []).filter(
      ({ resource }) => resource === undefined || (input.resource ?? resource) === resource,
    ),
    troubles: input.troubles.filter(({ resource }) =>
      [WHOLE_STORE, input.resource ?? resource].includes(resource),
    ),
  };
}

/**
 * Builds the verdict's reasons from recent findings, which have more detail than counters and survive a restart. Skips
 * holds that the lock client gave up on purpose at `maxHoldMs`, because they are not losses.
 */
function findingReasons({ findings, status: { store }, nowMs, kindOf }: VerdictInput): Reason[] {
  const all = findings.filter((one) => nowMs - one.foundAtMs < RECENT_MS);
  const recent = all.filter((one) => !isGivenUp(one)).sort(byGravity);
  return [
    ...groupBy(recent, (one) => JSON.stringify([one.resource, judgeFinding(one).statement])).values(),
  ].map((group, at) => {
    const [latest] = group.sort((a, b) => kindRank(a.kind) - kindRank(b.kind) || b.foundAtMs - a.foundAtMs);
    const withOtherHolder = group.filter(hadOtherHolder).length;
    const { id, kind, foundAtMs, resource } = latest;
    const offered = firstToRead(latest, group);
    // The first reason gives the next step, so it also names running work that belongs to another reason.
    const judged = { ...judgeFinding(offered), advice: firstAdvice(offered, at === 0 ? all : group) };
    return {
      ...judged,
      code: codeOf(latest),
      ...(kind === 'expired' &&
        kindOf(resource) === 'unknown' && { advice: `${judged.advice} ${NAME_THE_KIND}` }),
      store,
      resource,
      finding: {
        id,
        kind,
        foundAtMs,
        count: group.length,
        ...(offered !== latest && { endedId: offered.id }),
        ...(withOtherHolder > 0 && { withOtherHolder }),
      },
    };
  });
}

function codeOf(finding: ShownFinding): ReasonCode {
  const { answer } = judgeFinding(finding);
  if (restsOnConnections(finding)) return 'likely_lost';
  const own = VERDICT_COUNTERS.find((one) => one.code === finding.kind && one.answer === answer);
  if (own) return own.code;
  if (answer === 'unsafe') return 'lost';
  return finding.kind === 'split_brain' ? 'likely_split_brain' : 'likely_lost';
}

/**
 * Builds a reason from the most severe of the resource's counters that rose recently, unless `found` already has one at
 * least as severe. Counters are checked too because they also cover evicted findings, and the time before a restart.
 * An event that pages is treated like a rise of its counter, because some are not counted.
 */
function countedReasons(
  resource: string,
  { recent, records, nowMs, kindOf, hasGuessedExpiries, pagingEvents, status }: VerdictInput,
  found: readonly Reason[],
): Reason[] {
  const { store } = status;
  const steps = recent.steps.get(resource) ?? [];
  const earlier = records.get(resource)?.earlierCounts;
  const counter = VERDICT_COUNTERS.find(
    ({ count }) =>
      sumOf(steps, count) > 0 ||
      pagingEvents?.get(resource)?.some((kind) => PAGING_COUNTS[kind] === count) ||
      nowMs - (earlier?.[count] ?? -Infinity) < RECENT_MS,
  );
  if (counter === undefined) return [];
  if (counter.count === 'unknownEnds' && hasGuessedExpiries?.(resource))
    return [
      {
        ...unknown('never_released', 'some keys nearly always expire, which may be meant', NAME_THE_KIND),
        store,
        resource,
      },
    ];
  const { answer, code, statement } = counter;
  const { isMarked = false } = records.get(resource) ?? {};
  const advice =
    counter.count === 'expired' ? expiryAdvice(kindOf(resource), status, { isMarked }) : counter.advice;
  if (resource === WHOLE_STORE) return [{ answer, code, statement, advice, store }];
  const isExplained = found.some((one) => one.resource === resource && byAnswer(one, counter) <= 0);
  return isExplained ? [] : [{ answer, code, statement, advice, store, resource }];
}

function expiryAdvice(
  kind: ResourcePolicy['kind'],
  { sampler, trace }: StoreStatus,
  { isMarked }: Pick<ResourceRecord, 'isMarked'>,
): string {
  if (kind === 'unknown') return NAME_THE_KIND;
  const lacksTrace = !isMarked && sampler.mode === 'sweep' && trace.setting === 'off';
  return `${REASONS.expired.advice}${lacksTrace ? ' --trace auto shows whether they come back.' : ''}`;
}

type ReasonText = Pick<Reason, 'answer' | 'code' | 'statement' | 'advice'>;

function unknown(code: ReasonCode, statement: string, advice: string = REASONS[code].advice): ReasonText {
  return { answer: 'unknown', code, statement, advice };
}

function overloadText(givenUp: readonly GivenUp[]): ReasonText {
  const statement =
    givenUp.length === 0
      ? 'the exporter was short of CPU for a while, so it may have missed a loss'
      : `the exporter is short of CPU, and has given up ${givenUp.map((work) => GIVEN_UP[work]).join('; ')}`;
  return unknown('overloaded', statement);
}

function unreadReason({ status: { sampler }, recovery }: VerdictInput): ReasonText | undefined {
  const { mode, status, reason, last } = sampler;
  if (status === 'ok' && !last?.failedNodes.length) return recovery && RECOVERING[recovery];
  if (status === 'ok') return unknown('not_read', 'a node of the cluster cannot be read');
  if (mode === 'off') return unknown('sampling_off', 'Redis is not read');
  if (status === 'starting') return unknown('starting', 'Redis has not been read yet');
  return unknown('not_read', `Redis cannot be read (${reason ?? status})`);
}

function otherDatabaseReasons({ status: { store }, resource, discovery }: VerdictInput): Reason[] {
  if (resource !== undefined) return [];
  return (discovery?.otherDatabases ?? []).map(({ db }) => ({
    store,
    database: db,
    ...unknown(
      'not_selected',
      `database ${db} has locks, which are not monitored`,
      `Start the exporter with the settings file that the web UI offers, or with /${db} after the address. If these locks are not yours, leave them out with --ignore.`,
    ),
  }));
}

function emptyReasons({ resources, resource, discovery, status, isMerged }: VerdictInput): ReasonText[] {
  if (discovery?.hasScanned === false) return [unknown('starting', 'the search for locks has just begun')];
  if (resources.length > 0) return [];
  if (isMerged) return [unknown('no_lock', MERGED.statement, MERGED.advice)];
  const isSidecar = status.sampler.mode === 'held';
  if (resource !== undefined) {
    const check = `Check the name of the resource, and that this is the exporter that ${isSidecar ? 'its lock client reports to' : 'reads its Redis'}.`;
    const advice = isSidecar ? check : `${MAY_HAVE_SIDECAR} ${check}`;
    return [unknown('no_lock', 'no lock of this resource has been seen since the exporter started', advice)];
  }
  if (discovery?.guesses.length)
    return [unknown('no_lock', 'keys were found that may be locks, but none is monitored', SELECT_THEM)];
  const advice = discovery
    ? 'Use your application. The exporter keeps looking, and shows its locks here.'
    : 'Use your application, and start the exporter with --discover.';
  return [unknown('no_lock', 'no lock has been seen', isSidecar ? emitterAdvice(status) : advice)];
}

/** The next step for a sidecar or shard, which knows only the locks that its clients report. */
function emitterAdvice({ producers, address }: VerdictInput['status']): string {
  if (producers > 0)
    return 'Use your application. Its lock client is connected, and has not reported a lock yet.';
  const url = address?.replace(/\/\/(0\.0\.0\.0|\[::\]):/, '//THIS-HOST:');
  return `No lock client reports here now. Pass ${url ? `\`${url}\`` : 'the address of --local-listen'} as \`url\` to \`createHttpEmitter\`, and use your application.`;
}

/** Why the exporter cannot see now whether a resource's locks are released or expire. */
function sourceReasons(
  { resource, sources }: VerdictInput['resources'][number],
  { status, records, isWatchMode }: VerdictInput,
): ReasonText[] {
  const unselected = records.get(resource)?.unselected;
  if (unselected) {
    const advice = `The search cannot select them, because ${unselected.why}. ${SELECT_THEM}`;
    return [unknown('not_selected', 'locks were found that are not monitored', advice)];
  }
  // Ignore the source `client` while no lock client is connected, because it stays in `sources` after the last one has
  // gone.
  if (followsHolds(sources.filter((source) => source !== 'client' || status.producers > 0))) return [];
  const advice = isWatchMode
    ? 'The changes of these keys are not read now. If that lasts, the exporter’s log says why.'
    : 'Use --sample-mode watch.';
  const statement = 'locks are only sampled, so most expiries would be missed';
  return [
    unknown('only_scanned', statement, status.sampler.mode === 'held' ? emitterAdvice(status) : advice),
  ];
}

function warningsOf({ store, sampler }: StoreStatus): Warning[] {
  const policy = sampler.last?.evictionPolicy;
  if (policy === undefined) return [];
  return [
    {
      store,
      statement: `Redis may evict held locks, because its maxmemory-policy is ${policy}`,
      advice: CAUSES.eviction.fix,
    },
  ];
}
