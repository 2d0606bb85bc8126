import type { Clock } from '../../../contract/clock.js';
import { OTHER_RESOURCE } from '../../../contract/resource.js';
import type { Settings } from '../../config/settings.js';
import { traceUrl } from '../../config/values.js';
import { kindRow } from '../../findings/kinds.js';
import { type KeptFinding, wholeFinding } from '../../findings/list.js';
import type { ShownFinding } from '../../findings/shown-finding.js';
import type { Timeline } from '../../findings/timeline.js';
import { reportCounts } from '../../metrics/unpublished.js';
import { RECENT_MS } from '../../model/figures.js';
import { chooseHot } from '../../model/hot-choice.js';
import { asRevealed, keepKey, type ShownKey, withMasks } from '../../model/revealed.js';
import type { LockEvidence } from '../../text/hold-bars.js';
import { judgeFindingPaging } from '../resources/paging.js';
import type { Store } from '../store.js';
import { lockWarnings } from '../troubles/lock-warnings.js';
import { withRunningHolds } from '../troubles/running-holds.js';
import { sampledStore } from '../troubles/sampled-store.js';
import { findTroubles } from '../troubles/troubles.js';
import { blindSpotsOf } from './blind-spots.js';
import { withCallsElsewhere } from './calls-elsewhere.js';
import { findLock, type LockName, lockStateOf, missesShortHolds } from './lock-state.js';
import { answerLocks, createTextDigest, type LocksQuery } from './locks-answer.js';
import { missingEventReasons } from './missing-events.js';
import { withOpenPage } from './open-pages.js';
import { describeResources } from './resource-figures.js';
import { heldKeysMatching, lockShownAs, type Matcher, unmasked } from './search.js';
import { judgeStore, type Verdict, type VerdictInput } from './verdict.js';

export type StoreAnswers = ReturnType<typeof createAnswers>;

/** A response whose `store` is `null` when it covers several stores. */
type AboutStores<Answer> = Omit<Answer, 'store'> & { readonly store: string | null };

export type FindingsAnswer = AboutStores<ReturnType<StoreAnswers['findings']>>;
export type FindingAnswer = NonNullable<ReturnType<StoreAnswers['finding']>>;
export type LockNow = ReturnType<StoreAnswers['lockNow']>;
export type HotAnswer = AboutStores<ReturnType<StoreAnswers['hot']>>;
export type ShownHotLock = HotAnswer['locks'][number];

/** The listed findings as they may leave the exporter, so that a page copies only those that have changed. */
const REVEALED = new WeakMap<Settings, WeakMap<ShownFinding, ShownFinding>>();

/**
 * Builds the JSON API's responses about one store (a monitored Redis database), with its current settings. A finding is
 * a detected incident, such as a lost lock.
 */
