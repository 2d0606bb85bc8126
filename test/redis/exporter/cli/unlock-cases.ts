import { REPORTING_MARK } from '../../../../contract/token-mark.js';

/** Keys and messages before and after each library's own unlock, taken from its source. */
export interface UnlockCase {
  readonly library: string;
  readonly title?: string;
  readonly key: string;
  readonly token: string;
  /** Commands, whose words are separated by spaces. */
  readonly before: readonly string[];
  /** Default: no keys. */
  readonly after?: Readonly<Record<string, unknown>>;
  /** Channel and text of each message. Default: none. */
  readonly messages?: readonly string[];
  /** A list on which a blocked waiter gets an element. */
  readonly signal?: string;
  /** Expiry of the key afterwards, in Unix ms. */
  readonly endsAtMs?: number;
}

export const UUID = '285475da-9152-4c83-822a-67ee2f116a79';
export const HEX = UUID.replaceAll('-', '');
export const [ONE, OTHER] = [`${UUID}:52`, `${UUID}:53`];
/** Times far in the future. */
export const [SOON, LATE] = [4_000_000_000_000, 4_100_000_000_000];

const OWN = 'a'.repeat(24);
const [SYMFONY, SYMFONY_OTHER] = [`${'a'.repeat(43)}=`, `${'b'.repeat(43)}=`];
const DOT_NET = `web_7_${HEX}`;
const JOB = 'c'.repeat(24);

function plain(library: string, key: string, token: string): UnlockCase {
  return { library, key, token, before: [`SET ${key} ${token} PXAT ${LATE}`] };
}

function nodeRedisson(key: string, tagged: string): UnlockCase {
  const token = `${UUID}:${UUID}`;
  const messages = [`redisson_lock__channel:${tagged} 0`];
  return { library: 'node-redisson', key, token, before: [`HSET ${key} ${token} 2`], messages };
}

function ownShared(form: string): UnlockCase {
  const [token, other] = [`${OWN}.${form}`, `${'b'.repeat(24)}.${form}`];
  return {
    library: `rle-${form}`,
    key: 'lock:a',
    token,
    before: [`ZADD lock:a ${LATE} ${token} ${SOON} ${other}`, `PEXPIREAT lock:a ${LATE}`],
    after: { 'lock:a': [other] },
    endsAtMs: SOON + 1,
  };
}

/** @param tagged the name as it is in the names of other keys */
function redisson(key: string, tagged: string): UnlockCase[] {
  const lock = { library: 'redisson', key, token: ONE };
  const [queue, timeouts] = [`redisson_lock_queue:${tagged}`, `redisson_lock_timeout:${tagged}`];
  const leaseOf = (reader: string, entry = 1) => `${tagged}:${reader}:rwlock_timeout:${entry}`;
  return [
    {
      ...lock,
      title: 'fenced, entered twice',
      before: [`HSET ${key} ${ONE} 2`, `SET redisson_lock_token:${tagged} 9`],
      after: { [`redisson_lock_token:${tagged}`]: '9' },
      messages: [`redisson_lock__channel:${tagged} 0`],
    },
    {
      ...lock,
      title: 'fair',
      before: [
        `HSET ${key} ${ONE} 1`,
        `RPUSH ${queue} dead a b`,
        `ZADD ${timeouts} 5 dead ${SOON} a ${LATE} b`,
      ],
      after: { [queue]: ['a', 'b'], [timeouts]: ['a', 'b'] },
      messages: [`redisson_lock__channel:${tagged}:a 0`],
    },
    {
      ...lock,
      title: 'a writer that also reads',
      token: `${ONE}:write`,
      before: [`HSET ${key} mode write ${ONE}:write 1 ${ONE} 1`, `SET ${leaseOf(ONE)} 1`],
      messages: [`redisson_rwlock:${tagged} 1`],
    },
    {
      ...lock,
      title: 'the last reader',
      before: [`HSET ${key} mode read ${ONE} 2`, `MSET ${leaseOf(ONE)} 1 ${leaseOf(ONE, 2)} 1`],
      messages: [`redisson_rwlock:${tagged} 0`],
    },
    {
      ...lock,
      title: 'one of two readers',
      before: [
        `HSET ${key} mode read ${ONE} 1 ${OTHER} 1`,
        `PEXPIREAT ${key} ${LATE}`,
        `SET ${leaseOf(ONE)} 1 PXAT ${LATE}`,
        `SET ${leaseOf(OTHER)} 1 PXAT ${SOON}`,
      ],
      after: { [key]: { mode: 'read', [OTHER]: '1' }, [leaseOf(OTHER)]: '1' },
      endsAtMs: SOON,
    },
    {
      library: 'redisson-semaphore',
      key: `${tagged}:timeout`,
      token: HEX,
      before: [`SET ${key} 0`, `ZADD ${tagged}:timeout ${LATE} ${HEX} ${SOON} ${'f'.repeat(32)}`],
      after: { [key]: '1', [`${tagged}:timeout`]: ['f'.repeat(32)] },
      messages: [`redisson_sc:${tagged} 1`],
    },
  ];
}

