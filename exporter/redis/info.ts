import { isClusterNode } from '../../contract/cluster-mode.js';
import { sumBy } from '../model/basics.js';
import type { SampleRedis } from './connection.js';
import { isLastingRefusal } from './errors.js';

/** The reply to INFO: one or more sections, with one `name:value` on each line. */
export class Info {
  readonly #text: string;

  constructor(text: string) {
    this.#text = `\n${text}`;
  }

  /** Wraps a reply to INFO. Undefined if the reply is not text, for example because the server refused INFO. */
  static of(reply: unknown): Info | undefined {
    if (Buffer.isBuffer(reply)) return new Info(reply.toString('latin1'));
    return typeof reply === 'string' ? new Info(reply) : undefined;
  }

  /** The run id, which changes with each restart. Needs the INFO section `server`. */
  get runId(): string | null {
    return this.id('run_id') ?? null;
  }

  /** Whether the server is a cluster node. Section `server`. */
  get isCluster(): boolean {
    return isClusterNode(this.#text);
  }

  /** Whether the server is a Sentinel. Valkey calls the field `server_mode`. Section `server`. */
  get isSentinel(): boolean {
    return (this.id('redis_mode') ?? this.id('server_mode')) === 'sentinel';
  }

  /** Whether the server is a replica. Section `replication`. */
  get isReplica(): boolean {
    return this.id('role') === 'slave';
  }

  /** Whether the server shows the calls of any command. Section `commandstats`. */
  get hasCalls(): boolean {
    return this.#text.includes('\ncmdstat_');
  }

  /**
   * The `maxmemory-policy`, if it lets the server evict locks. Locks have a TTL, so the `volatile-` policies do too. With
   * `maxmemory` 0 nothing is evicted; some managed servers do not show it. Section `memory`.
   */
  get evictionPolicy(): string | undefined {
    const policy = this.id('maxmemory_policy');
    return policy === 'noeviction' || this.number('maxmemory') === 0 ? undefined : policy;
  }

  /** A field whose value is one short word. */
  id(name: string): string | undefined {
    return this.#find(name, /^([\w-]{1,40})\r?$/);
  }

  number(name: string): number | undefined {
    const value = this.#find(name, /^([\d.]+)/);
    return value === undefined ? undefined : Number(value);
  }

  /** The first two parts of a version, such as 7.2. Section `server`. */
  version(name: string): number | undefined {
    const value = this.#find(name, /^(\d+\.\d+)/);
    return value === undefined ? undefined : Number(value);
  }

  /** Calls of a command since the start. Section `commandstats`. @param command in lower case */
  calls(command: string): number {
    return Number(this.#find(`cmdstat_${command}`, /^calls=(\d+)/) ?? 0);
  }

  /** Calls of a command that the server has refused without running them. Section `commandstats`. */
  rejectedCalls(command: string): number {
    return Number(this.#find(`cmdstat_${command}`, /rejected_calls=(\d+)/) ?? 0);
  }

  /** Replies with this error code since the start; always 0 before Redis 6.2. Section `errorstats`. */
  errors(code: string): number {
    return Number(this.#find(`errorstat_${code}`, /^count=(\d+)/) ?? 0);
  }

  /** Number of keys in each database that has any. Section `keyspace`. */
  keysByDatabase(): ReadonlyMap<number, number> {
    const lines = [...this.#text.matchAll(/^db(\d+):keys=([1-9]\d*)/gm)];
    return new Map(lines.map(([, db, keys]) => [Number(db), Number(keys)]));
  }

  /** The share of all keys that have an expiry; 0 if the server does not say. Section `keyspace`. */
  expiringShare(): number {
    const lines = [...this.#text.matchAll(/^db\d+:keys=(\d+),expires=(\d+)/gm)];
    return sumBy(lines, ([, , expires]) => Number(expires)) / sumBy(lines, ([, keys]) => Number(keys)) || 0;
  }

  /** @param name in lower case */
  hasSection(name: string): boolean {
    return new RegExp(`\n# ${name}`, 'i').test(this.#text);
  }

  #find(name: string, value: RegExp): string | undefined {
    const label = `\n${name}:`;
    const at = this.#text.indexOf(label);
    if (at < 0) return undefined;
    const end = this.#text.indexOf('\n', at + 1);
    return value.exec(this.#text.slice(at + label.length, end < 0 ? undefined : end))?.[1];
  }
}

interface ServerInfo {
  /** Run id; `null` if INFO is not allowed. */
  readonly id: string | null;
  readonly isCluster: boolean;
  /** The whole reply to INFO server. It is read once per connection, so fields such as the uptime are stale. */
  readonly section?: Info | undefined;
}

/** Reads the info of the server behind a connection. Never rejects. */
export type ReadServerInfo = () => Promise<ServerInfo>;

/**
 * Returns a reader of INFO server that caches the reply until the next reconnect, after which a restarted server has a
 * new run id. Calls `onNewRun` when the run id changes.
 */
export function serverInfoReader(
  redis: Pick<SampleRedis, 'batch' | 'connections'>,
  onNewRun?: (uptimeMs: number) => void,
): ReadServerInfo {
  let known: { connection: number; info: ServerInfo } | undefined;
  return async () => {
    const connection = redis.connections();
    if (known?.connection === connection) return known.info;
    const [reply] = await redis.batch([['INFO', 'server']]);
    const server = Info.of(reply);
    const info = { id: server?.runId ?? null, isCluster: server?.isCluster ?? false, section: server };
    if (info.id && known?.info.id && info.id !== known.info.id)
      onNewRun?.((server?.number('uptime_in_seconds') ?? Infinity) * 1000);
    if (server !== undefined || isLastingRefusal(reply)) known = { connection, info };
    return info;
  };
}
