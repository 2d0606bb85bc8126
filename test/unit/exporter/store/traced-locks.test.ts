import { describe, expect, it } from 'vitest';
import { ownerDigest } from '../../../../contract/lock-id.js';
import type { Conclusion, TracedHold } from '../../../../exporter/inference/trace/events.js';
import { findingFacts } from '../../../../exporter/text/finding.js';
import { entriesText } from '../../../../exporter/text/timeline.js';
import { labelOf, readSeries } from '../metrics/page-reader.js';
import { makeStore, redisson, START_MS } from './make-store.js';

const PROCESS = '285475da-9152-4c83-822a-67ee2f116a79';
const TOKEN = `${PROCESS}:52`;
const at = (ms: number) => (START_MS + ms) * 1000;
const KEY = { db: 0, key: 'order:1', resource: 'order', library: 'redisson' };
const HOLD: TracedHold = {
  ...KEY,
  owner: ownerDigest(TOKEN),
  ownerInfo: { process: PROCESS, thread: '52' },
  client: '10.0.0.7:5100',
  grantedUs: at(0),
  leaseMs: 1000,
  renewals: 0,
  peakUse: 1,
};
const NEXT = {
  ...HOLD,
  owner: ownerDigest('next'),
  ownerInfo: undefined,
  client: '10.0.0.8:5200',
  grantedUs: at(1100),
};
const LAPSE = { by: 'expired', atUs: at(1000) } as const;
const LATE = {
  hold: { ...HOLD, peakUse: 1.5 },
  lapse: LAPSE,
  proof: 'token',
  next: NEXT,
  isTaken: true,
  atUs: at(1500),
} as const;
const LAPSED: Conclusion = { kind: 'lapsed', hold: HOLD, lapse: LAPSE, atUs: at(1000) };
const lateRelease = (more = {}): Conclusion[] => [
  { kind: 'lost', by: 'release', ...LATE, ...more },
  { kind: 'late_release', ...LATE, ...more },
];

function traced(mode: 'after-expiry' | 'always', ...argv: string[]) {
  const bench = makeStore({ argv });
  Object.assign(bench.trace, {
    mode,
    follows: mode !== 'always',
    sinceUs: mode === 'always' ? at(-1) : undefined,
  });
  const series = async (family: string) =>
    [...(await readSeries(bench.metrics))].filter(([name]) => name.startsWith(`redis_lock_${family}{`));
  return {
    ...bench,
    see: (...events: Conclusion[]) => {
      for (const event of events) bench.conclude(event, mode);
    },
    total: async (family: string) => {
      const all = await series(family);
      return all.length === 0 ? undefined : all.reduce((sum, [, value]) => sum + value, 0);
    },
    sources: async () => {
      bench.store.tick();
      return (await series('resource_source_info')).map(([name]) => labelOf(name, 'source'));
    },
    listed: () => bench.answers.findings().findings,
    facts: () => Object.fromEntries(findingFacts(bench.answers.findings().findings[0] as never, START_MS)),
  };
}

