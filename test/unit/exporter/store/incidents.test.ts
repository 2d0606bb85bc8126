import { expect, it } from 'vitest';
import { Incidents } from '../../../../exporter/store/events/incidents.js';
import { FakeClock } from '../../../support/clocks.js';

it.each([
  { loss: 'whose last lease saw the incident begin', afterS: 30, isPart: true },
  { loss: 'whose lease began later, although the exporter may still be cut off', afterS: 40, isPart: false },
  { loss: 'found long afterwards, with a restart as its cause', afterS: 300, cause: 'restart', isPart: true },
  { loss: 'found just before the exporter noticed the incident', afterS: -2, isPart: true },
  { loss: 'from before the incident, whose note is read afterwards', afterS: -20, isPart: false },
])(
  'decides whether a Redis incident includes a lost lock $loss: $isPart',
  ({ afterS, cause = 'deleted', isPart }) => {
    const clock = new FakeClock(1_700_000_000_000);
    const incidents = new Incidents(clock);
    const atMs = clock.wallMs() + afterS * 1000;
    incidents.begin();
    clock.stall(600_000);
    expect(incidents.includes({ cause, leaseMs: 30_000, atMs })).toBe(isPart);
  },
);
