import { quantile, saturatedQuantile } from './expressions.js';
import { timeseries } from './graph-panel.js';
import type { FamilyName } from './metrics.js';
import type { GrafanaUnit } from './panel-parts.js';
import type { PanelSource, PanelSpec } from './panel-source.js';

export const FROM_BUCKETS =
  'A P99 in seconds lies near the upper bound of its bucket, so the true value can be much lower. The web UI has the exact longest hold.';

/** A graph of the median and the P99. Red points mark where the P99 has reached the histogram's largest bucket. */
export function quantiles(
  title: string,
  name: FamilyName,
  unit: GrafanaUnit,
  words: Pick<PanelSpec, 'description' | 'noData'>,
): PanelSource {
  return timeseries({
    ...words,
    description: unit === 's' ? `${words.description} ${FROM_BUCKETS}` : words.description,
    title: unit === 's' ? `${title}, estimated from buckets` : title,
    unit,
    width: 8,
    queries: [
      { legend: 'P50', meaning: 'otherLine', expr: quantile(0.5, name) },
      { legend: 'P99', meaning: 'line', expr: quantile(0.99, name) },
      {
        legend: 'P99 beyond the largest bucket',
        expr: saturatedQuantile(0.99, name),
        due: 'trouble',
      },
    ],
  });
}
