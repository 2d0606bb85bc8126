import { maxBy, perBar, rate, sumBy } from './expressions.js';
import { timeseries } from './graph-panel.js';
import { NOTHING } from './meaning.js';
import { family, lookup, target } from './metrics.js';
import type { Due, Section } from './panel-source.js';

/** Resource usage of the exporters. Dashed lines are their limits. */
export function cost(): Section {
  const line = (legend: string, expr: string, due: Due = 'alive') => ({ legend, expr, due });
  const byTarget = (name: string) => maxBy(['instance'], target(name));
  return {
    title: 'What do they cost?',
    collapsed: true,
    panels: [
      timeseries({
        title: 'Series of each scrape',
        description:
          'Good: about 130 for each resource, and flat. Growing with traffic: too many resources; write a resource rule that names classes and not single locks.',
        noData: NOTHING.exporter,
        steps: [[30_000, 'warn']],
        softMax: 32_000,
        unit: 'locale',
        width: 8,
        queries: [
          line('{{instance}}', `${byTarget('scrape_samples_scraped')} and on (instance) ${byBuild()}`),
        ],
      }),
      timeseries({
        title: 'Scrape duration',
        description: 'Good: below 0.1 s. Above the scrape timeout the target counts as down.',
        noData: NOTHING.exporter,
        steps: [[0.1, 'warn']],
        softMax: 0.11,
        unit: 's',
        width: 8,
        queries: [
          line('{{instance}}', `${byTarget('scrape_duration_seconds')} and on (instance) ${byBuild()}`),
        ],
      }),
      timeseries({
        title: 'Memory',
        description:
          'Good: below 300 MB with 100,000 live locks, and flat. Growing for hours: report it, with the number of resources and clients.',
        noData: NOTHING.exporter,
        steps: [[300e6, 'warn']],
        softMax: 330e6,
        unit: 'bytes',
        width: 8,
        queries: [
          line('{{instance}} resident', exporterOnly('process_resident_memory_bytes')),
          line('{{instance}} heap', exporterOnly('nodejs_heap_size_used_bytes')),
        ],
      }),
      timeseries({
        title: 'Event-loop lag',
        description:
          'Good: below 20 ms. Above, the exporter answers late: batches and scrapes pile up. Give it more CPU, or fewer clients.',
        noData: NOTHING.exporter,
        steps: [[0.02, 'warn']],
        softMax: 0.022,
        unit: 's',
        width: 8,
        queries: [
          line('{{instance}} P99', exporterOnly('nodejs_eventloop_lag_p99_seconds')),
          line('{{instance}} max', exporterOnly('nodejs_eventloop_lag_max_seconds')),
        ],
      }),
      timeseries({
        title: 'CPU',
        description: 'Good: well below one core. The exporter uses one core at most for its own work.',
        noData: NOTHING.exporter,
        steps: [[1, 'warn']],
        softMax: 1.1,
        unit: 'suffix:cores',
        width: 8,
        queries: [
          line(
            '{{instance}}',
            `${sumBy(['instance'], rate(target('process_cpu_seconds_total')))} and on (instance) ${byBuild()}`,
          ),
        ],
      }),
      timeseries({
        title: 'Faults of the exporter itself',
        description:
          'Good: no bars. An internal error, a refused value or a family that could not be rendered is a bug of the exporter. Report it with the stack from the log, or the name of the family.',
        noData: 'None seen',
        unit: 'locale',
        width: 8,
        bars: true,
        queries: [
          line(
            'error: {{part}}',
            `${sumBy(['part'], perBar(family('exporter_internal_errors_total')))} > 0`,
            'trouble',
          ),
          line(
            'refused: {{family}}',
            sumBy(['family'], perBar(family('exporter_values_refused_total'))),
            'trouble',
          ),
          line(
            'not rendered: {{family}}',
            sumBy(['family'], perBar(family('exporter_render_errors_total'))),
            'trouble',
          ),
        ],
      }),
    ],
  };
}

/**
 * Selects a process metric for exporters only. Other targets of the chosen jobs may export a metric of the same name.
 */
function exporterOnly(name: string): string {
  return `${maxBy(['instance'], target(name))} and on (instance) ${byBuild()}`;
}

function byBuild(): string {
  return lookup('exporter_build_info');
}
