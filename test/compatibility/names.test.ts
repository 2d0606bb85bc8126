import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { promisedNames, publicNames } from './names.js';

const FILE = new URL('released-names.txt', import.meta.url);
const ROOT = fileURLToPath(new URL('../..', import.meta.url));

it('every name that a released manual shows still exists', () => {
  const released = readFileSync(FILE, 'utf8').trim().split(/\r?\n/);
  const present = publicNames(ROOT);
  expect(released.filter((name) => !present.includes(name))).toEqual([]);
  if (process.env.RELEASE_NAMES)
    writeFileSync(FILE, `${[...new Set([...released, ...promisedNames(ROOT)])].sort().join('\n')}\n`);
});
