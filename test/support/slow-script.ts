import type { RedisServer } from './redis-server.js';
import { waitFor } from './wait-for.js';

/** Arguments of a server that replies BUSY almost as soon as a script is slow, and not after five seconds. */
export const BUSY_AT_ONCE = ['--lua-time-limit', '20'];

/** Runs `work` while an endless script makes the server reply BUSY, and then kills the script. */
export async function duringSlowScript<Result>(
  server: RedisServer,
  work: () => Promise<Result>,
): Promise<Result> {
  const [runner, killer] = [server.client(), server.client()];
  await Promise.all([runner.ping(), killer.ping()]);
  const script = runner.eval('while true do end', 0).catch(() => {});
  await waitFor(
    () =>
      killer.ping().then(
        () => false,
        (error: Error) => error.message.startsWith('BUSY'),
      ),
    { what: 'Redis to reply BUSY' },
  );
  try {
    return await work();
  } finally {
    await killer.script('KILL');
    await script;
    runner.disconnect();
    killer.disconnect();
  }
}
