import { expect, it } from 'vitest';
import { checkNeeds } from '../../../../lab/fleet/command/needs.js';
import { readOptions } from '../../../../lab/fleet/command/options.js';

it("plays the whole day with the README's trace by default", () => {
  expect(readOptions([], '/').variant).toEqual({ script: 'day', cache: 'none', trace: 'auto' });
});

it("reads a path from the user's folder", () => {
  expect(readOptions(['--checkout', '../old'], '/src/new').checkout).toBe('/src/old');
});

it.each([
  ['--cache big', '--cache needs one of none, busy, full'],
  ['--score day --trace off', 'leave out the other options'],
])('refuses %s', (line, message) => {
  expect(() => readOptions(line.split(' '), '/')).toThrow(message);
});

it('names all missing programs in one line', () => {
  const find = (name: string) => (['ip', 'mvn'].includes(name) ? undefined : name);
  const message = process.platform === 'linux' ? 'Missing: ip, mvn. Install iproute2, maven.' : 'needs Linux';
  expect(() => checkNeeds(find)).toThrow(message);
});
