import { readFileSync, writeFileSync } from 'node:fs';
import { parse } from 'yaml';
import { RULE_TESTS } from '../../unit/alerts/rule-tests.js';
import { alertOfTest } from '../../unit/alerts/shipped.js';
import type { Mutant } from './mutations.js';
import { failedCases, type PromtoolCase } from './promtool-batch.js';

const RECORD = new URL('./mutant-killers.json', import.meta.url);
const FIRING = 'fires, and not before its time';
/** Cases that show what a gap or a restart does; a changed number shows elsewhere. */
const SLOW = /outage|across|without a label|no traffic|restart long after/;

/** By the name of a mutant, the test group that kills it, as `file: group`. */
type Killers = Readonly<Record<string, string>>;

/** One mutant with one test group. */
interface Trial extends PromtoolCase {
  /** `file: group` */
  readonly group: string;
}

/**
 * Names of the mutants that pass every test of their alert.
 *
 * mutant-killers.json decides only which test group runs first, so a stale record costs time and changes no result. It
 * leaves out the mutants that their first group kills. To rewrite it:
 *
 *     WRITE_MUTANT_KILLERS=1 npx vitest run test/proofs/alerts/mutation.test.ts
 */
export async function survivors(
  mutants: readonly Mutant[],
  section: 'thresholds' | 'parts',
): Promise<string[]> {
  const record = JSON.parse(readFileSync(RECORD, 'utf8')) as Record<typeof section, Killers>;
  const killers = await findKillers(mutants, record[section]);
  const trials = trialsByName(mutants);
  if (process.env.WRITE_MUTANT_KILLERS) {
    const notFirst = [...killers].filter(([name, group]) => group !== trials.get(name)?.[0]?.group);
    record[section] = Object.fromEntries(notFirst.sort());
    writeFileSync(RECORD, `${JSON.stringify(record, null, 2)}\n`);
  }
  return [...trials.keys()].filter((name) => !killers.has(name));
}

/** Runs each mutant against one test group after the other, the recorded group first, until a group fails. */
export async function findKillers(
  mutants: readonly Mutant[],
  recorded: Killers,
): Promise<Map<string, string>> {
  const isRecorded = ({ name, group }: Trial) => group === recorded[name];
  const queues = [...trialsByName(mutants).values()].map((trials) => [
    ...trials.filter(isRecorded),
    ...trials.filter((trial) => !isRecorded(trial)),
  ]);
  const killers = new Map<string, string>();
  for (let round = 0; ; round += 1) {
    const trials = queues.flatMap((queue) => queue[round] ?? []).filter(({ name }) => !killers.has(name));
    if (trials.length === 0) return killers;
    const failed = new Set((await failedCases(trials)).map(({ name }) => name));
    for (const { name, group } of trials) if (failed.has(name)) killers.set(name, group);
  }
}

/** A changed threshold is one mutant for each alert that it touches, all with one name. */
function trialsByName(mutants: readonly Mutant[]): Map<string, Trial[]> {
  const files = [...RULE_TESTS.keys()];
  const trials = new Map<string, Trial[]>();
  for (const { name, alert, rules, page, look } of mutants) {
    const own = files
      .filter((file) => alertOfTest(file) === alert)
      .filter((file, _, all) => fitsPage(file, all, page))
      .flatMap((file) =>
        groupsOf(file)
          .filter(({ title }) => isLookedAt(title, look))
          .map(({ title, test }) => ({ name, rules, test, group: `${file}: ${title}` })),
      );
    trials.set(name, [...(trials.get(name) ?? []), ...own]);
  }
  return trials;
}

const groupsByFile = new Map<string, { title: string; test: string }[]>();

/** Each test group of a file, as a test file of its own. */
function groupsOf(file: string): { title: string; test: string }[] {
  const known = groupsByFile.get(file);
  if (known) return known;
  const whole = parse(RULE_TESTS.get(file) ?? '') as { tests: { name: string }[] };
  const groups = whole.tests.map((one) => ({
    title: one.name,
    test: JSON.stringify({ ...whole, tests: [one] }),
  }));
  groupsByFile.set(file, groups);
  return groups;
}

/** Alerts that may page have a proof for each policy; the others have no such pair. */
function fitsPage(file: string, all: readonly string[], page: Mutant['page']): boolean {
  const noPage = (name: string) => name.endsWith('no-page.yml');
  return page === 'either' || !all.some(noPage) || noPage(file) === (page === 'false');
}

function isLookedAt(name: string, look: Mutant['look']): boolean {
  switch (look) {
    case 'firing':
      return name === FIRING;
    case 'gaps':
      return /outage|across a failed scrape/.test(name);
    case 'all':
      return !SLOW.test(name);
    default:
      return look satisfies never;
  }
}
