import { expect, it } from 'vitest';
import { RECENT_MS } from '../../../../exporter/model/figures.js';
import { readSeries } from '../metrics/page-reader.js';
import { BATCH } from '../sources/client/events.js';
import { bench, noteOf } from './lost-hold.js';

type Bench = Awaited<ReturnType<typeof bench>>;

async function described({ metrics }: Bench): Promise<Record<string, string | number>[]> {
  return [...(await readSeries(metrics))]
    .filter(([name]) => name.startsWith('redis_lock_recent_loss_rank{'))
    .map(([name, rank]) => {
      const labels = [...name.matchAll(/(\w+)="(.*?)"/g)].map(([, label, value]) => [label, value]);
      return { ...Object.fromEntries(labels), rank };
    });
}

it.each([
  ['post', BATCH.app, 'slow_work'],
  ['note', BATCH.app, 'slow_work'],
  ['expiry trace', undefined, 'slow_work'],
  ['report', undefined, 'slow_work'],
  ['sample', undefined, undefined],
])(
  'a loss known from "%s" is described like its finding, until it no longer pages',
  async (order, app, cause) => {
    const made = await bench();
    expect(await described(made)).toEqual([]);
    await made.play(order);
    expect(made.findings()).toMatchObject([{ cause: cause ?? 'unknown' }]);
    const rows = await described(made);
    expect(rows.map((row) => row.kind).sort()).toEqual(Object.keys(await made.times()).sort());
    for (const row of rows) expect([row.holder_service, row.cause]).toEqual([app, cause]);
    await made.clock.advance(RECENT_MS);
    expect(await described(made)).toEqual([]);
  },
);

it('a loss that was seen in Redis names its service before the client has noticed it', async () => {
  const made = await bench();
  made.steps.grant?.();
  await made.play('trace');
  expect(await described(made)).toMatchObject([{ kind: 'lost', holder_service: BATCH.app }]);
});

it('an overlap is described beside its loss, and a hold that was only given up is not', async () => {
  const made = await bench();
  await made.play('maxHold');
  expect(await described(made)).toEqual([]);
  await made.play('outlivedPost overlap');
  expect(await described(made)).toMatchObject([{ kind: 'lost' }, { kind: 'overlap' }]);
});

it('each later loss replaces the series and outranks it, even if less is known about it', async () => {
  const made = await bench();
  let before = 0;
  for (const [at, app] of ['shop', 'mail', 'jo@example.com'].entries()) {
    made.write(noteOf({ owner: `${at}`.repeat(16) }, { app }));
    await made.wait();
    const rows = await described(made);
    expect(rows.map((row) => row.holder_service)).toEqual([app.includes('@') ? undefined : app]);
    expect(rows[0]?.rank).toBeGreaterThan(before);
    before = Number(rows[0]?.rank);
  }
});
