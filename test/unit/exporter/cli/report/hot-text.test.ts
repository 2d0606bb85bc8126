import { expect, it } from 'vitest';
import { hotOverview } from '../../../../../exporter/cli/report/hot-text.js';

const FORM = { places: [], width: undefined, isOfPeriod: true };

it.each([
  ['room', 0.3, 2],
  ['saturated', 0.95, 0],
] as const)(
  'explains CAN GROW only if the table has that column (advice: %s)',
  (advice, busyRatio, times) => {
    const lines = hotOverview([{ lock: 'a1', resource: 'sale', attempts: 500, busyRatio, advice }], FORM);
    expect(lines.join('\n').split('CAN GROW').length - 1).toBe(times);
  },
);
