import type { CommandClients } from '../../../../exporter/cli/command.js';
import { type CliTools, run } from '../../../../exporter/cli/run.js';
import { FakeClock } from '../../../support/clocks.js';

/** Runs the command line without anything outside, and returns what it wrote. */
export async function runCli(argv: string[], tools: Partial<CliTools & CommandClients> = {}) {
  let out = '';
  let error = '';
  let started = 0;
  let stopped = 0;
  const all: CliTools & CommandClients = {
    argv,
    env: {},
    readFile: () => '',
    version: '9.9.9',
    clock: new FakeClock(),
    writeOut: (text) => {
      out += text;
    },
    writeError: (text) => {
      error += text;
    },
    start: async () => {
      started += 1;
      return {
        reload: async () => {},
        stop: async () => {
          stopped += 1;
        },
      };
    },
    untilAsked: async () => 'SIGTERM',
    ask: () => Promise.reject(new Error('ECONNREFUSED')),
    fetchAnswer: () => Promise.reject(new Error('ECONNREFUSED')),
    discover: async () => ({ text: '' }),
    inspect: () => {
      throw new Error('not expected');
    },
    writeFile: () => {
      throw new Error('not expected');
    },
    audit: () => {
      throw new Error('not expected');
    },
    ...tools,
  };
  const status = await run(all, async () => all);
  return { status, out, error, started, stopped };
}
