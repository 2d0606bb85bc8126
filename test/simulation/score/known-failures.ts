import { readFileSync, writeFileSync } from 'node:fs';
import { type Failure, idOf } from './tally.js';

const FILE = new URL('../known-failures.txt', import.meta.url);
const HEADER = `# The checks of the fixed set that fail today: world | use recipe connections incident | check
# Written by \`npm run simulate -- --update\`. A change should only remove lines.
`;

export function readKnownFailures(): string[] {
  const lines = readFileSync(FILE, 'utf8').split('\n');
  return lines.map((line) => line.trim()).filter((line) => line !== '' && !line.startsWith('#'));
}

/** @param kept the lines of the worlds that were not played */
export function writeKnownFailures(failures: readonly Failure[], kept: readonly string[]): void {
  const ids = [...new Set([...kept, ...failures.map(idOf)])].sort();
  writeFileSync(FILE, HEADER + ids.map((id) => `${id}\n`).join(''));
}

/** The failures that are not on the list, and the lines of the list that did not fail. */
export function compareWithKnown(failures: readonly Failure[], known: readonly string[]) {
  const failed = new Set(failures.map(idOf));
  return {
    added: failures.filter((failure) => !known.includes(idOf(failure))),
    fixed: known.filter((id) => !failed.has(id)),
  };
}
