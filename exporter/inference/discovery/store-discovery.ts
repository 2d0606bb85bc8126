import type { Clock } from '../../../contract/clock.js';
import { DEFAULT_POLICY, type ResourcePolicy } from '../../config/policy.js';
import { writeRedisTarget } from '../../config/redis-url.js';
import { discovers, type Settings } from '../../config/settings.js';
import { type FoundSelection, NOTHING_FOUND } from '../../libraries/live-selection.js';
import { BoundedMap } from '../../model/bounded-map.js';
import { type Log, MESSAGES } from '../../model/log.js';
import { DISCOVER_RIGHTS } from '../../redis/rights.js';
import type { Discovery, FoundStanding } from '../../store/inference-port.js';
import type { DiscoveryView, RefusingKey } from '../../store/queries/discovery-view.js';
import type { UnselectedLocks } from '../../store/resources/coverage.js';
import type { KeyUses } from '../trace/events.js';
import { mayBeMeantToExpire } from './confirmation.js';
import {
  DiscoveredLocks,
  type DiscoveredLocksContext,
  type DiscoveredResource,
  type WatchedResources,
} from './discovered-locks.js';
import type { ScanReport } from './discovery-loop.js';
import type { Gap } from './keyspace-scan.js';
import type { TraceKnowledge } from './novelty.js';
import { RefusingKeys } from './refusing-keys.js';
import type { SavedDiscovery } from './saved-discovery.js';
import type { KeyFamily } from './seen-keys.js';
import { keysText, settingsText } from './settings-text.js';
import { TracedShapes } from './traced-shapes.js';

/**
 * Maximum number of log lines that are remembered in order to write each only once. It is far above the limit on
 * discovered resources.
 */
const MAX_LOGGED = 10_000;
/**
 * An unchanged sample of keys is evaluated again after this time, because the result also depends on the age of the
 * discovered locks.
 */
const REJUDGE_MS = 20_000;

/** Warnings for the reasons why discovery may miss locks, limited to those that last until the user acts. */
const BLIND_SPOTS: Readonly<Partial<Record<Gap, Problem>>> = {
  unreadable: {
    statement: 'new locks may not be found, because the Redis user may not read all keys',
    advice: `Give the user ${DISCOVER_RIGHTS}, or list your locks and turn --discover off.`,
  },
  refused: {
    statement: 'short locks may not be found, because Redis does not report changed keys',
    advice: 'Allow CLIENT TRACKING, or select short locks with --key-pattern.',
  },
  too_many_shapes: {
    statement: 'locks may not be found, because there are too many different key names',
    advice: 'Select locks that are missing with --key-pattern.',
  },
};

interface Problem {
  readonly statement: string;
  readonly advice: string;
}

interface StoreDiscoveryContext extends Omit<DiscoveredLocksContext, 'watched'> {
  readonly clock: Pick<Clock, 'monoMs' | 'wallMs'>;
  readonly log: Log;
  readonly coverage: {
    readonly all: WatchedResources;
    of(resource: string): { key: string | undefined };
    widened(resource: string): void;
    setUnselected(all: readonly UnselectedLocks[], nowMs: number, isSettled: (name: string) => boolean): void;
  };
  readonly onSelection: (selection: FoundSelection) => void;
  /**
   * Called for each unused resource that was evicted in favour of a new one, before the new resource's policy is
   * published.
   */
  readonly onEvicted: (resource: string) => void;
  readonly onPolicies: () => void;
  /** Called after each scan report was applied. */
  readonly onReport: () => void;
}

/** Applies discovery's scan results to one store (monitored database), and logs newly found resources and problems. */
export class StoreDiscovery implements Discovery {
  /** Policies of the discovered resources, by name. */
  policies: ReadonlyMap<string, ResourcePolicy> = new Map();
  /**
   * The discoveries of the stores that the exporter has added by itself, for other databases in which it found locks.
   */
  added: readonly StoreDiscovery[] = [];
  /** Whether a store of another database on the same server monitors this key. */
  isMonitoredElsewhere: (key: string) => boolean = () => false;
  readonly #context: StoreDiscoveryContext;
  readonly #others = new Map<number, DiscoveredLocks>();
  readonly #logged = new BoundedMap<string, true>(MAX_LOGGED);
  #settings: Settings;
  #discovered: DiscoveredLocks;
  #traced = new TracedShapes();
  #refusing = new RefusingKeys();
  /** Discovery's latest sample of the keys in this store's own database. */
  #seen: readonly KeyFamily[] = [];
  readonly #databases = new Set<number>();
  #report: Omit<ScanReport, 'databases'> | undefined;
  #judged: { readonly evidence: string | undefined; readonly atMs: number } | undefined;

