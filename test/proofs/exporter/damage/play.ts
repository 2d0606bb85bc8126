import { expect } from 'vitest';
import type { Lease } from '../../../../client/index.js';
import { lockId } from '../../../../contract/lock-id.js';
import { Chance } from '../../../simulation/chance.js';
import { SECOND, VirtualClock } from '../../../simulation/clock.js';
import { SimulatedExporter } from '../../../simulation/exporter.js';
import { Network } from '../../../simulation/redis/network.js';
import { lockConnection } from '../../../simulation/site/client-connection.js';
import { redisOfExporter } from '../../../simulation/site/exporter-connections.js';
import { Site } from '../../../simulation/site/site.js';
import { SIDECAR } from '../../company/company.js';
import { type Outcome, Pod } from '../../pod.js';
import { type Finding, readPage } from './page.js';
import { type Edges, type Failover, READ_MS, type Story } from './story.js';
import { Truth } from './truth.js';

/** Healthy holds come first, so that the central exporter has learned that it gets no reports. */
const START_MS = 40 * SECOND;
const AFTER_MS = 15 * SECOND;

export type Played = Awaited<ReturnType<typeof play>>[number];

/** Plays a story with the real client and the real exporters on the model of Redis. Returns each hold of the first pod. */
export async function play(story: Story) {
  const { leaseMs, watchdog, failover, edges, storm: { keys = 1, gapMs = 0, nth = 1 } = {} } = story;
  const clock = new VirtualClock();
  const site = new Site(clock, { hasSentinels: failover !== undefined });
  if (story.hasNotifications) site.first.config.notifications = 'KEA';
  const network = new Network(site.first);
  const truths = Array.from({ length: keys }, (_, id) => new Truth(site, `lock:stock:${id + 1}`));
  const [truth = expect.unreachable()] = truths;
  const central = await startExporter(site, network, 'central', story);
  const sidecarOf = (host: string) =>
    story.hasSidecars ? startExporter(site, network, host, story) : central;
  const sidecar = await sidecarOf('a');
  const first = startPod(site, 'a', sidecar, story);
  const second = startPod(site, 'b', await sidecarOf('b'), story);
  const read = () => ({ sidecar: findingsOf(sidecar), central: findingsOf(central) });

  const outcomes = new Map<Truth, Outcome>();
  let beforeRestart: ReturnType<typeof read> | undefined;
  let quietMs = failover ? START_MS + scheduleFailover(site, failover, truth, second) : 0;
  const afterWork = ({ after, nextHolderMs }: Edges) => {
    clock.setTimer(() => void holdBriefly(second, truth.key), nextHolderMs);
    quietMs = clock.monoMs() + after.inMs + after.ms;
    if (after.inMs === 0) return disturb(site, after);
    clock.setTimer(() => {
      if (after.kind === 'restart' && after.inMs >= READ_MS) beforeRestart = read();
      disturb(site, after);
    }, after.inMs);
  };
  for (let ms = 2 * SECOND; ms < START_MS - 3 * SECOND; ms += 3 * SECOND)
    at(site, ms - START_MS, () => holdBriefly(first, 'lock:stock:0'));
  for (const [id, truth] of truths.entries()) {
    const { key } = truth;
    at(site, id * gapMs, async () => {
      const options = { leaseMs, waitMs: edges ? 10_000 : 1000, watchdog, maxHoldMs: 100 * SECOND };
      const calledMs = clock.wallMs();
      if (edges) disturb(site, edges.before, first);
      const outcome = await first.call(key, (client) =>
        client.withLock(key, options, async (lease) => {
          truth.beginWork(lease, calledMs);
          await work(story, first, lease, truth);
          if (story.hangs) await new Promise(() => outcomes.set(truth, 'lost'));
          truth.endWork();
          if (edges) afterWork(edges);
        }),
      );
      await truth.readRelease();
      outcomes.set(truth, outcome);
    });
    for (const { does, atMs } of id % nth === 0 ? story.others : [])
      at(site, id * gapMs + (edges?.before.ms ?? 0) + atMs, () =>
        does === 'second holder'
          ? holdBriefly(second, key)
          : truth.master.keys.peek(key) && truth.master.keys.remove(key, does),
      );
  }
  while (outcomes.size < keys && site.errors.length === 0) await clock.runUntil(clock.monoMs() + SECOND);
  await clock.runUntil(Math.max(clock.monoMs(), quietMs) + AFTER_MS);

  // Work that hangs still runs when the findings are read.
  if (story.hangs) for (const one of truths) one.endWork();
  for (const error of [...site.errors, ...network.modelErrors]) throw error;
  const [found, nowMs] = [read(), clock.wallMs()];
  return [...outcomes].map(([truth, outcome]) => {
    if (outcome !== 'done' && outcome !== 'lost') throw new Error(`The call ended as ${outcome}`);
    const lock = lockId('default', Buffer.from(truth.key));
    const pagesOf = (all: readonly Finding[]) =>
      all
        .filter((one) => one.lock === lock && one.loss && one.holder.instance === 'a')
        .map((one) => readPage(one, nowMs));
    const pagesIn = ({ sidecar, central }: typeof found) => ({
      sidecar: pagesOf(sidecar),
      central: pagesOf(central),
    });
    const findings = [...found.sidecar, ...found.central].filter((one) => one.lock === lock);
    const pagesBeforeRestart = beforeRestart && pagesIn(beforeRestart);
    return { story, truth, findings, pages: pagesIn(found), pagesBeforeRestart, isLost: outcome === 'lost' };
  });
}

