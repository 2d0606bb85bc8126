import { describe, expect, it } from 'vitest';
import { ownerDigest } from '../../../../contract/lock-id.js';
import { MINIMUM_HOLD_MARK, REPORTING_MARK } from '../../../../contract/token-mark.js';
import { readSeries } from '../metrics/page-reader.js';
import { makeStore, START_MS } from './make-store.js';

const KEY = 'stock:1';
const at = (ms: number) => (START_MS + ms) * 1000;

describe.each([
  ['reports to another exporter', REPORTING_MARK],
  ['sends no events', ''],
])('a lock with holdAtLeastMs whose client %s', (_, mark) => {
  const token = `${mark}${MINIMUM_HOLD_MARK}abcdefghijklmnopqrst`;
  const owner = ownerDigest(token);
  const held = (leftMs: number) =>
    ({ state: 'there', type: 'string', leftMs, owner, reply: Buffer.from(token) }) as const;
  const traced = {
    hold: {
      db: 0,
      key: KEY,
      resource: 'stock',
      owner,
      library: undefined,
      ownerInfo: undefined,
      client: '10.0.0.7:5100',
      grantedUs: at(0),
      leaseMs: 1000,
      renewals: 0,
      peakUse: 1,
      isMarked: mark !== '' || undefined,
      hasMinimumHold: true,
    },
    lapse: { by: 'expired', atUs: at(1000) },
  } as const;

  /** After holds that ended with a deletion, one is granted for a second, written again after 400 ms, and expires. */
  async function expire(rewrittenToMs?: number) {
    const { store, clock, watch, conclude, answers, trace, metrics } = makeStore();
    Object.assign(trace, { mode: 'always', sinceUs: at(-1) });
    for (let run = 0; run < 5; run += 1) {
      watch(KEY, held(1000));
      watch(KEY);
    }
    watch(KEY, held(1000));
    await clock.advance(400);
    if (rewrittenToMs !== undefined) watch(KEY, held(rewrittenToMs));
    await clock.advance(1050);
    conclude({ kind: 'lapsed', atUs: at(1000), ...traced }, 'always');
    watch(KEY);
    const findings = async () => {
      await clock.advance(10_000);
      store.tick();
      return answers.findings().findings.map(({ kind }) => kind);
    };
    return { conclude, findings, metrics };
  }

  it.each([
    ['shortens the lease', 100],
    ['keeps the whole lease', 600],
    ['comes from a busy process, and moves the expiry', 800],
  ])('counts as released when it expires after a release that %s', async (_, leftMs) => {
    const { findings, metrics } = await expire(leftMs);
    expect(await findings()).toEqual([]);
    const ends = [...(await readSeries(metrics))].filter(
      ([name, count]) => count && /expired|unknown_end|observed_released/.test(name),
    );
    expect(ends).toEqual([[expect.stringContaining('observed_released_total'), 6]]);
  });

  it.each([
    ['its grant', undefined],
    ['a renewal', 1000],
  ])('creates an expired finding if it expires unreleased after %s', async (_, leftMs) => {
    expect(await (await expire(leftMs)).findings()).toEqual(['expired']);
  });

  it('is listed as lost if its holder releases it late, even after a write that looked like a release', async () => {
    const { conclude, findings } = await expire(600);
    const late = { proof: 'token', next: undefined, isTaken: false, atUs: at(1450) } as const;
    conclude({ kind: 'lost', by: 'release', ...traced, ...late }, 'always');
    expect(await findings()).toEqual(['lost']);
  });
});
