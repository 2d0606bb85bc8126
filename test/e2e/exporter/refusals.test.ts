// What the log says when the server refuses every sample.

import { expect, it, onTestFinished } from 'vitest';
import { startExporterProcess } from '../../support/exporter-process.js';
import { startSentinel } from '../../support/redis-sentinel.js';
import { startRedis } from '../../support/redis-server.js';

async function failureAt(url: string, mode: string): Promise<unknown> {
  const exporter = await startExporterProcess(['--redis-url', url, '--sample-mode', mode]);
  onTestFinished(async () => void (await exporter.process.kill('SIGKILL')));
  const isFailure = (line: string) => line.includes('"status":"failed","reason":"other"');
  const find = () => exporter.process.stdout.text().split('\n').find(isFailure);
  await expect.poll(find).toBeDefined();
  return JSON.parse(find() ?? '');
}

it.each([
  { mode: 'watch', scheme: 'redis', path: '', error: /unknown command .scan.$/i },
  { mode: 'held', scheme: 'redis', path: '', error: /is a Sentinel/ },
  { mode: 'held', scheme: 'redis', path: '/2', error: /unknown command .select./i },
  { mode: 'watch', scheme: 'redis+cluster', path: '', error: /unknown command .cluster.$/i },
])(
  'a Sentinel’s port gets a hint in mode $mode, with the scheme $scheme and the path $path',
  async ({ mode, scheme, path, error }) => {
    const setup = await startSentinel();
    onTestFinished(() => setup.stop());
    expect(await failureAt(`${scheme}://127.0.0.1:${setup.sentinels[0]?.port}${path}`, mode)).toMatchObject({
      error: expect.stringMatching(error),
      hint: expect.stringContaining('redis+sentinel://'),
    });
  },
);

it.each(['watch', 'held'])('the log quotes a server that is no cluster, in mode %s', async (mode) => {
  const server = await startRedis();
  onTestFinished(() => server.stop());
  expect(await failureAt(server.url.replace('redis:', 'redis+cluster:'), mode)).toMatchObject({
    error: expect.stringContaining('cluster support disabled'),
  });
});
