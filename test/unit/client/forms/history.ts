import * as fc from 'fast-check';
import {
  AcquireError,
  type Lease,
  LeaseLostError,
  LockClient,
  type MultiLease,
  Redlock,
} from '../../../../client/index.js';
import { seededRandom } from '../../../support/clocks.js';
import { ModelRedis } from '../model/model-redis.js';
import { type Request, replyTo } from '../model/model-wire.js';
import { Referee } from './referee.js';
import { type Fate, SimulatedConnection, SimulatedProcess, START_MS, Timeline } from './simulation.js';

export type FormName = 'reentrant' | 'multi' | 'fair' | 'read/write' | 'redlock';

const KEYS = ['lock:a', 'lock:b', 'lock:c'];
const KEY = 'lock:a';
const PROCESSES = 3;
const PATIENT_MS = 30_000;
const BAD_FATES: Fate[] = ['request lost', 'answer lost', 'applied, then an error', 'sent twice', 'slow'];

const anyCall = fc.record({
  process: fc.nat(PROCESSES - 1),
  atMs: fc.nat(200),
  leaseMs: fc.integer({ min: 150, max: 300 }),
  workMs: fc.nat(350),
  waitMs: fc.constantFrom(0, 100, PATIENT_MS, PATIENT_MS),
  watchdog: fc.boolean(),
  keys: fc.shuffledSubarray(KEYS, { minLength: 1 }),
  isReader: fc.boolean(),
  owner: fc.constantFrom(undefined, 'task 1', 'task 2'),
  depth: fc.nat(2),
});
const anyFault = fc.record({
  kind: fc.constantFrom('crash', 'pause', 'server away'),
  target: fc.nat(PROCESSES - 1),
  atMs: fc.nat(500),
  forMs: fc.nat(600),
});
export const anyHistory = fc.record({
  seed: fc.noBias(fc.nat()),
  calls: fc.array(anyCall, { minLength: 2, maxLength: 6 }),
  faults: fc.array(anyFault, { maxLength: 3 }),
  badShare: fc.constantFrom(0, 0, 0.05, 0.25),
  maxWaiters: fc.constantFrom(2, 10),
  masters: fc.constantFrom(3, 4, 5),
});
type ValueOf<A> = A extends fc.Arbitrary<infer Value> ? Value : never;
type Call = ValueOf<typeof anyCall>;

/** Real clients on model servers, in simulated time. */
export class History {
  readonly #time = new Timeline();
  readonly #processes = Array.from({ length: PROCESSES }, () => new SimulatedProcess(this.#time));
  readonly #awayUntilMs = new Map<number, number>();
  readonly #open = new Set<Call>();
  readonly #random: () => number;
  readonly #referee: Referee;
  readonly #isHealthy: boolean;

  constructor(
    readonly form: FormName,
    readonly plan: ValueOf<typeof anyHistory>,
    readonly seen: Set<string>,
  ) {
    this.#random = seededRandom(plan.seed);
    this.#isHealthy = plan.faults.length === 0 && plan.badShare === 0;
    // The clocks of the masters are minutes apart.
    const servers = Array.from(
      { length: form === 'redlock' ? plan.masters : 1 },
      (_, at) => new ModelRedis(`master ${at}`, () => (START_MS + at * 60_000 + this.#time.nowMs) * 1000),
    );
    this.#referee = new Referee(servers, seen);
  }

  /** Returns the promises that were broken. */
  async run(): Promise<string[]> {
    for (const [at, process] of this.#processes.entries()) {
      const client = this.#clientOf(process);
      for (const call of this.plan.calls.filter((one) => one.process === at)) {
        this.#open.add(call);
        process.setTimer(() => void this.#call(client, process, call), call.atMs);
      }
      for (const { kind, atMs, forMs } of this.plan.faults.filter(({ target }) => target === at)) {
        this.#time.at(atMs, () => {
          if (kind === 'crash') process.isDead = true;
          else if (kind === 'pause') process.pausedUntilMs = atMs + forMs;
          else this.#awayUntilMs.set(at, atMs + forMs);
        });
      }
    }
    await this.#time.run(5 * PATIENT_MS, () => this.#referee.checkLeases());
    const hangs = [...this.#open].some(({ process }) => !this.#processes[process]?.isDead);
    return [...this.#referee.faults, ...(hangs ? ['a call never ended'] : [])];
  }

  #clientOf(clock: SimulatedProcess): LockClient | Redlock {
    const random = this.#random;
    const masters = this.#referee.servers.map((server, at) => {
      const serve = (request: Request) => {
        const reply = replyTo(server, request);
        this.#referee.answered(request, reply, this.#time.nowMs);
        return reply;
      };
      return new SimulatedConnection(clock, serve, () => ({
        fate: this.#fate(at),
        delayMs: 1 + random() * 4,
      }));
    });
    const fillRandom = (bytes: Buffer) => {
      for (let at = 0; at < bytes.length; at += 4) bytes.writeUInt32LE(random() * 2 ** 32, at);
    };
    const options = { clock, random, fillRandom, commandTimeoutMs: 120, onWarning: () => {} };
    const [redis] = masters;
    if (redis === undefined || this.form === 'redlock') return new Redlock({ ...options, masters });
    return new LockClient({
      ...options,
      redis,
      queue: { maxWaiters: this.plan.maxWaiters, waiterTimeoutMs: 300 },
    });
  }

