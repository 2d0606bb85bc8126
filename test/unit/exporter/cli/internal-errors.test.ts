import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { CommandError } from '../../../../exporter/cli/command.js';
import { ExporterClient } from '../../../../exporter/cli/exporter-client.js';
import type { Inspection } from '../../../../exporter/cli/locks/inspector.js';
import { StepFailure } from '../../../../exporter/redis/errors.js';
import { runCli } from './run-cli.js';

const BUG = new TypeError('a bug');

describe('the timeline command, when the request for held locks fails,', () => {
  function runFailing(error: Error): ReturnType<typeof runCli> {
    const ask = vi
      .spyOn(ExporterClient.prototype, 'ask')
      .mockResolvedValueOnce({ store: 's', lock: '0123456789abcdef', entries: [] })
      .mockRejectedValueOnce(error);
    onTestFinished(() => ask.mockRestore());
    return runCli(['timeline', 'lock:a']);
  }

  it('says that its output is incomplete if the exporter rejected the request', async () => {
    expect((await runFailing(new CommandError('refused'))).error).toContain('this is incomplete');
  });

  it('rethrows a programming error', async () => {
    await expect(runFailing(BUG)).rejects.toBe(BUG);
  });
});

describe.each(['typeOf', 'databasesWithKeys'])(
  'the who command, when %s fails for a missing lock,',
  (method) => {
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

    it('still says "there is no lock" if the failure is a Redis connection error', async () => {
      expect((await runFailing(new StepFailure('connection'))).error).toContain('there is no lock');
    });

    it('rethrows a programming error', async () => {
      await expect(runFailing(BUG)).rejects.toBe(BUG);
    });
  },
);
