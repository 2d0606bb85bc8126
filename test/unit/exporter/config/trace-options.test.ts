import { expect, it } from 'vitest';
import { loadConfig } from '../../../../exporter/config/load.js';

const load = (file: string) => loadConfig({ argv: ['--config=x.yml'], env: {}, readFile: () => file });

it.each([
  ['trace: off', { trace: 'off' }],
  ['trace: auto', { trace: 'auto', traceBudgetBytesPerS: 1_000_000, isTraceBudgetSet: false }],
  ['trace: auto', { isTraceShareSet: false }],
  ['trace-share: 10%', { isTraceShareSet: true }],
  ['trace-budget: 1MB', { isTraceBudgetSet: true }],
  [
    '{ stores: [{ store: a, trace-budget: 1MB }, { store: b, database: 1 }] }',
    { stores: [{ isTraceBudgetSet: true }, { isTraceBudgetSet: false }] },
  ],
  ['trace: false', { trace: 'off' }],
  ['trace-budget: 500 kB/s', { traceBudgetBytesPerS: 500_000 }],
  ['trace-budget: 2MiB', { traceBudgetBytesPerS: 2_097_152 }],
  ['trace-budget: 65536', { traceBudgetBytesPerS: 65_536 }],
  [
    '{ trace: always, stores: [{ store: a }, { store: b, sample-mode: off }] }',
    { stores: [{ trace: 'always' }, { trace: 'off' }] },
  ],
])('loads the trace settings "%s" with the expected values', (file, settings) => {
  expect(load(file)).toMatchObject({ ok: true, config: { settings } });
});

it.each([
  ['{ trace: always, sample-mode: held }', 'needs --sample-mode watch'],
  ['trace-budget: much', 'such as 500kB'],
])('rejects the invalid trace settings "%s"', (file, text) => {
  expect(load(file)).toMatchObject({ ok: false, problems: [expect.stringContaining(text)] });
});
