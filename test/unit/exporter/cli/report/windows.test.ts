import { expect, it } from 'vitest';
import { windowsOf } from '../../../../../exporter/cli/report/windows.js';

const PERIOD = { endS: 12_000, seconds: 12_000 };
const every = (step: number, from: number, to: number) =>
  Array.from({ length: Math.floor((to - from) / step) + 1 }, (_, at) => from + at * step);
const plan = (evaluations: number[], maxRawS = PERIOD.seconds) =>
  windowsOf(PERIOD, evaluations, maxRawS).map(
    ({ endS, seconds, isRecorded }) => `${isRecorded ? 'recorded' : 'raw'} ${endS - seconds}-${endS}`,
  );

it('the report queries raw series instead of the recording rule around a missed evaluation and at both ends of the period', () => {
  expect(plan(every(600, 120.2, 12_000).toSpliced(10, 1))).toEqual([
    'raw 0-720',
    'recorded 720-4920',
    'raw 4920-7320',
    'recorded 7320-10920',
    'raw 10920-12000',
  ]);
});

it.each([
  ['runs every minute', every(60, 0, 12_000)],
  ['runs every hour', every(3600, 0, 12_000)],
  ['is loaded twice', every(600, 0, 11_400).flatMap((time) => [time, time + 2])],
])('the report queries only raw series when the recording rule %s', (_, evaluations) => {
  expect(plan(evaluations)).toEqual(['raw 0-12000']);
});

it('without a recording rule, the report splits a long period into equal query windows', () => {
  expect(plan([], 5000)).toEqual(['raw 0-4000', 'raw 4000-8000', 'raw 8000-12000']);
});

it('a weekly report starts with the recording rule’s first sample, or with raw series if the rule started later', () => {
  const week = { endS: 604_800, seconds: 604_800 };
  const first = (fromS: number) => windowsOf(week, every(600, fromS, week.endS), week.seconds)[0];
  expect(first(120)).toEqual({ endS: 603_720, seconds: 604_200, isRecorded: true });
  expect(first(720)).toEqual({ endS: 1320, seconds: 1320, isRecorded: false });
});
