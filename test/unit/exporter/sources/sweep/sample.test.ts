import { expect, it } from 'vitest';
import { failedSample } from '../../../../../exporter/sources/sweep/sample.js';

const dead = { name: 'a:1', reason: 'connection' } as const;
const refusing = { name: 'b:1', reason: 'cluster_down' } as const;

it.each([
  ['first', [dead, refusing]],
  ['last', [refusing, dead]],
])(
  'a failed sample has the reason cluster_down and names the unreachable node, if that node fails %s',
  (_, failures) => {
    expect(failedSample(failures)).toEqual({ kind: 'failed', reason: 'cluster_down', failedNodes: ['a:1'] });
  },
);

it('a failed sample takes the reason of the first failure when no node reports cluster_down', () => {
  const silent = { name: 'c:1', reason: 'command_timeout' } as const;
  expect(failedSample([dead, silent])).toEqual({ kind: 'failed', reason: 'connection' });
});