describe.each(['after-expiry', 'always'] as const)(
  'expired locks of other libraries, with --trace %s',
  (mode) => {
    it('shows no grant time and no timeline entry for a next holder whose grant was not observed', async () => {
      const { watch, clock, see, listed, facts, answers } = traced(mode);
      watch('order:1', redisson(TOKEN, 1000));
      await clock.advance(1050);
      see(LAPSED, ...lateRelease({ next: { ...NEXT, grantedUs: undefined } }));
      expect(listed()).toMatchObject([{ other: { owner: NEXT.owner, grantUs: undefined } }]);
      expect(facts()['Next holder']).not.toContain('later');
      const owners = answers.finding(listed()[0]?.id ?? '')?.entries.map(({ owner }) => owner);
      expect(new Set(owners)).toEqual(new Set([HOLD.owner]));
    });

    it.each(['watch', 'trace'])(
      'counts a release after the expiry as one lost lock when the %s reports first',
      async (first) => {
        const { watch, clock, see, total, listed, facts, answers, lines } = traced(mode, '--reveal-keys');
        watch('order:1', redisson(TOKEN, 1000));
        await clock.advance(1050);
        if (first === 'watch') watch('order:1');
        const expiryId = listed()[0]?.id;
        see(LAPSED, ...lateRelease());
        if (first === 'trace') watch('order:1');

        expect(listed()).toMatchObject([
          {
            kind: 'lost',
            source: 'trace',
            key: 'order:1',
            certain: true,
            cause: 'slow_work',
            id: expiryId ?? expect.any(String),
            suspectFromUs: at(1000),
            suspectUntilUs: at(1500),
            holder: { address: '10.0.0.7:5100', ownerInfo: { process: PROCESS } },
            other: { address: '10.0.0.8:5200', grantUs: at(1100) },
          },
        ]);
        expect(facts()).toMatchObject({
          'Came back': '500ms too late, to release it: unlock returned 0',
          Meaning: expect.stringContaining('granted to another before the release'),
        });
        const entries = answers.finding(listed()[0]?.id ?? '')?.entries ?? [];
        expect(entries.filter(({ kind }) => kind === 'expired')).toHaveLength(1);
        expect(entriesText(entries)).toMatch(/release stolen .* at 10\.0\.0\.7:5100[\s\S]*#+!+/);
        expect(lines.at(-1)).toMatchObject({
          msg: expect.stringMatching(/^lost/),
          holderAddress: '10.0.0.7:5100',
        });
        expect(JSON.stringify(lines)).not.toContain(PROCESS);
        for (const family of ['lost_total', 'release_not_owned_total', 'observed_unreported_expired_total'])
          expect([family, await total(family)]).toEqual([family, 1]);
        expect([await total('hold_lease_ratio_count'), await total('hold_lease_ratio_sum')]).toEqual([
          1, 1.5,
        ]);
        expect(await total('overlaps_total')).toBeUndefined();
      },
    );

    it('lists a holder that never returns as expired, not lost, and does not count its lease as hold time', async () => {
      const { expire, see, total, listed, facts, sources } = traced(mode);
      await expire('order:1', TOKEN);
      expect(facts().Meaning).toContain('not been seen again yet');
      see(LAPSED, { kind: 'silent', hold: HOLD, lapse: LAPSE, atUs: at(31_000) });
      expect(listed()).toMatchObject([{ kind: 'expired', trace: { holder: 'not_seen' } }]);
      expect(facts().Meaning).toContain('was not seen again within 30s');
      expect(await sources()).toContain('trace');
      expect([await total('lost_total'), await total('hold_seconds_sum')]).toEqual([0, 0]);
      expect(await total('observed_unreported_expired_total')).toBe(1);
    });

    it('lists a late holder identified only by its connection as likely lost, and omits lost_total', async () => {
      const { expire, see, total, listed, sources } = traced(mode);
      await expire('order:1', TOKEN);
      await sources();
      see(LAPSED, ...lateRelease({ proof: 'connection' }));
      expect(listed()).toMatchObject([{ kind: 'likely_lost', certain: false }]);
      expect(await sources()).not.toContain('trace');
      expect([await total('lost_total'), await total('release_not_owned_total')]).toEqual([
        undefined,
        undefined,
      ]);
      expect([await total('likely_lost_total'), await total('hold_lease_ratio_sum')]).toEqual([1, 1]);
    });

    it('lists two losses when two holds with the same token are both released late', async () => {
      const { see, listed } = traced(mode);
      see(...lateRelease(), ...lateRelease({ lapse: { by: 'expired', atUs: at(2600) }, atUs: at(3000) }));
      expect(listed().map(({ kind }) => kind)).toEqual(['lost', 'lost']);
    });
  },
);

it.each(['never', 'seconds later'])(
  'counts a traced expiry once, whether or not the watch also reads it (read by the watch: %s)',
  async (when) => {
    const { store, watch, clock, see, total, listed } = traced('always');
    watch('order:1', redisson(TOKEN, 1000));
    await clock.advance(1050);
    see(LAPSED);
    clock.stall(5000);
    store.tick();
    expect(await total('observed_unreported_expired_total')).toBe(1);
    if (when !== 'never') watch('order:1');
    store.tick();
    expect(listed()).toMatchObject([{ kind: 'expired' }]);
    expect(await total('observed_unreported_expired_total')).toBe(1);
  },
);

describe('with --trace after-expiry', () => {
  it('lists the next holder once when both watch and trace saw it, and counts the late release with cause="expired" if the lock is free again', async () => {
    const { expire, watch, clock, see, answers, listed, metrics } = traced('after-expiry');
    await expire('order:1', TOKEN);
    await clock.advance(58);
    watch('order:1', redisson(`${PROCESS}:7`, 1000));
    see(...lateRelease({ next: { ...NEXT, owner: ownerDigest(`${PROCESS}:7`) }, isTaken: false }));
    const entries = answers.finding(listed()[0]?.id ?? '')?.entries ?? [];
    expect(entries.filter(({ kind }) => kind === 'acquire')).toHaveLength(2);
    const name = 'redis_lock_release_not_owned_total{store="orders",resource="order",cause="expired"}';
    expect((await readSeries(metrics)).get(name)).toBe(1);
  });

  it('omits acquire and release counters, and records no hold time for an expiry that no trace window followed', async () => {
    const { expire, trace, total, listed, sources } = traced('after-expiry');
    trace.follows = false;
    await expire('order:1', TOKEN);
    expect(await sources()).toEqual(['trace', 'watch', 'sweep']);
    expect(listed()[0]).not.toHaveProperty('trace');
    expect(await total('hold_seconds_count')).toBe(0);
    expect([await total('acquire_total'), await total('release_total')]).toEqual([undefined, undefined]);
  });
});

describe('with --trace always', () => {
  const granted: Conclusion = {
    kind: 'granted',
    hold: HOLD,
    call: { waitMs: 200, refusedAttempts: 2 },
    atUs: at(0),
  };
  const failed: Conclusion = {
    kind: 'failed_call',
    client: '10.0.0.2:4000',
    ...KEY,
    call: { waitMs: 0, refusedAttempts: 1 },
    atUs: at(5),
  };

  it('counts a hold seen by both trace and watch once, even if the MONITOR stream ends before the watch sees the release', async () => {
    const { watch, clock, trace, see, total, sources } = traced('always');
    watch('order:1', redisson(TOKEN, 1000));
    await clock.advance(300);
    watch('order:1', redisson(TOKEN, 1000));
    see(granted, failed, { kind: 'renewed', hold: HOLD, leftMs: 700, atUs: at(300) });
    see({ kind: 'released', hold: HOLD, atUs: at(300) });
    expect(await sources()).toEqual(['trace_always', 'trace', 'watch', 'sweep']);
    trace.sinceUs = undefined;
    watch('order:1');
    const families = ['acquire_total', 'acquire_failures_total', 'acquire_retries_total', 'renewals_total'];
    expect(await Promise.all(families.map(total))).toEqual([2, 1, 2, 1]);
    expect([await total('hold_seconds_count'), await total('release_total')]).toEqual([1, 1]);
  });

  it('leaves the counting of holds to the trace, even if the watch is first to see a burst of holds after an idle period', async () => {
    const { watch, clock, see, total } = traced('always');
    see(granted);
    watch('order:1', redisson(TOKEN, 60_000));
    await clock.advance(10_000);
    for (let hold = 2; hold < 20; hold += 1) {
      watch(`order:${hold}`, redisson(TOKEN, 1000));
      watch(`order:${hold}`);
    }
    expect(await total('hold_seconds_count')).toBe(0);
  });

  it('omits acquire and release counters while tracing falls back to windows, and restores them with the full stream', async () => {
    const { see, total, trace, sources, store } = traced('always');
    const released: Conclusion = { kind: 'released', hold: HOLD, atUs: at(500) };
    const totals = () => Promise.all(['acquire_total', 'release_total', 'hold_seconds_count'].map(total));
    see(granted, released);
    expect(await totals()).toEqual([1, 1, 1]);
    trace.mode = 'after-expiry';
    await sources();
    // Another master of a cluster is still traced all the time.
    see(granted, released);
    expect(await totals()).toEqual([undefined, undefined, 2]);
    const figures = store.state.history.figures(0);
    expect(figures.map(({ calls, outcomes }) => [calls, outcomes])).toEqual([[null, undefined]]);
    trace.mode = 'always';
    await sources();
    see(granted, released);
    expect(await totals()).toEqual([1, 1, 3]);
  });

  it('keeps acquire and loss counters through a short trace outage, and removes them after 5 s', async () => {
    const { see, total, trace, sources, clock } = traced('always');
    const totals = () => sources().then(() => Promise.all(['acquire_total', 'lost_total'].map(total)));
    see(granted);
    expect(await totals()).toEqual([1, 0]);
    trace.mode = 'off';
    expect(await totals()).toEqual([1, 0]);
    await clock.advance(5000);
    expect(await totals()).toEqual([undefined, undefined]);
  });

  it('exports a new acquire counter as 0 for one scrape only, even if --first-increment-hold spans several scrapes', async () => {
    const { trace, conclude, metrics, clock } = makeStore({ firstIncrementHoldMs: 60_000 });
    const scrape = async () => {
      await clock.advance(15_000);
      const page = [...(await readSeries(metrics))];
      return page.find(([name]) => name.startsWith('redis_lock_acquire_total{'))?.[1];
    };
    trace.mode = 'always';
    conclude(granted, 'always');
    expect([await scrape(), await scrape()]).toEqual([0, 1]);
  });

  it.each([{ mode: 'off' }, { reach: 'no_cpu' }])(
    'removes lost_total once tracing is unavailable (%o), but only after the alert for the last loss has ended',
    async (state) => {
      const { see, total, trace, sources, clock } = traced('always');
      const lost = () => sources().then(() => total('lost_total'));
      see(granted, LAPSED, ...lateRelease());
      Object.assign(trace, state);
      await sources();
      clock.jumpMono(30 * 60_000);
      expect(await lost()).toBe(1);
      clock.jumpMono(10 * 60_000);
      expect(await lost()).toBeUndefined();
    },
  );

  it('omits the acquire series when the trace cannot distinguish new calls from retries', async () => {
    const { see, total } = traced('always');
    see(granted, failed, { kind: 'calls_unknown', ...KEY, atUs: at(6) }, failed, granted);
    for (const family of ['acquire_total', 'acquire_failures_total', 'acquire_wait_seconds_count'])
      expect([family, await total(family)]).toEqual([family, undefined]);
  });

  it('resumes counting acquire failures 15 minutes after the trace was last unable to distinguish new calls from retries', async () => {
    const { see, total, clock } = traced('always');
    see(granted, failed, { kind: 'calls_unknown', ...KEY, atUs: at(6) });
    clock.jumpMono(15 * 60_000);
    see(failed);
    expect(await total('acquire_failures_total')).toBe(1);
  });

  it('omits the acquire counters when the trace sees refused attempts but only the watch sees grants', async () => {
    const { watch, see, clock, total, sources } = traced('always');
    for (let hold = 0; hold < 20; hold += 1) {
      watch('order:1', redisson(TOKEN, 1000));
      see(failed);
      await clock.advance(500);
      watch('order:1');
    }
    await sources();
    see(failed);
    expect([await total('acquire_total'), await total('acquire_failures_total')]).toEqual([
      undefined,
      undefined,
    ]);
  });

  it('counts holds from the watch only, and omits acquire and loss counters, after an unknown write command', async () => {
    const { watch, see, clock, total, sources } = traced('always');
    see(granted, { kind: 'blind_spot', cause: 'unknown_command', command: 'delex', ...KEY, atUs: at(1) });
    expect(await sources()).not.toContain('trace');
    watch('order:1', redisson(TOKEN, 1000));
    await clock.advance(500);
    watch('order:1');
    see(granted, { kind: 'released', hold: HOLD, atUs: at(500) });
    expect(await total('hold_seconds_count')).toBe(1);
    expect([await total('acquire_total'), await total('lost_total')]).toEqual([undefined, undefined]);
  });

  it('falls back to the watch to count holds of a resource whose grants the trace does not recognise', async () => {
    const { watch, clock, total, sources } = traced('always');
    for (let hold = 0; hold < 20; hold += 1) {
      watch('order:1', redisson(TOKEN, 1000));
      await clock.advance(500);
      watch('order:1');
    }
    expect(await sources()).toEqual(['watch', 'sweep']);
    // It takes over 3 s after the fifth grant.
    expect(await total('hold_seconds_count')).toBe(10);
    expect(await total('lost_total')).toBeUndefined();
  });
});

describe('a late release without a token, which only the holder can have sent', () => {
  const BY_CONNECTION = { proof: 'connection', isOnlySender: true, isPlainDelete: true };

  it.each([
    ['a mutex', 0, 1],
    ['a leader', 40, undefined],
  ])('is a proven loss for a mutex, but only a likely loss for a leader (%s)', async (_, renewals, lost) => {
    const { see, total, listed } = traced('always');
    const hold = { ...HOLD, renewals };
    see({ ...LAPSED, hold }, ...lateRelease({ ...BY_CONNECTION, hold }));
    expect(await total('lost_total')).toBe(lost);
    expect(listed()).toMatchObject([{ kind: lost ? 'lost' : 'likely_lost', trace: { isPlainDelete: true } }]);
  });

  it('upgrades the likely loss from an earlier late renewal to a proven loss', async () => {
    const { see, total, listed } = traced('always');
    see(
      LAPSED,
      { kind: 'lost', by: 'renew', ...LATE, proof: 'connection' },
      ...lateRelease(BY_CONNECTION).slice(1),
    );
    expect([await total('lost_total'), listed().map(({ kind }) => kind)]).toEqual([1, ['lost']]);
  });
});

it('counts a release with a wrong token as unmatched, and does not count the lock’s later expiry as a loss, overrun or unreported expiry', async () => {
  const { see, total, listed, expire, watch } = traced('always');
  see({ kind: 'unmatched_release', ...KEY, cause: 'wrong_token', owner: HOLD.owner, atUs: at(0) });
  await expire('order:1', TOKEN);
  watch('order:2', redisson(TOKEN, 1000));
  expect([await total('release_unmatched_total'), listed()]).toEqual([1, []]);
  for (const family of ['lost', 'release_not_owned', 'overruns', 'observed_unreported_expired'])
    expect([family, (await total(`${family}_total`)) ?? 0]).toEqual([family, 0]);
});

it('counts an unmatched plain DEL as a hold with an unknown end', async () => {
  const { see, total } = traced('always');
  see({
    kind: 'unmatched_release',
    ...KEY,
    cause: 'not_holder',
    owner: undefined,
    isPlainDelete: true,
    atUs: at(0),
  });
  expect(await total('observed_unknown_ends_total')).toBe(1);
});

it('lists a holder that renews after its own release as likely lost, and counts its hold once', async () => {
  const { see, total, listed, facts, sources } = traced('always');
  see({ kind: 'released', hold: HOLD, atUs: at(500) });
  see({
    kind: 'early_release',
    ...KEY,
    by: 'renew',
    released: HOLD,
    releasedUs: at(500),
    next: NEXT,
    atUs: at(2000),
  });
  expect(listed()).toMatchObject([
    {
      kind: 'likely_lost',
      cause: 'early_release',
      suspectFromUs: at(500),
      other: { address: '10.0.0.8:5200' },
    },
  ]);
  expect(facts()).toMatchObject({
    Meaning: expect.stringContaining('the holder released the lock'),
    'What to do': expect.stringContaining('nested unlock'),
  });
  expect(await sources()).toContain('trace');
  const families = ['likely_lost_total', 'lost_total', 'hold_seconds_count'];
  expect(await Promise.all(families.map(total))).toEqual([1, 0, 1]);
});
