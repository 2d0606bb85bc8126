import { expect } from 'vitest';

/** What the exporter should say of a lock. Texts of the owner as `--reveal-keys` shows them. */
export interface ExpectedLock {
  readonly library: string;
  readonly resource: string;
  readonly holders?: number;
  readonly waiters?: number | null;
  readonly expires?: boolean;
  readonly ownerInfo?: object | null;
}

/** Commands that write a lock as its library does, and what is to be seen. */
export interface LibraryCase extends ExpectedLock {
  readonly key: string;
  readonly commands: readonly (readonly (string | number)[])[];
  /** Patterns of a user whose locks have names of their own. */
  readonly keyPatterns?: readonly string[];
}

const UUID = '285475da-9152-4c83-822a-67ee2f116a79';
const OTHER_UUID = '9c1f7f5e-2f0b-4a55-8f0e-6a1b2c3d4e5f';
const HEX = '620f7e877e1c4ed5bf7e0cfb1e816b3a';
const SYMFONY_TOKEN = 'mA0Zr4m8mQv3rG3c9W0yX0b7mS4m9Yk1Jr0Qw0f1Y1A=';
const LATER_MS = Date.now() + 300_000;
const STARTED_MS = 1_798_118_144_408;

const string = (key: string, value: string, ms?: number) =>
  ms === undefined ? ['SET', key, value, 'NX'] : ['SET', key, value, 'NX', 'PX', ms];