/** Libraries with keys beside the lock, which get the same namespace. */
function inNamespace(prefix: string): UnlockCase[] {
  const digest = `${prefix}uniquejobs:${HEX}`;
  const acquirer = 'rql:acq:1/2/3/4/abc';
  const rueidis = (at: number) => `${prefix}rueidislock:${at}:shard:1:a`;
  return [
    {
      ...plain('python-redis-lock', `${prefix}lock:block:1`, 'worker-0'),
      signal: `${prefix}lock-signal:block:1`,
    },
    {
      library: 'sidekiq-unique-jobs',
      key: `${digest}:LOCKED`,
      token: JOB,
      before: [
        `HSET ${digest}:LOCKED ${JOB} 1700000000.5`,
        `MSET ${digest} ${JOB} ${digest}:INFO {}`,
        `ZADD ${prefix}uniquejobs:digests 1 ${digest} 2 other`,
      ],
      after: { [`${prefix}uniquejobs:digests`]: ['other'] },
      signal: `${digest}:QUEUED`,
    },
    {
      library: 'redis_queued_locks',
      key: `${prefix}rql:lock:a`,
      token: acquirer,
      before: [
        `HSET ${prefix}rql:lock:a acq_id ${acquirer} hst_id h ts 1700000000.5 ini_ttl 5000`,
        `ZADD ${prefix}rql:lock_queue:a 1 waiter`,
      ],
    },
    {
      library: 'redis-lock-rb',
      key: `${prefix}lock:owner:a`,
      token: 'web:7',
      before: [`MSET ${prefix}lock:owner:a web:7 ${prefix}lock:expire:a ${LATE / 1000}`],
    },
    {
      library: 'rueidislock',
      key: rueidis(0),
      token: 'mine',
      before: [`MSET ${rueidis(0)} mine ${rueidis(1)} other ${rueidis(2)} mine`],
      after: { [rueidis(1)]: 'other' },
    },
  ];
}

export const UNLOCK_CASES: readonly UnlockCase[] = [
  ...redisson('order:1', '{order:1}'),
  ...redisson('shop:{eu}:订单', 'shop:{eu}:订单'),
  nodeRedisson('deploy:1', '{deploy:1}'),
  nodeRedisson('shop:{eu}:1', '{shop:{eu}:1}'),
  nodeRedisson('{eu}:1', '{eu}:1'),
  ...inNamespace(''),
  ...inNamespace('{shop2}:'),
  plain('shedlock', 'job-lock:default:report', 'ADDED:2025-01-01T00:00:00Z@web'),
  {
    ...plain('spring-integration', 'shop:eu:1', UUID),
    messages: ['shop-channel', 'shop:eu-channel', 'shop-channel:shop:eu:1', 'shop:eu-channel:shop:eu:1'].map(
      (channel) => `${channel} shop:eu:1`,
    ),
  },
  plain('lock4j', 'lock4j:pay#1', HEX),
  {
    library: 'lock4j',
    key: 'lock4j:pay#1',
    token: ONE,
    before: [`HSET lock4j:pay#1 ${ONE} 1`],
    messages: ['redisson_lock__channel:{lock4j:pay#1} 0'],
  },
  plain('redis-lock-exporter', 'lock:a', REPORTING_MARK + OWN),
  ...['multi', 'fair', 'write', 'redlock'].map((form) => plain(`rle-${form}`, 'lock:a', `${OWN}.${form}`)),
  ...['read', 'reentrant'].map(ownShared),
  plain('redlock', 'a', HEX),
  plain('redis-semaphore', 'mutex:a', UUID),
  {
    library: 'redis-semaphore',
    key: 'semaphore:a',
    token: `${UUID}-web_1`,
    before: [`ZADD semaphore:a 1 ${UUID}-web_0 1 ${UUID}-web_1 1 ${UUID}`],
    after: { 'semaphore:a': [UUID] },
  },
  plain('bull', 'bull:mail:1:lock', UUID),
  plain('bullmq', 'bull:mail:1:lock', ONE),
  plain('redis-py', ':1:report', HEX),
  plain('celery-redbeat', 'redbeat::lock', HEX),
  plain('celery-once', 'qo_shop.send', HEX),
  plain('celery-singleton', `SINGLETONLOCK_${HEX}`, UUID),
  plain('arq', `arq:in-progress:${HEX}`, '1'),
  plain('kombu', 'unacked_mutex', HEX),
  { ...plain('dramatiq', 'distributed-mutex', '1'), after: { 'distributed-mutex': '0' }, endsAtMs: LATE },
  plain('huey', 'huey.r.shop.shop.lock.backup', '1'),
  {
    library: 'huey',
    key: 'huey.results.shop',
    token: 'shop.lock.backup',
    before: ['HSET huey.results.shop shop.lock.backup 1 mode pickled'],
    after: { 'huey.results.shop': { mode: 'pickled' } },
  },
  plain('rq-scheduler', 'rq:scheduler-lock:default', '4711'),
  plain('sentry', 'l:a', HEX),
  plain('redlock-rb', 'a', UUID),
  plain('gitlab', 'gitlab:exclusive_lease:a', UUID),
  plain('redsync', 'a', `${'a'.repeat(22)}==`),
  plain('bsm-redislock', 'a', `${'a'.repeat(22)}"\\\u0001`),
  plain('dapr', 'lock||shop||a', 'web'),
  plain('redlock-net', 'redlock:a', UUID),
  plain('distributedlock', 'a', DOT_NET),
  ...[`SADD a ${DOT_NET} x${DOT_NET}`, `ZADD a ${LATE} ${DOT_NET} ${LATE} x${DOT_NET}`].map((command) => ({
    library: 'distributedlock',
    key: 'a',
    token: DOT_NET,
    before: [command],
    after: { a: [`x${DOT_NET}`] },
  })),
  plain('laravel', 'laravel_unique_job:Send', 'a'.repeat(16)),
  { library: 'symfony', key: 'a', token: SYMFONY, before: [`ZADD a ${LATE} ${SYMFONY} ${LATE} __write__`] },
  {
    library: 'symfony',
    title: 'one of two readers',
    key: 'a',
    token: SYMFONY,
    before: [`ZADD a ${LATE} ${SYMFONY} ${SOON} ${SYMFONY_OTHER}`, `PEXPIREAT a ${LATE}`],
    after: { a: [SYMFONY_OTHER] },
    endsAtMs: SOON,
  },
];
