import type { RedisReason } from '../../contract/wire/outcomes.js';
import { keySlot } from '../../lua/key-slot.js';
import type { SampleRedis } from './connection.js';
import type { HostPort } from './connection-options.js';
import type { ConnectedNode, Deployment, HasAllKeys, NodeSet } from './deployment.js';
import { redisReasonOf, StepFailure } from './errors.js';
import { serverInfoReader } from './info.js';

interface SlotRange {
  readonly first: number;
  readonly last: number;
  readonly master: HostPort;
  readonly replicas: readonly HostPort[];
}

const SLOTS = 16_384;

type NodeRole = 'master' | 'replica';

interface ClusterOptions {
  /** Addresses from which the cluster's other nodes are discovered. At least one. */
  readonly seeds: readonly HostPort[];
  /** Connects to a node. A replica needs READONLY to serve its master's keys. */
  readonly connect: (address: HostPort, name: string, role: NodeRole) => ConnectedNode;
  /**
   * Run the key scan on a replica of each master that has one. Keys of held locks are still read by name on masters.
   */
  readonly sweepReplicas: boolean;
}

/** Longest wait for a node's connection before the next node is tried. */
const SEED_READY_MS = 1000;

/** A Redis Cluster. Reads the slot map before each sample, to pick up failovers and new nodes. */
export class ClusterDeployment implements Deployment {
  readonly #options: ClusterOptions;
  readonly #nodes = new Map<string, ConnectedNode>();
  readonly #callbacks: (() => void)[] = [];
  #inFlight: Promise<NodeSet> | undefined;
  #known: NodeSet | undefined;
  #closed = false;

  constructor(options: ClusterOptions) {
    this.#options = options;
    this.#connectSeeds();
  }

  /** Reads the slot map and returns the current nodes. Concurrent calls share one request. */
  nodes(): Promise<NodeSet> {
    this.#inFlight ??= this.#find().finally(() => {
      this.#inFlight = undefined;
    });
    return this.#inFlight;
  }

  knownNodes(): Promise<NodeSet> {
    return this.#known === undefined ? this.nodes() : Promise.resolve(this.#known);
  }

  onReady(callback: () => void): void {
    this.#callbacks.push(callback);
    for (const { redis } of this.#nodes.values()) redis.onReady(callback);
  }

  close(): void {
    this.#closed = true;
    for (const { redis } of this.#nodes.values()) redis.close();
  }

  async #find(): Promise<NodeSet> {
    this.#known = this.#updateNodes(await this.#readSlotMap());
    return this.#known;
  }

  /** Asks the nodes in turn until one answers, those with a working connection first. */
  async #readSlotMap(): Promise<SlotRange[]> {
    let reason: RedisReason = 'connection';
    let cause: unknown;
    const all = [...this.#nodes.values()];
    const working = all.filter(({ redis }) => redis.errorReason() === undefined);
    for (const node of [...working, ...all.filter((one) => !working.includes(one))]) {
      await node.redis.untilReady(SEED_READY_MS);
      const [reply] = await node.redis.batch([['CLUSTER', 'SLOTS']]);
      const ranges = readSlots(reply, addressOf(node.name));
      if (ranges !== undefined && ranges.length > 0) return ranges;
      reason = reply instanceof Error ? node.redis.explain(redisReasonOf(reply)) : 'bad_reply';
      cause = reply;
      // A connection that timed out may be dead, so waiting would not help.
      if (reason === 'command_timeout') node.redis.reconnect();
    }
    // No known node answers. All may have been replaced, and the seed names may resolve to the new nodes.
    this.#connectSeeds();
    throw new StepFailure(reason, { cause });
  }

  #updateNodes(ranges: readonly SlotRange[]): NodeSet {
    const { sweepReplicas } = this.#options;
    const wanted = new Set<string>();
    const sweep = new Map<string, ConnectedNode>();
    const masters = ranges.map(({ master, replicas }) => {
      const [replica] = sweepReplicas ? replicas : [];
      const node = this.#node(master, 'master');
      const swept = replica === undefined ? node : this.#node(replica, 'replica');
      sweep.set(swept.name, swept);
      wanted.add(node.name).add(swept.name);
      return node;
    });
    for (const [name, { redis }] of this.#nodes) {
      if (wanted.has(name)) continue;
      redis.close();
      this.#nodes.delete(name);
    }
    const masterOf = (name: string) => {
      const slot = keySlot(Buffer.from(name, 'latin1'));
      return masters[ranges.findIndex(({ first, last }) => first <= slot && slot <= last)];
    };
    const missing = coversAllSlots(ranges) ? undefined : 'cluster_down';
    return {
      sweep: [...sweep.values()],
      masters: [...new Set(masters)],
      missing: () => Promise.resolve(missing),
      masterOf,
    };
  }

  #connectSeeds(): void {
    for (const seed of this.#options.seeds) this.#node(seed, 'master');
  }

  /**
   * Returns the connected node for an address and role, and connects if it is new. A node that changes its role gets a
   * new connection, because a replica needs READONLY.
   */
  #node(address: HostPort, role: NodeRole): ConnectedNode {
    const name = nameOf(address, role);
    const known = this.#nodes.get(name);
    if (known !== undefined) return known;
    const node = this.#options.connect(address, name, role);
    this.#nodes.set(name, node);
    for (const callback of this.#callbacks) node.redis.onReady(callback);
    if (this.#closed) node.redis.close();
    return node;
  }
}

