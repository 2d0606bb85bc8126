import type { HostPort } from '../../../exporter/redis/connection-options.js';
import type { Chance } from '../chance.js';
import { SECOND, type VirtualClock } from '../clock.js';
import { Server, type ServerState } from './server.js';

/** A master, its replica, and the network to them. An outage changes these. */
export class Site {
  readonly clock: VirtualClock;
  readonly hasSentinels: boolean;
  readonly first: Server;
  readonly second: Server;
  /** The server that most Sentinels name as the master. */
  master: Server;
  /** Draws the time that a reply takes. It never overtakes an earlier reply. */
  replyMs = () => 1;
  /** Gaps in the model, and internal errors of exporters. */
  readonly errors: unknown[] = [];
  /** By host, the listener for the Sentinels' announcement of a new master. */
  readonly onSwitch = new Map<string, () => void>();
  /** A host whose packets are dropped: those to Redis, or all that leave it. */
  #cut: { readonly host: string; readonly from: 'Redis' | 'everything' } | undefined;
  /** The cut-off host still reaches the first server and one Sentinel, which no other host does. */
  #isPartition = false;
  readonly #onChange = new Set<() => void>();

  constructor(clock: VirtualClock, { hasSentinels }: { readonly hasSentinels: boolean }) {
    this.clock = clock;
    this.hasSentinels = hasSentinels;
    this.first = new Server(clock, 'first');
    this.second = new Server(clock, 'second');
    this.master = this.first;
  }

  serverAt({ host }: HostPort): Server {
    return [this.first, this.second].find(({ address }) => address.host === host) ?? this.master;
  }

  /** The server to which this host's new connections lead. */
  masterFor(host: string): Server {
    return this.#isPartition && this.#cut?.host === host ? this.first : this.master;
  }

  reachesRedis(host: string, server = this.masterFor(host)): boolean {
    const isCutOff = this.#cut?.host === host;
    return this.#isPartition ? isCutOff === (server === this.first) : !isCutOff;
  }

  /** Whether Prometheus and the central exporter can talk to this host. */
  reachesMonitoring(host: string): boolean {
    return this.#cut?.host !== host || this.#cut.from === 'Redis';
  }

  setState(server: Server, state: ServerState): void {
    server.state = state;
    this.#changed();
  }

  cutOff(host: string, from: 'Redis' | 'everything'): void {
    this.#cut = { host, from };
  }

  /** Cuts off a host together with the first server, which goes on taking that host's writes. */
  partition(host: string, from: 'Redis' | 'everything'): void {
    this.cutOff(host, from);
    this.#isPartition = true;
  }

  heal(): void {
    this.#cut = undefined;
    this.#isPartition = false;
    this.#changed();
  }

  /**
   * The Sentinels name the second server within a second, and then announce it, at which the lock clients move. Its
   * keys are those of its last {@link Server.succeed}.
   */
  failOver(chance: Chance): void {
    const namedMs = chance.between(100, SECOND);
    this.clock.setTimer(() => {
      this.master = this.second;
    }, namedMs);
    this.clock.setTimer(() => {
      for (const [host, listener] of this.onSwitch) if (this.masterFor(host) === this.second) listener();
    }, namedMs + chance.between(100, SECOND));
  }

  /** The Sentinels turn the first server into a replica, and close its connections. */
  demote(): void {
    this.first.isReplica = true;
    this.first.closeConnections();
  }

  /** Calls back once, when a server's state has changed or the network has healed. */
  afterChange(callback: () => void): void {
    this.#onChange.add(callback);
  }

  #changed(): void {
    const callbacks = [...this.#onChange];
    this.#onChange.clear();
    for (const callback of callbacks) callback();
  }
}
