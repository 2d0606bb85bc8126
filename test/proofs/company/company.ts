import { sleep } from '../../../exporter/model/sleep.js';
import { CHECK, ourClient } from '../../simulation/apps/our-client.js';
import { Chance } from '../../simulation/chance.js';
import { SECOND, VirtualClock } from '../../simulation/clock.js';
import { SimulatedExporter } from '../../simulation/exporter.js';
import { Network } from '../../simulation/redis/network.js';
import { ModelRedis } from '../../simulation/redis/server.js';
import { SCRIPTS } from '../layouts/calls.js';
import { type Outcome, Pod } from '../pod.js';
import { Target } from '../target.js';
import { APPS, type App, LENGTH_MS, type Use } from './apps.js';
import { Deployment, type StartedPod } from './deployment.js';

export type Layout = 'sidecars' | 'one exporter';

export interface CompanyOptions {
  readonly layout: Layout;
  readonly seed: string;
  /** By resource. */
  readonly uses: Readonly<Record<string, Use>>;
  /** The metrics to keep. */
  readonly metrics: readonly string[];
}

export const SIDECAR = ['--sample-mode', 'held'];
const TICK_MS = 5 * SECOND;
/** The interval is the longest that the manual allows. */
const SCRAPES = { namespace: 'shop', intervalMs: 30 * SECOND, tickMs: TICK_MS, hasVerdict: true };

/** The company's pods and exporters on the simulation's Redis. */
export class Company {
  readonly targets: Target[] = [];
  /** The ends of all calls by resource, as the pods saw them. */
  readonly outcomes: Record<string, Partial<Record<Outcome, number>>> = {};
  readonly #options: CompanyOptions;
  readonly #clock = new VirtualClock();
  readonly #chance: Chance;
  readonly #networks: Network[] = [];
  readonly #main = this.#newRedis();
  /** The model of Redis has one database, so each further database is a model of its own. */
  readonly #databases = new Map(
    Object.values<App>(APPS).flatMap(({ db }) => (db ? [[db, this.#newRedis()] as const] : [])),
  );
  readonly #errors: unknown[] = [];

  constructor(options: CompanyOptions) {
    this.#options = options;
    this.#chance = new Chance(options.seed);
  }

  /** Plays the whole time. @throws the first internal error of an exporter, or gap in the model */
  async play(): Promise<void> {
    const clock = this.#clock;
    const central = await this.#startExporter('central', []);
    for (const [name, app] of Object.entries<App>(APPS)) {
      let pods = 0;
      const deployment = new Deployment(app, clock, () => this.#startPod(`${name}-${pods++}`, app, central));
      for (const [resource, use] of Object.entries(this.#options.uses))
        if (use.app === name) use.start(deployment.trafficOf(this.#chance.of(resource)));
      void deployment.run();
    }
    for (let atMs = TICK_MS; atMs <= LENGTH_MS; atMs += TICK_MS) {
      await clock.runUntil(atMs);
      for (const target of this.targets) await target.scrapeIfDue(clock.wallMs());
      for (const error of this.#errors) throw error;
      for (const { modelErrors } of this.#networks) for (const error of modelErrors) throw error;
    }
  }

  async #startPod(name: string, { db = 0, library }: App, central: Target): Promise<StartedPod> {
    const network = library ? this.#newRedis() : (this.#databases.get(db) ?? this.#main);
    if (library)
      await this.#startExporter(name, ['--store', name, '--locks-of', library, '--trace', 'always'], network);
    const hasSidecar = this.#options.layout === 'sidecars' && !library;
    const sidecar = hasSidecar ? await this.#startExporter(name, SIDECAR) : undefined;
    await sleep(this.#clock, SECOND);
    const pod = new Pod({
      name,
      server: network.server,
      db,
      chance: this.#chance.of(`pod ${name}`),
      report: (sidecar ?? central).exporter.receive,
      onOutcome: (key, outcome) => this.#count(key, outcome),
    });
    return { pod, stop: () => pod.stop().then(() => sidecar?.terminate()) };
  }

  async #startExporter(name: string, flags: readonly string[], network = this.#main): Promise<Target> {
    const { uses, metrics } = this.#options;
    const kinds = Object.entries(uses).flatMap(([resource, { kind }]) =>
      kind ? [[resource, { kind }]] : [],
    );
    const exporter = new SimulatedExporter({
      clock: this.#clock,
      network,
      databases: this.#databases,
      chance: this.#chance.of(`exporter ${name}`),
      flags: [...flags, '--config', 'locks.yml'],
      settingsFile: JSON.stringify({ resources: Object.fromEntries(kinds) }),
      onLog() {},
      onInternalError: (error) => this.#errors.push(error),
    });
    const chance = this.#chance.of(`target ${name}`);
    const target = new Target({
      name,
      exporter,
      startMs: this.#clock.wallMs(),
      phase: chance,
      config: { ...SCRAPES, metrics },
    });
    await exporter.start();
    this.targets.push(target);
    return target;
  }

  #newRedis(): Network {
    const network = new Network(
      new ModelRedis(this.#clock, [...ourClient('heard').scripts, CHECK, ...SCRIPTS]),
    );
    this.#networks.push(network);
    return network;
  }

  #count(key: string, outcome: Outcome): void {
    const [resource = ''] = key.split(':');
    const counts = this.outcomes[resource] ?? {};
    this.outcomes[resource] = { ...counts, [outcome]: (counts[outcome] ?? 0) + 1 };
  }
}
