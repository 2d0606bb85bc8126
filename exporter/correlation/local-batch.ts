import type { Clock } from '../../contract/clock.js';
import type { BatchFacts } from '../ledger/ports.js';

/** A stand-in batch for events that the exporter creates itself. @param app shown in timelines */
export function localBatch(app: string, clock: Clock): BatchFacts {
  return {
    producer: 'redis',
    app,
    instance: '',
    serverId: undefined,
    seq: 0,
    startedAtMs: 0,
    sentAtMs: clock.wallMs(),
    receivedMonoMs: clock.monoMs(),
    commandTimeoutMs: 0,
    eventsLost: false,
    closing: false,
  };
}
