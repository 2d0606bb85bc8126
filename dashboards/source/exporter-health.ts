import { countWhere, exporterTargets, isCentralMissing, sampleAge } from './common-queries.js';
import { cost } from './exporter-cost.js';
import { events, sampling } from './exporter-sampling.js';
import { tracing } from './exporter-trace.js';
import { increaseShown, maxBy, sumBy } from './expressions.js';
import { timeseries } from './graph-panel.js';
import { NOTHING } from './meaning.js';
import { family } from './metrics.js';
import type { DashboardSource, PanelSource } from './panel-source.js';
import { stat } from './stat-panel.js';
import { ANY } from './steps.js';
import { culpritTiles, wouldPageTiles } from './would-page.js';

/** The first screen says whether a lost lock would page now, and if not, why. */
export function exporterHealth(): DashboardSource {
  return {
    uid: 'redis-lock-exporter',
    description:
      'Would a loss page now? Whether exporters are scraped, read their Redis and hear from their clients.',
    from: 'now-3h',
    refresh: '30s',
    sections: [
      { panels: [...wouldPageTiles(), spots(), ...culpritTiles(), versions(), targets()] },
      sampling(),
      events(),
      tracing(),
      cost(),
    ],
  };
}

function versions(): PanelSource {
  return stat({
    title: 'Exporters by version',
    description:
      'Good: one version. The number of exporters that run each. Two for long mean that a rollout did not end.',
    noData: NOTHING.exporter,
    unit: 'locale',
    width: 6,
    textPx: 15,
    lists: true,
    queries: [
      {
        legend: '{{version}}',
        expr: `count by (version) (${family('exporter_build_info')})`,
        due: 'alive',
      },
    ],
  });
}

/** How many exporters were scraped. A line for each would be unreadable with many sidecars. */
function targets(): PanelSource {
  // A central exporter also has stores without a scan, for the loss notes of other databases.
  const central = maxBy(['job', 'instance'], family('store_info', 'mode="sweep"'));
  const exporters = (mode: string) =>
    `count(${maxBy(['job', 'instance'], family('store_info', mode))}${mode.includes('!=') ? ` unless ${central}` : ''})`;
  // Lets a line fall to 0 instead of ending, so that a step with a gap does not look whole.
  const orZero = (mode: string) =>
    `${exporters(mode)}\nor 0 * group(last_over_time(${family('store_info', mode)}[$__range] @ end()))`;
  return timeseries({
    title: 'Since when? Exporters that are scraped',
    description:
      'Good: the central exporters never fall, and the sidecars follow the number of pods. Each point is the lowest number since the point before.',
    noData: NOTHING.exporter,
    unit: 'locale',
    decimals: 0,
    width: 24,
    height: 8,
    queries: [
      { legend: 'central', meaning: 'line', drawn: 'min', expr: orZero('mode="sweep"'), due: 'alive' },
      {
        legend: 'sidecars and shards',
        meaning: 'otherLine',
        drawn: 'min',
        expr: orZero('mode!="sweep"'),
        due: 'trouble',
      },
    ],
  });
}

function spots(): PanelSource {
  const shown = (name: string) => sumBy([], increaseShown(family(name)));
  // Count the reason `learned` as 1. Its gauge is 0, but all locks found so far do get change notifications.
  const watched = maxBy(['store'], `1 + ${family('watching', 'reason="learned"')} or ${family('watching')}`);
  return stat({
    title: 'Blind spots',
    description:
      'Good: all 0. What is counted here cannot be judged and may hide a loss: exporters that are down or missing, stores whose last sample failed, samples that are old or cut short, stores that are watched or traced less than was asked, and resources folded into one.',
    noData: NOTHING.exporter,
    unit: 'locale',
    decimals: 0,
    width: 24,
    steps: ANY('warn'),
    queries: [
      { legend: 'Exporters down', expr: countWhere(`(${exporterTargets()})`, '== 0'), due: 'alive' },
      { legend: 'No central exporter', expr: countWhere(isCentralMissing(), '== 1') },
      {
        legend: 'Stores not sampled',
        expr: countWhere(maxBy(['store'], family('up')), '== 0'),
        due: 'alive',
      },
      { legend: 'Old samples', expr: countWhere(`(${sampleAge()})`, '> 60'), due: 'alive' },
      {
        legend: 'Samples cut short',
        expr: countWhere(maxBy(['store'], family('sample_truncated')), '== 1'),
        due: 'alive',
      },
      { legend: 'Stores partly scanned', expr: countWhere(watched, '== 0') },
      { legend: 'Traces limited', expr: countWhere(maxBy(['store'], family('tracing')), '== 0') },
      { legend: 'Folded into __other__', expr: shown('exporter_label_overflow_total'), due: 'alive' },
    ],
  });
}
