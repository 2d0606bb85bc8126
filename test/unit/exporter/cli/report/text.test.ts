import stringWidth from 'string-width';
import { describe, expect, it } from 'vitest';
import { resourceReports } from '../../../../../exporter/cli/report/review.js';
import type { ReportedHotLock } from '../../../../../exporter/cli/report/series.js';
import { reportText } from '../../../../../exporter/cli/report/text.js';
import type { CountedSample } from '../../../../../exporter/model/report-series.js';

function used(resource: string, calls: number, expired = 0): CountedSample[] {
  const labels = { store: 's', resource };
  return [
    { name: 'acquire_total', labels, value: calls },
    { name: 'observed_unreported_expired_total', labels, value: expired },
  ];
}

function sample(name: string, value: number, labels = {}): CountedSample {
  return { name, labels: { store: 's', resource: 'sale', ...labels }, value };
}

function reportOf(...samples: CountedSample[]) {
  return resourceReports({ source: 'a test', periodMs: 3_600_000, samples, hotLocks: [] })[0];
}

function hot(
  publishedKey: string,
  meanBusyRatio: number,
  more: Partial<ReportedHotLock> = {},
): ReportedHotLock {
  const lock = { lock: '0123456789abcdef', resource: 'sale', attempts: 9, holds: 9 };
  return { ...lock, publishedKey, meanBusyRatio, busyRatio: meanBusyRatio, ...more };
}

function linesOf(hotLocks: ReportedHotLock[], samples = used('sale', 9), resource?: string): string[] {
  const numbers = { source: 'a test', periodMs: 3_600_000, samples, hotLocks, spans: new Map() };
  return reportText(resourceReports(numbers), numbers, { width: 80, resource }).split('\n');
}

const keysOf = (lines: readonly string[]) => lines.flatMap((line) => /^lock:(\S+)/.exec(line)?.[1] ?? []);

describe('the hot locks in the text report', () => {
  it('omit rarely used locks unless --resource is given, but include a lock with a short burst', () => {
    const locks = [hot('lock:cold', 0.01), hot('lock:rush', 0.001, { busyRatio: 0.6 }), hot('lock:top', 0.5)];
    expect(keysOf(linesOf(locks))).toEqual(['top', 'rush']);
    expect(keysOf(linesOf(locks, undefined, 'sale'))).toEqual(['top', 'cold', 'rush']);
  });

  it('are the top five, plus any lock with advice to act on, however little it is used', () => {
    const locks = [1, 2, 3, 4, 5, 6, 7].map((n) =>
      hot(`lock:${n}`, n === 7 ? 0.001 : 1 / n, { advice: n === 7 ? 'giving_up' : 'room' }),
    );
    expect(keysOf(linesOf(locks))).toEqual(['7', '1', '2', '3', '4', '5']);
  });

  it.each([
    [{ isHeldByDesign: true }, 'Held by design'],
    [{ holds: 0, advice: 'long_hold' as const }, 'Long holds'],
    [{ holds: 1, advice: 'long_hold' as const }, 'Long holds'],
  ])(
    'mention a permanently held lock in the note $1 instead of the table, and do not advise splitting it (%j)',
    (more, words) => {
      const lines = linesOf([hot('lock:leader', 1, more), hot('lock:top', 0.03)]);
      expect(keysOf(lines)).toEqual(['top']);
      expect(lines).toContainEqual(expect.stringMatching(`^${words}.*: lock:leader .100%.$`));
      expect(lines.join()).not.toMatch(/split/i);
    },
  );

  it('shorten a long key to the terminal width, and print no escape characters', () => {
    const key = `lock:\u001b[2J${'键'.repeat(200)}:7`;
    const lines = linesOf([hot(key, 0.9), hot(key, 1, { isHeldByDesign: true })]);
    expect(lines.filter((line) => stringWidth(line) > 80 || line.includes('\u001b'))).toEqual([]);
    expect(lines).toContainEqual(expect.stringMatching(/^lock:.*….*:7 +sale /));
  });
});

it('the text report of 200 resources shows only the most used ones and those that need attention', () => {
  const samples = Array.from({ length: 200 }, (_, n) => used(`r${n}`, 1000 - n, n === 150 ? 9 : 0));
  const lines = linesOf([], samples.flat());
  expect(lines.length).toBeLessThanOrEqual(40);
  expect(lines).toContainEqual(expect.stringMatching(/^r150 /));
  expect(lines).toContain('Not shown: 184 less used resources. --csv lists all.');
  expect(lines[lines.indexOf('Lease advice') + 1]).toMatch(/^ {2}r150: locks expired/);
});

it.each([
  [36_000, new Map(), true],
  [180_000, new Map(), false],
  [36_000, undefined, false],
])(
  'the text report warns "losses may be missing" only if its data is from Prometheus and very short (%i ms of data, warning expected: $2)',
  (periodMs, spans, warns) => {
    const numbers = {
      source: 'a test',
      periodMs,
      samples: used('sale', 9),
      hotLocks: [],
      ...(spans && { spans }),
    };
    const text = reportText(resourceReports(numbers), numbers, { width: 80, resource: undefined });
    expect(text.includes('losses may be missing')).toBe(warns);
  },
);

it.each([
  [0, null],
  [2, 2],
])(
  'the report counts locks lost by live holders from clients’ loss notes, and leaves the count unknown if there are none (%i notes)',
  (notes, lostWhileAlive) => {
    const lost = sample('lost_total', notes, { detected_by: 'note' });
    expect(reportOf(sample('observed_unreported_expired_total', 2), lost)).toMatchObject({ lostWhileAlive });
  },
);

describe('the report’s columns for failure rate, lease use, failed unlocks and renewals', () => {
  const samples = [
    sample('acquire_total', 1000),
    sample('acquire_failures_total', 200, { reason: 'contended' }),
    sample('acquire_failures_total', 100, { reason: 'wait_limit' }),
    ...['0.6', '0.7', '+Inf'].map((le, at) => sample('lease_peak_use_ratio_bucket', at && 700, { le })),
    sample('release_not_owned_total', 3),
    sample('release_unmatched_total', 4),
    sample('renewals_total', 2880),
    sample('overlaps_total', 1),
  ];

  it('count a client’s losses as the dashboards do, without releases that were only late', () => {
    expect(reportOf(...samples, sample('lost_total', 2, { detected_by: 'deadline' }))).toMatchObject({
      lostWhileAlive: 2,
    });
  });

  it('are all shown in a terminal of 80 columns', () => {
    const lines = linesOf([], samples);
    const at = lines.indexOf('Resources') + 1;
    expect(lines.slice(at, at + 3)).toEqual([
      '          FAILURE              LEASE      UNLOCK  RENEWALS',
      'RESOURCE     RATE  REFUSED  USED P99  RETURNED 0  A MINUTE  LOST  OVERLAPS',
      'sale          10%      20%       70%           7        48     3         1',
    ]);
  });

  it('count an unmatched release once when two exporters traced it', () => {
    const traced = ['a', 'b'].map((instance) => sample('release_unmatched_total', 4, { instance }));
    expect(reportOf(...samples, ...traced)).toMatchObject({ lateReleases: 3, unmatchedReleases: 4 });
  });

  it('show renewals as unknown for locks that are only scanned, and as 0 for a client that never renews', () => {
    expect(reportOf(sample('observed_unreported_expired_total', 2))?.renewalsPerMinute).toBeNull();
    expect(reportOf(sample('acquire_total', 2))?.renewalsPerMinute).toBe(0);
  });
});
