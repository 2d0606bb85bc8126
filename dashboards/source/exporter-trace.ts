import { maxBy, perBar, rate, sumBy, timeShare } from './expressions.js';
import { timeseries } from './graph-panel.js';
import { family } from './metrics.js';
import type { Section } from './panel-source.js';
import { timeline } from './panels.js';

const OFF = 'The trace is off';

/** The section with the state and the cost of MONITOR. */
export function tracing(): Section {
  const graph = { noData: OFF, width: 12 } as const;
  const state = (...more: string[]) => maxBy(['store', 'mode', 'reason'], family('tracing', ...more));
  const each = (name: string) => sumBy(['store', 'instance'], rate(family(name)));
  return {
    title: 'With --trace: does it run, and what does MONITOR cost?',
    collapsed: true,
    panels: [
      timeline({
        title: 'Trace',
        description:
          'Good: as asked throughout. Limited: the name has the mode that the trace fell back to, and the reason. Follow the runbook of RedisLockNotTraced.',
        noData: OFF,
        unit: 'none',
        width: 24,
        words: { '0': ['limited', 'warn'], '1': ['as asked', 'line'] },
        queries: [
          {
            legend: '{{store}} {{mode}} {{reason}}',
            expr: `${state()} unless ${state('mode="off"', 'reason="ok"')}`,
          },
        ],
      }),
      timeseries({
        ...graph,
        title: 'CPU time added to Redis',
        description:
          'Good: on average at most 0.05 cores for each master, which is the budget of --trace auto. It is an estimate, and the masters of a cluster add up.',
        unit: 'suffix:cores',
        softMax: 0.05,
        queries: [{ legend: '{{store}} {{instance}}', expr: each('trace_cpu_seconds_total') }],
      }),
      timeseries({
        ...graph,
        title: 'Time with MONITOR open',
        description:
          'Good: 100 % in the mode always. In the mode after-expiry, it rises only when locks expire.',
        unit: 'percentunit',
        softMax: 0.1,
        queries: [{ legend: '{{store}} {{instance}}', expr: timeShare(each('trace_open_seconds_total')) }],
      }),
      timeseries({
        ...graph,
        title: 'Stream of MONITOR',
        description:
          'Good: below 5 MB a second with --trace auto, apart from windows, and otherwise below --trace-budget (1 MB a second). The cost for Redis grows with these bytes.',
        unit: 'Bps',
        queries: [{ legend: '{{store}} {{instance}}', expr: each('trace_bytes_total') }],
      }),
      timeseries({
        ...graph,
        title: 'Expiries that were not followed',
        description:
          'Good: no bars. The trace did not wait long enough for the holder, so a loss may have been missed. The runbook of RedisLockNotTraced explains each reason.',
        unit: 'locale',
        bars: true,
        queries: [
          {
            legend: '{{store}}: {{reason}}',
            expr: sumBy(['store', 'reason'], perBar(family('trace_unfollowed_expiries_total'))),
          },
        ],
      }),
    ],
  };
}
