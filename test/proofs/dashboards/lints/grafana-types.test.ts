import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import type { ClassicDashboard } from '../../../../dashboards/source/grafana-types.js';
import { shippedDashboards } from '../../../support/panel-queries.js';
import { optionsOf, typeErrors } from '../../../support/type-errors.js';
import { anyDashboard, panelWith } from '../../../unit/dashboards/lint.js';

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url));

/**
 * The shipped JSON, not the source it is made from, checked by the compiler against the types that Grafana
 * publishes: unknown fields, wrong types and unknown words are faults.
 */
function faults(dashboards: readonly object[]): string[] {
  const folder = join(ROOT, '.cache', 'grafana-types');
  mkdirSync(folder, { recursive: true });
  const file = join(folder, `shipped-${process.pid}.ts`);
  const types = "import type { ClassicDashboard } from '../../dashboards/source/grafana-types.js';";
  const values = dashboards.map(
    (value, index) => `export const d${index}: ClassicDashboard = ${JSON.stringify(value)};`,
  );
  writeFileSync(file, [types, ...values].join('\n'));
  return typeErrors(file, optionsOf(join(ROOT, 'tsconfig.json')));
}

describe('type-checking dashboard JSON against Grafana’s published types', () => {
  it('finds no error in the four shipped dashboards', () => {
    const good = shippedDashboards();
    expect(good.length).toBe(4);
    expect(faults(good)).toEqual([]);
  });

  it('reports a wrong type, an unknown field and unknown values in broken copies', () => {
    const broken = (change: object): object =>
      ({ ...anyDashboard(), ...change }) satisfies Partial<ClassicDashboard>;
    const legend = { calcs: [], placement: 'top', showLegend: true };
    // In one program: each costs seconds.
    const found = faults([
      broken({ schemaVersion: '39' }),
      broken({ refreshEvery: '30s' }),
      panelWith({ type: 'graph' }),
      panelWith({ options: { legend } }),
    ]).join('\n');
    for (const part of ["'string' is not assignable to type 'number'", 'refreshEvery', '"graph"', '"top"'])
      expect(found).toContain(part);
  });
});
