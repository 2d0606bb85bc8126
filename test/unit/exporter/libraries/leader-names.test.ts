import { expect, it } from 'vitest';
import { saysLeader } from '../../../../exporter/libraries/key-shape.js';

it.each(['app:leader', 'LEADER_LOCK', 'jobsElection:*', 'leaderelection', 'elected:*', 'leaderboard:leader'])(
  'the key name %s suggests a leader election lock',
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
])('the key name %s does not suggest a leader election lock', (name) => {
  expect(saysLeader(name)).toBe(false);
});
