// The programs for the long tests that neither npm nor Debian has. They are installed into the user's cache, with
// micromamba or go.
import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { endWithThisProcess, findProgram, INSTALL_ATTEMPTS } from './setup.mjs';

/**
 * @typedef {object} Tool
 * @property {string} title
 * @property {string} version the start of its version number
 * @property {string} variable gives the tests its path
 * @property {string} folder its folder in the cache
 * @property {string} program its path in that folder
 * @property {string[][]} commands install it into the empty folder
 * @property {string[]} [versionArgs] make it print its version. Default `--version`
 * @property {boolean} [hidesVersion] it prints no version number, so the installed one is trusted
 * @property {string} [own] the path of the user's own copy, which serves instead
 */

const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'redis-lock-exporter');
/** Only ends an installation that hangs. */
const COMMAND_LIMIT_MS = 45 * 60_000;
/** The best first. Linux interrupts an idle process at once, whereas a nice one may finish its time slice. */
const LOWEST_PRIORITIES = [
  ['chrt', '--idle', '0'],
  ['nice', '-n', '19'],
];
/** Lets Go's compiler use more memory and less time. */
const FAST_GO = { GOGC: '400' };
const PROMETHEUS = 'github.com/prometheus/prometheus';
const PROMTOOL = `${PROMETHEUS}/cmd/promtool`;

/** @type {Readonly<Record<string, Tool>>} */
export const TOOLS = {
  actionlint: {
    ...conda('actionlint', '1.7.12', 'actionlint'),
    title: 'actionlint',
    variable: 'ACTIONLINT_BIN',
    own: findProgram('actionlint'),
  },
  'docker-compose': {
    ...conda('docker-compose', '5.5.1'),
    title: 'Docker Compose',
    variable: 'DOCKER_COMPOSE_BIN',
    // This build calls its version "dev".
    hidesVersion: true,
  },
  helm: {
    ...conda('kubernetes-helm', '4.2.0', 'helm'),
    title: 'Helm',
    variable: 'HELM_BIN',
    versionArgs: ['version'],
    own: findProgram('helm'),
  },
  'kube-apiserver': {
    ...conda('kubernetes-server', '1.34.3', 'kube-apiserver', ['kubernetes-client=1.34.3', 'etcd=3.4.16']),
    title: 'Kubernetes',
    variable: 'KUBE_APISERVER_BIN',
  },
  'redis-8': { ...conda('redis-server', '8.8.0'), title: 'Redis', variable: 'REDIS_SERVER_BIN' },
  valkey: { ...conda('valkey-server', '9.1.0'), title: 'Valkey', variable: 'REDIS_SERVER_BIN' },
  'promtool-3': {
    title: 'promtool',
    version: '3.14.0',
    variable: 'PROMTOOL_BIN',
    folder: 'promtool-3.14.0',
    program: 'promtool',
    // `go install …@version` refuses modules with replace directives. Service discovery is most of the build.
    commands: [
      ['go', 'mod', 'init', 'promtool'],
      // Getting the command itself would also download what the build tag leaves out.
      ['go', 'get', `${PROMETHEUS}@v0.314.0`],
      [
        ...['go', 'build', '-mod=mod', '-tags=remove_all_sd', '-gcflags=all=-dwarf=false -N -l'],
        // Only the code that evaluates rules is worth optimizing.
        ...['std', 'github.com/prometheus/...', 'github.com/cespare/...'].map(
          (name) => `-gcflags=${name}=-dwarf=false`,
        ),
        ...['-ldflags=-s -w -X github.com/prometheus/common/version.Version=3.14.0', PROMTOOL],
      ],
    ],
  },
};

/** @type {(name: string, version: string, program?: string, others?: string[]) => Omit<Tool, 'title' | 'variable'>} */
function conda(name, version, program = name, others = []) {
  const folder = `${name}-${version}`;
  const target = ['--prefix', join(CACHE, folder), '--channel', 'conda-forge'];
  return {
    version,
    folder,
    program: join('bin', program),
    commands: [['micromamba', 'create', '--yes', '--quiet', ...target, `${name}=${version}`, ...others]],
  };
}

/**
 * Installs a tool unless it is there, and returns its path and its exact version.
 *
 * @param {string} name of a row of {@link TOOLS}
 * @returns {Promise<{ path: string, version: string }>}
 * @throws Error of one line that says why it is missing
 */
export async function installTool(name) {
  const tool = TOOLS[name];
  const cwd = join(CACHE, tool.folder);
  const { own } = tool;
  const path = own ?? join(cwd, tool.program);
  const readVersion = () => versionOf(path, tool.versionArgs, tool.hidesVersion ? tool.version : undefined);
  try {
    // An installation that was cut short may have left a program without its libraries.
    if (!own && (await readVersion()) === undefined) await install(tool, cwd);
    const version = await readVersion();
    if (version === undefined) throw new Error(`${path} does not run`);
    if (!own && !isVersion(version, tool.version)) throw new Error(`${path} is version ${version}`);
    return { path, version };
  } catch (error) {
    throw new Error(`${tool.title} ${tool.version} is not available: ${error.message}`);
  }
}

/** @type {(tool: Tool, cwd: string) => Promise<void>} */
async function install({ commands }, cwd) {
  const [[installer]] = commands;
  if (findProgram(installer) === undefined) throw new Error(`install ${installer}, which fetches it`);
  for (let attempt = 1; ; attempt += 1) {
    rmSync(cwd, { recursive: true, force: true });
    mkdirSync(cwd, { recursive: true });
    try {
      for (const command of commands) await runInBackground(command, cwd);
      return;
    } catch (error) {
      if (attempt === INSTALL_ATTEMPTS) throw error;
    }
  }
}

/**
 * Runs a command silently and at the lowest priority, because tests run meanwhile.
 *
 * @type {(command: string[], cwd: string) => Promise<void>}
 * @throws Error with its last line
 */
async function runInBackground(command, cwd) {
  const [program, ...args] = atLowestPriority(command);
  const child = spawn(program, args, {
    cwd,
    env: { ...process.env, ...FAST_GO },
    timeout: COMMAND_LIMIT_MS,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  endWithThisProcess(child);
  let errors = '';
  child.stderr.on('data', (text) => (errors += text));
  const [code, signal] = await once(child, 'close');
  if (code === 0) return;
  throw new Error(
    `"${command[0]} ${command[1]}" failed: ${errors.trim().split('\n').at(-1) || (signal ?? code)}`,
  );
}

/**
 * Prefixes a command so that it, and all that it starts, yields the CPU to other processes.
 *
 * @type {(command: string[]) => string[]}
 */
export function atLowestPriority(command) {
  const prefix = LOWEST_PRIORITIES.find(
    ([program, ...args]) => spawnSync(program, [...args, 'true']).status === 0,
  );
  return [...(prefix ?? []), ...command];
}

/**
 * The first version number that a program prints, or else `otherwise`; undefined if it does not run.
 *
 * @type {(path: string, args?: string[], otherwise?: string) => Promise<string | undefined>}
 */
export async function versionOf(path, args = ['--version'], otherwise = undefined) {
  try {
    const { stdout, stderr } = await promisify(execFile)(path, args);
    return /\d+(\.\d+)+/.exec(stdout + stderr)?.[0] ?? otherwise;
  } catch {
    return undefined;
  }
}

/** @type {(version: string, start: string) => boolean} */
export const isVersion = (version, start) => `${version}.`.startsWith(`${start}.`);
