// Compares the panel "Would a loss page now?" with what happens when a pod dies with its loss.

import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it, type TestContext } from 'vitest';
import { NOTES_KEY } from '../../../contract/loss-notes.js';
import { queryOf } from '../../proofs/dashboards/shown.js';
import { startExporterProcess } from '../../support/exporter-process.js';
import { spawnChild } from '../../support/processes.js';
import { startPrometheus } from '../../support/prometheus-server.js';
import { startCluster } from '../../support/redis-cluster.js';
import { startRedis } from '../../support/redis-server.js';
import { requireBinary } from '../../support/require-binary.js';
import { signalProcess } from '../../support/signal-process.js';
import { makeTempDir } from '../../support/temp-dir.js';

const ROOT = new URL('../../../', import.meta.url);
const read = (path: string) => readFileSync(new URL(path, ROOT), 'utf8');
const MANUAL_USER = /ACL SETUSER (exporter .*)/.exec(read('docs/reference/redis-rights.md'))?.[1];
const RULES = ['recording-rules.yml', 'alert-rules.yml'];
const PANEL = queryOf('Would a loss page now?');
const NOBODY = 'Not if its pod dies: nobody reads notes';
const DENIED = 'Not if its pod dies: notes cannot be read';
const ELSEWHERE = 'Not sure: a client uses another database';
/** The stage `valkey` runs this file too, with the rows that need Valkey. */
const IS_VALKEY = String(execFileSync(requireBinary('redis-server'), ['--version'])).startsWith('Valkey');

interface Installation {
  readonly name: string;
  readonly answer: string;
  /** The database of the service. */
  readonly db?: number;
  /** More ACL rules for the central exporter's user. */
  readonly rights?: string;
  readonly isRefused?: boolean;
  /** The end of the central exporter's address, and of the sidecar's. */
  readonly path?: string;
  readonly sidecarPath?: string;
  /** The central exporter's `stores`. */
  readonly stores?: readonly { readonly store: string; readonly database?: number }[];
  /** The service's `store`. The sidecar then has the same `stores`. */
  readonly store?: string;
  readonly hasCentral?: boolean;
  readonly isCluster?: boolean;
  readonly stops?: boolean;
  /** Exactly one line in the exporters' logs has this text. */
  readonly logs?: string;
}

/** Uses a lock once. After SIGUSR2, it loses one. */
const SERVICE = `
  const { LockClient, createHttpEmitter, createLockConnection } = await import('${new URL('dist/client/index.js', ROOT)}');
  const { Cluster } = (await import('${new URL('node_modules/ioredis/built/index.js', ROOT)}')).default;
  const { hostname: host, port, pathname } = new URL(process.argv[1]);
  const redis = process.argv[3] === 'cluster'
    ? new Cluster([{ host, port: Number(port) }], { redisOptions: { db: Number(pathname.slice(1)) } })
    : createLockConnection({ url: process.argv[1] });
  const locks = new LockClient({ redis, store: process.argv[4], emitter: createHttpEmitter({ app: 'shop', url: process.argv[2] }) });
  const lease = { leaseMs: 60_000, waitMs: 60_000 };
  process.on('SIGUSR2', () => locks.withLock('lock:pay:2', lease, () => redis.del('lock:pay:2')).catch(() => {}));
  await locks.withLock('lock:pay:1', lease, () => {});`;

async function install({ onTestFinished }: TestContext, row: Installation) {
  const { db = 0, rights = '', path = '', sidecarPath = '', stores, hasCentral = true, isCluster } = row;
  const own = <T extends { stop(): Promise<unknown> }>(one: T) => {
    onTestFinished(async () => void (await one.stop()));
    return one;
  };
  const acl = [`${MANUAL_USER} ${rights}`.trim()];
  const cluster = isCluster
    ? own(
        await startCluster({
          masters: 1,
          server: { acl, args: ['--cluster-databases', '16', '--cluster-announce-ip', '127.0.0.1'] },
        }),
      )
    : undefined;
  const redis = cluster?.masters[0] ?? own(await startRedis({ acl }));
  const url = cluster ? redis.url.replace('redis:', 'redis+cluster:') : redis.url;
  const dir = makeTempDir('installation');
  onTestFinished(() => dir.remove());
  const settings = join(dir.path, 'settings.yml');
  writeFileSync(settings, JSON.stringify({ stores }));
  const start = async (...flags: string[]) => {
    const exporter = await startExporterProcess(['--first-increment-hold=0s', '--redis-url', ...flags]);
    return { ...exporter, process: own(exporter.process) };
  };
  const sidecar = await start(
    url + sidecarPath,
    '--sample-mode=held',
    ...(row.store ? ['--config', settings] : []),
  );
  const central = hasCentral
    ? await start(url.replace('//', '//exporter:PASSWORD@') + path, '--config', settings)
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
  const args = [
    '--input-type=module',
    '-e',
    SERVICE,
    `${redis.url}/${db}`,
    sidecar.localUrl,
    cluster ? 'cluster' : 'server',
    ...(row.store ? [row.store] : []),
  ];
  const service = own(await spawnChild(process.execPath, { args }));
  return { admin: redis.client({ db }), sidecar, central, prometheus, service };
}

