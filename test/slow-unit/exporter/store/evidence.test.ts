import { expect, it } from 'vitest';
import { lockId } from '../../../../contract/lock-id.js';
import type { LockEvent } from '../../../../contract/wire/event.js';
import { MAX_EVIDENCE } from '../../../../exporter/findings/evidence.js';
import { NOBODY } from '../../../../exporter/findings/finding.js';
import { judgeFinding } from '../../../../exporter/findings/kinds.js';
import { findingFacts } from '../../../../exporter/text/finding.js';
import { timelineText } from '../../../../exporter/text/timeline.js';
import { findingPage } from '../../../../exporter/web/lock-page.js';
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

it.each([
  [0, 1, 'It is not known whether anybody else had the lock.'],
  [1, 1, 'Another holder has had the lock since, possibly during this work.'],
  [5, 1, 'At least 5 other holders have had the lock since, possibly during this work.'],
  [5, 9000, 'Another holder had the lock during this work. At least 5 other holders have had it so far.'],
])(
  'a finding whose work goes on counts %d later holders, if its loss was noticed after %d ms',
  (count, sinceGrantMs, text) => {
    const { answers, apply, grant, others } = busyLock();
    apply(lost({ ...grant(), sinceGrantMs }));
    others(count);
    const finding = answers.finding(answers.findings().findings[0]?.id ?? '');
    expect(finding && Object.fromEntries(findingFacts(finding, START_MS)).Damage).toContain(text);
  },
);

it.each([3, 23, 200])('a finding accounts for %d other holders, and draws each with its end', (count) => {
  const { answers, apply, grant, others, endLate } = busyLock();
  const hold = grant();
  apply(lost(hold));
  others(count);
  endLate(hold);
  const finding = answers.finding(answers.findings().findings[0]?.id ?? '');
  if (!finding) throw new Error('no finding');
  expect(finding.isTimelineCut).toBe(count === 200 || undefined);
  expect(Object.fromEntries(findingFacts(finding, START_MS)).Damage).toContain(
    `At least ${count} other holders`,
  );
  const page = findingPage(finding, START_MS);
  expect(page).not.toContain('· no end seen');
  const leftOut = Number(/Not drawn: at least (\d+) other/.exec(page)?.[1] ?? 0);
  expect((page.match(/<g>/g)?.length ?? 0) - 1 + leftOut).toBe(count);
  expect(page.includes('holders and commits may be missing')).toBe(count === 200);
  const other = Object.fromEntries(findingFacts(finding, START_MS)).Other ?? '';
  expect((other.match(/\(\w{8}\)/g)?.length ?? 0) + Number(/(\d+) more/.exec(other)?.[1] ?? 0)).toBe(count);
});

it('a finding keeps the next holder, however many commits of the running work came first', () => {
  const { answers, apply, grant, others } = busyLock();
  const hold = grant();
  apply(lost({ ...hold, sinceGrantMs: 1 }));
  for (let n = 0; n < 2 * MAX_EVIDENCE; n += 1)
    apply({ ...hold, kind: 'commit', resource: 'stock', atMs: START_MS + 5, sinceGrantMs: 0 });
  others(1);
  expect(answers.findings().findings[0]?.damage).toMatchObject({
    otherHolder: 'unknown',
    nextHolder: { owner: expect.any(String) },
  });
});

it('a hold with more commits than its finding keeps says so, and keeps its end', () => {
  const { answers, apply, grant, endLate } = busyLock();
  const hold = grant();
  apply(lost(hold));
  for (let n = 0; n < 2 * MAX_EVIDENCE; n += 1)
    apply({ ...hold, kind: 'commit', resource: 'stock', atMs: START_MS + 5, sinceGrantMs: n });
  endLate(hold);
  const { entries = [], isTimelineCut } = answers.finding(answers.findings().findings[0]?.id ?? '') ?? {};
  expect(isTimelineCut).toBe(true);
  expect(entries.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['acquire', 'lost', 'release']));
});

it('the finding of a silent holder no longer asks whether it died once it has reported back', async () => {
  const { answers, apply, grant, clock, store } = busyLock();
  const hold = grant();
  const silent = { lock, resource: 'stock', holder: { ...NOBODY, ...hold }, takenOver: false, certain: true };
  store.clientEvents.publish([{ kind: 'abandoned', ...silent }]);
  const advice = () =>
    answers.findings().findings.flatMap((one) => (one.kind === 'abandoned' ? judgeFinding(one).advice : []));
  grant();
  expect(advice()).toEqual([expect.stringContaining('whether its process died')]);
  await clock.advance(4000);
  apply(lost(hold));
  expect(advice()).toEqual([expect.stringContaining('Its process did not die')]);
});
