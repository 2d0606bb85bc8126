import { describe, expect, it } from 'vitest';
import { LINTS } from '../../unit/alerts/lints/all.js';
import { shippedPack } from '../../unit/alerts/shipped-pack.js';

describe.each(LINTS.map((lint) => [lint.name, lint] as const))(
  'the lint of alert rules named "%s"',
  (_, lint) => {
    it('finds nothing in the shipped rules', () => {
      expect(lint.check(shippedPack())).toEqual([]);
    });

    it('reports a problem in deliberately broken rules', () => {
      expect(lint.check(lint.broken(shippedPack()))).not.toEqual([]);
    });
  },
);
