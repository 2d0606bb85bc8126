import { isDeepStrictEqual } from 'node:util';
import { describe, expect, it, vi } from 'vitest';
import { compare, type Expectation, metricOf, type Shown } from '../../../lab/harness/expectation.js';
import { Lab } from '../../../lab/harness/lab.js';
import type { ActiveAlert } from '../../../lab/harness/result.js';
import { runScenario, type Scenario } from '../../../lab/harness/scenario.js';

describe('a lab scenario', () => {
  const play = (run: Scenario['run'], limitMs?: number) =>
    runScenario({ name: 'a', title: 'A', story: '', run }, limitMs);

  it('passes when every check matches', async () => {
    expect(await play(async (lab) => lab.expect('list', [1], [1]))).toMatchObject({
      passed: true,
      error: null,
    });
  });

  it.each<[string, Scenario['run']]>([
    ['has a check that does not match', async (lab) => lab.expect('count', 1, 2)],
    ['throws', () => Promise.reject(new Error('broken'))],
    ['measures NaN', async (lab) => lab.measure('wait', Number.NaN)],
    ['never ends', () => new Promise(() => {})],
    ['cannot stop a server', async (lab) => void (await lab.use({ stop: () => Promise.reject('stuck') }))],
  ])('fails and stops its servers when it %s', async (_, fault) => {
    const stop = vi.fn();
    const result = await play(async (lab) => {
      await lab.use({ stop });
      lab.expect('good', 1, 1);
      await fault(lab);
    }, 10);
    expect(result.passed).toBe(false);
    expect(stop).toHaveBeenCalledOnce();
  });

  it('reports its error and its failed checks in one line', async () => {
    const { failure } = await play(async (lab) => {
      lab.expect('good', 1, 1);
      lab.expect<object>('findings', { lost: 1 }, {});
      throw new Error('no server:\n  port taken');
    });
    expect(failure).toBe('Error: no server: port taken; findings: {"lost":1}, expected {}');
  });

  it('fails when it checks nothing', async () => {
    expect(await play(async () => {})).toMatchObject({
      passed: false,
      error: 'the scenario checked nothing',
    });
  });

  it('stops a server that becomes ready after the scenario has ended', async () => {
    const [lab, stop] = [new Lab(), vi.fn()];
    await lab.end();
    await expect(lab.use({ stop })).rejects.toThrow('has ended');
    expect(stop).toHaveBeenCalledOnce();
  });
});

describe('a lab scenario’s expectation of metrics, findings and alerts', () => {
  const page = 'redis_lock_lost_total{resource="a"} 1\nredis_lock_lost_total{resource="b"} 2\n';
  const alert = (state: ActiveAlert['state']) => ({
    alerts: [{ name: 'X', state, severity: '', forSeconds: 0 }],
  });
  const isMet = (wish: Partial<Expectation>, shown: Partial<Shown>) =>
    compare({ metrics: {}, ...wish }, { page, findings: [], alerts: [], ...shown }).every(
      ({ seen, wanted }) => isDeepStrictEqual(seen, wanted),
    );

  it('is met by exact sums and the named alerts', () => {
    expect(
      isMet({ metrics: { lost_total: 3, 'lost_total{resource="b"}': 2 }, firing: ['X'] }, alert('firing')),
    ).toBe(true);
    expect(isMet({ mayBePending: ['X'] }, alert('pending'))).toBe(true);
  });

  it.each<[string, Partial<Expectation>, Partial<Shown>]>([
    ['a higher sum', { metrics: { lost_total: 2 } }, {}],
    ['a missing series instead of 0', { metrics: { overlaps_total: 0 } }, {}],
    [
      'an unexpected finding',
      {},
      { findings: [{ kind: 'lost', resource: 'a', cause: null, lengthMs: null }] },
    ],
    ['an unexpected pending alert', {}, alert('pending')],
    ['a pending alert that must fire', { firing: ['X'] }, alert('pending')],
    ['a firing alert that may only be pending', { mayBePending: ['X'] }, alert('firing')],
  ])('is not met by %s', (_, wish, shown) => expect(isMet(wish, shown)).toBe(false));

  it('rejects a metric selector with an unsupported operator', () => {
    expect(() => metricOf(page, 'lost_total{resource!="a"}')).toThrow('write the selector');
  });
});