export function createAnswers(
  of: Store,
  clock: Pick<Clock, 'monoMs' | 'wallMs'>,
  digestOf = createTextDigest(),
) {
  const { state } = of;
  const { ledger, findings, sampling, sinceAtMs } = state;
  const { store, revealKeys, showsSecrets, traceLink } = state.settings;
  const masked = <T>(answer: T) => (showsSecrets ? answer : withMasks(answer));
  const linked = <T extends ShownFinding>(finding: T): T => {
    const { traceId } = finding.holder;
    return traceLink && traceId ? { ...finding, traceUrl: traceUrl(traceLink, traceId) } : finding;
  };
  const withCountedAs = <T extends ShownFinding>(finding: T): T =>
    state.metrics.names.isMerged(finding.resource) ? { ...finding, countedAs: OTHER_RESOURCE } : finding;
  const reveal = <T extends object>(answer: T) => ({
    ...asRevealed(answer, { revealKeys, showsSecrets }),
    keysRevealed: revealKeys,
  });
  const revealed = REVEALED.getOrInsertComputed(state.settings, () => new WeakMap());
  const revealFinding = (finding: ShownFinding) => asRevealed(linked(finding), { revealKeys, showsSecrets });
  const timeline = (lock: string, name = state.keyOf(lock)) => {
    const kept = findings.list.ofLock(lock);
    const { key, keyBase64, maskedKey }: ShownKey =
      name === undefined ? (kept.at(-1)?.shown ?? {}) : keepKey(name);
    const ids = kept.map(({ shown }) => shown.id).reverse();
    return reveal({
      store,
      lock,
      key,
      keyBase64,
      ...(maskedKey !== undefined && { maskedKey }),
      sinceAtMs,
      findings: ids,
      ...holdEvidence(kept),
      ...withEvidence(state.timelines.read(lock), kept),
    });
  };
  const locks = (query: LocksQuery) =>
    masked({
      ...(missesShortHolds(state, 'keys' in query ? undefined : query.resource) && {
        omitsShortHolds: true as const,
      }),
      ...answerLocks(unmasked(state, query), store, sampling?.sampler, {
        revealKeys,
        digestOf,
        sampled: sampledStore(state),
        holderOf: (owner) => ledger.holderOf(owner),
        clientsOf: (lock) => ledger.clientsOf(lock),
      }),
    });
  return {
    findings: () => {
      const saving = of.stateFile?.state ?? ('off' as const);
      const evicted = findings.list.evicted();
      const spentBudgets = state.noteBudgets.spent(clock.monoMs());
      return {
        store,
        /** When the exporter started. */
        sinceAtMs,
        /** Number of findings since the exporter's start, including evicted ones. */
        total: findings.total,
        ...(evicted.length > 0 && {
          /**
           * Present if the list is cut. Each entry counts the evicted findings of one resource: its names in
           * `resources`, their `count`, how many were known to be `withOtherHolder` when they were evicted,
           * `lastFoundAtMs`, and `lastLossAtMs` if proven losses are among them.
           */
          evicted,
        }),
        ...(spentBudgets.length > 0 && {
          /**
           * The resources that have used up their budget of loss notes within a day, so that losses may be missing.
           */
          spentBudgets,
        }),
        /**
         * Whether findings are saved to disk: `ok`, `off` without `--state-dir`, or a `reason` of
         * `redis_lock_state_file_up`.
         */
        saving,
        /** Newest first. */
        findings: findings
          .shown()
          .map((one) => revealed.getOrInsertComputed(one, revealFinding))
          .map(withCountedAs),
        keysRevealed: revealKeys,
      };
    },
    /** One finding by id; undefined if it is unknown or was evicted. */
    finding: (id: string) => {
      const kept = findings.list.find(id);
      if (kept === undefined) return undefined;
      const paging = withOpenPage(kept.shown, findings.shown(), (finding) =>
        judgeFindingPaging(finding, state.coverage.all.get(finding.resource), {
          ...state.policies.factsOf(finding.resource),
          wasMutex: state.policies.wasMutex(finding.resource),
        }),
      );
      const owners = new Set(kept.evidence.entries.map(({ owner }) => owner));
      const near = findings.list
        .ofLock(kept.shown.lock)
        .filter(({ shown }) => owners.has(shown.holder.owner));
      return reveal({ ...withCountedAs(linked(wholeFinding(kept))), paging, ...holdEvidence(near) });
    },
    timeline: (lock: string) => timeline(lock),
    timelineOfKey: (shown: Buffer) => {
      const { lock, key } = lockShownAs(state, shown);
      return timeline(lock, key);
    },
    resources: () => masked(withRunningHolds(describeResources(of, clock.monoMs()), sampledStore(state))),
    verdict: (
      status: VerdictInput['status'],
      resource?: string,
      only = (_: ShownFinding) => true,
    ): Verdict => {
      const [nowMs, monoMs] = [clock.wallMs(), clock.monoMs()];
      const recent = state.history.recent(monoMs);
      const policyOf = (name: string) => state.policies.of(name);
      const sampled = sampledStore(state);
      const hot = {
        locks: state.hotKeys.publish().locks,
        keyOf: (lock: string) => state.keyOf(lock),
        isTakenInTurns: (lock: string) => state.turns.areTaken(lock, monoMs),
      };
      const troubles = findTroubles({ store, recent, policyOf, sampled, hot });
      const shedding = state.watched?.shedding;
      const isTraced = (name: string) => state.inference?.reach.seesForcedUnlocks(name) ?? false;
      const judged = judgeStore({
        status,
        isNotesOnly: state.settings.isNotesOnly,
        isWatchMode: state.settings.sampleMode === 'watch',
        isMerged: resource !== undefined && state.metrics.names.isMerged(resource),
        outage: state.outages.describe(monoMs),
        recovery: state.outages.recovery,
        missingEvents: missingEventReasons(state, monoMs),
        resources: state.history.followed(monoMs),
        recent,
        records: state.coverage.all,
        findings: findings.shown().filter(only),
        pagingEvents: state.metrics.lastEvents.recent(),
        troubles,
        warnings: [
          ...(sampled ? lockWarnings(sampled) : []),
          ...state.clientDatabases.warnings().map((one) => ({ store, ...one })),
          ...state.noteStatus.warnings().map((one) => ({ store, ...one })),
        ],
        hasGuessedExpiries: (name) => monoMs - state.coverage.of(name).guessedExpiryMs < RECENT_MS,
        kindOf: (name) => policyOf(name).kind,
        discovery: state.inference?.discovery.view(),
        hadInternalError: monoMs - state.internalErrorMs < RECENT_MS,
        overload: shedding && monoMs - shedding.lastMs < RECENT_MS ? shedding.givenUp : undefined,
        nowMs,
        resource,
      });
      const verdict = sampled ? { ...judged, blindSpots: blindSpotsOf(judged, sampled, isTraced) } : judged;
      return asRevealed(withCallsElsewhere(verdict, state, hot.locks, monoMs), { revealKeys, showsSecrets });
    },
    hot: (limit: number) => {
      const { endedMonoMs, nextMonoMs, locks, ...report } = state.hotKeys.fullMinute();
      const wallOf = (monoMs: number) => clock.wallMs() - clock.monoMs() + monoMs;
      return reveal({
        store,
        ...report,
        ...(state.settings.sampleMode === 'held' && {
          /** True for a sidecar or shard, which sees only some attempts. */
          isPartial: true as const,
        }),
        /** End of the one-minute window. */
        endedAtMs: endedMonoMs === undefined ? null : wallOf(endedMonoMs),
        /** False until the exporter has seen a whole one-minute window. */
        windowComplete: endedMonoMs !== undefined,
        /** End of the next whole window. */
        nextAtMs: wallOf(nextMonoMs),
        /** Busiest first. */
        locks: chooseHot(locks, limit).map((hot) => ({ store, ...hot, ...keepKey(state.keyOf(hot.lock)) })),
      });
    },
    counts: () => [
      ...reportCounts(state.metrics.families),
      ...state.metrics.unpublished
        .counts()
        .filter(({ labels }) => state.coverage.all.get(labels.resource ?? '')?.showsUnpublished),
    ],
    locks,
    lockNow: (name: LockName) => {
      const found = findLock(state, name);
      const [held] = found.key === undefined ? [] : locks({ keys: [Buffer.from(found.key, 'latin1')] }).locks;
      const { lock, isKnown } = found;
      return {
        store,
        db: state.settings.redisUrl.db,
        lock,
        isKnown,
        held,
        ...lockStateOf(state, found, held),
      };
    },
    heldLocksMatching: (matches: Matcher, limit: number) => {
      const { keys, matching } = heldKeysMatching(state, matches, limit);
      const answer = locks({ keys });
      return answer.sample === 'ok' ? { ...answer, matching } : answer;
    },
    leaseUse: (resource?: string) => state.leaseUse.read(clock.wallMs(), resource),
  };
}

