import type { RedisReason } from '../../../contract/wire/outcomes.js';
import { keySlot } from '../../../lua/key-slot.js';
import type { HostPort } from '../connection/connection-settings.js';
import { redisReasonOf } from '../connection/redis-reason.js';
import { StepFailure } from '../redis-queries/queries.js';
import type { ConnectedNode, Deployment, NodeSet } from './deployment.js';
import { coversAllSlots, readSlots, type SlotRange } from './slots.js';

type NodeRole = 'master' | 'replica';

export interface ClusterOptions {
  /** At least one node to ask for the others. */
  readonly seeds: readonly HostPort[];
  /** Connects to a node. A replica needs READONLY to serve its master's keys. */
  readonly connect: (address: HostPort, name: string, role: NodeRole) => ConnectedNode;
  /** Sweep a replica of each master that has one. Held keys are still read on masters. */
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

  /** Concurrent samples share one request. */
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
    const all = [...this.#nodes.values()];
    const working = all.filter(({ redis }) => redis.fault() === undefined);
    for (const node of [...working, ...all.filter((one) => !working.includes(one))]) {
      await node.redis.untilReady(SEED_READY_MS);
      const [reply] = await node.redis.batch([['CLUSTER', 'SLOTS']]);
      const ranges = readSlots(reply, addressOf(node.name));
      if (ranges !== undefined && ranges.length > 0) return ranges;
      reason = reply instanceof Error ? node.redis.explain(redisReasonOf(reply)) : 'bad_reply';
      // A connection that timed out may be dead, so waiting would not help.
      if (reason === 'command_timeout') node.redis.reconnect();
    }
    // No known node answers. All may have been replaced, and the seed names may resolve to the new nodes.
    this.#connectSeeds();
    throw new StepFailure(reason);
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

  /** A node that changes its role gets a new connection, because a replica needs READONLY. */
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
