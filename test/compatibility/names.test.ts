import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { publicNames } from './names.js';

const FILE = new URL('released-names.txt', import.meta.url);

it('every public name of an earlier release still exists', () => {
  const released = readFileSync(FILE, 'utf8').trim().split(/\r?\n/);
  const present = publicNames(fileURLToPath(new URL('../..', import.meta.url)));
  expect(released.filter((name) => !present.includes(name))).toEqual([]);
  // After the check, so that the list can only grow.
  if (process.env.RELEASE_NAMES) writeFileSync(FILE, `${present.join('\n')}\n`);
});
