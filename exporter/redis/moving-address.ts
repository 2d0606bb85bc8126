import type { Clock } from '../../contract/clock.js';
import { READY_MS } from './connection.js';
import type { ConnectedNode } from './deployment.js';
import { ignoreFailure } from './errors.js';

/** Backoff between probes of the address. It doubles, because an exporter may be pointed at a replica on purpose. */
const PAUSE_MS = { first: 2000, longest: 16_000 };

/**
 * Wraps a node so that it reconnects when its address has moved to a new master. After a failover behind one host name,
 * the old master may become a replica and keep our connection open, while the name moves seconds later. So while the
 * node is connected to a replica, a second connection periodically probes which server the address leads to.
 * @param connectAgain opens another connection to the same address
 */
export function followingAddress(
  node: ConnectedNode,
  connectAgain: () => ConnectedNode,
  clock: Clock,
): ConnectedNode {
  let next: { readonly atMs: number; readonly pauseMs: number } | undefined;
  const askAfter = (pauseMs: number) => {
    next = { atMs: clock.monoMs() + pauseMs, pauseMs };
  };
  const readDataSet = async (maxAgeMs?: number) => {
    const data = await node.readDataSet(maxAgeMs);
    if (!data.isReplica) next = undefined;
    else if (next === undefined) askAfter(PAUSE_MS.first);
    else if (clock.monoMs() >= next.atMs) {
      askAfter(Math.min(PAUSE_MS.longest, 2 * next.pauseMs));
      void reconnectIfMoved(node, connectAgain());
    }
    return data;
  };
  return { ...node, readDataSet };
}

async function reconnectIfMoved(node: ConnectedNode, probe: ConnectedNode): Promise<void> {
  const connection = node.redis.connections();
  await probe.redis.untilReady(READY_MS);
  const data = await probe.readDataSet().catch(ignoreFailure);
  const [there, here] = await Promise.all([probe.readServerInfo(), node.readServerInfo()]);
  probe.redis.close();
  const isOtherMaster = data?.isReplica === false && there.id !== here.id;
  if (isOtherMaster && connection === node.redis.connections()) node.redis.reconnect();
}
