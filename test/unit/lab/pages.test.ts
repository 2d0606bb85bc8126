import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { loadScenarios } from '../../../lab/command/catalogue.js';
import { experimentsPage } from '../../../lab/command/experiments-page.js';
import type { LabResult } from '../../../lab/harness/result.js';
import { CLAIMED_AT_READ } from '../../../lab/scenarios/storage/fence-at-read.js';

const REMEDY = 'run: npm run lab -- --write-docs';
const read = (path: string) => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');
const recorded: LabResult = JSON.parse(read('lab/results.json'));
const scenarios = await loadScenarios();

it('the recorded run has every scenario, run to its end', () => {
  const expected = scenarios.map(({ name, title, story }) => ({
    name,
    title,
    story: story.replaceAll(/\s+/g, ' '),
    error: null,
  }));
  expect(recorded.scenarios, REMEDY).toMatchObject(expected);
});

it('lab/experiments.md shows the recorded run', () => {
  const page = read('lab/experiments.md');
  expect(page, REMEDY).toBe(experimentsPage(page, recorded));
});

it('the guide teaches the fenced statements that the lab runs', () => {
  for (const sql of Object.values(CLAIMED_AT_READ)) expect(read('docs/client.md')).toContain(`'${sql}'`);
});

it.each(['stock-by-lock', 'stock-by-sql', 'stock-by-script'])(
  'the decision page has the results of %s',
  (name) => {
    const checks = recorded.scenarios.find((scenario) => scenario.name === name)?.checks;
    const cells = ['healthy', 'lock lost', 'buyer gives up', 'no lock'].map((condition) => {
      const counts = Object.entries(checks?.find(({ what }) => what === condition)?.seen as object);
      return counts.flatMap(([fault, count]) => (count > 0 ? `${count} ${fault}` : [])).join() || 'correct';
    });
    expect(read('lab/README.md')).toContain(`#${name}) | ${cells.join(' | ')} |`);
  },
);
