import type { Clock } from '../../contract/clock.js';
import { libraryById } from '../libraries/all.js';
import type { Library } from '../libraries/library.js';
import { BoundedMap } from '../model/bounded-map.js';
import type { Observation, OwnerInfo } from '../model/events.js';
import type { Log } from '../model/log.js';
import { MAX_CLIENTS, parseClientList } from '../redis/client-list.js';
import type { BatchCommand } from '../redis/connection.js';
import type { Deployment } from '../redis/deployment.js';
import { ignoreFailure } from '../redis/errors.js';
import { Info } from '../redis/info.js';
import { COMMANDS } from '../redis/rights.js';
import { findOtherExporters, type OtherExporters } from './other-exporters.js';

export interface HolderNamesOptions {
  readonly deployment: Pick<Deployment, 'knownNodes'>;
  readonly clock: Pick<Clock, 'monoMs'>;
  /** Whether MONITOR is used (`--trace`). Only MONITOR shows a holder's address, which is looked up in CLIENT LIST. */
  readonly isTraced: boolean;
  /** The name that this exporter's own connections have in CLIENT LIST. */
  readonly connectionName?: string | undefined;
  readonly log?: Log;
  readonly onInternalError: (error: unknown) => void;
}

interface Seen extends Partial<Observation> {
  readonly kind: string;
  readonly key: string;
  /** For a hold that MONITOR showed ending without a release: its end, and the next holder's acquisition. */
  readonly end?: Partial<Observation>;
  readonly next?: Partial<Observation> | undefined;
}

/** Minimum interval between two CLIENT LISTs of a server, two lookups of one process name, and two searches for exporters. */
const MIN_INTERVAL_MS = { list: 5000, process: 1000, exporters: 60_000 };
/** After a restart or failover of Redis, other exporters have connected again within this time. */
const RECONNECT_MS = 10_000;
const MAX_PROCESSES = 2000;
const MAX_CLOSED = 5000;
const MAX_SERVERS = 100;
/** Names are truncated to this length, which fits the longest name that our lock client gives its connection. */
const MAX_NAME = 140;

const isDenied = (reply: unknown): boolean => reply instanceof Error && reply.message.startsWith('NOPERM');

/**
 * Adds readable names to holders: the connection's name from CLIENT LIST, or the name that a library stores beside
 * its lock. An unknown holder is looked up in the background, so only its later events have the name.
 */
export class HolderNames {
  /** Whether other exporters are connected to this Redis, according to the last CLIENT LIST. */
  otherExporters: OtherExporters | undefined;
  #searchedMs = Number.NEGATIVE_INFINITY;
  #connectedMs = Number.NEGATIVE_INFINITY;
  readonly #options: HolderNamesOptions;
  /** The last CLIENT LIST of each server: names by address, empty for an unnamed connection. */
  readonly #lists = new BoundedMap<
    string | undefined,
    { readonly askedMs: number; names: Map<string, string> }
  >(MAX_SERVERS);
  /** Names by process id, the oldest first. `name` is undefined until read, and empty if the process has none. */
  readonly #processes = new BoundedMap<string, { readonly askedMs: number; name?: string }>(MAX_PROCESSES);
  /**
   * Names of closed connections, by address. They are kept because a killed holder's lock expires long after its
   * connection closes.
   */
  readonly #closed = new BoundedMap<string, string>(MAX_CLOSED);
  /** Commands that Redis has refused. They are not sent again, because they would fill the server's ACL LOG. */
  readonly #refused = new Set<string>();

  constructor(options: HolderNamesOptions) {
    this.#options = options;
  }

