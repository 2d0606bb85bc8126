import { RECORDED, settled } from '../../exporter/model/across-exporters.js';
import { VERDICT_RULE } from '../../exporter/model/reasons.js';
import { FAILED, REFUSED, recordedRenewals, waiters } from './common-queries.js';
import { counted, lost, unmatched, zeroIfMeasured } from './counts.js';
import { anyOf, BY_RESOURCE, maxBy, ONE_RESOURCE, sumBy } from './expressions.js';
import { busiest } from './hot-locks.js';
import { KEYS_LINK, RESOURCE_LINK } from './links.js';
import { NOTHING } from './meaning.js';
import { family, lookup, recorded } from './metrics.js';
import type { PanelSource } from './panel-source.js';
import { failureShare, leaseUseShown } from './recorded-sums.js';
import { ANY, LEASE_USE } from './steps.js';
import { type Column, table } from './table-panel.js';
import { everOfTeam, ofTeam, unlessOtherTeam } from './teams.js';
import { VERDICTS, verdict } from './verdict.js';

const COUNT = { unit: 'locale', decimals: 0 } as const;
const SHARE = { unit: 'percentunit', decimals: 0 } as const;

/** The verdict and the figures of each resource. */
export function resourceTable(): PanelSource {
  return table({
    title: 'Resources',
    description:
      'Good: no loss seen, and a loss pages. The most urgent first. Lost, Refused, Failed, Hold ÷ lease and Unlock = 0 cover the time shown; the other columns are of now. Refused, Failed, Hold ÷ lease and Renewals are those of all pods, whatever Instance is chosen. Refused calls were turned away at once, and failed ones gave up or had an error. Busy is the share of the last minute in which the hottest lock was held, at least. “–”: not measured, or a leader. A name leads to the details, and a verdict to the keys in the web UI.',
    noData: NOTHING.locks,
    width: 24,
    height: 10,
    rows: ['resource', 'store'],
    widths: {
      store: 70,
      Verdict: 300,
      Lost: 55,
      Refused: 72,
      Failed: 65,
      'Hold ÷ lease': 100,
      'Unlock = 0': 90,
      Renewals: 90,
      Busy: 60,
      Waiting: 70,
      Oldest: 70,
      'Loss pages': 92,
    },
    links: [RESOURCE_LINK, KEYS_LINK],
    columns: [
      { title: 'Verdict', unit: 'none', words: VERDICTS, expr: verdict(BY_RESOURCE) },
      ...ofTimeShown(),
      ...ofNow(),
      paging(),
    ],
  });
}

function ofTimeShown(): Column[] {
  const total = (count: string) => sumBy(BY_RESOURCE, unlessOtherTeam(count));
  const worst = (figure: string) => maxBy(BY_RESOURCE, everOfTeam(figure));
  return [
    { ...COUNT, title: 'Lost', steps: ANY('bad'), expr: total(zeroIfMeasured(lost('shown'))) },
    { ...SHARE, title: 'Refused', decimals: 1, expr: worst(failureShare(REFUSED, '$__range')) },
    { ...SHARE, title: 'Failed', decimals: 1, expr: worst(failureShare(FAILED, '$__range')) },
    {
      ...SHARE,
      title: 'Hold ÷ lease',
      steps: LEASE_USE,
      expr: worst(leaseUseShown()),
    },
    {
      ...COUNT,
      title: 'Unlock = 0',
      steps: ANY('bad'),
      expr: total(`(${anyOf(zeroIfMeasured(counted('notOwned', 'shown')), unmatched('shown'))})`),
    },
  ];
}

function ofNow(): Column[] {
  return [
    {
      title: 'Renewals',
      unit: 'opm',
      decimals: 0,
      expr: sumBy(BY_RESOURCE, ofTeam(recordedRenewals(recorded(RECORDED.renewals)))),
    },
    { ...SHARE, title: 'Busy', expr: settled(busiest()), due: 'minutes' },
    { ...COUNT, title: 'Waiting', expr: waiters(), due: 'trouble' },
    {
      title: 'Oldest',
      unit: 's',
      decimals: 0,
      expr: maxBy(BY_RESOURCE, ofTeam(family('oldest_mutex_hold_seconds'))),
    },
  ];
}

/** One exporter that would page is enough, but without the rules nothing pages. A "No" that is intended is grey. */
export function paging(): Column {
  const ruled = `${family('loss_would_page')} and on (cluster, namespace, job) ${VERDICT_RULE}`;
  const each = anyOf(
    `0.5 + ${family('loss_would_page', 'reason="settings"')}`,
    `${ruled} and on (${ONE_RESOURCE.join(', ')}) ${lookup('resource_source_info', 'source="client"')}`,
    `0.75 * ${ruled}`,
    `0 * ${family('loss_would_page')}`,
  );
  return {
    title: 'Loss pages',
    unit: 'none',
    words: {
      '0': ['No', 'warn'],
      '0.5': ['No', 'unknown'],
      '0.75': ['Usually', 'plain'],
      '1': ['Yes', 'plain'],
    },
    expr: `min by (${BY_RESOURCE.join(', ')}) (${ofTeam(maxBy(ONE_RESOURCE, each))})`,
  };
}
