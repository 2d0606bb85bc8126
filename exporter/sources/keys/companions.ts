import { libraryById } from '../../libraries/all.js';
import type { Companion } from '../../libraries/library.js';
import type { BatchCommand } from '../../redis/connection.js';
import type { SampledNode } from '../../redis/deployment.js';
import { ignoreFailure } from '../../redis/errors.js';
import { KEYS_PER_QUERY } from '../../redis/queries.js';
import type { KnownKey } from './known-key.js';
import { ListenerReader } from './listeners.js';

/** A lock with companions: other keys that its library keeps beside it. */
export interface KeyWithCompanions extends Pick<KnownKey, 'name' | 'leftMs' | 'waiters' | 'listeners'> {
  readonly facts: Pick<KnownKey['facts'], 'companions'> & { readonly library?: string | undefined };
  readonly lastSeen: Pick<KnownKey['lastSeen'], 'serverUs'> & { readonly monoMs?: number };
  /** Number of companion keys that gave the reply that the library expects, among those with `says: 'check'`. */
  passedChecks?: number;
}

interface Lookup {
  readonly key: KeyWithCompanions;
  readonly companion: Companion;
}

/**
 * Maximum number of bytes to read from a key in which a library stores a lock's expiry time. The limit keeps a huge
 * unrelated string of the same name from blocking Redis.
 */
const TIME_BYTES = 64;

/**
 * Reads the companions that a library keeps beside a lock: a queue or channel of waiters, or a key with the lock's
 * expiry time. After NOPERM it reads no companion keys until it reconnects, so that ACL LOG does not fill up.
 */
export class CompanionReader {
  readonly #listeners = new ListenerReader();
  #refusedOn: number | undefined;

  /**
   * Reads each lock's companion keys and channels, and updates its waiters and TTL. If a request fails, the locks stay
   * unchanged. Never rejects.
   * @returns the time that Redis spent on the requests, in µs
   */
  async read(node: SampledNode, keys: Iterable<KeyWithCompanions>): Promise<number> {
    const lookups: Lookup[] = [];
    const withChannels: KeyWithCompanions[] = [];
    for (const key of keys) {
      for (const companion of key.facts.companions) lookups.push({ key, companion });
      if (libraryById(key.facts.library)?.channelsOf) withChannels.push(key);
    }
    let costUs = 0;
    for (let at = 0; at < lookups.length; at += KEYS_PER_QUERY) {
      if (this.#refusedOn === node.redis.connections()) break;
      costUs += await this.#ask(node, lookups.slice(at, at + KEYS_PER_QUERY));
    }
    const { listeners, costUs: channelsUs } = await this.#listeners.read(node, withChannels);
    // Record 0 subscribers only if the lock had some before. Otherwise 0 proves nothing, because waiters may subscribe
    // on another cluster node.
    for (const [key, count] of listeners)
      if (count > 0 || key.listeners) key.listeners = { count, readMs: key.lastSeen.monoMs ?? 0 };
    return costUs + channelsUs;
  }

  async #ask(node: SampledNode, lookups: readonly Lookup[]): Promise<number> {
    const commands = lookups.map(commandOf);
    const answer = await node.ask(commands).catch(ignoreFailure);
    if (answer === undefined) return 0;
    for (const [at, lookup] of lookups.entries()) this.#apply(lookup, answer.replies[at], node);
    return answer.costUs;
  }

  #apply({ key, companion }: Lookup, reply: unknown, node: SampledNode): void {
    if (reply instanceof Error && reply.message.startsWith('NOPERM')) {
      this.#refusedOn = node.redis.connections();
    } else if (companion.says === 'waiters' && typeof reply === 'number') {
      if (reply > 0 || !companion.isRare || key.waiters !== undefined) key.waiters = reply;
    } else if (companion.says === 'check' && reply === companion.expected) {
      key.passedChecks = (key.passedChecks ?? 0) + 1;
    } else if (companion.says === 'expiry' && Buffer.isBuffer(reply) && reply.length > 0) {
      const leftMs = Number(reply.toString('latin1')) * 1000 - key.lastSeen.serverUs / 1000;
      if (Number.isFinite(leftMs)) key.leftMs = Math.max(0, leftMs);
    }
  }
}

function commandOf({ key, companion: { command, keyOf } }: Lookup): BatchCommand {
  const name = Buffer.from(keyOf(key.name), 'latin1');
  return command === 'GETRANGE' ? [command, name, 0, TIME_BYTES - 1] : [command, name];
}
