import type { Clock } from '../../../contract/clock.js';
import { Client, type Pushes } from './client.js';
import { DATA_COMMANDS } from './data-commands.js';
import { type Fields, INFO_SECTIONS } from './info.js';
import { type Change, Keyspace } from './keyspace.js';
import { Meter, type Work } from './meter.js';
import { monitorLine, type Reply, replyError, requestBytes, type Words } from './protocol.js';
import { SAMPLING_SCRIPTS } from './sampling-scripts.js';
import type { ModelScript } from './script.js';
import { SERVER_COMMANDS } from './server-commands.js';

/** Runs one command. @param words its arguments */
export type Command = (server: ModelRedis, words: Words, client: Client) => Reply;

const COMMANDS = new Map(Object.entries({ ...DATA_COMMANDS, ...SERVER_COMMANDS }));
const WITH_SUBCOMMANDS = new Set(['client', 'config', 'memory', 'pubsub', 'script']);
/** MONITOR does not show administrative commands. */
const HIDDEN = new Set(['client|list', 'config|get', 'monitor']);
/** MONITOR shows a script before the commands that it runs, and any other command after it has run. */
const SCRIPTED = new Set(['eval', 'evalsha']);
const IDLE_MEMORY_BYTES = 1_000_000;

/** One run of the server, from its start to its end. */
interface Run {
  readonly id: number;
  readonly startMs: number;
  readonly origin: 'empty' | 'loaded' | 'replica';
  /** By the name that INFO commandstats has. */
  readonly calls: Map<string, number>;
  readonly loadedScripts: Set<string>;
  evictedKeys: number;
  connections: number;
}

/**
 * A standalone Redis 7.0 with one database. It knows the commands that the exporter and the recipes send, and throws at
 * any other, so that a gap in the model cannot pass for a behaviour of Redis.
 */
export class ModelRedis {
  readonly config = { maxmemory: 0, policy: 'noeviction', notifications: '' };
  /** Commands that the ACL refuses, such as `monitor` or `client|list`. */
  readonly refused = new Set<string>();
  readonly clock: Clock;
  readonly meter: Meter;
  readonly keys: Keyspace;
  readonly clients = new Map<number, Client>();
  readonly monitors = new Set<Client>();
  readonly subscribers = new Set<Client>();
  readonly trackers = new Set<Client>();
  readonly watchers = new Set<Client>();
  /** By SHA-1. */
  readonly scripts = new Map<string, ModelScript>();
  run: Run;
  onDisconnect: (client: Client) => void = () => {};
  /** Keys that the running command has changed. Undefined between commands. */
  #changed: Set<string> | undefined;

