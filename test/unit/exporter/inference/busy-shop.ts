import { expect, onTestFinished, vi } from 'vitest';
import { clientOf, connectionOf, emitterOf, ourClient } from '../../../simulation/apps/our-client.js';
import { AppProcess } from '../../../simulation/apps/process.js';
import { RELEASE, RENEW } from '../../../simulation/apps/string-recipes.js';
import { Chance } from '../../../simulation/chance.js';
import { SECOND, VirtualClock } from '../../../simulation/clock.js';
import { SimulatedExporter } from '../../../simulation/exporter.js';
import { Network } from '../../../simulation/redis/network.js';
import { ModelRedis } from '../../../simulation/redis/server.js';
import type { EmitterState } from '../../../simulation/scenario.js';
import { sumOf } from '../../../support/exporter-process.js';

export const LEASE_MS = 5000;

/** The real exporter in virtual time, beside a modelled Redis and a shop whose holds the test plays. */
export function busyShop(...flags: string[]) {
  return shopWith({ flags });
}

/** The same with a settings file. */
export async function shopWith({ flags = [], settingsFile }: { flags?: string[]; settingsFile?: string }) {
  const clock = new VirtualClock();
  const chance = new Chance('shop');
  const server = new ModelRedis(clock, [RELEASE, RENEW, ...ourClient('heard').scripts]);
  const network = new Network(server);
  const [errors, log]: [unknown[], string[]] = [network.modelErrors, []];
  const cpu = { isFull: false, busyMs: 0, untilMs: 0 };
  const busyMs = () => {
    if (cpu.isFull) cpu.busyMs += clock.monoMs() - cpu.untilMs;
    cpu.untilMs = clock.monoMs();
    return cpu.busyMs;
  };
  const start = async (own: Chance, more: readonly string[]) => {
    const started = new SimulatedExporter({
      clock,
      network,
      chance: own,
      busyMs,
      settingsFile,
      flags: ['--first-increment-hold', '0s', ...more],
      onLog: (line) => log.push(JSON.parse(line).msg),
      onInternalError: (error) => errors.push(error),
    });
    await started.start();
    return started;
  };
  onTestFinished(() => expect(errors).toEqual([]));
  const exporter = await start(chance, flags);
  let connection = server.connect('10.1.0.1');
  const truth = { granted: 0, released: 0, renewed: 0 };
  const pass = (ms: number) => clock.runUntil(clock.monoMs() + ms);

  /** Takes a lock as redis-py does. */
  const hold = (key: string, holdMs: number, { isRenewed = false, leaseMs = LEASE_MS } = {}) => {
    const token = chance.uuid();
    const run = ({ source }: typeof RELEASE, ...more: string[]) =>
      Number(server.execute(connection, ['EVAL', source, '1', key, token, ...more]));
    if (server.execute(connection, ['SET', key, token, 'NX', 'PX', `${leaseMs}`]) === null) return;
    truth.granted += 1;
    if (isRenewed) clock.setTimer(() => (truth.renewed += run(RENEW, `${LEASE_MS}`)), holdMs / 2);
    clock.setTimer(() => (truth.released += run(RELEASE)), holdMs);
  };

  /** A process with our lock client. */
  const pod = (name: string, state: EmitterState, to = exporter, { lossNotes = true } = {}) => {
    const process = new AppProcess(server, `10.2.0.${name.charCodeAt(0)}`, chance.uuid());
    const own = process.connect();
    const client = clientOf(
      { process, chance },
      {
        lossNotes,
        redis: connectionOf({ send: (...words) => process.sleep(1).then(() => server.execute(own, words)) }),
        emitter: emitterOf({ process, report: to.receive, chance: chance.of(name) }, state),
        random: chance.of(`${name} client`).random,
      },
    );
    return (key: string, holdMs: number, options = {}, commitsMs: readonly number[] = []) =>
      void client
        .withLock(key, { leaseMs: LEASE_MS, watchdog: false, ...options }, (lease) => {
          for (const ms of commitsMs) void process.sleep(ms).then(() => lease.committed());
          return process.sleep(holdMs);
        })
        .then(
          () => (truth.released += 1),
          () => {},
        );
  };

  /** Calls `take` at this interval until the returned function is called. */
  const every = (ms: number, take: (n: number) => void) => {
    let n = 0;
    const next = () => {
      n += 1;
      take(n);
      timer = clock.setTimer(next, ms);
    };
    let timer = clock.setTimer(next, ms);
    return () => timer.cancel();
  };

  await pass(5 * SECOND);
  return {
    exporter,
    server,
    network,
    cpu,
    log,
    truth,
    pass,
    hold,
    pod,
    /** Starts one more exporter. It has not connected to Redis until the clock moves on. */
    another: (...more: string[]) => start(chance.of('another'), more),
    sidecar: (name: string, ...more: string[]) => start(chance.of(name), ['--sample-mode', 'held', ...more]),
    clock,
    every,
    /** A hundred holds a second of 60 to 200 ms on distinct keys, of which one in ten is renewed. */
    orders: () =>
      every(10, (n) => hold(`lock:order:${n}`, chance.between(60, 200), { isRenewed: n % 10 === 0 })),
    /** From now on, only the answers to the exporter's scripts take this time. */
    delayReadings: (ms: number) => {
      const [execute, deliver] = [vi.spyOn(network, 'execute'), network.deliver.bind(network)];
      network.deliver = (arrive) => {
        const isReading = /^eval/i.test(execute.mock.lastCall?.[1][0] ?? '');
        const hasRun = execute.mock.results.at(-1)?.type === 'return';
        if (hasRun) execute.mockClear();
        if (isReading && hasRun) clock.setTimer(arrive, ms);
        else deliver(arrive);
      };
    },
    restartRedis: () => {
      server.restart('empty');
      server.keys.flush();
      connection = server.connect('10.1.0.1');
    },
    total: async (name: string, labels = {}) => sumOf(await exporter.scrape(), `redis_lock_${name}`, labels),
    /** The exporter's commands for each released hold, over this time. */
    commandsPerHold: async (ms: number) => {
      const [commands, holds] = [network.commands, truth.released];
      await pass(ms);
      return (network.commands - commands) / (truth.released - holds);
    },
  };
}
