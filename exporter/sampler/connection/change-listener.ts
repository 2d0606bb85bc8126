import { Redis } from 'ioredis';
import { hideSecrets } from '../../../contract/hide-secrets.js';
import { type ConnectionSettings, connectionOptions } from './connection-settings.js';
import { reportIgnoredLogin } from './ignored-login.js';
import { RUN_ID } from './server-info.js';

/** Channel on which CLIENT TRACKING reports changed keys to a RESP2 client. */
const TRACKING = '__redis__:invalidate';

export interface ListenerIdentity {
  /** Reply of CLIENT ID. */
  readonly clientId: number;
  /** Run id of the server; `null` if INFO is not allowed. */
  readonly serverId: string | null;
}

/** Callbacks of a listener. Key names have one character for each byte. */
export interface ChangeHandlers {
  /** Some keys changed, by CLIENT TRACKING; `null` after FLUSHDB and FLUSHALL. */
  readonly onNames: (names: readonly string[] | null) => void;
  /** One key changed, by a keyspace notification. */
  readonly onEvent: (name: string, event: string) => void;
  /** The connection has ended. Called once. */
  readonly onLost: () => void;
}

/**
 * A connection that receives key changes. It never reconnects, because ioredis would subscribe again while the server
 * still redirects changes to the old client id.
 *
 * Uses RESP2 on purpose: the server disconnects a stalled RESP2 reader, but buffers without limit for RESP3.
 */
export class ChangeListener {
  readonly #redis: Redis;
  /** Precedes the key name in the channel of a notification. */
  readonly #channelPrefix: string;

  constructor(settings: ConnectionSettings, { onNames, onEvent, onLost }: ChangeHandlers) {
    const options = connectionOptions(settings, () => 0);
    const once = { retryStrategy: () => null, autoResubscribe: false, lazyConnect: true };
    this.#channelPrefix = `__keyspace@${settings.db}__:`;
    this.#redis = new Redis({ ...options, ...once });
    // The sampling connection has already reported an ignored login.
    reportIgnoredLogin(this.#redis, () => {});
    this.#redis.on('error', (error: Error) => hideSecrets(error));
    this.#redis.on('end', onLost);
    this.#redis.on('messageBuffer', (_channel: Buffer, names: unknown) => {
      onNames(Array.isArray(names) ? names.map((name: Buffer) => name.toString('latin1')) : null);
    });
    this.#redis.on('pmessageBuffer', (_pattern: unknown, channel: Buffer, event: Buffer) => {
      onEvent(channel.subarray(this.#channelPrefix.length).toString('latin1'), event.toString('latin1'));
    });
  }

  /** Connects. Rejects when that fails. */
  async identify(): Promise<ListenerIdentity> {
    await this.#redis.connect();
    const clientId = Number(await this.#redis.client('ID'));
    const info = await this.#redis.info('server').catch(() => '');
    return { clientId, serverId: RUN_ID.exec(info)?.[1] ?? null };
  }

  /** Subscribes to the messages of CLIENT TRACKING. Rejects if the user may not use the channel. */
  async subscribeToTracking(): Promise<void> {
    await this.#redis.subscribe(TRACKING);
  }

  /** Subscribes to notifications for keys that match these globs. Rejects if the user may not use the channels. */
  async subscribeToEvents(patterns: readonly Buffer[]): Promise<void> {
    const channels = patterns.map((pattern) => Buffer.concat([Buffer.from(this.#channelPrefix), pattern]));
    await this.#redis.callBuffer('psubscribe', ...channels);
  }

  /** Whether the server still answers. */
  isAlive(): Promise<boolean> {
    return this.#redis.ping().then(
      () => true,
      () => false,
    );
  }

  close(): void {
    this.#redis.disconnect();
  }
}
