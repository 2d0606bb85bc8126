import { lockId } from '../../contract/lock-id.js';
import type { Answers } from '../../exporter/http/answers.js';
import { RECENT_MS } from '../../exporter/model/figures.js';
import type { Verdict } from '../../exporter/store/queries/verdict.js';
import { makeTempDir } from '../support/temp-dir.js';
import { metricsIn, STARTER_RULES } from './alerts.js';
import { Application } from './apps/application.js';
import { startLookAlike } from './apps/look-alikes.js';
import { RECIPE_SCRIPTS } from './apps/recipes.js';
import type { Hold } from './apps/truth.js';
import { Chance } from './chance.js';
import { HOUR, START_MS, VirtualClock } from './clock.js';
import { SimulatedExporter } from './exporter.js';
import {
  type Account,
  isResourceOf,
  PAGE_DUE_MS,
  type Recording,
  type Span,
  type VerdictSample,
} from './recording.js';
import { setUpRedis } from './redis/kinds.js';
import { EXPORTER_HOST, Network } from './redis/network.js';
import { ModelRedis } from './redis/server.js';
import type { World } from './scenario.js';
import { NUMBER_METRICS } from './score/numbers.js';
import { SCRAPE_MS, Scrapes } from './scrapes.js';

export interface Observer {
  /** Gets each line of the exporter's log. */
  readonly onLog?: ((line: string) => void) | undefined;
  /** Called after each simulated hour, with its number. */
  readonly onHour?: (hour: number) => void;
}

/** Plays a world to its end. @throws the first internal error of the exporter or the model */
export async function play(world: World, observer: Observer = {}): Promise<Recording> {
  const stateDir = makeTempDir('state');
  try {
    return await new Play(world, stateDir.path, observer).run();
  } finally {
    stateDir.remove();
  }
}

class Play {
  readonly #world: World;
  readonly #onHour: Observer['onHour'];
  readonly #clock = new VirtualClock();
  readonly #server = new ModelRedis(this.#clock, RECIPE_SCRIPTS);
  readonly #network = new Network(this.#server);
  readonly #scrapes = new Scrapes([...metricsIn(STARTER_RULES), ...NUMBER_METRICS]);
  readonly #accounts = new Map<Hold, Account>();
  readonly #verdicts = new Map<Application, VerdictSample[]>();
  readonly #downtimes: Span[] = [];
  readonly #errors: unknown[] = [];
  readonly #apps: readonly Application[];
  readonly #newExporter: () => SimulatedExporter;
  #exporter: SimulatedExporter | undefined;

