import { HOUR, MINUTE, SECOND } from './clock.js';
import { PAIR_WORLDS, scenario } from './pair-worlds.js';
import { LISTS, ORDINARY_DATA_NAMES, type Scenario, type World } from './scenario.js';

function world(
  name: string,
  minutes: number,
  scenarios: readonly Scenario[],
  rest: Partial<World> = {},
): World {
  return { name, seed: 1, lengthMs: minutes * MINUTE, redis: 'quiet', scenarios, ...rest };
}

function minutes(first: number, last: number, step = 1): number[] {
  return Array.from({ length: (last - first) / step + 1 }, (_, at) => (first + at * step) * MINUTE);
}

const TRY_LOCKS = [
  scenario(['try-lock', 'token', 'per-process', 'none']),
  scenario(['try-lock', 'redisson', 'per-process', 'none']),
];
const THROTTLE = scenario(['throttle', 'redisson', 'per-process', 'none']);
const HANG = ['mutex', 'watchdog', 'per-process', 'hang'] as const;
const LATE_HOLDERS = [scenario(['mutex', 'token', 'per-process', 'late'], ...minutes(3, 7))];
const KILLED_THEN_LATE = [
  scenario(['mutex', 'token', 'per-holder', 'killed'], ...minutes(1, 19)),
  scenario(['mutex', 'token', 'per-process', 'late'], ...minutes(14, 18)),
];
const CACHE = { redis: 'full-cache', hasNeighbour: true } as const;
const PAGES = { redis: 'many-bytes', cache: { pagesPerS: 7 }, hasNeighbour: true } as const;
const MUTEX = scenario(['mutex', 'token', 'per-process', 'none']);

/** Faults that were seen on a real Redis. Each has a control, which differs in one point and was healthy there. */
const SEEN_ON_REDIS: readonly World[] = [
  world('standbys-retry', 8, [scenario(['leader', 'retries', 'per-holder', 'none'])]),
  world('standbys-retry-control', 8, [scenario(['leader', 'token', 'per-holder', 'none'])]),

  world('throttle-released', 5, [{ ...THROTTLE, failsEvery: 15 }]),
  world('throttle-released-control', 5, [{ ...THROTTLE, failsEvery: Infinity }]),

  world('second-hang', 20, [scenario(HANG, 4 * MINUTE, 15 * MINUTE)]),
  world('second-hang-control', 10, [scenario(HANG, 4 * MINUTE)]),

  world(
    'impatient-users',
    10,
    TRY_LOCKS.map((one) => ({ ...one, clicks: 4 })),
  ),
  world('impatient-users-control', 10, TRY_LOCKS),

  world('cache-evicts', 12, LATE_HOLDERS, CACHE),
  world('cache-evicts-control', 12, LATE_HOLDERS, { ...CACHE, cache: { maxmemory: 300 * 2 ** 20 } }),

  world('workers-killed', 22, KILLED_THEN_LATE, PAGES),
  world('workers-killed-control', 22, KILLED_THEN_LATE, { ...PAGES, cache: { pagesPerS: 4 } }),

  world('lease-beside-locks', 9, [{ ...MUTEX, unreleasedLease: 'same-prefix' }]),
  world('lease-beside-locks-control', 9, [{ ...MUTEX, unreleasedLease: 'own-prefix' }]),

  world('checked-write', 8, [{ ...MUTEX, checksToken: 'with-pttl' }]),
  world('checked-write-control', 8, [{ ...MUTEX, checksToken: 'plain' }]),

  world('counter', 6, [MUTEX], { lookAlikes: ['counter-with-limit-1'] }),
  world('counter-control', 6, [MUTEX], { lookAlikes: ['counter'] }),

  world('killed-behind-proxy', 8, [scenario(['mutex', 'token', 'proxy', 'killed'], 4 * MINUTE)]),
  world('killed-behind-proxy-control', 8, [
    scenario(['mutex', 'token', 'per-process', 'killed'], 4 * MINUTE),
  ]),
];