export const LIBRARY_CASES: readonly LibraryCase[] = [
  {
    library: 'redisson',
    key: 'order:1',
    keyPatterns: ['order:*'],
    commands: [
      ['HINCRBY', 'order:1', `${UUID}:52`, 1],
      ['PEXPIRE', 'order:1', 30_000],
    ],
    resource: 'order',
    ownerInfo: { process: UUID, thread: '52' },
  },
  {
    library: 'redisson',
    key: 'rw:1',
    keyPatterns: ['rw:*', '*rwlock_timeout*'],
    commands: [
      ['HSET', 'rw:1', 'mode', 'read', `${UUID}:52`, 1, `${OTHER_UUID}:7`, 2],
      ['PEXPIRE', 'rw:1', 30_000],
      ['SET', `{rw:1}:${UUID}:52:rwlock_timeout:1`, 1, 'PX', 30_000],
    ],
    resource: 'rw',
    holders: 2,
    ownerInfo: { process: UUID, thread: '52' },
  },
  {
    library: 'redisson',
    key: 'fair:1',
    keyPatterns: ['fair:*', 'redisson*'],
    commands: [
      ['HINCRBY', 'fair:1', `${UUID}:52`, 1],
      ['PEXPIRE', 'fair:1', 30_000],
      ['RPUSH', 'redisson_lock_queue:{fair:1}', `${OTHER_UUID}:7`],
      ['ZADD', 'redisson_lock_timeout:{fair:1}', STARTED_MS, `${OTHER_UUID}:7`],
      ['SET', 'redisson_lock_token:{fair:1}', 5],
    ],
    resource: 'fair',
    waiters: 1,
    ownerInfo: { process: UUID, thread: '52' },
  },
  {
    library: 'node-redisson',
    key: 'deploy:1:lock',
    keyPatterns: ['deploy:*'],
    commands: [
      ['HINCRBY', 'deploy:1:lock', `${UUID}:${OTHER_UUID}`, 1],
      ['PEXPIRE', 'deploy:1:lock', 30_000],
    ],
    resource: 'deploy',
    ownerInfo: { process: UUID },
  },
  {
    library: 'shedlock',
    key: 'job-lock:default:nightly',
    commands: [string('job-lock:default:nightly', `ADDED:2026-12-24T13:00:00.000Z@host-1:${UUID}`, 600_000)],
    resource: 'nightly',
    ownerInfo: { host: 'host-1', startedAtMs: Date.parse('2026-12-24T13:00:00.000Z') },
  },
  {
    library: 'spring-integration',
    key: 'my-registry:order-1',
    keyPatterns: ['my-registry:*'],
    commands: [string('my-registry:order-1', UUID, 60_000)],
    resource: 'my-registry',
    ownerInfo: { process: UUID },
  },
  {
    library: 'lock4j',
    key: 'lock4j:com.example.StockService.reduce#1',
    commands: [string('lock4j:com.example.StockService.reduce#1', HEX, 30_000)],
    resource: 'com.example.StockService.reduce',
  },
  {
    library: 'redsync',
    key: 'stock:1',
    keyPatterns: ['stock:*'],
    commands: [string('stock:1', 'qVZb0Fk1WJm4CJq0hF5L3w==', 8000)],
    resource: 'stock',
  },
  {
    library: 'bsm-redislock',
    key: 'order:2',
    keyPatterns: ['order:*'],
    commands: [string('order:2', 'Zm9vYmFyYmF6cXV4MTIzNAhost-1/4711', 10_000)],
    resource: 'order',
    ownerInfo: { name: 'host-1/4711' },
  },
  {
    library: 'rueidislock',
    key: 'rueidislock:0:stock:1',
    commands: [0, 1, 2].map((n) => string(`rueidislock:${n}:stock:1`, 'binary-token', 5000)),
    resource: 'stock',
  },
  {
    library: 'dapr',
    key: 'lock||shop||stock-1',
    commands: [string('lock||shop||stock-1', 'worker-7', 60_000)],
    resource: 'shop',
    ownerInfo: { name: 'worker-7' },
  },
  {
    library: 'redis-py',
    key: ':1:report',
    keyPatterns: [':1:report*'],
    commands: [string(':1:report', HEX, 10_000)],
    resource: ':1:report',
  },
  {
    library: 'python-redis-lock',
    key: 'lock:report',
    commands: [string('lock:report', 'reports-host1', 60_000), ['LPUSH', 'lock-signal:report', 1]],
    resource: 'default',
    ownerInfo: { name: 'reports-host1' },
  },
  {
    library: 'celery-redbeat',
    key: 'redbeat::lock',
    commands: [string('redbeat::lock', HEX, 1_500_000)],
    resource: 'celery-redbeat',
  },
  {
    library: 'celery-once',
    key: 'qo_tasks.sync_user_id-42',
    commands: [string('qo_tasks.sync_user_id-42', HEX, 3_600_000)],
    resource: 'tasks.sync',
  },
  {
    library: 'arq',
    key: `arq:in-progress:${HEX}`,
    commands: [string(`arq:in-progress:${HEX}`, '1', 310_000)],
    resource: 'arq',
  },
  {
    library: 'celery-singleton',
    key: 'SINGLETONLOCK_1402baabf1f3a73e93d80aeac38e3cb5',
    commands: [string('SINGLETONLOCK_1402baabf1f3a73e93d80aeac38e3cb5', UUID)],
    resource: 'celery-singleton',
    expires: false,
    ownerInfo: { job: UUID },
  },
  {
    library: 'huey',
    key: 'huey.results.app',
    commands: [
      ['HSET', 'huey.results.app', 'app.lock.daily', 1, 'c0ffee-result', 'pickled'],
      ['HSET', 'huey.results.other', 'c0ffee-result', 'pickled'],
    ],
    resource: 'app',
    expires: false,
    ownerInfo: { job: 'daily' },
  },
  {
    library: 'rq-scheduler',
    key: 'rq:scheduler-lock:default',
    commands: [string('rq:scheduler-lock:default', '4711', 61_000)],
    resource: 'default',
    ownerInfo: { process: '4711' },
  },
  {
    library: 'sidekiq-unique-jobs',
    key: 'uniquejobs:1d6a8b849137793a8368e6513b58f436:LOCKED',
    commands: [
      [
        'HSET',
        'uniquejobs:1d6a8b849137793a8368e6513b58f436:LOCKED',
        '26bbc9f025e624bd48a1aaad',
        '1798118144.408',
      ],
    ],
    resource: 'sidekiq-unique-jobs',
    expires: false,
    ownerInfo: { job: '26bbc9f025e624bd48a1aaad', startedAtMs: STARTED_MS },
  },
  {
    library: 'sidekiq-unique-jobs',
    key: 'uniquejobs:2e7b9c95a248884b9479f7624c69a547:LOCKED',
    commands: [
      [
        'HSET',
        'uniquejobs:2e7b9c95a248884b9479f7624c69a547:LOCKED',
        '37ccd0a136f735ce59b2bbbe',
        '{"worker":"MailJob","queue":"mail","type":"until_executed","time":1798118144.408}',
      ],
    ],
    resource: 'sidekiq-unique-jobs',
    expires: false,
    ownerInfo: { job: '37ccd0a136f735ce59b2bbbe', name: 'MailJob', startedAtMs: STARTED_MS },
  },
  {
    library: 'redis_queued_locks',
    key: 'rql:lock:my_lock',
    commands: [
      [
        'HSET',
        'rql:lock:my_lock',
        ...['acq_id', 'rql:acq:26672/2280/2300/2320/70ea5dbf10ea1056'],
        ...['hst_id', 'rql:hst:26672/2280/2320/70ea5dbf10ea1056', 'ts', '1798118144.408', 'ini_ttl', 5000],
      ],
      ['PEXPIRE', 'rql:lock:my_lock', 5000],
      ['ZADD', 'rql:lock_queue:my_lock', 1, 'one', 2, 'two'],
    ],
    resource: 'redis_queued_locks',
    waiters: 2,
    ownerInfo: { process: '26672', thread: '2280', startedAtMs: STARTED_MS },
  },
  {
    library: 'redlock-rb',
    key: 'invoice:7',
    keyPatterns: ['invoice:*'],
    commands: [string('invoice:7', UUID, 2000)],
    resource: 'invoice',
  },
  {
    library: 'gitlab',
    key: 'gitlab:exclusive_lease:project_housekeeping:1',
    commands: [string('gitlab:exclusive_lease:project_housekeeping:1', UUID, 3_600_000)],
    resource: 'project_housekeeping',
  },
  {
    library: 'redis-lock-rb',
    key: 'lock:owner:user-1',
    commands: [
      string('lock:owner:user-1', 'host-1:4711'),
      ['SET', 'lock:expire:user-1', Math.round(LATER_MS / 1000)],
    ],
    resource: 'owner',
    ownerInfo: { host: 'host-1', process: '4711' },
  },
  {
    library: 'laravel',
    key: 'laravel-database-laravel-cache-laravel_unique_job:App\\Jobs\\Import:7',
    commands: [
      string(
        'laravel-database-laravel-cache-laravel_unique_job:App\\Jobs\\Import:7',
        'x7Kq0mPzYt3LwB9c',
        10_000,
      ),
    ],
    resource: 'App\\Jobs\\Import',
  },
  {
    library: 'symfony',
    key: 'pdf-creation',
    keyPatterns: ['pdf-*'],
    commands: [
      [
        'ZADD',
        'pdf-creation',
        LATER_MS,
        SYMFONY_TOKEN,
        LATER_MS,
        '__write__',
        1,
        `n${SYMFONY_TOKEN.slice(1)}`,
      ],
      ['PEXPIREAT', 'pdf-creation', LATER_MS],
    ],
    resource: 'pdf',
    ownerInfo: { endsAtMs: LATER_MS },
  },
  {
    library: 'redlock-net',
    key: 'redlock:order-1',
    commands: [string('redlock:order-1', UUID, 30_000)],
    resource: 'redlock-net',
  },
  {
    library: 'distributedlock',
    key: 'shop-order',
    keyPatterns: ['shop-*'],
    commands: [
      string('shop-order', `host_1_4711_${HEX}`, 30_000),
      string('shop-order.writer', `host_1_4711_${HEX}_WRITERWAITING`, 30_000),
    ],
    resource: 'shop',
    ownerInfo: { host: 'host_1', process: '4711' },
  },
  {
    library: 'distributedlock',
    key: 'shop-order.readers',
    keyPatterns: ['shop-*'],
    commands: [['SADD', 'shop-order.readers', `host-1_4711_${HEX}`, `host-2_9_${HEX}`]],
    resource: 'shop',
    expires: false,
    holders: 2,
    ownerInfo: { host: expect.stringMatching(/^host-[12]$/), process: expect.stringMatching(/^(4711|9)$/) },
  },
  {
    library: 'redlock',
    key: 'lock:stock:1',
    commands: [string('lock:stock:1', '932e09f0584592c4ff1a17ae6f13df33', 5000)],
    resource: 'stock',
  },
  {
    library: 'redis-semaphore',
    key: 'mutex:stock:1',
    commands: [string('mutex:stock:1', `${UUID}-shop`, 10_000)],
    resource: 'stock',
    ownerInfo: { name: 'shop' },
  },
  {
    library: 'redis-semaphore',
    key: 'semaphore:gpu',
    commands: [
      ['ZADD', 'semaphore:gpu', STARTED_MS, UUID],
      ['PEXPIRE', 'semaphore:gpu', 10_000],
    ],
    resource: 'redis-semaphore',
    ownerInfo: { startedAtMs: STARTED_MS },
  },
  {
    library: 'bullmq',
    key: 'bull:mail:1:lock',
    commands: [
      string('bull:mail:1:lock', `${UUID}:0`, 30_000),
      ['HSET', 'bull:mail:1', 'name', 'send', 'data', '{}', 'attempts', 1],
      ['SET', 'bull:mail:id', 1],
      ['ZADD', 'bull:mail:completed', 1, '1'],
    ],
    resource: 'mail',
    ownerInfo: { process: UUID },
  },
  {
    library: 'bull',
    key: 'bull:mail:1:lock',
    commands: [string('bull:mail:1:lock', UUID, 30_000), string('bull:mail:stalled-check', '1', 30_000)],
    resource: 'mail',
    ownerInfo: { process: UUID },
  },
  {
    library: 'redisson-semaphore',
    key: '{gpu:1}:timeout',
    commands: [
      ['SET', 'gpu:1', 0],
      [
        'ZADD',
        '{gpu:1}:timeout',
        LATER_MS,
        'sixteen-raw-byte',
        LATER_MS,
        HEX,
        Date.now() - 1,
        'its-lease-is-out',
      ],
      ['ZADD', '{gpu:2}:timeout', Date.now() - 1, HEX],
      ['ZADD', '{retries}:timeout', 3, HEX],
    ],
    resource: 'gpu',
    holders: 2,
    ownerInfo: { endsAtMs: LATER_MS },
  },
  {
    library: 'redisson-semaphore',
    key: '{export}:timeout',
    commands: [['ZADD', '{export}:timeout', 922_337_203_685_477, HEX]],
    resource: 'export',
    expires: false,
  },
  {
    library: 'dramatiq',
    key: 'distributed-mutex-1',
    commands: [string('distributed-mutex-1', '1', 900_000), string('distributed-mutex-2', '0', 900_000)],
    resource: 'dramatiq',
  },
  {
    library: 'kombu',
    key: 'unacked_mutex',
    keyPatterns: ['unacked*'],
    commands: [string('unacked_mutex', HEX, 300_000), ['ZADD', 'unacked_index', 1, UUID]],
    resource: 'kombu',
  },
  {
    library: 'sidekiq-unique-jobs',
    key: `uniquejobs:${HEX}:EXISTS`,
    keyPatterns: ['uniquejobs:*'],
    commands: [
      string(`uniquejobs:${HEX}:EXISTS`, '26bbc9f025e624bd48a1aaad'),
      ['HSET', `uniquejobs:${HEX}:GRABBED`, '26bbc9f025e624bd48a1aaad', '1798118144.408'],
    ],
    resource: 'sidekiq-unique-jobs',
    expires: false,
    ownerInfo: { job: '26bbc9f025e624bd48a1aaad' },
  },
  {
    library: 'sentry',
    key: 'l:jobs',
    commands: [string('l:jobs', HEX, 60_000)],
    resource: 'jobs',
    ownerInfo: { process: HEX },
  },
];

