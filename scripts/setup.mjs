// Installs the prerequisites on a fresh machine. Plain JavaScript without dependencies, because it runs before `npm
// ci` and before the build.
import { spawn, spawnSync } from 'node:child_process';
import {
  accessSync,
  constants,
  existsSync,
  lstatSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The folder of the package. */
export const ROOT = fileURLToPath(new URL('..', import.meta.url));

/** Written when a build began, relative to ROOT: sources that are newer are not in it. */
export const BUILD_STAMP = join('dist', '.built');

/** An installation is repeated, because one broken download fails all of it. */
export const INSTALL_ATTEMPTS = 3;

/**
 * The package of each program in Debian, and in Homebrew if that has one.
 * @type {Readonly<Record<string, { apt: string, brew?: string }>>}
 */
export const PROGRAMS = {
  git: { apt: 'git', brew: 'git' },
  openssl: { apt: 'openssl', brew: 'openssl' },
  'redis-server': { apt: 'redis-server', brew: 'redis' },
  'redis-cli': { apt: 'redis-tools', brew: 'redis' },
  prometheus: { apt: 'prometheus', brew: 'prometheus' },
  promtool: { apt: 'prometheus', brew: 'prometheus' },
  'prometheus-alertmanager': { apt: 'prometheus-alertmanager' },
  amtool: { apt: 'prometheus-alertmanager' },
  postgres: { apt: 'postgresql', brew: 'postgresql' },
  vmalert: { apt: 'victoria-metrics' },
  java: { apt: 'default-jdk-headless' },
  javac: { apt: 'default-jdk-headless' },
  chromium: { apt: 'chromium' },
  'g++': { apt: 'g++' },
};

/** Programs that can draw the dashboards. The first one that is installed is used. */
const BROWSERS = ['chromium', 'chromium-browser', 'google-chrome', 'firefox'];

/**
 * Ends the process with one clear line.
 * @type {(line: string) => never}
 */
export function fail(line) {
  process.stderr.write(`${line}\n`);
  process.exit(1);
}

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/**
 * Runs a command and shows what it prints. Ends this process when the command fails, or when a signal comes, which is
 * forwarded first so that the command does not keep running.
 *
 * @param {string} command
 * @param {string[]} args
 * @param {{ attempts?: number } & Record<string, unknown>} [options] all but `attempts` go to `spawn`
 * @returns {Promise<void>}
 */
export function run(command, args, { attempts = 1, ...options } = {}) {
  return new Promise((resolve) => {
    let stoppedBy;
    const passOn = (signal) => {
      stoppedBy = signal;
      child.kill(signal);
    };
    // Before the child is there: a signal in between would end this process and leave the child.
    for (const signal of SIGNALS) process.on(signal, passOn);
    const child = spawn(command, args, { cwd: ROOT, stdio: 'inherit', ...options });
    endWithThisProcess(child);
    child.once('error', (error) => fail(`${command} cannot be started: ${error.message}`));
    child.once('exit', (code) => {
      for (const signal of SIGNALS) process.off(signal, passOn);
      if (stoppedBy) process.exit(1);
      if (code === 0) resolve();
      else if (attempts > 1) resolve(run(command, args, { ...options, attempts: attempts - 1 }));
      else fail(`${command} ${args.join(' ')} failed.`);
    });
  });
}

/** @type {(child: import('node:child_process').ChildProcess) => void} */
export function endWithThisProcess(child) {
  const end = () => child.kill();
  process.once('exit', end);
  child.once('close', () => process.off('exit', end));
}

/** Node 26 or later, or one clear line. */
export function requireNode() {
  if (Number(process.versions.node.split('.')[0]) < 26) {
    fail(`Node.js 26 or later is needed; this is ${process.version}.`);
  }
}

/** Runs `npm ci` in a folder of the package when its node_modules is missing or older than its lock file. */
export async function ensureDependencies(folder = '.') {
  const cwd = join(ROOT, folder);
  // npm ci would empty the folder that the link leads to, which belongs to somebody else.
  if (lstatSync(join(cwd, 'node_modules'), { throwIfNoEntry: false })?.isSymbolicLink()) return;
  const installedMs = newestMs(join(cwd, 'node_modules', '.package-lock.json'));
  // On standard error, since the output of the command that needs them may be read by a program.
  const stdio = ['inherit', 2, 2];
  if (installedMs < newestMs(join(cwd, 'package-lock.json')))
    await run('npm', ['ci', '--include=dev', '--ignore-scripts'], { cwd, stdio, attempts: INSTALL_ATTEMPTS });
}

/** Builds when a source is newer than the last build. `args` go to the compiler. */
export async function ensureBuilt(args = []) {
  const sources = [
    'client',
    'contract',
    'exporter',
    'lab/demo',
    'lab/processes',
    'lua',
    'dashboards/source',
    'alerts',
    'docs/generator',
    'scripts',
  ];
  sources.push('tsconfig.json', 'tsconfig.build.json', 'package.json');
  const builtMs = newestMs(join(ROOT, BUILD_STAMP));
  if (sources.some((source) => newestMs(join(ROOT, source)) > builtMs)) {
    await run(process.execPath, [join(ROOT, 'scripts', 'build.mjs'), ...args]);
  }
}

/** The programs of `names` that cannot be found. */
function missingPrograms(names) {
  return [...new Set(names)].filter((name) => findProgram(name) === undefined);
}

/** The path of a program, or undefined. Its variable, such as REDIS_SERVER_BIN, comes before PATH. */
export function findProgram(name) {
  const chosen = process.env[variableOf(name)];
  if (chosen) return isExecutable(chosen) ? chosen : fail(`${variableOf(name)} names no program: ${chosen}`);
  const folders = (process.env.PATH ?? '').split(delimiter).filter(Boolean);
  return [...folders, ...postgresFolders()].map((folder) => join(folder, name)).find(isExecutable);
}

/** Debian keeps PostgreSQL's servers outside PATH, in one folder for each version. */
function postgresFolders() {
  const root = '/usr/lib/postgresql';
  return existsSync(root) ? readdirSync(root).map((version) => join(root, version, 'bin')) : [];
}

function variableOf(program) {
  return `${program.toUpperCase().replaceAll('-', '_')}_BIN`;
}

/** The path of the browser that BROWSER_BIN names, or of one on PATH. Installs Chromium when there is none. */
export function ensureBrowser() {
  if (process.env.BROWSER_BIN) return process.env.BROWSER_BIN;
  const installed = BROWSERS.map(findProgram).find(Boolean);
  if (installed) return installed;
  ensurePrograms(['chromium'], ', or set BROWSER_BIN to a Chrome or Firefox');
  return findProgram('chromium');
}

/** Installs Debian's packages for missing programs where that is possible; else one clear line says what to do. */
export function ensurePrograms(names, alternative = '') {
  const missing = missingPrograms(names);
  if (missing.length === 0) return;
  const hint = `${installHint(missing)}${alternative}.`;
  if (process.getuid?.() !== 0 || !findProgram('apt-get')) fail(`Missing: ${missing.join(', ')}. ${hint}`);
  const packages = packagesOf(missing, 'apt');
  console.error(`Installing ${packages.join(', ')} …`);
  if (!aptInstall(packages) || missingPrograms(names).length > 0)
    fail(`Could not install ${packages.join(', ')}. ${hint}`);
}

/** The command that installs these programs on this machine. */
function installHint(programs) {
  const sudo = process.getuid?.() === 0 ? '' : 'sudo ';
  if (findProgram('apt-get')) return `Run "${sudo}apt-get install ${packagesOf(programs, 'apt').join(' ')}"`;
  const formulas = process.platform === 'darwin' ? packagesOf(programs, 'brew') : [];
  const others = programs.filter((name) => formulas.length === 0 || !PROGRAMS[name].brew);
  const byHand = `${others.join(', ')} and add ${others.length > 1 ? 'them' : 'it'} to PATH`;
  if (formulas.length === 0) return `Install ${byHand}`;
  return `Run "brew install ${formulas.join(' ')}"${others.length > 0 ? `, then install ${byHand}` : ''}`;
}

function packagesOf(programs, manager) {
  return [...new Set(programs.flatMap((name) => PROGRAMS[name][manager] ?? []))];
}

/** The script with which Debian decides whether a package may start its service. */
const SERVICE_POLICY = '/usr/sbin/policy-rc.d';

/** A package's own service must not start: it would take Redis's and Prometheus's ports on this machine. */
function aptInstall(packages) {
  const mayDecide = !existsSync(SERVICE_POLICY);
  if (mayDecide) writeFileSync(SERVICE_POLICY, '#!/bin/sh\nexit 101\n', { mode: 0o755 });
  try {
    return apt(['update', '-q']) && apt(['install', '-y', '-q', '--no-install-recommends', ...packages]);
  } finally {
    if (mayDecide) rmSync(SERVICE_POLICY, { force: true });
  }
}

function apt(args) {
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  return spawnSync('apt-get', args, { env, stdio: ['ignore', 'ignore', 'inherit'] }).status === 0;
}

function newestMs(path) {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (!stat) return 0;
  if (!stat.isDirectory()) return stat.mtimeMs;
  return Math.max(stat.mtimeMs, ...readdirSync(path).map((name) => newestMs(join(path, name))));
}

function isExecutable(path) {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
