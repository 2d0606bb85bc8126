import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const read = (path: string) => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');

it('no rule or dashboard reads the series that the manual’s metricRelabelings drop', () => {
  const [, pattern = ''] = /regex: '(.+)' \}/.exec(read('docs/kubernetes.md')) ?? [];
  const dropped = new RegExp(`^(?:${pattern})$`);
  const files = [
    ...['alert', 'recording'].map((name) => `alerts/${name}-rules.yml`),
    ...['overview', 'resource', 'capacity', 'exporter'].map(
      (name) => `dashboards/generated/redis-lock-${name}.json`,
    ),
  ];
  const words = files.flatMap((path) => read(path).match(/\w+/g) ?? []);
  expect('nodejs_gc_duration_seconds_bucket').toMatch(dropped);
  expect(words.filter((word) => dropped.test(word))).toEqual([]);
});
