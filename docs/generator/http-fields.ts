import type { LossFacts, OverlapProof, Party } from '../../exporter/findings/finding.js';
import type { ExpiredHold, ShownFinding } from '../../exporter/findings/shown-finding.js';
import type { TimelineEntry } from '../../exporter/findings/timeline.js';
import type { StoreAnswers } from '../../exporter/store/answers/answers.js';
import type { LocksAnswer, ShownLock } from '../../exporter/store/answers/locks-answer.js';

/** Form of a field's value, and what it means. */
export type Field = readonly [form: string, meaning: string];

/** A meaning for each field of an answer: the compiler refuses one that is missing, and one that is not in the answer. */
export type Fields<Answer> = { readonly [Name in keyof Answer]-?: Field };

/** A meaning for each word that a field may have. */
type Words<Word extends string> = { readonly [One in Word]: string };

export const STORE: Field = ['text', 'Name of its store.'];
export const STORE_OR_ALL: Field = [
  'text or null',
  'Name of the store; null when the answer covers several.',
];
const LOCK: Field = ['lock id', 'Names the lock: 16 hex digits, made of store and key.'];
const RESOURCE: Field = ['text', 'Its resource.'];

const SINCE: Field = [
  'wall time',
  'This exporter’s start. Of the time before, it knows only the findings in `--state-dir`.',
];
const REVEALED: Field = ['true or false', 'Whether the exporter runs with `--reveal-keys`.'];
const KEY = {
  key: ['text', 'The full key, where it is known. Only with `--reveal-keys`.'],
  keyBase64: ['base64', 'The same for a key that is no UTF-8. Only with `--reveal-keys`.'],
  maskedKey: [
    'text',
    'The key as the web UI shows it, if its [session id is masked](../security.md#session-ids).',
  ],
} as const;
const OWNER_INFO: Field = [
  'object',
  'Details that the library stored of the holder: `host`, `process`, `thread`, `job`, `name`, `startedAtMs`. `name` may also be that of a BullMQ worker or of a traced connection. Only with `--reveal-keys`.',
];

export const FINDINGS_FIELDS: Fields<ReturnType<StoreAnswers['findings']>> = {
  store: STORE_OR_ALL,
  sinceAtMs: SINCE,
  total: [
    'number',
    'Findings since the start, those that are gone from the list included. Restored ones do not count.',
  ],
  saving: ['word', '`ok`, `off` without `--state-dir`, or a `reason` of `redis_lock_state_file_up`.'],
  keysRevealed: REVEALED,
  findings: ['list', 'Newest first.'],
};

const ADDRESS = ['text', 'Address of its connection, as Redis sees it. Only from the trace.'] as const;

