// Judges each minute of the chosen hot locks. The recording rules have done that for recorded windows. For raw windows,
// the minutes are downloaded and judged here, because the same query on scraped series would be too long for a URL.

import { groupBy } from '../../model/basics.js';
import { ADVICE, adviceOfMinute, isGivingUp, QUEUE } from '../../model/hot-advice.js';
import { SATURATED_BUSY } from '../../model/hot-choice.js';
import { type Figure, LockQueries, lockKey, MINUTE_S } from './hot-queries.js';
import { inTurn, type Prometheus, type Series } from './prometheus.js';
import type { Window } from './windows.js';

/** The summary of some minutes of one lock. A figure is undefined if none of these minutes has it. */
export interface Judged {
  /** The level of advice of the worst minute. */
  readonly level?: number | undefined;
  /** The highest busy share outside stalled minutes. */
  readonly usualBusy?: number | undefined;
  /** Calls that gave up and that got the lock, outside stalled minutes and the minutes before them. */
  readonly gaveUp?: number | undefined;
  readonly holds?: number | undefined;
  /** Number of minutes that had `level`. */
  readonly levelMinutes?: number | undefined;
  /** Number of minutes in which any of those calls gave up, and in which too many did. */
  readonly gaveUpMinutes?: number | undefined;
  readonly badMinutes?: number | undefined;
}

type Part = Judged & { readonly lock: string };
type Minute = { readonly atS: number } & { [Name in Figure | 'saturated']?: number };

/** Returns the summary of each selected lock over all windows, by `lockKey`. @throws CommandError */
export async function judgeMinutes(
  prometheus: Prometheus,
  matchers: readonly string[],
  windows: readonly Window[],
): Promise<Map<string, Judged>> {
  const recorded = await inTurn(
    windows.filter(({ isRecorded }) => isRecorded),
    (window) => readRecorded(prometheus, matchers, window),
  );
  const raw = [...(await readMinutes(prometheus, matchers, windows))].flatMap(([lock, minutes]) =>
    judge(minutes).map((one) => ({ ...one, lock })),
  );
  return new Map(
    [...groupBy([...recorded, ...raw], ({ lock }) => lock)].map(([lock, parts]) => [lock, joined(parts)]),
  );
}

async function readRecorded(
  prometheus: Prometheus,
  matchers: readonly string[],
  window: Window,
): Promise<Part[]> {
  const locks = new LockQueries(matchers, window);
  const queries: Record<keyof Judged, string> = {
    level: locks.mostRecorded('level'),
    usualBusy: locks.mostRecorded('usualBusy'),
    gaveUp: locks.recordedCalls('gaveUp'),
    holds: locks.recordedCalls('holds'),
    ...locks.recordedMinutes(),
  };
  const figures = await inTurn(Object.entries(queries), async ([name, query]) =>
    (await prometheus.query(query, window.endS)).map(({ labels, value }) => ({
      lock: lockKey(labels),
      [name]: value,
    })),
  );
  return [...groupBy(figures, ({ lock }) => lock).values()].map((own): Part => Object.assign({}, ...own));
}

/** Reads the minutes of the raw windows, by lock and time. Like `callsQuery`, it reads one minute ahead. */
async function readMinutes(
  prometheus: Prometheus,
  matchers: readonly string[],
  windows: readonly Window[],
): Promise<Map<string, Map<number, Minute>>> {
  const locks = new Map<string, Map<number, Minute>>();
  const add = (figure: keyof Minute, { labels, value }: Series, atS: number) => {
    const minutes = locks.get(lockKey(labels)) ?? new Map<number, Minute>();
    locks.set(lockKey(labels), minutes.set(atS, { ...minutes.get(atS), atS, [figure]: value }));
  };
  const nowS = windows.at(-1)?.endS ?? 0;
  for (const window of windows.filter(({ isRecorded }) => !isRecorded)) {
    const queries = new LockQueries(matchers, window);
    // A queue may have begun before this window, which only the rules know.
    for (const one of await prometheus.samples(queries.saturatedMinutes(), window.endS + MINUTE_S))
      if (one.atS <= nowS) add('saturated', one, one.atS);
    for (const figure of ['busy', 'holds', 'contended', 'longest', 'gaveUp'] as const) {
      for (const one of await prometheus.samples(queries.minutes(figure), window.endS + MINUTE_S))
        if (one.atS <= nowS) add(figure, one, one.atS);
      // All sidecars show the newest minute only from second 30 on.
      if (window.endS !== nowS || nowS % MINUTE_S < MINUTE_S / 2) continue;
      for (const one of await prometheus.query(queries.latest(figure), nowS))
        add(figure, one, MINUTE_S * Math.ceil(nowS / MINUTE_S));
    }
  }
  return locks;
}

/** Does for one lock what `levelQuery` and `callsQuery` do in the rules. */
function judge(minutes: ReadonlyMap<number, Minute>): Judged[] {
  const isFull = ({ busy = 0, contended = 0 }: Minute) => busy >= SATURATED_BUSY && contended > 0;
  const isHandover = (minute?: Minute) => minute !== undefined && isFull(minute) && Boolean(minute.holds);
  const levelOf = (minute: Minute) => {
    const { atS, busy = 0, holds, longest } = minute;
    const earlier = Array.from({ length: busy >= SATURATED_BUSY ? QUEUE.within : 0 }, (_, back) =>
      minutes.get(atS - back * MINUTE_S),
    );
    if (minute.saturated && busy >= SATURATED_BUSY) return ADVICE.saturated.level;
    if (earlier.filter(isHandover).length >= QUEUE.minutes) return ADVICE.saturated.level;
    // Calls that gave up are judged over the whole period.
    const known = longest !== undefined && { longestHoldMs: 1000 * longest, gaveUpCalls: 0 };
    return ADVICE[
      adviceOfMinute({ busyRatio: Math.min(1, busy), holds, isSaturated: isFull(minute), ...known }) ??
        'calls_unknown'
    ].level;
  };
  const levels = new Map([...minutes].map(([atS, minute]) => [atS, levelOf(minute)]));
  const isStalled = (atS: number) => levels.get(atS) === ADVICE.long_hold.level;
  return [...minutes.values()].map(({ atS, busy, holds, gaveUp }) => {
    const level = levels.get(atS);
    if (isStalled(atS)) return { level, levelMinutes: 1 };
    return {
      level,
      levelMinutes: 1,
      usualBusy: busy,
      ...(gaveUp !== undefined &&
        !isStalled(atS + MINUTE_S) && {
          gaveUp,
          holds,
          gaveUpMinutes: Math.sign(gaveUp),
          badMinutes: Number(isGivingUp({ gaveUpCalls: gaveUp, holds })),
        }),
    };
  });
}

function joined(parts: readonly Judged[]): Judged {
  const join = (name: keyof Judged, how: (a: number, b: number) => number, among = parts) => {
    const values = among.flatMap((part) => part[name] ?? []);
    return values.length > 0 ? values.reduce((a, b) => how(a, b)) : undefined;
  };
  const sum = (a: number, b: number) => a + b;
  const level = join('level', Math.max);
  return {
    level,
    levelMinutes: join(
      'levelMinutes',
      sum,
      parts.filter((part) => part.level === level),
    ),
    gaveUpMinutes: join('gaveUpMinutes', sum),
    badMinutes: join('badMinutes', sum),
    usualBusy: join('usualBusy', Math.max),
    gaveUp: join('gaveUp', sum),
    holds: join('holds', sum),
  };
}
