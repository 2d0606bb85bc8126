import { sampleAge } from './common-queries.js';
import { increase, maxBy, perBar, rate, sumBy } from './expressions.js';
import { timeseries } from './graph-panel.js';
import { NOTHING } from './meaning.js';
import { family } from './metrics.js';
import type { Section } from './panel-source.js';
import { timeline } from './panels.js';
import { perPoint, RULE_STEP } from './recorded-sums.js';

const BY_STORE = ['store'] as const;

/** Whether exporters see their Redis. */
export function sampling(): Section {
  return {
    title: 'Do they see Redis?',
    panels: [
      timeseries({
        title: 'Sample age',
        description:
          'Good: below twice the sample interval. Growing: samples fail or do not run, and what Redis holds is not known. See the errors and Redis itself.',
        noData: NOTHING.sample,
        steps: [[60, 'warn']],
        softMax: 70,
        unit: 's',
        width: 8,
        queries: [{ legend: '{{store}}', expr: sampleAge(), due: 'alive' }],
      }),
      timeseries({
        title: 'Sample duration',
        description:
          'Good: well below the sample interval. Growing with the number of keys of the whole Redis: raise the interval, or sample held keys only.',
        noData: NOTHING.sample,
        steps: [[10, 'bad']],
        softMax: 11,
        unit: 's',
        width: 8,
        queries: [
          {
            legend: '{{store}}',
            expr: maxBy(BY_STORE, family('sample_duration_seconds')),
            due: 'alive',
          },
        ],
      }),
      timeseries({
        title: 'Sample errors',
        description:
          'Good: no bars. Why samples, or parts of one, failed. connection, command_timeout: the way to Redis. no_permission, no_auth: the account’s ACL permissions, see the documented minimum.',
        noData: NOTHING.sample,
        unit: 'locale',
        width: 8,
        bars: true,
        stacked: true,
        queries: [
          {
            legend: '{{store}}: {{reason}}',
            expr: sumBy(['store', 'reason'], perBar(family('sample_errors_total'))),
            due: 'alive',
          },
        ],
      }),
      timeline({
        title: 'Change notifications',
        description:
          'Good: ok or learned. With learned, the prefixes of all locks discovered so far get change notifications. With any other reason some or all locks are only scanned; the exporter’s log says what to change.',
        noData: 'Change notifications are off',
        unit: 'none',
        width: 24,
        height: 4,
        words: { '0': ['limited', 'warn'], '1': ['watching', 'line'] },
        queries: [
          {
            legend: '{{store}} {{reason}}',
            expr: `group by (store, reason) (${maxBy(['store', 'reason'], family('watching', 'reason="learned"'))}) or ${maxBy(['store', 'reason'], family('watching'))}`,
            due: 'alive',
          },
        ],
      }),
    ],
  };
}

/** The section that shows whether the events of lock clients reach the exporters. */
export function events(): Section {
  return {
    title: 'With the lock client: are its events heard?',
    panels: [
      timeseries({
        title: 'Batches by answer',
        description:
          'Good: accepted, a few duplicates after resends. overloaded: too many events for one exporter. Anything that starts with bad_, unauthorized, wrong_store: a client is set up wrongly; its log says what to change.',
        noData: NOTHING.exporter,
        unit: 'ops',
        width: 6,
        queries: [
          {
            legend: '{{result}}',
            expr: sumBy(['result'], rate(family('exporter_batches_total'))),
            due: 'alive',
          },
        ],
      }),
      timeseries({
        title: 'Events by kind',
        description:
          'Good: acquire and release in step. Only acquires: clients end without their last batch. Nothing: no client reports, or nobody takes locks.',
        noData: NOTHING.exporter,
        unit: 'ops',
        width: 6,
        queries: [
          {
            legend: '{{kind}}',
            expr: sumBy(['kind'], rate(family('exporter_events_total'))),
            due: 'alive',
          },
        ],
      }),
      timeseries({
        title: 'Events lost or refused',
        description:
          'Good: no bars. dropped: the client’s queue was full or the exporter away for too long. gap: a batch never came. refused: the event breaks the contract, as with a client of another version. Each makes the counts too low.',
        noData: NOTHING.exporter,
        unit: 'locale',
        width: 6,
        bars: true,
        stacked: true,
        queries: [
          {
            legend: 'dropped: {{reason}}',
            expr: sumBy(['reason'], perBar(family('exporter_producer_dropped_total'))),
            due: 'alive',
          },
          { legend: 'gap', expr: sumBy([], perBar(family('exporter_seq_gaps_total'))), due: 'alive' },
          {
            legend: 'refused: {{reason}}',
            expr: sumBy(['reason'], perBar(family('exporter_events_rejected_total'))),
            due: 'alive',
          },
        ],
      }),
      timeseries({
        title: 'Clients and holders',
        minStep: RULE_STEP,
        description:
          'Good: steady but for rollouts. Forgotten: clients silent for too long, or too many of them for the table. Unsure: holders that cannot be judged after a restart or a gap; they must go back to 0 within seconds.',
        noData: NOTHING.exporter,
        unit: 'locale',
        width: 6,
        queries: [
          { legend: 'clients', expr: sumBy([], family('exporter_producers')) },
          {
            legend: 'forgotten',
            expr: sumBy([], increase(family('exporter_producers_forgotten_total'))),
            due: 'alive',
          },
          {
            legend: 'unsure holders',
            expr: sumBy([], perPoint('max', family('unsure_holders'))),
            due: 'load',
          },
        ],
      }),
    ],
  };
}