export const FINDING_FIELDS: Fields<ShownFinding> = {
  id: ['text', 'Names the finding: 12 hex digits, also in its log line.'],
  kind: ['word', 'Kind of finding; below.'],
  source: [
    'word',
    '`client`; without our client `trace`, `watch` or `sweep`. `report`: only an application’s report is known.',
  ],
  foundAtMs: [
    'wall time',
    'When this exporter found it, by its own clock. For a loss note: when its client found the loss.',
  ],
  store: STORE,
  resource: RESOURCE,
  lock: LOCK,
  ...KEY,
  library: [
    'word or null',
    'For an expiry or a traced loss: the library that wrote the key, as `--locks-of` names it; null: not known.',
  ],
  holder: ['party', 'Whom it is about: of an overlap, whose work was still on.'],
  other: [
    'party or null',
    'For an overlap, who was granted the lock first meanwhile, as far as known; for a ghost holder, whose key was found (only `owner` is known), null when the key was gone; for a fence regression, who had the higher fence; for a split brain, whom the other master granted the lock; for an expiry, the first holder that was seen after it; for a traced loss, who was granted the lock before the release, which proves no overlap.',
  ],
  others: [
    'list of parties',
    'For an overlap: everybody who was granted the lock meanwhile, earliest first, `other` among them; at most 8. Empty for other kinds.',
  ],
  moreOthers: ['number', 'Further ones that are known of.'],
  suspectFromUs: [
    'Redis time or null',
    'From here on others may have written as well: for an overlap, the earliest grant to another that is known here, so it is too late where the first other reports to another exporter, or not at all; for a ghost holder, the sample that found the key gone or another’s; for a loss, the end of the lease, or the answer that found the lock gone; for a split brain, the later of the two grants; for an expiry, its time. null: not known.',
  ],
  suspectUntilUs: [
    'Redis time or null',
    'When the holder’s work settled, at the earliest; for a split brain, when the first of the two holds ended, or was last confirmed; for a traced loss, when its release arrived. null: not known, or not over.',
  ],
  serverId: ['text or null', 'The Redis server (`run_id`) of these times; null where it is not known.'],
  lengthMs: [
    'ms or null',
    'How long an overlap was: its suspect window; for a split brain, so far; null as long as it is not known, and for other kinds.',
  ],
  approximate: [
    'true or false',
    '`lengthMs` is an estimate: the first other never reported here, so that there may be an earlier one; or an earlier one did, but may have been before the holder; or an end is not known by the server’s clock. Always true of a split brain, whose times are two servers’.',
  ],
  certain: [
    'true, false or null',
    'For a split brain: true when the order of the two servers’ answers proves it, whatever their clocks show. false: it is only likely; that does not page. For an abandoned hold: true when its key was still there shortly before its lease ended. false: no sample read the key then, so it may have been given back without a report. For a loss from the trace or the watch: whether it is proven. null for other kinds.',
  ],
  uncertaintyMs: [
    'ms or null',
    'For a split brain: the true length differs from `lengthMs` by no more than this, since no more is known of the difference of the two servers’ clocks. null for other kinds.',
  ],
  cause: ['word or null', 'Probable cause; below. null where nothing is to be explained.'],
  provenBy: [
    'word or null',
    'Evidence of an overlap; below. For a traced loss: the holder’s command. `report`: an application posted the loss. `note`: its lock client left a note in Redis. null for other kinds.',
  ],
  loss: [
    'loss or null',
    'For a loss, and of an overlap or a ghost holder whose client reported its loss: how it knew, and what it measured. null: no such report.',
  ],
  hold: [
    'hold or null',
    'For an expiry or a traced loss: the hold, up to the end of its lock. null for other kinds.',
  ],
  holderSeenAlive: [
    'true or absent',
    'For an expiry: the process of its holder took, renewed or released a lock afterwards, or `connections` is `open`, so the lock was lost. It may appear later. Absent: not known, which does not mean that the holder died.',
  ],
  holderAliveUs: [
    'Redis time or absent',
    'With `holderSeenAlive`: the holder was alive at least until then. It may have ended its work earlier.',
  ],
  connections: [
    'text or absent',
    'With `--watch-connections`. `open`: every connection from the time of the last grant or renewal outlived the expiry. `closed`: one has closed that may have been the holder’s. `silent`: a host that may be the holder’s has sent nothing since. `unseen`: the connections of that time are not known. Absent: they were not asked.',
  ],
  usualHoldMs: [
    'ms, or absent',
    'The longest hold of its resource that had been released by then. Absent until enough were seen.',
  ],
  shortenedToMs: ['ms, or absent', 'A renewal had brought the expiry forward, and left this much time.'],
  hasEmitter: [
    'true, or absent',
    'Redis showed this hold or its note, and its lock client reports to some exporter. A sidecar or shard may know more.',
  ],
  isLibraryGuessed: [
    'true, or absent',
    '`library` is guessed from the look of the keys or tokens, which other libraries write too.',
  ],
  failover: [
    'text or absent',
    'With the cause `failover`. `not_replicated`: the new master never got the grant. `old_master`: only the old master had the lock, and got no release for it. `granted_twice`: the other master granted it to `other` meanwhile. `missing`: the new master did not have it, and it is not known why. `expired`: its lease ran out during or after the failover.',
  ],
  trace: [
    'object or absent',
    'With `--trace`. `holder`: `awaited`, `came_back`, `not_seen` (within `--trace-window`) or `unfollowed` (it got no window, or a shorter one). `by` (`release`, `renew` or `check`) and `backUs`: its first command after the end of the lock. `releasedUs`: its release, which found the lock gone. `isPlainDelete`: that was a DEL which compared nothing. `untilUs`: until when it was waited for in vain. Absent: the trace did not look for the holder.',
  ],
  report: [
    'object or absent',
    'An application [posted this loss](report-a-loss.md). `atMs` and `serverUs`: when, as wall time and as an estimate of Redis time. `holdMs` and `leaseMs`: as posted. `holder`: a digest of the posted name, which is `ownerInfo.name` of the finding’s holder.',
  ],
  traceUrl: ['text or absent', 'With `--trace-link`: the link to the holder’s `traceId`.'],
  takenOver: [
    'true, false or null',
    'For an abandoned hold: another was granted the lock since. It may turn from false to true later. Always false where `certain` is false: a hold that may have been given back is not called taken over. null for other kinds.',
  ],
  timeline: ['path', 'Path of this listener with the history of the lock.'],
};

