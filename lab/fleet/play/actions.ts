import { setTimeout as sleep } from 'node:timers/promises';
import { LOCKS, type Resource, type Service } from '../locks.js';
import type { Exporter } from './exporter.js';
import type { Fleet } from './fleet.js';
import type { Servers } from './servers.js';
import type { HoldOptions, Worker } from './worker.js';

/** The incidents and the healthy work that a script is made of. */
export class Actions {
  constructor(
    private readonly fleet: Fleet,
    private readonly servers: Servers,
    private readonly exporter: Exporter,
  ) {}

  hold(resource: Resource, options: HoldOptions): Promise<void> {
    return this.#workerOf(resource).hold(resource, options);
  }

  late(resource: Resource, lateMs: number): Promise<void> {
    return this.hold(resource, lateBy(resource, lateMs));
  }

  /** A time limit kills the worker 20 s after its lease, so it never releases. */
  async lateThenKilled(resource: Resource): Promise<void> {
    const worker = this.#workerOf(resource, 1);
    await worker.hold(resource, { workMs: 600_000, label: 'late, then killed' });
    await sleep(LOCKS[resource].leaseMs + 20_000);
    await this.fleet.restart(worker, 0);
  }

  /** The worker takes no new work, finishes within the grace period, and exits. */
  async lateDuringDeploy(resource: Resource): Promise<void> {
    const worker = this.#workerOf(resource, 1);
    await worker.hold(resource, { ...lateBy(resource, 8000), label: 'late during a deploy' });
    await this.fleet.replacePod(worker, 30_000);
  }

  async pause(service: Service, pauseMs: number): Promise<void> {
    const { child } = this.fleet.worker(service);
    await child.pause();
    await sleep(pauseMs);
    await child.resume();
  }

  pauseHolder(resource: Resource, pauseMs: number): Promise<void> {
    return withoutOtherHolds(this.#workerOf(resource), async (worker) => {
      await worker.hold(resource, { workMs: 3000, label: 'paused' });
      await this.pause(worker.service, pauseMs);
    });
  }

  cutOffHolder(resource: Resource, outageMs: number): Promise<void> {
    return withoutOtherHolds(this.#workerOf(resource, 2), async (worker) => {
      await worker.hold(resource, { workMs: outageMs + 12_000, label: 'cut off', mode: 'renew' });
      await sleep(1000);
      await worker.pod.unplug();
      await sleep(outageMs);
      await worker.pod.plugIn();
    });
  }

  async deploy(...services: Service[]): Promise<void> {
    const roll = async (service: Service) => {
      for (const worker of this.fleet.workers(service)) await this.fleet.replacePod(worker);
    };
    await Promise.all(services.map(roll));
  }

  /** Each pod has a job that outlasts the grace period. */
  async deployDuringLongJobs(...resources: Resource[]): Promise<void> {
    for (const resource of resources) {
      for (const [index, worker] of this.fleet.workers(LOCKS[resource].service).entries()) {
        await worker.hold(resource, { id: 11 + index, workMs: 120_000, label: 'long job', mode: 'renew' });
        await this.fleet.replacePod(worker);
      }
    }
  }

  async killHolder(resource: Resource, { podIndex = 1 } = {}): Promise<void> {
    const worker = this.#workerOf(resource, podIndex);
    await worker.hold(resource, { id: 21, workMs: 8000, label: 'killed' });
    await sleep(1500);
    await this.fleet.restart(worker, 1000);
  }

  /** The holder dies without closing its connections. */
  async killHost(resource: Resource): Promise<void> {
    const worker = this.#workerOf(resource, 1);
    await worker.hold(resource, { id: 31, workMs: 8000, label: 'dead host' });
    await sleep(1000);
    await worker.pod.unplug();
    await worker.child.kill();
    await sleep(20_000);
    await this.fleet.replacePod(worker);
  }

  async crashLoop(): Promise<void> {
    let worker = await this.fleet.startPod('loop');
    for (const id of [1, 2, 3, 4]) {
      await worker.complete('feed', { id, workMs: 700, label: 'before the crash loop' });
      await sleep(1500);
    }
    for (const [index, backoffMs] of [10_000, 20_000, 40_000, 80_000, 0].entries()) {
      await worker.hold('feed', { id: 5 + index, workMs: 5000, label: 'crash loop' });
      await sleep(index % 2 === 0 ? 600 : 10);
      worker = await this.fleet.restart(worker, backoffMs);
    }
  }

  /** Runs one job in a pod of its own. */
  async cronJob({ lateMs = 0 } = {}): Promise<void> {
    const worker = await this.fleet.startPod('cron');
    await worker.complete(
      'digest',
      lateMs > 0 ? lateBy('digest', lateMs) : { workMs: 4000, label: 'on time' },
    );
    await this.fleet.stopPod(worker.pod);
  }

  /** Two locks survive the failover. The old master grants a third, which is lost. */
  async plannedFailover(): Promise<void> {
    const across = { id: 41, workMs: 25_000, label: 'across a failover', mode: 'renew' } as const;
    await Promise.all([this.hold('basket', across), this.hold('batch', across)]);
    await this.servers.failOver();
    await this.hold('ledger', { id: 41, workMs: 20_000, label: 'planned failover' });
  }

  unplannedFailover(): Promise<void> {
    const lost = { id: 42, workMs: 22_000, label: 'unplanned failover' };
    return this.servers.crashMaster(async () => {
      await Promise.race([Promise.all([this.hold('payout', lost), this.hold('route', lost)]), sleep(2000)]);
      await sleep(400);
    });
  }

  restartExporter(): Promise<void> {
    return this.exporter.restart();
  }

  /** The first leader steps down after its term, and a standby leads for the rest of the day. */
  async electLeader(firstTermMs: number): Promise<void> {
    const task = { label: 'leader', mode: 'renew' } as const;
    await this.hold('leader', { ...task, id: '', workMs: firstTermMs });
    for (const standby of this.fleet.workers('leader').slice(1)) {
      standby.send({
        ...task,
        action: 'hold',
        resource: 'leader',
        key: LOCKS.leader.prefix,
        workMs: 3_600_000,
      });
    }
  }

  /** Every 20 s all instances try the job's lock once, and the winner runs the job. */
  async scheduleJob({ runs }: { runs: number }): Promise<void> {
    for (let run = 0; run < runs; run += 1) {
      if (run > 0) await sleep(20_000);
      for (const worker of this.fleet.workers('scheduler')) {
        worker.send({
          action: 'try',
          resource: 'cleanup',
          key: LOCKS.cleanup.prefix,
          workMs: 3000,
          label: '',
        });
      }
    }
  }

  #workerOf(resource: Resource, podIndex = 0): Worker {
    return this.fleet.worker(LOCKS[resource].service, podIndex);
  }
}

function lateBy(resource: Resource, lateMs: number): HoldOptions {
  const { leaseMs, library } = LOCKS[resource];
  const options = { workMs: leaseMs + lateMs, label: `late by ${lateMs / 1000} s` };
  // BullMQ renews its lock unless the event loop is blocked.
  return library === 'bullmq' ? { ...options, mode: 'block' } : options;
}

/** Suspends the ordinary work, so that the incident loses only one lock. */
async function withoutOtherHolds(worker: Worker, incident: (worker: Worker) => Promise<void>): Promise<void> {
  worker.send({ action: 'idle' });
  await sleep(3000);
  await incident(worker);
  worker.send({ action: 'resume' });
}
