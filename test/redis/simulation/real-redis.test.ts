// The model is only worth as much as it agrees with Redis. These tests send the same commands to both.
import { once } from 'node:events';
import type { Redis } from 'ioredis';
import { Mutex } from 'redis-semaphore';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { commandsAtSeam, countIn, stepOf } from '../../../exporter/inference/trace/monitor-timeout.js';
import { parseClientList } from '../../../exporter/redis/client-list.js';
import { Info } from '../../../exporter/redis/info.js';
import { Application } from '../../simulation/apps/application.js';
import { COUNT } from '../../simulation/apps/look-alikes.js';
import { COUNT_ATTEMPT } from '../../simulation/apps/ordinary-data.js';
import { RECIPE_SCRIPTS } from '../../simulation/apps/recipes.js';
import { SAVE } from '../../simulation/apps/string-recipes.js';
import type { Held, Worker } from '../../simulation/apps/worker.js';
import { Chance } from '../../simulation/chance.js';
import { VirtualClock } from '../../simulation/clock.js';
import type { Client } from '../../simulation/redis/client.js';
import { INFO_SECTIONS } from '../../simulation/redis/info.js';
import { decodeReply, type Words } from '../../simulation/redis/protocol.js';
import { SAMPLING_SCRIPTS } from '../../simulation/redis/sampling-scripts.js';
import { ModelRedis } from '../../simulation/redis/server.js';
import { type EntryOf, LISTS } from '../../simulation/scenario.js';
import { LiveMonitor } from '../../support/live-monitor.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';

let real: RedisServer;
beforeEach(async () => {
  real = await startRedis();
});
afterEach(() => real.stop());

/** A model that keeps each request with its reply, and what MONITOR shows. */
class RecordedRedis extends ModelRedis {
  readonly requests: { client: Client; words: Words; reply: unknown }[] = [];
  readonly lines: string[] = [];

  constructor(clock = new VirtualClock()) {
    super(clock, RECIPE_SCRIPTS);
    super.execute(this.connect('monitor', { monitor: (line) => this.lines.push(line.trim()) }), ['MONITOR']);
  }

  override execute(client: Client, words: Words) {
    const reply = super.execute(client, words);
    this.requests.push({ client, words, reply: decodeReply(reply, String) });
    return reply;
  }
}

async function connect(): Promise<Redis> {
  const client = real.client({ protocol: 2, enableReadyCheck: false, disableClientInfo: true });
  await once(client, 'ready');
  return client;
}

/** Times and remaining leases differ. INFO has a test of its own. */
function comparable([name]: Words, reply: unknown): string {
  if (reply instanceof Error) return `error ${reply.message}`;
  return name === 'INFO' ? typeof reply : JSON.stringify(reply).replace(/\d{4,}/g, 'N');
}

/** ioredis fails at the reply to SUBSCRIBE in capitals. */
function lowerSubscribe(text: string): string {
  return text.replace(/\b(UN)?SUBSCRIBE\b/, (name) => name.toLowerCase());
}

/**
 * A line of MONITOR without its times, and with the address that its client has in the model. A fence key's TTL is
 * rounded to seconds, because it is computed from two calls of PTTL, and Redis's clock runs on between them.
 */
