import { expect, it } from 'vitest';
import { lockId } from '../../../../contract/lock-id.js';
import type { LockEvent } from '../../../../contract/wire/event.js';
import { MAX_EVIDENCE } from '../../../../exporter/findings/evidence.js';
import { timelineText } from '../../../../exporter/text/timeline.js';
import { acquired, BATCH, lost, release } from '../../../unit/exporter/sources/client/events.js';
import { makeStore, START_MS } from '../../../unit/exporter/store/make-store.js';

const TRACE = '4bf92f3577b34da6a3ce929d0e0e4736';
const lock = lockId('orders', 'lock:stock:1');

/** One busy lock, on which holders overrun when the test says so. */
function busyLock() {
  const bench = makeStore({ argv: ['--reveal-keys'] });
  let serverUs = START_MS * 1000;
  const apply = (...events: LockEvent[]) => bench.store.clientEvents.applyEvents(events, BATCH);
  const grant = (more = {}) => {
    serverUs += 1000;
    const hold = { lock, owner: serverUs.toString(16).padStart(16, '0'), fence: serverUs };
    apply(acquired({ ...hold, serverUs, keyBase64: btoa('lock:stock:1'), ...more }));
    return hold;
  };
  const end = (hold: object, more = {}) => {
    serverUs += 1000;
    apply(release({ ...hold, outcome: 'released', lost: false, serverUs, settledUs: serverUs, ...more }));
  };
  const others = (count: number) => {
    for (let n = 0; n < count; n += 1) end(grant());
  };
  const endLate = (hold: object) =>
    end(hold, {
      outcome: 'expired',
      lost: true,
      latestFence: serverUs - 1000,
      latestGrantUs: serverUs - 1000,
    });
  return { ...bench, apply, grant, others, endLate };
}

it.each([
  ['noticed its loss at once', true],
  ['was paused until its grant had left the timeline', false],
])('each overlap finding on a busy lock keeps the grant entry of a holder that %s', (_, isPrompt) => {
  const { answers, apply, grant, others, endLate } = busyLock();
  const holds = Array.from({ length: 30 }, (_, n) => {
    const hold = grant({ leaseMs: 301, traceId: `trace-${n}` });
    if (isPrompt) apply(lost(hold));
    others(100);
    if (!isPrompt) apply(lost(hold));
    endLate(hold);
    others(100);
    return hold;
  });
  const findings = answers.findings().findings.toReversed();
  expect(findings.map(({ kind, key }) => [kind, key])).toEqual(Array(30).fill(['overlap', 'lock:stock:1']));
  for (const [n, { id }] of findings.entries()) {
    const { entries = [], holder } = answers.finding(id) ?? {};
    const own = entries.filter(({ owner }) => owner === holds[n]?.owner);
    expect(own.map(({ kind }) => kind)).toEqual(
      expect.arrayContaining(['acquire', 'lost', 'release', 'overlap']),
    );
    expect([holder?.traceId, own[0]?.traceId, own[0]?.serverUs]).toEqual([
      `trace-${n}`,
      `trace-${n}`,
      holds[n]?.fence,
    ]);
    expect(entries.length).toBeLessThanOrEqual(MAX_EVIDENCE);
  }
});

it('the finding id logged for a loss resolves to the overlap that replaced it, and log and timeline show the trace id', () => {
  const { answers, apply, grant, others, endLate, lines } = busyLock();
  const hold = grant({ traceId: TRACE });
  apply(lost(hold));
  others(1);
  endLate(hold);
  const id = String(lines[0]?.id);
  expect(lines).toMatchObject(Array(2).fill({ id, traceId: TRACE }));
  expect(answers.finding(id)).toMatchObject({ kind: 'overlap', loss: { by: 'renew' } });
  expect(timelineText(answers.timeline(lock))).toContain(`trace ${TRACE}`);
  expect(answers.finding('000000000000')).toBeUndefined();
});

it('the timeline of a busy lock begins with its last finding, and says that entries are missing', () => {
  const { answers, apply, grant, others } = busyLock();
  apply(lost(grant()));
  others(500);
  const { entries, omitted } = answers.timeline(lock);
  expect(entries.slice(0, 2).map(({ kind }) => kind)).toEqual(['acquire', 'lost']);
  expect(omitted).toEqual({ after: 34, entries: 1002 - entries.length });
});
