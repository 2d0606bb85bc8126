import { expect, it } from 'vitest';
import { TraceReach } from '../../../../exporter/inference/holds/trace-reach.js';
import { makeStore } from '../store/make-store.js';

it('once a holder’s token has proved a lost lock, the resource is assumed for an hour to unlock by token, even if some unlocks carry none', () => {
  const { coverage, metrics } = makeStore().store.state;
  let nowMs = 0;
  const reach = new TraceReach({ coverage, metrics, monoMs: () => nowMs, needsNoWindow: () => false });
  reach.lostWithToken('order');
  const known = [59, 61].map((minute) => {
    nowMs = minute * 60_000;
    reach.tokenless('order');
    return reach.knowsTokens({ resource: 'order', library: undefined });
  });
  expect(known).toEqual([true, false]);
});
