import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { FakeClock } from '../../../support/clocks.js';
import { waitFor } from '../../../support/wait-for.js';
import {
  NO_BUDGET,
  startMonitor,
  testNode,
  testServer,
} from '../../exporter/inference/trace/start-monitor.js';

/** Opens a monitor through a proxy that then stops reading its stream from Redis. The test moves the clock. */
async function stalledMonitor(rights: string) {
  const server = await testServer({ acl: [`default on nopass ~* ${rights}`] });
  const upstreams: Socket[] = [];
  const proxy = createServer((near) => {
    const far = connect(server.port, server.host);
    upstreams.push(far);
    near.pipe(far).pipe(near);
    near.on('error', () => {}).on('close', () => far.destroy());
    far.on('error', () => {});
    onTestFinished(() => void near.destroy());
  }).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  onTestFinished(() => void proxy.close());
  const clock = new FakeClock();
  const node = await testNode((proxy.address() as AddressInfo).port);
  const { monitor } = await startMonitor(node, { clock, ...NO_BUDGET });
  upstreams.at(-1)?.unpipe().pause();
  let message: string | undefined;
  void monitor.ended.then((stopped) => (message = stopped?.message));
  const untilEnded = () =>
    waitFor(
      () => {
        clock.advance(200);
        return message;
      },
      { what: 'the end of the monitor' },
    );
  return { client: server.client(), untilEnded };
}

it.each([
  ['the trace’s own buffer', '+@all', 'wait in Redis for the trace'],
  ['any buffer, if CLIENT is denied', '+@all -client', 'wait in Redis for a client'],
])(
  'the MONITOR trace stops when a stalled link makes a client output buffer in Redis grow (%s)',
  async (_, rights, words) => {
    const { client, untilEnded } = await stalledMonitor(rights);
    for (let turn = 0; turn < 24; turn += 1) await client.set('other', Buffer.alloc(256 * 1024));
    await expect.poll(() => client.info('clients')).toMatch(/client_recent_max_output_buffer:\d{8}/);
    expect(await untilEnded()).toContain(words);
  },
);

it('the MONITOR trace stops when its stream is silent although Redis replies to other commands', async () => {
  const { untilEnded } = await stalledMonitor('+@all');
  expect(await untilEnded()).toContain('shows nothing');
});
