import type { Clock } from '../../../contract/clock.js';
import { serverKey } from '../../config/redis-url.js';
import type { Settings } from '../../config/settings.js';
import { Quota } from '../../model/quota.js';
import { ChangeStream } from './change-stream.js';
import type { NodeWatchOptions } from './node-watch.js';

/** Maximum number of changed keys that wait to be read, in the whole process. It bounds the memory use. */
const MAX_UNREAD = 200_000;

/**
 * The process's subscriptions to Redis's change notifications. Monitored databases share a subscription if they have
 * the same server and login.
 */
export class SharedStreams {
  readonly #unread = new Quota();
  readonly #streams = new Map<string, ChangeStream>();

  of(settings: Settings, clock: Clock): NodeWatchOptions['streamOf'] {
    const login = [serverKey(settings.redisUrl), accessKey(settings)];
    // Include the server's id in the key, because during a failover two connections to one address can reach different
    // servers.
    return (node, serverId) => this.#streamOf([...login, serverId ?? node.name].join(), clock);
  }

  #streamOf(key: string, clock: Clock): ChangeStream {
    const stream =
      this.#streams.get(key) ??
      new ChangeStream({
        clock,
        joinUnread: (used) => this.#unread.join(used, MAX_UNREAD),
        onEnd: () => this.#streams.delete(key),
      });
    this.#streams.set(key, stream);
    return stream;
  }
}

/**
 * Returns a string that is equal for settings with the same credentials and TLS options. Different logins may have
 * different ACL permissions, so they must not share a subscription. The string contains secrets.
 */
export function accessKey(settings: Settings): string {
  const { address, user, password } = settings.redisUrl;
  return JSON.stringify([
    settings.redisUser ?? user,
    settings.redisPasswordFile ?? (settings.redisPassword ?? password)?.reveal(),
    settings.redisSentinelPasswordFile,
    address.kind !== 'unix' && address.tls,
    settings.redisCa,
    settings.redisServerNames,
    settings.redisCert,
    settings.redisKey,
  ]);
}
