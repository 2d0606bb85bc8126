// Runs again with other versions of Redis.
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { openMonitor } from '../../../../../exporter/inference/trace/monitor.js';
import { prefixPattern } from '../../../../../exporter/libraries/patterns.js';
import { aclLine } from '../../../../../exporter/redis/rights.js';
import { startCluster } from '../../../../support/redis-cluster.js';
import { startSentinel } from '../../../../support/redis-sentinel.js';
import { waitFor } from '../../../../support/wait-for.js';
import { monitorOptions, NO_BUDGET, startMonitor, testNode, testServer } from './start-monitor.js';

const SCRIPT = "return redis.call('set', KEYS[1], ARGV[1])";

it('the MONITOR reader delivers commands of any database, including a script that is the last command in the stream', async () => {
  const server = await testServer({ password: 'pässword' });
  const node = await testNode(server.port, { db: 3, readPassword: () => 'pässword' });
  let untilUs = 0;
  const { monitor, units } = await startMonitor(node, { onProgress: (us) => (untilUs = us) });
  const client = server.client({ db: 5 });
  await client.set('other', 'value');
  await client.eval(SCRIPT, 1, 'lock:a', 'token');
  const doneUs = await client.time().then(([seconds, us]) => Number(seconds) * 1e6 + Number(us));

  await waitFor(() => untilUs > doneUs, { what: 'progress on a silent server' });
  const inner = [{ name: 'set', args: ['lock:a', 'token'] }];
  expect(units).toMatchObject([
    { name: 'eval', db: 5, client: `127.0.0.1:${client.stream.localPort}`, inner },
  ]);
  expect(units[0]?.atUs).toBeGreaterThan(monitor.sinceUs);
  expect(monitor.counts.lines).toBeGreaterThan(3);

  await monitor.close();
  expect(await monitor.ended).toBeUndefined();
  await expect.poll(() => client.client('LIST')).not.toContain('flags=O');
});

it('the MONITOR reader decodes any bytes that Redis escapes, and its filter matches binary keys', async () => {
  const server = await testServer();
  const everyByte = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
  const parts = [everyByte.toString('latin1')];
  const { units, untilUnits } = await startMonitor(await testNode(server.port), {
    mustContain: () => parts,
    ...NO_BUDGET,
  });
  const tricky = fc.string({ unit: fc.constantFrom(...'\\"x0a \n]') });
  const bytes = fc.oneof(fc.uint8Array(), tricky).map((value) => Buffer.from(value));
  const commands = await fc.sample(fc.array(bytes, { minLength: 1 }), { numRuns: 300 });
  const client = server.client();
  await Promise.all(commands.map((values) => client.rpush(everyByte, ...values)));
  await untilUnits(commands.length);
  const sent = commands.map((values) => [everyByte, ...values].map((value) => value.toString('latin1')));
  expect(units.map(({ args }) => args)).toEqual(sent);
});

it('the MONITOR reader works over a Unix socket, and ends with a connection error when the server dies', async () => {
  const server = await testServer({ unixSocket: true });
  const path = server.unixSocket as string;
  const node = await testNode(0, { address: { kind: 'unix', path } });
  const { monitor, units, untilUnits } = await startMonitor(node);
  await node.redis.batch([['GET', 'lock:a']]);
  await untilUnits(1);
  expect(units[0]?.client).toBe(`unix:${path}`);
  await server.kill();
  expect(await monitor.ended).toMatchObject({ reason: 'connection' });
  expect(await openMonitor(monitorOptions(node))).toMatchObject({ reason: 'connection' });
});

it('MONITOR readers on all masters of a cluster together deliver every command', async () => {
  const cluster = await startCluster();
  onTestFinished(() => cluster.stop());
  const monitors = await Promise.all(
    cluster.masters.map(async ({ port }) => startMonitor(await testNode(port))),
  );
  const client = cluster.client();
  await Promise.all(Array.from({ length: 30 }, (_, at) => client.set(`lock:${at}`, 'token')));
  await expect.poll(() => monitors.flatMap(({ units }) => units).length).toBe(30);
  expect(monitors.map(({ units }) => units.length)).not.toContain(0);
});

