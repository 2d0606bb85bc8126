import { expect, it } from 'vitest';
import { Incidents } from '../../../../exporter/store/events/incidents.js';
import { FakeClock } from '../../../support/clocks.js';

it.each([
  { loss: 'is attributed to a Redis incident that began during its last lease', afterS: 30, isPart: true },
  {
    loss: 'is not attributed to a Redis incident that began before its lease, although the exporter may still be disconnected',
    afterS: 40,
    isPart: false,
  },
  {
    loss: 'is attributed to a Redis incident five minutes earlier if its cause is a restart',
    afterS: 300,
    cause: 'restart',
    isPart: true,
  },
  {
    loss: 'is attributed to a Redis incident that the exporter noticed 2 s after the loss',
    afterS: -2,
    isPart: true,
  },
  {
    loss: 'is not attributed to a Redis incident that began 20 s after the loss, even if its loss note is read later',
    afterS: -20,
    isPart: false,
  },
])('a lost lock $loss', ({ afterS, cause = 'deleted', isPart }) => {
  const clock = new FakeClock(1_700_000_000_000);
  const incidents = new Incidents(clock);
  const atMs = clock.wallMs() + afterS * 1000;
  incidents.begin('outage');
  clock.stall(600_000);
  expect(incidents.includes({ cause, leaseMs: 30_000, atMs })).toBe(isPart);
});