/** Begins a disturbance now. A restart keeps the keys, and a cut includes the pod's sidecar. */
function disturb(site: Site, { kind, ms }: Edges['before' | 'after'], pod?: Pod): void {
  const server = site.first;
  if (kind === 'pause') pod?.process.pause(ms);
  if (kind === 'pause' || kind === 'nothing') return;
  if (kind === 'cut') site.cutOff('a', 'Redis');
  else site.setState(server, kind === 'stall' ? 'frozen' : 'down');
  if (kind === 'restart') server.closeConnections();
  site.clock.setTimer(() => {
    if (kind === 'restart') server.restart('loaded');
    if (kind === 'cut') site.heal();
    else site.setState(server, 'up');
  }, ms);
}

async function work({ steps, stops }: Story, { process }: Pod, lease: Lease, truth: Truth): Promise<void> {
  const stopped = new Promise((resolve) => stops && lease.signal.addEventListener('abort', resolve));
  for (const { does, ms } of steps) {
    const nowMs = process.wallMs();
    if (does === 'pause') process.pause(ms);
    if (does === 'renew') await lease.renew();
    if (does === 'check' && (await lease.check()).outcome === 'held') truth.confirmedMs = nowMs;
    if (does === 'accepted' || does === 'refused') {
      truth.writes.push({ outcome: does, atMs: nowMs });
      lease.reportFence(does === 'accepted' ? 'accepted' : 'rejected', 1);
    }
    if (does === 'commit') truth.writes.push({ outcome: 'unfenced', atMs: nowMs });
    if (does === 'commit' || does === 'accepted') {
      truth.commitsMs.push(nowMs);
      lease.committed();
    }
    await Promise.race([process.sleep(ms + 5), stopped]);
    if (stops && lease.signal.aborted) break;
  }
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
  if (secondHolderMs !== undefined)
    at(site, promotedMs + secondHolderMs, () => holdBriefly(second, truth.key));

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

async function startExporter(site: Site, network: Network, host: string, { failover, edges }: Story) {
  const exporter = new SimulatedExporter({
    clock: site.clock,
    network,
    ...((failover ?? edges) && { redis: redisOfExporter(site, host) }),
    chance: new Chance(`exporter ${host}`),
    flags: host === 'central' ? [] : SIDECAR,
    onLog() {},
    onInternalError: (error) => site.errors.push(error),
  });
  await exporter.start();
  return exporter;
}

function startPod(site: Site, name: string, exporter: SimulatedExporter, { hasSidecars, edges }: Story): Pod {
  return new Pod({
    name,
    server: site.first,
    ...(site.hasSentinels && { connect: () => lockConnection(site, name) }),
    ...(edges && { connect: (process) => lockConnection(site, name, process) }),
    chance: new Chance(name),
    report: (body) => (hasSidecars || site.reachesMonitoring(name) ? exporter.receive(body) : undefined),
  });
}

function findingsOf(exporter: SimulatedExporter) {
  const answers = exporter.answers();
  return answers.findings().findings.flatMap(({ id }) => answers.finding(id) ?? []);
}
