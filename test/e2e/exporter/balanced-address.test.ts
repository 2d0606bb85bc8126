import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { startExporterProcess } from '../../support/exporter-process.js';
import { startRedis } from '../../support/redis-server.js';

it('the exporter logs that its Redis address is load-balanced over several servers, and watches locks once only one is left', async () => {
  const servers = await Promise.all(Array.from({ length: 5 }, () => startRedis()));
  for (const server of servers) onTestFinished(() => server.stop());
  const ports = servers.map(({ port }) => port);
  let opened = 0;
  const balancer = createServer((near) => {
    const far = connect(ports[opened++ % ports.length] ?? 0, '127.0.0.1');
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const)
      from
        .on('error', () => {})
        .on('close', () => to.destroy())
        .pipe(to);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void balancer.close());
  await once(balancer, 'listening');
  const url = `redis://127.0.0.1:${(balancer.address() as AddressInfo).port}`;
  const exporter = await startExporterProcess([
    '--redis-url',
    url,
    '--key-prefix',
    'lock:',
    '--sample-mode',
    'watch',
  ]);
  onTestFinished(async () => void (await exporter.process.kill('SIGKILL')));

  expect(await exporter.process.stdout.next(/several servers/)).toContain('load balancer');
  ports.length = 1;
  await expect.poll(() => exporter.value('redis_lock_watching')).toBe(1);
});
