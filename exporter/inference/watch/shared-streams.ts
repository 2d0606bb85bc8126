import type { Clock } from '../../../contract/clock.js';
import { serverKey } from '../../config/redis-url.js';
import type { Settings } from '../../config/settings.js';
import { Quota } from '../../store/limits.js';
import { ChangeStream } from './change-stream.js';
import type { NodeWatchOptions } from './node-watch.js';

/** Bounds the memory for unread changes in the process. */
const MAX_UNREAD = 200_000;

/** The streams of changed keys. Stores share one if they have the same server and login. */
export class SharedStreams {
  readonly #unread = new Quota();
  readonly #streams = new Map<string, ChangeStream>();

  of(settings: Settings, clock: Clock): NodeWatchOptions['streamOf'] {
    const login = [serverKey(settings.redisUrl), accessKey(settings)];
    // During a failover, one address can lead two stores to different servers.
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

/** Equal for stores that log in alike. Other logins have other rights, so they share no stream. Contains secrets. */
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
