import { toScanPattern } from '../libraries/patterns.js';
import type { ChangeHandlers, ChangeListener } from './change-listener.js';
import type { SampledNode } from './deployment.js';
import { isTransient, redisReasonOf } from './errors.js';

/** How Redis names changed keys. `redirect` and `push` are CLIENT TRACKING, over RESP2 and RESP3. */
export type WatchMethod = 'redirect' | 'push' | 'notifications';

export interface Subscription {
  readonly method: WatchMethod;
  readonly listener: ChangeListener;
  /** Subscribes to further notifications. False if the server refuses; rejects if it cannot be asked now. */
  readonly addChannels: (channels: readonly string[]) => Promise<boolean>;
}

interface SubscriptionOptions {
  /** One character for each byte. An empty prefix stands for all keys. */
  readonly prefixes: readonly string[];
  /** Patterns of the channels for notifications, from {@link channelsOf}. */
  readonly channels: readonly string[];
  /** The user says that notifications are on. Counts only where the server does not say. */
  readonly areNotificationsOn: boolean;
}

/** Classes of notifications that locks need: generic commands, strings, hashes, sets, sorted sets and expiries. */
const CLASSES = ['g', '$', 'h', 's', 'z', 'x'];

/**
 * Subscribes to the changes of a server by the first method that it allows. Tracking comes first, because it needs no
 * setting of the server and also reports a flush.
 * @returns undefined if the server refuses every method. Rejects if it cannot be asked now
 */
export async function subscribe(
  node: SampledNode,
  options: SubscriptionOptions,
  handlers: ChangeHandlers,
): Promise<Subscription | undefined> {
  for (const method of ['redirect', 'push', 'notifications'] as const) {
    if (method === 'notifications' && !(await areNotificationsOn(node, options))) break;
    const listener = node.listen(handlers);
    try {
      await start(method, node, listener, options);
      return { method, listener, addChannels: (channels) => addChannels(listener, channels) };
    } catch (error) {
      listener.close();
      // A server without RESP3 may hang up instead of refusing.
      if (!isRefusal(error) && method !== 'push') throw error;
    }
  }
  return undefined;
}

/** Whether the server publishes every notification that locks need. */
export async function areNotificationsOn(
  node: SampledNode,
  options: Pick<SubscriptionOptions, 'areNotificationsOn'>,
): Promise<boolean> {
  const flags = await readNotificationFlags(node);
  if (flags === undefined) return options.areNotificationsOn;
  return flags.includes('K') && (flags.includes('A') || CLASSES.every((flag) => flags.includes(flag)));
}

/** The server's `notify-keyspace-events`; undefined if it does not say. */
export async function readNotificationFlags(node: SampledNode): Promise<string | undefined> {
  const { replies } = await node.ask([['CONFIG', 'GET', 'notify-keyspace-events']]);
  const [, flags]: unknown[] = Array.isArray(replies[0]) ? replies[0] : [];
  return Buffer.isBuffer(flags) ? flags.toString('latin1') : undefined;
}

/** The channel that names every evicted key of a database. */
export function evictionChannelOf(db: number): string {
  return `__keyevent@${db}__:evicted`;
}

/** Patterns of the channels that report the keys with these prefixes, one character for each byte. */
export function channelsOf(db: number, prefixes: readonly string[]): readonly string[] {
  return prefixes.map((prefix) => `__keyspace@${db}__:${toScanPattern([prefix, '']).toString('latin1')}`);
}

async function addChannels(listener: ChangeListener, channels: readonly string[]): Promise<boolean> {
  try {
    await listener.subscribeToEvents(channels);
    return true;
  } catch (error) {
    if (isRefusal(error)) return false;
    throw error;
  }
}

async function start(
  method: WatchMethod,
  node: SampledNode,
  listener: ChangeListener,
  { prefixes, channels }: SubscriptionOptions,
): Promise<void> {
  const serverId = await listener.connect(method === 'push' ? 3 : 2);
  if (serverId !== (await node.readServerInfo()).id) {
    // The newer connection has the newer address.
    node.redis.reconnect();
    throw new Error('another server');
  }
  if (method === 'notifications') return listener.subscribeToEvents(channels);
  const selection = prefixes.filter(Boolean).flatMap((prefix) => ['PREFIX', Buffer.from(prefix, 'latin1')]);
  if (method === 'push') return listener.trackHere(selection);
  // On another server the client id would belong to an unrelated client, which would receive our messages.
  if (serverId === null) throw new Error('NOPERM: without INFO it is not known which server this is');
  const clientId = await listener.awaitRedirected();
  const { replies } = await node.ask([
    ['CLIENT', 'TRACKING', 'OFF'],
    ['CLIENT', 'TRACKING', 'ON', 'REDIRECT', clientId, 'BCAST', ...selection],
  ]);
  if (replies[1] instanceof Error) throw replies[1];
}

/** Managed servers word their refusals in many ways, so every lasting error reply is one. */
function isRefusal(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return (
    error.message.startsWith('NOPERM') || (error.name === 'ReplyError' && !isTransient(redisReasonOf(error)))
  );
}
