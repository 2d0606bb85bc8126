import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import type { ExporterProcess } from '../support/exporter-process.js';
import { spawnChild } from '../support/processes.js';
import type { RedisServer } from '../support/redis-server.js';

/** A process that serves `/metrics`: the exporter, or the minimal reader. */
export type Observer = Pick<ExporterProcess, 'process' | 'metricsUrl'>;

/** Starts the cheapest useful reader of MONITOR in Node.js, as a reference for the exporter's CPU time. */
export async function startMinimalReader(server: RedisServer): Promise<Observer> {
  // Compiled here, because a TypeScript loader in the reader's process would count as its cost.
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL('minimal-reader-main.ts', import.meta.url))],
    bundle: true,
    platform: 'node',
    format: 'esm',
    write: false,
  });
  const child = await spawnChild(process.execPath, {
    args: ['--input-type=module', '-e', outputFiles.map(({ text }) => text).join('')],
    env: { REDIS_PORT: String(server.port) },
  });
  const port = await child.stdout.next(/^\d+$/, { what: 'the minimal reader to listen' });
  return { process: child, metricsUrl: `http://127.0.0.1:${port}` };
}
