import { expect, it } from 'vitest';
import { isGuess } from '../../../../exporter/libraries/advice.js';
import { LIBRARIES } from '../../../../exporter/libraries/all.js';
import { LibraryNames } from '../../../../exporter/libraries/names.js';
import { LockRecognizer } from '../../../../exporter/libraries/recognizer.js';
import { createLockClassifier } from '../../../../exporter/libraries/selection.js';

const HEX = '932e09f0584592c4ff1a17ae6f13df33';
const UUID = '285475da-9152-4c83-822a-67ee2f116a79';
const NAMESPACES = ['', 'shop:', 'shop:prod:', '{shop}', '{shop}:', 'shop_', ':1:', 'shop:1:'];

function recognise(name: string, value: string, selected: readonly string[] = []) {
  return new LockRecognizer(selected).recognise(name, { type: 'string', reply: Buffer.from(value) });
}

function resourceOf(key: string, library: string, pattern: string): string {
  const settings = { keyPrefixes: ['lock:'], resourceRules: [], resources: [] };
  return createLockClassifier({ ...settings, keyPatterns: [pattern], locksOf: [library] })(Buffer.from(key));
}

it.each([
  ['bullmq', 'bull:mail:1:lock', `${UUID}:1`],
  ['bull', 'bull:mail:1:lock', UUID],
  ['rq-scheduler', 'rq:scheduler-lock:default', '4711'],
  ['rq-scheduler', 'rq:scheduler-lock:default', HEX],
  ['rq-scheduler', 'rq:scheduler-lock:default', 'scheduler-a'],
  ['laravel', `framework/schedule-${HEX}`, 'b:1;'],
  ['kombu', 'unacked_mutex', HEX],
  ['dramatiq', 'distributed-mutex-1', '1'],
  ['celery-once', 'qo_tasks.sync_id-1', HEX],
  ['celery-redbeat', 'redbeat::lock', HEX],
  ['redis-semaphore', 'mutex:stock', UUID],
  ['gitlab', 'gitlab:exclusive_lease:gc:1', UUID],
  ['dapr', 'lock||shop||stock', 'worker-7'],
])('a %s lock is recognised under any key namespace: %s = %s', (library, name, value) => {
  const libraries = NAMESPACES.map((namespace) => recognise(namespace + name, value)?.library?.id);
  expect(libraries).toEqual(NAMESPACES.map(() => library));
});

it.each([
  ['rq:finished:default'],
  ['rq:clean_groups'],
  ['bull:mail:id'],
  ['redbeat::schedule'],
  ['celery-task-meta-1'],
  [`uniquejobs:${HEX}:INFO`],
])('the library key %s is not recognised as a lock under any key namespace', (name) => {
  expect(NAMESPACES.filter((namespace) => recognise(namespace + name, '1'))).toEqual([]);
});

it.each([
  ['lock:rq:job:7', HEX],
  ['rq:job:7:lock', HEX],
  ['mutex:bull:mail:7', HEX],
  ['shop:order:17:lock', UUID],
  ['shop:l:17', HEX],
  ['faqo_17', HEX],
  ['shop:mutex:17', '1'],
])(
  'the key %s, which only resembles a library’s key, is recognised as a lock of no known library',
  (name, value) => {
    expect(recognise(name, value)).toMatchObject({ library: undefined, holders: [{ token: value }] });
  },
);

it.each([
  [['laravel'], 'cache:podcast:1', 'x7Kq0mPzYt3LwB9c', 'laravel'],
  [['celery-once', 'redis-py'], 'report:1', HEX, 'redis-py'],
  [['celery-once', 'kombu'], 'report:1', HEX, undefined],
  [['bull', 'spring-integration'], 'shop:mail:1:lock', UUID, 'bull'],
  [['bull', 'spring-integration'], 'shop:order-1', UUID, 'spring-integration'],
  [['dapr'], 'report:1', 'worker-7', 'dapr'],
  [['dapr'], 'lock:report', 'worker-7', undefined],
  [['dapr', 'redsync'], 'report:1', 'worker-7', undefined],
])(
  'a lock is attributed to the selected library that fits it best, or else to none (selected %j, lock %s = %s)',
  (selected, name, value, library) => {
    expect(recognise(name, value, selected)).toMatchObject({ library: library && { id: library } });
  },
);

