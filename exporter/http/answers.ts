import type { Clock } from '../../contract/clock.js';
import { writeRedisTarget } from '../config/redis-url.js';
import { discovers } from '../config/settings.js';
import { suggest } from '../config/values.js';
import type { ShownFinding } from '../findings/shown-finding.js';
import type { FoundSelection } from '../libraries/live-selection.js';
import { withMaskedKeys } from '../libraries/whole-keys.js';
import type { ResourceFigures } from '../model/figures.js';
import type { CountedSample } from '../model/report-series.js';
import {
  createAnswers,
  type FindingAnswer,
  type FindingsAnswer,
  type HotAnswer,
  type LockNow,
  type StoreAnswers,
} from '../store/queries/answers.js';
import { type DiscoveryView, withoutWholeKeys } from '../store/queries/discovery-view.js';
import { explainKey, type KeyExplanation } from '../store/queries/key-explanation.js';
import type { LockName } from '../store/queries/lock-state.js';
import { createTextDigest, type LocksAnswer, type LocksQuery } from '../store/queries/locks-answer.js';
import { mergeFindings, mergeHot, mergeLocks } from '../store/queries/merge-answers.js';
import type { Matcher } from '../store/queries/search.js';
import type { StoreStatus } from '../store/queries/status.js';
import { mergeVerdicts, type Verdict, withoutEmpty } from '../store/queries/verdict.js';
import type { LeaseUse } from '../store/resources/lease-use.js';
import type { Store } from '../store/store.js';
import type { Stores } from '../store/stores.js';
import type { ShownTimeline } from '../text/timeline.js';
import { RequestRefused } from './refusals.js';

/**
 * The queries behind the JSON API and the web UI. They cover the stores that a request has selected. A store is one
 * monitored Redis database, and a finding is a detected problem such as a lost lock.
 */
export interface Answers {
  status(): Status;
  /** Locks without expiry come first, then the longest held. */
  locks(query: LocksQuery): LocksAnswer;
  /** For each store, whether this lock is held. */
  lockNow(name: LockName): readonly LockNow[];
  /** The held locks that match a search: up to `limit` of each store. */
  heldLocksMatching(matches: Matcher, limit: number): LocksAnswer;
  /** How much of their leases the holders used in the last hour, for all resources or for one. */
  leaseUse(resource?: string): readonly LeaseUse[];
  findings(): FindingsAnswer;
  /** The finding with this id; undefined if `findings` does not list it. */
  finding(id: string): FindingAnswer | undefined;
  resources(): { readonly resources: readonly ResourceFigures[] };
  /** Whether this resource is counted under `__other__`, because there are too many. */
  isMerged(resource: string): boolean;
  /** The health summary of all locks, or of one resource. @param only selects the findings that it may name */
  verdict(resource?: string, only?: (finding: ShownFinding) => boolean): Verdict;
  hot(limit: number): HotAnswer;
  /** The series for `report`: those of `/metrics`, and the holds that sidecars publish instead. */
  counts(): { readonly counts: readonly CountedSample[] };
  timeline(lock: string): ShownTimeline;
  /**
   * The history of a lock, looked up by its full Redis key.
   * @throws RequestRefused if several stores have the key
   */
  timelineOfKey(key: Buffer): ShownTimeline;
  /** The state of lock discovery, by store name. A value is undefined without `--discover`. */
  discoveries(): ReadonlyMap<string, DiscoveryView | undefined>;
  /**
   * For each store that the user configured with `--discover`, a function that writes a settings file from what was
   * discovered. The file includes the stores that discovery has added.
   */
  settingsFiles(): readonly (() => string)[];
  finds(): FindsAnswer;
  /** The CLI options that connect a command to the Redis of a store. They contain no password. */
  readonly commandOptions: (store: string) => readonly string[];
  /** For each store, whether it monitors this key, and if not, why. */
  explainKey(key: Buffer): readonly KeyExplanation[];
  /**
   * Records that a person released this owner's lock by hand. Returns whether the owner's client reports to this
   * exporter.
   */
  freedByPerson(owner: string): boolean;
}

/** What `--discover` has added to the settings of each store, for the commands that read Redis themselves. */
export interface FindsAnswer {
  readonly stores: readonly {
    readonly store: string;
    /** The store's Redis URL, without the password. */
    readonly redisUrl: string;
    readonly database: number;
    /** True if `--discover` added this store, and false if the user configured it. */
    readonly isAdded: boolean;
    /** Without `--reveal-keys`, a pattern that is a whole key is masked. */
    readonly selection: FoundSelection;
  }[];
}

/** The fields of `/api/v1/status` that the web UI shows. The process adds further ones. */
export interface Status {
  /** The store's name; `null` if the status covers several stores. */
  readonly store: string | null;
  readonly version: string;
  readonly uptimeS: number;
  readonly listeners?: { readonly local: string };
  readonly stores: readonly StoreStatus[];
}

/**
 * Returns the queries for one store, or for all.
 * @param store the store's name; undefined selects all stores
 * @throws RequestRefused for an unknown store
 */
export type AnswersOf = (store?: string) => Answers;

