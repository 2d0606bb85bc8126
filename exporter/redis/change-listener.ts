import { Redis } from 'ioredis';
import { hideSecrets } from '../../contract/hide-secrets.js';
import {
  CONNECTION_NAME,
  type ConnectionSettings,
  connectionOptions,
  type HostPort,
} from './connection-options.js';
import { Info } from './info.js';
import { renewLogin, reportIgnoredLogin } from './login.js';
import { PushReader } from './push-reader.js';
import { SentinelMaster } from './sentinel.js';
import { survivingTlsErrors } from './socket-errors.js';

/** Channel on which CLIENT TRACKING reports changed keys to a RESP2 client. */
const TRACKING = '__redis__:invalidate';

/** The public members of {@link ChangeListener}, so that another implementation can replace the class. */
export type ChangeConnection = Pick<ChangeListener, keyof ChangeListener>;

/** Callbacks of a listener. Key names are decoded as Latin-1, so they have one character for each byte. */
export interface ChangeHandlers {
  /** Some keys changed, by CLIENT TRACKING; `null` after FLUSHDB and FLUSHALL. */
  readonly onNames: (names: readonly string[] | null) => void;
  /** One key changed, by a keyspace notification. @param channels the pattern that matched, decoded as UTF-8 */
  readonly onEvent: (name: string, event: string, channels: string) => void;
  /** The connection has ended. Called once. */
  readonly onLost: (listener: ChangeConnection) => void;
}

/**
 * A connection that receives key changes. It never reconnects, because ioredis would subscribe again while the server
 * still redirects changes to the old client id.
 *
 * It is always subscribed to a channel: Redis disconnects a stalled subscriber, but buffers without limit for others.
 */
export class ChangeListener {
  readonly #redis: Redis;
  readonly #handlers: ChangeHandlers;
  readonly #sentinels: SentinelMaster | undefined;
  readonly #stopRenewing: () => void;
  /** The commands that have subscribed this connection, with their arguments. */
  readonly #subscriptions: (readonly ['subscribe' | 'psubscribe', ...(string | Buffer)[]])[] = [];

