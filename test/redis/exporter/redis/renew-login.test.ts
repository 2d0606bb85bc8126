import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../../contract/clock.js';
import { QUEUED_STEPS } from '../../../../exporter/inference/trace/monitor-timeout.js';
import { SampleRedis } from '../../../../exporter/redis/connection.js';
import { startExporterProcess } from '../../../support/exporter-process.js';
import { startRedis } from '../../../support/redis-server.js';
import { makeTempDir } from '../../../support/temp-dir.js';
import { PATIENCE_MS, waitFor } from '../../../support/wait-for.js';
import { callsOf } from '../inference/trace/start-monitor.js';

it.each([
  ['tracking', ['-wait']],
  ['notifications', ['-wait', '-client|tracking']],
])(
  'all Redis connections re-authenticate without reconnecting when the password file changes (watch by %s)',
  async (_, rights) => {
    const server = await startRedis({ args: ['--notify-keyspace-events', 'KA'] });
    onTestFinished(() => server.stop());
    const folder = makeTempDir('password');
    onTestFinished(folder.remove);
    const [admin, file] = [server.client(), join(folder.path, 'password')];
    await admin.acl('SETUSER', 'exporter', 'on', '>token-1', '~*', '&*', '+@all', ...rights);
    writeFileSync(file, 'token-1\n');
    const exporter = await startExporterProcess([
      ...['--redis-url', server.url, '--redis-user', 'exporter', '--redis-password-file', file],
      ...['--trace', 'always', '--trace-accept-risk', '--first-increment-hold', '0s'],
    ]);
    onTestFinished(async () => void (await exporter.process.kill('SIGKILL')));
    for (const family of ['redis_lock_watching', 'redis_lock_tracing'])
      await waitFor(() => exporter.value(family, { reason: 'ok' }), { what: family });
    const connections = async () =>
      String(await admin.client('LIST'))
        .split('\n')
        .filter((line) => line.includes('user=exporter'))
        .map((line) => line.split(' ')[0]);
    const before = await connections();

    writeFileSync(file, 'token-2\n');
    await exporter.process.stdout.next(/refuses the new password/);
    await admin.config('RESETSTAT');
    await admin.acl('SETUSER', 'exporter', '>token-2', '<token-1');
    const logins = async () => {
      const [, calls = 0, failed = 0] =
        /cmdstat_auth:calls=(\d+).*failed_calls=(\d+)/.exec(await admin.info('commandstats')) ?? [];
      return Number(calls) - Number(failed);
    };
    // Each login is tried on a new connection first.
    await waitFor(async () => (await logins()) >= 2 * before.length, { what: 'a login on each connection' });
    await exporter.process.stdout.next(/accepted the new password/);

    await admin.set('lock:order:1', '6f1c1e0a9b7d4c3e8a2f', 'PX', 60_000, 'NX');
    await waitFor(() => exporter.value('redis_lock_acquire_total'), { what: 'the traced grant' });
    await waitFor(() => exporter.value('redis_lock_resource_source_info', { source: 'watch' }), {
      what: 'the watch',
    });
    await admin.del('lock:order:1');
    await waitFor(() => exporter.value('redis_lock_observed_released_total'), { what: 'the release' });
    expect(before).toHaveLength(3);
    expect(await connections()).toEqual(before);
    expect(exporter.process.stdout.text()).not.toMatch(/token-\d/);
  },
);

it('a new password is tried on a separate connection, so a wrong one is never sent on a connection in use', async () => {
  const server = await startRedis({ acl: ['exporter on >token-1 ~* &* +@all'] });
  onTestFinished(() => server.stop());
  let password = 'token-1';
  const results: string[] = [];
  const redis = new SampleRedis({
    address: { kind: 'tcp', host: server.host, port: server.port },
    db: 0,
    user: 'exporter',
    readPassword: () => password,
    isPasswordInFile: true,
    readTls: () => undefined,
    commandTimeoutMs: PATIENCE_MS,
    clock: systemClock(),
    random: () => 0,
    onNewLogin: (result) => results.push(result),
  });
  onTestFinished(() => redis.close());
  await redis.untilReady(PATIENCE_MS);
  const [id] = await redis.batch([['CLIENT', 'ID']]);

  password = 'token-2';
  expect(await waitFor(() => results[0], { what: 'the answer to the login' })).toBe('refused');
  const refusals = String(await server.client().acl('LOG'));
  expect(refusals).toContain('client-info,id=');
  expect(refusals).not.toContain(`client-info,id=${id} `);
});

it('the MONITOR stream survives a password rotation with an overlap, and reopens after one without an overlap', async () => {
  // Without a password for the default user, a step whose AUTH fails can go on as that user.
  const server = await startRedis({ password: 'other', acl: ['exporter on >token-1 ~* &* +@all'] });
  onTestFinished(() => server.stop());
  const folder = makeTempDir('password');
  onTestFinished(folder.remove);
  const [admin, file] = [server.client(), join(folder.path, 'password')];
  writeFileSync(file, 'token-1\n');
  const exporter = await startExporterProcess([
    ...['--redis-url', server.url, '--redis-user', 'exporter', '--redis-password-file', file],
    ...['--trace', 'always'],
  ]);
  onTestFinished(async () => void (await exporter.process.kill('SIGKILL')));
  await waitFor(() => exporter.value('redis_lock_tracing', { reason: 'ok' }), { what: 'the trace' });
  const streamId = async () => /^id=(\d+).* flags=\w*O/m.exec(String(await admin.client('LIST')))?.[1];
  const untilRenewed = async () => {
    const steps = (await callsOf(admin, 'monitor')) + 2 * QUEUED_STEPS;
    await waitFor(async () => (await callsOf(admin, 'monitor')) >= steps, { what: 'new steps' });
  };
  const first = await streamId();

  await admin.acl('SETUSER', 'exporter', '>token-2');
  writeFileSync(file, 'token-2\n');
  await untilRenewed();
  await untilRenewed();
  await admin.acl('SETUSER', 'exporter', '<token-1');
  await untilRenewed();
  expect(await streamId()).toBe(first);

  await admin.acl('SETUSER', 'exporter', '>token-3', '<token-2');
  writeFileSync(file, 'token-3\n');
  await untilRenewed();
  expect(await waitFor(streamId, { what: 'a new stream' })).not.toBe(first);
  expect(exporter.process.stdout.text()).not.toMatch(/token-\d/);
});