/** Libraries under names that the application has changed. */
export const RENAMED_CASES: readonly LibraryCase[] = [
  {
    library: 'bull',
    key: 'shop:prod:mail:repeat:0a1b:1798:lock',
    keyPatterns: ['shop:prod:*:lock'],
    commands: [string('shop:prod:mail:repeat:0a1b:1798:lock', UUID, 30_000)],
    resource: 'mail',
    ownerInfo: { process: UUID },
  },
  {
    library: 'bullmq',
    key: '{BULLMQ}:mail:1:lock',
    keyPatterns: ['{BULLMQ}:*'],
    commands: [string('{BULLMQ}:mail:1:lock', `${UUID}:1`, 30_000), ['HSET', '{BULLMQ}:mail:1', 'ats', 1]],
    resource: 'mail',
    ownerInfo: { process: UUID },
  },
  {
    library: 'dramatiq',
    key: 'mutex-import-1',
    keyPatterns: ['mutex-import-*'],
    commands: [string('mutex-import-1', '2', 900_000), string('mutex-import-2', '0', 900_000)],
    resource: 'mutex-import',
    holders: 2,
  },
  {
    library: 'rq-scheduler',
    key: 'shop:rq:scheduler-lock:mail',
    keyPatterns: ['shop:rq:*'],
    commands: [
      string('shop:rq:scheduler-lock:mail', HEX, 61_000),
      string('shop:rq:clean_registries:mail', '1', 899_000),
      ['ZADD', 'shop:rq:finished:mail', 1_798_118_144, UUID],
    ],
    resource: 'mail',
    ownerInfo: { process: HEX },
  },
];
