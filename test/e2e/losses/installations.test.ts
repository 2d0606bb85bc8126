// Compares the panel "Would a loss page now?" with what happens when a pod dies with its loss.

import { readFileSync } from 'node:fs';
import { it, type TestContext } from 'vitest';
import { NOTES_KEY } from '../../../contract/loss-notes.js';
import { queryOf } from '../../proofs/dashboards/shown.js';
import { startExporterProcess } from '../../support/exporter-process.js';
import { spawnChild } from '../../support/processes.js';
import { startPrometheus } from '../../support/prometheus-server.js';
import { startRedis } from '../../support/redis-server.js';
import { signalProcess } from '../../support/signal-process.js';

const ROOT = new URL('../../../', import.meta.url);
const read = (path: string) => readFileSync(new URL(path, ROOT), 'utf8');
const MANUAL_USER = /ACL SETUSER (exporter .*)/.exec(read('docs/reference/redis-rights.md'))?.[1];
const RULES = ['recording-rules.yml', 'alert-rules.yml'];
const PANEL = queryOf('Would a loss page now?');
const NOBODY = 'Not if its pod dies: nobody reads notes';
const DENIED = 'Not if its pod dies: notes cannot be read';

/** Uses a lock once. After SIGUSR2, it loses one. */
const SERVICE = `
  const { LockClient, createHttpEmitter, createLockConnection } = await import('${new URL('dist/client/index.js', ROOT)}');
  const redis = createLockConnection({ url: process.argv[1] });
  const locks = new LockClient({ redis, emitter: createHttpEmitter({ app: 'shop', url: process.argv[2] }) });
  const lease = { leaseMs: 60_000, waitMs: 60_000 };
  process.on('SIGUSR2', () => locks.withLock('lock:pay:2', lease, () => redis.del('lock:pay:2')).catch(() => {}));
  await locks.withLock('lock:pay:1', lease, () => {});`;

async function install(
  { onTestFinished }: TestContext,
  { db = 0, rights = '', path = '', hasCentral = true },
) {
  const own = <T extends { stop(): Promise<unknown> }>(one: T) => {
    onTestFinished(async () => void (await one.stop()));
    return one;
  };
  const redis = own(await startRedis({ acl: [`${MANUAL_USER} ${rights}`.trim()] }));
  const start = async (...flags: string[]) => {
    const exporter = await startExporterProcess(['--first-increment-hold=0s', '--redis-url', ...flags]);
    return { ...exporter, process: own(exporter.process) };
  };
  const sidecar = await start(redis.url, '--sample-mode=held');
  const central = hasCentral
    ? await start(redis.url.replace('//', '//exporter:PASSWORD@') + path)
    : undefined;
  const targets = [sidecar, central].flatMap((one) => (one ? new URL(one.metricsUrl).host : []));
  const prometheus = own(
    await startPrometheus({
      config: {
        global: { scrape_interval: '1s', evaluation_interval: '2s' },
        rule_files: RULES,
        scrape_configs: [{ job_name: 'redis-lock', static_configs: [{ targets }] }],
      },
      files: Object.fromEntries(RULES.map((name) => [name, read(`alerts/${name}`)])),
    }),
  );
  const args = ['--input-type=module', '-e', SERVICE, `${redis.url}/${db}`, sidecar.localUrl];
  const service = own(await spawnChild(process.execPath, { args }));
  return { admin: redis.client({ db }), sidecar, central, prometheus, service };
}

it.concurrent.for([
  { name: 'the complete layout', answer: 'Yes' },
  { name: 'a service in another database', db: 2, answer: 'Yes' },
  { name: 'a user without SELECT', rights: '-select', answer: 'Yes' },
  { name: 'sidecars alone', hasCentral: false, answer: NOBODY },
  { name: 'another database than the address names', db: 2, path: '/0', answer: NOBODY },
  { name: 'another database, and a user without SELECT', db: 2, rights: '-select', answer: DENIED },
  { name: 'a user who may not read notes', rights: '-xrevrange', answer: DENIED },
  { name: 'a stopped central exporter', stops: true, answer: 'Not always: an exporter is down' },
])(
  'with $name the panel says $answer, and a dead pod’s loss pages only after a "Yes"',
  async (row, context) => {
    const { expect } = context;
    const { admin, sidecar, central, prometheus, service } = await install(context, row);
    const answer = async () => {
      const [sample] = await prometheus.query(PANEL.expr);
      return PANEL.words.find(([code]) => Number(code) === sample?.value)?.[1].text;
    };
    const firing = async (labels = '') =>
      (await prometheus.query(`ALERTS{alertstate="firing",${labels}}`)).map((one) => one.labels.alertname);
    const until = (expr: string) => expect.poll(() => prometheus.query(expr)).not.toEqual([]);
    /** Gives the central exporter two searches for notes, and Prometheus an evaluation of the rules. */
    const settle = async () => until(`timestamp(up) > ${(await prometheus.query('time()'))[0]?.value} + 17`);

    await until('redis_lock_acquire_total{resource="pay"}');
    if (central) await until('redis_lock_notes_up');
    if (row.stops) await central?.process.stop();
    if (row.answer !== 'Yes') await settle();
    await expect.poll(answer).toBe(row.answer);
    expect(await firing('severity!="none"')).toEqual([]);

    await sidecar.process.kill('SIGKILL');
    signalProcess(service.pid, 'SIGUSR2');
    await expect.poll(() => admin.xlen(NOTES_KEY)).toBeGreaterThan(0);
    await service.kill('SIGKILL');
    if (row.answer !== 'Yes') await settle();
    await expect
      .poll(() => firing('page="true",resource="pay"'))
      .toEqual(row.answer === 'Yes' ? ['RedisLockLost'] : []);
    const denials = (await admin.call('ACL', 'LOG')) as unknown[][];
    expect(denials.map(([, count]) => count)).toEqual(row.rights ? [1] : []);
  },
);
