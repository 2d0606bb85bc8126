import type { Clock } from '../../contract/clock.js';
import { DEFAULT_POLICY, type ResourcePolicy } from '../config/policy.js';
import { writeRedisTarget } from '../config/redis-url.js';
import { discovers, type Settings } from '../config/settings.js';
import { type FoundSelection, NOTHING_FOUND } from '../libraries/live-selection.js';
import { type Log, MESSAGES } from '../model/log.js';
import { DISCOVER_RIGHTS } from '../redis/rights.js';
import { Finds, type FoundResource, type UnselectedLocks, type WatchedResources } from './finds.js';
import type { Found } from './found.js';
import type { SavedFinds } from './saved-find.js';
import type { SearchReport } from './search.js';
import { settingsText } from './settings-text.js';
import type { Gap } from './survey.js';

/** Gaps that last until somebody acts. */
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

/** The result of `--discover` for people. */
export interface DiscoveryView {
  /** False until the first keys have been judged. */
  readonly hasLooked: boolean;
  /** Number of resources in the user's own settings. */
  readonly listed: number;
  readonly resources: readonly (FoundResource & { readonly policy: ResourcePolicy })[];
  readonly guesses: readonly Found[];
  /** Locks that no store of this exporter watches. */
  readonly otherDatabases: readonly { readonly db: number; readonly resources: readonly FoundResource[] }[];
  readonly problems: readonly Problem[];
}

interface StoreDiscoveryContext {
  readonly clock: Pick<Clock, 'monoMs' | 'wallMs'>;
  readonly log: Log;
  readonly coverage: {
    readonly all: WatchedResources;
    widened(resource: string): void;
    setUnselected(all: readonly UnselectedLocks[], nowMs: number, isSettled: (name: string) => boolean): void;
  };
  /** Called for each find for which there is no room. */
  readonly onDropped: () => void;
  readonly onSelection: (selection: FoundSelection) => void;
  readonly onPolicies: () => void;
}

/** Applies the reports of a search to one store, and logs what is new. */
export class StoreDiscovery {
  /** Of the found resources. */
  policies: ReadonlyMap<string, ResourcePolicy> = new Map();
  readonly #context: StoreDiscoveryContext;
  readonly #others = new Map<number, Finds>();
  readonly #logged = new Set<string>();
  #settings: Settings;
  #finds: Finds;
  #report: Omit<SearchReport, 'databases'> | undefined;

  constructor(settings: Settings, context: StoreDiscoveryContext) {
    this.#settings = settings;
    this.#context = context;
    this.#finds = new Finds(context.coverage.all, context.onDropped);
  }

  get selection(): FoundSelection {
    return this.#finds.selection;
  }

  wasMutex(resource: string): boolean {
    return this.policies.has(resource) && this.#finds.resources.get(resource)?.wasMutex === true;
  }

