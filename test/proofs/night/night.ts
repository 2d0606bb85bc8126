import { sleep } from '../../../exporter/model/sleep.js';
import type { Chance } from '../../simulation/chance.js';
import { MINUTE, SECOND, VirtualClock } from '../../simulation/clock.js';
import { SimulatedExporter } from '../../simulation/exporter.js';
import { Network } from '../../simulation/redis/network.js';
import { SCRAPE_MS } from '../../simulation/scrapes.js';
import { lockConnection } from '../../simulation/site/client-connection.js';
import { redisOfExporter } from '../../simulation/site/exporter-connections.js';
import type { Server } from '../../simulation/site/server.js';
import { Site } from '../../simulation/site/site.js';
import { type Layout, SIDECAR } from '../company/company.js';
import { Pod } from '../pod.js';
import { Target } from '../target.js';
import { OUTAGES, type Outage, PODS } from './outages.js';
import { SETTINGS, Traffic, type Truth } from './traffic.js';

/** Notifications are counted for this long after an outage. */
const AFTERWARDS_MS = 30 * MINUTE;

/** One outage in one layout. Times count from the start of its night. */
export interface Plan {
  readonly title: string;
  /** All nights share one Prometheus, in which this label keeps them apart. */
  readonly namespace: string;
  readonly outage: Outage;
  readonly layout: Layout;
  readonly hasSentinels: boolean;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly endMs: number;
  readonly chance: Chance;
}

/** Draws one night for each outage, range of lengths and layout. */
export function drawNights(seed: Chance): Plan[] {
  const rows = OUTAGES.flatMap((outage) =>
    outage.lengths.flatMap((lengths) =>
      (['sidecars', 'one exporter'] as const).map((layout) => ({ outage, lengths, layout })),
    ),
  );
  return rows.map(({ outage, lengths, layout }, at) => {
    const chance = seed.of(`${outage.name} ${lengths} ${layout}`);
    const [fromMs, lengthMs] = [chance.between(3 * MINUTE, 6 * MINUTE), chance.spread(...lengths)];
    const hasSentinels = outage.needsSentinels ?? chance.pick([true, false]);
    const untilMs = fromMs + lengthMs;
    const title = `${outage.name} for ${(lengthMs / SECOND).toFixed(1)} s, with ${layout}`;
    return {
      title,
      namespace: `night-${at}`,
      outage,
      layout,
      hasSentinels,
      fromMs,
      untilMs,
      endMs: untilMs + AFTERWARDS_MS,
      chance,
    };
  });
}

/** The pods and exporters of one night. */
export class Night {
  readonly targets: Target[] = [];
  readonly #plan: Plan;
  readonly #metrics: readonly string[];
  readonly #clock = new VirtualClock();
  readonly #site: Site;
  /** The master to which a lock client last connected. In a failover, the clients move after the Sentinels have chosen. */
  #masterInUse: Server;

  /** @param metrics the metrics to keep */
  constructor(plan: Plan, metrics: readonly string[]) {
    this.#plan = plan;
    this.#metrics = metrics;
    this.#site = new Site(this.#clock, plan);
    this.#masterInUse = this.#site.first;
  }

  /** @throws the first internal error of an exporter, or gap in the model */
  async play(): Promise<Truth> {
    const central = await this.#startExporter('central', []);
    const pods: Pod[] = [];
    for (const name of PODS) pods.push(await this.#startPod(name, central));
    const traffic = new Traffic(this.#site, pods, this.#plan.chance.of('traffic'), () => this.#masterInUse);
    traffic.start();
    void this.#disturb(traffic);
    await this.#runUntil(this.#plan.endMs);
    return traffic.truth;
  }

  /** Moves the clock on, and scrapes the targets that are due at each whole second. */
  async #runUntil(endMs: number): Promise<void> {
    const clock = this.#clock;
    while (clock.monoMs() < endMs) {
      await clock.runUntil(Math.min(endMs, (Math.floor(clock.monoMs() / SECOND) + 1) * SECOND));
      for (const target of this.targets) await target.scrapeIfDue(clock.wallMs());
      for (const error of this.#site.errors) throw error;
    }
  }

  async #disturb(traffic: Traffic): Promise<void> {
    const { outage, fromMs, untilMs, chance } = this.#plan;
    const clock = this.#clock;
    const leadMs = chance.between(10, 500);
    await sleep(clock, fromMs - leadMs - clock.monoMs());
    traffic.callAll();
    await sleep(clock, leadMs);
    await outage.play(this.#site, untilMs - fromMs, chance.of('outage'));
    if (chance.between(1, 3) === 1) traffic.callAgain();
    traffic.block();
    clock.setTimer(() => traffic.shortenWork(), MINUTE);
    await sleep(clock, chance.of('slow work').spread(MINUTE, 20 * MINUTE));
    await traffic.runSlowWork();
  }

  async #startPod(name: string, central: SimulatedExporter): Promise<Pod> {
    const site = this.#site;
    const sidecar = this.#plan.layout === 'sidecars' ? await this.#startExporter(name, SIDECAR) : undefined;
    const redis = lockConnection(site, name);
    redis.on('ready', () => {
      this.#masterInUse = site.master;
    });
    return new Pod({
      name,
      server: site.first,
      connect: () => redis,
      chance: this.#plan.chance.of(`pod ${name}`),
      report:
        sidecar?.receive ?? ((body) => (site.reachesMonitoring(name) ? central.receive(body) : undefined)),
    });
  }

  /** Starts it at a random time, so that the exporters read Redis at different phases. */
  async #startExporter(name: string, flags: readonly string[]): Promise<SimulatedExporter> {
    const [site, clock] = [this.#site, this.#clock];
    const chance = this.#plan.chance.of(`exporter ${name}`);
    await this.#runUntil(clock.monoMs() + chance.between(1, SCRAPE_MS));
    const exporter = new SimulatedExporter({
      clock,
      network: new Network(site.first),
      redis: redisOfExporter(site, name),
      chance,
      flags: [...flags, '--config', 'locks.yml'],
      settingsFile: SETTINGS,
      onLog() {},
      onInternalError: (error) => site.errors.push(error),
    });
    await exporter.start();
    const { namespace } = this.#plan;
    const config = {
      namespace,
      intervalMs: SCRAPE_MS,
      tickMs: SECOND,
      metrics: this.#metrics,
      hasVerdict: false,
    };
    const isReachable = () => site.reachesMonitoring(name);
    this.targets.push(
      new Target({
        name,
        exporter,
        startMs: clock.wallMs(),
        phase: chance.of('target'),
        config,
        isReachable,
      }),
    );
    return exporter;
  }
}
