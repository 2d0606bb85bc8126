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
  readonly pageOn: 'expiries' | 'overruns';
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
  pageOn: 'expiries',
  intervalMs: undefined,
};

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
      'What the lock is for. cron and leader are contended by design, leader is held permanently, so the alerts on those conditions skip them. The expiries of cron are not judged. unknown: it was never seen released, so it pages only if a holder comes back with its token, and its expiries open a ticket only with page-on: overruns.',
  },
  page: {
    type: SWITCH,
    default: String(DEFAULT_POLICY.page),
    description:
      'false: alerts about this resource carry page="false", and the example routes open a ticket.',
  },
  expiry: {
    type: choice('required', 'optional', 'none'),
    default: DEFAULT_POLICY.expiry,
    description:
      'What a key without expiry means. required: it pages. optional: it opens a ticket, if the resource is listed or a lock client reports it. none: it is as intended.',
  },
  events: {
    type: choice('expected', 'none'),
    default: DEFAULT_POLICY.events,
    description:
      'none: these locks do not use our lock client, so the alert on missing events leaves them out.',
  },
  'page-on': {
    type: choice('expiries', 'overruns'),
    default: DEFAULT_POLICY.pageOn,
    description:
      'For locks that no lock client reports. expiries: three expired locks within 15 minutes page, also those of killed processes. overruns: they open one ticket for the store. With either value, one lock of a listed mutex that expired while its holder was alive pages.',
  },
  interval: {
    type: { ...INTERVAL, range: `${INTERVAL.range}; only with kind cron` },
    default: '–',
    description: 'Longest time between two acquires. Beyond it the job counts as not run.',
  },
  'hold-limit': {
    type: { ...HOLD_LIMIT, range: `${HOLD_LIMIT.range}; not with kind leader` },
    default: '–',
    description:
      'A hold that lasts longer is trouble, and opens a ticket, even if the lock looks like a leader or a marker. Without it, the limit of a mutex is ten times the longest recent hold, and at least a minute.',
  },
  team: {
    type: TEAM,
    default: '--team',
    description:
      'The label team of the alerts about this resource. An entry with only this field changes nothing else, and its name may be a pattern in which * stands for any text. The name itself wins over patterns, and a longer pattern over a shorter one.',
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
  const paging = pageOn === DEFAULT_POLICY.pageOn ? '' : `, page-on: ${pageOn}`;
  return `kind: ${kind}, page: ${page}, expiry: ${expiry}, events: ${events}${paging}${interval}${limit}`;
}
