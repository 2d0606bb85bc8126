import { expect, it } from 'vitest';
import { CountedSeries } from '../../../../../exporter/cli/report/series.js';

interface Counts {
  readonly sources: readonly string[];
  readonly posts?: number;
  readonly notes?: number;
  readonly expired?: number;
}

function samplesOf(instance: string, { sources, posts = 0, notes = 0, expired = 0 }: Counts) {
  const sample = (name: string, value: number, labels = {}) => ({
    name,
    value,
    labels: { instance, ...labels },
  });
  return [
    ...sources.map((source) => sample('resource_source_info', 1, { source })),
    sample('lost_total', posts, { detected_by: 'deadline' }),
    sample('lost_total', notes, { detected_by: 'note' }),
    sample('observed_unreported_expired_total', expired),
  ];
}

it.each([
  ['never had clients', { sources: ['watch'], notes: 6, expired: 6 }, 6, [6, 0, 6]],
  ['had clients before their move', { sources: ['client', 'watch'], notes: 6, expired: 6 }, 6, [6, 0, 6]],
  ['has own losses', { sources: ['client', 'watch'], posts: 2, notes: 6, expired: 6 }, 6, [8, 0, 8]],
  ['saw a holder die', { sources: ['client', 'watch'], posts: 2, notes: 6, expired: 7 }, 6, [8, 1, 9]],
  ['read a note that no sidecar got', { sources: ['client', 'sweep'], posts: 2, notes: 7 }, 6, [9, 0, 9]],
  ['read no notes', { sources: ['client', 'watch'], posts: 2, expired: 6 }, 6, [8, 0, 8]],
  ['has no sidecars', { sources: ['client', 'watch'], posts: 2, notes: 1, expired: 1 }, 0, [3, 1, 4]],
])('counts each loss and expiry once if the central exporter %s', (_, central, posts, expected) => {
  const sidecar = posts > 0 ? samplesOf('sidecar', { sources: ['client'], posts }) : [];
  const counted = new CountedSeries([...samplesOf('central', central), ...sidecar]);
  expect([
    counted.largest('lost', 'overruns'),
    counted.unreportedExpiries(),
    counted.largest('lost', 'notOwned', 'expired'),
  ]).toEqual(expected);
});
