import { describe, expect, it } from 'vitest';
import { fillIn, writtenPages } from '../../../docs/generator/written-pages.js';
import { CATALOGUE } from '../../../exporter/metrics/catalogue/catalogue.js';

const marked = (part: string, text = 'stale') => `<!--generated:${part}-->${text}<!--end-->`;
const figure = (part: string) => fillIn(marked(part)).replaceAll(/<!--.*?-->/g, '');

describe('the page of limits', () => {
  it('has the figures of the code, and the defaults of options', () => {
    expect(figure('contract/wire/constants.ts:MAX_BATCH_EVENTS')).toBe('1,000');
    expect(figure('option:sample-max-keys')).toBe('250,000');
  });

  it('keeps the markers and the text around them', () => {
    const part = 'option:sample-max-keys';
    expect(fillIn(`a ${marked(part)} b`.repeat(2))).toBe(`a ${marked(part, '250,000')} b`.repeat(2));
  });

  it('is not rewritten if an end marker is missing', () => {
    expect(() => fillIn(`<!--generated:reasons--> written text ${marked('reasons')}`)).toThrow(
      'add <!--end-->',
    );
  });

  it('names no figure or option that is not there', () => {
    expect(() => figure('contract/wire/batch.ts:MAX_NOTHING')).toThrow('has no number MAX_NOTHING');
    expect(() => figure('option:no-such-flag')).toThrow('--no-such-flag');
  });

  it('names only metrics that exist', () => {
    const known = new Set(CATALOGUE.map(({ name }) => name));
    const shownBy = (new Map(writtenPages()).get('limits.md') ?? '')
      .split('\n')
      .filter((line) => line.startsWith('| '))
      .map((line) => line.split('|').at(-2) ?? '');
    const named = shownBy.flatMap((cell) => [...cell.matchAll(/`(\w+)/g)].map(([, name]) => name));
    expect(named.length).toBeGreaterThan(10);
    expect(named.filter((name) => !known.has(`redis_lock_${name}`))).toEqual([]);
  });

  it('has one limit of clients, which ingest and ledger share', () => {
    expect(figure('exporter/sources/client/ingest.ts:maxProducers')).toBe(
      figure('exporter/sources/client/ledger.ts:maxProducers'),
    );
  });
});
