// VictoriaMetrics keeps a sample that a comparison or `topk` has dropped as NaN. Some functions and operators turn that into
// a number, and so bring the sample back. `withValue` replaces them.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { listQueries } from '../../support/panel-queries.js';
import { ALERTS, shippedAlerts, shippedRecordings } from './shipped.js';

/** `sgn` gives 0, `^ 0` gives 1, and every number differs from the NaN on the right of `!=`. */
const REVIVES = /\bsgn\(|\^|!=\s*(?![\s\d"])/;
const withoutTexts = (expr: string) => expr.replace(/"(?:[^"\\]|\\.)*"/g, '""').replace(/#.*$/gm, '');

it.each(['sgn(a > 0)', 'topk(1, a) ^ 0', 'a != (b > 0)'])('%s can revive a dropped sample', (expr) => {
  expect(withoutTexts(expr)).toMatch(REVIVES);
});

it('no rule and no panel can revive a dropped sample in VictoriaMetrics', () => {
  const queries = [...shippedAlerts(), ...shippedRecordings(), ...listQueries()].map(({ expr }) => expr);
  expect(queries.filter((expr) => REVIVES.test(withoutTexts(expr)))).toEqual([]);
});

it('no query of `report` calls sgn', () => {
  const files = globSync(join(ALERTS, '../exporter/{cli,model}/**/*.ts'));
  expect(files.length).toBeGreaterThan(0);
  expect(files.filter((file) => /\bsgn\(/.test(readFileSync(file, 'utf8')))).toEqual([]);
});
