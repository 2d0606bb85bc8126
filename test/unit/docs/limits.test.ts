import { describe, expect, it } from 'vitest';
import { fillIn, limitsPage } from '../../../docs/generator/limits-page.js';
import { CATALOGUE } from '../../../exporter/metrics/catalogue/catalogue.js';

describe('the page of limits', () => {
  it('has the figures of the code, and the defaults of options', () => {
    expect(fillIn('{contract/wire/constants.ts MAX_BATCH_EVENTS}, {--sample-max-keys}')).toBe(
      '1,000, 250,000',
    );
  });

  it('names no figure or option that is not there', () => {
    expect(() => fillIn('{contract/wire/batch.ts MAX_NOTHING}')).toThrow('has no number MAX_NOTHING');
    expect(() => fillIn('{--no-such-flag}')).toThrow('--no-such-flag');
  });

  it('names only metrics that exist', () => {
    const known = new Set(CATALOGUE.map(({ name }) => name));
    const shownBy = limitsPage()
      .split('\n')
      .filter((line) => line.startsWith('| '))
      .map((line) => line.split('|').at(-2) ?? '');
    const named = shownBy.flatMap((cell) => [...cell.matchAll(/`(\w+)/g)].map(([, name]) => name));
    expect(named.length).toBeGreaterThan(10);
    expect(named.filter((name) => !known.has(`redis_lock_${name}`))).toEqual([]);
  });

  it('has one limit of clients, which ingest and ledger share', () => {
    expect(fillIn('{exporter/sources/client/ingest.ts maxProducers}')).toBe(
      fillIn('{exporter/sources/client/ledger.ts maxProducers}'),
    );
  });
});
