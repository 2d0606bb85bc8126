import { cpSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { run } from './run.js';

/** The commands that build each service, in a copy of its folder. */
const BUILDS = {
  go: ['go build -buildvcs=false -o service .'],
  java: ['mvn -q -B compile dependency:build-classpath -Dmdep.outputFile=classpath'],
  python: ['python3 -m venv venv', 'venv/bin/pip install -q --disable-pip-version-check -r requirements.txt'],
};

const NODE_PROGRAMS = {
  play: 'play/main.ts',
  mutexes: 'services/node/mutexes.ts',
  queue: 'services/node/queue.ts',
  neighbours: 'services/node/neighbours.ts',
  'page-cache': 'services/node/page-cache.ts',
};

/** Builds the play, and the services whose sources have changed. */
export async function buildFleet(root: string, buildDir: string): Promise<void> {
  for (const [name, commands] of Object.entries(BUILDS)) {
    const source = join(root, 'lab/fleet/services', name);
    const cwd = join(buildDir, name);
    const stamp = join(cwd, '.built');
    const files = readdirSync(source, { recursive: true, encoding: 'utf8' });
    if (files.every((file) => changedMs(join(source, file)) < changedMs(stamp))) continue;
    console.error(`Building the ${name} service …`);
    rmSync(cwd, { recursive: true, force: true });
    cpSync(source, cwd, { recursive: true });
    for (const command of commands) {
      if (!(await run(command.split(' '), { cwd }))) throw new Error(`"${command}" failed in ${cwd}.`);
    }
    writeFileSync(stamp, '');
  }
  await bundleNodePrograms(root, join(buildDir, 'node'));
}

/** Compiles ahead of time, so that a pod starts without loading the compiler. */
async function bundleNodePrograms(root: string, outdir: string): Promise<void> {
  await build({
    absWorkingDir: join(root, 'lab/fleet'),
    entryPoints: NODE_PROGRAMS,
    outdir,
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
  });
  // BullMQ and redlock 4 are found through this link, and the other packages in the root above it.
  const link = join(outdir, 'node_modules');
  rmSync(link, { force: true });
  symlinkSync(join(root, 'test/peers/node_modules'), link);
}

function changedMs(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}
