import { expect, it } from 'vitest';
import { PAGING_EVENTS } from '../../../../exporter/model/paging-events.js';
import { statusOfStores } from '../../../../exporter/store/queries/status.js';
import { publishVerdicts } from '../../../../exporter/store/queries/verdict-gauge.js';
import { readPage } from '../metrics/page-reader.js';
import { makeStore } from './make-store.js';

it.each(PAGING_EVENTS)(
  'a "%s" event timestamp alone, without any counter, makes the resource’s verdict unsafe for 15 minutes',
  async (kind) => {
    const { store, metrics, clock, answers } = makeStore({ argv: ['--sample-mode=off'] });
    const verdict = () =>
      answers.verdict(statusOfStores([store], new Map()).stores[0] ?? expect.fail(), 'stock');
    metrics.markEvent('stock', kind, clock.wallMs() - 14 * 60_000);
    expect(verdict()).toMatchObject({
      answer: 'unsafe',
      resources: [{ resource: 'stock', answer: 'unsafe' }],
    });
    const lost = kind === 'lost' || kind === 'failover' ? 1 : null;
    expect(answers.resources()).toMatchObject([{ resource: 'stock', lost }]);
    publishVerdicts({ byName: new Map([['orders', store]]), isAdded: () => false }, new Map(), clock);
    expect(await readPage(metrics)).toContain(`resource="stock",reason="${verdict().reasons[0]?.code}"`);

    await clock.advance(60_000);
    expect(verdict().answer).toBe('unknown');
    expect(answers.resources()).toEqual([]);
  },
);