  constructor(settings: ConnectionSettings, handlers: ChangeHandlers) {
    const { address } = settings;
    this.#handlers = handlers;
    this.#sentinels = address.kind === 'sentinel' ? new SentinelMaster(settings, address) : undefined;
    const options = connectionOptions(settings, () => null);
    this.#redis = survivingTlsErrors(new Redis({ ...options, autoResubscribe: false, lazyConnect: true }));
    // The sampling connection has already reported an ignored login.
    reportIgnoredLogin(this.#redis, () => {});
    this.#redis.on('error', (error: Error) => hideSecrets(error));
    this.#stopRenewing = renewLogin(settings, (login) => this.#logIn(login));
    this.#redis.on('end', () => {
      this.#stopRenewing();
      handlers.onLost(this);
    });
    this.#redis.on('messageBuffer', (_channel: Buffer, names: unknown) => this.#onInvalidate(names));
    this.#redis.on('pmessageBuffer', (pattern: string, channel: Buffer, message: Buffer) => {
      // Notifications come in two layouts: the channel `__keyspace@0__:KEY` with the event as its message, or the
      // channel `__keyevent@0__:EVENT` with the key as its message.
      const [subject, text] = [
        channel.toString('latin1', channel.indexOf(':') + 1),
        message.toString('latin1'),
      ];
      if (pattern.startsWith('__keyevent@')) handlers.onEvent(text, subject, pattern);
      else handlers.onEvent(subject, text, pattern);
    });
  }

  /** Connects, and returns the run id of the server; `null` if INFO is not allowed. */
  async connect(protocol: 2 | 3): Promise<string | null> {
    // Record the master that the Sentinels name before connecting, so that `isDeposed` misses no failover in between.
    await this.isDeposed();
    this.#redis.options.protocol = protocol;
    await this.#redis.connect();
    // ioredis falls back to RESP2 silently, where tracking would succeed and report nothing.
    if (this.#redis.condition?.protocol !== protocol) throw new Error('the server has no RESP3');
    void this.#redis.client('SETNAME', `${CONNECTION_NAME}-watch`).catch(() => {});
    return new Info(await this.#redis.info('server').catch(() => '')).runId;
  }

  /**
   * Prepares to receive the invalidations of another connection's CLIENT TRACKING. Returns this connection's client id,
   * for the REDIRECT argument.
   */
  async awaitRedirected(): Promise<number> {
    const clientId = Number(await this.#redis.client('ID'));
    await this.#subscribe('subscribe', TRACKING);
    return clientId;
  }

  /** Starts tracking on this connection, which must speak RESP3. @param selection PREFIX arguments */
  async trackHere(selection: readonly (string | Buffer)[]): Promise<void> {
    await this.#subscribe('subscribe', TRACKING);
    // ioredis drops `invalidate` pushes, so a second parser reads the socket too. It can start here, between two
    // messages, because no reply is in flight.
    const pushes = new PushReader(([kind, names]) => {
      if (String(kind) === 'invalidate') this.#onInvalidate(names);
    });
    this.#redis.stream.on('data', (chunk: Buffer) => pushes.write(chunk));
    await this.trackMore(selection);
  }

  /** Adds to the prefixes of {@link trackHere}. */
  async trackMore(selection: readonly (string | Buffer)[]): Promise<void> {
    await this.#redis.call('CLIENT', 'TRACKING', 'ON', 'BCAST', ...selection);
  }

  /** Subscribes to notifications on the channels that match these globs. Rejects if the user may not use the channels. */
  async subscribeToEvents(patterns: readonly string[]): Promise<void> {
    const channels = patterns.map((pattern) => Buffer.from(pattern, 'latin1'));
    await this.#subscribe('psubscribe', ...channels);
  }

  /** Whether the server still answers. */
  isAlive(): Promise<boolean> {
    return this.#redis.ping().then(
      () => true,
      () => false,
    );
  }

  /** The server that the Sentinels named when this connection was made. Undefined without Sentinels. */
  get masterAddress(): HostPort | undefined {
    return this.#sentinels?.first;
  }

  /** Whether the Sentinels have chosen another master since this connection was made. Never rejects. */
  async isDeposed(): Promise<boolean> {
    return (await this.#sentinels?.hasChanged()) ?? false;
  }

  close(): void {
    this.#stopRenewing();
    this.#redis.disconnect();
    this.#sentinels?.close();
  }

  async #subscribe(command: 'subscribe' | 'psubscribe', ...channels: (string | Buffer)[]): Promise<void> {
    await this.#redis.callBuffer(command, ...channels);
    this.#subscriptions.push([command, ...channels]);
  }

  /**
   * Sends AUTH on the open connection. In RESP2 a subscriber may not send AUTH, so this unsubscribes, logs in and
   * subscribes again, all in one write. Redis runs the commands of one write together, so no key change is missed.
   */
  async #logIn(login: string[]): Promise<unknown> {
    const redis = this.#redis;
    const { condition } = redis;
    const subscriber = condition?.subscriber;
    if (!subscriber || condition.protocol === 3) return redis.call('auth', ...login);
    redis.stream.cork();
    const left = this.#subscriptions.map(([command, ...channels]) =>
      redis.callBuffer(command.replace('sub', 'unsub'), ...channels),
    );
    // Clear ioredis's subscriber state for this call, or it would refuse AUTH until the reply to UNSUBSCRIBE arrives.
    condition.subscriber = false;
    const loggedIn = redis.call('auth', ...login);
    condition.subscriber = subscriber;
    const joined = this.#subscriptions.map(([command, ...channels]) =>
      redis.callBuffer(command, ...channels),
    );
    redis.stream.uncork();
    return Promise.all([...left, loggedIn, ...joined]);
  }

  #onInvalidate(names: unknown): void {
    this.#handlers.onNames(
      Array.isArray(names) ? names.map((name: Buffer) => name.toString('latin1')) : null,
    );
  }
}
