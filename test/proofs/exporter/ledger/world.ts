import type { PostPort } from '../../../../client/emitter/http/batch-sender.js';
import { judgeAnswer, retry, type Verdict } from '../../../../client/emitter/http/response.js';
import type { Lease, LockClient } from '../../../../client/index.js';
import { loadLockScripts } from '../../../../lua/scripts.js';
import { clientOf, emitterOf } from '../../../simulation/apps/our-client.js';
import { AppProcess } from '../../../simulation/apps/process.js';
import { Chance } from '../../../simulation/chance.js';
import { SECOND, VirtualClock } from '../../../simulation/clock.js';
import { lockConnection } from '../../../simulation/site/client-connection.js';
import { Site } from '../../../simulation/site/site.js';
import { Run, SCAN_MS } from './run.js';
import { LEASES_MS, LOCKS, Master, type TrueHold } from './truth.js';

export interface Step {
  readonly waitMs: number;
  readonly act: keyof World['acts'];
  readonly pod: number;
}

export interface Story {
  readonly steps: readonly Step[];
  readonly seed: number;
  readonly hasSidecars: boolean;
  /** Clients know no server's id where INFO is forbidden. On a Cluster, even two replies may be of two servers. */
  readonly ids: 'known' | 'hidden' | 'cluster';
}

interface Pod {
  readonly process: AppProcess;
  readonly client: LockClient;
}

const SCRIPTS = loadLockScripts();
const POST_TIMEOUT_MS = 2500;
/** Outlasts the ledger's longest wait, which is that for the report of an overlap's other holder. */
const AFTER_MS = 35 * SECOND;

/** Three pods with the real client, three locks, masters that follow each other, and an unreliable network. */
export class World {
  readonly story: Story;
  readonly holds: TrueHold[] = [];
  readonly masters: Master[] = [];
  readonly runs: Run[] = [];
  readonly killed = new Set<string>();
  /** The situations that this story has met. */
  readonly met = new Set<string>();
  readonly #clock = new VirtualClock();
  readonly #site = new Site(this.#clock, { hasSentinels: false });
  readonly #chance: Chance;
  readonly #exporters: Run[];
  readonly #pods: Pod[];
  readonly #working = new Map<TrueHold, Lease>();
  readonly #asking = new Set<string>();
  /** By pod, what happens to its next batch with events. */
  readonly #faults = new Map<string, 'refused' | 'rejected'>();

