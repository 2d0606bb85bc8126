// Runs again with other versions of Redis.
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import type { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { checkServer } from '../../../../../exporter/inference/trace/monitor.js';
import { QUEUED_STEPS } from '../../../../../exporter/inference/trace/monitor-timeout.js';
import { prefixPattern } from '../../../../../exporter/libraries/patterns.js';
import { aclLine } from '../../../../../exporter/redis/rights.js';
import { inSync } from '../../../../support/redis-sentinel.js';
import { waitFor } from '../../../../support/wait-for.js';
import { startReader } from './reader-process.js';
import {
  callsOf,
  monitorOptions,
  NO_BUDGET,
  NO_LEASE,
  startMonitor,
  testNode,
  testServer,
} from './start-monitor.js';

const NO_CONFIG = ['--rename-command', 'CONFIG', ''];
const STRICT = { needsServerLimit: true };
const LOGIN = { user: 'exporter', readPassword: () => 'PASSWORD' };
const SCRIPT = "return redis.call('set', KEYS[1], ARGV[1])";

const hasMonitor = async (redis: Redis) => /flags=\w*O/.test(String(await redis.client('LIST')));

it.each([
  ['no login', undefined],
  ['a login with the documented ACL permissions', '+wait +reset +client|reply'],
  ['a login that may not name its connection or skip a reply', '+wait +reset -client|setname'],
])(
  'with %s, MONITOR delivers each command once and in order while it is repeatedly reset and restarted',
  async (_, rights) => {
    const user = `${aclLine(['trace'], [prefixPattern('lock:')]).replace('ACL SETUSER ', '')} ${rights}`;
    const server = await testServer({ args: NO_CONFIG, ...(rights && { password: 'other', acl: [user] }) });
    const node = await testNode(server.port, rights ? LOGIN : {});
    const { monitor, units, untilUnits } = await startMonitor(node, { ...STRICT, ...NO_BUDGET });
    const client = server.client();
    const steps = (await callsOf(client, 'monitor')) + QUEUED_STEPS + 1;
    let sent = 0;
    while ((await callsOf(client, 'monitor')) < steps) {
      const send = (n: number) => (n % 2 ? client.set('lock:a', n) : client.eval(SCRIPT, 1, 'lock:a', n));
      await Promise.all(Array.from({ length: 10 }, () => send(sent++)));
    }
    await Promise.race([untilUnits(sent), monitor.ended.then((stop) => expect.fail(stop?.message))]);
    expect(units.findIndex(({ args }, at) => args.at(-1) !== String(at))).toBe(-1);
    expect(units).toHaveLength(sent);
  },
);

describe.each([
  ['without a login', ''],
  ['with a login', 'secret'],
])('a frozen MONITOR reader %s', (_, password) => {
  it('stops being sent commands, so Redis evicts no key even with no output buffer limit, and reports a lost connection on resume', async () => {
    const args = ['--maxmemory', '32mb', '--maxmemory-policy', 'volatile-lru', ...NO_CONFIG];
    const server = await testServer({ args, ...(password && { password }) });
    const client = server.client();
    await Promise.all(Array.from({ length: 100 }, (_, at) => client.set(`lock:${at}`, 'token', 'EX', 3600)));
    const reader = await startReader(server, { password });
    await reader.pause();
    await waitFor(async () => !(await hasMonitor(client)), { what: 'the end of the lease' });
    // MONITOR would print a zero byte as four, so this is twice maxmemory.
    for (let turn = 0; turn < 256; turn += 1) await client.set('other', Buffer.alloc(64 * 1024));
    expect(await client.keys('lock:*')).toHaveLength(100);
    // Otherwise the guard for the memory could end the stream before its seam is read.
    const isCalm = async () => /instantaneous_input_kbps:\d{1,2}\./.test(await client.info('stats'));
    await waitFor(async () => !(await isCalm()), { what: 'INFO to show the traffic' });
    await waitFor(isCalm, { what: 'the traffic to be over' });
    await reader.resume();
    await reader.exited;
    expect(reader.stdout.lines).toEqual(['open', 'connection']);
  });
});

describe('tracing requires an output buffer limit where Redis cannot end MONITOR by itself', () => {
  it.each([
    ['WAIT', NO_LEASE],
    ['RESET', ['--rename-command', 'RESET', '']],
  ])('on a server without %s, which is detected without running MONITOR', async (command, args) => {
    const server = await testServer({ args });
    const options = monitorOptions(await testNode(server.port), STRICT);
    expect(await checkServer(options)).toEqual({
      reason: 'no_server_limit',
      message: expect.stringContaining(`refuses ${command}`),
    });
    expect(await callsOf(server.client(), 'monitor')).toBe(0);
  });

  it('on a replica', async () => {
    const master = await testServer({ args: ['--repl-diskless-sync-delay', '0'] });
    const replica = await testServer({ args: ['--replicaof', master.host, String(master.port)] });
    await inSync(replica);
    const stopped = await checkServer(monitorOptions(await testNode(replica.port), STRICT));
    expect(stopped?.reason).toBe('no_server_limit');
  });

  it.each([
    ['leaves MONITOR running', '*2\r\n$4\r\nECHO\r\n$5\r\nRESET\r\n'],
    ['returns an error during MONITOR', `*3\r\n$4\r\nEVAL\r\n$19\r\nreturn {ok='RESET'}\r\n$1\r\n0\r\n`],
  ])('behind a proxy that fakes RESET and %s', async (_, pretended) => {
    const server = await testServer();
    const reset = '*1\r\n$5\r\nRESET\r\n';
    const proxy = createServer((near) => {
      const far = connect(server.port, server.host).on('error', () => {});
      far.pipe(near);
      near.on('data', (data) => far.write(String(data).replaceAll(reset, () => pretended)));
      near.on('error', () => {}).on('close', () => far.destroy());
    }).listen(0, '127.0.0.1');
    await once(proxy, 'listening');
    onTestFinished(() => void proxy.close());
    const node = await testNode((proxy.address() as AddressInfo).port);
    expect(await checkServer(monitorOptions(node, STRICT))).toEqual({
      reason: 'no_server_limit',
      message: expect.stringContaining('does not end MONITOR'),
    });
    await waitFor(async () => !(await hasMonitor(server.client())), { what: 'the end of the probe' });
  });

  it('with an older ACL that lacks WAIT, where tracing works once the limit is set and WAIT is tried only once', async () => {
    const line = aclLine(['trace', 'traceLimit'], [prefixPattern('lock:')]).replace('ACL SETUSER ', '');
    const server = await testServer({ acl: [line] });
    const admin = server.client();
    const options = monitorOptions(await testNode(server.port, LOGIN), STRICT);
    expect((await checkServer(options))?.message).toMatch(/may not run WAIT.*\+wait \+reset/);
    await admin.config('SET', 'client-output-buffer-limit', 'normal 32mb 0 0');
    const { untilUnits } = await startMonitor(options.node, { ...STRICT, leaseProbe: options.leaseProbe });
    await admin.set('lock:a', 'token');
    await untilUnits(1);
    const log = (await admin.call('ACL', 'LOG')) as unknown[][];
    expect(log.map((entry) => [entry[1], entry[7]])).toEqual([[1, 'wait']]);
  });
});

it('MONITOR stops when the ACL permission for WAIT is revoked, and then requires an output buffer limit', async () => {
  const server = await testServer();
  const options = monitorOptions(await testNode(server.port), STRICT);
  const { monitor } = await startMonitor(options.node, { ...STRICT, leaseProbe: options.leaseProbe });
  const admin = server.client();
  await admin.call('ACL', 'SETUSER', 'default', '-wait');
  expect(await monitor.ended).toEqual({
    reason: 'connection',
    message: expect.stringContaining('did not renew'),
  });
  await waitFor(async () => !(await hasMonitor(admin)), { what: 'the end of the stream' });
  expect((await checkServer(options))?.reason).toBe('no_server_limit');
});

it('MONITOR may exceed the trace budget only on a Redis that can end the stream by itself', async () => {
  const tiny = { budgetBytesPerS: 1, mayExceedBudget: true };
  const [leased, other] = [await testServer(), await testServer({ args: NO_LEASE })];
  const { untilUnits } = await startMonitor(await testNode(leased.port), tiny);
  await leased.client().set('lock:a', 'token');
  await untilUnits(1);
  const options = monitorOptions(await testNode(other.port), tiny);
  expect((await waitFor(() => checkServer(options), { what: 'the traffic to show' })).reason).toBe(
    'over_budget',
  );
});
