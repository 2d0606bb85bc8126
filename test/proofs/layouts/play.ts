import { ourClient } from '../../simulation/apps/our-client.js';
import { Chance } from '../../simulation/chance.js';
import { SECOND, VirtualClock } from '../../simulation/clock.js';
import { SimulatedExporter } from '../../simulation/exporter.js';
import { Network } from '../../simulation/redis/network.js';
import { ModelRedis } from '../../simulation/redis/server.js';
import { SCRAPE_MS } from '../../simulation/scrapes.js';
import type { WrittenSeries } from '../../support/remote-write.js';
import type { Pod } from '../pod.js';
import { Target } from '../target.js';
import { SCRIPTS } from './calls.js';
import { type Call, Shop } from './shop.js';
import type { Workload } from './workload.js';

export interface Layout {
  readonly reportsTo: 'central' | 'sidecar' | 'shards';
  /** The flags of the exporter beside Redis, if there is one. */
  readonly central?: readonly string[];
}

const HELD = ['--sample-mode', 'held'];
const SHARDS = ['shard-0', 'shard-1', 'shard-2'];
/** All targets are scraped at once, so that layouts can be compared closely. `verdict-queries.test.ts` has scrapes in turn. */
const SCRAPE_PHASE_MS = 7 * SECOND;
const CONFIG = { namespace: 'shop', intervalMs: SCRAPE_MS, tickMs: SECOND, hasVerdict: true };

/**
 * Plays the workload in virtual time, with the real client and exporters on the simulation's Redis.
 * @param onScrape is called after each scrape, while the clock stands still, with the exporters by name
 */
export async function play(
  workload: Workload,
  { reportsTo, central }: Layout,
  onScrape?: (exporters: ReadonlyMap<string, SimulatedExporter>, wallMs: number) => Promise<void>,
): Promise<{ series: WrittenSeries[]; log: Call[] }> {
  const clock = new VirtualClock();
  const server = new ModelRedis(clock, [...ourClient('heard').scripts, ...SCRIPTS]);
  const network = new Network(server);
  const errors = network.modelErrors;
  const [targets, log]: [Target[], Call[]] = [[], []];
  // A sidecar ends with the first scrape after its pod.
  const sidecars = new Map<Target, Pod>();
  const exporters = new Map<string, SimulatedExporter>();
  const start = async (name: string, own: readonly string[]) => {
    const reporters = { onLog() {}, onInternalError: (error: unknown) => errors.push(error) };
    const { settingsFile } = workload;
    const flags = settingsFile ? [...own, '--config', 'settings.yml'] : own;
    const exporter = new SimulatedExporter({
      clock,
      network,
      flags,
      settingsFile,
      chance: new Chance(name),
      ...reporters,
    });
    const startMs = clock.wallMs();
    const phase = startMs + ((SCRAPE_MS + SCRAPE_PHASE_MS - (clock.monoMs() % SCRAPE_MS)) % SCRAPE_MS);
    const target = new Target({ name, exporter, startMs, phase, config: CONFIG });
    targets.push(target);
    exporters.set(name, exporter);
    await exporter.start();
    return target;
  };
  const beside = central ? [await start('central', central)] : [];
  const shared = reportsTo === 'shards' ? await Promise.all(SHARDS.map((name) => start(name, HELD))) : beside;
  const { outage } = workload;
  clock.setTimer(() => network.cut(outage.untilMs - outage.fromMs), outage.fromMs);

  for (let atMs = 0; atMs <= workload.lengthMs; atMs += SECOND) {
    await clock.runUntil(atMs);
    for (const { name, untilMs, isKilled } of workload.pods.filter(({ fromMs }) => fromMs === atMs)) {
      const sidecar = reportsTo === 'sidecar' ? await start(`shop-${name}`, HELD) : undefined;
      const reports = (sidecar ? [sidecar] : shared).map(({ exporter }) => exporter.receive);
      const { pod } = new Shop(name, { workload, server, reports, log });
      if (sidecar && !isKilled) sidecars.set(sidecar, pod);
      clock.setTimer(() => void (isKilled ? pod.process.end() : pod.stop()), untilMs - atMs);
    }
    if (atMs % SCRAPE_MS === SCRAPE_PHASE_MS) {
      for (const target of targets) await target.scrapeIfDue(clock.wallMs());
      for (const [sidecar, pod] of sidecars) if (pod.process.hasEnded) sidecar.end();
      await onScrape?.(exporters, clock.wallMs());
    }
    for (const error of errors) throw error;
  }
  return { series: targets.flatMap((target) => target.series()), log };
}