  /** Keeps the finds while the Redis is the same. Calls nothing back. */
  reconfigure(settings: Settings): void {
    const isSame = writeRedisTarget(settings.redisUrl) === writeRedisTarget(this.#settings.redisUrl);
    const { coverage, clock, onDropped } = this.#context;
    this.#settings = settings;
    coverage.setUnselected([], clock.monoMs(), () => true);
    if (!isSame || !discovers(settings)) {
      this.#finds = new Finds(coverage.all, onDropped);
      this.#report = undefined;
      this.#others.clear();
    }
    this.policies = this.#policies();
  }

  /** @param isOrphan whether this store reports the locks of a database that is not its own */
  apply({ databases, gaps, unread }: SearchReport, isOrphan: (db: number) => boolean): void {
    const { clock, coverage, onSelection, onPolicies } = this.#context;
    const nowMs = clock.monoMs();
    const before = {
      selection: JSON.stringify(this.selection),
      policies: JSON.stringify([...this.policies]),
    };
    this.#report = { gaps: gaps.filter((gap) => gap !== 'cut' && gap !== 'failed'), unread };
    for (const db of this.#others.keys()) if (!isOrphan(db)) this.#others.delete(db);
    for (const [db, families] of databases) {
      if (db === this.#settings.redisUrl.db) this.#finds.add(families, this.#settings, nowMs);
      else if (isOrphan(db)) this.#findsOf(db).add(families, this.#blankSettings(), nowMs);
    }
    this.policies = this.#policies();
    for (const { name, selectedMs } of this.#finds.resources.values())
      if (selectedMs === nowMs) coverage.widened(name);
    coverage.setUnselected(this.#finds.unselected, nowMs, (name) => this.policies.has(name));
    // Policies come first, so that no expiry is judged without its own.
    if (JSON.stringify([...this.policies]) !== before.policies) onPolicies();
    if (JSON.stringify(this.selection) !== before.selection) onSelection(this.selection);
    this.#log();
  }

  /** Undefined without `--discover`. Times are rounded, so that the file changes seldom. */
  save(): SavedFinds | undefined {
    const { clock } = this.#context;
    const wallOf = (monoMs: number) => Math.round((clock.wallMs() - clock.monoMs() + monoMs) / 1000) * 1000;
    return discovers(this.#settings) ? this.#finds.save(this.#settings, wallOf) : undefined;
  }

  /** Call it before the first report. */
  restore(saved: SavedFinds): void {
    const { clock, onPolicies, onSelection } = this.#context;
    if (!discovers(this.#settings)) return;
    this.#finds.restore(saved, this.#settings, clock);
    this.policies = this.#policies();
    onPolicies();
    onSelection(this.selection);
  }

  /** Undefined without `--discover`. */
  view(): DiscoveryView | undefined {
    if (!discovers(this.#settings)) return undefined;
    const otherDatabases = [...this.#others]
      .map(([db, finds]) => ({ db, resources: [...finds.resources.values()] }))
      .filter(({ resources }) => resources.length > 0);
    return {
      hasLooked: this.#report !== undefined,
      listed: this.#settings.policies.size,
      resources: [...this.#finds.resources.values()].flatMap((resource) => {
        const policy = this.policies.get(resource.name);
        return policy ? [{ ...resource, policy }] : [];
      }),
      guesses: this.#finds.guesses,
      otherDatabases,
      problems: (this.#report?.gaps ?? []).flatMap((gap) => BLIND_SPOTS[gap] ?? []),
    };
  }

  /** The user's selection and the finds, as a file for `--config`. */
  settingsText(): string {
    const settings = this.#settings;
    const databases = [
      { db: settings.redisUrl.db, plan: this.#finds.plan(settings) },
      ...[...this.#others].map(([db, finds]) => ({ db, plan: finds.plan(this.#blankSettings()) })),
    ];
    return settingsText({ gaps: [], unread: [], ...this.#report, databases }, settings);
  }

  #findsOf(db: number): Finds {
    const finds = this.#others.get(db) ?? new Finds();
    this.#others.set(db, finds);
    return finds;
  }

  /** The user's selection is for the store's own database. */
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
    const found = [...this.#finds.resources.values()].filter(({ name }) => !policies.has(name));
    return new Map(found.map((resource) => [resource.name, this.#finds.policyOf(resource, commonPolicy)]));
  }

  /** Patterns may be whole keys, so only resources are logged. */
  #log(): void {
    const { log } = this.#context;
    const isNew = (...fact: unknown[]) => this.#logged.size < this.#logged.add(JSON.stringify(fact)).size;
    const { resources = [], otherDatabases = [] } = this.view() ?? {};
    for (const { name: resource, locks, policy } of resources) {
      const { kind, page } = policy;
      const library = locks[0]?.library?.id;
      if (isNew(resource, library, kind, page)) log.info(MESSAGES.found, { resource, library, kind, page });
    }
    for (const { db, resources: found } of otherDatabases)
      if (isNew(db))
        log.warn('another database has locks, which are not watched', {
          database: db,
          resources: found.map(({ name }) => name).join(' '),
          hint: `end the address with /${db}, or use the settings file that the web UI offers`,
        });
    const { gaps = [] } = this.#report ?? {};
    // A user with few rights has several gaps, and one cure.
    for (const gap of gaps.includes('unreadable') ? (['unreadable'] as const) : gaps) {
      const problem = BLIND_SPOTS[gap];
      if (problem && isNew(gap)) log.warn(problem.statement, { hint: problem.advice });
    }
  }
}
