import { beforeAll, describe, expect, it } from 'vitest';
import { verdictRules } from '../../../alerts/source/verdict-rule.js';
import { RECORDED } from '../../../exporter/model/across-exporters.js';
import { sumBy } from '../../../exporter/model/basics.js';
import { REASONS, VERDICT_RULE } from '../../../exporter/model/reasons.js';
import { MINUTE } from '../../simulation/clock.js';
import { shippedMemory } from '../../unit/alerts/shipped.js';
import { type Answer, answersOf, STEP_MS } from './answers.js';
import { differences } from './compare.js';
import { checkOf, FIGURES } from './figures.js';
import { type Layout, play } from './play.js';
import { granted, losses, share, zeroUnlocks } from './truth.js';
import { LENGTH_MS, WORKLOAD } from './workload.js';

const LAYOUTS: Readonly<Record<string, Layout>> = {
  sidecars: { reportsTo: 'sidecar' },
  'sidecars and an exporter beside Redis': { reportsTo: 'sidecar', central: [] },
  'sidecars and an exporter that traces': { reportsTo: 'sidecar', central: ['--trace', 'auto'] },
  shards: { reportsTo: 'shards', central: [] },
};

/** The panels and queries of the manual that may differ. Every alert is compared. */
const MAY_DIFFER = {
  health: /redis_lock_(exporter_|sample_|trace_)|^(\w+\()?(up|redis_lock_(up|store_info))\b|source="watch"/,
  ofEachExporter: /^(?:time\(\) - |histogram_quantile\([\d.]+, )?\w+ by \((store, )?instance/,
  ofEachPod: /by \(pod, instance/,
  readFromRedis:
    /redis_lock_(keys|(foreign|orphan|reporting)_keys|oldest_|latest_expiry|waiters|observed_(?!unreported))/,
  // These depend on which batch has just arrived.
  ofTheMoment: /redis_lock_((unsure_)?holders|last_hold_)/,
  // Prometheus chooses freely among resources of the same rank.
  mostUrgent: /topk\(.*redis_lock_verdict/s,
  // Each sidecar holds back its own first overlap.
  firstOverlap: /redis_lock_overlap_\w*bucket/,
  // This counts what Redis shows, whoever has reported it.
  inferred: /^\w+ by \(resource\) \(increase\(redis_lock_(overruns|observed_unreported)/,
};

/** Steps towards an alert or the verdict, which are compared themselves. So are the times of events and grants. */
const STEPS_TOWARDS = [...shippedMemory(), ...verdictRules('redis-lock')]
  .map(({ record }) => record)
  .filter((name) => name !== VERDICT_RULE && !/^(resource|store).*:(recent|remembered)$/.test(name));

function mayDiffer(name: string, expr: string): boolean {
  if (STEPS_TOWARDS.includes(name)) return true;
  // With sidecars alone, nobody reads the loss notes of a pod that dies.
  if (name === RECORDED.pagingAnswer) return true;
  if (name.startsWith('redis-lock-exporter') || name.startsWith('sidecars:')) return true;
  return /^redis-lock-|\.md /.test(name) && Object.values(MAY_DIFFER).some((pattern) => pattern.test(expr));
}

const played = new Map<Layout, Awaited<ReturnType<typeof play>>>();

/** Plays the next layout while Prometheus answers for this one, to save time. */
async function run(layout: Layout) {
  const { series, log } = played.get(layout) ?? (await play(WORKLOAD, layout));
  played.delete(layout);
  const layouts = Object.values(LAYOUTS);
  const next = layouts[layouts.indexOf(layout) + 1];
  const [answers] = await Promise.all([
    answersOf(series, mayDiffer),
    next && play(WORKLOAD, next).then((result) => played.set(next, result)),
  ]);
  return { log, ...answers };
}

type Run = Awaited<ReturnType<typeof run>>;

/** In the background of CI this may get no CPU for minutes. */
const RUN_LIMIT_MS = 1_800_000;

/** A quiet key is held for at most this share of a minute. */
const QUIET = 0.1;

const near = (value: unknown, share: number) =>
  typeof value === 'number'
    ? expect.toSatisfy((got) => got !== null && Math.abs(got - value) <= share * value, `about ${value}`)
    : value;

function checkOverview(runOf: () => Run): void {
  it.each(Object.keys(FIGURES))(
    'the overview dashboard’s figure "%s" matches the pods’ own call log at every minute',
    (name) => {
      expect(checks.get(name)?.(runOf().overview.get(name) ?? {})).toEqual([]);
    },
  );
}

let one: Run;
/** All layouts have the same calls, and so the same truth. */
let checks: Map<string, ReturnType<typeof checkOf>>;

beforeAll(async () => {
  one = await run({ reportsTo: 'central', central: [] });
  checks = new Map(Object.entries(FIGURES).map(([name, figure]) => [name, checkOf(figure, one.log)]));
}, RUN_LIMIT_MS);

describe('a simulated workload monitored by one exporter', () => {
  checkOverview(() => one);

  it('includes a burst of failed calls, four lost locks and a Redis outage', () => {
    const stock = one.log.filter(({ resource }) => resource === 'stock');
    expect(share(stock, 23 * MINUTE, 'failed')[0]).toBeGreaterThan(0.5);
    expect(share(stock, WORKLOAD.outage.untilMs, 'failed')[0]).toBeGreaterThan(0.25);
    expect([losses(one.log).length, zeroUnlocks(one.log).length]).toEqual([4, 4]);
  });

  it('gives each resource the verdict that matches its staged problem', () => {
    const verdicts = [...(one.answers.get(VERDICT_RULE)?.lines ?? [])].map(([labels, line]) => [
      JSON.parse(labels).resource,
      Object.entries(REASONS).find(([, { rank }]) => rank === line[(19 * MINUTE) / STEP_MS])?.[0],
    ]);
    expect(Object.fromEntries(verdicts)).toEqual({
      sale: 'saturated',
      coupon: 'safe',
      report: 'near_lease',
      export: 'stuck',
      payment: 'overlap',
      mail: 'safe',
      audit: 'failing_calls',
      stock: 'safe',
    });
  });

  it('fires the alert of each staged problem', () => {
    const fired = [...one.answers].filter(([, { lines }]) => [...lines.values()].flat().includes(1));
    const names = [
      'Overlap',
      'Lost',
      'HotLockSaturated',
      'HoldNearLease',
      'WatchdogRunaway',
      'AcquireFailing',
    ];
    expect(fired.map(([name]) => name.split(' ')[0])).toEqual(
      expect.arrayContaining(names.map((name) => `RedisLock${name}`)),
    );
  });

  it('records a busy share of the hot key within one percent of the pods’ own call log', () => {
    const heldMs = sumBy(granted(one.log), ({ resource, workMs }) => (resource === 'sale' ? workMs : 0));
    const lines = [...(one.answers.get('resource_lock:redis_lock_hot_busy_ratio:sum')?.lines ?? [])];
    const shares = lines.flatMap(([labels, line]) =>
      labels.includes('sale') ? line.flatMap((share) => share ?? []) : [],
    );
    expect(sumBy(shares, Number) / shares.length).toEqual(near(heldMs / LENGTH_MS, 0.01));
  });
});

describe.each(Object.entries(LAYOUTS))('a simulated workload monitored by %s', (_, layout) => {
  let other: Run;

  beforeAll(async () => {
    other = await run(layout);
  }, RUN_LIMIT_MS);

  checkOverview(() => other);

  it('makes the same lock calls as with one exporter', () => {
    const answered = ({ log }: Pick<Run, 'log'>) => log.filter(({ outcome }) => outcome !== 'failed');
    const failed = ({ log }: Pick<Run, 'log'>) =>
      log
        .filter(({ outcome }) => outcome === 'failed')
        .sort((a, b) => `${a.pod} ${a.resource}`.localeCompare(`${b.pod} ${b.resource}`));
    expect(answered(other)).toEqual(answered(one));
    // A failed call returns when its exporter has its event, or after 100 ms.
    expect(failed(other)).toEqual(
      failed(one).map((call) => ({
        ...call,
        atMs: expect.toSatisfy((ms) => Math.abs(ms - call.atMs) <= 100),
      })),
    );
  });

  it('fires the same alerts as with one exporter, with similar results in rules, panels and documented queries', () => {
    const compared = [...one.answers].filter(([name, answer]) => !mayDiffer(name, answer.expr));
    const found = compared.flatMap(([name, answer]) =>
      differences(name, answer, other.answers.get(name) as Answer).map((text) => `${name} ${text}`),
    );
    expect(compared.filter(([, { lines }]) => lines.size > 0).length).toBeGreaterThan(300);
    expect(found).toEqual([]);
  });

  it('gives nearly the same figures in the report command as with one exporter', () => {
    // The texts quote numbers that are compared here.
    for (const { review: _, leaseAdvice: _advice, sources: _sources, ...numbers } of one.report.resources)
      expect(other.report.resources.find(({ resource }) => resource === numbers.resource)).toMatchObject({
        ...Object.fromEntries(Object.entries(numbers).map(([name, value]) => [name, near(value, 0.05)])),
        ...(layout.central === undefined && { expired: null }),
      });
    for (const { lock, resource, busyRatio, meanBusyRatio, holds, contendedRatio, isSaturated } of one.report
      .hotLocks)
      expect
        .soft(
          other.report.hotLocks.find((hot) => hot.lock === lock),
          String(resource),
        )
        .toMatchObject({
          busyRatio: near(busyRatio, 0.05),
          meanBusyRatio: near(meanBusyRatio, 0.05),
          holds: near(holds, 0.1),
          // This is a peak. In its first minute, a new pod publishes a quiet key only if it was refused there.
          ...((layout.reportsTo !== 'sidecar' || Number(busyRatio) > QUIET) && {
            contendedRatio: near(contendedRatio, 0.1),
          }),
          isSaturated,
        });
    expect(other.report.hotLocks[0]).toMatchObject({
      resource: 'sale',
      isSaturated: true,
      attempts: near(one.report.hotLocks[0]?.attempts, 0.1),
    });
  });
});
