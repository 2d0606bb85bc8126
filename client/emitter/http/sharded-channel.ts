import { shardOf } from '../../../contract/shard.js';
import type { Hold } from '../../../contract/wire/batch.js';
import type { EmitterSource, PendingEvent } from '../emitter.js';
import { type ChannelStats, sumStats } from '../event-tally.js';
import type { HttpEventChannel } from './http-channel.js';

/** Opens the channel to one exporter. */
export type OpenChannel = (source: EmitterSource) => HttpEventChannel;

/**
 * Sends each event to the shard of its lock. Every shard has its own channel, with its own queue, connection and backoff,
 * so a shard that is down or slow delays no other. Its events wait for it, because another shard would not know the
 * lock's other holders.
 */
export class ShardedChannel implements HttpEventChannel {
  readonly #shards: readonly HttpEventChannel[];
  #closing: Promise<void> | undefined;

  constructor(source: EmitterSource, shards: readonly OpenChannel[]) {
    this.#shards = shards.map((open, shard) => open(sourceOfShard(source, shard, shards.length)));
  }

  emit(event: PendingEvent): void {
    this.#shards[this.#shardOf(event)]?.emit(event);
  }

  /** An event without a valid lock id goes to the first shard, whose channel counts it as dropped or rejected. */
  #shardOf(event: PendingEvent): number {
    try {
      return shardOf(event.lock ?? event.encode().lock, this.#shards.length);
    } catch {
      return 0;
    }
  }

  holdsChanged(): void {
    for (const shard of this.#shards) shard.holdsChanged();
  }

  resendHolds(): void {
    for (const shard of this.#shards) shard.resendHolds?.();
  }

  stats(): ChannelStats {
    return sumStats(this.#shards.map((shard) => shard.stats()));
  }

  async flush(timeoutMs: number, options?: { readonly endsAtFailure?: boolean }): Promise<void> {
    await Promise.all(this.#shards.map((shard) => shard.flush?.(timeoutMs, options)));
  }

  async flushUrgent(): Promise<void> {
    await Promise.all(this.#shards.map((shard) => shard.flushUrgent?.()));
  }

  close(timeoutMs?: number): Promise<void> {
    this.#closing ??= Promise.all(this.#shards.map((shard) => shard.close(timeoutMs))).then(() => {});
    return this.#closing;
  }
}

/**
 * Lists only the holds of one shard. The count and the shortest lease remain those of all holds, so every shard gets
 * heartbeats while anything is held, and a grant needs no bookkeeping for each shard.
 */
function sourceOfShard(source: EmitterSource, shard: number, shardCount: number): EmitterSource {
  return {
    store: source.store,
    isStoreSet: source.isStoreSet,
    db: source.db,
    commandTimeoutMs: source.commandTimeoutMs,
    server: () => source.server(),
    holdCount: () => source.holdCount(),
    shortestLeaseMs: () => source.shortestLeaseMs(),
    *holds(): Iterable<Hold> {
      for (const hold of source.holds()) if (shardOf(hold.lock, shardCount) === shard) yield hold;
    },
  };
}
