import { TEAM } from './teams.js';
import { choice, duration, SWITCH, type ValueType, writeDuration } from './values.js';

export const POLICIES_KEY = 'resources';
/** The entry of `resources:` that applies to every resource without a policy of its own. */
export const ALL_RESOURCES = '*';

/**
 * Per-resource settings for the alerts, so that nobody has to edit an alert rule for one resource. {@link
 * POLICY_FIELDS} describes each field.
 */
export interface ResourcePolicy {
  readonly kind: 'mutex' | 'try' | 'cron' | 'leader' | 'unknown';
  readonly page: boolean;
  readonly expiry: 'required' | 'optional' | 'none';
  readonly events: 'expected' | 'none';
  /** Undefined unless the user set it, because the default depends on the kind: see {@link isOverrunsOnly}. */
  readonly pageOn: 'expiries' | 'overruns' | undefined;
  /** Longest expected time between two acquires. Only with kind `cron`. */
  readonly intervalMs: number | undefined;
  /** Holding a lock for longer than this is reported. Default: derived from how long released locks were held. */
  readonly holdLimitMs?: number | undefined;
}

/** Defaults for resources and fields that the file omits. */
export const DEFAULT_POLICY: ResourcePolicy = {
  kind: 'mutex',
  page: true,
  expiry: 'optional',
  events: 'expected',
  pageOn: undefined,
  intervalMs: undefined,
};

/**
 * Whether repeated expiries open a ticket instead of paging. Keys of the kind `unknown` may be meant to expire, so by
 * default their expiries do neither.
 */
export function isOverrunsOnly({ kind, pageOn }: ResourcePolicy): boolean {
  return pageOn === undefined ? kind !== 'unknown' : pageOn === 'overruns';
}

interface PolicyField {
  readonly type: ValueType<unknown>;
  readonly default: string;
  readonly description: string;
}

const INTERVAL = duration(60_000, 2_880_000_000);
const HOLD_LIMIT = duration(1000, 2_880_000_000);

/**
 * The fields of a policy, by their keys in the settings file. The options reference is generated from this table too.
 */
export const POLICY_FIELDS: Readonly<Record<string, PolicyField>> = {
  kind: {
    type: choice('mutex', 'try', 'cron', 'leader', 'unknown'),
    default: DEFAULT_POLICY.kind,
    description:
      'What the lock is for. The contention alert skips try, cron and leader. A leader may be held ' +
      'permanently, and a cron lock may expire. unknown is for keys that were never seen released: they ' +
      'page only if a late holder sends its token, and their expiries open a ticket only if you set ' +
      'page-on: overruns explicitly.',
  },
  page: {
    type: SWITCH,
    default: String(DEFAULT_POLICY.page),
    description:
      'With false, this resource’s alerts carry page="false", and the example routes open a ticket instead ' +
      'of paging.',
  },
  expiry: {
    type: choice('required', 'optional', 'none'),
    default: DEFAULT_POLICY.expiry,
    description:
      'Whether the lock’s key must have an expiry. required: a key without one pages. optional: such a key ' +
      'opens a ticket, if the resource has a policy, was discovered or is reported by a lock client. none: ' +
      'no alert fires.',
  },
  events: {
    type: choice('expected', 'none'),
    default: DEFAULT_POLICY.events,
    description:
      'Set none if the holders of these locks are not meant to report to an exporter. The status and the alert then do not miss their events.',
  },
  'page-on': {
    type: choice('expiries', 'overruns'),
    default: 'overruns',
    description:
      'What three expiries within 15 minutes cause, if no lock client reports the locks. expiries: a page, ' +
      'even if the holders were killed. overruns: one ticket for the store. With either value, a configured ' +
      'or discovered mutex pages if it expires while its holder is alive.',
  },
  interval: {
    type: { ...INTERVAL, range: `${INTERVAL.range}; only with kind try or cron` },
    default: '–',
    description:
      'The longest expected time between two acquires. After a quarter more, a ticket says that the job did not run.',
  },
  'hold-limit': {
    type: { ...HOLD_LIMIT, range: `${HOLD_LIMIT.range}; not with kind leader` },
    default: '–',
    description:
      'A longer hold opens a ticket, even if the lock looks like a leader’s or a unique job’s. The default ' +
      'is ten times the longest recent hold, and at least a minute.',
  },
  team: {
    type: TEAM,
    default: '--team',
    description:
      'The label team of this resource’s alerts. An entry with only this field changes nothing else, and ' +
      'its name may contain * for any text. An exact name overrides patterns, and a longer pattern ' +
      'overrides a shorter one.',
  },
};

/** The entries of `resources` as they may be written in the file: each name with its fields on one line. */
export function writeResources(
  policies: ReadonlyMap<string, ResourcePolicy>,
  teams: ReadonlyMap<string, string> = new Map(),
): [name: string, text: string][] {
  return [...new Set([...policies.keys(), ...teams.keys()])].map((name) => {
    const [policy, team] = [policies.get(name), teams.get(name)];
    const fields = [policy && writePolicy(policy), team && `team: ${JSON.stringify(team)}`];
    return [name, `{ ${fields.filter(Boolean).join(', ')} }`];
  });
}

function writePolicy(policy: ResourcePolicy): string {
  const { kind, page, expiry, events, pageOn, intervalMs, holdLimitMs } = policy;
  const limit = holdLimitMs === undefined ? '' : `, hold-limit: ${writeDuration(holdLimitMs)}`;
  const interval = intervalMs === undefined ? '' : `, interval: ${writeDuration(intervalMs)}`;
  const paging = pageOn === undefined ? '' : `, page-on: ${pageOn}`;
  return `kind: ${kind}, page: ${page}, expiry: ${expiry}, events: ${events}${paging}${interval}${limit}`;
}
