import { expect, it } from 'vitest';
import type { Observation } from '../../../../exporter/model/events.js';
import { UnknownEnds } from '../../../../exporter/store/watch/unknown-ends.js';

const hold = (owner: string, serverUs: number) =>
  ({ resource: 'stock', key: 'stock:1', owner, serverUs }) as Observation;

it.each([
  ['is not counted as unknown if the stream had shown its release', hold('a', 2000), 0],
  [
    'is counted as unknown if the stream had shown only the release of its owner’s earlier hold',
    hold('a', 500),
    1,
  ],
  ['is counted as unknown if the stream had shown only another owner’s release', hold('b', 2000), 1],
])('when the MONITOR stream breaks, a hold’s end %s', (_, release, unknown) => {
  const counted: string[] = [];
  const ends = new UnknownEnds({
    count: (resource) => counted.push(resource),
    onReleased: () => expect.fail('no release was in doubt'),
    tracedSinceUs: () => undefined,
  });
  ends.add(hold('a', 1000), 1, 0);
  ends.traced(release);
  ends.tick(3000);
  ends.add(hold('a', 1000), undefined, 3000);
  expect(counted).toHaveLength(2 * unknown);
});