  constructor(clock: Clock, scripts: readonly ModelScript[] = []) {
    this.clock = clock;
    this.meter = new Meter(clock);
    this.keys = new Keyspace(clock, () => this.nowMs());
    this.keys.observe((name, change) => this.#onChange(name, change));
    this.run = newRun(1, clock.monoMs() - 1_000_000, 'empty');
    for (const script of [...SAMPLING_SCRIPTS, ...scripts]) this.scripts.set(script.sha, script);
  }

  get usedBytes(): number {
    return IDLE_MEMORY_BYTES + this.keys.bytes;
  }

  nowMs(): number {
    return Math.floor(this.meter.nowUs() / 1000);
  }

  /** The fields of one section of INFO. */
  infoFields(section: string): Fields | undefined {
    return INFO_SECTIONS[section]?.(this);
  }

  connect(host: string, pushes: Pushes = {}): Client {
    this.run.connections += 1;
    const client = new Client(this.run.connections, host, this.clock.monoMs(), pushes);
    this.clients.set(client.id, client);
    return client;
  }

  disconnect(client: Client): void {
    if (this.clients.get(client.id) === client) this.clients.delete(client.id);
    for (const set of [this.monitors, this.subscribers, this.trackers, this.watchers]) set.delete(client);
    this.onDisconnect(client);
  }

  /** Closes all connections, and goes on as another run. The caller flushes the keys that this run does not have. */
  restart(origin: Run['origin']): void {
    for (const client of [...this.clients.values()]) {
      this.disconnect(client);
      client.pushes.closed?.();
    }
    // A replica was running before its promotion.
    this.run = newRun(this.run.id + 1, origin === 'replica' ? -1_000_000 : this.clock.monoMs(), origin);
  }

  execute(client: Client, words: Words): Reply {
    const name = nameOf(words);
    client.activeMs = this.clock.monoMs();
    client.command = name;
    if (this.refused.has(name))
      return replyError(`NOPERM this user has no permissions to run the '${name}' command`);
    if (client.queued && name !== 'exec') {
      client.queued.push(words);
      return { status: 'QUEUED' };
    }
    const changed = new Set<string>();
    this.#changed = changed;
    this.#makeRoom();
    const reply = this.call(client, words, 'command', name);
    this.#changed = undefined;
    if (changed.size > 0) this.#invalidate([...changed]);
    return reply;
  }

  /** Runs a command within a request, as a script or a transaction does. */
  call(client: Client, words: Words, work: Work, name = nameOf(words)): Reply {
    const command = COMMANDS.get(name);
    if (command === undefined) throw new Error(`The model of Redis lacks the command ${name}`);
    const source = work === 'command' ? client.address : 'lua';
    const isScript = SCRIPTED.has(name);
    if (isScript) this.print(source, words, work);
    const reply = command(this, words.slice(name.includes('|') ? 2 : 1), client);
    if (!isScript && !HIDDEN.has(name)) this.print(source, words, work);
    this.run.calls.set(name, (this.run.calls.get(name) ?? 0) + 1);
    this.meter.ran(work, work === 'command' ? requestBytes(words) : 0);
    if (work === 'inScript' && typeof reply === 'string') this.meter.readInScript(reply.length);
    return reply;
  }

  /** Shows a command to the monitors. @param commands how many commands this line stands for */
  print(source: string, words: Words, work: Work, commands = 1): void {
    if (this.monitors.size === 0) return;
    const line = monitorLine(this.meter.nowUs(), source, words);
    this.meter.printed(work, commands, line.length);
    for (const monitor of this.monitors) monitor.pushes.monitor?.(line);
  }

  /** Returns the number of receivers. */
  publish(channel: string, text: string): number {
    let receivers = 0;
    for (const { channels, patterns, pushes } of this.subscribers) {
      const matching = [...patterns].filter(([, glob]) => glob.test(channel)).map(([pattern]) => pattern);
      for (const pattern of channels.has(channel) ? [undefined, ...matching] : matching) {
        pushes.message?.(channel, text, pattern);
        receivers += 1;
      }
    }
    return receivers;
  }

  /** Notifies the trackers of a flush, which they get for any database. */
  flushed(): void {
    this.#invalidate(null);
  }

  #makeRoom(): void {
    const { maxmemory, policy } = this.config;
    if (maxmemory === 0 || this.usedBytes <= maxmemory) return;
    if (policy !== 'allkeys-lru') throw new Error(`The model of Redis cannot be full with ${policy}`);
    while (this.usedBytes > maxmemory && this.keys.evict());
  }

  #onChange(name: string, change: Change): void {
    for (const client of this.watchers) client.hasWatchedChanged ||= client.watched.has(name);
    if (change === 'flushed') return;
    if (change === 'evicted') this.#onEvicted(name);
    if (this.#changed) this.#changed.add(name);
    else this.#invalidate([name]);
  }

  /** Of the keyspace notifications, the model has only these. The exporter needs no others while tracking works. */
  #onEvicted(name: string): void {
    const { notifications } = this.config;
    this.run.evictedKeys += 1;
    if (!notifications.includes('e')) return;
    if (notifications.includes('K')) this.publish(`__keyspace@0__:${name}`, 'evicted');
    if (notifications.includes('E')) this.publish('__keyevent@0__:evicted', name);
  }

  #invalidate(names: readonly string[] | null): void {
    for (const { tracking } of this.trackers) {
      const receiver = tracking && this.clients.get(tracking.redirect);
      const tracked = names?.filter((name) => tracking?.prefixes.some((prefix) => name.startsWith(prefix)));
      if (receiver === undefined || tracked?.length === 0) continue;
      receiver.activeMs = this.clock.monoMs();
      receiver.pushes.invalidate?.(tracked ?? null);
    }
  }
}

function newRun(id: number, startMs: number, origin: Run['origin']): Run {
  return { id, startMs, origin, calls: new Map(), loadedScripts: new Set(), evictedKeys: 0, connections: 0 };
}

export function nameOf([first = '', second = '']: Words): string {
  const name = first.toLowerCase();
  return WITH_SUBCOMMANDS.has(name) ? `${name}|${second.toLowerCase()}` : name;
}