const ON_REDIS: readonly Installation[] = [
  { name: 'the complete layout', answer: 'Yes' },
  { name: 'a service in another database', db: 2, answer: 'Yes' },
  { name: 'a user without SELECT', rights: '-select', isRefused: true, answer: 'Yes' },
  { name: 'sidecars alone', hasCentral: false, answer: NOBODY },
  { name: 'another database than the address names', db: 2, path: '/0', answer: NOBODY },
  {
    name: 'another database, and a user without SELECT',
    db: 2,
    rights: '-select',
    isRefused: true,
    answer: DENIED,
  },
  { name: 'a user who may not read notes', rights: '-xrevrange', isRefused: true, answer: DENIED },
  { name: 'a stopped central exporter', stops: true, answer: 'Not always: an exporter is down' },
  {
    name: 'another database than both addresses name',
    db: 2,
    path: '/0',
    sidecarPath: '/0',
    answer: ELSEWHERE,
    logs: 'uses database 2, but this store is database 0',
  },
  {
    name: 'database 0, while both addresses name another',
    path: '/2',
    sidecarPath: '/2',
    answer: ELSEWHERE,
    logs: 'uses database 0, but this store is database 2',
  },
  { name: 'the database that both addresses name', db: 2, path: '/2', sidecarPath: '/2', answer: 'Yes' },
  { name: 'a database that stores does not list', db: 2, stores: [{ store: 'default' }], answer: NOBODY },
  {
    name: 'a database that stores lists',
    db: 2,
    stores: [{ store: 'default' }, { store: 'db2', database: 2 }],
    answer: 'Yes',
  },
  {
    name: 'a named store of another database',
    db: 2,
    stores: [{ store: 'shop' }],
    store: 'shop',
    answer: ELSEWHERE,
    logs: 'uses database 2, but this store is database 0',
  },
  {
    name: 'the named store of its database',
    db: 2,
    stores: [{ store: 'shop' }, { store: 'billing', database: 2 }],
    store: 'billing',
    answer: 'Yes',
  },
];

const ON_VALKEY: readonly Installation[] = [
  { name: 'database 0 of a Cluster', isCluster: true, rights: '+cluster|slots', answer: 'Yes' },
  {
    name: 'another database of a Cluster',
    isCluster: true,
    db: 2,
    rights: '+cluster|slots',
    answer: ELSEWHERE,
    logs: 'only database 0 of a Cluster',
  },
  {
    name: 'a database that the user may not use',
    db: 2,
    rights: 'db=0',
    isRefused: true,
    answer: DENIED,
    logs: '"needs":"alldbs"',
  },
  {
    name: 'a user with some databases, which stores lists',
    db: 2,
    rights: 'db=0,2',
    stores: [{ store: 'default' }, { store: 'db2', database: 2 }],
    answer: 'Yes',
  },
];

it.concurrent.for(IS_VALKEY ? ON_VALKEY : ON_REDIS)(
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
    expect(await (await fetch(`${sidecar.localUrl}/api/v1/resources`)).json(), 'the web UI').toMatchObject({
      resources: [{ paging: { pages: row.answer === ELSEWHERE ? 'at_times' : 'yes' } }],
    });

    await sidecar.process.kill('SIGKILL');
    signalProcess(service.pid, 'SIGUSR2');
    await expect.poll(() => admin.xlen(NOTES_KEY)).toBeGreaterThan(0);
    await service.kill('SIGKILL');
    if (row.answer !== 'Yes') await settle();
    await expect
      .poll(() => firing('page="true",resource="pay"'))
      .toEqual(row.answer === 'Yes' ? ['RedisLockLost'] : []);
    const denials = (await admin.call('ACL', 'LOG')) as unknown[][];
    expect(denials.map(([, count]) => count)).toEqual(row.isRefused ? [1] : []);
    const lines = [sidecar, central].flatMap((one) => one?.process.stdout.text().split('\n') ?? []);
    const logged = lines.filter((line) => line.includes(row.logs ?? 'a lock client uses database'));
    expect(logged).toHaveLength(row.logs ? 1 : 0);
  },
);
