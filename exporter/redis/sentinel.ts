import { Redis } from 'ioredis';
import { hideSecrets } from '../../contract/hide-secrets.js';
import {
  type ConnectionSettings,
  connectionOptions,
  type HostPort,
  type ServerAddress,
} from './connection-options.js';
import { reportIgnoredLogin } from './login.js';
import { survivingTlsErrors } from './socket-errors.js';

/**
 * Calls back with each error of the connections on which ioredis asks the Sentinels. ioredis drops these errors, and
 * reports a refused certificate only as a closed connection.
 */
export function onSentinelError(redis: Redis, callback: (error: Error) => void): void {
  const { connector } = redis as unknown as {
    connector: { connectToSentinel?: (...args: unknown[]) => Redis };
  };
  const connect = connector.connectToSentinel?.bind(connector);
  if (connect)
    connector.connectToSentinel = (...args) => survivingTlsErrors(connect(...args)).on('error', callback);
}

/**
 * Asks the Sentinels whether they have chosen another master. After a planned failover the old master keeps its role
 * and its connections for about ten seconds, so it cannot say so itself.
 */
export class SentinelMaster {
  readonly #settings: ConnectionSettings;
  readonly #address: ServerAddress & { kind: 'sentinel' };
  #sentinel: Redis | undefined;
  #tries = 0;
  #first: HostPort | undefined;
  #isClosed = false;

  constructor(settings: ConnectionSettings, address: ServerAddress & { kind: 'sentinel' }) {
    this.#settings = settings;
    this.#address = address;
  }

  /** The master's address in the first reply from a Sentinel. */
  get first(): HostPort | undefined {
    return this.#first;
  }

  /** Whether the Sentinels now name a master other than {@link first}. Never rejects. */
  async hasChanged(): Promise<boolean> {
    const master = await this.current();
    return master !== undefined && (master.host !== this.#first?.host || master.port !== this.#first.port);
  }

  /**
   * Asks one Sentinel for the master's address. After a failure, the next call tries the next Sentinel. Never rejects.
   */
  async current(): Promise<HostPort | undefined> {
    try {
      const sentinel = this.#sentinel ?? (await this.#connect());
      const answer = await sentinel?.call('SENTINEL', 'get-master-addr-by-name', this.#address.master);
      if (Array.isArray(answer)) {
        const master = { host: String(answer[0]), port: Number(answer[1]) };
        this.#first ??= master;
        return master;
      }
    } catch {
      // Treated like a Sentinel that does not know the master.
    }
    this.#sentinel?.disconnect();
    this.#sentinel = undefined;
    return undefined;
  }

  close(): void {
    this.#isClosed = true;
    this.#sentinel?.disconnect();
  }

  async #connect(): Promise<Redis | undefined> {
    const { hosts } = this.#address;
    const host = hosts[this.#tries % hosts.length];
    this.#tries += 1;
    if (host === undefined || this.#isClosed) return undefined;
    const readPassword = () => this.#settings.readSentinelPassword?.();
    const login = { address: { kind: 'tcp', ...host }, db: 0, user: undefined, readPassword } as const;
    const options = connectionOptions({ ...this.#settings, ...login }, () => null);
    const sentinel = survivingTlsErrors(new Redis({ ...options, lazyConnect: true }));
    this.#sentinel = sentinel;
    reportIgnoredLogin(sentinel, () => {});
    sentinel.on('error', (error: Error) => hideSecrets(error));
    await sentinel.connect();
    return sentinel;
  }
}
