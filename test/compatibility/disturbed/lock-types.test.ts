// Takes every lock type through pauses, cut connections and expiries on real servers, beside the oldest client. In
// database 2, slow scripts are among the faults.
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type * as today from '../../../client/index.js';
import { DEFAULT_COMMAND_TIMEOUT_MS } from '../../../client/index.js';
import { seededRandom } from '../../support/clocks.js';
import { propertySeed } from '../../support/properties.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { PATIENCE_MS } from '../../support/wait-for.js';
import { loadOldestClient } from '../oldest-client.js';
import { Actor } from './actor.js';
import { Crowd } from './crowd.js';
import { LOSSES, playLateHolder, SLOW_SCRIPT_LOSSES } from './late-holder.js';
import { Referee } from './referee.js';
import { canHoldAtLeast, fenceKeyOf, LONG_MS, type LockType, pick, RIVALS, Site } from './site.js';

const SEED = Number(propertySeed());
const TYPES = Object.keys(RIVALS) as LockType[];
const SAME_KEY: readonly LockType[][] = [
  ['plain', 'plain', 'oldest'],
  ['reentrant', 'reentrant', 'oldest'],
  ['multi', 'multi', 'oldest'],
  ['fair', 'fair', 'oldest'],
  ['read', 'read', 'write', 'write', 'oldest'],
  ['redlock', 'redlock', 'redlock'],
];

const dir = makeTempDir('disturbed');
const running: Actor[] = [];
let oldest: typeof today;
let site: Site;

async function start(type: LockType, commandTimeoutMs = PATIENCE_MS): Promise<Actor> {
  const actor = await Actor.start(site, type, commandTimeoutMs);
  running.push(actor);
  return actor;
}

beforeAll(async () => {
  oldest = await loadOldestClient(dir.path);
});
afterAll(() => dir.remove());

describe.each([0, 2])(
  `lock types in database %i under process pauses, cut connections and expiries (PROPERTY_SEED=${SEED})`,
  (db) => {
    /** The oldest client goes on in database 0 after a slow script, so it must not connect during one. */
    const disturbable = (types: readonly LockType[]) => types.filter((type) => db === 0 || type !== 'oldest');

    beforeAll(async () => {
      site = await Site.start(oldest, db);
    });
    afterEach(async () => {
      await Promise.all(running.splice(0).map((actor) => actor.stop()));
      const stray = await site.strayKeys();
      await site.onAll((redis) => redis.flushall());
      expect(stray, 'keys in another database').toEqual([]);
    });
    afterAll(() => site?.stop());

    it('competing clients never hold conflicting valid leases, and fencing tokens never decrease', async () => {
      const crowd = new Crowd(site);
      for (const types of SAME_KEY) {
        // The clock alone lets fences rise. Only a fence that is ahead of it shows whether the stored one is respected.
        const ahead = `lock:${types[0]}:ahead`;
        const fence = (Date.now() + LONG_MS) * 1000;
        await site.onAll((redis) =>
          redis.set(fenceKeyOf(ahead), `${fence} ${Date.now() * 1000}`, 'PX', 2 * LONG_MS),
        );
        crowd.referee.storedFences.set(ahead, fence);
        for (const key of [`lock:${types[0]}:crowd`, ahead]) {
          const actors = await Promise.all(
            disturbable(types).map((type) => start(type, DEFAULT_COMMAND_TIMEOUT_MS)),
          );
          for (const actor of actors) crowd.add(actor, key);
        }
      }
      await crowd.run(seededRandom(SEED));
      expect(crowd.referee.faults).toEqual([]);
      expect([...crowd.missing], 'never occurred').toEqual([]);
    });

    it.each(disturbable(TYPES))(
      'a %s holder whose lock expired and was taken by another gets proof of the overlap',
      async (type) => {
        const rivals = await Promise.all(RIVALS[type].map((rival) => start(rival)));
        const variants = [false, true].flatMap((watchdog) =>
          (canHoldAtLeast(type) ? [false, true] : [false]).flatMap((holdsAtLeast) =>
            rivals.map((next) => ({ watchdog, holdsAtLeast, next })),
          ),
        );
        // A slow script stops the whole server, so it is played with one variant alone.
        const lanes = db === 0 ? variants : [pick(seededRandom(SEED + TYPES.indexOf(type)), variants)];
        const losses = db === 0 ? LOSSES : SLOW_SCRIPT_LOSSES;
        const plays = lanes.map(async ({ next, ...variant }, lane) => {
          const random = seededRandom(SEED + 100 * TYPES.indexOf(type) + lane);
          const some = () => Array.from({ length: pick(random, [0, 1, 2]) }, () => pick(random, rivals));
          const late = await start(type);
          for (const [index, loss] of losses.entries()) {
            const story = {
              ...variant,
              ...loss,
              key: `lock:${type}:${lane}-${index}`,
              late,
              before: some(),
              after: [next, ...some()],
            };
            await playLateHolder(site, story, random).catch((cause) => {
              throw new Error(
                JSON.stringify(story, (_, value) => (value instanceof Actor ? value.type : value)),
                { cause },
              );
            });
          }
        });
        // All end before a failure is thrown, because their actors are stopped then.
        await Promise.allSettled(plays);
        await Promise.all(plays);
      },
    );

    it.each(['plain', 'reentrant', 'multi', 'fair'] as const)(
      'the fence key of a released %s lock is gone after its short TTL, and the next fencing token is still higher',
      async (type) => {
        const key = `lock:${type}:released`;
        const referee = new Referee();
        const hold = async (actor: Actor) =>
          expect(
            await actor.withLock(key, { leaseMs: LONG_MS }, (held) =>
              referee.granted({ type: actor.type }, held),
            ),
          ).toBeUndefined();
        await hold(await start(type));
        await site.skipShortLife(key);
        expect(await site.admins[0]?.keys(`*{${key}}`)).toEqual([]);
        await hold(await start('oldest'));
        expect(referee.faults).toEqual([]);
      },
    );
  },
);