export const PARTY_FIELDS: Fields<Party> = {
  owner: ['digest', 'Owner of the hold: the first 16 hex digits of the SHA-1 of its token.'],
  fence: ['number', 'Its fencing number.'],
  grantUs: ['Redis time', 'When it was granted, by the clock of `serverId`.'],
  serverId: ['text', 'The Redis server that granted it.'],
  producer: ['text', 'The emitter that reported it: one client of one run of a process.'],
  app: ['text', 'Its application.'],
  instance: ['text', 'Its process.'],
  traceId: ['text', 'The trace that its call to acquire belonged to.'],
  address: ADDRESS,
  ownerInfo: OWNER_INFO,
};

export const HOLD_FIELDS: Fields<ExpiredHold> = {
  isGrantSeen: [
    'true or false',
    'false: the hold began before it was watched, so `sinceUs` is when it was first seen, and `heldMs` and `renewals` are lower bounds.',
  ],
  sinceUs: ['Redis time', 'Its grant.'],
  heldMs: ['ms', 'From then until the expiry.'],
  leaseMs: [
    'ms or null',
    'The TTL as it was read right after the grant or a renewal, so a few ms below the lease. null: neither was watched.',
  ],
  renewals: ['number or null', 'Renewals that were watched; null: the hold was not followed.'],
};

export const LOSS_FIELDS: Fields<LossFacts> = {
  by: ['word', 'How the client knew, as in the [event](events.md).'],
  sinceGrantMs: ['ms', 'From the grant until it knew.'],
  leaseMs: ['ms', 'The lease.'],
  loopDelayMs: [
    'ms',
    'Worst delay of its event loop during the hold: near the lease, the process stood still.',
  ],
  isAfterMaxHold: ['true', 'The work outlived its key after `maxHoldMs`. Absent otherwise.'],
};

export const PROOFS: Words<OverlapProof> = {
  renew: 'Redis’s answer to a renewal of the holder showed a later fence.',
  check: 'Redis’s answer to a `check()` of the holder showed a later fence.',
  lost: 'The client’s report of the loss showed a later fence.',
  release: 'Redis’s answer to the release of the holder showed a later fence.',
  reports:
    'The reports of two clients, held side by side: the later grant comes before the end of the earlier work.',
};

export const TIMELINE_FIELDS: Fields<ReturnType<StoreAnswers['timeline']>> = {
  store: STORE_OR_ALL,
  lock: LOCK,
  ...KEY,
  keysRevealed: REVEALED,
  sinceAtMs: SINCE,
  findings: ['list', 'Ids of the lock’s findings, the latest first.'],
  seenAlive: ['list', '`holder`, `suspectFromUs` and `holderAliveUs` of those whose holder was seen alive.'],
  entries: [
    'list',
    'In the order in which they arrived here, the oldest first; empty when nothing is remembered.',
  ],
  omitted: [
    'object',
    'The first `after` entries are kept only by a finding, and about `entries` others from before the rest are forgotten. `null`: none are known of.',
  ],
  forgotten: ['number', 'Entries that are forgotten from before the first one.'],
};

