// Builds the result of an audit, which is one run of the `trace` command over MONITOR output. It has figures for each
// resource, the lost locks, and mistakes in how the application uses its locks.

import type { Mistake } from '../../inference/trace/events.js';
import { libraryAdvice } from '../../libraries/advice.js';
import type { TrafficRead } from './audit.js';
import { holderOf, keyOf, knownTime, timeOf } from './fields.js';
import type { LikelyKey } from './likely-keys.js';
import { OMISSIONS } from './omissions.js';
import type { HoldHistories } from './stories.js';
import { keyHistories } from './story-report.js';
import type { Loss, ResourceTally, Tally } from './tally.js';

const ONE_SCRIPT =
  'Compare the token and delete in one Lua script, or with DELEX (Redis) or DELIFEQ (Valkey).';

/** The mistakes that an audit names, the most harmful first. */
const MISTAKES: Readonly<Record<Mistake, { title: string; risk: string; fix: string }>> = {
  del_of_another: {
    title: 'DEL of another’s lock',
    risk: 'The holder works on without its lock, and a third client can get it.',
    fix: ONE_SCRIPT,
  },
  no_expiry: {
    title: 'No expiry',
    risk: 'If the holder dies, the lock stays until somebody frees it.',
    fix: 'Grant with SET key token NX PX lease, and renew the lease during long work.',
  },
  separate_expire: {
    title: 'SETNX with a separate EXPIRE',
    risk: 'A crash between the two commands leaves a lock that never expires.',
    fix: 'Grant with one command: SET key token NX PX lease.',
  },
  refusal_prolongs: {
    title: 'A contended attempt prolongs the lease',
    risk: 'While others retry, the lock of a dead holder never expires.',
    fix: 'Set the expiry only with the grant: SET key token NX PX lease.',
  },
  plain_del: {
    title: 'Release by a plain DEL',
    risk: 'A holder that outlives its lease deletes the lock of the next one.',
    fix: ONE_SCRIPT,
  },
  get_then_del: {
    title: 'GET, then DEL',
    risk: 'The lock can expire and be granted again between the two commands.',
    fix: ONE_SCRIPT,
  },
  constant_token: {
    title: 'A constant token',
    risk: 'No release or renewal can tell its own lock from another’s.',
    fix: 'Write a new random value with each grant, such as a UUID.',
  },
  no_jitter: {
    title: 'Retries without jitter',
    risk: 'Waiters retry in step, which makes bursts of load and can starve some of them.',
    fix: 'Back off exponentially, and make each pause random.',
  },
};

export interface AuditScope {
  /** A file, or the address of Redis. */
  readonly source: string;
  /** The audited database; null for all databases. */
  readonly database: number | null;
  readonly hasSelection: boolean;
  /** Maximum number of lost locks that are listed. */
  readonly limit: number;
  /** The histories of individual holds; undefined if the report does not list them. */
  readonly stories: HoldHistories | undefined;
  readonly likelyKeys: readonly LikelyKey[];
}

/** The result of an audit, as `--json` prints it. `null` is unknown. */
export type AuditReport = ReturnType<typeof auditReport>;
export type ResourceRow = AuditReport['resources'][number];
export type LostLock = AuditReport['lostLocks'][number];

