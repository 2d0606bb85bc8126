import type { Clock } from '../../../contract/clock.js';
import { MAX_NOTES, NOTE_FIELD, NOTES_KEY, NOTES_TTL_MS } from '../../../contract/loss-notes.js';
import { US_PER_MS } from '../../model/basics.js';
import type { Deployment, SampledNode } from '../../redis/deployment.js';
import { ignoreFailure, isCommandRefused, isLastingRefusal, redisReasonOf } from '../../redis/errors.js';
import { readTimeUs } from '../../redis/metered-commands.js';

// When a lock client loses a lock, it writes a "note" about the loss to a Redis stream, besides reporting it over HTTP.
// This file polls that stream.

/**
 * A stream larger than this is not read, because Redis has no command that returns only part of a huge entry. Lock
 * clients keep the stream below that.
 */
const MAX_STREAM_BYTES = 16 * 2 ** 20;
/** Entries in one reply, so that reading a full stream does not block Redis for long. */
const PAGE_ENTRIES = 250;
/** How long to stop polling after Redis refuses the read. It is long, because each refused command adds to ACL LOG. */
const REFUSED_MS = 900_000;
/** The stream's expiry time counts as unchanged if two reads of it differ by no more than this. */
const SAME_EXPIRY_MS = 20;

/** A reason why the stream cannot be read, which persists until an operator fixes it. */
export type NoteProblem = 'refused' | 'wrong_type' | 'too_large';

export interface StreamEntry {
  readonly id: string;
  /** The note as JSON. Undefined if the entry has no field `NOTE_FIELD`. */
  readonly json: Buffer | undefined;
  /** Time since it was written, by Redis's clock. Negative if its id is ahead of that clock. */
  readonly ageMs: number;
  /** The entry was read shortly after a reconnect, so a failover may just have happened. */
  readonly isAfterReconnect: boolean;
}

/**
 * How far the stream was read on one connection. It is reset after a reconnect, because the new connection may lead to
 * another server with different entry ids.
 */
interface Position {
  readonly node: SampledNode;
  readonly connection: number;
  /** Monotonic time at which this connection replaced the previous one; -Infinity for the first connection. */
  readonly reconnectedMs: number;
  /** The lowest id that was not read yet. Undefined before the first reading. */
  nextId?: string;
  /** Size and expiry of the stream at the last reading. */
  bytes?: number | undefined;
  expiresMs?: number;
  isSizeRefused?: boolean;
  refusedUntilMs?: number;
}

/** If a failover caused a reconnect, the reader of change notifications detects the failover within this time. */
export const RECONNECT_MS = 3000;

/**
 * Reads the stream of notes from the master that has its key. While the stream does not exist, a poll costs one
 * command.
 */
export class NoteStream {
  /**
   * Whether the stream can be read. It is `unknown` before the first complete read, and while Redis redirects the key to
   * another node. An outage does not change it.
   */
  state: 'unknown' | 'ok' | NoteProblem = 'unknown';
  readonly #deployment: Pick<Deployment, 'nodes' | 'knownNodes'>;
  readonly #clock: Clock;
  #position: Position | undefined;

  constructor(deployment: Pick<Deployment, 'nodes' | 'knownNodes'>, clock: Clock) {
    this.#deployment = deployment;
    this.#clock = clock;
  }

  /** Lets the next poll try again at once, if polling is paused because Redis refused the read. */
  retry(): void {
    if (this.state === 'refused') this.#position = undefined;
  }

