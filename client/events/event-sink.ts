import { type Channel, channel } from 'node:diagnostics_channel';
import type { Clock } from '../../contract/clock.js';
import type { LockEvent } from '../../contract/wire/event.js';
import type { EventChannel } from '../emitter/emitter.js';
import type { RedisRuns } from '../redis/redis-run.js';
import { withinTime } from '../scheduling/within-time.js';
import { ClientEvent, type EventFields, type EventSubject, type ServerStamp } from './client-event.js';

/** Name of the `node:diagnostics_channel` on which every event is published while somebody subscribes. */
export const DIAGNOSTICS_CHANNEL = 'redis-lock:event';

const EXIT_FLUSH_MS = 500;
/** The caller is promised half a second, and a timer can fire late. */
const CALLER_FLUSH_MS = 450;

/** Message to subscribers of the channel: the event of the contract, without the key. */
export interface DiagnosticsMessage {
  readonly store: string;
  readonly event: LockEvent;
}

/** Passes a lock client's events to the emitter's channel and to diagnostics subscribers. */
export class EventSink {
  readonly #store: string;
  readonly #clock: Clock;
  readonly #redisRuns: RedisRuns;
  readonly #diagnostics: Channel = channel(DIAGNOSTICS_CHANNEL);
  readonly #channel: EventChannel;
  #hasNewLoss = false;
  #flushingLosses: Promise<void> | undefined;

  constructor(store: string, clock: Clock, redisRuns: RedisRuns, eventChannel: EventChannel) {
    this.#store = store;
    this.#clock = clock;
    this.#redisRuns = redisRuns;
    this.#channel = eventChannel;
  }

  /**
   * Emits an event with the current time. Never throws, even if a custom emitter does.
   * @param server set if the event comes from a reply of Redis
   * @param first called with the event before the diagnostics subscribers, because a subscriber may end the process
   */
  emit(
    subject: EventSubject,
    fields: EventFields,
    server?: ServerStamp,
    first?: (event: LockEvent) => void,
  ): void {
    try {
      subject.observer?.onEvent(subject, fields);
      const { current } = this.#redisRuns;
      const event = new ClientEvent(subject, fields, this.#clock.wallMs(), server, current);
      if (fields.kind === 'lost') this.#hasNewLoss = true;
      this.#channel.emit(event);
      first?.(event.encode());
      if (this.#diagnostics.hasSubscribers) this.#publish(event.encode());
    } catch {
      // A faulty channel must not affect the lock.
    }
  }

  /** Whether the events go to another process, and so are lost if this one ends before they are sent. */
  get isRemote(): boolean {
    return this.#channel.flushUrgent !== undefined;
  }

  holdsChanged(): void {
    try {
      this.#channel.holdsChanged();
    } catch {
      // A faulty channel must not affect the lock.
    }
  }

  resendHolds(): void {
    try {
      this.#channel.resendHolds?.();
    } catch {
      // A faulty channel must not affect the lock.
    }
  }

  /**
   * Waits until the loss events so far are posted. Only a new loss starts a new wait, so a dead exporter does not delay
   * later calls.
   */
  flushLosses(): Promise<void> | undefined {
    if (this.#hasNewLoss) this.#flushingLosses = this.#flushUrgent();
    this.#hasNewLoss = false;
    return this.#flushingLosses;
  }

  async #flushUrgent(): Promise<void> {
    try {
      await this.#channel.flushUrgent?.();
    } catch {
      // A faulty channel must not affect the lock.
    }
  }

  /** Sends pending events without closing the channel. */
  async flush(timeoutMs: number, options?: { readonly endsAtFailure: boolean }): Promise<void> {
    try {
      await this.#channel.flush?.(timeoutMs, options);
    } catch {
      // A faulty channel must not keep the client from closing.
    }
  }

  /** Sends pending events while the application waits. An exporter that refuses the connection costs no waiting. */
  flushForCaller(timeoutMs = CALLER_FLUSH_MS): Promise<void> {
    return withinTime(this.flush(timeoutMs, { endsAtFailure: true }), timeoutMs, this.#clock);
  }

  /** Sends pending events before a process that has nothing else to do exits. */
  flushAtExit(): Promise<void> {
    return this.flush(EXIT_FLUSH_MS);
  }

  async close(timeoutMs: number): Promise<void> {
    try {
      await this.#channel.close(timeoutMs);
    } catch {
      // A faulty channel must not keep the client from closing.
    }
  }

  /** Publishes a copy, because the emitter's event must not change. */
  #publish(event: LockEvent): void {
    const { keyBase64: _, ...rest } = event as LockEvent & { keyBase64?: string };
    this.#diagnostics.publish({ store: this.#store, event: rest as LockEvent } satisfies DiagnosticsMessage);
  }
}
