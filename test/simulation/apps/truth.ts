import type { Client } from '../redis/client.js';
import type { Change, Entry } from '../redis/keyspace.js';
import type { ModelRedis } from '../redis/server.js';
import type { EntryOf } from '../scenario.js';
import type { AppProcess } from './process.js';

/** What really happened to one lock, from its grant on. Times are monotonic. */
export interface Hold {
  readonly key: string;
  readonly grantedMs: number;
  readonly grantedOn: Client;
  /** The process that does the work. */
  process: AppProcess;
  /** The last grant or renewal. */
  renewedMs: number;
  leaseEndMs: number;
  /** The longest healthy hold of its resource that was released before the grant; 0 without one. */
  readonly usualMs: number;
  incident?: EntryOf<'incident'>;
  /** When the key ended. `deleted`: by somebody else than its holder. */
  end?: { readonly how: 'released' | 'expired' | 'deleted' | 'evicted'; readonly atMs: number };
  /** When the work ended. `left`: it ended, and the key was meant to stay. */
  done?: { readonly how: 'finished' | 'left' | 'killed'; readonly atMs: number };
  /** The holder's first command after it had lost the key. */
  back?: { readonly atMs: number; readonly on: Client };
}

/** One call for a lock. The commands that a caller sends belong to its latest call. */
export interface Call {
  readonly key: string;
  readonly process: AppProcess;
  hold?: Hold;
}

/** Whether work went on after its lock had ended. */
export function isLost({ end, done }: Hold): boolean {
  return end !== undefined && end.how !== 'released' && (done === undefined || done.atMs > end.atMs);
}

/** Follows the locks of one application in the server itself, so that no library can be mistaken about them. */
export class Truth {
  /** In the order of their grants. */
  readonly holds: Hold[] = [];
  readonly losses: Hold[] = [];
  /** The times at which calls ended, all of them and the refused ones, and the times of renewals. */
  readonly times = { calls: [] as number[], failedCalls: [] as number[], renewals: [] as number[] };
  readonly #server: ModelRedis;
  readonly #open = new Map<string, Hold>();
  #acting: { readonly call: Call | undefined; readonly client: Client } | undefined;
  #usualMs = 0;

  constructor(server: ModelRedis) {
    this.#server = server;
    server.keys.observe((name, change, entry) => this.#onChange(name, change, entry));
  }

  /** Runs a command of this call. */
  during<T>(call: Call | undefined, client: Client, execute: () => T): T {
    this.#acting = { call, client };
    const result = execute();
    this.#acting = undefined;
    if (call?.hold && isLost(call.hold)) call.hold.back ??= { atMs: this.#server.clock.monoMs(), on: client };
    return result;
  }

  #onChange(name: string, change: Change, entry: Entry): void {
    const { clock } = this.#server;
    const nowMs = clock.monoMs();
    const leaseEndMs = nowMs + entry.expiresMs - clock.wallMs();
    if (change === 'created' && this.#acting?.call?.key === name)
      this.#grant(this.#acting.call, this.#acting.client);
    const hold = this.#open.get(name);
    if (hold === undefined) return;
    if (change === 'expired') this.#end(hold, { how: 'expired', atMs: leaseEndMs });
    else if (change === 'evicted') this.#end(hold, { how: 'evicted', atMs: nowMs });
    else if (change === 'deleted')
      this.#end(hold, { how: this.#acting?.call?.hold === hold ? 'released' : 'deleted', atMs: nowMs });
    else hold.leaseEndMs = leaseEndMs;
    if (change !== 'renewed' || nowMs === hold.renewedMs || hold.done) return;
    hold.renewedMs = nowMs;
    this.times.renewals.push(nowMs);
  }

  #grant(call: Call, grantedOn: Client): void {
    const { key, process } = call;
    const nowMs = this.#server.clock.monoMs();
    const times = { grantedMs: nowMs, renewedMs: nowMs, leaseEndMs: Number.POSITIVE_INFINITY };
    call.hold = {
      key,
      process,
      grantedOn,
      ...times,
      usualMs: this.#usualMs,
    };
    this.#open.set(key, call.hold);
    this.holds.push(call.hold);
  }

  #end(hold: Hold, end: NonNullable<Hold['end']>): void {
    hold.end = end;
    this.#open.delete(hold.key);
    if (isLost(hold)) this.losses.push(hold);
    if (end.how !== 'released') return;
    if (hold.incident === undefined) this.#usualMs = Math.max(this.#usualMs, end.atMs - hold.grantedMs);
  }
}
