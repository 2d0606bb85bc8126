import type { Clock } from '../../../contract/clock.js';
import { MAX_NOTES, NOTE_FIELD, NOTES_KEY } from '../../../contract/loss-notes.js';
import { US_PER_MS } from '../../model/basics.js';
import type { Deployment, SampledNode } from '../../redis/deployment.js';
import { ignoreFailure, isCommandRefused, isLastingRefusal, redisReasonOf } from '../../redis/errors.js';
import { readTimeUs } from '../../redis/metered-commands.js';

/** Lock clients keep the stream below 1 MB. A far larger one is not read, because no command cuts an entry short. */
const MAX_STREAM_BYTES = 16 * 2 ** 20;
/** Pause after a refusal. It is long, because each refused command adds to ACL LOG. */
const REFUSED_MS = 900_000;
/** Two readings of one expiry differ by less than this. */
const SAME_EXPIRY_MS = 20;

/** A reason why notes cannot be read, which lasts until somebody acts. */
export type NoteProblem = 'refused' | 'wrong_type' | 'too_large';

export interface StreamEntry {
  readonly id: string;
  /** Undefined if the entry lacks the field. */
  readonly json: Buffer | undefined;
  /** Time since it was written, by Redis's clock. Negative if its id is ahead of that clock. */
  readonly ageMs: number;
  /** It was found on a new connection, so a failover may just have happened. */
  readonly isAfterReconnect: boolean;
}

/** Progress on one connection. Another connection may lead to another server, whose ids need not continue these. */
interface Position {
  readonly node: SampledNode;
  readonly connection: number;
  /** Monotonic time at which it replaced another connection. */
  readonly reconnectedMs: number;
  /** The lowest id that was not read yet. Undefined before the first reading. */
  nextId?: string;
  /** Size and expiry of the stream at the last reading. */
  bytes?: number | undefined;
  expiresMs?: number;
  isSizeRefused?: boolean;
  refusedUntilMs?: number;
}

/** The watch has noticed a failover within this time after a reconnect. */
export const RECONNECT_MS = 3000;

/** Reads the stream of loss notes on its master. While there is no stream, a reading is one command. */
export class NoteStream {
  /** `unknown` before the first answer, and while another node has the stream. An outage does not change it. */
  state: 'unknown' | 'ok' | NoteProblem = 'unknown';
  readonly #deployment: Pick<Deployment, 'nodes' | 'knownNodes'>;
  readonly #clock: Clock;
  #position: Position | undefined;

  constructor(deployment: Pick<Deployment, 'nodes' | 'knownNodes'>, clock: Clock) {
    this.#deployment = deployment;
    this.#clock = clock;
  }

  /** Ends the pause after a refusal. */
  retry(): void {
    if (this.state === 'refused') this.#position = undefined;
  }

  /** The new entries, the oldest first. After a reconnect or a change of the ids, earlier entries come again. */
  async read(): Promise<StreamEntry[]> {
    const position = await this.#locate();
    if (position === undefined || this.#clock.monoMs() < (position.refusedUntilMs ?? -Infinity)) return [];
    const size = await sizeOf(position);
    if (size instanceof Error) return this.#failed(size, position);
    const bytes = typeof size === 'number' ? size : undefined;
    // The first reading goes on without a stream, because it shows whether the user has the right.
    if (size === null && this.state === 'ok' && position.nextId === '-') return [];
    if (this.state === 'wrong_type' && bytes !== undefined && bytes === position.bytes) return [];
    if ((bytes ?? 0) <= MAX_STREAM_BYTES) return this.#readEntries(position, bytes);
    this.state = 'too_large';
    return [];
  }

  async #locate(): Promise<Position | undefined> {
    const node = (await this.#deployment.knownNodes().catch(ignoreFailure))?.masterOf(NOTES_KEY);
    // After a refused SELECT, the connection would read another database.
    if (node === undefined || node.redis.errorReason() !== undefined) return undefined;
    const [before, connection] = [this.#position, node.redis.connections()];
    if (before?.node !== node || before.connection !== connection)
      this.#position = { node, connection, reconnectedMs: before ? this.#clock.monoMs() : -Infinity };
    return this.#position;
  }

  async #readEntries(position: Position, bytes: number | undefined): Promise<StreamEntry[]> {
    const { node, nextId = '-', bytes: bytesBefore, expiresMs: expiryBefore = 0 } = position;
    const [reply, leftMs, time] = await node.redis.batch([
      ['XREVRANGE', NOTES_KEY, '+', nextId, 'COUNT', MAX_NOTES],
      ['PTTL', NOTES_KEY],
      ['TIME'],
    ]);
    position.bytes = bytes;
    if (!Array.isArray(reply)) return this.#failed(reply, position);
    this.state = 'ok';
    const nowMs = (readTimeUs(time) ?? this.#clock.wallMs() * US_PER_MS) / US_PER_MS;
    const isAfterReconnect = this.#clock.monoMs() - position.reconnectedMs < RECONNECT_MS;
    const entries = reply.flatMap((entry) => entryOf(entry) ?? []).reverse();
    const last = entries.at(-1);
    position.expiresMs = Number(leftMs) > 0 ? nowMs + Number(leftMs) : 0;
    // A stream that has changed without a higher id was deleted, and its ids may have started again.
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

/** The reply to MEMORY USAGE. Undefined if the server refuses that command, so that the stream is read unmeasured. */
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

/** Servers before Redis 6.2 have no exclusive ranges. */
function idAfter(id: string): string {
  const [ms = '', sequence = ''] = id.split('-');
  const next = BigInt(sequence) + 1n;
  return next < 2n ** 64n ? `${ms}-${next}` : id;
}
