import type { Layout } from '../layout.js';
import { either, HEX_32, membersLike, setLike, UUID, valueLike } from '../read-holders.js';

const DISTRIBUTED_LOCK = new RegExp(`^(?<host>.+)_(?<process>\\d+)_${HEX_32}$`, 's');
/** Keys of one lock with a KeyMajority of 8; the default is 2. */
const MAX_RUEIDIS_KEYS = 15;

/** Go, .NET, PHP, and language-independent libraries. */
export const OTHERS: readonly Layout[] = [
  {
    id: 'redsync',
    title: 'redsync',
    language: 'Go',
    keys: [],
    read: valueLike(/^[A-Za-z0-9+/]{22}==$/),
    expiry: '8 s, extended by hand',
  },
  {
    id: 'bsm-redislock',
    title: 'bsm/redislock',
    language: 'Go',
    keys: [],
    read: valueLike(/^[\w-]{22}(?<name>.*)$/s),
    shows: ['name'],
    expiry: 'given by the caller, refreshed by hand',
    note: 'The holder has a name when the application gives metadata.',
  },
  {
    id: 'rueidislock',
    title: 'rueidislock',
    language: 'Go',
    keys: ['rueidislock:*'],
    name: /^rueidislock:\d+:(?<resource>[^:]+):/s,
    read: valueLike(/^/),
    mainKeyOf: (key) => key.replace(/^rueidislock:\d+:/, 'rueidislock:0:'),
    allKeysOf: (key) => Array.from({ length: MAX_RUEIDIS_KEYS }, (_, at) => key.replace(/\d+/, String(at))),
    expiry: '5 s, renewed every 2.5 s',
    note: 'A lock is several keys with a number each. They count as one lock.',
  },
  {
    id: 'dapr',
    title: 'Dapr',
    language: 'any language',
    keys: ['lock||*'],
    name: /^lock\|\|(?<resource>.+?)\|\|/s,
    read: valueLike(/^(?<name>.+)$/s),
    isTokenReused: true,
    shows: ['name'],
    expiry: 'given by the caller, never renewed',
    note: 'The resource is the id of the application.',
  },
  {
    id: 'redlock-net',
    title: 'RedLock.net',
    language: '.NET',
    keys: ['redlock:*'],
    name: /^redlock:(?<resource>[^:]+):/s,
    read: valueLike(new RegExp(`^${UUID}$`)),
    expiry: 'given by the caller, renewed at half of it',
  },
  {
    id: 'distributedlock',
    title: 'DistributedLock.Redis',
    language: '.NET',
    keys: [],
    read: either(
      valueLike(DISTRIBUTED_LOCK),
      setLike(DISTRIBUTED_LOCK),
      membersLike(DISTRIBUTED_LOCK, 'endsAtMs'),
    ),
    isDistinct: true,
    helpers: [{ name: /\.writer$/s, value: /_WRITERWAITING$/ }],
    shows: ['host', 'process'],
    expiry: '30 s, renewed every 9 s',
  },
  {
    id: 'laravel',
    title: 'Laravel',
    language: 'PHP',
    keys: ['*laravel_unique_job:*', '*laravel-queue-overlap:*', '*framework/schedule-*'],
    name: /(?:laravel_unique_job|laravel-queue-overlap):(?<resource>[A-Za-z_][\w\\]*)/,
    read: valueLike(/^[A-Za-z0-9]{16}$/),
    expiry: 'given by the caller; none when it is 0',
    note: 'Locks of `Cache::lock` have the names of cache entries, so select them with `--key-pattern`.',
  },
  {
    id: 'symfony',
    title: 'Symfony Lock',
    language: 'PHP',
    keys: [],
    read: membersLike(/^[A-Za-z0-9+/]{43}=$/, 'endsAtMs'),
    isDistinct: true,
    helpers: [{ name: /^symfony_check_support_time$/ }],
    expiry: '300 s, refreshed by hand',
  },
];