/** The parts of a lock's findings from which every picture draws their holds, so that a hold looks the same in each. */
function holdEvidence(findings: readonly KeptFinding[]): LockEvidence {
  return {
    seenAlive: findings.flatMap(({ shown: { holder, suspectFromUs, holderAliveUs, connections } }) =>
      holderAliveUs === undefined
        ? []
        : { holder, suspectFromUs, holderAliveUs, ...(connections && { connections }) },
    ),
    losses: findings.flatMap(({ shown: { holder, suspectFromUs, damage, loss, work }, evidence }) => {
      if (!damage) return [];
      const commits = evidence.entries.filter(
        ({ kind, owner }) => kind === 'commit' && owner === holder.owner,
      );
      return {
        holder,
        suspectFromUs,
        damage,
        loss,
        commitsMs: [...new Set([...commits.map(({ spanMs }) => spanMs), work?.committedMs])].flatMap(
          (ms) => ms ?? [],
        ),
      };
    }),
  };
}

/**
 * A lock's recent events, preceded by older ones that were evicted from its timeline but are still copied in a finding.
 * Two findings are used: the lock's latest expiry, and its latest finding of any other kind.
 */
function withEvidence({ entries: recent, forgotten }: Timeline, findings: readonly KeptFinding[]) {
  const isExpiry = ({ shown }: KeptFinding) => kindRow(shown.kind).severity === 'expiry';
  const latest = [findings.findLast(isExpiry), findings.findLast((kept) => !isExpiry(kept))];
  const older = new Set(findings.flatMap((kept) => (latest.includes(kept) ? kept.evidence.entries : [])));
  for (const entry of recent) older.delete(entry);
  if (older.size === 0) return { entries: [...recent], omitted: null, forgotten };
  const missing = forgotten - older.size;
  return {
    entries: [...older, ...recent],
    omitted: missing > 0 ? { after: older.size, entries: missing } : null,
    forgotten: 0,
  };
}
