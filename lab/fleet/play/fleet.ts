import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { requireBinary } from '../../../test/support/require-binary.js';
import { LOCKS, type Service } from '../locks.js';
import type { Network, Pod } from './network.js';
import { SENTINELS, type Servers } from './servers.js';
import type { Settings } from './settings.js';
import { Worker } from './worker.js';

/** The command of each program, given the folder of the build. */
const PROGRAMS = {
  java: (dir: string) => [
    requireBinary('java'),
    ...['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData'],
    ...['-cp', `${dir}/java/target/classes:${readFileSync(`${dir}/java/classpath`, 'utf8')}`, 'Service'],
  ],
  python: (dir: string) => [`${dir}/python/venv/bin/python`, `${dir}/python/service.py`],
  go: (dir: string) => [`${dir}/go/service`],
  mutexes: (dir: string) => [process.execPath, `${dir}/node/mutexes.js`],
  queue: (dir: string) => [process.execPath, `${dir}/node/queue.js`],
};

/** Services without pods are started by the script. `workers` is the number of processes in a pod. */
const SERVICES: Record<Service, { program: keyof typeof PROGRAMS; pods: number; workers: number }> = {
  java: { program: 'java', pods: 2, workers: 1 },
  python: { program: 'python', pods: 2, workers: 2 },
  go: { program: 'go', pods: 3, workers: 1 },
  node: { program: 'mutexes', pods: 2, workers: 1 },
  bull: { program: 'queue', pods: 2, workers: 1 },
  cron: { program: 'python', pods: 0, workers: 1 },
  loop: { program: 'python', pods: 0, workers: 1 },
  leader: { program: 'go', pods: 3, workers: 1 },
  scheduler: { program: 'python', pods: 3, workers: 1 },
};

/** The applications that use Redis. */
export class Fleet {
  /** Every worker of the day, including those that have exited. */
  readonly everyWorker: Worker[] = [];
  /** The first worker of each current pod, which gets the scripted holds. */
  readonly #current = new Map<Service, Worker[]>();

  constructor(
    private readonly network: Network,
    private readonly settings: Settings,
  ) {}

  async start(servers: Servers): Promise<void> {
    await this.#startNeighbours(servers);
    for (const service of Object.keys(SERVICES) as Service[]) {
      const pods = Array.from({ length: SERVICES[service].pods }, () => this.startPod(service));
      this.#current.set(service, await Promise.all(pods));
    }
  }

  workers(service: Service): readonly Worker[] {
    return this.#current.get(service) ?? [];
  }

  worker(service: Service, podIndex = 0): Worker {
    const worker = this.workers(service)[podIndex];
    if (!worker) throw new Error(`The service ${service} has no pod ${podIndex}.`);
    return worker;
  }

  /** Starts a pod, and returns its first worker. */
  async startPod(service: Service): Promise<Worker> {
    const pod = await this.network.addPod();
    const start = () => this.#startWorker(service, pod);
    const [first] = await Promise.all([
      start(),
      ...Array.from({ length: SERVICES[service].workers - 1 }, start),
    ]);
    return first;
  }

  /** Asks the pod's workers to finish, and kills them after the grace period. */
  async stopPod(pod: Pod, graceMs = 10_000): Promise<void> {
    const workers = this.everyWorker.filter((worker) => worker.pod === pod);
    await Promise.all(workers.map(({ child }) => child.stop(graceMs)));
    await sleep(1000);
    await pod.remove();
  }

  /** Starts a new pod, then stops the pod of this worker. */
  async replacePod(old: Worker, graceMs?: number): Promise<void> {
    this.#replace(old, await this.startPod(old.service));
    await this.stopPod(old.pod, graceMs);
  }

  /** Kills a worker, and starts another in the same pod. */
  async restart(old: Worker, backoffMs: number): Promise<Worker> {
    await old.child.kill();
    await sleep(backoffMs);
    const next = await this.#startWorker(old.service, old.pod);
    this.#replace(old, next);
    return next;
  }

  #replace(old: Worker, next: Worker): void {
    const workers = this.workers(old.service).map((worker) => (worker === old ? next : worker));
    this.#current.set(old.service, workers);
  }

  async #startWorker(service: Service, pod: Pod): Promise<Worker> {
    const locks = Object.entries(LOCKS).filter(([, lock]) => lock.service === service);
    const env = { SENTINELS, LOCKS: JSON.stringify(Object.fromEntries(locks)) };
    const command = PROGRAMS[SERVICES[service].program](this.settings.buildDir);
    const worker = new Worker(service, pod, await pod.start(service, command, { env }));
    this.everyWorker.push(worker);
    return worker;
  }

  async #startNeighbours(servers: Servers): Promise<void> {
    const { buildDir, variant } = this.settings;
    const pod = await this.network.addPod('10.77.8.254');
    await pod.configure('route add local 10.77.8.0/24 dev lo');
    const start = (name: string, argument: string) =>
      pod.start(name, [process.execPath, `${buildDir}/node/${name}.js`, argument], { env: { SENTINELS } });
    const neighbours = await start('neighbours', servers.masterAddress);
    servers.onNewMaster = () => neighbours.write(`${servers.masterAddress}\n`);
    if (variant.cache !== 'none') await start('page-cache', variant.cache);
  }
}
