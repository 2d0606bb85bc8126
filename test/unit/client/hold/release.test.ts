import { expect, test } from 'vitest';
import { makeBench } from '../lock-bench.js';

const AHEAD_US = 60_000_000;

interface NewMaster {
  /** From the release until the other holder's grant, by the clock of the old master. */
  readonly grantedUs: number;
  /** The connection breaks while the release is in flight, instead of before it. */
  readonly isResent?: true;
  /** The work ends while the client has no connection. */
  readonly isDelayed?: true;
}

test.each<[string, NewMaster, true | undefined]>([
  ['during the work', { grantedUs: AHEAD_US - 100_000 }, true],
  ['after the work', { grantedUs: AHEAD_US + 100_000 }, undefined],
  ['during the work, by both clocks', { grantedUs: -100_000, isResent: true }, true],
  ['that the old master may have made after the work', { grantedUs: 100_000, isResent: true }, undefined],
  [
    'that the old master may have made while the release waited',
    { grantedUs: -100_000, isDelayed: true },
    undefined,
  ],
])(
  'a new master whose clock is ahead replies to a release with a grant %s',
  async (_, master, hadOtherHolder) => {
    const failOver = () => {
      Object.assign(redis, { info: async () => `run_id:${'b'.repeat(40)}\r\n` });
      redis.emit('close');
      redis.emit('ready');
    };
    const { clock, log, redis, grant } = makeBench({
      wrapScripts: (scripts) => ({
        ...scripts,
        release: async (connection, args) => {
          if (master.isResent) failOver();
          const { serverUs } = (await scripts.release(connection, args)) as { serverUs: number };
          const latest = { latestFence: (lease.fence ?? 0) + 1, latestGrantUs: serverUs + master.grantedUs };
          return { word: 'expired', serverUs: serverUs + AHEAD_US, ...latest };
        },
      }),
    });
    const lease = await grant();
    if (!master.isResent) failOver();
    await clock.advance(2000);
    if (master.isDelayed) Object.assign(redis, { status: 'reconnecting' }).emit('close');
    const released = lease.release();
    await clock.advance(300);
    if (master.isDelayed) Object.assign(redis, { status: 'ready' }).emit('ready');
    await released;
    const { isServerInDoubt, hadOtherHolder: reported } = log.last('release');
    expect([isServerInDoubt, reported]).toEqual([true, hadOtherHolder]);
  },
);
