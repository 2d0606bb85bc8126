// The set-ups in which every incident must reach a person. Each value's name is its words in the titles of tests.
import type { AcquireOptions, Lease, LockClient } from '../../../client/index.js';

export interface Layout {
  /** The exporter to which the service's pods report. */
  readonly reportsTo: 'central' | 'sidecar';
  readonly lacksCentral?: true;
  /** The service's earlier runs were reported to the central exporter, which keeps running. */
  readonly hasMoved?: true;
  /** A second, healthy service reports to this exporter. */
  readonly neighbour?: Layout['reportsTo'];
}

export interface Key {
  /** The key as the service's code has it. */
  readonly of: (id: number) => string;
  readonly keyPrefix?: string;
  readonly resource: string;
  /** Its resource if no policy has the name `resource`. */
  readonly unnamed?: string;
  /** Whether a central exporter follows the key in Redis. No exporter has settings for keys. */
  readonly isWatched: boolean;
}

export interface Policy {
  readonly kind?: 'try' | 'cron';
  /** Another team's job loses locks in five resources at once, just before the incident and then every 20 minutes. */
  readonly hasOtherTeam?: true;
}

type Work = (lease: Lease) => Promise<void>;
/** @param leastMs the `holdAtLeastMs` of a call that has one */
type Call = (
  client: LockClient,
  key: string,
  options: AcquireOptions,
  work: Work,
  leastMs: number,
) => Promise<void>;

export const LAYOUTS = {
  'one exporter': { reportsTo: 'central' },
  sidecars: { reportsTo: 'sidecar' },
  'a sidecar alone': { reportsTo: 'sidecar', lacksCentral: true },
  'just moved to sidecars': { reportsTo: 'sidecar', hasMoved: true },
  'a sidecar beside a service without': { reportsTo: 'sidecar', neighbour: 'central' },
  'no sidecar beside a service with one': { reportsTo: 'central', neighbour: 'sidecar' },
} as const satisfies Record<string, Layout>;

export const KEYS = {
  'lock:KIND:ID': { of: (id) => `lock:order:${id}`, resource: 'order', isWatched: true },
  'a fixed name': { of: () => 'lock:payroll', resource: 'payroll', unnamed: 'default', isWatched: true },
  'a key outside lock:': { of: (id) => `checkout:${id}`, resource: 'checkout', isWatched: false },
  keyPrefix: { of: (id) => `lock:order:${id}`, keyPrefix: 'app:', resource: 'app:order', isWatched: false },
} as const satisfies Record<string, Key>;

export const POLICIES = {
  'no policy': {},
  'kind try': { kind: 'try' },
  'kind cron': { kind: 'cron' },
  'another team': { hasOtherTeam: true },
} as const satisfies Record<string, Policy>;

export const CALLS = {
  withLock: (client, key, options, work) => client.withLock(key, options, work),
  holdAtLeastMs: (client, key, options, work, holdAtLeastMs) =>
    client.withLock(key, { ...options, holdAtLeastMs }, work),
  acquire: async (client, key, options, work) => {
    const lease = await client.acquire(key, options);
    await work(lease).finally(() => lease.release());
  },
  'a fair lock': (client, key, options, work) => client.fair.withLock(key, options, work),
} as const satisfies Record<string, Call>;

/** The number of runs before the incident. */
export const HISTORIES = { 'three runs': 3, 'thousands of runs': 2000 } as const;

export interface Setup {
  readonly layout: Layout;
  readonly key: Key;
  readonly policy: Policy;
  readonly call: Call;
  readonly history: number;
}

export function resourceOf({ key, policy }: Setup): string {
  return policy.kind ? key.resource : (key.unnamed ?? key.resource);
}

/** The other team, and its resources. */
export const OTHERS = { team: 'batch', resources: ['export', 'import', 'invoice', 'mail', 'sync'] };

/** The settings file of every exporter. */
export function settingsOf({ key, policy: { kind, hasOtherTeam } }: Setup): string {
  if (!hasOtherTeam) return JSON.stringify({ resources: kind ? { [key.resource]: { kind } } : {} });
  const others = Object.fromEntries(OTHERS.resources.map((name) => [name, { team: OTHERS.team }]));
  return JSON.stringify({ team: 'platform', resources: { ...others, '*': { team: 'shop' } } });
}
