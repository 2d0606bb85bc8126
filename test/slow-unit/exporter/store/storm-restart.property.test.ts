// Storms of losses overfill a small list, and the exporter restarts at any moment with a real state folder.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { lockId } from '../../../../contract/lock-id.js';
import { END_DELAY_MS } from '../../../../contract/loss-notes.js';
import { MemoryLimits, type MemoryShare } from '../../../../exporter/store/limits.js';
import { FakeClock } from '../../../support/clocks.js';
import { runs } from '../../../support/properties.js';
import { makeTempDir } from '../../../support/temp-dir.js';
import { readSeries } from '../../../unit/exporter/metrics/page-reader.js';
import { acquired, BATCH, lost, release } from '../../../unit/exporter/sources/client/events.js';
import { noteOf } from '../../../unit/exporter/store/lost-hold.js';
import { makeStore, START_MS } from '../../../unit/exporter/store/make-store.js';

const LIMITS = { grave: 14, expiries: 14, entries: 70 };
const STORM_S = 12;
/** Every note is read and applied within this time. */
const SETTLE_S = 8;
const LEASE_MS = 1000;

const losses = fc.array(
  fc.record({
    resource: fc.constantFrom('stock', 'stock', 'order', 'cart'),
    by: fc.constantFrom('events', 'notes', 'both'),
    lostAtS: fc.nat(STORM_S - 1),
    /** Null if the work never ends. */
    workedS: fc.option(fc.integer({ min: 1, max: 6 })),
    hadOtherHolder: fc.boolean(),
    /** Time from Redis's grant until the client read the reply. */
    replyMs: fc.constantFrom(0, 0, 200),
  }),
  { minLength: 20, maxLength: 60, size: 'max' },
);
const restarts = fc.array(fc.record({ atS: fc.nat(STORM_S + 6), isCrash: fc.boolean() }), {
  maxLength: 3,
  size: 'max',
});
type Loss = (typeof losses extends fc.Arbitrary<(infer One)[]> ? One : never) & { readonly id: number };

class SmallLimits extends MemoryLimits {
  override join({ findings }: Parameters<MemoryLimits['join']>[0]): MemoryShare {
    const apply = () => findings.limitTo(LIMITS);
    apply();
    return { apply, leave() {} };
  }
}

/** One Redis with its notes, and the successive runs of its exporter. */
class Site {
  readonly #dir: string;
  readonly #notes: { json: Buffer; atMs: number }[] = [];
  #runs = 0;
  run: ReturnType<typeof makeStore>;
  /** Losses that the ended runs have counted. */
  #counted = 0;
  readonly #listed = new Map<string, 'listed' | 'gone'>();

  constructor(dir: string) {
    this.#dir = dir;
    this.run = this.#newRun(START_MS);
  }

