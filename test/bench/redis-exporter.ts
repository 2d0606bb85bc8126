import { spawnSync } from 'node:child_process';
import type { ExporterProcess } from '../support/exporter-process.js';
import { freePort } from '../support/free-port.js';
import { httpGet } from '../support/http.js';
import { spawnChild } from '../support/processes.js';
import type { RedisServer } from '../support/redis-server.js';
import { waitFor } from '../support/wait-for.js';

/** Debian's name of redis_exporter, both package and program. */
export const REDIS_EXPORTER = 'prometheus-redis-exporter';

/** A running exporter: ours, or redis_exporter. */
export type AnyExporter = Pick<ExporterProcess, 'process' | 'metrics'>;

/** Starts redis_exporter on a free port. Returns undefined if it is not installed. */
export async function startRedisExporter(
  server: RedisServer,
  flags: readonly string[] = [],
): Promise<AnyExporter | undefined> {
  if (spawnSync('which', [REDIS_EXPORTER]).status !== 0) return undefined;
  const address = `127.0.0.1:${await freePort()}`;
  const child = await spawnChild(REDIS_EXPORTER, {
    args: ['-redis.addr', server.url, '-web.listen-address', address, ...flags],
  });
  await waitFor(() => httpGet(`http://${address}/health`).catch(() => undefined), {
    what: 'redis_exporter to listen',
  });
  // A page with a key check takes longer than httpGet waits.
  return { process: child, metrics: async () => (await fetch(`http://${address}/metrics`)).text() };
}
