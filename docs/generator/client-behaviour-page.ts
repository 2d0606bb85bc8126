import { page } from './markdown.js';

const UNKNOWN_OUTCOMES = `## Lost answers and errors

| case | what the client does |
| --- | --- |
| no answer to a waiting \`acquire\` | asks again with the same token. If the first command was granted, the lease counts from that command |
| no answer to the last attempt, or to \`release\` | returns \`unknown\`, and starts a clean-up |
| no answer to \`renew\` | keeps the old end of the lease, until a later end is confirmed |
| Redis answers with an error | returns \`error\`: nothing was done. \`reason\` has the kind of error, and \`redisCode\` the first word of the answer |
| \`MISCONF\` (reason \`other\`), \`OOM\`, \`NOREPLICAS\`, \`READONLY\` | a waiting \`acquire\` keeps asking until \`waitMs\` is over |
| a refused release | repeats it until the lease is over, so the lock is free about a second after the repair |

A clean-up compares the token and deletes the key, at once and again until Redis has answered or the lease is over. A late answer, an abort and a close also start one.`;

const WAITERS = `## Order of waiters

Within one client, a release wakes the longest waiter at once. The client hands a lock on like this for [a limited time](limits.md#client), and then leaves it free for other processes. The process with the most waiters is the most likely to get it.`;

const BATCHING = `## Batching

Up to 16 locks that are taken or released in the same turn of the event loop share a command, each with its own answer. So:

- \`SLOWLOG\` and \`MONITOR\` show several locks in one line.
- Other clients wait about 50 µs behind the command.
- A Redis at \`maxmemory\` still grants locks that follow a release in the same command.

\`jointCommands: false\` turns batching off. A Cluster has none, so many callers cost more there.`;

const MINIMUM_HOLD = `## After a release with holdAtLeastMs

\`release()\` and \`close()\` do not wait: Redis removes the key later, and until then others are refused as \`contended\`. Events and metrics show the release when the work ends, but the key still counts in \`redis_lock_keys\`. An exporter that starts after the release takes the key for a lock that no client reports, and its end for an expiry.`;

const SUSPENDED = `## A suspended machine

While a laptop or a virtual machine sleeps, timers stand still, but the lease runs out in Redis. The client notices that the wall clock has run ahead. It treats a lease that may be over as invalid, and asks Redis at once, then every 500 ms until it answers. If the lock is gone, \`signal\` aborts and the loss is reported.

A wall clock that is set forward by 50 ms or more looks the same, but loses no lock: Redis confirms the lease, and it is valid again.`;

const CONNECTIONS = `## Connections and failovers

- \`createLockConnection\` reconnects after 20 ms, then in doubling pauses up to [a limit](limits.md#client). It replaces a silent connection after three command time-outs.
- With \`sentinels\`, it follows the master and leaves a demoted one at its first \`READONLY\`.
- With \`cluster\` and \`tls\`, it keeps the names of the nodes, so that their certificates match. The fence key is in the slot of its lock.
- After a failover has lost a grant, the overlap is counted at the old holder's next renewal or check. If that holder only releases, the exporter also needs the new holder's report.`;

const FENCES = `## Fences in Redis

A fence is the server's clock in µs, or the last fence plus 1 if that is larger. So it also rises after a failover, unless the new master's clock is behind.

Redis keeps \`redis-lock-fence:{<key>}\`, about 200 bytes, for \`fenceTtlMs\` after the last grant. Do not lower that time below the longest pause that you want to catch. With \`fence: false\`, a lock takes 90 to 140 bytes, and only while held.`;

const NAMES = `## Stores and resources

The exporter refuses the events of an unknown \`store\`. Without that option, locks in database 1 go to its store for that database, such as \`db1\`.

A key has the resource that the exporter gives it for any library: \`invoice\` for \`invoice:7\`, and \`app:stock\` for \`lock:stock:1\` under the \`keyPrefix\` \`app:\`. If the exporter has no name for a key, its resource is the word after \`lock:\`, or else \`default\`.

The exporter keeps the names that you set by \`resource\`, \`resourceRules\` or \`keyPrefixes\`, and any name that has a policy or a team. Give it a matching \`--resource-rule\`, because it names what it reads in Redis by the key alone. Errors, spans and the diagnostics channel always have the client's own names and lock ids.`;

const SPANS = `## Spans and events

The attributes of \`redis_lock.wait\` and \`redis_lock.hold\` are \`redis_lock.resource\`, \`.form\`, \`.outcome\`, \`.attempts\`, \`.lease_ms\` and \`.fence\`. Renewals and a loss are events of the hold. A failed wait, a loss and an error of the work in \`withLock\` set the status to error, and \`error.type\` to the reason, \`lock_lost\` or the error's class. Outside \`withLock\`, a loss also ends the span.

While somebody subscribes, \`node:diagnostics_channel\` (\`DIAGNOSTICS_CHANNEL\`) publishes [the client's events](events.md#events-of-one-lock), without the key.

\`lockId(store, key)\` gives the id that names a lock in events, errors, logs and the web UI. Pass the key as Redis stores it, with \`keyPrefix\`. For the web UI, pass the exporter's name of the store, such as \`db1\`. \`redis-lock-exporter/contract\` also exports it, and needs no ioredis.`;

const SHARDS = `## Shards

- The lock id [selects the shard](events.md#shards), whatever the lock type. Each key of a multi lock has its own shard.
- Each shard has its own connection and queue, and all get the same \`token\`. While one is down, a warning names its address. \`close()\` waits for all at the same time.
- While a client holds any lock, it sends heartbeats to every shard.
- An empty list, an empty entry and a repeated address are refused.`;

const COPIES = `## Several copies of the package

\`import\` loads ES modules, and \`require()\` a CommonJS build of the same code. TypeScript finds one set of types for both, with any \`moduleResolution\`. In a process with several copies, \`instanceof\` recognises the errors of every copy, and leases, connections and emitters of one copy work with the others. Only \`instanceof Lease\` and \`instanceof LockClient\` know just their own.`;

/** `docs/reference/client-behaviour.md`: rare cases and details that the guide leaves out. */
export function clientBehaviourPage(): string {
  return page(
    'The lock client in special cases',
    'Details for look-up. Begin with [the lock client](../client.md).',
    UNKNOWN_OUTCOMES,
    WAITERS,
    BATCHING,
    MINIMUM_HOLD,
    SUSPENDED,
    CONNECTIONS,
    FENCES,
    NAMES,
    SPANS,
    SHARDS,
    COPIES,
  );
}
