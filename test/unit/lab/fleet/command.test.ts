import { expect, it } from 'vitest';
import { checkNeeds } from '../../../../lab/fleet/command/needs.js';
import { readOptions } from '../../../../lab/fleet/command/options.js';

it('the fleet lab defaults to the full-day script with --trace auto and no cache', () => {
  expect(readOptions([], '/').variant).toEqual({ script: 'day', cache: 'none', trace: 'auto' });
});

it('the fleet lab resolves --checkout relative to the user’s working directory', () => {
  expect(readOptions(['--checkout', '../old'], '/src/new').checkout).toBe('/src/old');
});

it.each([
  ['--cache big', '--cache needs one of none, busy, full'],
  ['--score day --trace off', 'leave out the other options'],
])('the fleet lab rejects the arguments "%s" with a hint', (line, message) => {
  expect(() => readOptions(line.split(' '), '/')).toThrow(message);
});

it('the fleet lab names all missing programs and their packages in one error', () => {
  const find = (name: string) => (['ip', 'mvn'].includes(name) ? undefined : name);
  const message =
    process.platform === 'linux' ? 'Missing: ip, mvn. Install iproute2, Maven 3.10.' : 'needs Linux';
  expect(() => checkNeeds(find)).toThrow(message);
});
