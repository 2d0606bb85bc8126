import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { CommandError } from '../../../../exporter/cli/command.js';
import { ExporterClient } from '../../../../exporter/cli/exporter-client.js';
import type { Inspection } from '../../../../exporter/cli/locks/inspector.js';
import { StepFailure } from '../../../../exporter/redis/errors.js';
import { runCli } from './run-cli.js';

const BUG = new TypeError('a bug');

describe('timeline, when the request for held locks fails', () => {
  function runFailing(error: Error): ReturnType<typeof runCli> {
    const ask = vi
      .spyOn(ExporterClient.prototype, 'ask')
      .mockResolvedValueOnce({ store: 's', lock: '0123456789abcdef', entries: [] })
      .mockRejectedValueOnce(error);
    onTestFinished(() => ask.mockRestore());
    return runCli(['timeline', 'lock:a']);
  }

  it('reports a refusal as an incomplete answer', async () => {
    expect((await runFailing(new CommandError('refused'))).error).toContain('this is incomplete');
  });

  it('does not hide a bug', async () => {
    await expect(runFailing(BUG)).rejects.toBe(BUG);
  });
});

describe.each(['typeOf', 'databasesWithKeys'])('who, when %s fails for a missing lock', (method) => {
  function runFailing(error: Error): ReturnType<typeof runCli> {
    const inspector = {
      find: async () => undefined,
      typeOf: async () => undefined,
      databasesWithKeys: async () => [],
      close: () => {},
      [method]: () => Promise.reject(error),
    };
    const inspection = { inspector, redis: 'redis', explain: String };
    return runCli(['who', 'lock:a'], { inspect: () => inspection as unknown as Inspection });
  }

  it('ignores a failure of Redis', async () => {
    expect((await runFailing(new StepFailure('connection'))).error).toContain('there is no lock');
  });

  it('does not hide a bug', async () => {
    await expect(runFailing(BUG)).rejects.toBe(BUG);
  });
});
