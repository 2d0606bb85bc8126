import type {
  ClientCommand,
  Command,
  Conclusion,
  TracerOptions,
} from '../../../../../../exporter/inference/trace/events.js';
import { createTracer } from '../../../../../../exporter/inference/trace/rules/tracer.js';

export const START_US = 1_800_000_000_000_000;
export const A = 'a1b2c3d4e5f60718293a4b5c6d7e8f90';
export const B = 'b0b1b2b3b4b5b6b7b8b9c0c1c2c3c4c5';
export const SELECTION = {
  locksOf: [],
  resourceOf: (_: number, key: string) => (key.startsWith('k') ? 'keys' : undefined),
};

function commandOf(text: string): Command {
  const [name = '', ...args] = text.trim().split(' ');
  return { name, args };
}

/** Reads `MS CLIENT command | inner command | …`. A client without a colon is a port of one host. */
export function unitOf(line: string): ClientCommand {
  const [ms, client = '', ...rest] = line.split(' ');
  const [outer = '', ...inner] = rest.join(' ').split('|');
  return {
    ...commandOf(outer),
    atUs: START_US + Number(ms) * 1000,
    db: 0,
    client: client.includes(':') ? client : `10.0.0.1:${client}`,
    inner: inner.map(commandOf),
  };
}

export function tracing(options: Partial<TracerOptions> = {}) {
  const events: Conclusion[] = [];
  const emit = (event: Conclusion) => events.push(event);
  const tracer = createTracer({ selection: SELECTION, emit, waitForHolderMs: 60_000, ...options });
  const finish = (lines: readonly string[]) => {
    for (const line of lines) tracer.apply(unitOf(line));
    tracer.interrupt();
    return events.map(summaryOf);
  };
  return { tracer, events, finish };
}

function summaryOf(event: Conclusion): string {
  if (event.kind === 'mistake') return event.mistake;
  if (event.kind === 'lapsed') return event.lapse.by;
  if (event.kind === 'unmatched_release') return event.cause;
  if (event.kind === 'lost' && event.proof === 'connection' && event.isOnlySender)
    return `lost:${event.by}:only_sender`;
  return event.kind === 'lost' ? `lost:${event.by}:${event.proof}` : event.kind;
}
