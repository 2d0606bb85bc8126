import { expect, it } from 'vitest';
import type { Use } from '../../../../exporter/model/figures.js';
import type { CallEvent } from '../../../../exporter/model/traced-events.js';
import { Habit } from '../../../../exporter/store/usage/pattern.js';
import { RefusedCallers } from '../../../../exporter/store/usage/refused-callers.js';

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
  ['not flagged as blocking work when instances lose the race for a scheduled job', {}, false],
  [
    'not flagged as blocking work when the callers are the standbys of a leader',
    { use: 'leader', releasesUntilS: 20 },
    false,
  ],
  [
    'not flagged as blocking work when its lock is a throttle',
    { use: 'expiring', releasesUntilS: 20 },
    false,
  ],
  ['not flagged as blocking work when its lock was never released', { releasesUntilS: 0 }, false],
  [
    'not flagged as blocking work when callers try a busy lock only once',
    { outcome: 'contended', holdMs: 9900 },
    false,
  ],
  ['flagged as blocking work when it is a mutex whose releases have stopped', { releasesUntilS: 100 }, true],
  [
    'not flagged as blocking work during a long hold within its hold-limit',
    { releasesUntilS: 100, holdLimitMs: 7_200_000 },
    false,
  ],
  [
    'flagged as blocking work during a long hold beyond its hold-limit',
    { releasesUntilS: 100, holdLimitMs: 150_000 },
    true,
  ],
  [
    'not flagged as blocking work while releases continue as usual under a tight hold-limit',
    { holdLimitMs: 5000 },
    false,
  ],
  ['flagged as blocking work when it is a mutex that is nearly always busy', { holdMs: 9900 }, true],
])('a resource with refused acquires is %s', (_, how, suffers) => {
  expect(play(how).suffers('jobs', 300_000)).toBe(suffers);
});

it('stops flagging a resource once its refused acquires stop, and later forgets it', () => {
  const refused = play({ holdMs: 9900 });
  expect([refused.suffers('jobs', 500_000), refused.resources(500_000)]).toEqual([false, ['jobs']]);
  expect(refused.resources(2_000_000)).toEqual([]);
});
