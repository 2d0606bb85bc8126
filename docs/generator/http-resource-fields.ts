import type { ResourceFigures } from '../../exporter/model/figures.js';
import type { Reason, Verdict } from '../../exporter/store/answers/verdict.js';
import type { Trouble } from '../../exporter/store/troubles/troubles.js';
import { type Fields, STORE } from './http-fields.js';

const COUNT = 'number or null';

export const RESOURCE_FIELDS: Fields<ResourceFigures> = {
  store: STORE,
  resource: ['text', 'Its name, as in the metrics.'],
  sources: ['list', 'Its present sources, as in `redis_lock_resource_source_info`.'],
  isUnheard: [
    'true, optional',
    'The reports of a lock client that uses it do not arrive here. With `reportsElsewhere`, its holds and renewals are read from Redis.',
  ],
  isUncounted: [
    'true',
    'Only while its healthy holds are not counted, because the exporter is short of CPU.',
  ],
  reportsElsewhere: ['true or false', 'Its locks have the token of a lock client that does not report here.'],
  library: ['text or null', 'The library of its last lock, if that is known.'],
  uses: [
    'list',
    'What its keys are [taken for](paging.md#how-locks-are-used): `mutex`, `leader`, `expiring` or `marker`. Empty until they have shown it.',
  ],
  paging: [
    'object',
    'Whether a lost lock would page now, by the shipped alerts. `pages`: `yes`, `at_times` or `no`. `text`: on what condition, or what would change it. `calmShare`: where `--watch-connections` decides, the share of `followedMs` in which no connection closed; otherwise null. `isInferred`: true for a `yes` that rests on the inference, which the web UI shows as "Usually"; otherwise absent.',
  ],
  longestHold: [
    'object or null',
    'The longest of `holds` and of the running holds: `holdMs`, `leaseMs` (null: not known), `hasExpired` if it was measured only until its lock expired, and `isRunning` if it has not ended.',
  ],
  fixedNames: [
    'list, or absent',
    'Up to 100 [keys without an id](../deploy.md#locks-with-fixed-names) that share this resource: `lock`, `key` with `--reveal-keys`, `use`, `usualHoldMs` (both null until known) and `usedAtMs`.',
  ],
  isLibraryGuessed: [
    'true, or absent',
    '`library` is guessed from the look of the keys or tokens, which other libraries write too.',
  ],
  traceProblem: [
    'text or null',
    'Why its store is not traced as `--trace` asks: the reason of `redis_lock_tracing`.',
  ],
  periodMs: ['ms', 'The time that the counts cover.'],
  followedMs: ['ms', 'The last part of the period in which a source saw the end of every hold.'],
  calls: [COUNT, 'Calls to acquire a lock.'],
  failedCalls: [
    COUNT,
    'Calls that ended without the lock. A contended try does not count, nor does a call that its caller gave up.',
  ],
  refusedCalls: [COUNT, 'Calls that were refused at once: a try that met a holder, or load shedding.'],
  gaveUpCalls: [
    COUNT,
    'All other calls that got no lock: `failedCalls`, and those ended by a signal or by closing the client.',
  ],
  holds: [COUNT, 'Holds that ended, and whose length is known.'],
  releases: ['number or null', 'Holds that were seen to finish, also those too short to measure.'],
  releasedInTime: [
    COUNT,
    'Holds that were released within their lease. Without the lock client, a forced unlock can count too.',
  ],
  allExpired: [
    COUNT,
    'All holds whose lease ran out: `expired`, those of lock clients, and keys that seem meant to expire.',
  ],
  oldestHoldMs: [
    'ms, or absent',
    'Age of the oldest running hold; 0 if none is seen. Absent while Redis is not read.',
  ],
  sinceGrantMs: [
    'ms, or absent',
    'Time since the last grant. Absent if none was seen since the start, or grants are not followed now.',
  ],
  leaseUseP99: [
    'object or null',
    'The bucket of `redis_lock_lease_peak_use_ratio` with the 99th percentile: `above` and `atMost`, which is null in the last bucket.',
  ],
  renewals: [COUNT, 'Extensions of a lease.'],
  notOwned: [COUNT, 'Releases that found the lock gone: "unlock returned 0".'],
  unmatched: [
    'number, or absent',
    'The part of `notOwned` that came from bugs of the application, and not after a loss.',
  ],
  lost: [COUNT, 'Holds that lost their lock. Those given up at `maxHoldMs` do not count.'],
  overruns: [COUNT, 'Watched locks that expired while their holder was alive.'],
  expired: [COUNT, 'Watched locks that expired without a release.'],
  unknownEnds: [COUNT, 'Holds whose end no source knows.'],
  duplicates: [COUNT, 'Actions that ran twice, where nothing made the second run harmless.'],
  steps: [
    'list',
    '`[holds, lost, expired]` for each step, the oldest first. The last step is still running. `lost` is the larger of `lost` and `overruns`, and a count that is not known is 0.',
  ],
};

