// Real clients on the model of Redis, in simulated time. Each client stands for a process.
import { LockClient, type LockClientOptions } from '../../../../client/index.js';
import { seededRandom } from '../../../support/clocks.js';
import { SimulatedConnection, SimulatedProcess, START_MS, Timeline } from '../forms/simulation.js';
import { ModelRedis } from '../model/model-redis.js';
import { type Request, replyTo } from '../model/model-wire.js';

export const ROUND_TRIP_MS = 2;

export function makeSite() {
  const time = new Timeline();
  const clock = new SimulatedProcess(time);
  const server = new ModelRedis('model', () => (START_MS + time.nowMs) * 1000);
  const random = seededRandom(1);
  const attempts: Request[] = [];
  const link = { delayMs: ROUND_TRIP_MS / 2, blockedUntilMs: 0 };
  const serve = (request: Request) => {
    if (request.name === 'acquire') attempts.push(request);
    return replyTo(server, request);
  };
  const fillRandom = (bytes: Buffer) => {
    for (let at = 0; at < bytes.length; at += 4) bytes.writeUInt32LE(random() * 2 ** 32, at);
  };
  const open = (options: Partial<LockClientOptions> = {}) => {
    const redis = new SimulatedConnection(clock, serve, () => ({
      fate: 'answered',
      ...link,
    }));
    return new LockClient({ redis, clock, random, fillRandom, onWarning: () => {}, ...options });
  };
  /** Lets the time pass until the story has ended. */
  const play = async <Result>(story: () => Promise<Result>): Promise<Result> => {
    const result = story();
    await Promise.all([result, time.run(600_000, () => {})]);
    return result;
  };
  return {
    server,
    attempts,
    link,
    time,
    open,
    play,
    now: clock.monoMs,
    wallMs: () => clock.wallMs(),
    sleep: (ms: number) => clock.sleep(ms),
  };
}
