import type { Redis } from 'ioredis';
import { onTestFinished } from 'vitest';
import { systemClock } from '../../../../../contract/clock.js';
import type { ClientCommand } from '../../../../../exporter/inference/trace/events.js';
import { LeaseProbe } from '../../../../../exporter/inference/trace/lease-probe.js';
import { type MonitorOptions, openMonitor } from '../../../../../exporter/inference/trace/monitor.js';
import type { ConnectionSettings } from '../../../../../exporter/redis/connection-options.js';
import type { ConnectedNode, SampledNode } from '../../../../../exporter/redis/deployment.js';
import { Info } from '../../../../../exporter/redis/info.js';
import { type RedisServerOptions, startRedis } from '../../../../support/redis-server.js';
import { PATIENCE_MS, waitFor } from '../../../../support/wait-for.js';
import { connectNode } from '../../sources/sweep/start-sampler.js';

const LOCKS = ['lock:'];

/** A server that does not end a stream by itself. */
export const NO_LEASE = ['--rename-command', 'WAIT', ''];

/** A budget that no test reaches. */
export const NO_BUDGET = { budgetBytesPerS: Number.POSITIVE_INFINITY };

/** A server that is stopped after the test. */
export async function testServer(options: RedisServerOptions = {}) {
  const server = await startRedis(options);
  onTestFinished(() => server.stop());
  return server;
}

/** A node that is closed after the test. */
export async function testNode(
  port: number,
  connection: Partial<ConnectionSettings> = {},
): Promise<ConnectedNode> {
  const node = connectNode(port, { connection: { commandTimeoutMs: PATIENCE_MS, ...connection } });
  onTestFinished(() => node.redis.close());
  await node.redis.untilReady(PATIENCE_MS);
  return node;
}

export function monitorOptions(node: SampledNode, options: Partial<MonitorOptions> = {}): MonitorOptions {
  return {
    node,
    clock: systemClock(),
    budgetBytesPerS: 1_000_000,
    needsServerLimit: false,
    leaseProbe: new LeaseProbe(),
    mustContain: () => LOCKS,
    onCommand: () => {},
    onProgress: () => {},
    ...options,
  };
}

/** A monitor that records its units, and is closed after the test. */
export async function startMonitor(node: SampledNode, options: Partial<MonitorOptions> = {}) {
  const units: ClientCommand[] = [];
  const monitor = await openMonitor(
    monitorOptions(node, { onCommand: (unit) => units.push(unit), ...options }),
  );
  if ('reason' in monitor) throw new Error(monitor.message);
  onTestFinished(() => monitor.close());
  const untilUnits = (count: number) => waitFor(() => units.length >= count, { what: `${count} units` });
  return { monitor, units, untilUnits };
}

/** How often a server has run a command. @param command in lower case */
export async function callsOf(redis: Redis, command: string): Promise<number> {
  return new Info(await redis.info('commandstats')).calls(command);
}
