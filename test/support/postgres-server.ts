import { chownSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { freePort } from './free-port.js';
import { spawnChild } from './processes.js';
import { requireBinary } from './require-binary.js';

const NOBODY = 65_534;

/** Starts an empty PostgreSQL on a free port of 127.0.0.1. It refuses to run as root, so root starts it as nobody. */
export async function startPostgres() {
  const bin = dirname(realpathSync(requireBinary('postgres')));
  // The run's own folder is closed to other users.
  const cwd = mkdtempSync(join(tmpdir(), 'rlx-postgres-'));
  const user = process.getuid?.() === 0 ? { uid: NOBODY } : undefined;
  if (user) chownSync(cwd, NOBODY, NOBODY);
  const start = (name: string, ...args: string[]) => spawnChild(join(bin, name), { args, cwd, ...user });
  const finish = async (name: string, ...args: string[]) => {
    const child = await start(name, ...args);
    if ((await child.exited).code !== 0) throw new Error(`${name} failed: ${child.stderr.text()}`);
    return child.stdout.lines;
  };
  await finish('initdb', '-D', cwd, '-U', 'shop', '-A', 'trust', '--no-sync', '--no-locale');
  const port = await freePort();
  const server = await start('postgres', '-D', cwd, '-h', '127.0.0.1', '-p', String(port), '-k', '', '-F');
  await server.stderr.next(/ready to accept connections/);
  const url = `postgres://shop@127.0.0.1:${port}/postgres`;
  return {
    url,
    /** Resolves with one line for each row. */
    query: (sql: string) => finish('psql', '-XqAt', '-c', sql, url),
    async stop() {
      await server.kill('SIGINT');
      rmSync(cwd, { recursive: true, force: true });
    },
  };
}
