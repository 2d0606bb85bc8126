import { expect, it } from 'vitest';
import { bench } from './lost-hold.js';
import { HOLD } from './marked-hold.js';

/** All but the expiry prove the loss. */
const EVIDENCE = ['post', 'note', 'sample', 'report', 'trace', 'expiry'];

function ordersOf(steps: string[]): string[][] {
  if (steps.length === 0) return [[]];
  return steps.flatMap((step) =>
    ordersOf(steps.filter((one) => one !== step)).map((rest) => [step, ...rest]),
  );
}

it.each(EVIDENCE)(
  'a hold has one count and one finding after each proof, in every order that begins with its %s',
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

it('an overlap joins the finding of its hold in every order, and adds no count', async () => {
  for (const order of ordersOf(['overlap', 'post', 'note', 'report', 'trace'])) {
    // The ledger, which this test goes around, drops what the trace shows of a hold after its overlap.
    if (order.indexOf('trace') > order.indexOf('overlap')) continue;
    const { play, counts, findings } = await bench();
    await play(order.join(' '));
    const seen = [Object.values(await counts()), findings().map(({ kind }) => kind)];
    expect(seen, order.join()).toEqual([[1], ['overlap']]);
  }
});
