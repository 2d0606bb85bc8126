import type { HostPort } from '../../../exporter/redis/connection-options.js';
import type { VirtualClock } from '../../simulation/clock.js';
import { Server, type ServerState } from './server.js';

/** A master, its replica, and the network to them. An outage changes these. */
export class Site {
  readonly clock: VirtualClock;
  readonly hasSentinels: boolean;
  readonly first: Server;
  readonly second: Server;
  /** The server to which new connections lead. */
  master: Server;
  /** Gaps in the model, and internal errors of exporters. */
  readonly errors: unknown[] = [];
  /** Listeners for the Sentinels' announcement of a new master. */
  readonly onSwitch: (() => void)[] = [];
  /** A host whose packets are dropped: those to Redis, or all that leave it. */
  #cut: { readonly host: string; readonly from: 'Redis' | 'everything' } | undefined;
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

  reachesRedis(host: string): boolean {
    return this.#cut?.host !== host;
  }

  /** Whether Prometheus and the central exporter can talk to this host. */
  reachesMonitoring(host: string): boolean {
    return this.reachesRedis(host) || this.#cut?.from === 'Redis';
  }

  setState(server: Server, state: ServerState): void {
    server.state = state;
    this.#changed();
  }

  cutOff(host: string, from: 'Redis' | 'everything'): void {
    this.#cut = { host, from };
  }

  heal(): void {
    this.#cut = undefined;
    this.#changed();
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
