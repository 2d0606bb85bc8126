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

describe('HoldsReport', () => {
  it('gives the full set once, also when it is empty, and nothing while the exporter stays the same', () => {
    const { report } = setUp();
    const part = report.take(0);
    expect(part).toMatchObject({ json: '[]', first: true, last: true });
    expect(report.answered(part, { epoch: 'epoch-1' })).toBe(false);
    expect(report.take(0)).toBeUndefined();
    expect(report.answered(undefined, { epoch: 'epoch-1' })).toBe(false);
  });

  it('gives the set again when an answer comes from a new run of the exporter', () => {
    const { report, source } = setUp(1);
    report.answered(report.take(0), { epoch: 'epoch-1' });
    expect(report.answered(undefined, { epoch: 'epoch-2' })).toBe(true);
    source.held = [hold(7)];
    expect(JSON.parse(report.take(0)?.json ?? '')).toEqual([hold(7)]);
  });

  it('does not repeat a set that was delivered to the new run itself', () => {
    const { report } = setUp(1);
    report.answered(report.take(0), { epoch: 'epoch-1' });
    report.invalidate();
    expect(report.answered(report.take(0), { epoch: 'epoch-2' })).toBe(false);
    expect(report.take(0)).toBeUndefined();
  });

  it('gives the set again when an answer asks for it, and does not hurry: an exporter may always ask', () => {
    const { report } = setUp(1);
    report.answered(report.take(0), { epoch: 'epoch-1' });
    expect(report.answered(undefined, { epoch: 'epoch-1', wantsHolds: true })).toBe(false);
    expect(report.take(0)?.last).toBe(true);
    expect(report.take(0)).toBeUndefined();
  });

  it('gives the set again after each drop', () => {
    const { report } = setUp(1);
    report.take(0);
    expect(report.take(2)?.last).toBe(true);
    expect(report.take(2)).toBeUndefined();
  });

  it('splits a big set by the contract’s limit', () => {
    const { report } = setUp(MAX_BATCH_HOLDS * 2 + 1);
    const parts = [report.take(0)];
    while (report.unfinished) parts.push(report.take(0));
    const sizes = parts.map((part) => JSON.parse(part?.json ?? '').length);
    expect(sizes).toEqual([MAX_BATCH_HOLDS, MAX_BATCH_HOLDS, 1]);
  });

  it('reads each part of a big set when it is taken: what was released before is not in it', () => {
    const { report, source } = setUp(MAX_BATCH_HOLDS * 2);
    report.take(0);
    source.held = source.held.filter(({ lock }) => lock !== hold(MAX_BATCH_HOLDS + 1).lock);
    const part = report.take(0);
    expect(JSON.parse(part?.json ?? '')).toHaveLength(MAX_BATCH_HOLDS - 1);
    expect(part?.last).toBe(true);
  });

  it('begins the set anew when the lock client fails to list it', () => {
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

  it('finishes a set that a restart of the exporter broke into, and then gives it whole', () => {
    const { report, clock } = setUp(MAX_BATCH_HOLDS + 1);
    report.answered(report.take(0), { epoch: 'epoch-1' });
    const rest = report.take(0);
    expect(rest?.last).toBe(true);
    expect(report.answered(rest, { epoch: 'epoch-2' })).toBe(true);
    clock.jumpMono(1000);
    expect(report.take(0)?.first).toBe(true);
  });

  it('does not let drops bring one big set after the other, which would hold up events and cause more drops', () => {
    const { report, clock } = setUp(MAX_BATCH_HOLDS + 1);
    report.take(0);
    report.take(0);
    expect(report.take(1)).toBeUndefined();
    clock.jumpMono(1000);
    expect(report.take(1)?.first).toBe(true);
  });

  it('asks for holds to travel alone from a refused batch with holds until one passes', () => {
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
