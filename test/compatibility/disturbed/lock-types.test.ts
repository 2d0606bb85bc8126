// Takes every lock type through pauses, cut connections and expiries on real servers, beside the released client. In
// database 2, slow scripts are among the faults.
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type * as today from '../../../client/index.js';
import { DEFAULT_COMMAND_TIMEOUT_MS } from '../../../client/index.js';
import { seededRandom } from '../../support/clocks.js';
import { LOCK_TYPES, type LockType } from '../../support/lock-types.js';
import { propertySeed } from '../../support/properties.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { PATIENCE_MS } from '../../support/wait-for.js';
import { loadReleasedClient } from '../released-client.js';
import { Actor } from './actor.js';
import { Crowd } from './crowd.js';
import { LOSSES, playLateHolder, SLOW_SCRIPT_LOSSES } from './late-holder.js';
import { Referee } from './referee.js';
import { canHoldAtLeast, fenceKeyOf, LONG_MS, pick, RIVALS, Site, VERSIONS, type Version } from './site.js';

const SEED = Number(propertySeed());
/** Both versions take each of these locks. */
const SAME_KEY: readonly LockType[][] = [
  ['plain'],
  ['reentrant', 'plain'],
  ['multi', 'plain'],
  ['fair', 'plain'],
  ['read', 'write', 'plain'],
  ['redlock'],
];

const dir = makeTempDir('disturbed');
const running: Actor[] = [];
let released: typeof today;
let site: Site;

async function start(type: LockType, version: Version, commandTimeoutMs = PATIENCE_MS): Promise<Actor> {
  const actor = await Actor.start(site, type, version, commandTimeoutMs);
  running.push(actor);
  return actor;
}

const startBoth = (types: readonly LockType[], commandTimeoutMs?: number) =>
  Promise.all(types.flatMap((type) => VERSIONS.map((version) => start(type, version, commandTimeoutMs))));

beforeAll(() => {
  released = loadReleasedClient(dir.path);
});
afterAll(() => dir.remove());

describe.each([0, 2])(
  `lock types in database %i under process pauses, cut connections and expiries (PROPERTY_SEED=${SEED})`,
  (db) => {
    beforeAll(async () => {
      site = await Site.start(released, db);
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
          for (const actor of await startBoth(types, DEFAULT_COMMAND_TIMEOUT_MS)) crowd.add(actor, key);
        }
      }
      await crowd.run(seededRandom(SEED));
      expect(crowd.referee.faults).toEqual([]);
      expect([...crowd.missing], 'never occurred').toEqual([]);
    });

    it.each(LOCK_TYPES)(
      'a %s holder whose lock expired and was taken by another gets proof of the overlap',
      async (type) => {
        const rivals = await startBoth(RIVALS[type]);
        const variants = [false, true].flatMap((watchdog) =>
          (canHoldAtLeast(type) ? [false, true] : [false]).flatMap((holdsAtLeast) =>
            rivals.map((next) => ({ watchdog, holdsAtLeast, next })),
          ),
        );
        // A slow script stops the whole server, so it is played with one variant alone.
        const lanes = db === 0 ? variants : [pick(seededRandom(SEED + LOCK_TYPES.indexOf(type)), variants)];
        const losses = db === 0 ? LOSSES : SLOW_SCRIPT_LOSSES;
        const plays = lanes.map(async ({ next, ...variant }, lane) => {
          const random = seededRandom(SEED + 100 * LOCK_TYPES.indexOf(type) + lane);
          const some = () => Array.from({ length: pick(random, [0, 1, 2]) }, () => pick(random, rivals));
          const lates = await startBoth([type]);
          for (const [index, loss] of losses.entries()) {
            const story = {
              ...variant,
              ...loss,
              key: `lock:${type}:${lane}-${index}`,
              late: lates[(SEED + index) % lates.length] as Actor,
              before: some(),
              after: [next, ...some()],
            };
            await playLateHolder(site, story, random).catch((cause) => {
              throw new Error(
                JSON.stringify(story, (_, value) => (value instanceof Actor ? value.name : value)),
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
        await hold(await start(type, 'current'));
        await site.skipShortLife(key);
        expect(await site.admins[0]?.keys(`*{${key}}`)).toEqual([]);
        await hold(await start(type, 'released'));
        expect(referee.faults).toEqual([]);
      },
    );
  },
);
