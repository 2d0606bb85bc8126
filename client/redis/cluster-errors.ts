// When a socket of a Cluster fails, ioredis rejects its commands with "Connection is closed", whatever the cause.

import type { Cluster, Redis } from 'ioredis';
import { hideSecrets } from '../../contract/hide-secrets.js';
import { isCertificateError, isRefusedHandshake } from './redis-errors.js';

const WRAPPED = new WeakSet<Redis>();

/**
 * Makes "Failed to refresh slots cache" carry its cause in `lastNodeError`, until the returned function is called.
 * ioredis reads the slots on a copy of a node, and discards that copy's errors. No command of the application changes.
 */
export function keepSlotErrors(connection: object): () => void {
  if (!('nodes' in connection)) return () => {};
  const cluster = connection as Cluster;
  cluster.on('+node', wrapDuplicate).nodes().forEach(wrapDuplicate);
  return () => void cluster.off('+node', wrapDuplicate);
}

function wrapDuplicate(node: Redis): void {
  if (WRAPPED.has(node)) return;
  WRAPPED.add(node);
  const duplicate = node.duplicate.bind(node);
  node.duplicate = ((options) => {
    const copy = duplicate(options);
    if (options?.connectionName?.startsWith('ioredis-cluster(refresher)'))
      copy.on('error', (error) => 'code' in error && rejectUnsent(copy, error));
    return copy;
  }) as Redis['duplicate'];
}

/**
 * Reports a refused login or certificate of a node, and fails its commands with that error. A Cluster emits no `error`
 * for it, because it became ready through another address. ioredis itself handles a node that is only unreachable.
 */
export function reportRefusingNodes(cluster: Cluster, onError: (error: Error) => void): void {
  // Each node is reported once until it accepts a connection, because every call opens a new one.
  const reported = new Set<string>();
  cluster.on('+node', (node: Redis) => {
    const address = `${node.options.host}:${node.options.port}`;
    node.on('ready', () => reported.delete(address));
    node.on('error', (error) => {
      if (isCertificateError(error)) rejectUnsent(node, error);
      if (!isRefusedHandshake(error) || reported.has(address)) return;
      reported.add(address);
      hideSecrets(error);
      onError(error);
    });
  });
}

/** Uses a private method, as ioredis does after a refused login. Without it, the commands fail without their cause. */
function rejectUnsent(redis: Redis, error: Error): void {
  const queues = redis as unknown as { flushQueue?(error: Error, which: { commandQueue: boolean }): void };
  queues.flushQueue?.(error, { commandQueue: false });
}
