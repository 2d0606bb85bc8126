import { expect, it } from 'vitest';
import type { ObservedEvent } from '../../../../../exporter/model/events.js';
import { DoubleGrants, type Master } from '../../../../../exporter/sources/failover/double-grants.js';

type Step = `${Master} ${'grants' | 'renew' | 'release' | 'expired'} ${string}`;

/** Plays one step a second on one key, which `before` held at the failover. Returns the holders that lost it, with their rivals. */
function play(steps: readonly Step[], { uncertainMs = 100 } = {}): string[] {
  const doubles = new DoubleGrants();
  doubles.inherit('key', 'before', 0);
  return steps.flatMap((step, at) => {
    const [master, kind, owner] = step.split(' ') as [Master, string, string];
    const event = { kind, key: 'key', owner, serverUs: 0, notBeforeUs: -uncertainMs * 1000 } as ObservedEvent;
    if (kind === 'grants') doubles.granted(master, event, at * 1000);
    const loss = kind === 'grants' ? undefined : doubles.changed(master, event, at * 1000);
    return loss ? [`${loss.owner} to ${loss.rival?.owner}`] : [];
  });
}

it.each<[string, Step[], string[]]>([
  ['the old master granted it first', ['old grants a', 'new grants b', 'old release a'], ['a to b']],
  [
    'the new master granted it first',
    ['new grants a', 'old grants b', 'old release b', 'new renew a'],
    ['a to b'],
  ],
  [
    'the first holder renews and then releases',
    ['old grants a', 'new grants b', 'old renew a', 'old release a'],
    ['a to b'],
  ],
  ['the first hold began before the failover', ['new grants b', 'old renew before'], ['before to b']],
])('reports one loss when the old and the new master grant the same lock: %s', (_, steps, losses) => {
  expect(play(steps)).toEqual(losses);
});

it.each<[string, Step[]]>([
  [
    'the holds on the two masters do not overlap',
    ['old grants a', 'old release a', 'new grants b', 'new release b'],
  ],
  ['the first key only expires', ['old grants a', 'new grants b', 'old expired a']],
  [
    'a reused token releases the leftover copy on the new master',
    ['old release before', 'old grants a', 'new release before'],
  ],
  ['the same holder has the lock on both masters', ['old grants a', 'new grants a', 'old release a']],
])('reports no double grant after a failover if %s', (_, steps) => {
  expect(play(steps)).toEqual([]);
});

it('reports no double grant after a failover if the release may have come before the other master’s grant', () => {
  expect(play(['old grants a', 'new grants b', 'old release a'], { uncertainMs: 1500 })).toEqual([]);
});
