import { expect } from 'vitest';
import type { AcquireOptions, Lease, NotOwnedResult } from '../../../client/index.js';
import type { Random } from '../../../contract/clock.js';
import { type Held, leasesOf } from '../../support/lock-types.js';
import { waitFor } from '../../support/wait-for.js';
import type { Actor } from './actor.js';
import { Referee } from './referee.js';
import { canHoldAtLeast, LONG_MS, pick, type Site } from './site.js';

const MOMENTS = ['while another holds', 'after others left', 'after the short life'] as const;

/** How a holder loses its lock, and when and by which call it asks Redis again. */
export const LOSSES = [
  ...(['pause', 'cut', 'expiry'] as const).flatMap((cause) =>
    MOMENTS.map((moment) => ({ cause, moment, call: 'release' as const })),
  ),
  // Only a lease that still seems valid is checked or renewed in Redis. A grant that Redis lost has no lasting proof.
  ...(['check', 'renew'] as const).flatMap((call) =>
    MOMENTS.slice(0, 2).map((moment) => ({ cause: 'deletion' as const, moment, call })),
  ),
];

/** The holder is cut off, and connects anew while Redis replies BUSY, also to its SELECT. */
export const SLOW_SCRIPT_LOSSES = MOMENTS.map((moment) => ({
  cause: 'slow script' as const,
  moment,
  call: 'release' as const,
}));

export type Story = (typeof LOSSES | typeof SLOW_SCRIPT_LOSSES)[number] & {
  readonly key: string;
  readonly late: Actor;
  readonly watchdog: boolean;
  readonly holdsAtLeast: boolean;
  /** Take the lock before the late holder, and after it, in this order. */
  readonly before: readonly Actor[];
  readonly after: readonly Actor[];
};

/** A lock whose work lasts until `end()`, which resolves with the error of `withLock`. */
interface OpenHold {
  readonly held: Held;
  readonly lease: Lease;
  end(): Promise<Error | undefined>;
}

/** Lets a holder lose its lock to others, and expects Redis's proof of the overlap: the fence of the latest grant. */
export async function playLateHolder(site: Site, story: Story, random: Random): Promise<void> {
  const { key, late, cause, moment, call } = story;
  const referee = new Referee();
  const takeTurns = async (actors: readonly Actor[]) => {
    let hold: OpenHold | undefined;
    for (const actor of actors) {
      expect(await hold?.end()).toBeUndefined();
      const options = {
        leaseMs: LONG_MS,
        ...(canHoldAtLeast(actor.type) && { holdAtLeastMs: pick(random, [0, 20]) }),
      };
      hold = await take(actor, key, () => options);
      referee.granted({ type: actor.type }, hold.held);
    }
    return hold;
  };

  await (await takeTurns(story.before))?.end();
  const lost = await take(late, key, (attempt) => optionsOf(story, attempt));
  if (cause === 'deletion')
    await site.onAll((redis) => redis.del(leasesOf(lost.held).map((lease) => lease.key)));
  else referee.granted({ type: late.type }, lost.held);
  if (cause === 'pause') late.pause();
  if (cause === 'cut' || cause === 'slow script') await late.cut();

  const last = (await takeTurns(story.after)) as OpenHold;
  expect(referee.faults).toEqual([]);
  if (moment !== 'while another holds') await last.end();
  if (moment === 'after the short life') await site.skipShortLife(key);
  await (cause === 'slow script' ? site.duringSlowScript(() => late.recover()) : late.recover());

  const proof = (await lost.lease[call]()) as NotOwnedResult;
  expect(proof).toMatchObject({
    outcome: expect.stringMatching(/expired|stolen/),
    latestFence: last.lease.fence,
  });
  expect(proof.latestFence).toBeGreaterThan(Number(lost.lease.fence));
  expect(await lost.end()).toMatchObject({
    id: 'lease_lost',
    ...(call !== 'release' && { overlapped: true }),
  });
  expect(await last.end(), 'the next holder keeps its lock').toBeUndefined();
}

/** The lease grows with each attempt, because a grant whose answer is slower than its lease is refused. */
function optionsOf({ cause, watchdog, holdsAtLeast }: Story, attempt: number): AcquireOptions {
  const leaseMs = cause === 'deletion' ? LONG_MS : 40 + 20 * attempt;
  return {
    leaseMs,
    watchdog,
    maxHoldMs: cause === 'expiry' ? 2 * leaseMs : LONG_MS,
    ...(holdsAtLeast && { holdAtLeastMs: 30 }),
  };
}

/** Asks until the lock is granted. Each attempt has its own options. */
function take(actor: Actor, key: string, options: (attempt: number) => AcquireOptions): Promise<OpenHold> {
  let attempts = 0;
  const attempt = () =>
    new Promise<OpenHold>((resolve, reject) => {
      const work = (held: Held) =>
        new Promise<void>((finish) => {
          const end = () => {
            finish();
            return ended;
          };
          resolve({ held, lease: leasesOf(held)[0] as Lease, end });
        });
      const ended: Promise<Error | undefined> = actor.withLock(key, options(attempts++), work);
      ended.then(reject, reject);
    });
  return waitFor(attempt, { what: `the ${actor.name} lock ${key}` });
}