  readonly acts = {
    acquire: (pod: Pod) => this.#acquire(pod),
    release: (pod: Pod) =>
      this.#endWork(pod, (lease, hold) => {
        hold.isReleased = true;
        void lease.release();
      }),
    pause: (pod: Pod) => pod.process.pause(this.#chance.between(500, 4500)),
    'release and pause': (pod: Pod) => {
      this.acts.release(pod);
      this.#clock.setTimer(() => this.acts.pause(pod), 1);
    },
    kill: (pod: Pod, at: number) => {
      this.#endWork(pod, (_, hold) => {
        hold.isKilled = true;
        this.met.add('killed while holding');
      });
      this.killed.add(pod.process.host);
      pod.process.end();
      this.#pods[at] = this.#startPod(at);
    },
    close: (pod: Pod, at: number) => {
      void pod.client.close({ workMs: 0 }).then(() => {
        this.#endWork(pod, () => this.met.add('closed while holding'));
        pod.process.end();
      });
      this.#pods[at] = this.#startPod(at);
    },
    'cut off': (pod: Pod) => {
      this.#site.heal();
      this.#site.cutOff(pod.process.host, 'Redis');
      this.#clock.setTimer(() => this.#site.heal(), this.#chance.between(100, 6000));
    },
    delete: () => {
      for (const key of LOCKS.values()) this.#site.master.keys.remove(key, 'deleted');
    },
    flush: () => {
      this.met.add('fences were lost');
      this.#site.master.keys.flush();
    },
    'fail over': () => this.#failOver(),
    refuse: (pod: Pod) => this.#faults.set(pod.process.host, 'refused'),
    reject: (pod: Pod) => this.#faults.set(pod.process.host, 'rejected'),
    'restart exporter': (_: Pod, at: number) => {
      if (this.#working.size > 0) this.met.add('a restart during a hold');
      this.#exporterOf(at).hasEnded = true;
      this.#exporters[at % this.#exporters.length] = this.#startRun();
    },
    'pause exporter': (_: Pod, at: number) => {
      this.met.add('an exporter was paused');
      this.#exporterOf(at).pausedUntilMs = this.#clock.monoMs() + this.#chance.between(3000, 12_000);
    },
  };

  constructor(story: Story) {
    const chance = new Chance(`ledger ${story.seed}`);
    this.story = story;
    this.#chance = chance;
    this.#site.replyMs = () => (chance.random() < 0.1 ? chance.between(1, 900) : 1);
    this.#startMaster();
    this.#exporters = Array.from({ length: story.hasSidecars ? 3 : 1 }, () => this.#startRun());
    this.#pods = [0, 1, 2].map((at) => this.#startPod(at));
  }

  async play(): Promise<void> {
    const wait = (ms: number) => this.#clock.runUntil(this.#clock.monoMs() + ms);
    for (const { waitMs, act, pod } of this.story.steps) {
      await wait(waitMs);
      this.acts[act](this.#pods[pod] as Pod, pod);
    }
    await wait(this.#chance.between(5000, 8000));
    for (const pod of this.#pods) this.acts.release(pod);
    await wait(AFTER_MS);
    for (const error of this.#site.errors) throw error;
  }

  #acquire({ client, process }: Pod): void {
    const [lock, key] = this.#chance.pick([...LOCKS]);
    const leaseMs = LEASES_MS[key as keyof typeof LEASES_MS];
    const options = { leaseMs, watchdog: this.#chance.random() < 0.4, fence: this.#chance.random() < 0.75 };
    const work = async () => {
      const [before, askedMs] = [this.holds.length, process.monoMs()];
      // A grant is matched to its call by pod and lock, so each pair has one call at a time.
      const call = `${process.host} ${lock}`;
      if (this.#asking.has(call)) return;
      this.#asking.add(call);
      const result = await client.tryAcquire(key, { ...options, maxHoldMs: 100 * SECOND });
      this.#asking.delete(call);
      if (result.outcome !== 'acquired') return;
      const { lease } = result;
      const isOwn = (one: TrueHold) => one.pod === process.host && one.lock === lock;
      const hold = this.holds.slice(before).findLast(isOwn) as TrueHold;
      Object.assign(hold, { askedMs, endMs: Infinity });
      if (hold.fence === undefined) this.met.add('taken without a fence');
      if ([...this.#working.keys()].some((one) => one.lock === lock))
        this.met.add('granted while another works');
      this.#working.set(hold, lease);
      lease.signal.addEventListener('abort', () => Object.assign(hold, { knewMs: process.monoMs() }));
      while (this.#working.has(hold)) {
        await process.sleep(this.#chance.gap(5 * SECOND));
        if (this.#working.has(hold)) await lease.check();
      }
    };
    process.setTimer(() => void work().catch((error) => this.#site.errors.push(error)), 1);
  }

  #endWork({ process }: Pod, then: (lease: Lease, hold: TrueHold) => unknown): void {
    for (const [hold, lease] of this.#working) {
      if (hold.pod !== process.host) continue;
      hold.endMs = process.monoMs();
      this.#working.delete(hold);
      then(lease, hold);
    }
  }

  #failOver(): void {
    const old = this.#site.master;
    this.#startMaster();
    const keepsKeys = this.#chance.pick([true, false]);
    if (keepsKeys) this.#site.master.succeed(old);
    if (this.#working.size > 0) this.met.add(keepsKeys ? 'a failover kept keys' : 'a failover lost keys');
    // Replies of the same millisecond are handled before the connection moves, as in Node.js.
    for (const move of this.#site.onSwitch.values()) {
      const stays = this.#chance.random() < 0.25;
      if (stays) this.met.add('a client stayed with the old master');
      this.#clock.setTimer(() => setImmediate(move), stays ? this.#chance.between(1000, 6000) : 1);
    }
  }

  #startMaster(): void {
    const master = new Master(
      this.#clock,
      this.masters.length,
      this.#chance.between(-2000, 2000),
      this.holds,
    );
    if (this.story.ids === 'hidden') master.refused.add('info');
    this.masters.push(master);
    this.#site.master = master;
  }

  #startRun(): Run {
    const knowsServer = this.story.ids === 'known' || this.#chance.pick([true, false]);
    const run = new Run(this.#clock, `run-${this.runs.length}`, knowsServer, this.#site.errors, this.met);
    const every = (ms: number, act: (master: Master) => void): void =>
      run.later(ms, () => {
        act(this.masters.at(-1) as Master);
        every(ms, act);
      });
    every(SECOND, () => run.tick());
    run.pollLeaseEnds(() => this.masters.at(-1) as Master);
    every(2500, (master) => run.sample(master, this.#chance.between(1, 300)));
    every(SCAN_MS, (master) => run.scan(master, this.#chance));
    this.runs.push(run);
    return run;
  }

  #exporterOf(pod: number): Run {
    return this.#exporters[pod % this.#exporters.length] as Run;
  }

  #startPod(at: number): Pod {
    const name = `pod-${this.#site.onSwitch.size}`;
    const chance = this.#chance.of(name);
    const isCluster = this.story.ids === 'cluster';
    const process = new AppProcess(this.#site.first, name, name);
    const caller = { process, chance, report: () => undefined };
    const client = clientOf(caller, {
      redis: Object.assign(lockConnection(this.#site, name, process), { isCluster }),
      emitter: emitterOf(caller, 'heard', {
        port: this.#portOf(process, at),
        queueLimit: chance.pick([2, 6, 1000]),
      }),
      // The defaults of these two would take a tenth of the test's time.
      scripts: SCRIPTS,
      fillRandom: (bytes) => {
        for (let byte = 0; byte < bytes.length; byte += 4)
          bytes.writeUInt32LE(chance.between(0, 2 ** 32 - 1), byte);
      },
    });
    return { process, client };
  }

  /** Loses and delays batches and their answers, so that batches also arrive twice, and after later ones. */
  #portOf(process: AppProcess, at: number): PostPort {
    const chance = this.#chance;
    const deliver = (text: string, answer: (verdict: Verdict) => void) => {
      const batch = JSON.parse(text);
      const fault = batch.events.length > 0 && this.#faults.get(process.host);
      if (fault && this.#faults.delete(process.host)) this.met.add(`a batch was ${fault}`);
      if (fault === 'refused') return answer(judgeAnswer(400, ''));
      if (fault === 'rejected') batch.events[0] = { kind: 'acquire' };
      const result = this.#exporterOf(at).ingest.receive(batch);
      if (result.status !== 200) return void this.#site.errors.push(result.refusal);
      if (result.answer.duplicate) this.met.add('a batch came twice');
      if (result.answer.wantsHolds) this.met.add('a set was asked for');
      if (batch.dropped.queue_full) this.met.add('events were dropped');
      if (chance.random() > 0.05) answer(judgeAnswer(200, JSON.stringify(result.answer)));
    };
    const post: PostPort['post'] = (body) =>
      new Promise((resolve) => {
        const answer = (verdict: Verdict) =>
          void process.setTimer(() => resolve(verdict), chance.between(1, 20));
        // The exporter may be restarted while the batch is on its way.
        const arrive = () => this.#exporterOf(at).whenAwake(() => deliver(body.toString(), answer));
        const luck = chance.random();
        const delayMs = chance.between(1, luck < 0.05 ? 9000 : luck < 0.25 ? 4000 : 50);
        if (delayMs > SECOND) this.met.add('a batch came late');
        if (luck < 0.95) process.setTimer(() => this.#clock.setTimer(arrive, delayMs), 1);
        process.setTimer(() => resolve(retry('timed out', 'transient')), POST_TIMEOUT_MS);
      });
    return { post, close() {} };
  }
}