it.each([
  ['kombu', 'unacked_mutex'],
  ['celery-redbeat', 'redbeat::lock'],
])(
  'discovering the one internal lock of %s does not attribute the application’s locks to that library',
  (id, ownKey) => {
    const key = { type: 'string', reply: Buffer.from(HEX) };
    const libraryOf = (name: string) => new LockRecognizer([], [id]).recognise(name, key)?.library?.id;
    expect([ownKey, `shop:${ownKey}`, 'lock:report:1'].map(libraryOf)).toEqual([id, id, undefined]);
    expect(recognise('renamed', HEX, [id])?.library?.id).toBe(id);
  },
);

it.each([
  ['redlock-net', 'redlock:invoice:1', UUID, 'redlock-net'],
  ['redlock-net', 'OrderService:checkout:1', UUID, undefined],
  ['redis-semaphore', 'order:1', UUID, undefined],
  ['bull', 'shop:order:17:lock', UUID, undefined],
  ['bullmq', 'shop:mail:17:lock', `${UUID}:1`, 'bullmq'],
  ['dapr', 'report:1', 'worker-7', undefined],
  ['laravel', 'shop_database_shop_cache_:podcast:1', 'x7Kq0mPzYt3LwB9c', 'laravel'],
  ['laravel', 'order:1', 'x7Kq0mPzYt3LwB9c', undefined],
])(
  'with %s discovered but not selected, a lock is attributed to it only if distinctive of it (%s = %s)',
  (found, name, value, library) => {
    const lock = new LockRecognizer([], [found]).recognise(name, {
      type: 'string',
      reply: Buffer.from(value),
    });
    expect(lock).toMatchObject({ library: library && { id: library } });
  },
);

it('attributing a lock to RedLock.net counts as a guess unless the user selected that library', () => {
  expect([isGuess('redlock-net', []), isGuess('redlock-net', ['redlock-net'])]).toEqual([true, false]);
});

it('the numbered keys of a rueidislock under a key namespace map to one main key', () => {
  expect(new LockRecognizer().mainKeyOf('shop:1:rueidislock:2:stock')).toBe('shop:1:rueidislock:0:stock');
});

it.each([
  ['{bull}:mail:1:lock', 'bullmq', '{bull}:*:lock', 'mail'],
  ['user:17:cart:lock', 'bullmq', 'user:*:lock', 'user'],
  ['shop:job-lock:default:nightly', 'shedlock', 'shop:job-lock:*', 'nightly'],
  ['{job-lock}:default:büro', 'shedlock', '{job-lock}:*', 'büro'],
])(
  'the resource name of %s is the key part that %s uses as a name, unless that part is an id',
  (key, library, pattern, resource) => {
    expect(resourceOf(key, library, pattern)).toBe(resource);
  },
);

it.each([
  ['bull:mail:1:lock', undefined],
  ['shop:bull:mail:1:lock', ['shop:bull:', ':lock']],
  ['{bull}:mail:1:lock', ['{bull}:', ':lock']],
])(
  'a BullMQ lock gives an extra key pattern, which includes its namespace, only if its key has a namespace (%s)',
  (name, pattern) => {
    const [names] = LIBRARIES.filter(({ id }) => id === 'bullmq').map((library) => new LibraryNames(library));
    expect(names?.patternOf(name)).toEqual(pattern);
  },
);

it.each([
  ['main-workflows-0'],
  ['main-7d9f8b6c5-x2kqp'],
  ['4711@web-7.example.com'],
  ['celery@web-7.example.com'],
  ['shop/notificationservice-0'],
  ['Reports::NightlyJob'],
  ['OrderImportWorker'],
  ['10.0.0.7:4711'],
  ['4711'],
  ['订单服务'],
])('the lock value %s is shown as the holder’s name', (value) => {
  expect(recognise('leader', value)?.holders[0]?.name).toBe(Buffer.from(value).toString('latin1'));
});

it.each([
  [UUID],
  [HEX],
  [`"${UUID}"`],
  [`${UUID}:52`],
  ['qVZb0Fk1WJm4CJq0hF5L3w=='],
  ['Zk3-abc_Qw9x0LmN7pR2tYv8'],
  ['1'],
  ['true'],
  ['b:1;'],
  ['1798118144408'],
  ['a\u001b[2Jword'],
  ['word '.repeat(50)],
])('the lock value %j is treated as an opaque token, not as a holder’s name', (value) => {
  expect(recognise('leader', value)?.holders).toEqual([{ token: value }]);
});
