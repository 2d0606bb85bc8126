import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { loadConfig } from '../../../../exporter/config/load.js';
import { POLICY_FIELDS } from '../../../../exporter/config/policy.js';
import { printConfig } from '../../../../exporter/config/print-config.js';
import { codeBlocks } from '../../docs/examples.js';

const load = (yaml: string) => loadConfig({ argv: ['--config', 'c.yaml'], env: {}, readFile: () => yaml });

function policiesOf(yaml: string) {
  const reading = load(yaml);
  return reading.ok ? Object.fromEntries(reading.config.settings.policies) : reading.problems;
}

describe('the "resources" section of the settings file', () => {
  it('gives each resource its policy, with defaults for omitted fields', () => {
    const yaml =
      'resources:\n  nightly: { kind: cron, interval: 25h, expiry: required }\n  stock:\n    page: false\n  bull: { events: none, page-on: overruns }\n';
    expect(policiesOf(yaml)).toEqual({
      nightly: {
        kind: 'cron',
        page: true,
        expiry: 'required',
        events: 'expected',
        pageOn: undefined,
        intervalMs: 90_000_000,
      },
      stock: {
        kind: 'mutex',
        page: false,
        expiry: 'optional',
        events: 'expected',
        pageOn: undefined,
        intervalMs: undefined,
      },
      bull: {
        kind: 'mutex',
        page: true,
        expiry: 'optional',
        events: 'none',
        pageOn: 'overruns',
        intervalMs: undefined,
      },
    });
  });

  it('treats "*" as the default policy rather than a resource, also after a round trip through --print-config', () => {
    const reading = load('resources: { "*": { events: none }, stock: { page: false, page-on: overruns } }\n');
    if (!reading.ok) throw new Error(reading.problems.join('\n'));
    const { policies, commonPolicy } = reading.config.settings;
    expect([...policies.keys()]).toEqual(['stock']);
    expect([policies.get('stock')?.events, commonPolicy.events]).toEqual(['expected', 'none']);
    expect(load(printConfig(reading.config))).toMatchObject({
      config: { settings: { policies, commonPolicy } },
    });
  });

  it('lets resources share a policy by an alias', () => {
    const job = { kind: 'try', pageOn: 'overruns' };
    const yaml = 'resources:\n  clean: &job { kind: try, page-on: overruns }\n  mail: *job\n';
    expect(policiesOf(yaml)).toMatchObject({ clean: job, mail: job });
  });

  it('may be left out', () => {
    expect(policiesOf('store: shop\n')).toEqual({});
  });

  it.each([
    ['resources:\n  - stock\n', 'c.yaml:1 resources must be a map'],
    [
      'resources:\n  stock: mutex\n',
      'c.yaml:2 resources: "stock" must be a map of kind, page, expiry, events, page-on, interval',
    ],
    [
      'resources:\n  stock: { kind: mutx }\n',
      'c.yaml:2 resources: "stock" kind must be mutex, try, cron, leader or unknown',
    ],
    ['resources:\n  stock: { events: maybe }\n', '"stock" events must be expected or none'],
    ['resources:\n  stock: { knd: mutex }\n', 'has an unknown field "knd" (did you mean kind?)'],
    ['resources:\n  stock: { page: yes }\n', 'page must be true or false'],
    ['resources:\n  stock: { kind: [cron] }\n', 'kind must be one value'],
    ['resources:\n  stock: { interval: 1h }\n', '"stock" interval is allowed only with kind try or cron'],
    ['resources:\n  stock: { kind: cron, interval: 5s }\n', 'interval must be from 1m to 800h'],
    ['resources:\n  1: { kind: cron }\n', 'the name of a resource must be text'],
    ['resources:\n  mail: *job\n', '"mail" must be a map of kind'],
    ['resorces: {}\n', '"resorces" is not an option (did you mean resources?)'],
  ])('rejects %j with one error that says what is expected', (yaml, problem) => {
    expect(policiesOf(yaml)).toEqual([expect.stringContaining(problem)]);
  });

  it('reports every problem of every resource at once', () => {
    const yaml =
      'resources:\n  scheduler: { kind: leader, interval: 1h, pge: true }\n  1: { page: yes }\n  job: { kind: crn, interval: 1h }\n  try: { kind: try, interval: 5s }\n';
    expect(policiesOf(yaml)).toEqual([
      'c.yaml:2 resources: "scheduler" has an unknown field "pge" (did you mean page?)',
      'c.yaml:2 resources: "scheduler" interval is allowed only with kind try or cron',
      expect.stringMatching(/^c\.yaml:3 resources: the name of a resource must be text/),
      'c.yaml:3 resources: "1" page must be true or false',
      'c.yaml:4 resources: "job" kind must be mutex, try, cron, leader or unknown',
      'c.yaml:5 resources: "try" interval must be from 1m to 800h',
    ]);
  });

  it('warns when its policies use up the limit of 200 resources', () => {
    const policies = (count: number) =>
      `resources:\n  "*": { page: false }\n${Array.from({ length: count }, (_, at) => `  r${at}: {}\n`).join('')}`;
    expect(load(policies(200)).warnings).toEqual([]);
    expect(load(policies(250))).toMatchObject({
      ok: true,
      warnings: [
        'c.yaml:1 resources has 250 policies, which use up the limit of 200 resources: ' +
          'any resource that the settings do not name is counted as __other__',
      ],
    });
  });

  it('survives a round trip through --print-config', () => {
    const reading = load(
      'resources:\n  nightly: { kind: cron, interval: 25h }\n  "a: b": { page: false, events: none }\n',
    );
    if (!reading.ok) throw new Error(reading.problems.join('\n'));
    const printed = printConfig(reading.config);
    expect(policiesOf(printed)).toEqual(Object.fromEntries(reading.config.settings.policies));
  });

  it('accepts the example in docs/alerts.md', () => {
    const page = readFileSync(fileURLToPath(new URL('../../../../docs/alerts.md', import.meta.url)), 'utf8');
    const example = codeBlocks(page, 'yaml').find((text) => text.startsWith('resources:')) ?? '';
    expect(policiesOf(example)).toMatchObject({
      'nightly-report': { kind: 'cron', intervalMs: 86_400_000 },
      mail: { events: 'none' },
    });
  });

  it('has a valid default for each policy field that has one', () => {
    for (const [name, field] of Object.entries(POLICY_FIELDS)) {
      if (field.default !== '–') expect(field.type.read(field.default, expect.fail), name).toBeDefined();
    }
  });
});
