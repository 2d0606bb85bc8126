import { lstatSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { jsonText } from '../../../dashboards/source/json-text.js';
import { dashboardFiles, importFiles } from '../../../dashboards/source/outputs.js';
import { listQueries } from '../../support/panel-queries.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

describe('the generated dashboards', () => {
  it.each(['dashboards/generated', 'deploy/helm/redis-lock-exporter/dashboards'])(
    'are up to date in %s, as real files (if not, run npm run dashboards)',
    (path) => {
      const [folder, made] = [join(ROOT, path), dashboardFiles()];
      const entries = readdirSync(folder, { withFileTypes: true });
      expect([lstatSync(folder), ...entries].filter((entry) => entry.isSymbolicLink())).toEqual([]);
      expect(entries.map(({ name }) => name).sort()).toEqual([...made.keys()].sort());
      const stale = [...made].filter(([name, text]) => readFileSync(join(folder, name), 'utf8') !== text);
      expect(stale.map(([name]) => name)).toEqual([]);
    },
  );

  it('are identical each time they are generated', () => {
    expect(dashboardFiles()).toEqual(dashboardFiles());
  });

  it('have import variants that differ only in id, __requires and editable, and contain no placeholders', () => {
    const made = dashboardFiles();
    for (const [name, text] of importFiles()) {
      const { __requires: requires, id, ...imported } = JSON.parse(text) as Record<string, unknown>;
      const provisioned = JSON.parse(made.get(name) ?? '{}') as object;
      expect(imported).toEqual({ ...provisioned, editable: true });
      expect(id).toBeNull();
      expect(requires).toContainEqual(expect.objectContaining({ type: 'datasource', id: 'prometheus' }));
      expect(text).not.toMatch(/\$\{DS_|__inputs/);
    }
  });
});

describe('jsonText', () => {
  it('writes JSON that parses back to the same value', () => {
    const value = { a: [1, 2], b: [], c: {}, d: [{ e: null }], f: 'g"h', i: undefined };
    expect(JSON.parse(jsonText(value))).toEqual(JSON.parse(JSON.stringify(value)));
  });

  it('breaks a list of plain values only when it is too long for a line', () => {
    expect(jsonText({ a: ['b', 'c'] })).toBe('{\n  "a": ["b", "c"]\n}\n');
    expect(jsonText(['x'.repeat(60), 'y'.repeat(60)]).split('\n')).toHaveLength(5);
  });
});

it.each([
  ['daily', /1d\{/],
  ['weeks', /offset 7d/],
] as const)('dashboard queries marked as needing "%s" history contain %s', (due, asks) => {
  const queries = listQueries().filter((query) => query.due === due);
  expect(queries.length).toBeGreaterThan(0);
  expect(queries.filter(({ expr }) => !asks.test(expr)).map(({ where }) => where)).toEqual([]);
});

it.each(['overview', 'capacity'])(
  'the %s dashboard keeps most queries within 400 characters, and only loss counts exceed 1,000',
  (name) => {
    const queries = listQueries()
      .filter(({ kind, where }) => kind === 'panel' && where.startsWith(`redis-lock-${name}`))
      .map(({ expr }) => expr.replace(/\s+/g, ' '));
    expect(queries.filter((expr) => expr.length > 1000 && !/_(lost|not_owned)_total/.test(expr))).toEqual([]);
    expect(queries.filter((expr) => expr.length <= 400).length).toBeGreaterThan(queries.length / 2);
  },
);

it('every graph query uses $__interval or $__rate_interval, except the one of "Time since the last grant"', () => {
  const graphs = listQueries().filter(({ kind, instant }) => kind === 'panel' && !instant);
  const skipping = graphs.filter(({ expr }) => !/\$__(rate_)?interval/.test(expr));
  expect(skipping.map(({ where }) => where)).toEqual(['redis-lock-resource / Time since the last grant / A']);
});

it('no dashboard has a query above 2,000 characters, except to count losses', () => {
  const long = listQueries().filter(({ expr }) => expr.length > 2000 && !/_lost_total/.test(expr));
  expect(long.map(({ where }) => where)).toEqual([]);
});
