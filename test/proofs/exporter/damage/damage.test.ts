import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { runs } from '../../../support/properties.js';
import {
  confirmationOf,
  EXPORTERS,
  findingOfSeenRemoval,
  HOLD_CHECKS,
  isHiddenFromRelease,
  PAGE_CHECKS,
  ROW_CHECKS,
} from './checks.js';
import { COMMITS } from './page.js';
import { type Played, play } from './play.js';
import {
  MAX_STORM,
  type Story,
  storiesThatHang,
  storiesWithEdges,
  storiesWithFailover,
  storiesWithOneMaster,
  storiesWithStorm,
  storiesWithWrites,
} from './story.js';

/** Runs every check on these stories, and returns the cases that they have met. */
async function checkStories(stories: fc.Arbitrary<Story>, count: number): Promise<string[]> {
  const met = new Set<string>();
  await fc.assert(
    fc.property(stories, async (story) => {
      for (const played of await play(story)) {
        for (const exporter of EXPORTERS)
          for (const page of played.pages[exporter])
            for (const [name, check] of Object.entries({ ...(!story.hangs && PAGE_CHECKS), ...ROW_CHECKS }))
              run(`${exporter}: ${name}`, () => check(page, played, exporter));
        for (const [name, check] of Object.entries(story.hangs ? {} : HOLD_CHECKS))
          run(name, () => check(played));
        for (const name of casesOf(played)) met.add(name);
      }
    }),
    { numRuns: Math.max(1, runs(count)) },
  );
  return [...met];
}

function run(name: string, check: () => void): void {
  try {
    check();
  } catch (cause) {
    throw new Error(name, { cause });
  }
}

function* casesOf(played: Played): Generator<string> {
  const { story, truth } = played;
  if (findingOfSeenRemoval(played)) yield 'seen removal';
  for (const exporter of EXPORTERS)
    for (const { commit, otherHolder, finding, row } of played.pages[exporter]) {
      if (truth.grantDelayMs > 1000 && truth.goneMs > truth.endMs)
        yield `${exporter}: lost only by a late grant`;
      if (played.pagesBeforeRestart) yield `${exporter}: later restart`;
      if (truth.shownGrantMs === undefined) yield `${exporter}: unanswered release`;
      if (finding.work?.isServerInDoubt && !isHiddenFromRelease(played))
        yield `${exporter}: shown by the new master`;
      yield `${exporter}: ${commit}`;
      yield `${exporter}: ${row?.action}, ${row?.writes.join(' and ')}`;
      if (story.hangs) yield `running: ${row?.otherHolder}${row?.other ? ', named' : ''}`;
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
      ...atBothExporters(['confirmed by the old master', 'shown by the new master']),
      'second holder: planned',
      'second holder: partition from Redis',
      'second holder: partition from everything',
    ]),
  );
});

test('an outage before the grant or after the work invents no holder, and hides none', async () => {
  const cases = ['lost only by a late grant', 'later restart', 'unanswered release', 'seen', 'none_seen'];
  expect(await checkStories(storiesWithEdges, 100)).toEqual(expect.arrayContaining(atBothExporters(cases)));
});

test('each row of the repair list tells the truth, also while its work runs', async () => {
  const rows = ['nothing, accepted', 'repeat, refused', 'check, unfenced', 'check, accepted and refused'];
  expect(await checkStories(storiesWithWrites, 50)).toEqual(
    expect.arrayContaining([...atBothExporters(rows), 'running: seen, named', 'running: unknown, named']),
  );
});

test('work that never ends gets no invented holder from a failover or a late grant', async () => {
  expect(await checkStories(storiesThatHang, 15)).toEqual(
    expect.arrayContaining(['running: seen, named', 'running: unknown']),
  );
});

test.each([
  ['many', storiesWithStorm, 3],
  [MAX_STORM, storiesWithStorm.map((one) => ({ ...one, storm: { ...one.storm, keys: MAX_STORM } })), 1],
])(
  'in a storm of %s losses, both exporters know the end and the second holder of each',
  async (_, stories, count) => {
    expect(await checkStories(stories, count)).toEqual(
      expect.arrayContaining(atBothExporters(['seen', 'none_seen'])),
    );
  },
);
