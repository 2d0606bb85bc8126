import { expect, it } from 'vitest';
import { findingFacts } from '../../../../exporter/text/finding.js';
import { evidenceOf } from '../../../../exporter/text/hold-bars.js';
import { entriesText, timelineText } from '../../../../exporter/text/timeline.js';
import { makeStore } from './make-store.js';

/** The grant of each next lock shows that the holder of the last was alive. */
async function withOverruns(pauseMs: number) {
  const { expire, answers, clock } = makeStore({ config: 'resources: { order: {} }' });
  for (const key of ['order:1', 'order:2', 'order:3']) {
    await expire(key);
    await clock.advance(key === 'order:1' ? pauseMs : 500);
  }
  const [, second, first] = answers.findings().findings.map(({ id }) => answers.finding(id));
  if (!first || !second) throw new Error('no findings');
  return { first, second, answers };
}

it('a finding says that it shares the page of an earlier finding of its resource while that alert is still firing', async () => {
  const { first, second } = await withOverruns(500);
  expect(first.paging).toEqual({ pages: true, text: 'RedisLockOverrun' });
  expect(Object.fromEntries(findingFacts(second, 0)).Alert).toContain(
    `joins the open page of finding ${first.id}`,
  );
});

it('a finding pages on its own, without referring to the previous finding, when that finding is 36 minutes old', async () => {
  expect((await withOverruns(36 * 60_000)).second.paging).toEqual({ pages: true, text: 'RedisLockOverrun' });
});

it('a lock’s timeline draws a hold with the same bar as the finding for that hold', async () => {
  const { first, answers } = await withOverruns(500);
  const bar = (text: string) => /\|.*\|/.exec(text)?.[0];
  expect(bar(timelineText(answers.timeline(first.lock)))).toBe(
    bar(entriesText(first.entries, evidenceOf(first))),
  );
  expect(bar(entriesText(first.entries, evidenceOf(first)))).toContain('#!');
});

it('the alert text of an abandoned hold says that it sends no page itself, and points to the central exporter', async () => {
  const { first } = await withOverruns(500);
  const silent = {
    ...first,
    kind: 'abandoned' as const,
    paging: { pages: false, text: 'no loss is proven' },
  };
  expect(Object.fromEntries(findingFacts(silent, 0)).Alert).toMatch(/^none from this .*central exporter/);
});