  #newRun(wallMs: number) {
    const clock = new FakeClock(wallMs);
    let read = 0;
    const unread = () =>
      this.#notes.slice(read).map(({ json, atMs }) => {
        read += 1;
        return { id: `${atMs}-${read}`, json, ageMs: clock.wallMs() - atMs, isAfterReconnect: false };
      });
    this.#runs += 1;
    return makeStore({
      argv: ['--state-dir', this.#dir, '--reveal-keys'],
      clock,
      seed: this.#runs,
      memory: new SmallLimits(),
      notes: { state: 'ok', read: async () => unread(), retry() {} },
    });
  }

  /** Reports the loss of a hold, or the end of its work. */
  report({ id, resource, by, lostAtS, workedS, hadOtherHolder, replyMs }: Loss, step: 'loss' | 'end'): void {
    const { store, clock } = this.run;
    const key = `${resource}:${id}`;
    const hold = { resource, lock: lockId('orders', key), owner: id.toString(16).padStart(16, '0') };
    const lostAtMs = START_MS + lostAtS * 1000;
    const grantUs = (lostAtMs - LEASE_MS) * 1000;
    const loss = {
      ...hold,
      atMs: lostAtMs,
      by: 'deadline',
      sinceGrantMs: LEASE_MS,
      leaseMs: LEASE_MS,
    } as const;
    const endMs = LEASE_MS + (workedS ?? 0) * 1000;
    const work = { endMs, committedMs: endMs - 100, hadOtherHolder };
    if (by !== 'events') {
      const end = step === 'end' && { delayMs: END_DELAY_MS, work };
      const json = Buffer.from(noteOf(loss, { keyBase64: btoa(key), grantUs, ...end }));
      this.#notes.push({ json, atMs: clock.wallMs() });
    }
    if (by === 'notes') return;
    const grant = { ...hold, leaseMs: LEASE_MS, serverUs: grantUs, atMs: lostAtMs - LEASE_MS + replyMs };
    const settledUs = grantUs + endMs * 1000;
    const end = { ...hold, ...work, leaseMs: LEASE_MS, holdMs: endMs, settledUs, serverUs: settledUs };
    store.clientEvents.applyEvents(step === 'loss' ? [acquired(grant), lost(loss)] : [release(end)], {
      ...BATCH,
      sentAtMs: clock.wallMs(),
      receivedMonoMs: clock.monoMs(),
    });
  }

  async wait(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second += 1) {
      const { store, clock } = this.run;
      store.tick();
      await store.stateFile?.save();
      await clock.advance(1000);
      await store.stateFile?.save();
      this.#expectNoReturn();
    }
  }

  /** A crash comes just after the save of its second. */
  async restart({ isCrash }: { readonly isCrash: boolean }): Promise<void> {
    const { store, clock } = this.run;
    if (!isCrash) await store.close();
    const before = this.shown();
    this.#counted = await this.counted();
    this.run = this.#newRun(clock.wallMs());
    await this.run.store.stateFile?.restore();
    expect(this.shown()).toEqual(before);
  }

  /** Each finding with its timeline, and the counts of the evicted ones. */
  shown() {
    const { answers } = this.run;
    const { findings, evicted } = answers.findings();
    const whole = Object.fromEntries(
      findings.map(({ id }) => [id, { ...answers.finding(id), paging: undefined }]),
    );
    return JSON.parse(JSON.stringify({ whole, evicted }));
  }

  async series(family: string): Promise<[string, number][]> {
    return [...(await readSeries(this.run.metrics))].filter(([name]) =>
      name.startsWith(`redis_lock_${family}{`),
    );
  }

  async counted(): Promise<number> {
    return (await this.series('lost_total')).reduce((sum, [, count]) => sum + count, this.#counted);
  }

  #expectNoReturn(): void {
    const { findings } = this.run.answers.findings();
    const now = findings.map(({ kind, holder }) => `${kind} ${holder.owner}`);
    expect(new Set(now).size).toBe(now.length);
    expect(now.length).toBeLessThanOrEqual(LIMITS.grave);
    expect(now.filter((one) => this.#listed.get(one) === 'gone')).toEqual([]);
    for (const one of this.#listed.keys()) this.#listed.set(one, 'gone');
    for (const one of now) this.#listed.set(one, 'listed');
  }
}

it('an evicted finding never returns, and a restart changes no finding, count or page', async () => {
  const property = fc.asyncProperty(losses, restarts, async (drawn, stops) => {
    const temp = makeTempDir('storm');
    try {
      const site = new Site(temp.path);
      await site.run.store.stateFile?.restore();
      for (let second = 0; second <= STORM_S + 6; second += 1) {
        for (const [id, loss] of drawn.entries()) {
          if (loss.lostAtS === second) site.report({ ...loss, id }, 'loss');
          if (loss.lostAtS + (loss.workedS ?? Infinity) === second) site.report({ ...loss, id }, 'end');
        }
        await site.wait(1);
        for (const stop of stops) if (stop.atS === second) await site.restart(stop);
      }
      await site.wait(SETTLE_S);
      const [shown, counted] = [site.shown(), await site.counted()];
      const paged = new Map(await site.series('last_event_timestamp_seconds'));
      // A note that was unread at a restart is listed and pages, but is not counted.
      if (stops.length === 0) expect(counted).toBe(drawn.length);
      else expect(counted).toBeLessThanOrEqual(drawn.length);
      expect(shown.evicted).toBeDefined();

      await site.restart({ isCrash: drawn.length % 2 === 0 });
      await site.wait(SETTLE_S);
      expect([site.shown(), await site.counted()]).toEqual([shown, counted]);
      for (const [name, atS] of await site.series('last_event_timestamp_seconds'))
        expect(atS, name).toBeLessThanOrEqual(paged.get(name) ?? 0);
    } finally {
      temp.remove();
    }
  });
  await fc.assert(property, { numRuns: runs(12) });
});