  constructor(world: World, stateDir: string, { onLog = () => {}, onHour }: Observer) {
    const chance = new Chance(String(world.seed));
    const report: Application['report'] = (body) => this.#exporter?.receive(body);
    const options = {
      clock: this.#clock,
      network: this.#network,
      chance: chance.of('exporter'),
      flags: ['--trace', 'auto', '--state-dir', stateDir],
      onLog,
    };
    this.#world = world;
    this.#onHour = onHour;
    this.#apps = world.scenarios.map(
      (scenario, index) => new Application(scenario, index, { server: this.#server, chance, report }),
    );
    for (const app of this.#apps) this.#verdicts.set(app, []);
    this.#newExporter = () =>
      new SimulatedExporter({ ...options, onInternalError: (error) => this.#errors.push(error) });
  }

  async run(): Promise<Recording> {
    const [world, apps, server] = [this.#world, this.#apps, this.#server];
    const closings: number[] = [];
    server.onDisconnect = ({ address }) => {
      if (!address.startsWith(`${EXPORTER_HOST}:`)) closings.push(this.#clock.monoMs());
    };
    setUpRedis(server, world);
    for (const app of apps) app.start();
    for (const name of world.lookAlikes ?? [])
      startLookAlike(name, server, new Chance(`${world.seed} ${name}`));
    const restarts = world.scenarios.flatMap(({ incident, timesMs }) =>
      incident === 'restart' ? timesMs : [],
    );
    for (let atMs = 0; atMs <= world.lengthMs; atMs += SCRAPE_MS) {
      await this.#clock.runUntil(atMs);
      await this.#scrape();
      if (atMs > 0 && atMs % HOUR === 0) this.#onHour?.(atMs / HOUR);
      for (const error of [...this.#network.modelErrors, ...this.#errors]) throw error;
      if (this.#exporter === undefined) await this.#start();
      else if (restarts.some((restartMs) => restartMs > atMs - SCRAPE_MS && restartMs <= atMs))
        await this.#stop();
    }
    const cost = { commands: this.#network.commands, monitorCpuMs: server.meter.monitorCpuUs / 1000 };
    return {
      world,
      apps,
      closings,
      cost,
      scrapes: this.#scrapes,
      accounts: this.#accounts,
      verdicts: this.#verdicts,
      downtimes: this.#downtimes,
    };
  }

  async #start(): Promise<void> {
    this.#exporter = this.#newExporter();
    await this.#exporter.start();
  }

  /** The next exporter starts after one scrape has failed. */
  async #stop(): Promise<void> {
    const [exporter, fromMs] = [this.#exporter, this.#clock.monoMs()];
    this.#exporter = undefined;
    this.#downtimes.push({ fromMs, untilMs: fromMs + SCRAPE_MS });
    await exporter?.stop();
  }

  async #scrape(): Promise<void> {
    this.#scrapes.add(await this.#exporter?.scrape());
    const answers = this.#exporter?.answers();
    if (answers === undefined) return;
    const nowMs = this.#clock.monoMs();
    const whole = answers.verdict();
    for (const [app, verdicts] of this.#verdicts) {
      verdicts.push(sampleOf(app, { answers, whole, nowMs }));
      for (const hold of app.truth.losses)
        if (hold.done && nowMs >= hold.done.atMs + PAGE_DUE_MS && !this.#accounts.has(hold))
          this.#accounts.set(hold, { findings: findingsOf(answers, hold) });
    }
  }
}

/** A finding belongs to a hold by its key, and by the time of the grant or, without that, of the finding. */
function findingsOf(answers: Answers, { key, grantedMs, end }: Hold): Account['findings'] {
  const endMs = end?.atMs ?? Number.POSITIVE_INFINITY;
  return answers.findings().findings.flatMap((finding) => {
    const { id, kind, store, lock, hold, holder, foundAtMs } = finding;
    const sinceUs = hold?.sinceUs ?? holder.grantUs;
    const sinceMs = (sinceUs === undefined ? foundAtMs : sinceUs / 1000) - START_MS;
    const isOfHold = sinceMs >= grantedMs && (sinceUs === undefined || sinceMs < endMs);
    const paging = lock === lockId(store, key) && isOfHold ? answers.finding(id)?.paging : undefined;
    const isLikely = kind === 'likely_lost' || finding.holderSeemedAlive === true;
    return paging ? [{ kind, isLikely, pages: paging.pages, why: paging.text }] : [];
  });
}

/** The verdict on a single resource may cover a longer time. That matters only after a loss, so it is asked for only then. */
function sampleOf(
  app: Application,
  { answers, whole, nowMs }: { answers: Answers; whole: Verdict; nowMs: number },
): VerdictSample {
  const own = whole.resources.find((one) => isResourceOf(app, one.resource));
  if (own?.answer !== 'safe') return { atMs: nowMs, safeSinceMs: Infinity, warnings: [] };
  const hasLoss = nowMs - (app.truth.losses.at(-1)?.end?.atMs ?? -Infinity) < RECENT_MS;
  const { sinceAtMs, warnings, blindSpots = [] } = hasLoss ? answers.verdict(own.resource) : whole;
  const beside = [...warnings, ...blindSpots].filter(
    ({ resource = own.resource }) => resource === own.resource,
  );
  return {
    atMs: nowMs,
    safeSinceMs: sinceAtMs - START_MS,
    warnings: beside.map(({ statement }) => statement),
  };
}
