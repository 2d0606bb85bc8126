import type { LostEvent } from '../../../../contract/wire/event.js';
import { NOBODY } from '../../../../exporter/findings/finding.js';
import type { ClientEvent } from '../../../../exporter/model/events.js';
import type { NoteStream, StreamEntry } from '../../../../exporter/sources/notes/note-stream.js';
import { readSeries } from '../metrics/page-reader.js';
import { acquired, BATCH, lost } from '../sources/client/events.js';
import { makeStore, type TestStoreOptions } from './make-store.js';
import { at, HOLD, KEY, LATE, TOKEN } from './marked-hold.js';

const LOSS = lost({ ...HOLD, by: 'deadline', sinceGrantMs: 1000, leaseMs: 1000 });

export function noteOf(change: Partial<LostEvent> = {}, more = {}): string {
  const sender = { v: 1, store: 'orders', app: BATCH.app, instance: BATCH.instance };
  const hold = { keyBase64: btoa(KEY), grantUs: at(0), watchdog: false };
  return JSON.stringify({ ...sender, ...hold, delayMs: 0, ...more, event: { ...LOSS, ...change } });
}

/** A store that has watched the grant of a lock, whose lease has just ended. */
export async function bench(options: TestStoreOptions = {}) {
  const entries: StreamEntry[] = [];
  const notes = { state: 'ok' as NoteStream['state'], read: async () => entries, retry() {} };
  const made = makeStore({ ...options, notes });
  const { store, clock, watch, conclude, metrics, answers } = made;
  const connections = { others: 'some', state: 'starting', ask() {} };
  made.sources.connections = connections;
  watch(KEY, { state: 'there', type: 'string', leftMs: 1000, owner: HOLD.owner, reply: Buffer.from(TOKEN) });
  await clock.advance(1050);
  const post = (event: ClientEvent) => store.clientEvents.applyEvents([event], BATCH);
  const write = (json: string, ageMs = 0, idMs = 1) =>
    entries.push({
      id: `${idMs}-${entries.length}`,
      json: Buffer.from(json),
      ageMs,
      isAfterReconnect: false,
    });
  const wait = async (seconds = 6) => {
    for (let second = 0; second < seconds; second += 1) {
      store.tick();
      await clock.advance(1000);
    }
  };
  const steps: Record<string, () => unknown> = {
    grant: () => post(acquired(HOLD)),
    note: () => write(noteOf()),
    post: () => post(LOSS),
    expiry: () => watch(KEY),
    trace: () => conclude({ kind: 'lost', by: 'release', ...LATE }, 'always'),
    report: () => store.reportedLosses.add({ key: KEY, holder: undefined, holdMs: 1000, leaseMs: 1000 }),
    sample: () =>
      store.clientEvents.publish([
        {
          kind: 'ghost_holder',
          ...HOLD,
          holder: { ...NOBODY, owner: HOLD.owner, grantUs: at(0) },
          found: undefined,
          seenUs: at(1050),
          serverId: 's1',
        },
      ]),
    overlap: () =>
      store.clientEvents.publish([
        {
          kind: 'overlap',
          ...HOLD,
          holder: { ...NOBODY, owner: HOLD.owner, grantUs: at(0) },
          other: NOBODY,
          others: [],
          moreOthers: 0,
          provenBy: 'release',
          serverId: 's1',
          fromUs: at(1020),
          untilUs: undefined,
        },
      ]),
    maxHold: () => post({ ...LOSS, by: 'max_hold' }),
    outlivedPost: () => post({ ...LOSS, isAfterMaxHold: true }),
    outlivedNote: () => write(noteOf({ isAfterMaxHold: true })),
  };
  const play = async (order: string) => {
    for (const step of order.split(' ')) {
      steps[step]?.();
      await wait();
    }
  };
  /** The series above 0, by one label. */
  const values = async (family: string, label: string): Promise<Record<string, number>> =>
    Object.fromEntries(
      [...(await readSeries(metrics))]
        .filter(([name, value]) => name.startsWith(`redis_lock_${family}{`) && value > 0)
        .map(([name, value]) => [new RegExp(`${label}="(.*?)"`).exec(name)?.[1], value]),
    );
  return {
    ...made,
    notes,
    connections,
    write,
    wait,
    steps,
    play,
    values,
    counts: () => values('lost_total', 'detected_by'),
    times: () => values('last_event_timestamp_seconds', 'kind'),
    findings: () => answers.findings().findings,
  };
}
