import * as fc from 'fast-check';

/** Of every run of the tests, so that what was red is red again. */
const GATE_SEED = 20_240_101;
/** What fast-check runs where a test does not say how often. */
const DEFAULT_RUNS = 100;
/** A counterexample is made smaller for so long at most. */
const SHRINK_MS = 20_000;

/** So often does a test run its property which asks for `count` runs: more when somebody hunts (test/README.md). */
export function runs(count: number): number {
  return Math.round(count * runsFactor());
}

/** Gives all property tests of a process the same seed and number of runs, and an end to their shrinking. */
export function configureProperties(): void {
  // A worker may serve several test files.
  if (fc.readConfigureGlobal().seed === undefined) fc.installGlobalPlugin(boundShrinking(SHRINK_MS));
  fc.configureGlobal({ seed: readSeed(), numRuns: runs(DEFAULT_RUNS) });
}

/** The seed of all property tests, to be told with what they count. */
export function propertySeed(): number | undefined {
  return fc.readConfigureGlobal().seed;
}

/**
 * Ends the shrinking of a counterexample after so long. fast-check's own limit counts from the first run, by the wall
 * clock: it would end a long hunt that has found nothing, too.
 */
function boundShrinking(ms: number): fc.UniversalPlugin {
  return () => {
    let endMs = Number.POSITIVE_INFINITY;
    const note = (result: Result) => {
      const isFailure = result !== null && !fc.PreconditionFailure.isFailure(result);
      if (isFailure) endMs = Math.min(endMs, performance.now() + ms);
      return result;
    };
    return {
      decorateRun: (run) => (value, context) => {
        if (performance.now() > endMs) return new fc.PreconditionFailure(true);
        const result = run(value, context);
        return result instanceof Promise ? result.then(note) : note(result);
      },
    };
  };
}

type Result = fc.PreconditionFailure | fc.PropertyFailure | null;

function readSeed(): number {
  const { PROPERTY_SEED: text = String(GATE_SEED) } = process.env;
  if (text === 'random') return Math.floor(Math.random() * 2 ** 31);
  return readNumber('PROPERTY_SEED', text);
}

function runsFactor(): number {
  return readNumber('PROPERTY_RUNS_FACTOR', process.env.PROPERTY_RUNS_FACTOR ?? '1');
}

function readNumber(name: string, text: string): number {
  const value = Number(text);
  if (text.trim() === '' || !Number.isFinite(value)) throw new Error(`${name} is no number: ${text}`);
  return value;
}