  #fate(server: number): Fate {
    if (this.#time.nowMs < (this.#awayUntilMs.get(server) ?? 0)) return 'request lost';
    if (this.#random() >= this.plan.badShare) return 'answered';
    return BAD_FATES[Math.floor(this.#random() * BAD_FATES.length)] ?? 'answered';
  }

  async #call(client: LockClient | Redlock, process: SimulatedProcess, call: Call): Promise<void> {
    await this.#withLock(client, process, call).catch((error: unknown) => this.#judgeError(error, call));
    this.#open.delete(call);
    // Long enough for the last releases to arrive, and far too short for a lease to end.
    if (this.#isHealthy && this.#open.size === 0)
      this.#time.at(this.#time.nowMs + 20, () => this.#referee.checkNothingLeft(KEYS));
  }

  #withLock(client: LockClient | Redlock, process: SimulatedProcess, call: Call): Promise<void> {
    const { leaseMs, waitMs, watchdog, workMs, owner, keys } = call;
    const options = { leaseMs, waitMs, watchdog };
    const workAs = (party: unknown) => async (held: Lease | MultiLease) => {
      for (const lease of 'leases' in held ? keys.map((key) => held.of(key)) : [held])
        this.#referee.began(lease, party);
      await process.sleep(workMs);
      this.seen.add((await held.check()).outcome);
    };
    if (client instanceof Redlock) return client.withLock(KEY, options, workAs(call));
    if (this.form === 'multi') return client.multi.withLock(keys, options, workAs(call));
    if (this.form === 'fair') return client.fair.withLock(KEY, options, workAs(call));
    if (this.form === 'read/write') {
      if (!call.isReader) return client.write.withLock(KEY, options, workAs(call));
      return client.read.withLock(KEY, options, async (lease) => {
        await workAs('readers')(lease);
        if (call.depth === 2)
          await client.read.withLock(KEY, options, (inner) => this.#referee.began(inner, 'readers'));
      });
    }
    const enter =
      (depth: number) =>
      async (lease: Lease): Promise<void> => {
        if (depth === 0) return await workAs(owner ?? call)(lease);
        this.#referee.began(lease, owner ?? call);
        await client.reentrant.withLock(KEY, { leaseMs: 20, owner: lease }, enter(depth - 1));
      };
    return client.reentrant.withLock(KEY, { ...options, ...(owner && { owner }) }, enter(call.depth));
  }

  #judgeError(error: unknown, { waitMs, watchdog, workMs, leaseMs }: Call): void {
    const { faults } = this.#referee;
    if (error instanceof LeaseLostError) {
      this.seen.add('lost');
      if (this.#isHealthy && (watchdog || workMs < leaseMs - 80))
        faults.add('a lease was lost without a cause');
    } else if (error instanceof AcquireError) {
      this.seen.add(error.outcome);
      if (waitMs < PATIENT_MS || error.message.includes('queue')) return;
      if (this.#isHealthy || (error.reason === 'wait_limit' && this.plan.badShare === 0))
        faults.add('a patient caller got no lock');
    } else faults.add(`unexpected: ${error}`);
  }
}