  /**
   * Returns the new entries, oldest first. Entries may be repeated after a reconnect, or if the stream seems recreated.
   * @param maxAgeMs older entries may be skipped, and are not returned later either
   */
  async read(maxAgeMs = NOTES_TTL_MS): Promise<StreamEntry[]> {
    const position = await this.#locate();
    if (position === undefined || this.#clock.monoMs() < (position.refusedUntilMs ?? -Infinity)) return [];
    const size = await sizeOf(position);
    if (size instanceof Error) return this.#failed(size, position);
    const bytes = typeof size === 'number' ? size : undefined;
    // Skip the read if the stream does not exist. The first poll reads anyway, to test the Redis user's ACL
    // permissions.
    if (size === null && this.state === 'ok' && position.nextId === '-') return [];
    if (this.state === 'wrong_type' && bytes !== undefined && bytes === position.bytes) return [];
    if ((bytes ?? 0) <= MAX_STREAM_BYTES) return this.#readEntries(position, bytes, maxAgeMs);
    this.state = 'too_large';
    return [];
  }

  async #locate(): Promise<Position | undefined> {
    const node = (await this.#deployment.knownNodes().catch(ignoreFailure))?.masterOf(NOTES_KEY);
    if (node === undefined || node.redis.errorReason() !== undefined) return undefined;
    const [before, connection] = [this.#position, node.redis.connections()];
    if (before?.node !== node || before.connection !== connection)
      this.#position = { node, connection, reconnectedMs: before ? this.#clock.monoMs() : -Infinity };
    return this.#position;
  }

  async #readEntries(
    position: Position,
    bytes: number | undefined,
    maxAgeMs: number,
  ): Promise<StreamEntry[]> {
    const { node, nextId = '-', bytes: bytesBefore, expiresMs: expiryBefore = 0 } = position;
    const pageUpTo = (id: string) => ['XREVRANGE', NOTES_KEY, id, nextId, 'COUNT', PAGE_ENTRIES] as const;
    const [reply, leftMs, time] = await node.redis.batch([pageUpTo('+'), ['PTTL', NOTES_KEY], ['TIME']]);
    position.bytes = bytes;
    if (!Array.isArray(reply)) return this.#failed(reply, position);
    const nowMs = (readTimeUs(time) ?? this.#clock.wallMs() * US_PER_MS) / US_PER_MS;
    const isAfterReconnect = this.#clock.monoMs() - position.reconnectedMs < RECONNECT_MS;
    const entries = reply.flatMap((entry) => entryOf(entry) ?? []);
    for (let page: unknown[] = reply; page.length === PAGE_ENTRIES && entries.length < MAX_NOTES;) {
      const oldest = entries.at(-1);
      if (!oldest || nowMs - Number.parseInt(oldest.id, 10) > maxAgeMs) break;
      const [older] = await node.redis.batch([pageUpTo(oldest.id)]);
      if (!Array.isArray(older)) return this.#failed(older, position);
      page = older;
      const unread = page.flatMap((entry) => entryOf(entry) ?? []).filter(({ id }) => id !== oldest.id);
      if (unread.length === 0) break;
      entries.push(...unread);
    }
    entries.reverse();
    this.state = 'ok';
    const last = entries.at(-1);
    position.expiresMs = Number(leftMs) > 0 ? nowMs + Number(leftMs) : 0;
    // If the size or expiry has changed without a new entry, the stream was deleted and may have been recreated with
    // lower ids. Then read it from the start next time.
    const hasChanged = bytes !== bytesBefore || Math.abs(position.expiresMs - expiryBefore) > SAME_EXPIRY_MS;
    if (last) position.nextId = idAfter(last.id);
    else position.nextId = hasChanged ? '-' : nextId;
    return entries.map((one) => ({ ...one, ageMs: nowMs - Number.parseInt(one.id, 10), isAfterReconnect }));
  }

  async #failed(reply: unknown, position: Position): Promise<[]> {
    if (redisReasonOf(reply) === 'moved') {
      this.state = 'unknown';
      await this.#deployment.nodes().catch(ignoreFailure);
    } else if (isLastingRefusal(reply)) {
      this.state = String(reply).includes('WRONGTYPE') ? 'wrong_type' : 'refused';
      position.nextId = '-';
      if (this.state === 'refused') position.refusedUntilMs = this.#clock.monoMs() + REFUSED_MS;
    }
    return [];
  }
}

/**
 * Returns the reply to MEMORY USAGE for the stream. Undefined if the server refuses that command; the stream is then
 * read without a size check.
 */
async function sizeOf(position: Position): Promise<unknown> {
  if (position.isSizeRefused) return undefined;
  const [reply] = await position.node.redis.batch([['MEMORY', 'USAGE', NOTES_KEY, 'SAMPLES', MAX_NOTES]]);
  const isAboutKey = ['moved', 'no_permission'].includes(redisReasonOf(reply)) && !isCommandRefused(reply);
  position.isSizeRefused = isLastingRefusal(reply) && !isAboutKey;
  return position.isSizeRefused ? undefined : reply;
}

function entryOf(reply: unknown): Pick<StreamEntry, 'id' | 'json'> | undefined {
  const [id, fields]: unknown[] = Array.isArray(reply) ? reply : [];
  if (!/^\d+-\d+$/.test(String(id)) || !Array.isArray(fields)) return undefined;
  const json: unknown = fields.find((_, at) => at % 2 === 1 && String(fields[at - 1]) === NOTE_FIELD);
  return { id: String(id), json: Buffer.isBuffer(json) ? json : undefined };
}

/** The next possible stream id after `id`. It is needed because Redis before 6.2 has no exclusive ranges. */
function idAfter(id: string): string {
  const [ms = '', sequence = ''] = id.split('-');
  const next = BigInt(sequence) + 1n;
  return next < 2n ** 64n ? `${ms}-${next}` : id;
}
