import { mkdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { systemClock } from '../contract/clock.js';
import { type CliTools, run } from './cli/run.js';
import { storesOf } from './config/settings.js';
import { tuneHeapToEvents } from './heap.js';
import { startExporter } from './main.js';
import { busyMs } from './metrics/process.js';
import { readRegularFile } from './model/read-file.js';

/** Signals within this time count as one. A terminal and npm both pass Ctrl-C on, so that one press arrives twice. */
const SAME_PRESS_MS = 500;

/**
 * Runs the CLI with this process's arguments, environment, files, output and signals. A second SIGTERM or SIGINT ends
 * the process at once, without the shutdown grace period.
 *
 * @param version given by the single executable, which has no package.json
 * @returns the exit status, when all is done
 */
export function runProgram(version = packageVersion()): Promise<number> {
  const clock = systemClock();
  // Ignore write errors, so that a closed pipe does not crash the exporter.
  process.stdout.on('error', () => {});
  process.stderr.on('error', () => {});
  const tools: CliTools = {
    argv: process.argv.slice(2),
    env: process.env,
    readFile: readRegularFile,
    version,
    clock,
    writeOut: (text) => void process.stdout.write(text),
    writeError: (text) => void process.stderr.write(text),
    writeFile: (path, text) => {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    },
    start: (settings, log) => {
      // The trace needs the speed, or it would shed load sooner.
      const isTraced = storesOf(settings).some(({ trace }) => trace !== 'off');
      return startExporter(settings, {
        clock,
        random: Math.random,
        log,
        version,
        readFile: readRegularFile,
        busyMs,
        onEvents: isTraced ? undefined : tuneHeapToEvents(clock),
      });
    },
    question: process.stdin.isTTY && process.stderr.isTTY ? askPerson : undefined,
    width: process.stdout.isTTY ? process.stdout.columns : undefined,
    isTerminal: process.stdin.isTTY === true,
    showsProgress: process.stderr.isTTY === true,
    onReload: (reload) => void process.on('SIGHUP', reload),
    untilAsked: (further = []) => untilSignal(['SIGTERM', 'SIGINT', ...further], () => clock.monoMs()),
  };
  return run(tools, async () => {
    const { createClients } = await import('./cli/clients.js');
    return createClients(clock, Math.random, readRegularFile);
  });
}

function packageVersion(): string {
  return createRequire(import.meta.url)('redis-lock-exporter/package.json').version;
}

/** Prompts the user on standard error, so that the command's standard output can be piped. */
async function askPerson(question: string): Promise<string> {
  const { createInterface } = await import('node:readline/promises');
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return await terminal.question(question);
  } finally {
    terminal.close();
  }
}

function untilSignal(signals: readonly NodeJS.Signals[], nowMs: () => number): Promise<string> {
  return new Promise((resolve) => {
    let askedMs: number | undefined;
    const onSignal = (signal: string) => {
      if (askedMs !== undefined && nowMs() - askedMs > SAME_PRESS_MS) process.exit(1);
      askedMs ??= nowMs();
      resolve(signal);
    };
    for (const signal of signals) process.on(signal, onSignal);
  });
}
