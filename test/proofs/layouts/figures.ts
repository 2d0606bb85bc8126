import { MINUTE, SECOND, START_MS } from '../../simulation/clock.js';
import { MINUTES, type Place, type Shown } from './overview.js';
import type { Call } from './shop.js';
import { trueRanks } from './true-status.js';
import { LAG_MS, leaseUsed, losses, type Range, rate, renewals, share, total, zeroUnlocks } from './truth.js';
import { isWithin, WORKLOAD } from './workload.js';

/** The right values of a figure: a range, or one of some ranks. */
type Truth<Values = Range | Set<number>> = (calls: readonly Call[], nowMs: number) => Values;

interface Figure extends Place {
  readonly truth: Truth;
  /** It is one figure for all resources. */
  readonly isOverall?: true;
  /** It is left out while it is 0. */
  readonly hidesZero?: true;
}

const ROUNDING = 1e-9;

const failed: Truth<Range> = (calls, nowMs) => share(calls, nowMs, 'failed');
const refused: Truth<Range> = (calls, nowMs) => share(calls, nowMs, 'refused');
const renewed: Truth<Range> = (calls, nowMs) => rate(renewals(calls), nowMs, MINUTE);
const lost: Truth = (calls, nowMs) => total(losses(calls), nowMs);
const returnedZero: Truth = (calls, nowMs) => total(zeroUnlocks(calls), nowMs);

/** A point of a graph is the worst of the rule's results in its minute. Prometheus 3 leaves out the oldest one. */
function worst(truth: Truth<Range>): Truth {
  return (calls, nowMs) => {
    const [now, before] = [truth(calls, nowMs), truth(calls, nowMs - MINUTE / 2)];
    return [Math.max(now[0], before[0]), Math.max(now[1], before[1], truth(calls, nowMs - MINUTE)[1])];
  };
}

const status: Truth = (calls, nowMs) => {
  const each = [...byResource(calls).values()].map((own) => trueRanks(own, nowMs));
  const least = Math.max(...each.map((ranks) => Math.min(...ranks)));
  return new Set(each.flat().filter((rank) => rank >= least));
};

/** The client gives up a lease just before its end. The trace sees a loss only at the late holder's next command. */
const lastLoss: Truth = (calls, nowMs) => {
  const past = losses(calls).filter(({ atMs }) => atMs <= nowMs);
  return [
    Math.max(
      0,
      ...past.filter(({ atMs }) => atMs + LAG_MS <= nowMs).map(({ atMs }) => START_MS + atMs - SECOND),
    ),
    Math.max(0, ...past.map(({ workEndMs }) => START_MS + Math.min(nowMs, workEndMs + LAG_MS))),
  ];
};

const column = (query: string) => ({ panel: 'Resources', query });

/** The figures of the overview that are compared with the pods' log. */
export const FIGURES: Readonly<Record<string, Figure>> = {
  'tile Status': { panel: 'Status', isOverall: true, truth: status },
  'tile Redis': {
    panel: 'Redis',
    isOverall: true,
    truth: (_, nowMs) => new Set([isWithin(WORKLOAD.outage, nowMs) ? 0 : 1]),
  },
  'tile Lost': { panel: 'Lost', count: 'total', hidesZero: true, truth: lost },
  'tile Last loss': { panel: 'Last loss', isOverall: true, hidesZero: true, truth: lastLoss },
  'tile Calls a second': {
    panel: 'Calls a second',
    isOverall: true,
    truth: (calls, nowMs) => rate(calls, nowMs, SECOND),
  },
  'graph of failed calls': { panel: 'Failure rate', truth: worst(failed) },
  'graph Lease used': { panel: 'Lease used', truth: worst(leaseUsed) },
  'graph Unlock returned 0': { panel: 'Unlock returned 0', count: 'bars', truth: returnedZero },
  'graph Renewals a minute': { panel: 'Renewals a minute', truth: worst(renewed) },
  'column Status': { ...column('Status'), truth: status },
  'column Lost': { ...column('Lost'), count: 'total', truth: lost },
  'column Unlock returned 0': { ...column('Unlock returned 0'), count: 'total', truth: returnedZero },
  'column Failed': { ...column('Failed'), truth: failed },
  'column Refused': { ...column('Refused'), truth: refused },
  'column Lease used': { ...column('Lease used'), truth: leaseUsed },
  'column Renewals a minute': { ...column('Renewals a minute'), truth: renewed },
};

/** Works out a figure's truth once. The function returned describes each minute at which a layout is outside it. */
export function checkOf(
  { truth, isOverall, hidesZero }: Figure,
  log: readonly Call[],
): (shown: Shown) => string[] {
  const points = [...(isOverall ? new Map([['', log]]) : byResource(log))].flatMap(([resource, calls]) =>
    MINUTES.map((minute) => ({ resource, minute, right: truth(calls, minute * MINUTE) })),
  );
  return (shown) =>
    points.flatMap(({ resource, minute, right }) => {
      // In the first minute, all counters may still be held back.
      const value = shown[minute]?.[resource] ?? (hidesZero || minute === 1 ? 0 : Number.NaN);
      const fits =
        right instanceof Set
          ? right.has(value)
          : value >= right[0] - ROUNDING && value <= right[1] + ROUNDING;
      const expected = [...right].join(right instanceof Set ? ' or ' : ' to ');
      return fits ? [] : `${resource} at minute ${minute}: ${value}, not ${expected}`;
    });
}

function byResource(log: readonly Call[]): Map<string, readonly Call[]> {
  const names = new Set(log.map(({ resource }) => resource));
  return new Map([...names].map((name) => [name, log.filter(({ resource }) => resource === name)]));
}
