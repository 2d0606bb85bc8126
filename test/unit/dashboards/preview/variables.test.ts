import type { VariableModel } from '@grafana/schema';
import { describe, expect, it } from 'vitest';
import { chooseValues, interpolate } from '../../../../dashboards/preview/page/data/variables.js';

const single: VariableModel = {
  name: 'resource',
  type: 'query',
  query: { query: 'label_values(redis_lock_keys{store=~"$store"}, resource)' },
};
const several: VariableModel = {
  name: 'store',
  type: 'query',
  multi: true,
  includeAll: true,
  allValue: '.*',
  current: { text: ['All'], value: ['$__all'] },
};

describe('template variables in the dashboard preview', () => {
  const refuse = () => Promise.reject(new Error('not to be asked'));
  const noValues = { labelValues: refuse, queryResult: refuse };

  it('expand to .* in queries and to "All" in titles when All is selected', async () => {
    const { inQueries, inTitles } = await chooseValues([several], {}, noValues);
    expect(interpolate('up{store=~"$store"}', inQueries)).toBe('up{store=~".*"}');
    expect(interpolate(`Locks of \${store}`, inTitles)).toBe('Locks of All');
  });

  it('default to the first label value when the dashboard selects none', async () => {
    const asked: string[] = [];
    const labelValues = async (selector: string, label: string) => {
      asked.push(`${label} of ${selector}`);
      return ['order', 'stock'];
    };
    const { inQueries } = await chooseValues([several, single], {}, { ...noValues, labelValues });
    expect(asked).toEqual(['resource of redis_lock_keys{store=~".*"}']);
    expect(inQueries.get('resource')).toBe('order');
  });

  it('expand All to a list of every value when allValue is not set', async () => {
    const { allValue: _, ...listed } = { ...several, query: single.query ?? '' };
    const { inQueries } = await chooseValues(
      [listed],
      {},
      { ...noValues, labelValues: async () => ['a.b', 'c'] },
    );
    expect(inQueries.get('store')).toBe('(a\\\\.b|c)');
  });

  it('are extracted from a query_result() by their regular expression', async () => {
    const { allValue: _, ...listed } = { ...several, query: 'query_result(up)', regex: '/lock="([^"]+)"/' };
    const queryResult = async () => [{ job: 'x', lock: 'a' }, { job: 'y' }, { lock: 'b' }];
    const { inQueries } = await chooseValues([listed], {}, { ...noValues, queryResult });
    expect(inQueries.get('store')).toBe('(a|b)');
  });

  it('are escaped for PromQL, and also as a regular expression if they are multi-value', async () => {
    const given = { store: ['a.b', 'c\\d'], resource: ['say "a.b"'] };
    const { inQueries, inTitles } = await chooseValues([several, single], given, noValues);
    expect(inQueries.get('store')).toBe('(a\\\\.b|c\\\\\\\\d)');
    expect(inQueries.get('resource')).toBe('say \\"a.b\\"');
    expect(inTitles.get('store')).toBe('a.b + c\\d');
  });

  it('are left unexpanded when they are unknown', () => {
    expect(interpolate(`$a \${b:regex}`, new Map())).toBe(`$a \${b:regex}`);
  });
});
