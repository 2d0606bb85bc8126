import type { Lease } from '../../../../client/index.js';
import { Chance } from '../../../simulation/chance.js';
import { SECOND, VirtualClock } from '../../../simulation/clock.js';
import { SimulatedExporter } from '../../../simulation/exporter.js';
import { Network } from '../../../simulation/redis/network.js';
import { lockConnection } from '../../../simulation/site/client-connection.js';
import { redisOfExporter } from '../../../simulation/site/exporter-connections.js';
import { Site } from '../../../simulation/site/site.js';
import { SIDECAR } from '../../company/company.js';
import { type Outcome, Pod } from '../../pod.js';
import type { Failover, Story } from './story.js';
import { KEY, Truth } from './truth.js';

/** Healthy holds come first, so that the central exporter has learned that it gets no reports. */
const START_MS = 40 * SECOND;
const AFTER_MS = 15 * SECOND;

export type Played = Awaited<ReturnType<typeof play>>;
export type Finding = Played['found']['central'][number];

/** Plays a story with the real client and the real exporters on the model of Redis. */
export async function play(story: Story) {
  const { leaseMs, watchdog, failover } = story;
  const clock = new VirtualClock();
  const site = new Site(clock, { hasSentinels: failover !== undefined });
  if (story.hasNotifications) site.first.config.notifications = 'KEA';
  const network = new Network(site.first);
  const truth = new Truth(site);
  const central = await startExporter(site, network, 'central', []);
  const sidecarOf = (host: string) =>
    story.hasSidecars ? startExporter(site, network, host, SIDECAR) : central;
  const sidecar = await sidecarOf('a');
  const first = startPod(site, 'a', sidecar, story);
  const second = startPod(site, 'b', await sidecarOf('b'), story);

  let outcome: Outcome | undefined;
  for (let ms = 2 * SECOND; ms < START_MS - 3 * SECOND; ms += 3 * SECOND)
    at(site, ms - START_MS, () => holdBriefly(first, 'lock:stock:2'));
  at(site, 0, async () => {
    const options = { leaseMs, waitMs: 1000, watchdog, maxHoldMs: 100 * SECOND };
    outcome = await first.call(KEY, (client) =>
      client.withLock(KEY, options, (lease) => work(story, first, lease, truth)),
    );
  });
  for (const { does, atMs } of story.others)
    at(site, atMs, () =>
      does === 'second holder'
        ? holdBriefly(second, KEY)
        : truth.master.keys.peek(KEY) && truth.master.keys.remove(KEY, does),
    );
  const demotedMs = failover ? scheduleFailover(site, failover, truth, second) : 0;
  const workMs = story.steps.reduce((sum, { ms }) => sum + ms, 0);
  await clock.runUntil(START_MS + Math.max(workMs, demotedMs) + AFTER_MS);

  for (const error of [...site.errors, ...network.modelErrors]) throw error;
  if (outcome !== 'done' && outcome !== 'lost') throw new Error(`The call ended as ${outcome}`);
  const found = { sidecar: findingsOf(sidecar), central: findingsOf(central) };
  return { story, truth, found, isLost: outcome === 'lost', nowMs: clock.wallMs() };
}

async function work({ steps, stops }: Story, { process }: Pod, lease: Lease, truth: Truth): Promise<void> {
  truth.beginWork(lease);
  const stopped = new Promise((resolve) => stops && lease.signal.addEventListener('abort', resolve));
  for (const { does, ms } of steps) {
    const nowMs = process.wallMs();
    if (does === 'pause') process.pause(ms);
    if (does === 'renew') await lease.renew();
    if (does === 'check' && (await lease.check()).outcome === 'held') truth.confirmedMs = nowMs;
    if (does === 'commit') {
      truth.commitsMs.push(nowMs);
      lease.committed();
    }
    await Promise.race([process.sleep(ms + 5), stopped]);
    if (stops && lease.signal.aborted) break;
  }
  truth.endWork();
}

/** Returns the time at which the failover is over. Both masters take writes until the old one is demoted. */
function scheduleFailover(site: Site, failover: Failover, truth: Truth, second: Pod): number {
  const { kind, atMs, isReplicated, lengthMs, secondHolderMs } = failover;
  const chance = new Chance(`failover ${failover.seed}`);
  const promotedMs = kind === 'planned' ? atMs : atMs + chance.between(SECOND, 3 * SECOND);
  at(site, isReplicated ? atMs : Math.min(atMs, -1), () => site.second.succeed(site.first));
  at(site, promotedMs, () => {
    truth.promote(site.second);
    site.failOver(chance);
  });
  if (secondHolderMs !== undefined) at(site, promotedMs + secondHolderMs, () => holdBriefly(second, KEY));

  let demotedMs = promotedMs + lengthMs;
  if (kind !== 'planned') {
    at(site, atMs, () => site.partition('a', kind === 'partition from Redis' ? 'Redis' : 'everything'));
    if (!failover.heals) return demotedMs;
    const healedMs = demotedMs;
    demotedMs += chance.between(SECOND, 10 * SECOND);
    at(site, healedMs, () => site.heal());
    at(site, healedMs + chance.between(100, 2 * SECOND), () => site.onSwitch.get('a')?.());
  }
  at(site, demotedMs, () => site.demote());
  return demotedMs;
}

/** Acts this long after the first pod has asked for the lock. Call it before the clock moves. */
function at({ clock, errors }: Site, ms: number, act: () => unknown): void {
  clock.setTimer(() => void Promise.resolve(act()).catch((error) => errors.push(error)), START_MS + ms);
}

function holdBriefly(pod: Pod, key: string): Promise<Outcome> {
  return pod.call(key, (client) =>
    client.withLock(key, { leaseMs: 8000, waitMs: 20_000 }, () => pod.process.sleep(700)),
  );
}

async function startExporter(site: Site, network: Network, host: string, flags: readonly string[]) {
  const exporter = new SimulatedExporter({
    clock: site.clock,
    network,
    ...(site.hasSentinels && { redis: redisOfExporter(site, host) }),
    chance: new Chance(`exporter ${host}`),
    flags,
    onLog() {},
    onInternalError: (error) => site.errors.push(error),
  });
  await exporter.start();
  return exporter;
}

function startPod(site: Site, name: string, exporter: SimulatedExporter, { hasSidecars }: Story): Pod {
  return new Pod({
    name,
    server: site.first,
    ...(site.hasSentinels && { connect: () => lockConnection(site, name) }),
    chance: new Chance(name),
    report: (body) => (hasSidecars || site.reachesMonitoring(name) ? exporter.receive(body) : undefined),
  });
}

function findingsOf(exporter: SimulatedExporter) {
  const answers = exporter.answers();
  return answers.findings().findings.flatMap(({ id }) => answers.finding(id) ?? []);
}
