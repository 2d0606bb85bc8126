import type { Contents } from '../../../lua/exporter/sampling-scripts.js';
import type { SampleRedis } from '../connection/connection.js';

/**
 * Tracks which key types the Redis user may read. An older ACL may lack HSCAN, SSCAN and ZRANGE, and retrying them
 * would fill the server's ACL LOG. They are retried on a new connection, which may have other permissions.
 */
export class ContentRights {
  readonly #redis: Pick<SampleRedis, 'connections'>;
  #refusedOn: number | undefined;

  constructor(redis: Pick<SampleRedis, 'connections'>) {
    this.#redis = redis;
  }

  get allowed(): Contents {
    return this.#refusedOn === this.#redis.connections() ? 'strings' : 'all';
  }

  /** @param count refused reads of keys that are not strings */
  refused(count: number): void {
    if (count > 0) this.#refusedOn = this.#redis.connections();
  }
}
