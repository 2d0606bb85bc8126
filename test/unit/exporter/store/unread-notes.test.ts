// A restart is played by passing the content of the watch file, and no finding, as if all had been evicted.
import { describe, expect, it } from 'vitest';
import { ownerDigest } from '../../../../contract/lock-id.js';
import { wholeFinding } from '../../../../exporter/findings/list.js';
import { ServerIncidents } from '../../../../exporter/store/losses/incidents.js';
import { SavedWatch } from '../../../../exporter/store/saved-watch.js';
import type { StoreState } from '../../../../exporter/store/state.js';
import { bench, noteOf } from './lost-hold.js';
import { START_MS, type TestStoreOptions } from './make-store.js';

type Run = Awaited<ReturnType<typeof bench>>;

const MINUTE_MS = 60_000;
const AGO_MS = 20 * MINUTE_MS;
const savedBy = ({ store }: Run) => JSON.parse(JSON.stringify(new SavedWatch(store.state).save()));
const lossOf = (resource: string) => noteOf({ resource, owner: ownerDigest(resource) });

async function startWith(saved: unknown, options?: TestStoreOptions): Promise<Run> {
  const run = await bench(options);
  if (saved) expect(new SavedWatch(run.store.state).restore(saved, { isStillWatched: false })).toBe(true);
  return run;
}

async function afterReading(...notes: string[]): Promise<Run> {
  const run = await bench();
  for (const note of notes) run.write(note);
  await run.wait();
  return run;
}

/** The resources whose loss was published with a time since the start. */
async function pagedBy({ wait, values }: Run): Promise<string[]> {
  await wait();
  const times = await values('last_event_timestamp_seconds', 'resource');
  return Object.keys(times).filter((resource) => (times[resource] ?? 0) >= START_MS / 1000);
}

describe('after an outage of the exporter', () => {
  it.each([11, 20, 23 * 60])(
    'a note of %i minutes ago that nobody has read pages, and keeps its time in the finding',
    async (minutes) => {
      const next = await startWith(savedBy(await afterReading()));
      next.write(lossOf('payout'), minutes * MINUTE_MS);
      expect(await pagedBy(next)).toEqual(['payout']);
      expect(await next.counts()).toEqual({ note: 1 });
      expect(next.findings()[0]?.foundAtMs).toBeLessThan(START_MS - (minutes - 1) * MINUTE_MS);
    },
  );

  it('a note that was read before does not page, also after a run that could not read Redis', async () => {
    const blind = await startWith(savedBy(await afterReading(lossOf('order'))));
    const next = await startWith(savedBy(blind));
    for (const resource of ['order', 'payout']) next.write(lossOf(resource), AGO_MS);
    expect(await pagedBy(next)).toEqual(['payout']);
  });

  it('a note that was still waiting for its post at a crash pages', async () => {
    const first = await afterReading(lossOf('order'));
    first.write(noteOf({ resource: 'payout', sinceGrantMs: 0 }), -900);
    await first.wait(2);
    const next = await startWith(savedBy(first));
    for (const resource of ['order', 'payout']) next.write(lossOf(resource), AGO_MS);
    expect([await first.counts(), await pagedBy(next)]).toEqual([{ note: 1 }, ['payout']]);
  });

  it('an unread note does not page if its client had posted the loss', async () => {
    const first = await bench();
    await first.play('grant post');
    const next = await startWith(savedBy(first), { seed: 2 });
    await next.clock.advance(AGO_MS);
    for (const kept of first.store.state.findings.list.all())
      next.store.state.restoreFinding(wholeFinding(kept));
    next.write(noteOf(), AGO_MS);
    await next.wait();
    expect([await next.counts(), await next.times()]).toEqual([{}, await first.times()]);
  });

  it.each([
    ['no saved state', () => undefined],
    ['the saved state of 0.6.0', ({ notes: _, ...saved }: Record<string, unknown>) => saved],
    ['the saved state of another Redis', (saved: object) => ({ ...saved, redis: 'other' })],
  ])('no old note pages with %s', async (_, change) => {
    const next = await startWith(change(savedBy(await afterReading())));
    next.write(lossOf('payout'), AGO_MS);
    expect([await pagedBy(next), await next.counts(), next.findings().length]).toEqual([[], {}, 1]);
  });

  it('no old note pages if the earlier run was not allowed to read the notes', async () => {
    const first = await bench();
    first.notes.state = 'refused';
    await first.wait();
    const next = await startWith(savedBy(first));
    next.write(lossOf('payout'), AGO_MS);
    expect(await pagedBy(next)).toEqual([]);
  });

  it.each([
    [true, 3, ['payout']],
    [true, 2, []],
    [false, 3, []],
  ])(
    'if databases 0 and 2 were read, and the search for others worked (%s), an old note in database %i pages for %j',
    async (isWorking, db, paged) => {
      const serverWith = (stores: StoreState[]) => ({ incidents: new ServerIncidents(), stores });
      const inDatabase = (number: number) => ['--redis-url', `redis://127.0.0.1:6379/${number}`];
      const [before, after]: [StoreState[], StoreState[]] = [[], []];
      const first = await bench({ argv: inDatabase(0), server: serverWith(before) });
      before.push(first.store.state, (await bench({ argv: inDatabase(2) })).store.state);
      Object.assign(first.store.state.sampling ?? {}, { noteSearch: { isWorking } });
      await first.wait();

      after.push((await startWith(savedBy(first), { argv: inDatabase(0) })).store.state);
      const found = await bench({ argv: inDatabase(db), server: serverWith(after) });
      found.write(lossOf('payout'), AGO_MS);
      expect(await pagedBy(found)).toEqual(paged);
    },
  );
});

it('a note pages that a running exporter could not read for 20 minutes', async () => {
  const run = await afterReading();
  await run.clock.advance(AGO_MS);
  run.write(lossOf('payout'), AGO_MS);
  await run.wait();
  expect(run.metrics.lastEvents.recentOf('payout')).toEqual(['lost']);
});

describe('the status', () => {
  it.each([
    ['one loss', [0], 15],
    ['a burst', [0, 20], 15],
    ['a loss that joined the open page', [0, 300], 61],
    ['a loss that joined a page that another had kept open', [0, 300, 3600], 61],
    ['a loss that opened a new page', [0, 2400], 15],
  ])('shows %s, at %j s, for %i minutes', async (_, seconds, minutes) => {
    const { metrics, clock } = await bench();
    const startMs = clock.monoMs();
    for (const second of seconds) {
      await clock.advance(startMs + second * 1000 - clock.monoMs());
      metrics.markEvent('order', 'lost');
    }
    await clock.advance(minutes * MINUTE_MS - 1);
    expect(metrics.lastEvents.recentOf('order')).toEqual(['lost']);
    await clock.advance(1);
    expect(metrics.lastEvents.recentOf('order')).toEqual([]);
  });

  it('shows the losses of one incident of Redis for 15 minutes, although they were noticed minutes apart', async () => {
    const { metrics, clock } = await bench();
    for (const afterMs of [2 * MINUTE_MS, 15 * MINUTE_MS]) {
      for (const kind of ['lost', 'incident'] as const) metrics.markEvent('order', kind);
      await clock.advance(afterMs);
    }
    expect(metrics.lastEvents.recentOf('order')).toEqual([]);
  });
});
