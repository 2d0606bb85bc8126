import type { AcquireOptions, Lease } from '../../../client/index.js';
import type { Verdict } from '../../../exporter/store/queries/verdict.js';
import type { Chance } from '../../simulation/chance.js';
import { HOUR, MINUTE, SECOND, VirtualClock } from '../../simulation/clock.js';
import { SimulatedExporter } from '../../simulation/exporter.js';
import { Network } from '../../simulation/redis/network.js';
import { lockConnection } from '../../simulation/site/client-connection.js';
import { redisOfExporter } from '../../simulation/site/exporter-connections.js';
import { Site } from '../../simulation/site/site.js';
import { SIDECAR } from '../company/company.js';
import { type Outcome, Pod } from '../pod.js';
import { Target } from '../target.js';
import { type Layout, OTHERS, resourceOf, type Setup, settingsOf } from './setups.js';

interface WorldOptions {
  readonly setup: Setup;
  /** All worlds share one Prometheus, in which this label keeps them apart. */
  readonly namespace: string;
  readonly chance: Chance;
  /** The metrics to keep. */
  readonly metrics: readonly string[];
  /** An empty folder for the central exporter. */
  readonly stateDir: string;
}

/** One call of the service. */
interface Run extends AcquireOptions {
  readonly id: number;
  readonly workMs?: number;
  readonly work?: (lease: Lease) => Promise<void>;
  /** For a call with `holdAtLeastMs`. */
  readonly leastMs?: number;
}

/** A pod, and its sidecar if it has one. */
interface StartedPod {
  readonly name: string;
  readonly pod: Pod;
  readonly sidecar: Target | undefined;
}

export const SERVICE = 'shop';
const TICK_MS = 5 * SECOND;
/** The interval is the longest that the manual allows. */
const SCRAPES = { intervalMs: 30 * SECOND, tickMs: TICK_MS, hasVerdict: false };
const IDS = 50;
/** The earlier runs are over by then. */
export const INCIDENT_MS = 5 * MINUTE;
const LAST_RUNS = 3;
/** All earlier runs but the last three are this quick, so that thousands take only two minutes. */
const QUICK = { workMs: 5, leastMs: 15, gapMs: 60 };

/** One set-up in virtual time: a Redis, its exporters, and the service in which the incident happens. */
export class World {
  readonly targets: Target[] = [];
  /** Whether the service's events are accepted, refused or dropped. */
  events: 'accepted' | 'refused' | 'dropped' = 'accepted';
  readonly #options: WorldOptions;
  readonly #clock = new VirtualClock();
  readonly #site = new Site(this.#clock, { hasSentinels: false });
  readonly #stopped = new Set<Target>();
  readonly #plans: (() => Promise<void>)[] = [];
  #central: Target | undefined;
  #service: StartedPod | undefined;
  #pods = 0;

  constructor(options: WorldOptions) {
    this.#options = options;
  }

  get nowMs(): number {
    return this.#clock.monoMs();
  }

