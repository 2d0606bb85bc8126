import { cpSync, existsSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Redis } from 'ioredis';
import { npm, ROOT, run } from '../package/install.js';
import { type ExporterProcess, startExporterProcess } from '../support/exporter-process.js';
import { startRedis } from '../support/redis-server.js';
import { makeTempDir } from '../support/temp-dir.js';

const FOLDER = join(ROOT, 'test', 'platforms');

/** An application with the packed client and the files of `projects/`, and the servers that it uses. */
export interface Site {
  /** The application's folder. */
  readonly folder: string;
  /** The variables with the addresses of the servers. */
  readonly env: Readonly<Record<string, string>>;
  readonly redis: Redis;
  readonly exporter: ExporterProcess;
  stop(): Promise<void>;
}

/**
 * Returns the full path of a file in this folder's `node_modules`.
 * @throws Error of one line if it is missing
 */
export function installed(path: string): string {
  const file = join(FOLDER, 'node_modules', path);
  if (existsSync(file)) return file;
  throw new Error(
    `${path} is not installed: run "npm ci --ignore-scripts --include=optional" in test/platforms`,
  );
}

export async function startSite(): Promise<Site> {
  installed('ioredis');
  const dir = makeTempDir('platforms');
  const folder = await makeApplication(dir.path);
  const server = await startRedis();
  const flags = ['--redis-url', server.url, '--sample-mode=held', '--first-increment-hold=0s'];
  const exporter = await startExporterProcess(flags);
  return {
    folder,
    env: { REDIS_URL: server.url, EXPORTER_URL: exporter.localUrl },
    redis: server.client(),
    exporter,
    async stop() {
      await exporter.process.stop();
      await server.stop();
      dir.remove();
    },
  };
}

/** Compiles a program of the application, with the options that NestJS needs. */
export async function compileForNest({ folder }: Site, file: string): Promise<void> {
  const tsc = join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
  const options = ['--strict', '--skipLibCheck', '--target', 'es2025', '--module', 'nodenext'];
  const forNest = ['--types', 'node', '--experimentalDecorators', '--emitDecoratorMetadata'];
  await run(process.execPath, [tsc, ...options, ...forNest, file], folder);
}

/** Installs only the client. The application finds the other packages in its parent folder, in their locked versions. */
async function makeApplication(parent: string): Promise<string> {
  const folder = join(parent, 'application');
  cpSync(join(FOLDER, 'projects'), folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "private": true }');
  const packed = await run(
    'npm',
    ['run', '--silent', 'pack:client', '--', '--pack-destination', parent],
    ROOT,
  );
  await npm(['install', '--legacy-peer-deps', join(parent, packed)], folder);
  symlinkSync(join(FOLDER, 'node_modules'), join(parent, 'node_modules'));
  return folder;
}
