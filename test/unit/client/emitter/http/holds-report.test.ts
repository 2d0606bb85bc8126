import { describe, expect, it } from 'vitest';
import { HoldsReport } from '../../../../../client/emitter/http/holds-report.js';
import type { Hold } from '../../../../../contract/wire/batch.js';
import { MAX_BATCH_HOLDS } from '../../../../../contract/wire/constants.js';
import { FakeClock } from '../../../../support/clocks.js';
import { hold, LiveSource, range } from '../test-events.js';

function setUp(held = 0) {
  const source = new LiveSource();
  source.held = range(held).map((number) => hold(number));
  const clock = new FakeClock();
  return { source, clock, report: new HoldsReport(source, clock) };
}

describe('HoldsReport, which sends the list of held locks to the exporter', () => {
  it('sends the list once, even if it is empty, and not again while the exporter keeps running', () => {
    const { report } = setUp();
    const part = report.take(0);
    expect(part).toMatchObject({ json: '[]', first: true, last: true });
    expect(report.answered(part, { epoch: 'epoch-1' })).toBe(false);
    expect(report.take(0)).toBeUndefined();
    expect(report.answered(undefined, { epoch: 'epoch-1' })).toBe(false);
  });

  it('resends the list when a response shows that the exporter restarted', () => {
    const { report, source } = setUp(1);
    report.answered(report.take(0), { epoch: 'epoch-1' });
    expect(report.answered(undefined, { epoch: 'epoch-2' })).toBe(true);
    source.held = [hold(7)];
    expect(JSON.parse(report.take(0)?.json ?? '')).toEqual([hold(7)]);
  });

  it('does not resend a list that the restarted exporter has already received', () => {
    const { report } = setUp(1);
    report.answered(report.take(0), { epoch: 'epoch-1' });
    report.invalidate();
    expect(report.answered(report.take(0), { epoch: 'epoch-2' })).toBe(false);
    expect(report.take(0)).toBeUndefined();
  });

  it('resends the list with the next batch, not immediately, when a response asks for it', () => {
    const { report } = setUp(1);
    report.answered(report.take(0), { epoch: 'epoch-1' });
    expect(report.answered(undefined, { epoch: 'epoch-1', wantsHolds: true })).toBe(false);
    expect(report.take(0)?.last).toBe(true);
    expect(report.take(0)).toBeUndefined();
  });

  it('resends the list once after events were dropped', () => {
    const { report } = setUp(1);
    report.take(0);
    expect(report.take(2)?.last).toBe(true);
    expect(report.take(2)).toBeUndefined();
  });

  it('splits a long list into chunks of MAX_BATCH_HOLDS', () => {
    const { report } = setUp(MAX_BATCH_HOLDS * 2 + 1);
    const parts = [report.take(0)];
    while (report.unfinished) parts.push(report.take(0));
    const sizes = parts.map((part) => JSON.parse(part?.json ?? '').length);
    expect(sizes).toEqual([MAX_BATCH_HOLDS, MAX_BATCH_HOLDS, 1]);
  });

  it('omits from a later chunk a lock that was released after the first chunk', () => {
    const { report, source } = setUp(MAX_BATCH_HOLDS * 2);
    report.take(0);
    source.held = source.held.filter(({ lock }) => lock !== hold(MAX_BATCH_HOLDS + 1).lock);
    const part = report.take(0);
    expect(JSON.parse(part?.json ?? '')).toHaveLength(MAX_BATCH_HOLDS - 1);
    expect(part?.last).toBe(true);
  });

  it('restarts the list from the beginning after reading it throws', () => {
    const { report, source } = setUp(MAX_BATCH_HOLDS + 1);
    const fail = () => {
      throw new Error('bug');
    };
    source.held = [...source.held.slice(0, -1), { ...hold(1), toJSON: fail } as Hold];
    report.take(0);
    expect(() => report.take(0)).toThrow('bug');
    source.held = [hold(1)];
    expect(report.take(0)?.first).toBe(true);
  });

  it('finishes a list that an exporter restart interrupted, and then resends it from the start', () => {
    const { report, clock } = setUp(MAX_BATCH_HOLDS + 1);
    report.answered(report.take(0), { epoch: 'epoch-1' });
    const rest = report.take(0);
    expect(rest?.last).toBe(true);
    expect(report.answered(rest, { epoch: 'epoch-2' })).toBe(true);
    clock.jumpMono(1000);
    expect(report.take(0)?.first).toBe(true);
  });

  it('waits before resending a long list after dropped events, so that it does not cause more drops', () => {
    const { report, clock } = setUp(MAX_BATCH_HOLDS + 1);
    report.take(0);
    report.take(0);
    expect(report.take(1)).toBeUndefined();
    clock.jumpMono(1000);
    expect(report.take(1)?.first).toBe(true);
  });

  it('sends the list without events after a batch with the list is refused, until one is accepted', () => {
    const { report } = setUp(1);
    report.refused(undefined);
    expect(report.alone).toBe(false);
    report.refused(report.take(0));
    expect(report.alone).toBe(true);
    report.answered(undefined, { epoch: 'epoch-1' });
    expect(report.alone).toBe(true);
    report.answered(report.take(0), { epoch: 'epoch-1' });
    expect(report.alone).toBe(false);
  });
});