/** Nothing goes wrong in these. */
const HEALTHY: readonly World[] = [
  ...(['quiet', 'no-monitor'] as const).map((redis) =>
    world(`look-alikes-${redis}`, 10, [MUTEX], {
      redis,
      lookAlikes: ['sessions', 'one-time-tokens', 'idempotency-keys', 'counter'],
    }),
  ),
  world('only-data', 25, [], { lookAlikes: ORDINARY_DATA_NAMES }),
  world('rare-long-holds', 16, [
    { ...MUTEX, longEvery: 40 },
    { ...scenario(['varied', 'watchdog', 'pool', 'none']), longEvery: 40 },
  ]),
];

/** Long enough for the rules that wait an hour, and for incidents that come again after their pages have closed. */
const HOURS_LATER = world('hours-later', 150, [
  scenario(['mutex', 'token', 'pool', 'late'], 10 * MINUTE, 2 * HOUR + 5 * MINUTE),
  scenario(['one-of-n', 'redisson', 'pool', 'killed'], 15 * MINUTE, 2 * HOUR + 10 * MINUTE),
  scenario(['try-lock', 'token', 'per-holder', 'left-over'], 20 * MINUTE, 2 * HOUR + 15 * MINUTE),
  scenario(['leader', 'watchdog', 'per-process', 'deploy'], 45 * MINUTE, 2 * HOUR + 20 * MINUTE),
  scenario(['nightly', 'token', 'per-process', 'restart'], 35 * MINUTE, 2 * HOUR),
]);

/** Each recipe without a random token on each kind of connection, with killed holders that must not page, or late ones. */
const HAND_WRITTEN = (['killed', 'late'] as const).map((incident) =>
  world(
    `hand-written-${incident}`,
    14,
    (['host-pid', 'get-del', 'plain-del'] as const).flatMap((recipe) =>
      LISTS.connections.map((kind) => scenario(['try-lock', recipe, kind, incident], ...minutes(6, 10, 2))),
    ),
    { hasNeighbour: true },
  ),
);

/** Our client, whose events never arrive. It must score as it does with `--emitter none`. */
const UNHEARD = (['quiet', 'many-commands', 'no-monitor'] as const).map((redis) =>
  world(
    `unheard-${redis}`,
    12,
    [
      scenario(['mutex', 'our-client', 'pool', 'late'], 5 * MINUTE),
      scenario(['try-lock', 'our-client', 'per-process', 'forced'], 6 * MINUTE),
      scenario(['leader', 'our-client', 'per-holder', 'killed'], 8 * MINUTE),
      scenario(['throttle', 'our-client', 'pool', 'none']),
    ].map((one) => ({ ...one, emitter: 'unheard' })),
    { redis },
  ),
);

/** The worlds that CI plays. */
export const FIXED_SET: readonly World[] = [
  ...PAIR_WORLDS,
  ...SEEN_ON_REDIS,
  ...HEALTHY,
  ...HAND_WRITTEN,
  ...UNHEARD,
  HOURS_LATER,
];

/** Six hours with twelve killed and twelve late holders in each, beside a throttle. */
const KILLED_FOR_HOURS = [
  scenario(['mutex', 'token', 'per-holder', 'killed'], ...minutes(2, 352, 5)),
  { ...scenario(['mutex', 'token', 'pool', 'late'], ...minutes(5, 355, 10)), lateMs: 30 * SECOND },
  { ...scenario(['try-lock', 'redisson', 'pool', 'late'], ...minutes(10, 350, 10)), lateMs: 30 * SECOND },
  scenario(['throttle', 'token', 'per-process', 'none']),
];

/** Too long for CI, so only `--world` plays them. An open stream costs 20 % of a core in each. */
export const LONG_WORLDS: readonly World[] = [
  world('costly-commands', 360, KILLED_FOR_HOURS, {
    redis: 'many-commands',
    cache: { commandsPerS: 23_500 },
    hasNeighbour: true,
  }),
  world('costly-bytes', 360, KILLED_FOR_HOURS, { ...PAGES, cache: { pagesPerS: 40 } }),
];