export const ENTRY_FIELDS: Fields<TimelineEntry> = {
  kind: [
    'word',
    'A kind of [event](events.md), or a kind of finding; `overlap_end` or `split_brain_end` when the length of one became known.',
  ],
  source: [
    'word',
    'For an event: `client`, `trace`, `watch`, `sweep` or `report`. Only a client’s events have waits, attempts and fences.',
  ],
  outcome: ['word', 'For an event: its outcome, or what detected the loss (`by`).'],
  cause: ['word', 'For a finding: its [cause](#causes).'],
  reason: [
    'word',
    'For an event: its reason; `by_connection` for a traced loss that is only likely. For an overlap’s end: `approximate` where its length is. For a split brain: `proven` or `likely`. For an abandoned hold: `taken_over` when another was granted the lock; `perhaps_released` where `certain` is false.',
  ],
  serverUs: [
    'Redis time',
    'When Redis answered; for a finding, the start of its window. The only time to order by, and only within one `serverId`. A `lost`, `commit`, `fence` or `duplicate` has none.',
  ],
  serverId: ['text', 'The Redis server of `serverUs`.'],
  address: ADDRESS,
  atMs: ['wall time', 'By the client’s clock; for anything else, by this exporter’s.'],
  owner: ['digest', 'Owner of the hold.'],
  fence: ['number', 'Its fencing number.'],
  latestFence: [
    'number',
    'The latest fence of the lock that Redis returned; above `fence`: another was granted. For a finding, the fence of the other.',
  ],
  latestGrantUs: ['Redis time', 'When that one was granted.'],
  settledUs: ['Redis time', 'When the work settled; for an overlap, the end of its window.'],
  leaseMs: ['ms', 'The lease asked for; of a watched lock, its TTL right after the change.'],
  spanMs: [
    'ms',
    'For an acquire: how long it waited. For a loss, release, expiry or commit: since the grant. For the end of an overlap or a split brain: its length.',
  ],
  attempts: ['number', 'For an acquire: commands sent.'],
  loopDelayMs: [
    'ms',
    'For a loss or release: how long the event loop stood still at the worst, during the hold.',
  ],
  producer: ['text', 'The emitter that reported it.'],
  app: ['text', 'Its application; of a lock that no client reports, its library.'],
  instance: ['text', 'Its process.'],
  traceId: ['text', 'For an acquire or a loss: the trace that the call belonged to.'],
  ownerInfo: OWNER_INFO,
};

export const HOT_FIELDS: Fields<ReturnType<StoreAnswers['hot']>> = {
  store: STORE_OR_ALL,
  windowMs: ['ms', 'Length of a window.'],
  endedAtMs: ['wall time or null', 'When the window ended; null before the first is over.'],
  windowComplete: [
    'true or false',
    'false before the first window is over: the rest says nothing then, and `locks` is empty.',
  ],
  nextAtMs: ['wall time', 'When the present window ends, and its locks are shown.'],
  attempts: [
    'number or null',
    'Attempts that clients reported in the window; null when all locks in use are only watched.',
  ],
  keysRevealed: REVEALED,
  isPartial: [
    'true, or absent',
    'From a sidecar or shard, which knows only the calls that are reported to it.',
  ],
  errorBound: [
    'number',
    'No `attempts` of a lock is more than this above the true number, and every lock with more attempts than this is among those counted.',
  ],
  locks: ['list', 'Chosen in turn by held time, by use and by refused attempts. The busiest first.'],
};

