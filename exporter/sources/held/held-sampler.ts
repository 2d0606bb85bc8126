import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock } from '../../../contract/clock.js';
import type { RedisReason } from '../../../contract/wire/outcomes.js';
import type { KeyReading } from '../../../lua/exporter/sampling-scripts.js';
import { READY_MS } from '../../redis/connection.js';
import type { Deployment, NodeSet, SampledNode } from '../../redis/deployment.js';
import type { DutyBudget } from '../../redis/duty-budget.js';
import { readFailure, StepFailure } from '../../redis/errors.js';
import { Info } from '../../redis/info.js';
import { KEYS_PER_QUERY, type QueryReply } from '../../redis/queries.js';
import type { HeldKeyReading, ReportedLock, ReportedLocks } from '../client/held-keys.js';
import type { ReadingTime } from '../keys/known-key.js';
import type { NodeFailure } from '../sweep/sample.js';

export interface HeldSamplePort {
  /** Receives the readings of one reply. Keys whose state is unknown are left out. */
  heldKeysRead(readings: readonly HeldKeyReading[]): void;
  /** Called when a sample has read all held keys, except those on servers that did not reply. */
  heldSampleEnded(): void;
}

export interface HeldSampleResult {
  readonly costUs: number;
  /** Distinct reasons of failures. */
  readonly errors: readonly RedisReason[];
  /** The nodes that failed, each with its reason. Empty if the list of nodes itself could not be fetched. */
  readonly failures: readonly NodeFailure[];
  /** The server's refusal to list the nodes, without keys. */
  readonly refusal?: string | undefined;
  readonly hasFailed: boolean;
  readonly counts: Readonly<Record<KeyReading['state'], number>>;
  /** Redis's clock at the last reply; undefined if there was no reply. */
  readonly serverUs: number | undefined;
}

export interface HeldSamplerOptions {
  readonly deployment: Pick<Deployment, 'nodes'>;
  readonly heldKeys: ReportedLocks;
  readonly clock: Clock;
  readonly port: HeldSamplePort;
  readonly duty: DutyBudget;
  /**
   * Whether the results are used to find ghosts: holds that a client reports although their key is gone. Only then does
   * the sample check whether a missing key could be in another database. Default true.
   */
  readonly findsGhosts?: boolean;
}

type ServerFacts = Pick<HeldKeyReading, 'hasOtherDatabases'>;

type OnReading = (held: ReportedLock, reading: KeyReading, time: ReadingTime) => void;

/** Keys checked and assigned to nodes in one turn of the event loop, so that the turn stays short. */
const KEYS_PER_TURN = 1000;

/** Reads the keys of held locks within a budget of the server's time. */
export class HeldSampler {
  readonly #options: HeldSamplerOptions;

  constructor(options: HeldSamplerOptions) {
    this.#options = options;
  }

  /** Ms until the budget allows the next sample. */
  waitMs(): number {
    return this.#options.duty.waitMs(this.#options.clock.monoMs());
  }

  /**
   * Reads the keys on their masters, all nodes in parallel. Readings are passed on reply by reply, so that no turn of
   * the event loop handles all keys. Without any lock it checks that the nodes answer. Rejects only for a bug in the
   * exporter.
   * @param locks lock ids
   */
  async sample(locks: readonly string[], onReading: OnReading = () => {}): Promise<HeldSampleResult> {
    const startMs = this.#options.clock.monoMs();
    const result = await readKeys(this.#options, locks, onReading);
    this.#options.duty.spend(startMs, result.costUs);
    return result;
  }
}

async function readKeys(
  options: HeldSamplerOptions,
  locks: readonly string[],
  onReading: OnReading,
): Promise<HeldSampleResult> {
  const sample = new HeldSample(options, onReading);
  const set = await options.deployment.nodes().catch(readFailure);
  if (!('sweep' in set))
    return { ...sample.sums, errors: [set.reason], refusal: set.refusal, failures: [], hasFailed: true };
  const nodes = [...(await groupByNode(set, locks, options.heldKeys))];
  const results = await Promise.all(nodes.map(([node, nodeLocks]) => readNode(node, nodeLocks, sample)));
  const failures = results.filter((failure) => failure !== undefined);
  const errors = new Set(failures.map(({ reason }) => reason));
  const hasFailed = nodes.length > 0 && failures.length === nodes.length;
  if (!hasFailed) {
    const missing = await set.missing();
    if (missing !== undefined) errors.add(missing);
    if (sample.sums.counts.elsewhere > 0) errors.add('moved');
    options.port.heldSampleEnded();
  }
  return { ...sample.sums, errors: [...errors], failures, hasFailed };
}

/** One running sample. Forwards the results of each reply to the callbacks, and totals the key counts and the cost. */
class HeldSample {
  readonly sums = {
    costUs: 0,
    counts: { there: 0, gone: 0, elsewhere: 0, unreadable: 0 },
    serverUs: undefined as number | undefined,
  };
  readonly #options: HeldSamplerOptions;
  readonly #onReading: OnReading;

