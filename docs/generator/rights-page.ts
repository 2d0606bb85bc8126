import { DEFAULT_KEY_PREFIX } from '../../contract/resource.js';
import { prefixPattern } from '../../exporter/libraries/patterns.js';
import { aclLine, COMMANDS, DISCOVER_RIGHTS, type Purpose } from '../../exporter/redis/rights.js';
import { channelsOf, evictionChannelOf } from '../../exporter/redis/subscription.js';
import { code, page, table } from './markdown.js';

const MEANINGS: Readonly<Record<Purpose, string>> = {
  keys: 'reads the lock keys. Always needed',
  owners: 'shows who holds a lock that is no string, such as Redisson’s',
  sizes:
    'measures a hash or set before it is read, and skips one that is too large. Without it the exporter logs a warning and reads them unmeasured, so a huge field can block Redis',
  info: 'lets findings distinguish one run of the server from another, and a sweep notice FLUSHALL. It also shows whether Redis refuses writes',
  name: 'shows the connection in `CLIENT LIST` under a name that begins with `redis-lock-exporter`, by which exporters notice each other',
  database: 'selects the database. Has no use in a cluster',
  scan: 'finds the lock keys. Not needed with `--sample-mode held`',
  notes:
    'reads the [loss notes](layouts.md#loss-notes) of lock clients, with the key `~redis-lock-fence:losses`. Without them everything else works, the log names both, and the exporter tries again every 15 minutes. Not needed with `--sample-mode held`',
  script:
    'reads many keys at once. If the server refuses scripts (also ElastiCache Serverless, Dragonfly and some cluster proxies), the exporter continues with plain commands and logs the answer',
  watch:
    'lets Redis name the locks that change, with the channel `&__redis__:invalidate`. Without it the exporter only sweeps, and says so in `redis_lock_watching`',
  connections:
    'lists the connections for `--watch-connections`: their addresses, names and last commands, but no values. With `--trace` and `--reveal-keys` it also names late holders. While the reports of a lock client do not arrive, it shows once a minute whether sidecars use this Redis; if it is refused, the exporter does not ask again',
  trace:
    'reads all commands for a trace, and measures the trace’s own output buffer. Without the two `client` permissions, the trace stops when the buffer of any client is large',
  traceLease:
    'lets Redis end the stream by itself when the exporter freezes. Without `+wait`, or on Redis 6.2 without `+reset`, the trace needs [a limit on the server](limits.md#a-server-that-does-not-end-the-stream). Without `+client|reply`, a stream with a login breaks now and then',
  traceLimit: 'reads that limit. Needed only for a server that does not end the stream by itself',
  cluster: 'finds the nodes of a cluster. Always needed there',
  replica: 'reads from the replicas of a cluster (`--sample-from replica`)',
};

/** ACL rules that the lock client needs on one server. */
export const CLIENT_RIGHTS =
  '~lock:* ~redis-lock-fence:* -@all +evalsha +eval +set +get +del +pexpire +pttl +time +xadd +xrevrange +select +client|setname +hello +auth';
/** Further permissions for the script in `lua/forms/`. */
export const FORM_RIGHTS =
  '+type +pexpireat +zadd +zcard +zrange +zrangebyscore +zrank +zrem +zremrangebyscore +zscore';

/** The groups of commands that each kind of Redis user needs. */
const USERS: readonly (readonly [title: string, ...Purpose[]])[] = [
  ['Watch and sweep, the default', 'database', 'scan', 'script', 'watch'],
  ['Sweep only (`--sample-mode sweep`)', 'database', 'scan', 'script'],
  ['Sweep by plain commands, where scripts are not allowed', 'database', 'scan'],
  ['Held keys only (`--sample-mode held`)', 'database', 'script'],
  ['Cluster, on every node: sweep', 'cluster', 'scan', 'script'],
  ['Cluster: held keys only', 'cluster', 'script'],
  ['Cluster: sweep the replicas', 'cluster', 'scan', 'script', 'replica'],
  [
    'Watch with `--watch-connections`, as `discover` sets it',
    'database',
    'scan',
    'script',
    'watch',
    'connections',
  ],
  [
    'Cluster, on every node: watch, with `--watch-connections`',
    'cluster',
    'scan',
    'script',
    'watch',
    'connections',
  ],
  ['Watch and trace', 'database', 'scan', 'script', 'watch', 'trace', 'traceLease'],
];

