import type { SampleRedis } from '../connection/connection.js';
import { serverInfoReader } from '../connection/server-info.js';
import { coversAllSlots, readSlots } from './slots.js';

/** Whether a server has the whole keyspace; false for one of several masters of a cluster. Never rejects. */
export type HasAllKeys = () => Promise<boolean>;

/**
 * Checks a server that is configured as standalone. A cluster of one master has all keys; a node that refuses CLUSTER
 * SLOTS is assumed not to. A cluster node is asked at every sample, because the cluster may grow.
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
