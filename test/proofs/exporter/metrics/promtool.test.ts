import { expect, it } from 'vitest';
import { promtoolCheckMetrics } from '../../../support/promtool.js';
import { EXAMPLE_EVENTS } from '../../../unit/contract/examples.js';
import { fillWithEverything, ODD_NAMES, of } from '../../../unit/exporter/metrics/example-metrics.js';
import { makeMetrics, readPage } from '../../../unit/exporter/metrics/page-reader.js';

it('promtool accepts the whole /metrics response, with process metrics and unusual resource names', async () => {
  const metrics = makeMetrics({ processMetrics: true });
  fillWithEverything(metrics);
  for (const name of ODD_NAMES) metrics.recordEvent(of(EXAMPLE_EVENTS.lost[0], name));
  const page = await readPage(metrics);
  expect(page).toContain('\nprocess_resident_memory_bytes ');
  expect(await promtoolCheckMetrics(page)).toEqual({ ok: true, output: '' });
  expect(metrics.contentType).toBe('text/plain; version=0.0.4; charset=utf-8');
});