export const VERDICT_FIELDS: Fields<Verdict> = {
  answer: [
    'word',
    'The worst answer of all resources and stores: `unsafe`, `unknown`, `trouble`, `safe` or `unjudged`. `safe` is shown as "No loss seen".',
  ],
  sinceAtMs: [
    'wall time',
    'From when on it knows: 15 minutes ago, or later if the exporter or its watch began later.',
  ],
  reasons: ['list', 'Why the answer is not `safe`, the gravest first.'],
  troubles: ['list', 'What needs attention and is no loss, the most urgent first.'],
  warnings: [
    'list',
    'Settings of Redis that can lose locks, reasons why `--discover` may miss some, and risks of locks that may be intended. Each has `store`, `statement` and `advice`. A risk also has `resource`, and an old marker has `held`, as a trouble does.',
  ],
  blindSpots: [
    'list',
    'What the answer `safe` of a resource does not cover: forced unlocks that are not seen, and a long hold that may yet be a hang. The fields are those of `warnings`.',
  ],
  resources: ['list', '`store`, `resource` and `answer` of each resource.'],
};

const STATEMENT = ['text', 'What happened, as a clause. The wording may change.'] as const;
const ADVICE = ['text', 'The next step.'] as const;

export const REASON_FIELDS: Fields<Reason> = {
  answer: ['word', '`unsafe`, `unknown` or `trouble`.'],
  code: ['word', 'The label `reason` of [`redis_lock_verdict`](panels.md#reasons-of-the-verdict).'],
  statement: STATEMENT,
  advice: ADVICE,
  store: STORE,
  resource: ['text', 'Absent if the whole store is concerned, or another database.'],
  database: [
    'number',
    'Only if the reason is another database of the server, in which `--discover` has found locks.',
  ],
  finding: [
    'object',
    '`id`, `kind` and `foundAtMs` of the latest finding with this reason, and their `count`. Absent without any.',
  ],
};

export const TROUBLE_FIELDS: Fields<Trouble> = {
  kind: [
    'word',
    '`refusing`, `deadlock`, `stuck`, `left_over`, `overdue`, `dead_waiters`, `wrong_token`, `saturated`, `failing_calls`, `blocking`, `no_expiry` or `near_lease`.',
  ],
  store: STORE,
  resource: ['text', 'Its resource; empty for `refusing`, which concerns the whole store.'],
  statement: STATEMENT,
  advice: ADVICE,
  critical: ['true or false', 'The shipped rules count it as critical.'],
  held: [
    'object or null',
    'The longest held lock with this trouble: `lock`, `owner`, `heldMs`, `leftMs`, the `calls` that it has `refused` with the `address` of the last, the number of such `locks`, and `address`, `waiters` and `waiting` as in `/api/v1/locks`. `usualHoldMs` is the longest released hold of the resource, if enough were seen. With `--reveal-keys` also `key` and `ownerInfo`.',
  ],
  others: ['list, optional', 'Up to three further locks with this trouble, the newest first.'],
  cycle: [
    'list',
    'Only of a `deadlock`: its locks, each like `held`. The holder of each waits for the next, and that of the last for the first.',
  ],
  free: [
    'object',
    'Only of `dead_waiters`: `lock`, its `waiters`, `freeMs`, and with `--reveal-keys` also `key`.',
  ],
  hot: [
    'object',
    'Only of `saturated`: the busiest such `lock` of the last full minute with its `busyRatio` and `contendedRatio`, the number of such `locks`, and with `--reveal-keys` also `key`.',
  ],
  cause: ['word', 'Only of `refusing`: a `reason` of `redis_lock_refusing_seconds`.'],
};
