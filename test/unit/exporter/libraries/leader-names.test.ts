import { expect, it } from 'vitest';
import { saysLeader } from '../../../../exporter/libraries/key-shape.js';

it.each(['app:leader', 'LEADER_LOCK', 'jobsElection:*', 'leaderelection', 'elected:*', 'leaderboard:leader'])(
  '%s names a leader',
  (name) => {
    expect(saysLeader(name)).toBe(true);
  },
);

it.each([
  'seat-selection:*',
  'leaderboard:*',
  'LeaderBoard',
  'leader_board',
  'electronics:*',
  'elective:*',
  'SELECT',
])('%s names none', (name) => {
  expect(saysLeader(name)).toBe(false);
});