export const HOT_LOCK_FIELDS: Fields<ReturnType<StoreAnswers['hot']>['locks'][number]> = {
  store: STORE,
  lock: LOCK,
  ...KEY,
  resource: RESOURCE,
  attempts: [
    'number or null',
    'Commands sent to get it; at most `attemptsError` above the true number. null for a lock that is only watched, which is ranked by its grants.',
  ],
  attemptsError: ['number or null', '0 unless more locks were in use than are counted.'],
  contendedRatio: [
    '0 to 1, or null',
    'Share of the attempts that met a holder; null unless a client or the trace shows them.',
  ],
  refusedAttempts: ['number or null', 'The number of those attempts.'],
  isSaturated: [
    'true or false',
    'It was held at least 80 % of the window, while callers were refused or waited.',
  ],
  isHeldByDesign: [
    'true or false',
    'It is taken for a leader or a throttle, or its resource is no `mutex` or `try`. So its busy share does not rank it.',
  ],
  holds: ['number', 'Holds that ended in the window, and whose length is known.'],
  busyRatio: [
    '0 to 1',
    'Share of the window in which it was held, each hold up to its lease and not beyond a loss.',
  ],
  headroomRatio: ['0 to 1', 'Share of the window in which it was free.'],
  meanHoldMs: ['ms or null', 'Mean work of the holds that ended in the window; null when none did.'],
};

export const LOCKS_FIELDS: Fields<LocksAnswer> = {
  store: STORE_OR_ALL,
  sample: [
    'word',
    '`ok`, or why there is no sample: `starting`, `failed`, `stale`, `stopped`, or `off` with `--sample-mode off`.',
  ],
  reason: ['word or null', 'Why it is not `ok`: a word of the label `reason` of `redis_lock_up`.'],
  takenAtMs: ['wall time or null', 'When the sample was taken; null without a good one.'],
  truncated: ['true or false', 'The sweep was cut, so that locks may be missing or out of date.'],
  matching: ['number', 'Locks that fit the query, those beyond the limit included.'],
  locks: ['list', 'Empty without a good sample.'],
};

export const LOCK_FIELDS: Fields<ShownLock> = {
  store: STORE,
  lock: LOCK,
  resource: RESOURCE,
  type: ['word or null', 'Type of the key as Redis names it; null where it was not asked for.'],
  leftMs: [
    'ms or null',
    'Remaining TTL of the key, extrapolated from the last sample; null: without expiry.',
  ],
  expired: [
    'true or false',
    'Its lease has ended since the last sample (`leftMs` is 0): Redis may have expired it, or given it to another.',
  ],
  owner: [
    'digest or null',
    'Digest of the owner’s token: the value of a string, a field of a hash, a member of a set. Of several owners it is one. null when the content names nobody, or may not be read.',
  ],
  holder: [
    'object or null',
    '`app`, `instance` and `fence` of that owner, where its client reported the hold here; null: not known here.',
  ],
  clients: [
    'list',
    'Each running hold that was reported here, with `owner`, `app`, `instance`, `fence` and `silentInMs`: the time until its client counts as dead, unless it reports again.',
  ],
  library: ['word or null', 'The library that wrote the key, as `--locks-of` names it; null: not known.'],
  ownerInfo: [
    'object or null',
    'Owner details that the library stored: `host`, `process` (a pid or the random id of a client), `thread`, `job`, `name` (chosen by the application), `startedAtMs`. Without `--reveal-keys` the texts are digests, which differ from run to run. null: nothing but a token.',
  ],
  holders: [
    'number or null',
    'Owners of the lock, at most 64: several hold a semaphore, or read under a read/write lock. null: not known.',
  ],
  address: ['text or null', 'Address of the connection that the holder used last. Only the trace knows it.'],
  waiters: ['number or null', 'Callers that wait for it, at least; null: no source shows any.'],
  waiting: [
    'list',
    'The ten of them that the trace has seen waiting longest, each with `owner`, `ownerInfo`, `address` and `waitedMs`.',
  ],
  troubles: ['list', 'Its troubles: `deadlock`, `stuck`, `left_over`, `overdue`, `blocking` or `no_expiry`.'],
  tooLarge: ['boolean', 'The key is too large to read, so its holders are not known.'],
  firstSeenUs: ['Redis time', 'When the present owner was first seen.'],
  lastSeenUs: ['Redis time', 'When it was last sampled.'],
  heldMs: ['ms', 'How long the present hold lasts at least.'],
  renewals: ['number or null', 'Renewals of the present hold since it is watched; else null.'],
  ...KEY,
};
