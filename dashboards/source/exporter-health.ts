import { countWhere, exporterTargets, isCentralMissing, sampleAge } from './common-queries.js';
import { cost } from './exporter-cost.js';
import { events, sampling } from './exporter-sampling.js';
import { tracing } from './exporter-trace.js';
import { increaseShown, maxBy, sumBy } from './expressions.js';
import { NOTHING } from './meaning.js';
import { family, target } from './metrics.js';
import type { DashboardSource, PanelSource } from './panel-source.js';
import { timeline } from './panels.js';
import { perPoint, RULE_STEP } from './recorded-sums.js';
import { stat } from './stat-panel.js';
import { ANY } from './steps.js';

/** Whether the other dashboards can be trusted. */
export function exporterHealth(): DashboardSource {
  return {
    uid: 'redis-lock-exporter',
    description:
      'Can the other dashboards be trusted? Whether exporters are scraped, sample their Redis, hear from their clients, lose nothing on the way, and stay small.',
    from: 'now-3h',
    refresh: '30s',
    sections: [{ panels: [spots(), targets(), versions()] }, sampling(), tracing(), cost(), events()],
  };
}

function versions(): PanelSource {
  return stat({
    title: 'Versions',
    description: 'Good: one version. Two for long mean that a rollout did not end.',
    noData: NOTHING.exporter,
    unit: 'locale',
    width: 6,
    height: 5,
    textPx: 22,
    names: true,
    queries: [
      {
        legend: '{{version}}',
        expr: `count by (version) (${family('exporter_build_info')})`,
        due: 'alive',
      },
    ],
  });
}

function targets(): PanelSource {
  return timeline({
    title: 'Targets',
    description:
      'Good: up throughout. Down: Prometheus cannot scrape it; nothing of that exporter is known meanwhile. See the target’s error in Prometheus and the exporter’s log.',
    noData: NOTHING.exporter,
    unit: 'none',
    width: 18,
    height: 5,
    words: { '0': ['down', 'bad'], '1': ['up', 'line'] },
    minStep: RULE_STEP,
    queries: [
      {
        legend: '{{instance}}',
        expr: maxBy(['job', 'instance'], exporterTargets(perPoint('min', target('up')))),
        due: 'alive',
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
      { legend: 'Central exporters missing', expr: `sum${isCentralMissing()}` },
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
