import { sleep } from '../../../exporter/model/sleep.js';
import type { Chance } from '../chance.js';
import { MINUTE, SECOND } from '../clock.js';
import type { Client } from '../redis/client.js';
import type { ModelRedis } from '../redis/server.js';
import { RESOURCES, type Scenario } from '../scenario.js';
import { CONNECTION_KINDS } from './connections.js';
import { INCIDENTS } from './incidents.js';
import { AppProcess } from './process.js';
import type { Caller, Recipe } from './recipe.js';
import { recipeOf } from './recipes.js';
import { type Hold, Truth } from './truth.js';
import { USES } from './uses.js';
import { Worker } from './worker.js';

const PROCESSES = 3;
const THREADS = 2;
const RESTART_MS = 5 * SECOND;
const LONG_HOLD = { workMs: 3 * MINUTE, leaseMs: 5 * MINUTE };
/** It begins when the other locks have a history. */
const UNRELEASED = { firstMs: 4 * MINUTE, everyMs: MINUTE, leaseMs: 15 * SECOND, ownPrefix: 'window' };

export interface Surroundings {
  readonly server: ModelRedis;
  readonly chance: Chance;
  readonly report: Caller['report'];
}

/** Plays one scenario: the processes of an application, and its incidents. */
export class Application {
  readonly scenario: Scenario;
  readonly resource: string;
  readonly recipe: Recipe;
  readonly leaseMs: number;
  readonly truth: Truth;
  readonly server: ModelRedis;
  readonly chance: Chance;
  readonly report: Caller['report'];
  readonly #index: number;
  readonly #workers = new Map<AppProcess, readonly Worker[]>();
  #proxy: readonly Client[] | undefined;
  #started = 0;
  #strikes = 0;
  #healthyHolds = 0;
  #leaseDueMs = UNRELEASED.firstMs;
  #isIncidentDue = false;
  #run: (worker: Worker) => Promise<void> = () => Promise.resolve();

  /** @param index its number in the world */
  constructor(scenario: Scenario, index: number, { server, chance, report }: Surroundings) {
    this.scenario = scenario;
    this.resource = RESOURCES[index] as string;
    this.recipe = recipeOf(scenario);
    this.leaseMs =
      this.recipe.watchdogLeaseMs ??
      INCIDENTS[scenario.incident].leaseMs ??
      (scenario.longEvery ? LONG_HOLD : USES[scenario.use]).leaseMs;
    this.truth = new Truth(server);
    this.server = server;
    this.chance = chance.of(index);
    this.report = report;
    this.#index = index;
  }

  /** Incidents that are still waiting for a hold, or that found an earlier one waiting. */
  get unstruckIncidents(): number {
    const { incident, timesMs } = this.scenario;
    return INCIDENTS[incident].strike ? timesMs.length - this.#strikes : 0;
  }

  start(): void {
    const { use, incident, timesMs } = this.scenario;
    this.#run = USES[use].start();
    for (let count = 0; count < PROCESSES; count += 1) this.#startProcess();
    for (const atMs of timesMs)
      this.server.clock.setTimer(() => {
        this.#isIncidentDue = true;
        void INCIDENTS[incident].happen?.(this);
      }, atMs - this.server.clock.monoMs());
  }

  /** Runs the incident in place of this work, if one is due. */
  strike(worker: Worker, hold: Hold, workMs: number): Promise<void> | undefined {
    const { incident } = this.scenario;
    const { strike } = INCIDENTS[incident];
    if (!this.#isIncidentDue || strike === undefined) return undefined;
    this.#isIncidentDue = false;
    this.#strikes += 1;
    hold.incident = incident;
    return strike(worker, hold, workMs);
  }

  /** The length of the next healthy work. */
  healthyWorkMs(usualMs: number): number {
    this.#healthyHolds += 1;
    return this.#healthyHolds % (this.scenario.longEvery ?? Infinity) === 0 ? LONG_HOLD.workMs : usualMs;
  }

  kill(process: AppProcess): void {
    for (const worker of this.#workers.get(process) ?? []) worker.endWork('killed');
    this.#end(process);
    this.server.clock.setTimer(() => this.#startProcess(), RESTART_MS);
  }

  /** Replaces one process after the other. Each finishes its work first. */
  async deploy(): Promise<void> {
    for (const [process, workers] of [...this.#workers]) {
      process.isStopping = true;
      this.#startProcess();
      do await sleep(this.server.clock, SECOND);
      while (workers.some(({ isBusy }) => isBusy));
      for (const { locker } of workers) await locker.close?.();
      this.#end(process);
    }
  }

  /** Starts a process whose threads wait for somebody to drive them. */
  addProcess(): readonly Worker[] {
    this.#started += 1;
    const host = `10.${this.#index + 1}.${Math.floor(this.#started / 250)}.${1 + (this.#started % 250)}`;
    const process = new AppProcess(this.server, host, this.chance.uuid());
    const lend = CONNECTION_KINDS[this.scenario.connections].open(process, () => this.#proxyClients());
    const shared = { process, lend, subscribe: subscriberOf(process, this.server) };
    const workers = Array.from({ length: THREADS + 1 }, (_, thread) => new Worker(this, shared, thread));
    this.#workers.set(process, workers);
    return workers;
  }

  /** The last thread does other work with Redis, so that a living process is not silent. */
  #startProcess(): void {
    for (const worker of this.addProcess())
      if (worker.thread < THREADS) void this.#run(worker);
      else
        void worker.serve(
          () => worker.chance.between(10 * SECOND, 20 * SECOND),
          () => this.#doOtherWork(worker),
        );
  }

  #doOtherWork(worker: Worker): Promise<unknown> {
    const { unreleasedLease } = this.scenario;
    const nowMs = worker.process.monoMs();
    if (unreleasedLease === undefined || nowMs < this.#leaseDueMs) return worker.send('GET', 'settings');
    this.#leaseDueMs = nowMs + UNRELEASED.everyMs;
    return worker.takeLease(
      unreleasedLease === 'same-prefix' ? this.resource : UNRELEASED.ownPrefix,
      UNRELEASED.leaseMs,
    );
  }

  #end(process: AppProcess): void {
    process.end();
    this.#workers.delete(process);
  }

  #proxyClients(): readonly Client[] {
    this.#proxy ??= [1, 2].map(() => this.server.connect(`10.${this.#index + 1}.255.1`));
    return this.#proxy;
  }
}

/** A process opens one connection for all its channels, when it first needs one. */
function subscriberOf(process: AppProcess, server: ModelRedis): Caller['subscribe'] {
  const listeners = new Set<{ readonly channel: string; readonly onMessage: () => void }>();
  const listenersOf = (channel: string) => [...listeners].filter((one) => one.channel === channel);
  const message = (channel: string) => {
    for (const { onMessage } of listenersOf(channel)) process.setTimer(onMessage, 1);
  };
  let client: Client | undefined;
  const sendIfAlone = (command: string, channel: string) => {
    client ??= process.connect({ message });
    if (listenersOf(channel).length === 1) server.execute(client, [command, channel]);
  };
  return (channel, onMessage) => {
    const listener = { channel, onMessage };
    listeners.add(listener);
    sendIfAlone('SUBSCRIBE', channel);
    return () => {
      sendIfAlone('UNSUBSCRIBE', channel);
      listeners.delete(listener);
    };
  };
}
