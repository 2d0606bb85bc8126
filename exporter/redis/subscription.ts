import { toScanPattern } from '../libraries/patterns.js';
import type { ChangeConnection, ChangeHandlers } from './change-listener.js';
import type { BatchCommand } from './connection.js';
import type { SampledNode } from './deployment.js';
import { isLastingRefusal } from './errors.js';
import { TRACKING_CHANNEL } from './rights.js';

/**
 * How Redis reports changed keys. `redirect` is CLIENT TRACKING over RESP2, `push` is CLIENT TRACKING over RESP3, and
 * `notifications` is keyspace notifications.
 */
export type WatchMethod = 'redirect' | 'push' | 'notifications';

/** Two connections to one address have reached different servers. */
export class OtherServerError extends Error {}

type AddPrefixes = (prefixes: readonly string[]) => Promise<void>;

export type OnRefused = (channels: readonly string[]) => void;

export interface Subscription {
  readonly method: WatchMethod;
  readonly listener: ChangeConnection;
  /** Subscribes to more notification channels. False if the server refuses; rejects on a temporary failure. */
  readonly addChannels: (channels: readonly string[]) => Promise<boolean>;
  /** Subscribes to more key prefixes. With CLIENT TRACKING, Redis refuses a prefix that overlaps a tracked one. */
  readonly addPrefixes: AddPrefixes;
}

interface SubscriptionOptions {
  /** Key prefixes to subscribe to, with one character for each byte. An empty prefix matches all keys. */
  readonly prefixes: readonly string[];
  /** Patterns of the channels for notifications, from {@link channelsOf}. */
  readonly channels: readonly string[];
  /** The user says that keyspace notifications are on. Used only if CONFIG GET does not return the setting. */
  readonly areNotificationsOn: boolean;
  /**
   * The node's connection already has CLIENT TRACKING on. `redirect` is then skipped, because it would replace that
   * tracking. Default false.
   */
  readonly isNodeTaken?: boolean;
  /** Called with the channels or patterns of each subscription that the server refuses, including in `addChannels`. */
  readonly onRefused?: OnRefused | undefined;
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
    if (method === 'redirect' && options.isNodeTaken) continue;
    if (method === 'notifications' && !(await areNotificationsOn(node, options))) break;
    const listener = node.listen(handlers);
    try {
      const addPrefixes = await start(method, node, listener, options);
      return {
        method,
        listener,
        addPrefixes,
        addChannels: (channels) => addChannels(listener, channels, options),
      };
    } catch (error) {
      listener.close();
      if (method === 'notifications' && isRefusal(error)) options.onRefused?.(options.channels);
      else if (/NOPERM.*channel/.test(String(error))) options.onRefused?.([TRACKING_CHANNEL]);
      // A server without RESP3 may hang up instead of refusing.
      if (error instanceof OtherServerError || (!isRefusal(error) && method !== 'push')) throw error;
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

async function addChannels(
  listener: ChangeConnection,
  channels: readonly string[],
  { onRefused }: SubscriptionOptions,
): Promise<boolean> {
  try {
    await listener.subscribeToEvents(channels);
    return true;
  } catch (error) {
    if (!isRefusal(error)) throw error;
    onRefused?.(channels);
    return false;
  }
}

async function start(
  method: WatchMethod,
  node: SampledNode,
  listener: ChangeConnection,
  { prefixes, channels }: SubscriptionOptions,
): Promise<AddPrefixes> {
  const serverId = await listener.connect(method === 'push' ? 3 : 2);
  const { id } = await node.readServerInfo();
  if (serverId !== id) {
    // The address may have moved to another server. The listener connected last, so the node's connection is the stale
    // one.
    node.redis.reconnect();
    throw id && serverId ? new OtherServerError() : new Error('the server is not known');
  }
  if (method === 'notifications') {
    await listener.subscribeToEvents(channels);
    return (more) => listener.subscribeToEvents(channelsOf(node.db, more));
  }
  if (method === 'push') {
    await listener.trackHere(prefixArguments(prefixes));
    return (more) => listener.trackMore(prefixArguments(more));
  }
  // REDIRECT needs proof that both connections reach the same server. On another server the client id would belong to
  // an unrelated client, which would receive our messages.
  if (serverId === null) throw new Error('NOPERM: without INFO it is not known which server this is');
  const clientId = await listener.awaitRedirected();
  const track = async (more: readonly string[], ...before: BatchCommand[]) => {
    const on: BatchCommand = [
      'CLIENT',
      'TRACKING',
      'ON',
      'REDIRECT',
      clientId,
      'BCAST',
      ...prefixArguments(more),
    ];
    const reply = (await node.ask([...before, on])).replies.at(-1);
    if (reply instanceof Error) throw reply;
  };
  await track(prefixes, ['CLIENT', 'TRACKING', 'OFF']);
  return track;
}

function prefixArguments(prefixes: readonly string[]): (string | Buffer)[] {
  return prefixes.filter(Boolean).flatMap((prefix) => ['PREFIX', Buffer.from(prefix, 'latin1')]);
}

/**
 * Ends a subscription. With `redirect`, also turns tracking off on the node's connection, where it would otherwise
 * outlive the listener.
 */
export function unsubscribe({ method, listener }: Subscription, node: SampledNode): void {
  listener.close();
  if (method === 'redirect') void node.ask([['CLIENT', 'TRACKING', 'OFF']]).catch(() => {});
}

/**
 * Whether the server refused the command. Managed servers word their refusals in many ways, so every error reply
 * counts, except temporary failures and failed logins.
 */
function isRefusal(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return error.message.startsWith('NOPERM') || (error.name === 'ReplyError' && isLastingRefusal(error));
}