  /** Returns the event with its holder's name added, also in the nested `end` and `next` events. */
  named<Event extends Seen>(event: Event): Event {
    if (event.ownerInfo?.name === undefined) this.#lookUp(event);
    const { end, next } = event;
    const named = this.#withName(event, end ? this.#closed : undefined);
    return end
      ? { ...named, end: this.#withName(end, this.#closed), next: next && this.#withName(next) }
      : named;
  }

  ofProcess(owner: OwnerInfo | null | undefined): string | undefined {
    return this.#processes.get(owner?.process ?? '')?.name || undefined;
  }

  /** Call it when a connection to Redis is ready. */
  connected(): void {
    this.#connectedMs = this.#options.clock.monoMs();
  }

  /** Updates `otherExporters` in the background, by sending CLIENT LIST to the master that has this key. */
  searchExporters(key: string): void {
    const { clock, onInternalError } = this.#options;
    if (clock.monoMs() - this.#searchedMs < MIN_INTERVAL_MS.exporters) return;
    this.#searchedMs = clock.monoMs();
    this.#list({ key }).catch(onInternalError);
  }

  #withName<Event extends Partial<Observation>>(event: Event, closed?: ReadonlyMap<string, string>): Event {
    const { ownerInfo, address = '', serverId } = event;
    const name =
      this.ofProcess(ownerInfo) ?? this.#lists.get(serverId)?.names.get(address) ?? closed?.get(address);
    return name ? { ...event, ownerInfo: { name, ...ownerInfo } } : event;
  }

  #lookUp(event: Seen): void {
    const { isTraced, onInternalError } = this.#options;
    const { kind, address, serverId, library } = event;
    const isUnlisted = address !== undefined && !this.#lists.get(serverId)?.names.has(address);
    // Refresh CLIENT LIST when a lock expires too, so that the holder's connection name is already known if MONITOR
    // then shows it coming back.
    if (isUnlisted || (kind === 'expired' && isTraced)) this.#list(event).catch(onInternalError);
    const where = kind === 'acquire' || kind === 'renew' ? libraryById(library)?.processName : undefined;
    if (where) this.#readProcess(event, where).catch(onInternalError);
  }

  async #list({ key, serverId }: Pick<Seen, 'key' | 'serverId'>): Promise<void> {
    const askedMs = this.#options.clock.monoMs();
    const last = this.#lists.get(serverId);
    if (last && askedMs - last.askedMs < MIN_INTERVAL_MS.list) return;
    const list = { askedMs, names: last?.names ?? new Map<string, string>() };
    this.#lists.setNewest(serverId, list);
    const [clients] = await this.#ask(key, [['INFO', 'clients']]);
    if ((Info.of(clients)?.number('connected_clients') ?? Infinity) > MAX_CLIENTS) return;
    const [reply] = await this.#ask(key, [['CLIENT', 'LIST']]);
    if (isDenied(reply))
      this.#options.log?.warn(
        'Redis denies CLIENT LIST, so the exporter cannot see sidecars, and reads every hold',
        {
          needs: COMMANDS.connections,
        },
      );
    const listed = Buffer.isBuffer(reply) ? parseClientList(reply.toString('latin1')) : undefined;
    if (listed === undefined) return;
    const others = findOtherExporters(listed, this.#options.connectionName);
    // Just after a restart of Redis, a sidecar that is missing from the list may only be slower to reconnect.
    const mayBeEarly = this.otherExporters !== undefined && askedMs - this.#connectedMs < RECONNECT_MS;
    if (others !== 'none' || !mayBeEarly) this.otherExporters = others;
    const names = new Map(listed.map(({ address, name }) => [address, name.slice(0, MAX_NAME)]));
    for (const address of names.keys()) this.#closed.delete(address);
    for (const [address, name] of list.names)
      if (name !== '' && !names.has(address)) this.#closed.set(address, name);
    list.names = names;
  }

  async #readProcess(
    { key, ownerInfo: { process } = {} }: Seen,
    where: NonNullable<Library['processName']>,
  ): Promise<void> {
    if (process === undefined) return;
    const askedMs = this.#options.clock.monoMs();
    const last = this.#processes.get(process);
    if (last && (last.name !== undefined || askedMs - last.askedMs < MIN_INTERVAL_MS.process)) return;
    const entry: { askedMs: number; name?: string } = { askedMs };
    this.#processes.set(process, entry);
    const [name, holder] = await this.#ask(key, [
      ['HGET', Buffer.from(where.keyOf(key), 'latin1'), where.field],
      ['GETRANGE', Buffer.from(key, 'latin1'), 0, process.length - 1],
    ]);
    // Discard the name if the lock has changed hands meanwhile, because it then belongs to another process.
    if (String(holder) !== process || name instanceof Error) return;
    entry.name = Buffer.isBuffer(name) ? name.toString('utf8', 0, MAX_NAME) : '';
  }

  /**
   * Sends commands to the key's master. Returns no replies if the master does not answer, or if Redis's ACL has refused
   * the first of these commands before.
   */
  async #ask(key: string, commands: readonly BatchCommand[]): Promise<readonly unknown[]> {
    const name = String(commands[0]?.[0]);
    if (this.#refused.has(name)) return [];
    const nodes = await this.#options.deployment.knownNodes().catch(ignoreFailure);
    const { replies = [] } = (await nodes?.masterOf(key)?.ask(commands).catch(ignoreFailure)) ?? {};
    if (isDenied(replies[0])) this.#refused.add(name);
    return replies;
  }
}
