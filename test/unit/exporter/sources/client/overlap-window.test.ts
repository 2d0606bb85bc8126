import { expect, it } from 'vitest';
import { listOthers, MAX_OTHERS, type Party } from '../../../../../exporter/findings/finding.js';

const party = (fence: number, owner: string | undefined, grantUs: number | undefined): Party => {
  return { owner, fence, grantUs, serverId: 's1', producer: undefined, app: undefined, instance: undefined };
};

it('lists the other holders of an overlap in grant order, with unknown grant times last', () => {
  const { others } = listOthers([party(3, 'c', undefined), party(2, 'b', 20), party(1, 'a', 10)]);
  expect(others.map(({ fence }) => fence)).toEqual([1, 2, 3]);
});

it('merges an overlap’s holder known only by fencing token with the holder that reports that token', () => {
  for (const parties of [
    [party(1, undefined, 10), party(1, 'a', 10)],
    [party(1, 'a', 10), party(1, undefined, 10), party(1, 'a', 10)],
  ])
    expect(listOthers(parties)).toEqual({ others: [party(1, 'a', 10)], moreOthers: 0 });
});

it('keeps two holders of an overlap separate when they share a fencing token but have different owners', () => {
  expect(listOthers([party(1, 'a', 10), party(1, 'b', 20)]).others).toHaveLength(2);
});

it('caps the listed holders of an overlap, and adds the rest to the existing moreOthers count', () => {
  const many = Array.from({ length: MAX_OTHERS + 3 }, (_, n) => party(n, String(n), n));
  const { others, moreOthers } = listOthers(many, 2);
  expect([others.length, others[0]?.fence, moreOthers]).toEqual([MAX_OTHERS, 0, 5]);
});
