import type { LockForm } from '../../contract/forms.js';
import type { BatchKey } from '../../contract/wire/batch.js';
import { MAX_DURATION_MS } from '../../contract/wire/constants.js';
import type { LockEvent } from '../../contract/wire/event.js';
import type { PendingEvent } from '../emitter/emitter.js';
import type { RedisRun } from '../redis/redis-run.js';
import type { LockName } from './lock-name.js';

/** Redis's clock when it replied, and which server that was. */
export interface ServerStamp {
  readonly serverUs: number;
  readonly redisRun: RedisRun;
  /** For a release: Redis's clock when the work finished, as a lower bound. */
  readonly settledUs?: number | undefined;
}

/** The hold that an event is about, or a lock that was not granted. */
export interface EventSubject {
  readonly name: LockName;
  readonly owner?: string | undefined;
  readonly fence?: number | undefined;
  readonly form?: LockForm | undefined;
  readonly observer?: SubjectObserver | undefined;
}

/** Sees the events of one call as they happen. */
export interface SubjectObserver {
  onEvent(subject: EventSubject, event: EventFields): void;
}

/** Fields that {@link ClientEvent} adds by itself. */
type AddedField =
  | 'atMs'
  | 'resource'
  | 'lock'
  | 'keyBase64'
  | 'owner'
  | 'fence'
  | 'form'
  | 'serverUs'
  | 'serverId'
  | 'settledUs';

/** Fields that the code which reports the event fills in. */
export type EventFields<Event = LockEvent> = Event extends LockEvent ? Omit<Event, AddedField> : never;

/**
 * Outcomes that are sent at once: the lock is no longer owned (`expired`, `stolen`), the storage refused a stale
 * fencing token (`rejected`), or a business action took effect twice (`unabsorbed`).
 */
const URGENT_OUTCOMES: ReadonlySet<string> = new Set(['expired', 'stolen', 'rejected', 'unabsorbed']);

/**
 * One event of a lock client. Digests and the server id are added when the batch is built, so that the lock operation is
 * not delayed, and because the run id of a new connection is known only a little later.
 */
export class ClientEvent implements PendingEvent {
  readonly urgent: boolean;
  readonly #subject: EventSubject;
  readonly #event: Record<string, unknown>;
  readonly #atMs: number;
  readonly #server: ServerStamp | undefined;
  /**
   * The Redis server that the client was connected to at the time of the event. The event's batch names this server.
   */
  readonly #current: RedisRun;

  constructor(
    subject: EventSubject,
    fields: EventFields,
    atMs: number,
    server: ServerStamp | undefined,
    current: RedisRun,
  ) {
    this.urgent = fields.kind === 'lost' || ('outcome' in fields && URGENT_OUTCOMES.has(fields.outcome));
    this.#subject = subject;
    this.#event = fields;
    this.#atMs = atMs;
    this.#server = server;
    this.#current = current;
  }

  get lock(): string {
    return this.#subject.name.lock;
  }

  /**
   * The lock's key, if it should be sent with the batch. A contended acquire always sends it, because the exporter
   * needs the key of a hot lock, and this client may seldom get a grant, whose event would carry the key.
   */
  get batchKey(): BatchKey | undefined {
    const { name } = this.#subject;
    const { kind, outcome, attempts } = this.#event;
    const wasRefused =
      kind === 'acquire' && (outcome === 'contended' || outcome === 'timeout' || Number(attempts) > 1);
    return wasRefused ? name.requiredBatchKey : name.batchKey;
  }

  /** Completes the event with its common fields. Returns the same object each time. */
  encode(): LockEvent {
    const { name, owner, fence, form } = this.#subject;
    const event = this.#event;
    event.atMs = this.#atMs;
    event.resource = name.resource;
    event.lock = name.lock;
    if (form !== undefined) event.form = form;
    if (owner !== undefined) event.owner = owner;
    if (fence !== undefined && event.kind !== 'duplicate') event.fence = fence;
    if (event.outcome === 'acquired' && name.keyBase64 !== undefined) event.keyBase64 = name.keyBase64;
    if (this.#server !== undefined) this.#addServer(event, this.#server);
    return event as unknown as LockEvent;
  }

  /**
   * Adds the Redis timestamps, and `serverId` if they come from another server than the batch names. If they come from
   * an earlier connection whose server id is unknown, adds nothing, because the exporter might compare times of two
   * clocks.
   */
  #addServer(event: Record<string, unknown>, { serverUs, settledUs, redisRun }: ServerStamp): void {
    const isOther = redisRun !== this.#current;
    if (isOther && redisRun.id === undefined) return;
    event.serverUs = serverUs;
    if (isOther && redisRun.id !== this.#current.id) event.serverId = redisRun.id;
    if (settledUs !== undefined) event.settledUs = settledUs;
  }
}

/** The reason fields of a result, if it has any. */
export function reasonOf(result: object): { reason?: string; redisCode?: string } {
  const { reason, redisCode } = result as { reason?: string; redisCode?: string };
  if (reason === undefined) return {};
  return redisCode === undefined ? { reason } : { reason, redisCode };
}

/** Clamps to the contract's range and rounds to µs, because more digits are noise and cost bytes. */
export function duration(ms: number): number {
  const bounded = Math.min(Math.max(ms, 0), MAX_DURATION_MS);
  return Math.round(bounded * 1000) / 1000;
}