export function auditReport(
  tally: Tally,
  coverage: TrafficRead,
  { limit, stories, likelyKeys, ...scope }: AuditScope,
) {
  const { sinceUs, tracedMs, stopped: ended, omissions, ...counts } = coverage;
  const isWhole = omissions.size === 0;
  const message = [...omissions].map((omission) => OMISSIONS[omission]).join('. Also, ');
  const stopped = ended ?? (isWhole ? undefined : { reason: 'filtered', message });
  const resources = [...tally.resources]
    .map(([name, resource]) => resourceRow(name, resource, { isWhole }))
    .sort((a, b) => b.lost - a.lost || b.grants - a.grants || a.resource.localeCompare(b.resource));
  // List each resource's first loss, then each one's second, and so on, so that a busy resource does not hide the
  // others. Within each round, certain losses come before likely ones.
  const isLikely = ({ first }: Loss) => Number(first.proof === 'connection');
  const listed = tally.losses
    .toSorted((a, b) => a.rank - b.rank || isLikely(a) - isLikely(b))
    .slice(0, limit)
    .sort((a, b) => a.first.lapse.atUs - b.first.lapse.atUs);
  const mistakes = (Object.keys(MISTAKES) as Mistake[]).flatMap((mistake) => {
    const seen = tally.mistakes.get(mistake);
    // Report no mistakes for a filtered file, because most are detected by a missing command.
    if (seen === undefined || !isWhole) return [];
    const { client, atUs, detail = null } = seen.example;
    const example = { ...keyOf(seen.example), client, at: timeOf(atUs), detail };
    return [
      { mistake, ...MISTAKES[mistake], count: seen.count, resources: [...seen.resources].sort(), example },
    ];
  });
  return {
    ...scope,
    since: knownTime(sinceUs),
    tracedMs: Math.round(tracedMs),
    ...counts,
    complete: stopped === undefined,
    stopped: stopped ?? null,
    omissions: [...omissions],
    resources,
    likelyKeys: resources.length === 0 ? likelyKeys : [],
    stories: keyHistories(stories?.holds ?? []),
    moreHolds: stories?.isCut ?? false,
    lostLocks: listed.map(lostLock),
    moreLostLocks: resources.reduce((sum, { lost }) => sum + lost, 0) - listed.length,
    mistakes,
  };
}

function resourceRow(resource: string, tally: ResourceTally, { isWhole }: { readonly isWhole: boolean }) {
  const { counts, calls, blindSpots } = tally;
  // MONITOR shows no replies, so refused attempts are inferred from the simulated state of the lock. After an unknown
  // command, that state is unreliable.
  const areCallsKnown = calls.areKnown && isWhole && !blindSpots.has('unknown_command');
  const ifKnown = (value: number | null) => (areCallsKnown ? value : null);
  const ifToldApart = (value: number | null) => (blindSpots.has('shared_address') ? null : value);
  const allCalls = calls.failed + counts.grants;
  return {
    resource,
    libraries: [...new Set([...tally.examples.values()].flatMap(({ library }) => library ?? []))],
    databases: [...tally.databases].sort((a, b) => a - b),
    ...counts,
    lossesKnown: isWhole && blindSpots.size === 0 && !tally.hasConstantToken,
    blindSpots: [...blindSpots].map(([cause, command]) => ({ cause, command })),
    failedCalls: ifKnown(calls.failed),
    failedRatio: ifKnown(allCalls > 0 ? calls.failed / allCalls : null),
    refusedAttempts: ifKnown(calls.refusedAttempts),
    waitP50Ms: ifKnown(calls.waitsMs.at(0.5)),
    waitP99Ms: ifKnown(calls.waitsMs.at(0.99)),
    holdP50Ms: ifToldApart(tally.holdsMs.at(0.5)),
    holdP99Ms: ifToldApart(tally.holdsMs.at(0.99)),
    leaseMs: tally.leasesMs.at(0.5),
    leaseUseP99: ifToldApart(tally.leaseUses.at(0.99)),
  };
}

function lostLock({ first, last: { next }, releasedUs }: Loss) {
  const { hold, lapse } = first;
  const renewals = hold.renewals + Number(first.by === 'renew');
  return {
    ...keyOf(hold),
    ...holderOf(hold),
    proof: first.proof,
    leaseMs: hold.leaseMs ?? null,
    renewals: hold.renewals,
    endedBy: lapse.by,
    endedAt: timeOf(lapse.atUs),
    cameBackBy: first.by,
    cameBackAt: timeOf(first.atUs),
    releasedAt: knownTime(releasedUs),
    grantedToAnother: next === undefined ? null : holderOf(next),
    advice: lapse.by === 'expired' ? (libraryAdvice(hold.library, { renewals }) ?? null) : null,
  };
}
