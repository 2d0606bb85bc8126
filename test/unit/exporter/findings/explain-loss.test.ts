import { expect, it } from 'vitest';
import type { LossFacts } from '../../../../contract/loss-cause.js';
import { explainLoss } from '../../../../exporter/findings/explain-loss.js';
import { NOBODY } from '../../../../exporter/findings/finding.js';
import { showFinding } from '../../../../exporter/findings/shown-finding.js';
import type { TimelineEntry } from '../../../../exporter/findings/timeline.js';

const GRANT_MS = 1_000_000;

/** A hold whose work outlasts its lease of 8 s, after the watch has seen one change. */
function judge(seenMs: number, change: Partial<TimelineEntry>, facts: Partial<LossFacts> = {}) {
  const loss = {
    by: 'deadline',
    sinceGrantMs: 8000,
    leaseAgeMs: 8000,
    leaseMs: 8000,
    loopDelayMs: 0,
    ...facts,
  } as const;
  const holder = { ...NOBODY, owner: 'a', grantUs: GRANT_MS * 1000, serverId: 's1' };
  const finding = showFinding(
    { kind: 'lost', resource: 'stock', lock: '', holder, loss, goneUs: undefined, measured: loss },
    { id: '1', store: 'default', foundAtMs: GRANT_MS + 8000 },
  );
  const atMs = GRANT_MS + seenMs;
  const entries = [
    {
      kind: 'release',
      source: 'watch',
      owner: 'a',
      serverId: 's1',
      atMs,
      serverUs: atMs * 1000,
      ...change,
    } as const,
  ];
  const judged = explainLoss(finding, entries);
  expect(explainLoss(judged, entries)).toEqual(judged);
  return [judged.cause, judged.damage?.goneMs];
}

const OTHER_GRANT = { kind: 'acquire', outcome: 'acquired', owner: 'b' } as const;

it.each([
  ['its key goes', {}],
  ['another holder is granted the key', OTHER_GRANT],
])('a lock is gone, and counts as deleted, when %s within the lease', (_name, change) => {
  expect(judge(1000, change)).toEqual(['deleted', 1000]);
});

it.each<[string, Parameters<typeof judge>]>([
  ['the release that follows the deadline of a slow acquire', [7800, {}]],
  ['another reader of a read lock', [1000, OTHER_GRANT, { form: 'read' }]],
  ['one key of a Redlock', [1000, {}, { form: 'redlock' }]],
  ['a time of another server', [1000, { serverId: 's2' }]],
])('%s does not show that the lock went early', (_name, story) => {
  expect(judge(...story)).toEqual(['slow_work', 8000]);
});
