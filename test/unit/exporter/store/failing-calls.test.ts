import { describe, expect, it } from 'vitest';
import { REDIS_REASONS, TIMEOUT_REASONS } from '../../../../contract/wire/outcomes.js';
import type { ResourceTotals } from '../../../../exporter/metrics/totals.js';
import { sum } from '../../../../exporter/model/basics.js';
import { type FailureReason, failingCallsText } from '../../../../exporter/model/failed-calls.js';
import { whyCallsFail } from '../../../../exporter/store/troubles/failing-calls.js';

/** Steps of 30 s, each with ten calls that wait. */
function steps(length: number, failedBy: Partial<Record<FailureReason, number>> = {}): ResourceTotals[] {
  const failedCalls = sum(Object.values(failedBy));
  const wait = { calls: 10, failedCalls, timedOutCalls: failedBy.wait_limit ?? 0, failedBy };
  return Array.from({ length }, () => ({ byMode: { wait } }));
}

const why = (all: ResourceTotals[], kind = 'mutex') => whyCallsFail(all, { kind, suffers: false });

describe('the reason for failing calls', () => {
  it('is the commonest one', () => {
    expect(why(steps(10, { wait_limit: 2, readonly: 5, connection: 1 }))).toBe('readonly');
  });

  it('is absent while at most half of the calls fail', () => {
    expect(why(steps(10, { readonly: 5 }))).toBeUndefined();
  });

  it('is that of the latest failing period, although an earlier one had more failures', () => {
    expect(why([...steps(20, { connection: 10 }), ...steps(10, { no_auth: 6 })])).toBe('no_auth');
  });

  it('stays after the calls have recovered', () => {
    expect(why([...steps(10, { no_auth: 10 }), ...steps(15)])).toBe('no_auth');
  });

  it('is not the time-out of callers that are meant to give up', () => {
    expect(why(steps(10, { wait_limit: 10 }), 'try')).toBeUndefined();
    expect(why(steps(10, { wait_limit: 4, busy: 6 }), 'try')).toBe('busy');
  });
});

describe('the text for failing calls', () => {
  const REASONS = [...TIMEOUT_REASONS, ...REDIS_REASONS];

  it('differs for each reason, because the web UI shows equal statements with one remedy', () => {
    expect(new Set(REASONS.map((reason) => failingCallsText(reason).statement)).size).toBe(REASONS.length);
  });

  it.each(REASONS)('for %s does not advise as if a holder had lost its lock', (reason) => {
    expect(failingCallsText(reason).advice).not.toMatch(/LeaseLostError|twice the time/);
  });

  it.each([
    ['readonly', /READONLY/, /replica/],
    ['no_auth', /WRONGPASS/, /password/],
    ['connection', /no connection/, /address/],
    ['wait_limit', /still held/, /holder/],
  ] as const)('for %s has its cause and its remedy', (reason, cause, remedy) => {
    expect(failingCallsText(reason)).toEqual({
      statement: expect.stringMatching(cause),
      advice: expect.stringMatching(remedy),
    });
  });
});