  constructor(settings: Settings, context: StoreDiscoveryContext) {
    this.#settings = settings;
    this.#context = context;
    this.#discovered = new DiscoveredLocks({ ...context, watched: context.coverage.all });
  }

  get traced(): TraceKnowledge {
    return this.#traced;
  }

  get selection(): FoundSelection {
    return this.#discovered.selection;
  }

  /**
   * The server's other databases in which locks were found. The exporter adds a store for each, to monitor it. Empty if
   * the user has named a database.
   */
  get databases(): readonly number[] {
    return this.#settings.isDatabaseNamed ? [] : [...this.#databases];
  }

  /** Whether discovery has scanned this database at least once, and knows no locks in it. */
  get isIdle(): boolean {
    return this.#report !== undefined && this.#discovered.isEmpty;
  }

  /**
   * Callbacks through which the MONITOR reader reports how clients use keys. If a holder uses its token after the key
   * has expired, the key is evaluated at once instead of after the next scan, so that this loss is not missed.
   */
  get uses(): KeyUses {
    return {
      db: this.#settings.redisUrl.db,
      isProven: (key) => this.#traced.isProven(key, this.#context.clock.monoMs()),
      written: (key, how) => this.#traced.written(key, how),
      mayBeLock: (key) => {
        const nowMs = this.#context.clock.monoMs();
        this.#traced.mayBeLock(key, nowMs);
        this.#refusing.asked(key, nowMs);
      },
      deleted: (hold) => this.#traced.deleted(hold, this.#context.clock.monoMs()),
      proven: (hold) => {
        if (!this.#traced.proven(hold, this.#context.clock.monoMs()) || hold.expiredUs === undefined) return;
        this.#judge();
        this.#log();
      },
    };
  }

  standingOf(resource: string): FoundStanding {
    const found = this.unlisted(resource);
    return {
      isUnconfirmed: found?.kind === 'mutex' && !found.isConfirmed,
      mayBeData: found?.mayBeData === true,
      wasMutex: this.#context.clock.monoMs() < (found?.mutexUntilMs ?? -Infinity),
    };
  }

  refusingKeys(): RefusingKey[] {
    return this.#refusing.list(this.#context.clock.monoMs());
  }

  /** A discovered resource for which the settings have no policy. */
  unlisted(resource: string): DiscoveredResource | undefined {
    return this.policies.has(resource) ? this.#discovered.resources.get(resource) : undefined;
  }

  isKindInQuestion(resource: string, { isByDefault }: { readonly isByDefault: boolean }): boolean {
    const { coverage } = this.#context;
    const record = coverage.all.get(resource);
    const policy = this.policies.get(resource);
    if (!record || !discovers(this.#settings) || this.#settings.policies.has(resource)) return false;
    const isKindUnknown = policy
      ? policy.kind === 'unknown'
      : isByDefault && !record.isMarked && record.ends.released === 0;
    return isKindUnknown && mayBeMeantToExpire(record.ends);
  }

  /**
   * Applies new settings. Keeps the discovered locks unless the Redis has changed or `--discover` is off. Calls no
   * callbacks.
   */
  reconfigure(settings: Settings): void {
    const isSame = writeRedisTarget(settings.redisUrl) === writeRedisTarget(this.#settings.redisUrl);
    const { coverage, clock } = this.#context;
    this.#settings = settings;
    this.#judged = undefined;
    coverage.setUnselected([], clock.monoMs(), () => true);
    if (!isSame || !discovers(settings)) {
      this.#discovered = new DiscoveredLocks({ ...this.#context, watched: coverage.all });
      this.#traced = new TracedShapes();
      this.#refusing = new RefusingKeys();
      this.#seen = [];
      this.#databases.clear();
      this.#report = undefined;
      this.#others.clear();
    }
    this.policies = this.#policies();
  }

  /**
   * Updates the discovered locks from discovery's latest sample of keys.
   * @param reportsDatabase whether this store also reports the locks found in the given other database
   */
  apply({ databases, gaps, unread }: ScanReport, reportsDatabase: (db: number) => boolean): void {
    this.#report = { gaps: gaps.filter((gap) => gap !== 'cut' && gap !== 'failed'), unread };
    for (const db of this.#others.keys()) if (!reportsDatabase(db)) this.#others.delete(db);
    for (const [db, families] of databases) {
      if (db === this.#settings.redisUrl.db) this.#seen = families;
      else if (reportsDatabase(db))
        this.#discoveredIn(db).add(families, this.#blankSettings(), this.#context.clock.monoMs());
    }
    for (const [db, { resources }] of this.#others) if (resources.size > 0) this.#databases.add(db);
    this.#judge();
    this.#log();
    this.#context.onReport();
  }

  #judge(): void {
    const { clock, coverage, onSelection, onPolicies } = this.#context;
    const nowMs = clock.monoMs();
    const families = this.#traced.addTo(this.#seen, nowMs);
    const [evidence, last] = [this.#discovered.evidenceOf(families), this.#judged];
    if (evidence !== undefined && evidence === last?.evidence && nowMs - last.atMs < REJUDGE_MS) return;
    this.#judged = { evidence, atMs: nowMs };
    const before = {
      selection: JSON.stringify(this.selection),
      policies: JSON.stringify([...this.policies]),
    };
    const earlier = this.#discovered.resources;
    this.#discovered.add(families, this.#settings, nowMs);
    this.#refusing.follow(this.#discovered.guesses, nowMs);
    this.policies = this.#policies();
    // Keep an example key of each resource that discovery no longer lists. With it the exporter finds the resource that
    // those keys belong to now, and removes the Prometheus series of the old one.
    for (const { name, example } of earlier.values())
      if (!this.#discovered.resources.has(name)) coverage.of(name).key ??= example;
    for (const name of this.#discovered.evicted) if (!this.policies.has(name)) this.#context.onEvicted(name);
    for (const { name, selectedMs } of this.#discovered.resources.values())
      if (selectedMs === nowMs) coverage.widened(name);
    coverage.setUnselected(this.#discovered.unselected, nowMs, (name) => this.policies.has(name));
    // Publish the alerting policies before the new key patterns, so that a newly monitored key has its policy by the
    // time it expires.
    if (JSON.stringify([...this.policies]) !== before.policies) onPolicies();
    if (JSON.stringify(this.selection) !== before.selection) onSelection(this.selection);
  }

  /**
   * State for `--state-dir`; undefined without `--discover`. Times are rounded, so that the file changes less often.
   */
  save(): SavedDiscovery | undefined {
    const { clock } = this.#context;
    const wallOf = (monoMs: number) => Math.round((clock.wallMs() - clock.monoMs() + monoMs) / 1000) * 1000;
    if (!discovers(this.#settings)) return undefined;
    // A database that no longer has locks is not monitored after a restart.
    const idle = this.added.filter(({ isIdle }) => isIdle).map((one) => one.#settings.redisUrl.db);
    return {
      ...this.#discovered.save(this.#settings, wallOf),
      databases: this.databases.filter((db) => !idle.includes(db)),
    };
  }

  /** Restores the discovered locks from `--state-dir`. Call it before the first scan result is applied. */
  restore(saved: SavedDiscovery): void {
    const { clock, onPolicies, onSelection } = this.#context;
    if (!discovers(this.#settings)) return;
    this.#discovered.restore(saved, this.#settings, clock);
    for (const db of saved.databases ?? []) this.#databases.add(db);
    this.policies = this.#policies();
    onPolicies();
    onSelection(this.selection);
  }

  /** The current result for the web UI and the API. Undefined without `--discover`. */
  view(): DiscoveryView | undefined {
    if (!discovers(this.#settings)) return undefined;
    const otherDatabases = [...this.#others]
      .map(([db, discovered]) => ({ db, resources: [...discovered.resources.values()] }))
      .filter(({ resources }) => resources.length > 0);
    return {
      hasScanned: this.#report !== undefined,
      listed: this.#settings.policies.size,
      resources: [...this.#discovered.resources.values()].flatMap((resource) => {
        const policy = this.policies.get(resource.name);
        return policy ? [{ ...resource, policy }] : [];
      }),
      guesses: this.#discovered.unmonitored
        .filter(({ family }) => !this.#isOfOtherDatabase(family))
        .map((guess) => ({ ...guess, seen: keysText([guess]) })),
      otherDatabases,
      problems: (this.#report?.gaps ?? []).flatMap((gap) => BLIND_SPOTS[gap] ?? []),
    };
  }

  /** Redis announces the keys of all databases to each store, where those of the others look too brief to be read. */
  #isOfOtherDatabase({ category, keys }: KeyFamily): boolean {
    return (
      category === 'brief' && keys.length > 0 && keys.every(({ name }) => this.isMonitoredElsewhere(name))
    );
  }

  settingsText(): string {
    const settings = this.#settings;
    const databases = [
      ...[this, ...this.added].map((one) => ({
        db: one.#settings.redisUrl.db,
        plan: one.#discovered.plan(one.#settings),
      })),
      ...[...this.#others].map(([db, discovered]) => ({ db, plan: discovered.plan(this.#blankSettings()) })),
    ];
    return settingsText({ gaps: [], unread: [], ...this.#report, databases }, settings);
  }

  #discoveredIn(db: number): DiscoveredLocks {
    const discovered = this.#others.get(db) ?? new DiscoveredLocks();
    this.#others.set(db, discovered);
    return discovered;
  }

  /**
   * Settings for finding locks in another database. They omit the user's key patterns and policies, which are meant for
   * this store's own database.
   */
  #blankSettings(): Settings {
    return {
      ...this.#settings,
      ...NOTHING_FOUND,
      ignore: this.#settings.ignore,
      policies: new Map(),
      commonPolicy: DEFAULT_POLICY,
    };
  }

  #policies(): ReadonlyMap<string, ResourcePolicy> {
    const { policies, commonPolicy } = this.#settings;
    const found = [...this.#discovered.resources.values()].filter(({ name }) => !policies.has(name));
    return new Map(
      found.map((resource) => [resource.name, this.#discovered.policyOf(resource, commonPolicy)]),
    );
  }

  /** Logs each new resource and problem once. Patterns are never logged, because they may be full key names. */
  #log(): void {
    const { log } = this.#context;
    const isNew = (...fact: unknown[]) => {
      const id = JSON.stringify(fact);
      const wasLogged = this.#logged.has(id);
      this.#logged.setNewest(id, true);
      return !wasLogged;
    };
    const { resources = [], otherDatabases = [] } = this.view() ?? {};
    for (const { name: resource, locks, policy, isOfLibrary } of resources) {
      const { kind, page } = policy;
      const library = locks[0]?.library?.id;
      const guessed = (library !== undefined && !isOfLibrary) || undefined;
      if (isNew(resource, library, kind, page))
        log.info(MESSAGES.found, { resource, library, guessed, kind, page });
    }
    for (const { db, resources: found } of otherDatabases)
      if (this.#settings.isDatabaseNamed && isNew(db))
        log.warn('another database has locks, which are not watched', {
          database: db,
          resources: found.map(({ name }) => name).join(' '),
          hint: `end the address with /${db}, or use the settings file that the web UI offers`,
        });
    const { gaps = [] } = this.#report ?? {};
    // If the Redis user may not read some keys, warn only of that, because the same ACL change fixes the other
    // problems.
    for (const gap of gaps.includes('unreadable') ? (['unreadable'] as const) : gaps) {
      const problem = BLIND_SPOTS[gap];
      if (problem && isNew(gap)) log.warn(problem.statement, { hint: problem.advice });
    }
  }
}
