import { expect, it } from 'vitest';
import type { RedisReason } from '../../../../../contract/wire/outcomes.js';
import { lockKeys, prefixPattern } from '../../../../../exporter/libraries/patterns.js';
import type { DataSet } from '../../../../../exporter/redis/data-set.js';
import { StepFailure } from '../../../../../exporter/redis/errors.js';
import type { StepReply } from '../../../../../exporter/redis/queries.js';
import { KeyspaceView } from '../../../../../exporter/sources/keys/keyspace.js';
import { NodeSweeper } from '../../../../../exporter/sources/sweep/node-sweeper.js';
import { FakeClock } from '../../../../support/clocks.js';
import { live, UNWATCHED } from '../../../../support/sampled-keys.js';

const LIMITS = { deadlineMs: 10_000, maxKeys: 1 };

const dataSet = (name: string | null, flushes = 0, keys = 0) => ({ name, flushes, keys });

/** A node whose every step finds one more lock and cuts the sweep, and where each step began. */
function cutNode() {
  const cursors: string[] = [];
  const state = { connections: 1, data: dataSet('one') as Omit<DataSet, 'connection'> | StepFailure };
  const redis = {
    errorReason: () => undefined,
    batch: () => Promise.reject(new Error('a sweep uses its queries')),
    get settings(): never {
      throw new Error('a sweep opens no connection');
    },
    keepOpen: () => () => {},
    explain: (reason: RedisReason) => reason,
    untilReady: async () => {},
    connections: () => state.connections,
    reconnect() {},
  };
  const step = async ({ cursor }: { cursor: string }): Promise<StepReply> => {
    cursors.push(cursor);
    const key = { name: `lock:${cursors.length}`, reading: live() };
    return { cursor: `${cursors.length}`, serverUs: 1, costUs: 1, found: 1, keys: [key] };
  };
  const readDataSet = async () => {
    if (state.data instanceof StepFailure) throw state.data;
    return { ...state.data, connection: state.connections };
  };
  const node = {
    name: 'n',
    redis,
    step,
    readDataSet,
    ...UNWATCHED,
    ask: async () => ({ replies: [], costUs: 0 }),
    query: async () => ({ serverUs: 1, serverId: null, readings: [], costUs: 0 }),
  };
  const view = new KeyspaceView(
    () => 'r',
    () => {},
  );
  const tools = { view, lockKeys: lockKeys([prefixPattern('lock:')]) };
  const sweeper = new NodeSweeper({ ...tools, clock: new FakeClock() });
  const known = () => Array.from(view.values(), ({ name }) => name);
  return {
    sweep: () => sweeper.sweep(node, LIMITS, new AbortController().signal),
    sweeper,
    state,
    cursors,
    known,
  };
}

it.each([
  ['resumes it if the data set and the connection are the same', dataSet('one'), 1, ['0', '1']],
  ['resumes it after a reconnect to the same data set', dataSet('one'), 2, ['0', '1']],
  ['restarts it if the data set was replaced, even on the same connection', dataSet('two'), 1, ['0', '0']],
  [
    'resumes it after a FLUSHDB of another database, which left the key count unchanged',
    dataSet('one', 1, 1),
    1,
    ['0', '1'],
  ],
  ['restarts it after a FLUSHDB that lowered the key count', dataSet('one', 1, 0), 1, ['0', '0']],
  ['resumes it on the same connection if the data set cannot be identified', dataSet(null), 1, ['0', '1']],
  ['restarts it after a reconnect if the data set cannot be identified', dataSet(null), 2, ['0', '0']],
])('after a scan was cut off at the key limit, the next sweep %s', async (_, data, connections, expected) => {
  const { sweep, sweeper, state, cursors, known } = cutNode();
  await sweep();
  Object.assign(state, { data, connections });
  await sweep();
  const goesOn = expected[1] === '1';
  expect(cursors).toEqual(expected);
  expect(sweeper.resumedAfter).toBe(goesOn ? 'max_keys' : undefined);
  expect(known()).toEqual(goesOn ? ['lock:1', 'lock:2'] : ['lock:2']);
});

it('a sweep fails without scanning when the query that identifies the data set times out', async () => {
  const { sweep, state, cursors } = cutNode();
  state.data = new StepFailure('command_timeout');
  expect(await sweep()).toMatchObject({ kind: 'failed', reason: 'command_timeout' });
  expect(cursors).toEqual([]);
});