  /** The service's current pod. */
  get pod(): Pod {
    if (!this.#service) throw new Error('the service has not started');
    return this.#service.pod;
  }

  get podName(): string {
    return this.#service?.name ?? '';
  }

  /** Starts everything, and plays the earlier runs until {@link INCIDENT_MS}. */
  async start(): Promise<void> {
    const { layout, policy, history } = this.#options.setup;
    if (!layout.lacksCentral) this.#central = await this.#addTarget('central');
    await this.deploy(layout.hasMoved ? 'central' : layout.reportsTo);
    if (layout.neighbour) await this.#startNeighbour(layout.neighbour);
    if (policy.hasOtherTeam) await this.#startOtherTeam(layout.reportsTo);
    await this.wait(20 * SECOND);
    await this.#runOften(history - LAST_RUNS, QUICK);
    if (layout.hasMoved) {
      await this.#runOften(LAST_RUNS, { gapMs: 10 * SECOND });
      await this.deploy();
    }
    await this.#runOften(LAST_RUNS, { gapMs: 20 * SECOND });
    // Incidents fall at any phase of the exporters' samples.
    await this.wait(INCIDENT_MS - this.nowMs + this.#options.chance.between(0, 15 * SECOND));
  }

  /** Moves the clock on. @throws the first internal error of an exporter, or gap in the model */
  async wait(forMs: number): Promise<void> {
    const clock = this.#clock;
    for (const endMs = this.nowMs + forMs; this.nowMs < endMs;) {
      await clock.runUntil(Math.min(endMs, (Math.floor(this.nowMs / TICK_MS) + 1) * TICK_MS));
      for (const target of this.targets) await target.scrapeIfDue(clock.wallMs());
      for (const error of this.#site.errors) throw error;
      for (const act of this.#plans.splice(0)) await act();
    }
  }

  /** Acts later, while the clock stands still. */
  plan(afterMs: number, act: () => Promise<void>): void {
    this.#clock.setTimer(() => this.#plans.push(act), afterMs);
  }

  /** Acts now, and then at an interval. */
  every(everyMs: number, act: (run: number) => unknown, run = 0): void {
    act(run);
    this.#clock.setTimer(() => this.every(everyMs, act, run + 1), everyMs);
  }

  /** Makes one call of the set-up's kind. By default its work is short, and a watchdog renews its lease. */
  run({ id, workMs = 100, work, leastMs = 2 * SECOND, ...own }: Run): Promise<Outcome> {
    const { pod } = this;
    const { key, call } = this.#options.setup;
    const options = { leaseMs: 30 * SECOND, watchdog: true, waitMs: 5 * SECOND, ...own };
    return pod.call(key.of(id), (client) =>
      call(client, key.of(id), options, work ?? (() => pod.process.sleep(workMs)), leastMs),
    );
  }

  /** From now on, the service makes healthy calls. */
  keepWorking(): void {
    this.every(20 * SECOND, (run) => this.run({ id: (run % IDS) + 1 }));
  }

  /** Lets work outlast a fixed lease, and moves the clock until the client has noticed the loss. */
  async loseLock(id: number): Promise<void> {
    let signal: AbortSignal | undefined;
    const work = (lease: Lease) => {
      signal = lease.signal;
      return this.pod.process.sleep(5 * SECOND);
    };
    void this.run({ id, leaseMs: 3 * SECOND, watchdog: false, work });
    await this.wait(3.1 * SECOND);
    if (!signal?.aborted) throw new Error('the lock was not lost');
  }

  /** Leaves the lock of a dead holder with a lease of an hour. */
  leaveDeadHolder(id: number): void {
    const { master } = this.#site;
    master.keys.put(this.keyInRedis(id), 'dead', master.nowMs() + HOUR);
  }

  keyInRedis(id: number): string {
    const { keyPrefix = '', of } = this.#options.setup.key;
    return keyPrefix + of(id);
  }

  /** Redis comes back with its data. */
  stopRedis(forMs: number): void {
    const site = this.#site;
    site.setState(site.first, 'down');
    site.first.closeConnections();
    this.#clock.setTimer(() => {
      site.first.restart('loaded');
      site.setState(site.first, 'up');
    }, forMs);
  }

  /** Replaces the service's pod. The old pod ends gracefully, and its events are accepted to the last. */
  async deploy(reportsTo = this.#options.setup.layout.reportsTo): Promise<void> {
    const old = this.#service;
    const started = await this.#startPod(SERVICE, reportsTo, this.#options.setup.key.keyPrefix);
    this.#service = started;
    void old?.pod.stop().then(() => old.sidecar?.terminate());
  }

  /** Stops the central exporter, which saves its state, and the service's sidecar. */
  async stopExporters(): Promise<void> {
    for (const target of [this.#central, this.#service?.sidecar]) {
      if (!target) continue;
      this.#stopped.add(target);
      await target.exporter.stop();
    }
  }

  async restartCentral(): Promise<void> {
    if (!this.#central) throw new Error('this layout has no central exporter');
    this.#central.replace(await this.#startExporter('central'), this.#clock.wallMs());
    this.#stopped.delete(this.#central);
  }

  /** The status of the service's resource, as the web UI has it. Undefined if there is no such exporter. */
  statusAt(exporter: Layout['reportsTo']): Verdict | undefined {
    const target = exporter === 'central' ? this.#central : this.#service?.sidecar;
    if (!target || this.#stopped.has(target)) return undefined;
    return target.exporter.answers().verdict(resourceOf(this.#options.setup));
  }

  async #runOften(runs: number, { gapMs, ...run }: Omit<Run, 'id'> & { gapMs: number }): Promise<void> {
    const outcomes: Outcome[] = [];
    const runOnce = async (at: number) => outcomes.push(await this.run({ ...run, id: (at % IDS) + 1 }));
    for (let at = 0; at < runs; at += 1) this.#clock.setTimer(() => void runOnce(at), (at + 0.5) * gapMs);
    await this.wait(runs * gapMs);
    const done = outcomes.filter((outcome) => outcome === 'done').length;
    if (done < runs) throw new Error(`only ${done} of ${runs} earlier runs succeeded`);
  }

  async #startNeighbour(reportsTo: Layout['reportsTo']): Promise<void> {
    const { pod } = await this.#startPod('warehouse', reportsTo);
    const call = (run: number) => pod.run({ key: `stock:${run % IDS}`, leaseMs: 30 * SECOND, workMs: 100 });
    this.#clock.setTimer(() => this.every(20 * SECOND, call), SECOND);
  }

  async #startOtherTeam(reportsTo: Layout['reportsTo']): Promise<void> {
    const { pod } = await this.#startPod(OTHERS.team, reportsTo);
    const lose = () => {
      for (const name of OTHERS.resources) void pod.run({ key: `${name}:all`, leaseMs: 2000, workMs: 3000 });
    };
    this.#clock.setTimer(() => this.every(20 * MINUTE, lose), INCIDENT_MS - MINUTE);
  }

  async #startPod(service: string, reportsTo: Layout['reportsTo'], keyPrefix = ''): Promise<StartedPod> {
    const name = `${service}-${this.#pods++}`;
    const sidecar = reportsTo === 'sidecar' ? await this.#addTarget(name) : undefined;
    const pod: Pod = new Pod({
      name,
      service,
      server: this.#site.first,
      connect: (process) => lockConnection(this.#site, name, process, keyPrefix),
      chance: this.#options.chance.of(`pod ${name}`),
      report: (body) => {
        const target = sidecar ?? this.#central;
        const events = service === SERVICE && !pod.process.isStopping ? this.events : 'accepted';
        if (!target || this.#stopped.has(target) || events === 'dropped') return undefined;
        return events === 'refused' ? target.exporter.refuse(body) : target.exporter.receive(body);
      },
    });
    return { name, pod, sidecar };
  }

  async #addTarget(name: string): Promise<Target> {
    const { namespace, metrics, chance } = this.#options;
    const target: Target = new Target({
      name,
      exporter: await this.#startExporter(name),
      startMs: this.#clock.wallMs(),
      phase: chance.of(`target ${name}`),
      config: { ...SCRAPES, namespace, metrics },
      isReachable: () => !this.#stopped.has(target),
    });
    this.targets.push(target);
    return target;
  }

  async #startExporter(name: string): Promise<SimulatedExporter> {
    const { setup, chance, stateDir } = this.#options;
    const { address, connector } = redisOfExporter(this.#site, name);
    const role = name === 'central' ? ['--state-dir', stateDir] : SIDECAR;
    const exporter = new SimulatedExporter({
      clock: this.#clock,
      network: new Network(this.#site.first),
      // As in docs/production.md. A bare address would also turn on `--discover`.
      redis: { address: `--redis-url=${address}`, connector },
      chance: chance.of(`exporter ${name}`),
      flags: [...role, '--reveal-keys=masked', '--config', 'locks.yml'],
      settingsFile: settingsOf(setup),
      onLog() {},
      onInternalError: (error) => this.#site.errors.push(error),
    });
    await exporter.start();
    return exporter;
  }
}