  constructor(options: HeldSamplerOptions, onReading: OnReading) {
    this.#options = options;
    this.#onReading = onReading;
  }

  needsDatabases(locks: readonly ReportedLock[]): boolean {
    return this.#options.findsGhosts !== false && locks.some(({ isDatabaseUnknown }) => isDatabaseUnknown);
  }

  add(
    locks: readonly ReportedLock[],
    { serverUs, serverId, costUs, readings }: QueryReply,
    server: ServerFacts,
  ): void {
    const { clock, port } = this.#options;
    const time = { monoMs: clock.monoMs(), serverUs };
    const reports: HeldKeyReading[] = [];
    this.sums.costUs += costUs;
    this.sums.serverUs = serverUs;
    for (const [at, reading] of readings.entries()) {
      const held = locks[at];
      if (held === undefined) continue;
      this.sums.counts[reading.state] += 1;
      this.#onReading(held, reading, time);
      if (reading.state !== 'there' && reading.state !== 'gone') continue;
      const { lock, resource } = held;
      // The spreads come last, because V8 creates a separate hidden class for each object literal that begins with one.
      reports.push({ lock, resource, serverUs, serverId, ...server, ...reading });
    }
    port.heldKeysRead(reports);
  }
}

async function groupByNode(
  set: NodeSet,
  locks: readonly string[],
  heldKeys: ReportedLocks,
): Promise<Map<SampledNode, ReportedLock[]>> {
  const byNode = new Map<SampledNode, ReportedLock[]>();
  for (const [index, lock] of locks.entries()) {
    if (index % KEYS_PER_TURN === KEYS_PER_TURN - 1) await nextTurn();
    const held = heldKeys.find(lock);
    const node = held && set.masterOf(held.name);
    if (held === undefined || node === undefined) continue;
    const nodeLocks = byNode.get(node);
    if (nodeLocks === undefined) byNode.set(node, [held]);
    else nodeLocks.push(held);
  }
  if (byNode.size === 0) for (const node of set.sweep) byNode.set(node, []);
  return byNode;
}

async function readDatabases(node: SampledNode): Promise<ServerFacts> {
  const [reply] = (await node.ask([['INFO', 'keyspace']])).replies;
  const databases = [...(Info.of(reply)?.keysByDatabase().keys() ?? [])];
  return databases.some((db) => db !== node.redis.settings.db) ? { hasOtherDatabases: true } : {};
}

/** Reads the keys of these locks from one node. Returns why the node failed, or undefined on success. */
async function readNode(
  node: SampledNode,
  locks: readonly ReportedLock[],
  sample: HeldSample,
): Promise<NodeFailure | undefined> {
  await node.redis.untilReady(READY_MS);
  const known = node.redis.errorReason();
  try {
    if (known !== undefined) throw new StepFailure(known);
    const server = sample.needsDatabases(locks) ? await readDatabases(node) : {};
    let at = 0;
    do {
      const some = locks.slice(at, at + KEYS_PER_QUERY);
      const reply = await node.query(some.map(({ name }) => Buffer.from(name, 'latin1')));
      sample.add(some, reply, server);
      at += KEYS_PER_QUERY;
    } while (at < locks.length);
    return undefined;
  } catch (error) {
    const { reason, refusal } = readFailure(error);
    if (reason === 'command_timeout') node.redis.reconnect();
    return { name: node.name, reason: node.redis.explain(reason), refusal };
  }
}
