// The processes of one layout of the `service` bench: Redis, an application, and exporters as the image starts them.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Redis } from 'ioredis';
import { type ExporterProcess, startExporterProcess, sumOf } from '../support/exporter-process.js';
import type { ChildHandle } from '../support/processes.js';
import { type RedisServer, startRedis } from '../support/redis-server.js';
import { cpuMsOf } from './cpu-time.js';
import { peakRssBytesOf } from './peak-memory.js';
import type { AppSettings, AppTotals } from './service-app.js';
import { spawnSource } from './spawn-source.js';

export type Role = 'sidecar' | 'central';
export type Part = 'application' | 'redis' | Role;

/** The flags of each exporter. The client reports to the first. Without any, the application uses redlock. */
export type Layout = Readonly<Partial<Record<Role, readonly string[]>>>;

/** Totals since the start of the processes. */
export interface Totals extends AppTotals {
  readonly atMs: number;
  /** Also those inside scripts. */
  readonly commands: number;
  readonly cpuMs: Readonly<Partial<Record<Part, number>>>;
}

/** The heap that Node.js chooses under the chart's memory limits. */
const HEAP = '--max-old-space-size=256';

export class Site {
  readonly #exporters = new Map<Role, ExporterProcess>();
  #server: RedisServer | undefined;
  #admin: Redis | undefined;
  #app: ChildHandle | undefined;

  /** @param checkout the built checkout whose client and exporter run */
  async start(layout: Layout, checkout: string): Promise<void> {
    const server = await startRedis();
    [this.#server, this.#admin] = [server, server.client()];
    for (const role of ['sidecar', 'central'] as const) {
      const flags = layout[role] && ['--redis-url', server.url, '--first-increment-hold=0s', ...layout[role]];
      if (flags) this.#exporters.set(role, await startExporterProcess(flags, imageOf(checkout)));
    }
    const [first] = this.#exporters.values();
    const client = first && { path: join(checkout, 'dist/client/index.js'), exporterUrl: first.localUrl };
    const settings: AppSettings = { redisUrl: server.url, client };
    this.#app = await spawnSource(new URL('service-app.ts', import.meta.url), {
      BENCH_APP: JSON.stringify(settings),
    });
    await this.#app.stdout.next(/^ready$/);
  }

  /** Sets the load, and returns the totals so far. */
  async pace(locksPerSecond: number): Promise<Totals> {
    const [app, server] = [this.#app, this.#server];
    if (!app || !server) throw new Error('the site has not started');
    const from = app.stdout.lines.length;
    app.write(`${locksPerSecond}\n`);
    const calls: AppTotals = JSON.parse(await app.stdout.next(/^\{/, { what: 'the totals' }, from));
    const [, commands] =
      /^total_commands_processed:(\d+)/m.exec((await this.#admin?.info('stats')) ?? '') ?? [];
    const processes = [
      ['application', app] as const,
      ['redis', server] as const,
      ...[...this.#exporters].map(([role, { process }]) => [role, process] as const),
    ];
    const cpuMs = Object.fromEntries(processes.map(([part, { pid }]) => [part, cpuMsOf(pid)]));
    return { ...calls, atMs: performance.now(), commands: Number(commands), cpuMs };
  }

  async scrape(): Promise<void> {
    await Promise.all([...this.#exporters.values()].map((exporter) => exporter.metrics()));
  }

  /** The releases that each exporter has counted: from the client's reports, or else from Redis. */
  async countedReleases(): Promise<Partial<Record<Role, number>>> {
    const counts = [...this.#exporters].map(async ([role, exporter], at) => {
      const family = at === 0 ? 'redis_lock_release_total' : 'redis_lock_observed_released_total';
      return [role, sumOf(await exporter.metrics(), family) ?? 0];
    });
    return Object.fromEntries(await Promise.all(counts));
  }

  peakMb(): Partial<Record<Role, number>> {
    return Object.fromEntries(
      [...this.#exporters].map(([role, { process }]) => [
        role,
        Math.round(peakRssBytesOf(process.pid) / 1e6),
      ]),
    );
  }

  async stop(): Promise<void> {
    const exporters = [...this.#exporters.values()].map(({ process }) => process);
    await Promise.all([this.#app, ...exporters].map((child) => child?.kill('SIGKILL')));
    await this.#server?.stop();
  }
}

/** The command and the options of Node.js in a checkout's Dockerfile. */
function imageOf(checkout: string) {
  const text = readFileSync(join(checkout, 'Dockerfile'), 'utf8');
  const [, script = ''] = /^ENTRYPOINT \["node", "(.+)"\]/m.exec(text) ?? [];
  const [, options = ''] = /NODE_OPTIONS=(\S+)/.exec(text) ?? [];
  // An image has no extra certificates, which Node.js would load into memory.
  const env = { NODE_ENV: 'production', NODE_OPTIONS: `${HEAP} ${options}`, NODE_EXTRA_CA_CERTS: '' };
  return { program: process.execPath, args: [join(checkout, script)], env };
}
