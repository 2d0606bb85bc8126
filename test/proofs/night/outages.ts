import { sleep } from '../../../exporter/model/sleep.js';
import type { Chance } from '../../simulation/chance.js';
import { MINUTE, SECOND } from '../../simulation/clock.js';
import type { Site } from '../../simulation/site/site.js';

export const PODS = ['a', 'b', 'c'];

/** The least and the most milliseconds. */
type Lengths = readonly [number, number];

export interface Outage {
  readonly name: string;
  /** One night is drawn from each of these ranges, so that every seed has short and long outages. */
  readonly lengths: readonly Lengths[];
  readonly needsSentinels?: true;
  /** Resolves when the outage is over. */
  play(site: Site, lengthMs: number, chance: Chance): Promise<void>;
}

/** Shorter than the time between two reads of an exporter; too short for `RedisLockRedisDown`; and long enough for it. */
const BRIEF: Lengths = [2 * SECOND, 10 * SECOND];
const MEDIUM: Lengths = [10 * SECOND, 4 * MINUTE];
const LONG: Lengths = [4 * MINUTE, 15 * MINUTE];
/** The default of `busy-reply-threshold`. */
const BUSY_AFTER_MS = 5 * SECOND;

export const OUTAGES: readonly Outage[] = [
  {
    name: 'a stall',
    lengths: [BRIEF, MEDIUM, LONG],
    async play(site, lengthMs, chance) {
      const isScript = chance.pick([true, false]);
      site.setState(site.first, 'frozen');
      if (isScript && lengthMs > BUSY_AFTER_MS)
        site.clock.setTimer(() => site.setState(site.first, 'busy'), BUSY_AFTER_MS);
      await sleep(site.clock, lengthMs);
      site.setState(site.first, 'up');
    },
  },
  {
    name: 'a frozen master',
    lengths: [
      [8 * SECOND, MINUTE],
      [MINUTE, 15 * MINUTE],
    ],
    needsSentinels: true,
    async play(site, lengthMs, chance) {
      const downAfterMs = chance.spread(3 * SECOND, Math.min(30 * SECOND, lengthMs - 3 * SECOND));
      site.setState(site.first, 'frozen');
      site.clock.setTimer(() => failOver(site, chance), downAfterMs);
      await sleep(site.clock, lengthMs);
      site.setState(site.first, 'up');
      site.clock.setTimer(() => site.demote(), 10 * SECOND);
    },
  },
  {
    // The old master takes writes until the Sentinels demote it, and the new one never gets them.
    name: 'a planned failover',
    lengths: [
      [3 * SECOND, 8 * SECOND],
      [8 * SECOND, 12 * SECOND],
    ],
    needsSentinels: true,
    async play(site, lengthMs, chance) {
      failOver(site, chance);
      await sleep(site.clock, lengthMs);
      site.demote();
    },
  },
  {
    name: 'a restart',
    lengths: [BRIEF, MEDIUM, LONG],
    async play(site, lengthMs, chance) {
      const origin = chance.pick(['empty', 'loaded'] as const);
      site.setState(site.first, 'down');
      site.first.closeConnections();
      await sleep(site.clock, lengthMs);
      if (origin === 'empty') site.first.keys.flush();
      site.first.restart(origin);
      site.setState(site.first, 'up');
    },
  },
  {
    name: 'a full memory',
    lengths: [[2 * SECOND, 4 * MINUTE], LONG],
    async play(site, lengthMs) {
      site.first.isFull = true;
      await sleep(site.clock, lengthMs);
      site.first.isFull = false;
    },
  },
  {
    name: 'one pod cut off',
    lengths: [BRIEF, MEDIUM, LONG],
    async play(site, lengthMs, chance) {
      site.cutOff(chance.pick(PODS), chance.pick(['Redis', 'everything'] as const));
      await sleep(site.clock, lengthMs);
      site.heal();
    },
  },
];

/** Promotes a replica that has received every write so far. */
function failOver(site: Site, chance: Chance): void {
  site.second.succeed(site.first);
  site.failOver(chance);
}
