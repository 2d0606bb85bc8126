import { maxBy, sampledOnce, sumBy } from './expressions.js';
import { FIGURES, type Figure } from './figures.js';
import { NOTHING } from './meaning.js';
import { family } from './metrics.js';
import type { PanelSource } from './panel-source.js';
import { NO_EXPORTER, safetyAnswers } from './safety-answers.js';
import { redisSampled, withoutExpiry } from './safety-queries.js';
import { resourcesWith } from './sources.js';
import { stat } from './stat-panel.js';
import { ANY, FAILURES, LEASE_USE } from './steps.js';
import { firstTrue } from './verdict.js';

interface Size {
  readonly width: number;
  readonly height: number;
}

/** Whether the chosen resources are safe, why, and what to do next. Fills one row. */
export function verdictTiles(): PanelSource[] {
  const answers = safetyAnswers();
  const { expr, words } = firstTrue(answers);
  const steps = firstTrue(answers.map(({ when, next }) => ({ when, text: next, meaning: 'plain' })));
  const tile = { unit: 'none', height: 3, queries: [{ expr, due: 'alive' }] } as const;
  return [
    stat({
      ...tile,
      title: 'Are the locks safe?',
      description:
        'Good: safe. The worst that happened in the time chosen at the top. Unsafe: a lock was lost. Not known: a lock expired, or its end was not seen. Needs attention: no lock was lost, but something pages. Safe: every hold was released in time, and none can have been missed. Not judged: the settings say that the locks are meant to expire.',
      noData: NO_EXPORTER.text,
      width: 10,
      words,
    }),
    stat({
      ...tile,
      title: 'What to do next',
      description:
        'Good: nothing to fix. The next step for the answer on the left. The table of resources has the answer for each.',
      noData: NO_EXPORTER.next,
      width: 14,
      plain: true,
      textPx: 17,
      words: steps.words,
    }),
  ];
}

function showing({ expr, words }: Figure) {
  return { noData: NOTHING.locks, words, queries: [{ expr: expr([]) }] };
}

/** Overlaps, losses and the four numbers of the selected resources, from whichever source has them. Fills one row. */
export function figureTiles(): PanelSource[] {
  const tile = { width: 4, height: 3, unit: 'locale', decimals: 0 } as const;
  return [
    stat({
      ...tile,
      title: 'Overlaps',
      description:
        'Good: 0. Holds during which another was granted the same lock: two processes worked at once. Find the resource below, then follow the runbook of RedisLockOverlap and reconcile the data by fence.',
      steps: ANY('overlap'),
      ...showing(FIGURES.overlaps),
    }),
    stat({
      ...tile,
      title: 'Locks lost',
      description:
        'Good: 0. The lease ended, or another owner got the key, while the work ran. A second holder was possible. Holds that reached their own limit are not counted.',
      steps: ANY('stolen'),
      ...showing(FIGURES.losses),
    }),
    stat({
      ...tile,
      title: 'Unlock = 0',
      description:
        'Good: 0. Releases that found the lock gone or another’s: the work took longer than the lease. Give the lock a longer lease or a watchdog, or make the work shorter. Without a lost lock, it is a bug of the application that the web UI names. Needs the lock client, counters of the application, or --trace.',
      steps: ANY('stolen'),
      ...showing(FIGURES.notOwned),
    }),
    stat({
      ...tile,
      title: 'Failures',
      description:
        'Good: below 1 %. Share of acquires that timed out or that Redis failed to answer. Contended tries and what callers gave up themselves do not count. Needs the lock client, counters of the application, or a trace that runs all the time with a library whose calls can be told from its retries.',
      unit: 'percentunit',
      decimals: 1,
      steps: FAILURES,
      ...showing(FIGURES.failures),
    }),
    stat({
      ...tile,
      title: 'Hold ÷ lease',
      description:
        'Good: below 80 %. The 99th percentile of the share of a lease that passed before the release or the next renewal, of the worst resource. At 100 % locks end while they are needed: lengthen the lease, shorten the work or use the watchdog. 1000 % is the largest bucket and may be anything above.',
      unit: 'percentunit',
      steps: LEASE_USE,
      ...showing(FIGURES.hold),
    }),
    stat({
      ...tile,
      title: 'Renewals',
      description:
        'Good: steady while long work runs. Leases extended each second, as reported by clients or seen in Redis. 0 while locks are held for long: renewals have stopped, and losses follow within a lease.',
      plain: true,
      unit: 'ops',
      decimals: 1,
      ...showing(FIGURES.renewals),
    }),
  ];
}

/** Tiles of sampled metrics for the selected resources, from any lock library. */
export function redisTiles(size: Size): PanelSource[] {
  const tile = { ...size, unit: 'locale', decimals: 0, noData: NOTHING.sample } as const;
  return [
    stat({
      ...tile,
      title: 'Locks held',
      description:
        'Good: as many as there is work. Lock keys in Redis now, whatever library wrote them. 0 with traffic: the key patterns of the exporter fit no lock.',
      queries: [{ expr: orNone(sumBy([], sampledOnce(family('keys')))), due: 'alive' }],
    }),
    stat({
      ...tile,
      title: 'Expired',
      description:
        'Good: 0. Locks that ended at their expiry and not by a release: their holders crashed, or worked on without the lock. Cron jobs are not counted.',
      steps: ANY('expired'),
      ...showing(FIGURES.expired),
    }),
    stat({
      ...tile,
      title: 'No expiry',
      description:
        'Good: 0, unless a resource’s policy says that its locks need none. If its holder dies such a lock is held forever. Find who wrote it; never delete it blindly.',
      steps: ANY('expired'),
      noData: NOTHING.locks,
      queries: [{ expr: `${withoutExpiry()} > 0 or 0 * group(${resourcesWith(['sweep'])})` }],
    }),
    stat({
      ...tile,
      title: 'Oldest hold',
      description:
        'Good: in the range of the work, or of the term of a leader. Since the lock was first seen with its present owner: a lower bound. Growing without end: a holder that hangs, or a key without expiry.',
      unit: 's',
      queries: [{ expr: orNone(maxBy([], family('oldest_hold_seconds'))), due: 'alive' }],
    }),
  ];
}

/** 0 while Redis is sampled and has no such lock. */
function orNone(expression: string): string {
  return `${expression} or 0 * group(${redisSampled()})`;
}
