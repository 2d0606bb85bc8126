import { describe, expect, it } from 'vitest';
import { fillIn, writtenPages } from '../../../docs/generator/written-pages.js';
import { CATALOGUE } from '../../../exporter/metrics/catalogue/catalogue.js';

const marked = (part: string, text = 'stale') => `<!--generated:${part}-->${text}<!--end-->`;
const figure = (part: string) => fillIn(marked(part)).replaceAll(/<!--.*?-->/g, '');

describe('the generated reference document of limits', () => {
  it('takes its numbers from constants in the code and from option defaults', () => {
    expect(figure('contract/wire/constants.ts:MAX_BATCH_EVENTS')).toBe('1,000');
    expect(figure('option:sample-max-keys')).toBe('250,000');
  });

  it('keeps the markers and the surrounding text when a number is filled in', () => {
    const part = 'option:sample-max-keys';
    expect(fillIn(`a ${marked(part)} b`.repeat(2))).toBe(`a ${marked(part, '250,000')} b`.repeat(2));
  });

  it('fails to generate if an end marker is missing', () => {
    expect(() => fillIn(`<!--generated:reasons--> written text ${marked('reasons')}`)).toThrow(
      'add <!--end-->',
    );
  });

  it('fails to generate if a marker names an unknown constant or option', () => {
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

  it('can state a single limit on reporting clients, because maxProducers is equal in ingest.ts and ledger.ts', () => {
    expect(figure('exporter/sources/client/ingest.ts:maxProducers')).toBe(
      figure('exporter/sources/client/ledger.ts:maxProducers'),
    );
  });
});
