import fc from 'fast-check';
import { expect, test } from 'vitest';
import { runs } from '../../../support/properties.js';
import {
  confirmationOf,
  EXPORTERS,
  findingOfSeenRemoval,
  PAGE_CHECKS,
  pagesOf,
  STORY_CHECKS,
} from './checks.js';
import { COMMITS } from './page.js';
import { type Played, play } from './play.js';
import { type Story, storiesWithFailover, storiesWithOneMaster } from './story.js';

/** Runs every check on these stories, and returns the cases that they have met. */
async function checkStories(stories: fc.Arbitrary<Story>, count: number): Promise<string[]> {
  const met = new Set<string>();
  await fc.assert(
    fc.asyncProperty(stories, async (story) => {
      const played = await play(story);
      for (const exporter of EXPORTERS)
        for (const page of pagesOf(played, exporter))
          for (const check of Object.values(PAGE_CHECKS)) check(page, played, exporter);
      for (const check of Object.values(STORY_CHECKS)) check(played);
      for (const name of casesOf(played)) met.add(name);
    }),
    { numRuns: runs(count) },
  );
  return [...met];
}

function* casesOf(played: Played): Generator<string> {
  const { story, truth } = played;
  if (findingOfSeenRemoval(played)) yield 'seen removal';
  for (const exporter of EXPORTERS)
    for (const { commit, otherHolder } of pagesOf(played, exporter)) {
      yield `${exporter}: ${commit}`;
      yield `${exporter}: ${otherHolder}`;
      yield `${exporter}: confirmed by ${confirmationOf(played, exporter)}`;
      if (story.failover && truth.otherHolderMs < truth.endMs) yield `second holder: ${story.failover.kind}`;
      if (truth.commitsMs.some((ms) => ms > truth.goneMs && ms < truth.confirmedMs))
        yield `${exporter}: confirmed by the old master`;
    }
}

function atBothExporters(cases: readonly string[]): string[] {
  return EXPORTERS.flatMap((exporter) => cases.map((name) => `${exporter}: ${name}`));
}

test('with one master, every view tells the truth about writes and other holders', async () => {
  expect(await checkStories(storiesWithOneMaster, 400)).toEqual(
    expect.arrayContaining([
      ...atBothExporters([...Object.values(COMMITS), 'seen', 'none_seen', 'confirmed by reply']),
      'central: confirmed by expiry',
      'seen removal',
    ]),
  );
});

test('with two live masters, no view clears an unprotected write or denies a second holder', async () => {
  expect(await checkStories(storiesWithFailover, 100)).toEqual(
    expect.arrayContaining([
      ...atBothExporters(['commit unconfirmed', 'commit without-lock', 'seen', 'unknown']),
      ...atBothExporters(['confirmed by the old master']),
      'second holder: planned',
      'second holder: partition from Redis',
      'second holder: partition from everything',
    ]),
  );
});
