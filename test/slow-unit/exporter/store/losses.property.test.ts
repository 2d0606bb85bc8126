import { describe, expect, it } from 'vitest';
import { wholeFinding } from '../../../../exporter/findings/list.js';
import { resourcesOf } from '../../../../exporter/findings/shown-finding.js';
import { readFinding } from '../../../../exporter/findings/state-format.js';
import { bench, noteOf } from '../../../unit/exporter/store/lost-hold.js';
import { HOLD } from '../../../unit/exporter/store/marked-hold.js';

/** All but the expiry prove the loss. */
const EVIDENCE = ['post', 'note', 'sample', 'report', 'trace', 'expiry'];

function ordersOf(steps: string[]): string[][] {
  if (steps.length === 0) return [[]];
  return steps.flatMap((step) =>
    ordersOf(steps.filter((one) => one !== step)).map((rest) => [step, ...rest]),
  );
}

it.each(EVIDENCE)(
  'a lost lock is counted and listed once, in whatever order its six kinds of evidence arrive (first to arrive: "%s")',
  async (first) => {
    for (const order of ordersOf(EVIDENCE).filter(([step]) => step === first)) {
      const { play, metrics, findings } = await bench({ argv: ['--resource-rule', 'stock:*=stock'] });
      const ids = new Set<string>();
      for (const [at, step] of order.entries()) {
        await play(step);
        for (const { id } of findings()) ids.add(id);
        if (at === 0 && step === 'expiry') continue;
        const seen = {
          lost: metrics.readTotals().get('stock')?.lost,
          pages: metrics.lastEvents.recentOf('stock'),
          kinds: findings().map(({ kind }) => kind),
          ids: ids.size,
        };
        const kinds = [expect.stringMatching(/^(lost|ghost_holder)$/)];
        expect(seen, order.slice(0, at + 1).join()).toEqual({ lost: 1, pages: ['lost'], kinds, ids: 1 });
      }
      expect(findings(), order.join()).toMatchObject([
        { holder: { owner: HOLD.owner }, loss: { by: 'deadline' } },
      ]);
    }
  },
);

it('an overlap is merged into the finding of its lost hold in every order of evidence, without a second count', async () => {
  for (const order of ordersOf(['overlap', 'post', 'note', 'report', 'trace'])) {
    // The ledger, which this test goes around, drops what the trace shows of a hold after its overlap.
    if (order.indexOf('trace') > order.indexOf('overlap')) continue;
    const { play, counts, findings } = await bench();
    await play(order.join(' '));
    const seen = [Object.values(await counts()), findings().map(({ kind }) => kind)];
    expect(seen, order.join()).toEqual([[1], ['overlap']]);
  }
});

const PROOFS = ['post', 'note', 'sample', 'report', 'trace'];
const SETTINGS = { argv: ['--resource-rule', 'stock:*=stock'] };
const TIME = 'last_event_timestamp_seconds';

/** Starts another store with the saved findings of the first, that many minutes after the first has ended. */
async function restart(first: Awaited<ReturnType<typeof bench>>, minutes: number) {
  const next = await bench(SETTINGS);
  await next.clock.advance(first.clock.monoMs() - next.clock.monoMs() + minutes * 60_000);
  for (const kept of first.store.state.findings.list.all()) {
    const saved = readFinding(JSON.stringify(wholeFinding(kept))) ?? expect.fail('not readable');
    next.store.state.restoreFinding(saved);
  }
  return next;
}

describe.each(PROOFS)('a lost lock that was first proven by evidence of the kind "%s"', (proof) => {
  it('keeps its original event time after a restart, and is not counted or listed again for other evidence', async () => {
    const first = await bench(SETTINGS);
    await first.play(proof);
    for (const later of ['post', 'note', 'sample', 'report']) {
      const next = await restart(first, 0);
      await next.play(later);
      expect([await next.counts(), await next.times(), next.findings().length], later).toEqual([
        {},
        await first.times(),
        1,
      ]);
    }
  });

  it('does not page again for evidence that comes 40 minutes later, with or without a restart', async () => {
    for (const later of ['post', 'note', 'sample'].filter((one) => one !== proof)) {
      const first = await bench(SETTINGS);
      await first.play(proof);
      const next = await restart(first, 40);
      await first.clock.advance(40 * 60_000);
      for (const { play, metrics } of [first, next]) {
        await play(later);
        expect(metrics.lastEvents.recentOf('stock'), later).toEqual([]);
      }
    }
  });
});

it.each(['trace', 'report'])(
  'a loss already counted from a %s pages once more, without a second count, when its loss note names a different resource',
  async (proof) => {
    const first = await bench(SETTINGS);
    await first.play(proof);
    await first.clock.advance(20 * 60_000);
    const restarted = await restart(first, 0);
    for (const run of [first, restarted]) {
      run.write(noteOf({ resource: 'payout' }));
      await run.wait();
      expect([...run.metrics.lastEvents.recent().keys()]).toEqual(['payout']);
      expect(run.findings().map(resourcesOf)).toEqual([['stock', 'payout']]);
    }
    expect([await first.values('lost_total', 'resource'), await restarted.counts()]).toEqual([
      { stock: 1 },
      {},
    ]);
    const later = await restart(first, 40);
    later.write(noteOf({ resource: 'payout' }));
    await later.wait();
    expect(await later.values(TIME, 'resource')).toEqual(await first.values(TIME, 'resource'));
    expect(later.metrics.lastEvents.recent().size).toBe(0);
  },
);
