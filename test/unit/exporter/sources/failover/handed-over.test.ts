import { describe, expect, it } from 'vitest';
import { ownerDigest } from '../../../../../contract/lock-id.js';
import { UNREAD } from '../../../../../exporter/libraries/lock-reader.js';
import { ALL_KEYS } from '../../../../../exporter/libraries/patterns.js';
import type { ObservedEvent } from '../../../../../exporter/model/events.js';
import type { DataSet } from '../../../../../exporter/redis/data-set.js';
import type { SampledNode } from '../../../../../exporter/redis/deployment.js';
import { KeyspaceView } from '../../../../../exporter/sources/keys/keyspace.js';
import { KeyspacePart } from '../../../../../exporter/sources/keys/known-key.js';
import { NodeWatch } from '../../../../../exporter/sources/watch/node-watch.js';
import { FakeClock } from '../../../../support/clocks.js';
import { loneStream } from '../../../../support/lone-stream.js';
import { SimulatedRedis } from '../watch/simulated-redis.js';

const KEY = 'lock:report';
const LEASE_MS = 30_000;
/** Replication offsets before and after the grant. */
const [BEFORE, AFTER] = [100, 200];

const server = (name: string, replication: DataSet['replication']) =>
  ({ name, replication, isReplica: name.endsWith('slave') }) as DataSet;
const successorAt = (offset: number) => ({ id: 'new', offset: 900, parent: { id: 'old', offset } });

/** A watch whose master has just granted a lock. Only the trace has shown the grant, and no offset was read since. */
async function afterTracedGrant() {
  const clock = new FakeClock();
  const redis = new SimulatedRedis(clock);
  const master = { data: server('a master', { id: 'old', offset: BEFORE }) };
  const info = ({ isReplica, replication }: DataSet) =>
    `role:${isReplica ? 'slave' : 'master'}\r\nmaster_replid:${replication?.id}\r\nrepl_backlog_active:1\r\nmaster_repl_offset:${replication?.offset}\r\n`;
  const node = {
    redis: {
      connections: () => 1,
      errorReason() {},
      reconnect() {},
      keepOpen: () => () => {},
      batch: async () => [Buffer.from(info(master.data))],
    },
    readServerInfo: async () => ({ id: 'a' }),
    readDataSet: async () => master.data,
    info: { read: async () => ({}), readSections: async () => ({}) },
    ask: async () => ({ replies: [] }),
    query: async (names: Buffer[]) => ({
      serverUs: redis.serverUs,
      costUs: 0,
      readings: names.map((name) => (master.data.isReplica ? { state: 'elsewhere' } : redis.read(`${name}`))),
    }),
    listen: ({ onNames }: { onNames(names: string[]): void }) => {
      redis.onChange = (name) => onNames([name]);
      return {
        connect: async () => 'a',
        awaitRedirected: async () => 1,
        isDeposed: async () => false,
        isAlive: async () => true,
        close() {},
      };
    },
  } as unknown as SampledNode;
  const events: ObservedEvent[] = [];
  const view = new KeyspaceView(
    () => 'report',
    (event) => events.push(event),
  );
  const grant = {
    type: 'string',
    owner: ownerDigest('token'),
    facts: UNREAD,
    leftMs: LEASE_MS,
    serverId: 'a',
  } as const;
  let grantUs = 0;
  const watch = new NodeWatch(node, {
    view,
    clock,
    lockKeys: ALL_KEYS,
    prefixes: ['lock:'],
    limit: undefined,
    areNotificationsOn: false,
    readPolicy: {
      waitMs: () => 1000,
      countsShortHold: () => true,
      sidecarsOf: () => undefined,
      take: (name) => (name === KEY ? { writes: 0, open: { ...grant, serverUs: grantUs } } : undefined),
    },
    streamOf: () => loneStream(clock),
    hasKey: () => true,
    onSetAside() {},
    onBlind() {},
    onInterrupted() {},
    onChange() {},
    sweepSoon() {},
    onInternalError: (error) => expect.unreachable(String(error)),
  });
  await clock.advance(1200);
  // The first holds of a resource are read at once.
  for (let n = 0; n < 25; n += 1) redis.take(`lock:${n}`, 'other', LEASE_MS);
  await clock.advance(250);
  grantUs = redis.serverUs;
  redis.take(KEY, 'token', LEASE_MS);
  master.data = server('a master', { id: 'old', offset: AFTER });

  /** The end of the hold, when a new master that had followed up to this offset lacks the key. */
  const endOnSuccessor = (offset: number) => {
    watch.close();
    const [monoMs, serverUs] = [clock.monoMs(), redis.serverUs];
    const origin = { kind: 'promoted', uptimeMs: 60_000 } as const;
    view.resume({ data: server('b master', successorAt(offset)), origin, monoMs }, () => true);
    const time = { monoMs, serverUs, notBeforeUs: serverUs, heardUs: serverUs, writes: 0, span: undefined };
    view.follow(new KeyspacePart(), KEY, { state: 'gone' }, time);
    return events.findLast(({ key }) => key === KEY)?.kind;
  };
  return { clock, master, watch, endOnSuccessor };
}

describe('a lock whose grant only MONITOR has seen, and that is missing on the new master after a failover', () => {
  it.each([
    ['has replicated the grant', 'release', server('a master', { id: 'old', offset: AFTER }), AFTER],
    ['has not replicated the grant', 'dropped', server('a master', { id: 'old', offset: AFTER }), AFTER - 1],
    [
      'steps down with the new master fully caught up',
      'release',
      server('a slave', { id: 'old', offset: AFTER }),
      AFTER,
    ],
    ['already replicates from the new master', 'release', server('a slave', successorAt(AFTER)), AFTER],
    [
      'shows a grant that it replicated from the new master',
      'release',
      server('a slave', successorAt(BEFORE)),
      BEFORE,
    ],
    [
      'steps down with writes that the new master lacks',
      'dropped',
      server('a slave', { id: 'old', offset: AFTER }),
      BEFORE,
    ],
    ['has needed a full sync', 'dropped', server('a slave', { id: 'new', offset: BEFORE }), BEFORE],
    ['has lost its address to a replica', 'dropped', server('c slave', successorAt(BEFORE)), BEFORE],
  ])('if the old master %s, the hold ends with a "%s" event', async (_, end, data, inherited) => {
    const { clock, master, watch, endOnSuccessor } = await afterTracedGrant();
    master.data = data;
    watch.readPostponed();
    await clock.advance(20);
    expect(endOnSuccessor(inherited)).toBe(end);
  });

  it('is reported as dropped if the old master dies before it is read again', async () => {
    const { endOnSuccessor } = await afterTracedGrant();
    expect(endOnSuccessor(AFTER - 1)).toBe('dropped');
  });
});