const REPLICA_MARK = ' (replica)';

function nameOf({ host, port }: HostPort, role: NodeRole): string {
  return `${host}:${port}${role === 'replica' ? REPLICA_MARK : ''}`;
}

function addressOf(name: string): HostPort {
  const plain = name.replace(REPLICA_MARK, '');
  const colon = plain.lastIndexOf(':');
  return { host: plain.slice(0, colon), port: Number(plain.slice(colon + 1)) };
}

/**
 * Returns a check of whether a server that is configured as standalone has all keys. If the server is really a cluster
 * node, it passes only as the single master of all slots, and fails if it refuses CLUSTER SLOTS. Each check reads the
 * slots again, because the cluster may grow.
 */
export function allKeysCheck(redis: Pick<SampleRedis, 'batch' | 'connections'>): HasAllKeys {
  const readInfo = serverInfoReader(redis);
  return async () => {
    if (!(await readInfo()).isCluster) return true;
    const [reply] = await redis.batch([['CLUSTER', 'SLOTS']]);
    const ranges = readSlots(reply, { host: 'here', port: 0 });
    if (ranges === undefined) return false;
    const masters = new Set(ranges.map(({ master }) => `${master.host}:${master.port}`));
    return masters.size === 1 && coversAllSlots(ranges);
  };
}

function coversAllSlots(ranges: readonly SlotRange[]): boolean {
  return ranges.reduce((sum, { first, last }) => sum + last - first + 1, 0) === SLOTS;
}

/** Parses the reply of CLUSTER SLOTS; undefined when invalid. A node with an unknown host gets the host of `asked`. */
function readSlots(reply: unknown, asked: HostPort): SlotRange[] | undefined {
  if (!Array.isArray(reply)) return undefined;
  const ranges = reply.flatMap((entry: unknown) => {
    const [first, last, ...nodes]: unknown[] = Array.isArray(entry) ? entry : [];
    const [master, ...replicas] = nodes.flatMap((node) => readNode(node, asked) ?? []);
    if (typeof first !== 'number' || typeof last !== 'number' || master === undefined) return [];
    return [{ first, last, master, replicas }];
  });
  return ranges.length === reply.length ? ranges : undefined;
}

function readNode(node: unknown, asked: HostPort): HostPort | undefined {
  const [name, port]: unknown[] = Array.isArray(node) ? node : [];
  if (typeof port !== 'number') return undefined;
  const host = Buffer.isBuffer(name) ? name.toString() : '';
  return { host: host === '' || host === '?' ? asked.host : host, port };
}
