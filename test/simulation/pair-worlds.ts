import { MINUTE, SECOND } from './clock.js';
import type { EntryOf, Scenario, World } from './scenario.js';

export type Row = readonly [EntryOf<'use'>, EntryOf<'recipe'>, EntryOf<'connections'>, EntryOf<'incident'>];

export function scenario([use, recipe, connections, incident]: Row, ...timesMs: number[]): Scenario {
  return { use, recipe, connections, incident, timesMs };
}

/**
 * Nine healthy minutes, then one incident after the other. The exporter restarts when most are over.
 * @param connections `churn`: a neighbour opens and closes connections all the time
 */
function pairs(redis: EntryOf<'redis'>, connections: 'calm' | 'churn', rows: readonly Row[]): World {
  const timeOf = ([, , , incident]: Row, at: number) =>
    incident === 'restart' ? 21 * MINUTE : 9 * MINUTE + at * 20 * SECOND;
  return {
    name: `${redis}-${connections}`,
    seed: 1,
    lengthMs: 25 * MINUTE,
    redis,
    hasNeighbour: connections === 'churn',
    scenarios: rows.map((row, at) => scenario(row, timeOf(row, at))),
  };
}

/** Every pair of entries that go together occurs here. Add a row at the end of its world, so that the others keep their times. */
export const PAIR_WORLDS: readonly World[] = [
  pairs('quiet', 'calm', [
    ['mutex', 'plain-del', 'per-holder', 'late'],
    ['try-lock', 'watchdog', 'proxy', 'late'],
    ['one-of-n', 'redisson', 'per-holder', 'late'],
    ['one-of-n', 'host-pid', 'proxy', 'late'],
    ['one-of-n', 'watch-del', 'per-holder', 'late'],
    ['one-of-n', 'silent-if-late', 'per-holder', 'left-over'],
    ['leader', 'token', 'per-process', 'forced'],
    ['marker', 'retries', 'per-holder', 'none'],
    ['nightly', 'token', 'per-holder', 'none'],
    ['nightly', 'silent-if-late', 'pool', 'forced'],
    ['varied', 'get-del', 'pool', 'hang'],
    ['varied', 'watch-del', 'pool', 'deploy'],
    ['varied', 'our-client', 'pool', 'late'],
    ['one-of-n', 'retries', 'pool', 'none'],
  ]),
  pairs('quiet', 'churn', [
    ['mutex', 'host-pid', 'pool', 'none'],
    ['try-lock', 'token', 'pool', 'late'],
    ['try-lock', 'watch-del', 'per-request', 'restart'],
    ['throttle', 'plain-del', 'per-request', 'deploy'],
    ['nightly', 'watchdog', 'pool', 'deploy'],
    ['nightly', 'our-client', 'proxy', 'late'],
    ['varied', 'retries', 'per-request', 'late'],
    ['varied', 'retries', 'pool', 'deploy'],
    ['varied', 'redisson', 'per-process', 'killed'],
    ['varied', 'get-del', 'pool', 'late'],
    ['varied', 'plain-del', 'per-request', 'forced'],
    ['varied', 'silent-if-late', 'proxy', 'late'],
  ]),
  pairs('many-commands', 'calm', [
    ['mutex', 'redisson', 'per-process', 'deploy'],
    ['try-lock', 'retries', 'proxy', 'killed'],
    ['one-of-n', 'token', 'per-holder', 'hang'],
    ['leader', 'watchdog', 'per-process', 'none'],
    ['throttle', 'get-del', 'pool', 'none'],
    ['marker', 'get-del', 'proxy', 'restart'],
    ['marker', 'silent-if-late', 'proxy', 'killed'],
    ['nightly', 'watch-del', 'per-holder', 'hang'],
    ['varied', 'our-client', 'per-process', 'hang'],
  ]),
  pairs('many-commands', 'churn', [
    ['mutex', 'silent-if-late', 'per-request', 'late'],
    ['one-of-n', 'get-del', 'per-request', 'late'],
    ['throttle', 'silent-if-late', 'per-process', 'restart'],
    ['marker', 'token', 'per-request', 'left-over'],
    ['nightly', 'plain-del', 'pool', 'restart'],
    ['nightly', 'plain-del', 'per-process', 'killed'],
    ['varied', 'token', 'pool', 'late'],
    ['varied', 'redisson', 'pool', 'late'],
    ['varied', 'host-pid', 'per-process', 'forced'],
  ]),
  pairs('many-bytes', 'calm', [
    ['mutex', 'watchdog', 'per-holder', 'forced'],
    ['try-lock', 'redisson', 'per-holder', 'hang'],
    ['try-lock', 'get-del', 'proxy', 'late'],
    ['one-of-n', 'watch-del', 'per-holder', 'none'],
    ['leader', 'token', 'pool', 'deploy'],
    ['leader', 'retries', 'proxy', 'forced'],
    ['throttle', 'our-client', 'pool', 'killed'],
    ['nightly', 'retries', 'per-process', 'restart'],
    ['nightly', 'get-del', 'proxy', 'forced'],
    ['varied', 'watchdog', 'per-process', 'hang'],
  ]),
  pairs('many-bytes', 'churn', [
    ['mutex', 'token', 'per-request', 'late'],
    ['mutex', 'redisson', 'per-process', 'late'],
    ['mutex', 'get-del', 'per-request', 'killed'],
    ['one-of-n', 'host-pid', 'proxy', 'deploy'],
    ['leader', 'token', 'proxy', 'killed'],
    ['throttle', 'token', 'per-holder', 'restart'],
    ['throttle', 'host-pid', 'per-request', 'restart'],
    ['marker', 'plain-del', 'per-process', 'late'],
    ['varied', 'watch-del', 'per-request', 'left-over'],
    ['varied', 'silent-if-late', 'per-request', 'none'],
  ]),
  pairs('full-cache', 'calm', [
    ['mutex', 'redisson', 'per-process', 'late'],
    ['mutex', 'our-client', 'pool', 'left-over'],
    ['try-lock', 'host-pid', 'per-holder', 'late'],
    ['try-lock', 'get-del', 'per-process', 'left-over'],
    ['try-lock', 'get-del', 'per-holder', 'late'],
    ['try-lock', 'silent-if-late', 'pool', 'deploy'],
    ['one-of-n', 'watchdog', 'pool', 'killed'],
    ['throttle', 'redisson', 'proxy', 'none'],
    ['marker', 'watch-del', 'pool', 'forced'],
    ['varied', 'token', 'per-holder', 'late'],
  ]),
  pairs('full-cache', 'churn', [
    ['mutex', 'retries', 'per-request', 'hang'],
    ['mutex', 'host-pid', 'per-process', 'hang'],
    ['try-lock', 'plain-del', 'per-request', 'none'],
    ['one-of-n', 'redisson', 'per-holder', 'restart'],
    ['one-of-n', 'plain-del', 'per-holder', 'hang'],
    ['leader', 'our-client', 'per-holder', 'restart'],
    ['throttle', 'retries', 'per-request', 'none'],
    ['nightly', 'redisson', 'pool', 'left-over'],
    ['varied', 'host-pid', 'per-process', 'left-over'],
  ]),
  pairs('no-monitor', 'calm', [
    ['mutex', 'redisson', 'per-holder', 'late'],
    ['mutex', 'plain-del', 'proxy', 'left-over'],
    ['try-lock', 'watchdog', 'proxy', 'late'],
    ['try-lock', 'plain-del', 'per-process', 'late'],
    ['try-lock', 'our-client', 'per-holder', 'forced'],
    ['try-lock', 'our-client', 'pool', 'deploy'],
    ['one-of-n', 'token', 'per-process', 'late'],
    ['one-of-n', 'redisson', 'pool', 'forced'],
    ['one-of-n', 'host-pid', 'per-process', 'late'],
    ['marker', 'get-del', 'per-holder', 'deploy'],
    ['varied', 'watchdog', 'proxy', 'restart'],
    ['varied', 'our-client', 'pool', 'late'],
  ]),
  pairs('no-monitor', 'churn', [
    ['mutex', 'token', 'per-request', 'restart'],
    ['mutex', 'watch-del', 'per-holder', 'late'],
    ['try-lock', 'token', 'proxy', 'forced'],
    ['try-lock', 'get-del', 'per-holder', 'late'],
    ['one-of-n', 'retries', 'per-request', 'left-over'],
    ['one-of-n', 'silent-if-late', 'per-holder', 'late'],
    ['one-of-n', 'our-client', 'per-process', 'none'],
    ['leader', 'retries', 'pool', 'late'],
    ['throttle', 'watch-del', 'per-holder', 'killed'],
    ['marker', 'silent-if-late', 'proxy', 'hang'],
    ['nightly', 'host-pid', 'per-request', 'killed'],
    ['mutex', 'redisson', 'pool', 'late'],
  ]),
];
