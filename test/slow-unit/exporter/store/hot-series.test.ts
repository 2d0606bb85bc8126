import { describe, expect, it } from 'vitest';
import type { LockEvent } from '../../../../contract/wire/event.js';
import { sumBy } from '../../../../exporter/model/basics.js';
import { HotKeys } from '../../../../exporter/store/hot/hot-locks.js';
import { MINUTE } from '../../../simulation/clock.js';
import { seededRandom } from '../../../support/clocks.js';
import { acquired, release } from '../../../unit/exporter/sources/client/events.js';

type Timed = readonly [atMs: number, event: LockEvent];

function hold(lock: string, atMs: number, holdMs: number, attempts = 1): Timed[] {
  const names = { lock, owner: `${atMs}` };
  return [
    [atMs, acquired({ ...names, attempts, leaseMs: 10 * MINUTE })],
    [atMs + holdMs, release({ ...names, holdMs, outcome: 'released', lost: false })],
  ];
}

/** The locks with series after each minute. */
function play(events: Timed[], minutes: number) {
  const hot = new HotKeys(0);
  events.sort(([a], [b]) => a - b);
  return Array.from({ length: minutes }, (_, minute) => {
    for (const [atMs, event] of events) if (Math.floor(atMs / MINUTE) === minute) hot.applyEvent(event, atMs);
    hot.tick((minute + 1) * MINUTE);
    return hot.hottest();
  });
}

const times = (count: number, holds: (n: number) => Timed[]) =>
  Array.from({ length: count }, (_, n) => holds(n)).flat();

it.each([
  ['in neither minute for a lock with one short hold', hold('a', 0, 40), [0, 0]],
  ['in neither minute for a lock with one hold of 20 s', hold('a', 0, 20_000), [0, 0]],
  [
    'in the first minute only for a lock with one hold of 30 s, which may have stalled other pods',
    hold('a', 0, 30_000),
    [1, 0],
  ],
  ['in neither minute for a lock with one short hold that spans both', hold('a', MINUTE - 500, 1000), [0, 0]],
  ['in neither minute for a lock with five short holds', times(5, (n) => hold('a', n * 1000, 200)), [0, 0]],
  [
    'in neither minute for 20,000 keys that are each used once and overflow the table',
    times(20_000, (n) => hold(`${n}`, n * 5, 20)),
    [0, 0],
  ],
  [
    'in the first minute only for a lock with six short holds in that minute',
    times(6, (n) => hold('a', n * 1000, 1)),
    [1, 0],
  ],
  [
    'in the second minute only for a lock with three short holds in each minute',
    times(6, (n) => hold('a', n * 20_000, 1)),
    [0, 1],
  ],
  [
    'in the first minute only for a lock with two long holds in that minute',
    times(2, (n) => hold('a', n * 25_000, 20_000)),
    [1, 0],
  ],
  [
    'in the first minute only for a lock with one short hold that a caller had to wait for',
    hold('a', 0, 40, 2),
    [1, 0],
  ],
  ['in both minutes for a lock with one hold of 90 s', hold('a', 0, 90_000), [1, 1]],
])('over two minutes, hot-lock series are exported %s', (_, events, counts) => {
  expect(play(events, 2).map(({ length }) => length)).toEqual(counts);
});

it('a rarely used lock keeps its hot-lock series for ten minutes after a refused attempt', () => {
  const events = times(13, (n) => hold('a', n * MINUTE, 40, n === 0 ? 2 : 1));
  expect(play(events, 13).findIndex(({ length }) => length === 0)).toBe(11);
});

describe.each([40, 1000])('a key that 100 pods saturate with holds of %i ms', (holdMs) => {
  const PODS = 100;

  it.each(['at random', 'evenly'])(
    'has a busy ratio, summed over the pods, within 0.1 of the truth when callers arrive %s',
    (arrival) => {
      // Half of the even callers do not wait, and with long holds a pod has one in two minutes. That is a passing key
      // until the pod's first refusal. The manual states this limit.
      const learning = arrival === 'evenly' && holdMs === 1000 ? 5 : 0;
      const minutes = learning + 3;
      const random = seededRandom(3);
      const pods = Array.from({ length: PODS }, (): Timed[] => []);
      /** Callers of any pod queue for a key. Returns the times of their grants. */
      const share = (lock: string, busy: number, ms: number) => {
        const gapMs = () => (ms / busy) * (arrival === 'evenly' ? 0.5 + random() : -Math.log(1 - random()));
        const grantsMs: number[] = [];
        for (let atMs = 0, freeMs = 0; freeMs < minutes * MINUTE; atMs += gapMs()) {
          const grantMs = Math.max(atMs, freeMs);
          pods[Math.floor(random() * PODS)]?.push(...hold(lock, grantMs, ms, grantMs > atMs ? 2 : 1));
          freeMs = grantMs + ms;
          grantsMs.push(grantMs);
        }
        return grantsMs;
      };
      const sale = share('sale', 0.9, holdMs);
      for (let n = 0; n < 20; n += 1) share(`warm ${n}`, 0.3, Math.max(200, holdMs));
      const shown = pods.map((events) => {
        const cold = times(20 * minutes, (n) => hold(`cold ${n}`, n * 3000, holdMs));
        // In each pod, these keys are held longer than the saturated one.
        const own = times(72 * minutes, (n) =>
          hold(`own ${n % 12}`, (n * MINUTE) / 72, 600, random() < 0.07 ? 2 : 1),
        );
        return play([...events, ...cold, ...own], minutes);
      });
      const errorOf = (from: number, until: number) => {
        const locks = shown.flatMap((pod) => pod.slice(from, until).flat());
        const found = sumBy(locks, ({ lock, busyRatio }) => (lock === 'sale' ? busyRatio : 0));
        const truth = sumBy(sale, (atMs) =>
          Math.max(0, Math.min(atMs + holdMs, until * MINUTE) - Math.max(atMs, from * MINUTE)),
        );
        return Math.abs(found - truth / MINUTE) / (until - from);
      };
      expect(errorOf(learning, minutes)).toBeLessThan(0.1);
      if (learning > 0) expect(errorOf(0, learning)).toBeLessThan(0.15);
      expect(shown.flat(2).filter(({ lock }) => lock.startsWith('cold'))).toEqual([]);
    },
  );
});
