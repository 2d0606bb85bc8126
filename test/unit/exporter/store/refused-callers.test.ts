import { expect, it } from 'vitest';
import type { Use } from '../../../../exporter/model/figures.js';
import type { CallEvent } from '../../../../exporter/model/traced-events.js';
import { Habit } from '../../../../exporter/store/uses/habit.js';
import { RefusedCallers } from '../../../../exporter/store/uses/refused-callers.js';

/** For five minutes, a hold ends every `everyS`, and a caller is refused every second. */
function play({
  use = 'mutex',
  outcome = 'timeout',
  everyS = 10,
  holdMs = 2000,
  releasesUntilS = 300,
  holdLimitMs = undefined as number | undefined,
}) {
  const refused = new RefusedCallers();
  const habit = new Habit();
  const call = { key: 'job', resource: 'jobs', outcome } as CallEvent;
  for (let second = 1; second <= 300; second += 1) {
    const nowMs = second * 1000;
    refused.refused(call, { use: use as Use, isKnown: false, habit, holdLimitMs }, nowMs);
    if (second % everyS !== 0 || second > releasesUntilS) continue;
    habit.released({ owner: undefined, heldMs: holdMs, leaseMs: 60_000, isRenewed: false }, nowMs);
    refused.released('job', holdMs, nowMs);
  }
  return refused;
}

it.each([
  ['instances that lose the race for a scheduled job', {}, false],
  ['the standbys of a leader', { use: 'leader', releasesUntilS: 20 }, false],
  ['the callers of a throttle', { use: 'expiring', releasesUntilS: 20 }, false],
  ['a lock that was never released', { releasesUntilS: 0 }, false],
  ['single tries at a busy lock', { outcome: 'contended', holdMs: 9900 }, false],
  ['a mutex whose releases have stopped', { releasesUntilS: 100 }, true],
  ['a long hold within its hold-limit', { releasesUntilS: 100, holdLimitMs: 7_200_000 }, false],
  ['a long hold beyond its hold-limit', { releasesUntilS: 100, holdLimitMs: 150_000 }, true],
  ['usual releases under a tight hold-limit', { holdLimitMs: 5000 }, false],
  ['a mutex that is nearly always busy', { holdMs: 9900 }, true],
])('decides whether refused acquires are holding up work, given %s', (_, how, suffers) => {
  expect(play(how).suffers('jobs', 300_000)).toBe(suffers);
});

it('stops flagging a resource once its refused acquires stop, and later forgets it', () => {
  const refused = play({ holdMs: 9900 });
  expect([refused.suffers('jobs', 500_000), refused.resources(500_000)]).toEqual([false, ['jobs']]);
  expect(refused.resources(2_000_000)).toEqual([]);
});
