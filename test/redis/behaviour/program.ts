import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { EXPORTER_BIN, type ExporterProcess } from '../../support/exporter-process.js';
import { httpGet } from '../../support/http.js';
import { spawnChild } from '../../support/processes.js';
import type { Recording } from './recording.js';

/** The fields of a finding that scenarios wait for. */
export interface Finding {
  readonly id: string;
  readonly kind: string;
  readonly lock: string;
  readonly key?: string;
  readonly other: object | null;
  readonly holderSeenAlive?: true;
  readonly trace?: { readonly holder: string; readonly releasedUs?: number };
}

export interface CommandOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
}

/** Unless a test names its own servers, commands find none: the defaults could be somebody's real ones. */
export const ENVIRONMENT = {
  TZ: 'UTC',
  REDIS_LOCK_REDIS_URL: 'unix:/nonexistent/redis.sock',
  REDIS_LOCK_LOCAL_LISTEN: 'unix:/nonexistent/exporter.sock',
};

/** Runs the built program to its end. */
export async function runCommand(args: readonly string[], { env, input = '' }: CommandOptions = {}) {
  const child = await spawnChild(process.execPath, {
    args: [EXPORTER_BIN, ...args],
    env: { ...ENVIRONMENT, REDIS_URL: undefined, ...env },
  });
  child.write(input);
  child.endInput();
  const { code } = await child.exited;
  return { code, stdout: child.stdout.text(), stderr: child.stderr.text() };
}

/** Records the exit code and both outputs of each command line. Arguments contain no spaces. */
export async function recordCommands(
  recording: Recording,
  lines: readonly string[],
  options: CommandOptions = {},
): Promise<void> {
  for (const line of lines) {
    const { code, stdout, stderr } = await runCommand(line.split(' '), options);
    const title = `$ ${line} (exit ${code})`;
    if (line.includes('--json') && stdout !== '') recording.json(title, stdout);
    else recording.text(title, stdout);
    if (stderr !== '') recording.text('standard error', stderr);
  }
}

/** Records the answers of the local listener: JSON below /api/, else pages of the web UI. */
export async function recordPaths(
  recording: Recording,
  exporter: ExporterProcess,
  paths: readonly string[],
): Promise<void> {
  for (const path of paths) {
    const { status, body, headers } = await httpGet(exporter.localUrl + path);
    const title = `GET ${path} (${status}, ${headers['content-type']})`;
    if (path.startsWith('/api/')) recording.json(title, body);
    else recording.html(title, body);
  }
}

/** Records the log lines that name a finding. */
export function recordFindingLog(recording: Recording, exporter: ExporterProcess): void {
  const lines = exporter.process.stdout.lines.filter((line) => line.includes('"lock":'));
  recording.json('log lines of findings', `[${lines.join()}]`);
}

/** Records the files of a --state-dir. A finding is appended again when it changes, so only its last line counts. The watch's file depends on timing, so only its header is recorded. */
export function recordState(recording: Recording, folder: string): void {
  for (const name of readdirSync(folder).sort()) {
    const all = readFileSync(join(folder, name), 'utf8').trim().split('\n');
    const lines = name.startsWith('watch-') ? all.slice(0, 1) : all;
    const latest = new Map(lines.map((line) => [(JSON.parse(line) as { id?: string }).id, line]));
    recording.json(`state file ${name}`, `[${[...latest.values()].join()}]`);
  }
}

export async function getJson<T>(exporter: ExporterProcess, path: string): Promise<T> {
  return JSON.parse((await httpGet(exporter.localUrl + path)).body) as T;
}

/** The findings, newest first. */
export async function findingsOf(exporter: ExporterProcess): Promise<Finding[]> {
  return (await getJson<{ findings: Finding[] }>(exporter, '/api/v1/findings')).findings;
}
