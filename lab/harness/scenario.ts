import { within } from '../../test/support/wait-for.js';
import { Lab, LONG_MS } from './lab.js';
import type { Check, ScenarioResult } from './result.js';

/** Ends a scenario that hangs, before its long leases do. */
const LIMIT_MS = 0.9 * LONG_MS;

/** Software that is installed only for the scenarios that ask for it. */
export type Need = 'compiler';

/** The export `scenario` of each file in `lab/scenarios/`. */
export interface Scenario {
  readonly title: string;
  /** The fault and its consequence, in a few sentences of Markdown. */
  readonly story: string;
  readonly needs?: readonly Need[];
  /** The scenario runs for a minute or more, and is therefore started first. */
  readonly isLong?: true;
  run(lab: Lab): Promise<void>;
}

/** A scenario with the name of its file. */
export interface NamedScenario extends Scenario {
  readonly name: string;
}

/** Runs a scenario and stops its servers. Never rejects. */
export async function runScenario(scenario: NamedScenario, limitMs = LIMIT_MS): Promise<ScenarioResult> {
  const startMs = performance.now();
  const lab = new Lab();
  const errors: unknown[] = [];
  await within(scenario.run(lab), limitMs, 'the scenario to end').catch((error) => errors.push(error));
  // A copy, because a scenario that ran out of time may still record.
  const observations = structuredClone(lab.observations);
  errors.push(...(await lab.end()));
  if (errors.length === 0 && observations.checks.length === 0) errors.push('the scenario checked nothing');
  const faults = [
    ...errors.map(String),
    ...observations.checks.filter(({ passed }) => !passed).map(differenceText),
  ];
  const { name, title, story } = scenario;
  return {
    name,
    title,
    story: story.replaceAll(/\s+/g, ' '),
    passed: faults.length === 0,
    error: errors.length === 0 ? null : errors.join('\n'),
    ...(faults.length > 0 && { failure: faults.join('; ').replaceAll(/\s+/g, ' ') }),
    seconds: Math.round((performance.now() - startMs) / 1000),
    ...observations,
  };
}

function differenceText({ what, seen, wanted }: Check): string {
  return `${what}: ${JSON.stringify(seen)}, expected ${JSON.stringify(wanted)}`;
}
