import { cpSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { spawnChild } from '../support/processes.js';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/** Files that a fresh clone does not have. */
const UNTRACKED = new Set(['.git', '.cache', 'coverage', 'dist', 'node_modules']);

/**
 * Runs a program to its end and returns what it printed.
 * @throws Error with all its output when it fails
 */
export async function run(program: string, args: readonly string[], cwd: string, env = {}): Promise<string> {
  const child = await spawnChild(program, { args, cwd, env });
  child.endInput();
  const { code } = await child.exited;
  if (code === 0) return child.stdout.text();
  throw new Error(`${child.command} ended with ${code}\n${child.stdout.text()}${child.stderr.text()}`);
}

/** Runs npm with what is in its cache where that is possible. */
export function npm(args: readonly string[], cwd: string): Promise<string> {
  const quiet = ['--loglevel=error', '--no-audit', '--no-fund', '--no-update-notifier'];
  return run('npm', [...args, '--prefer-offline', ...quiet], cwd);
}

/** Packs the build that there is. Returns the path of the file. */
export async function packFile(folder: string): Promise<string> {
  const name = await npm(['pack', '--ignore-scripts', '--pack-destination', folder, ROOT], folder);
  return join(folder, name.trim());
}

/** Puts the sources, uncommitted ones too, into a repository of their own. Returns its address for npm. */
export async function makeGitAddress(folder: string): Promise<string> {
  const repository = join(folder, 'repository');
  const isTracked = (path: string) =>
    !relative(ROOT, path)
      .split('/')
      .some((name) => UNTRACKED.has(name));
  cpSync(ROOT, repository, { recursive: true, filter: isTracked });
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
  await run('git', ['init', '--quiet'], repository);
  await run('git', ['add', '--all'], repository);
  await run('git', [...author, 'commit', '--quiet', '--message', 'All'], repository);
  return `git+file://${repository}`;
}

/** An application with the package and Node's types, as the README says, and the projects of `projects/` in it. */
export async function makeApplication(folder: string, spec: string): Promise<string> {
  const application = join(folder, 'application');
  mkdirSync(application);
  writeFileSync(join(application, 'package.json'), '{ "private": true }');
  await npm(['install', spec, '@types/node@26'], application);
  const projects = join(ROOT, 'test', 'package', 'projects');
  for (const name of readdirSync(projects))
    cpSync(join(projects, name), join(application, name), { recursive: true });
  return application;
}
