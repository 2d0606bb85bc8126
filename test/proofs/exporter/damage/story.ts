import fc from 'fast-check';
import { type Lease, LeaseLostError, LockClient } from '../../../../client/index.js';
import { CHECK, connectionOf, emitterOf, ourClient } from '../../../simulation/apps/our-client.js';
import { AppProcess } from '../../../simulation/apps/process.js';
import { Chance } from '../../../simulation/chance.js';
import { SECOND, VirtualClock } from '../../../simulation/clock.js';
import { SimulatedExporter } from '../../../simulation/exporter.js';
import { Network } from '../../../simulation/redis/network.js';
import { ModelRedis } from '../../../simulation/redis/server.js';

const KEY = 'lock:stock:1';
/** Healthy holds come first, so that the central exporter has learned that it gets no reports. */
const START_MS = 40 * SECOND;
const AFTER_MS = 15 * SECOND;

const step = fc.oneof(
  fc.record({ does: fc.constantFrom('work', 'work', 'pause'), ms: fc.integer({ min: 50, max: 6000 }) }),
  fc.record({ does: fc.constantFrom('commit', 'renew'), ms: fc.constant(0) }),
);

/** One hold: the steps of its work, and what others do meanwhile. */
export const stories = fc.record({
  leaseMs: fc.constantFrom(1000, 3000, 8000),
  watchdog: fc.boolean(),
  steps: fc.array(step, { minLength: 3, maxLength: 9, size: 'max' }),
  others: fc.array(
    fc.record({
      does: fc.constantFrom('deleted', 'evicted', 'second holder'),
      atMs: fc.integer({ min: 200, max: 9000 }),
    }),
    { maxLength: 3, size: 'max' },
  ),
  hasSidecars: fc.constantFrom(true, true, false),
  hasNotifications: fc.boolean(),
});
export type Story = typeof stories extends fc.Arbitrary<infer Value> ? Value : never;

/** Plays a story with the real client and the real exporters on the model of Redis. Times are wall times. */
export async function play(story: Story) {
  const clock = new VirtualClock();
  const server = new ModelRedis(clock, [...ourClient('heard').scripts, CHECK]);
  if (story.hasNotifications) server.config.notifications = 'KEA';
  const network = new Network(server);
  const errors: unknown[] = [];
  const losses: unknown[] = [];
  const start = async (name: string, flags: string[]) => {
    const exporter = new SimulatedExporter({
      clock,
      network,
      chance: new Chance(name),
      flags,
      onLog() {},
      onInternalError: (error) => errors.push(error),
    });
    await exporter.start();
    return exporter;
  };
  const central = await start('central', []);
  const sidecarOf = (name: string) => (story.hasSidecars ? start(name, ['--sample-mode', 'held']) : central);
  const sidecar = await sidecarOf('sidecar a');
  const first = podOf(server, 'a', sidecar);
  const second = podOf(server, 'b', await sidecarOf('sidecar b'));
  const truth = {
    goneMs: Infinity,
    leaseEndsMs: [] as number[],
    isRemoved: false,
    commitsMs: [] as number[],
    endMs: Infinity,
  };

  const work = async (lease: Lease) => {
    const { value: token, expiresMs: firstEndMs = Infinity } = server.keys.peek(KEY) ?? {};
    truth.leaseEndsMs.push(firstEndMs);
    server.keys.observe((name, change, { value, expiresMs }) => {
      if (name !== KEY || value !== token || truth.endMs <= clock.wallMs()) return;
      truth.leaseEndsMs.push(expiresMs);
      if (change === 'expired') truth.goneMs = expiresMs;
      if (change === 'deleted' || change === 'evicted')
        Object.assign(truth, { goneMs: clock.wallMs(), isRemoved: true });
    });
    for (const { does, ms } of story.steps) {
      if (does === 'pause') first.process.pause(ms);
      if (does === 'renew') await lease.renew();
      if (does === 'commit') {
        truth.commitsMs.push(clock.wallMs());
        lease.committed();
      }
      await first.process.sleep(ms + 5);
    }
    // The model removes an expired key only when somebody asks for it.
    server.keys.peek(KEY);
    truth.endMs = clock.wallMs();
  };
  const at = (ms: number, act: () => unknown) => clock.setTimer(() => void act(), ms);
  const holdBriefly = ({ client, process }: typeof first, key: string) =>
    client.withLock(key, { leaseMs: 8000, waitMs: 20_000 }, () => process.sleep(700)).catch(() => {});
  for (let ms = 2 * SECOND; ms < START_MS - 3 * SECOND; ms += 3 * SECOND)
    at(ms, () => holdBriefly(first, 'lock:stock:2'));
  const { leaseMs, watchdog } = story;
  at(START_MS, () =>
    first.client
      .withLock(KEY, { leaseMs, waitMs: 1000, watchdog, maxHoldMs: 100 * SECOND }, work)
      .catch((error) => (error instanceof LeaseLostError ? losses : errors).push(error)),
  );
  for (const { does, atMs } of story.others)
    at(START_MS + atMs, () =>
      does === 'second holder'
        ? holdBriefly(second, KEY)
        : server.keys.peek(KEY) && server.keys.remove(KEY, does),
    );
  await clock.runUntil(story.steps.reduce((sum, { ms }) => sum + ms, START_MS + AFTER_MS));

  const findingsOf = (exporter: SimulatedExporter) => {
    const answers = exporter.answers();
    const own = answers.findings().findings.filter(({ loss, holder }) => loss && holder.instance === 'a');
    return own.flatMap(({ id }) => answers.finding(id) ?? []);
  };
  const found = { sidecar: findingsOf(sidecar), central: findingsOf(central) };
  for (const error of [...errors, ...network.modelErrors]) throw error;
  return { truth, found, isLost: losses.length > 0, nowMs: clock.wallMs() };
}

function podOf(server: ModelRedis, name: string, { receive: report }: SimulatedExporter) {
  const chance = new Chance(name);
  const process = new AppProcess(server, name, chance.uuid());
  const connection = process.connect();
  const send = (...words: string[]) => process.sleep(1).then(() => server.execute(connection, words));
  const client = new LockClient({
    redis: connectionOf({ send }),
    emitter: emitterOf({ process, chance, report }, 'heard'),
    clock: process,
    random: chance.of('client').random,
    fillRandom: (bytes) => void bytes.write(chance.hex(2 * bytes.length), 'hex'),
    jointCommands: false,
    onWarning() {},
  });
  return { process, client };
}
