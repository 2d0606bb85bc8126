import { expect, it } from 'vitest';
import { loadConfig } from '../../../../exporter/config/load.js';
import { printConfig } from '../../../../exporter/config/print-config.js';
import { storesOf } from '../../../../exporter/config/settings.js';
import { teamOf } from '../../../../exporter/config/teams.js';

const load = (yaml: string) => loadConfig({ argv: ['--config', 'c.yaml'], env: {}, readFile: () => yaml });

function configOf(yaml: string) {
  const reading = load(yaml);
  if (!reading.ok) throw new Error(reading.problems.join('\n'));
  return reading.config;
}

const FILE = `team: platform
resources:
  "bull:*": { team: jobs }
  "bull:mail*": { team: mail }
  bull:mail:urgent: { team: "On call (EU)", page: false }
  "*:größe": { team: 4711 }
  "a.b*": { team: " dots " }
`;

it.each([
  ['bull:pdf', 'jobs'],
  ['bull:mail:weekly', 'mail'],
  ['bull:mail:urgent', 'On call (EU)'],
  ['stock:größe', '4711'],
  ['a.b', 'dots'],
  ['axb', 'platform'],
  ['order', 'platform'],
])(
  'the team settings assign the resource "%s" to the team "%s", also after a round trip through --print-config',
  (resource, team) => {
    const config = configOf(FILE);
    expect(teamOf(resource, config.settings)).toBe(team);
    expect(teamOf(resource, configOf(printConfig(config)).settings)).toBe(team);
  },
);

it('a resource has no team when no team setting matches it', () => {
  expect(teamOf('order', configOf('resources: { stock: { team: shop } }').settings)).toBeUndefined();
});

it('a "resources" entry that sets only a team creates no policy', () => {
  expect([...configOf(FILE).settings.policies.keys()]).toEqual(['bull:mail:urgent']);
});

it('a store’s team settings override the corresponding top-level ones', () => {
  const { settings } = configOf(`team: platform
resources: { order: { team: shop }, stock: { team: shop } }
stores:
  - { store: eu, redis-url: "redis://eu", team: europe, resources: { stock: { team: depot } } }
  - { store: us, redis-url: "redis://us" }
`);
  const teams = storesOf(settings).map((one) => ['order', 'stock', 'mail'].map((name) => teamOf(name, one)));
  expect(teams).toEqual([
    ['shop', 'depot', 'europe'],
    ['shop', 'shop', 'platform'],
  ]);
});

it.each([
  ['resources: { "bull:*": { team: jobs, page: false } }', 'is a pattern, which can have only team'],
  ['resources: { order: { team: "" } }', 'team must have 1 to 64 characters'],
  ['resources: { order: { team: [shop, billing] } }', 'team'],
  [`team: ${'x'.repeat(65)}`, 'must have 1 to 64 characters'],
])('rejects the invalid team setting %s', (yaml, problem) => {
  expect(load(yaml)).toMatchObject({ ok: false, problems: [expect.stringContaining(problem)] });
});