function comparableLine(line: string, addresses = new Map<string, string>()): string {
  return lowerSubscribe(line)
    .replace(/^\+\d+\.\d{6} \[0 (\S+)\]/, (_, source: string) => addresses.get(source) ?? source)
    .replace(/\b\d{16}\b/g, 'TIME')
    .replace(/(?<=^lua "\w+" "redis-lock-fence:.*")\d+(?="$)/, (ms) => `${Math.round(Number(ms) / 1000)} s`);
}

/** Sends the model's requests to the real server, each on a connection that stands for its own, and compares. */
async function expectSameOnRedis(model: RecordedRedis): Promise<void> {
  const clients = new Map<Client, Redis>();
  for (const { client } of model.requests) if (!clients.has(client)) clients.set(client, await connect());
  const addresses = new Map(
    [...clients].map(([own, { stream }]) => [`127.0.0.1:${stream.localPort}`, own.address]),
  );
  const bystander = await connect();
  const monitor = await LiveMonitor.open(real);
  const replies: string[] = [];
  for (const { client, words } of model.requests) {
    const [name = '', key = '', ...rest] = words;
    const reply = await clients
      .get(client)
      ?.call(lowerSubscribe(name), ...words.slice(1))
      .catch((error: Error) => error);
    replies.push(`${words.join(' ')}: ${comparable(words, reply)}`);
    if (name === 'PEXPIRE' && rest[0] === '1')
      await waitFor(async () => (await bystander.exists(key)) === 0, { what: 'the expiry' });
  }
  const lines = (await monitor.close(bystander)).filter(
    (line) => !line.includes(`:${bystander.stream.localPort}]`),
  );
  expect(replies).toEqual(
    model.requests.map(({ words, reply }) => `${words.join(' ')}: ${comparable(words, reply)}`),
  );
  expect(lines.map((line) => comparableLine(line, addresses))).toEqual(
    model.lines.map((line) => comparableLine(line)),
  );
}

/** Lets two workers use a recipe on the model. Their lease is so long that only `expire` ends it. */
async function record(
  recipe: EntryOf<'recipe'>,
  story: (first: Worker, second: Worker, expire: (held: Held) => Promise<void>) => Promise<void>,
) {
  const clock = new VirtualClock();
  const server = new RecordedRedis(clock);
  const scenario = {
    use: 'mutex',
    recipe,
    connections: 'per-holder',
    incident: 'hang',
    timesMs: [],
  } as const;
  const app = new Application(scenario, 0, { server, chance: new Chance(recipe), report: () => undefined });
  const [first, second] = app.addProcess() as [Worker, Worker];
  const operator = server.connect('operator');
  const expire = ({ hold }: Held) => {
    server.execute(operator, ['PEXPIRE', hold.key, '1']);
    return first.process.sleep(5);
  };
  let isOver = false;
  const told = story(first, second, expire).finally(() => {
    isOver = true;
  });
  await clock.runUntil(60_000);
  expect(isOver).toBe(true);
  await told;
  return { server, truth: app.truth };
}

async function take(worker: Worker, waitMs = 0): Promise<Held> {
  const held = await worker.take(1, { waitMs });
  if (held === undefined) throw new Error('the lock was refused');
  return held;
}

describe('the simulated Redis gives the same replies and MONITOR lines as a real one', () => {
  it.each(LISTS.recipe)('for the lock recipe %s', async (recipe) => {
    const { server, truth } = await record(recipe, async (first, second, expire) => {
      const inTime = await take(first);
      expect(await second.take(1)).toBeUndefined();
      const waiting = take(second, 5000);
      await first.work(inTime, 500);
      await first.release(inTime);

      const stolen = await waiting;
      await second.work(stolen, 11_000);
      expect(await stolen.lock.keep()).toBe(true);
      await expire(stolen);
      const expired = await take(first);
      await stolen.lock.keep();
      await second.release(stolen);

      await expire(expired);
      await first.release(expired);
    });
    expect(truth.holds.map(({ end }) => end?.how)).toEqual([
      'released',
      'expired',
      expect.stringMatching(/expired|deleted/),
    ]);
    await expectSameOnRedis(server);
  });

  it('for the scripts of the exporter, on strings, a long value, a hash and a missing key', async () => {
    const model = new RecordedRedis();
    const client = model.connect('exporter');
    const [step = '', query = ''] = SAMPLING_SCRIPTS.map(({ source }) => source);
    for (const words of [
      ['SET', 'lock:a', 'one', 'PX', '600000'],
      ['SET', 'lock:b', 'with "quotes" and \\'],
      ['SET', 'page', 'x'.repeat(50)],
      ['HINCRBY', 'hash.1', 'holder:1', '1'],
      ['EVALSHA', '0'.repeat(40), '0'],
      ['EVAL', query, '0', '', '30', 'lock:a', 'lock:b', 'page', 'hash.1', 'gone', 'lock:a'],
      ['EVAL', query, '0', '', '30'],
      ['EVAL', step, '0', '0', 'lock:[a]*', '1000', '', '30'],
      ['EVAL', step, '0', '0', '*', '1000', '', '30', '^hash%.', '^nothing$'],
      ['EVAL', step, '0', '0', 'none\\*', '1000', '', '30'],
    ])
      model.execute(client, words);
    await expectSameOnRedis(model);
  });

  it('for the scripts of a counter, and of a holder that checks its token', async () => {
    const model = new RecordedRedis();
    const client = model.connect('app');
    for (const direction of ['up', 'up', 'down', 'down'])
      model.execute(client, ['EVAL', COUNT.source, '1', 'total', direction, '1']);
    model.execute(client, ['SET', 'lock', 'mine']);
    for (const args of [
      ['mine', 'plain'],
      ['mine', 'with-pttl'],
      ['other', 'plain'],
    ])
      model.execute(client, ['EVAL', SAVE.source, '2', 'lock', 'state', ...args, '3600']);
    await expectSameOnRedis(model);
  });

  it('for the commands of ordinary data', async () => {
    const model = new RecordedRedis();
    const client = model.connect('app');
    for (const words of [
      ['EVAL', COUNT_ATTEMPT.source, '1', 'count'],
      ['EVAL', COUNT_ATTEMPT.source, '1', 'count'],
      ['INCR', 'count'],
      ['DECR', 'count'],
      ['INCRBYFLOAT', 'count', '0.5'],
      ['PTTL', 'count'],
      ['HSET', 'hash', 'field', '1'],
      ['HSET', 'hash', 'field', '2'],
      ['HDEL', 'hash', 'field'],
      ['HDEL', 'hash', 'field'],
      ['EXISTS', 'hash'],
    ])
      model.execute(client, words);
    await expectSameOnRedis(model);
  });

  it('for a transaction whose WATCHed key has changed, and for the commands that MONITOR hides', async () => {
    const model = new RecordedRedis();
    const [one, other] = [model.connect('one'), model.connect('other')];
    model.execute(one, ['WATCH', 'key']);
    model.execute(other, ['SET', 'key', 'taken\r\n\t\x01']);
    for (const words of [
      ['MULTI'],
      ['DEL', 'key'],
      ['EXEC'],
      ['CONFIG', 'GET', 'timeout'],
      ['CLIENT', 'LIST', 'ID', '99'],
    ])
      model.execute(one, words);
    for (const words of [['PUBSUB', 'NUMSUB', 'channel'], ['DBSIZE'], ['HEXISTS', 'key', 'field'], ['PING']])
      model.execute(other, words);
    await expectSameOnRedis(model);
  });
});

it('the simulated Redis sends the same CLIENT TRACKING invalidations as a real one', async () => {
  const model = new RecordedRedis();
  const [modelNames, realNames] = [[] as unknown[], [] as unknown[]];
  const listener = model.connect('listener', { invalidate: (names) => modelNames.push(names) });
  const [own, client, realListener] = [model.connect('client'), await connect(), await connect()];
  const realId = String(await realListener.client('ID'));
  realListener.on('messageBuffer', (_, names: unknown) =>
    realNames.push(Array.isArray(names) ? names.map(String) : null),
  );
  await realListener.subscribe('__redis__:invalidate');
  const track = (id: string) => ['CLIENT', 'TRACKING', 'ON', 'REDIRECT', id, 'BCAST', 'PREFIX', 'lock:'];
  model.execute(own, track(String(listener.id)));
  await client.call('CLIENT', ...track(realId).slice(1));
  for (const [name = '', ...rest] of [
    ['SET', 'lock:a', 'one', 'NX'],
    ['SET', 'lock:a', 'refused', 'NX'],
    ['SET', 'other', 'untracked'],
    ['PEXPIRE', 'lock:a', '600000'],
    ['DEL', 'lock:missing'],
    ['DEL', 'lock:a'],
    ['FLUSHDB'],
  ]) {
    model.execute(own, [name, ...rest]);
    await client.call(name, ...rest);
  }
  await waitFor(() => realNames.includes(null), { what: 'the notice of the flush' });
  expect(modelNames).toEqual(realNames);
});

it('the simulated Redis has no INFO field that a real one lacks, and its CLIENT LIST parses the same', async () => {
  const model = new RecordedRedis();
  const [own, client] = [model.connect('127.0.0.1'), await connect()];
  for (const words of [
    ['SET', 'key', 'value'],
    ['CLIENT', 'SETNAME', 'worker'],
  ]) {
    model.execute(own, words);
    await client.call(words[0] ?? '', ...words.slice(1));
  }
  const listed = (text: unknown) =>
    parseClientList(String(text))
      ?.filter(({ name }) => name === 'worker')
      .map((one) => ({ ...one, id: 0, address: '', ageMs: 0 }));
  expect(listed(model.execute(own, ['CLIENT', 'LIST']))).toEqual(listed(await client.client('LIST')));
  const info = await client.info('everything');
  const fields = Object.values(INFO_SECTIONS).flatMap((section) => Object.keys(section(model)));
  expect(fields.filter((field) => field !== 'cmdstat_monitor' && !info.includes(`\n${field}:`))).toEqual([]);
  expect(new Info(String(model.execute(own, ['INFO', 'keyspace']))).keysByDatabase()).toEqual(
    new Info(info).keysByDatabase(),
  );
});

it('the simulated Redis’s total_commands_processed rises by the expected amount when the MONITOR lease is renewed', () => {
  const model = new RecordedRedis();
  const client = model.connect('exporter');
  const lease = { logsIn: false, setsName: true, skipsReply: false };
  const replies = [...stepOf(lease, []), ...stepOf(lease, [])].map((words) =>
    String(model.execute(client, words)),
  );
  const [, before = 0, after = 0] = replies.flatMap((reply) =>
    reply.split('\r\n').flatMap((line) => countIn(line) ?? []),
  );
  expect(after - before).toBe(commandsAtSeam(lease));
});

it('the simulated lock recipe "retries" sends the same commands as redis-semaphore', async () => {
  const { server } = await record('retries', async (worker) => {
    const held = await take(worker);
    await held.lock.keep();
    await worker.release(held);
  });
  const client = await connect();
  const monitor = await LiveMonitor.open(real);
  const mutex = new Mutex(client as never, 'orders:1', { lockTimeout: 1_200_000, refreshInterval: 0 });
  await mutex.acquire();
  await new Mutex(client as never, 'orders:1', {
    lockTimeout: 1_200_000,
    refreshInterval: 0,
    identifier: mutex.identifier,
    acquiredExternally: true,
  }).acquire();
  await mutex.release();
  // The libraries differ in how they load their scripts.
  const onKey = (lines: readonly string[]) =>
    lines
      .filter((line) => /\] "(?!eval|script)\w+" "mutex:orders:1"/i.test(line))
      .map((line) =>
        line
          .replace(/^.*? \[0 (lua)?.*?\]/, '$1')
          .replace(/"[\da-f-]{36}"/, 'TOKEN')
          .toLowerCase(),
      );
  const sent = onKey(await monitor.close(client));
  expect(sent).toHaveLength(5);
  expect(onKey(server.lines)).toEqual(sent);
});
