import type { ReportPort } from './ingest.js';

/** Number of buffered calls at which the buffer is full. A store opens within milliseconds, unless its disk hangs. */
const MAX_CALLS = 600;

/**
 * Buffers the batches of lock clients while their store (the exporter's state for one Redis database) is being opened.
 * `passTo` then replays them.
 */
export class WaitingPort implements ReportPort {
  readonly #calls: ((port: ReportPort) => void)[] = [];

  get isFull(): boolean {
    return this.#calls.length >= MAX_CALLS;
  }

  readonly applyEvents: ReportPort['applyEvents'] = (events, batch) =>
    this.#calls.push((port) => port.applyEvents(events, batch));

  readonly applyHolds: ReportPort['applyHolds'] = (part, batch) =>
    this.#calls.push((port) => port.applyHolds(part, batch));

  readonly heartbeat: ReportPort['heartbeat'] = (batch) => this.#calls.push((port) => port.heartbeat(batch));

  readonly wishes: ReportPort['wishes'] = () => ({});

  passTo(port: ReportPort): void {
    for (const call of this.#calls.splice(0)) call(port);
  }
}