/** `docs/reference/redis-rights.md`: the least permissions of the exporter's user in Redis. */
export function rightsPage(): string {
  const purposes = Object.keys(COMMANDS) as Purpose[];
  return page(
    'Permissions in Redis',
    `The least that the users of exporter and lock client need. The exporter only reads. Give it one key pattern (${code('~lock:*')}) for each ${code('--key-prefix')} and ${code('--key-pattern')}. The tests run each line on real servers.`,
    ...USERS.flatMap(([title, ...needed]) => [`## ${title}`, aclBlock(needed)]),
    '## Finding locks',
    `For ${code('--discover')}, an address alone and the command ${code('discover')}, add ${code(DISCOVER_RIGHTS)} to one of the lines above. The user can then read every key. The exporter reads the values of small keys only.`,
    `From Redis 7.2 on, and on Valkey, add ${code('+client|no-touch')} too, so that [the search does not change what Redis evicts](running.md#discovery). Older servers refuse that rule. Without it, the search reads only a few values of each shape, and leaves one entry in ${code('ACL LOG')} for each server.`,
    '## Trace',
    `**MONITOR shows every command with all its values, whatever the key patterns of the user.** For ${code('--trace')}, add ${code(`${COMMANDS.trace} ${COMMANDS.traceLease}`)} to one of the lines above. A trace never starts without ${code('+info')} and ${code('+time')}.`,
    '## Evictions',
    `To [tell evictions from releases](paging.md#locks-that-redis-drops), add ${code(`+config|get +psubscribe &${channelsOf(0, [DEFAULT_KEY_PREFIX])} &${evictionChannelOf(0)}`)} to a line that watches. The exporter uses the first pattern if ${code('notify-keyspace-events')} has ${code('K')}, and otherwise the second.`,
    `Redis compares these patterns literally, so a wider one does not work. Repeat them for each database and each watched prefix. With ${code('--discover')} the prefixes are not known in advance, so add ${code('+config|get +psubscribe allchannels')} instead. The log names the patterns of a refused subscription once.`,
    '## What each command is for',
    table(
      ['commands', 'what they do'],
      purposes.map((purpose) => [code(COMMANDS[purpose]), MEANINGS[purpose]]),
    ),
    `Two sets of permissions are optional. ${code('+llen +zcard +pubsub|numsub')} and the keys of the queues show the number of [waiters](paging.md#waiters); a cluster of Redis 7 or later also needs ${code('+pubsub|shardnumsub')}. Where the server refuses tracking but publishes [keyspace notifications](limits.md#watching), the permissions for [evictions](#evictions) let the exporter use these.`,
    `With ${code('--reveal-keys')}, ${code('+hget ~bull:*')} shows the names of BullMQ’s workers. It also allows reading the data of jobs. Without it the exporter asks once, and then shows only process ids.`,
    `For huey’s locks with a ${code('ttl')}, add ${code('+hpttl')}, which reads the expiry of a hash field. It is not in the lines above because servers before Redis 7.4 and Valkey 9 reject the rule.`,
    '## Lock client',
    `\`\`\`text\n${CLIENT_RIGHTS}\n\`\`\``,
    `In a cluster also ${code('+cluster|slots')}. ${code('+info')} lets events name the server, and is required through Sentinel. \`+client|getname\` lets a lock client name a connection that is already open.`,
    '`+xadd +xrevrange` are for [loss notes](layouts.md#loss-notes). Their key never has a `keyPrefix`, so a client with one also needs `~redis-lock-fence:losses`. Without these rights locks work as usual, and the first loss gives the warning `loss_note_refused`.',
    `Reentrant, fair and read/write locks and Redlock also need ${code(FORM_RIGHTS)}.`,
  );
}

function aclBlock(needed: readonly Purpose[]): string {
  return `\`\`\`acl\n${aclLine(needed, [prefixPattern(DEFAULT_KEY_PREFIX)])}\n\`\`\``;
}