/** Implements the queries on the running stores. One store's result is returned as it is, and several are merged. */
export function answersFrom(
  stores: Stores,
  statusOf: (chosen: readonly Store[]) => Status,
  clock: Pick<Clock, 'monoMs' | 'wallMs'>,
): AnswersOf {
  const digestOf = createTextDigest();
  return (name) => {
    const chosen = chooseStores(stores.byName, name);
    const each = chosen.map((store) => createAnswers(store, clock, digestOf));
    const ask = <A, Merged>(
      question: (answers: StoreAnswers) => A,
      merge: (all: A[]) => Merged,
    ): A | Merged => {
      const all = each.map(question);
      return all.length === 1 ? (all[0] as A) : merge(all);
    };
    return {
      status: () => statusOf(chosen),
      locks: (query) =>
        ask(
          (one) => one.locks(query),
          (all) => mergeLocks(all, 'limit' in query ? query.limit : undefined),
        ),
      lockNow: (name) => each.map((one) => one.lockNow(name)),
      heldLocksMatching: (matches, limit) =>
        ask(
          (one) => one.heldLocksMatching(matches, limit),
          (all) => mergeLocks(all, undefined),
        ),
      leaseUse: (resource) => each.flatMap((one) => one.leaseUse(resource)),
      findings: () => ask((one) => one.findings(), mergeFindings),
      finding: (id) => each.map((one) => one.finding(id)).find(Boolean),
      resources: () => ({ resources: each.flatMap((one) => one.resources()) }),
      isMerged: (resource) => chosen.some(({ state }) => state.metrics.names.isMerged(resource)),
      verdict: (resource, only) => {
        const { stores: statuses, listeners } = statusOf(chosen);
        const all = statuses.flatMap(
          (status, at) => each[at]?.verdict({ ...status, address: listeners?.local }, resource, only) ?? [],
        );
        return mergeVerdicts(
          chosen.some((store) => stores.isAdded(store)) ? withoutEmpty(all) : all,
          resource,
        );
      },
      hot: (limit) =>
        ask(
          (one) => one.hot(limit),
          (all) => mergeHot(all, limit),
        ),
      counts: () => ({ counts: each.flatMap((one) => one.counts()) }),
      // A lock id includes the name of its store, so at most one store has it.
      timeline: (lock) =>
        ask(
          (one) => one.timeline(lock),
          (all) => all.find(isKnown) ?? inNoStore(all, lock),
        ),
      timelineOfKey: (key) =>
        ask(
          (one) => one.timelineOfKey(key),
          (all) => chooseTimeline(all, each, key),
        ),
      discoveries: () =>
        new Map(
          chosen.map(({ settings, state }) => {
            const view = state.inference?.discovery.view();
            return [settings.store, view && !settings.revealKeys ? withoutWholeKeys(view) : view];
          }),
        ),
      settingsFiles: () => {
        const added = stores.all().filter((store) => stores.isAdded(store));
        const given = chosen.some((store) => added.includes(store))
          ? stores.all().filter((store) => !added.includes(store))
          : chosen;
        return given
          .filter(({ settings }) => discovers(settings))
          .flatMap(({ state }) => state.inference?.discovery ?? [])
          .map((discovery) => () => discovery.settingsText());
      },
      finds: () => ({
        stores: chosen
          .filter(({ settings }) => discovers(settings))
          .map((one) => {
            const { store, redisUrl, revealKeys } = one.settings;
            const address = writeRedisTarget({ ...redisUrl, user: undefined, password: undefined });
            return {
              store,
              redisUrl: address,
              database: redisUrl.db,
              isAdded: stores.isAdded(one),
              selection: revealKeys ? one.state.found : withMaskedKeys(one.state.found),
            };
          }),
      }),
      commandOptions: (store) => {
        const { redisUrl } = chosen.find(({ settings }) => settings.store === store)?.settings ?? {};
        return redisUrl
          ? ['--redis-url', writeRedisTarget({ ...redisUrl, user: undefined, password: undefined })]
          : [];
      },
      explainKey: (key) => chosen.map((store) => explainKey(store.state, key.toString('latin1'))),
      freedByPerson: (owner) => stores.freedByPerson(owner, chosen),
    };
  };
}

function chooseStores(byName: ReadonlyMap<string, Store>, name: string | undefined): Store[] {
  if (name === undefined) return [...byName.values()];
  const store = byName.get(name);
  if (store) return [store];
  const names = [...byName.keys()];
  const more = names.length > 10 ? ', …' : '';
  throw new RequestRefused(
    'not_found',
    `This exporter has no such store${suggest(name, names)}; it has ${names.slice(0, 10).join(', ')}${more}`,
  );
}

type StoreTimeline = ReturnType<StoreAnswers['timeline']>;

/** The timeline of the only store that remembers or samples the key. */
function chooseTimeline(
  all: readonly StoreTimeline[],
  each: readonly StoreAnswers[],
  key: Buffer,
): ShownTimeline {
  const known = all.filter((one, at) => isKnown(one) || each[at]?.locks({ keys: [key] }).matching);
  if (known.length <= 1) return known[0] ?? inNoStore(all, null);
  const names = known.map(({ store }) => store).join(', ');
  throw new RequestRefused(
    'bad_query',
    `Several stores have this key: ${names}. Which one is meant? Name it with --store, or the parameter store`,
  );
}

function isKnown({ entries, findings }: StoreTimeline): boolean {
  return entries.length + findings.length > 0;
}

function inNoStore(all: readonly StoreTimeline[], lock: string | null): ShownTimeline {
  return {
    store: null,
    lock,
    findings: [],
    entries: [],
    omitted: null,
    forgotten: 0,
    sinceAtMs: Math.min(...all.map(({ sinceAtMs }) => sinceAtMs)),
    keysRevealed: all.every(({ keysRevealed }) => keysRevealed),
  };
}
