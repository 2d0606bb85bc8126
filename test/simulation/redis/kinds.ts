import type { EntryOf, World } from '../scenario.js';
import { monitorCostUs } from './meter.js';
import type { ModelRedis } from './server.js';

const MB = 2 ** 20;
const TICK_MS = 100;
const OTHER_HOST = '10.0.0.3';
/** A GET with a short key, and its line in MONITOR. */
const SMALL_COMMAND = { requestBytes: 40, lineBytes: 70 };

/** What a Redis does besides keeping locks. */
interface RedisKind {
  readonly commandsPerS?: number;
  readonly pagesPerS?: number;
  readonly pageBytes?: number;
  /** Pages of a cache that has been running for long, each under a new key. Without any, one key is overwritten. */
  readonly cachedPages?: number;
  readonly maxmemory?: number;
  readonly refuses?: readonly string[];
}

const REDIS_KINDS: Readonly<Record<EntryOf<'redis'>, RedisKind>> = {
  quiet: {},
  'many-commands': { commandsPerS: 10_000 },
  'many-bytes': { pagesPerS: 15, pageBytes: 100_000 },
  'full-cache': { pagesPerS: 5, pageBytes: 20_000, cachedPages: 5400, maxmemory: 100 * MB },
  'no-monitor': { refuses: ['monitor'] },
};

function kindOf({ redis, cache }: World): RedisKind {
  return { ...REDIS_KINDS[redis], ...cache };
}

/** When the trace should run on the Redis of a world, by the table in docs/security.md and the traffic alone. */
export function dueTraceOf(world: World): 'always' | 'around expiries' | 'never' {
  const { commandsPerS = 0, pagesPerS = 0, pageBytes = 0, refuses } = kindOf(world);
  if (refuses?.includes('monitor')) return 'never';
  const bytesPerS = commandsPerS * SMALL_COMMAND.lineBytes + pagesPerS * pageBytes;
  return monitorCostUs('command', commandsPerS, bytesPerS) / 1e6 <= 0.05 ? 'always' : 'around expiries';
}

/** Configures the server, and starts the traffic that has nothing to do with locks. */
export function setUpRedis(server: ModelRedis, world: World): void {
  const kind = kindOf(world);
  for (const command of kind.refuses ?? []) server.refused.add(command);
  if (kind.maxmemory) Object.assign(server.config, { maxmemory: kind.maxmemory, policy: 'allkeys-lru' });
  if (kind.commandsPerS) sendSmallCommands(server, kind.commandsPerS);
  if (kind.pagesPerS) cachePages(server, kind);
  if (world.hasNeighbour) connectForEachRequest(server);
}

/** The commands of each tick are counted together, and MONITOR shows them as one line of their size. */
function sendSmallCommands(server: ModelRedis, commandsPerS: number): void {
  const client = server.connect(OTHER_HOST);
  const commands = (commandsPerS * TICK_MS) / 1000;
  const key = 'x'.repeat(commands * SMALL_COMMAND.lineBytes);
  every(server, TICK_MS, () => {
    client.activeMs = server.clock.monoMs();
    server.meter.ranMeanwhile(commands, commands * SMALL_COMMAND.requestBytes);
    server.print(client.address, ['GET', key], 'command', commands);
  });
}

function cachePages(server: ModelRedis, { pagesPerS = 1, pageBytes = 0, cachedPages = 0 }: RedisKind): void {
  const client = server.connect(OTHER_HOST);
  const page = ''.padEnd(pageBytes, '<li>A thing to buy, 19.90</li> ');
  let written = 0;
  const nextKey = () => {
    written += 1;
    return `page:${cachedPages > 0 ? written : 1}`;
  };
  while (written < cachedPages) server.keys.put(nextKey(), page, server.nowMs() + 3_600_000);
  every(server, 1000 / pagesPerS, () => server.execute(client, ['SET', nextKey(), page, 'EX', '3600']));
}

function connectForEachRequest(server: ModelRedis): void {
  every(server, 200, () => {
    const client = server.connect(OTHER_HOST);
    server.execute(client, ['GET', 'session:1']);
    server.clock.setTimer(() => server.disconnect(client), 500);
  });
}

function every({ clock }: ModelRedis, intervalMs: number, act: () => void): void {
  const repeat = () => {
    act();
    clock.setTimer(repeat, intervalMs);
  };
  repeat();
}