it('the MONITOR reader ends at a Sentinel failover, and reopens on the new master', async () => {
  const setup = await startSentinel();
  onTestFinished(() => setup.stop());
  const address = {
    kind: 'sentinel',
    hosts: setup.sentinels,
    master: setup.masterName,
    role: 'master',
  } as const;
  const node = await testNode(0, { address });
  const { monitor } = await startMonitor(node);
  // The Sentinels can then not close the connections of the old master.
  const old = (await setup.master()).client();
  await old.call('ACL', 'SETUSER', 'default', '-client|kill', '-slaveof', '-replicaof');
  const next = await setup.failover('command');
  expect((await monitor.ended)?.message).toContain('another master');

  const { units } = await waitFor(() => startMonitor(node), { what: 'a trace of the new master' });
  await next.client().set('lock:a', 'token');
  // The Sentinels may subscribe to the new master before that.
  await expect.poll(() => units.map(({ name }) => name)).toContain('set');
});

it('the MONITOR reader needs only the documented ACL permissions', async () => {
  const server = await testServer();
  const admin = server.client();
  const [command = '', ...words] = aclLine(['trace', 'traceLease'], [prefixPattern('lock:')]).split(' ');
  await admin.call(command, ...words);
  const node = await testNode(server.port, { user: 'exporter', readPassword: () => 'PASSWORD' });
  const { untilUnits } = await startMonitor(node, { needsServerLimit: true });
  await admin.set('lock:a', 'token');
  await untilUnits(1);
  await expect
    .poll(() => admin.info('commandstats'))
    .toMatch(/cmdstat_client\|list|cmdstat_client:calls=\d\d/);
  expect(await admin.call('ACL', 'LOG')).toEqual([]);
});

it('the MONITOR reader starts if it is given a password that Redis does not require', async () => {
  const server = await testServer();
  const { monitor } = await startMonitor(await testNode(server.port, { readPassword: () => 'needless' }));
  expect(monitor.sinceUs).toBeGreaterThan(0);
});

it.each([
  ['MONITOR is not allowed', { acl: ['default on nopass ~* +@all -monitor'] }, 'ACL SETUSER <user> +monitor'],
  ['INFO is not allowed', { acl: ['default on nopass ~* +@all -info'] }, 'ACL SETUSER <user> +info'],
  ['TIME is not allowed', { acl: ['default on nopass ~* +@all -time'] }, 'ACL SETUSER <user> +time'],
  ['MONITOR is renamed', { args: ['--rename-command', 'MONITOR', 'other'] }, 'does not offer MONITOR'],
])('the MONITOR reader fails to start, and says why, if %s', async (_, options, words) => {
  const server = await testServer(options);
  const stopped = await openMonitor(monitorOptions(await testNode(server.port)));
  expect(stopped).toEqual({ reason: 'refused', message: expect.stringContaining(words) });
});

it('the MONITOR reader reports a refused login without revealing the password', async () => {
  const server = await testServer({ password: 'first' });
  let password = 'first';
  const node = await testNode(server.port, { readPassword: () => password });
  password = 'hunter2';
  const stopped = await openMonitor(monitorOptions(node));
  expect(stopped).toEqual({ reason: 'connection', message: expect.stringContaining('login was refused') });
  expect(JSON.stringify(stopped)).not.toContain(password);
});

it('the MONITOR reader ends when a callback throws, and reports the error’s type but not its message', async () => {
  const server = await testServer();
  const { monitor } = await startMonitor(await testNode(server.port), {
    onCommand: ({ args }) => JSON.parse(args[1] as string),
  });
  await server.client().set('lock:a', 'hunter2');
  const stopped = await monitor.ended;
  expect(stopped?.message).toContain('SyntaxError');
  expect(stopped?.message).not.toContain('hunter2');
});
