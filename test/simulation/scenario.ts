/** The lists from which a scenario takes one entry each. The tables of `apps/` and `redis/kinds.ts` define the entries. */
export const LISTS = {
  use: ['mutex', 'try-lock', 'one-of-n', 'leader', 'throttle', 'marker', 'nightly', 'varied'],
  recipe: [
    ...['token', 'retries', 'redisson', 'watchdog', 'host-pid'],
    ...['get-del', 'watch-del', 'plain-del', 'silent-if-late', 'our-client'],
  ],
  connections: ['per-holder', 'pool', 'per-process', 'per-request', 'proxy'],
  redis: ['quiet', 'many-commands', 'many-bytes', 'full-cache', 'no-monitor'],
  incident: ['none', 'deploy', 'killed', 'late', 'forced', 'hang', 'left-over', 'restart'],
} as const;

/** The events of our client arrive, or never do, or it has no emitter. */
export const EMITTER_STATES = ['heard', 'unheard', 'none'] as const;
export type EmitterState = (typeof EMITTER_STATES)[number];

/** Data that looks like locks. `apps/look-alikes.ts` defines it. */
export const LOOK_ALIKE_NAMES = [
  'sessions',
  'one-time-tokens',
  'idempotency-keys',
  'counter',
  'counter-with-limit-1',
] as const;
/** Ordinary data with short expiries, which drawn worlds leave out. `apps/ordinary-data.ts` defines it. */
export const ORDINARY_DATA_NAMES = [
  ...['presence', 'baskets', 'baskets-by-number', 'short-sessions'],
  ...['login-counters', 'running-uploads', 'quotas', 'spending', 'rate-limiters'],
] as const;
export type OrdinaryData = (typeof ORDINARY_DATA_NAMES)[number];
export type LookAlike = (typeof LOOK_ALIKE_NAMES)[number] | OrdinaryData;

export type ListName = keyof typeof LISTS;
export type EntryOf<List extends ListName> = (typeof LISTS)[List][number];
type Entry = EntryOf<ListName>;

/** One application with one resource. Its Redis is that of its world. */
export interface Scenario {
  readonly use: EntryOf<'use'>;
  readonly recipe: EntryOf<'recipe'>;
  readonly connections: EntryOf<'connections'>;
  readonly incident: EntryOf<'incident'>;
  /** The incident strikes the first hold after each of these times. */
  readonly timesMs: readonly number[];
  /** `late`: the longest time by which a holder is late. Default a minute. */
  readonly lateMs?: number;
  /** `try-lock`: how often a refused user tries in all. Default 1. */
  readonly clicks?: number;
  /** `throttle`: every so many requests fail, and release the lock. Default 100. */
  readonly failsEvery?: number;
  /** `our-client`: default `heard`. */
  readonly emitter?: EmitterState;
  /** Every so many holds take three minutes, and are healthy. The lease allows for that. */
  readonly longEvery?: number;
  /** A job takes a lease every minute and never releases it, under the prefix of the other locks or under its own. */
  readonly unreleasedLease?: 'same-prefix' | 'own-prefix';
  /** `token`, `retries`: the holder writes by a script that checks its token, and may return the time that is left. */
  readonly checksToken?: 'plain' | 'with-pttl';
}

/** Scenarios that share one Redis and one exporter. */
export interface World {
  readonly name: string;
  readonly seed: number;
  readonly lengthMs: number;
  readonly redis: EntryOf<'redis'>;
  /** Differences from that kind of Redis. */
  readonly cache?: {
    readonly maxmemory?: number;
    readonly pagesPerS?: number;
    readonly commandsPerS?: number;
  };
  /** Another service opens a connection for each of its five requests a second. */
  readonly hasNeighbour?: boolean;
  readonly lookAlikes?: readonly LookAlike[];
  readonly scenarios: readonly Scenario[];
}

/** Resources of the applications of one world. Without digits, because the exporter takes those for ids. */
export const RESOURCES = [
  ...['orders', 'invoices', 'stock', 'payouts', 'reports', 'tickets', 'refunds', 'parcels'],
  ...['coupons', 'reviews', 'ledger', 'quotes', 'rentals', 'claims', 'salaries', 'bookings'],
];

const WITHOUT_RENEWAL = [
  'redisson',
  'host-pid',
  'get-del',
  'watch-del',
  'plain-del',
  'silent-if-late',
] as const;

/** Entries that do not go together, with the reason. */
const CONFLICTS: readonly (readonly [Entry, readonly Entry[], string])[] = [
  ['leader', WITHOUT_RENEWAL, 'a leader must renew its lock'],
  ['leader', ['per-request'], 'a leader serves no request'],
  ['leader', ['hang', 'left-over'], 'a leader has a short lease, and may hold its lock for any time'],
  ['throttle', ['watchdog'], 'a watchdog would never let the lock expire'],
  ['throttle', ['late', 'forced', 'hang', 'left-over'], 'no work depends on a throttle'],
  ['marker', ['redisson', 'watchdog', 'host-pid', 'our-client'], 'only the holder can release such a lock'],
  ['per-request', ['redisson', 'watchdog', 'our-client'], 'these clients keep their connections'],
  ['watch-del', ['per-process', 'proxy'], 'WATCH needs a connection of its own'],
  ['watchdog', ['left-over'], 'the lock of a dead holder expires soon'],
];

/** Why these entries do not go together; undefined if they do. */
export function conflictOf(entries: readonly string[]): string | undefined {
  const found = CONFLICTS.flatMap(([one, others, reason]) => {
    const other = entries.includes(one) ? others.find((entry) => entries.includes(entry)) : undefined;
    return other === undefined ? [] : [`${one} and ${other} do not go together: ${reason}`];
  });
  return found[0];
}

export function nameOf({ use, recipe, connections, incident }: Scenario): string {
  return [use, recipe, connections, incident].join(' ');
}
