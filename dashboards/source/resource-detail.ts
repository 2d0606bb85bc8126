import { HOT_BUSY_RULE, RECORDED } from '../../exporter/model/across-exporters.js';
import { attempts, NAMED } from './common-queries.js';
import { lost, uncountedLoss, zeroIfMeasured } from './counts.js';
import { BY_RESOURCE, groupBy, maxBy, rate, sampledOnce, sumBy } from './expressions.js';
import { fourNumbers } from './four-numbers.js';
import { timeseries } from './graph-panel.js';
import { LOWER_BOUND } from './hot-locks.js';
import { SERIES_KEYS_LINK } from './links.js';
import { NOTHING } from './meaning.js';
import { type FamilyName, family, lookup, recorded } from './metrics.js';
import type { DashboardSource, PanelSource } from './panel-source.js';
import { failuresByPod, podTable } from './pods.js';
import { perPoint, RULE_STEP } from './recorded-sums.js';
import { holding, ofClient, renewing, waiting } from './resource-sections.js';
import { paging } from './resource-table.js';
import { stat } from './stat-panel.js';
import { lossTiles, nextStepTile, redisTile, verdictTile } from './state-tiles.js';
import { ANY, BUSY } from './steps.js';
import { everMutexesOfTeam } from './teams.js';

/** One resource. The first screen says what is wrong with it, and in which pod. */
export function resourceDetail(): DashboardSource {
  return {
    uid: 'redis-lock-resource',
    description: 'What is wrong with this resource, and in which pod? Choose a resource at the top.',
    from: 'now-3h',
    refresh: '30s',
    sections: [
      {
        panels: [
          verdictTile(),
          nextStepTile(11),
          redisTile(),
          ...lossTiles(),
          ...facts(),
          podTable(),
          ...fourNumbers(),
        ],
      },
      {
        title: '$resource: since when?',
        panels: [losses(), failuresByPod(), attemptsByOutcome(), busy(), ends(), sinceLastGrant()],
      },
      ...[waiting(), holding(), renewing(), ofClient()],
    ],
  };
}

function facts(): PanelSource[] {
  const tile = { width: 8, height: 3, unit: 'none', textPx: 17, noData: NOTHING.locks } as const;
  const { expr, words = {} } = paging();
  return [
    stat({
      ...tile,
      title: 'Keys and holders',
      description:
        'Good: the link opens this resource in the web UI. If not, correct its address at the top.',
      names: true,
      link: SERIES_KEYS_LINK,
      queries: [
        { legend: 'Open {{resource}} in the web UI', expr: groupBy(BY_RESOURCE, family('resource_info')) },
      ],
    }),
    stat({
      ...tile,
      title: 'Would a loss page?',
      noData: 'Not known: needs the rules',
      description:
        'Good: yes, or usually. Without the lock client, a loss is inferred from Redis, and some are missed. Grey: the policy of the resource asks for no page. The web UI says what to change. For a pod that dies, see Exporter health.',
      words,
      queries: [{ expr: `min(${expr})` }],
    }),
    stat({
      ...tile,
      title: 'Oldest hold now',
      description:
        'Good: about as long as the work takes. A lower bound. Leaders and throttles are left out.',
      noData: 'No mutex seen held',
      unit: 's',
      queries: [{ expr: maxBy([], family('oldest_mutex_hold_seconds')), due: 'trouble' }],
    }),
  ];
}

function losses(): PanelSource {
  return timeseries({
    title: 'Lost locks',
    description:
      'Good: no bars. Locks that ended while their work went on. Each counts once, however it was noticed.',
    noData: NOTHING.losses,
    unit: 'locale',
    width: 8,
    bars: true,
    steps: ANY('bad'),
    queries: [
      { legend: 'lost', meaning: 'bad', expr: sumBy([], zeroIfMeasured(lost('bar'))) },
      { legend: 'lost, but not counted', meaning: 'bad', expr: uncountedLoss(), due: 'trouble' },
    ],
  });
}

function busy(): PanelSource {
  const peaks = (rule: `resource${string}`) => everMutexesOfTeam(perPoint('max', recorded(rule)));
  return timeseries({
    title: 'Busy share of the hottest lock',
    description: `Good: held below 70 % of each minute. Above that, Capacity review says whether the lock is saturated, or had one long hold. A contended attempt found the lock held. Leaders have no busy share. ${LOWER_BOUND}`,
    noData: 'Not among the ten hottest locks',
    unit: 'percentunit',
    width: 8,
    softMax: 1,
    steps: BUSY,
    minStep: RULE_STEP,
    queries: [
      { legend: NAMED, expr: maxBy(BY_RESOURCE, peaks(HOT_BUSY_RULE)), due: 'minutes' },
      {
        legend: 'contended attempts',
        meaning: 'otherLine',
        expr: maxBy([], peaks(RECORDED.hotContended)),
        due: 'minutes',
      },
    ],
  });
}

function ends(): PanelSource {
  // Use only exporters that scan the whole Redis. A sidecar sees too few releases and expiries there for a rate.
  const seen = (name: FamilyName) =>
    sumBy([], sampledOnce(`${rate(family(name))} and on (instance) ${lookup('store_info', 'mode="sweep"')}`));
  return timeseries({
    title: 'How keys ended in Redis',
    description:
      'Good: released, unless the keys are meant to expire. The expiries include the lost locks, and those of holders that were killed. With sidecars, this needs the central exporter.',
    noData: NOTHING.keys,
    unit: 'ops',
    width: 8,
    queries: [
      { legend: 'released', meaning: 'line', expr: seen('observed_released_total') },
      { legend: 'expired', meaning: 'otherLine', expr: seen('observed_expired_total') },
    ],
  });
}

function sinceLastGrant(): PanelSource {
  return timeseries({
    title: 'Time since the last grant',
    description:
      'Good: below the interval at which the lock should be taken. Longer: the job does not run, or does not get its lock.',
    noData: NOTHING.traffic,
    unit: 's',
    width: 8,
    queries: [
      {
        legend: 'time',
        drawn: 'last',
        expr: `time() - ${maxBy([], `last_over_time(${family('last_acquired_timestamp_seconds')}[$__range])`)}`,
      },
    ],
  });
}

function attemptsByOutcome(): PanelSource {
  const failures = rate(family('acquire_failures_total'));
  return timeseries({
    title: 'Calls by outcome',
    description:
      'Good: mostly acquired; contended is a normal result for callers that only try. wait_limit or deadline growing: too busy, see Capacity review. connection and other words of Redis: look at Redis.',
    noData: NOTHING.calls,
    unit: 'ops',
    width: 8,
    stacked: true,
    meanings: { 'try: contended': 'unknown', 'unknown: contended': 'unknown' },
    queries: [
      {
        legend: 'acquired',
        meaning: 'line',
        expr: `${attempts()} - (${sumBy([], failures)} or 0 * ${attempts()})`,
      },
      { legend: '{{mode}}: {{reason}}', expr: `${sumBy(['mode', 'reason'], failures)} > 0` },
    ],
  });
}
