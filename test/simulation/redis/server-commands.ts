import { nameScript } from '../../../lua/connection.js';
import type { Client } from './client.js';
import { optionOf } from './data-commands.js';
import { infoOf } from './info.js';
import { globOf, OK, type Reply, replyError, type Words } from './protocol.js';
import type { Command, ModelRedis } from './server.js';

const NO_SCRIPT = replyError('NOSCRIPT No matching script. Please use EVAL.');

/** The commands about connections, scripts, channels and the server itself. */
export const SERVER_COMMANDS: Readonly<Record<string, Command>> = {
  ping: () => ({ status: 'PONG' }),
  select: (_, [db]) => (db === '0' ? { status: 'OK' } : new Error('ERR DB index is out of range')),
  time: ({ meter }) => [String(Math.floor(meter.nowUs() / 1e6)), String(meter.nowUs() % 1e6)],
  info: (server, sections) => sections.map((section) => infoOf(server, section)).join('\r\n'),
  'config|get': ({ config }, [name = '']) => {
    const values: Readonly<Record<string, string>> = {
      'notify-keyspace-events': config.notifications,
      'client-output-buffer-limit': 'normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60',
      'maxmemory-clients': '0',
      timeout: '0',
    };
    const value = values[name];
    if (value === undefined) throw new Error(`The model of Redis lacks the setting ${name}`);
    return [name, value];
  },

  'client|id': (_server, _words, client) => client.id,
  'client|setname': (_server, [name = ''], client) => {
    client.name = name;
    return OK;
  },
  'client|list': (server, words) => {
    const id = optionOf(words, 'ID');
    const listed = [...server.clients.values()].filter((one) => id === undefined || one.id === Number(id));
    return listed.map((one) => clientLine(server, one)).join('');
  },
  'client|no-touch': () => replyError("ERR unknown subcommand 'NO-TOUCH'. Try CLIENT HELP."),
  'client|tracking': track,
  monitor: ({ monitors }, _words, client) => {
    monitors.add(client);
    return OK;
  },
  reset: ({ monitors }, _words, client) => {
    monitors.delete(client);
    client.name = '';
    return { status: 'RESET' };
  },
  // There are no replicas. The socket holds the reply back for the time of the wait.
  wait: () => 0,

  eval: (server, [source = '', ...rest], client) => runScript(server, load(server, source), rest, client),
  evalsha: (server, [sha = '', ...rest], client) =>
    server.run.loadedScripts.has(sha) ? runScript(server, sha, rest, client) : NO_SCRIPT,
  'script|load': (server, [source = '']) => load(server, source),

  watch: ({ watchers, keys }, names, client) => {
    // A key that has already expired is no change.
    for (const name of names) keys.peek(name);
    for (const name of names) client.watched.add(name);
    watchers.add(client);
    return OK;
  },
  unwatch,
  multi: (_server, _words, client) => {
    client.queued = [];
    return OK;
  },
  exec: (server, words, client) => {
    for (const name of client.watched) server.keys.peek(name);
    const { queued = [], hasWatchedChanged } = client;
    client.queued = undefined;
    unwatch(server, words, client);
    return hasWatchedChanged ? null : queued.map((one) => server.call(client, one, 'command'));
  },

  subscribe: ({ subscribers }, channels, client) => {
    for (const channel of channels) client.channels.add(channel);
    subscribers.add(client);
    return client.subscriptions;
  },
  psubscribe: ({ subscribers }, patterns, client) => {
    for (const pattern of patterns) client.patterns.set(pattern, globOf(pattern));
    subscribers.add(client);
    return client.subscriptions;
  },
  unsubscribe: ({ subscribers }, channels, client) => {
    for (const channel of channels) client.channels.delete(channel);
    if (client.subscriptions === 0) subscribers.delete(client);
    return client.subscriptions;
  },
  publish: (server, [channel = '', text = '']) => server.publish(channel, text),
  'pubsub|numsub': ({ subscribers }, channels) =>
    channels.flatMap((channel) => [
      channel,
      [...subscribers].filter((one) => one.channels.has(channel)).length,
    ]),
};

function load(server: ModelRedis, source: string): string {
  const { sha } = nameScript(source);
  server.run.loadedScripts.add(sha);
  return sha;
}

function runScript(server: ModelRedis, sha: string, [keyCount, ...rest]: Words, client: Client): Reply {
  const script = server.scripts.get(sha);
  if (script === undefined) throw new Error(`The model of Redis has no twin of the script ${sha}`);
  const call = (...words: Words) => server.call(client, words, 'inScript');
  return script.run(call, rest.slice(0, Number(keyCount)), rest.slice(Number(keyCount)));
}

function unwatch({ watchers }: ModelRedis, _words: Words, client: Client): Reply {
  watchers.delete(client);
  client.watched.clear();
  client.hasWatchedChanged = false;
  return OK;
}

function track({ trackers, clients }: ModelRedis, [mode, ...options]: Words, client: Client): Reply {
  if (mode === 'OFF') {
    client.tracking = undefined;
    trackers.delete(client);
    return OK;
  }
  const redirect = Number(optionOf(options, 'REDIRECT'));
  if (!clients.has(redirect)) return replyError('ERR The client ID you want redirect to does not exist');
  const added = options.filter((_word, at) => options[at - 1] === 'PREFIX');
  const prefixes = [...(client.tracking?.prefixes ?? []), ...(added.length > 0 ? added : [''])];
  if (prefixes.some((one, at) => prefixes.some((other, index) => index !== at && one.startsWith(other))))
    return replyError(
      'ERR Prefix overlaps with an existing prefix. Prefixes for a single client must not overlap.',
    );
  client.tracking = { redirect, prefixes };
  trackers.add(client);
  return OK;
}

function clientLine({ clock, monitors }: ModelRedis, client: Client): string {
  const { id, address, name, command } = client;
  const secondsSince = (ms: number) => Math.floor(clock.monoMs() / 1000) - Math.floor(ms / 1000);
  const flags = [
    monitors.has(client) && 'O',
    client.subscriptions > 0 && 'P',
    client.queued && 'x',
    client.isBlocked && 'b',
    client.tracking && 'tB',
  ];
  const times = `age=${secondsSince(client.sinceMs)} idle=${secondsSince(client.activeMs)}`;
  const flagText = flags.filter(Boolean).join('') || 'N';
  return `id=${id} addr=${address} name=${name} ${times} flags=${flagText} db=0 omem=0 cmd=${command} resp=2\n`;
}
