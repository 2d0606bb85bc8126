import { expect, it } from 'vitest';
import { DEFAULT_POLICY } from '../../../../exporter/config/policy.js';
import type { ShownFinding } from '../../../../exporter/findings/shown-finding.js';
import { libraryById } from '../../../../exporter/libraries/all.js';
import { judgeFindingPaging, judgePaging, type PagingFacts } from '../../../../exporter/store/paging.js';
import { ReleaseHabits } from '../../../../exporter/store/release-habits.js';

const POLICY = { ...DEFAULT_POLICY, pageOn: 'overruns' } as const;
const AS_DISCOVERED: PagingFacts = {
  ...{ policy: POLICY, isListed: true, sources: ['watch', 'sweep'], library: libraryById('redis-py') },
  ...{ isNormallyReleased: true, hasUnfollowed: false, connections: { state: 'ok', calmShare: 1 } },
};
const TRACED = { sources: ['trace', 'watch'], connections: undefined } as const;

it.each<[string, Partial<PagingFacts>, string, RegExp]>([
  ['calm connections', {}, 'yes', /stay open, as they did 100% of the time/],
  ['churn', { connections: { state: 'ok', calmShare: 0.4 } }, 'at_times', /40% .*--trace auto/],
  ['constant churn', { connections: { state: 'ok', calmShare: 0 } }, 'no', /0% .*--trace auto/],
  ['no permission', { connections: { state: 'refused', calmShare: 0 } }, 'no', /\+client\|list/],
  [
    'churn, with a trace that is off',
    { connections: { state: 'ok', calmShare: 0.4 }, isTraceAsked: true },
    'at_times',
    /40% of the time$/,
  ],
  ['no setting', { connections: undefined }, 'no', /^add --watch-connections, or add --trace/],
  ['too few releases', { isNormallyReleased: false }, 'no', /three releases/],
  ['a resource that is not listed', { isListed: false }, 'no', /list it/],
  ['keys that are only swept', { sources: ['sweep'] }, 'no', /not watched/],
  ['page: false', { ...TRACED, policy: { ...POLICY, page: false } }, 'no', /page: false/],
  ['a cron job', { ...TRACED, policy: { ...POLICY, kind: 'cron' } }, 'no', /kind: mutex/],
  ['page-on: expiries', { policy: DEFAULT_POLICY, connections: undefined }, 'no', /^only three expiries/],
  ['a lock client', { sources: ['client'], isListed: false }, 'yes', /reports/],
  ['Redisson', { library: libraryById('redisson'), connections: undefined }, 'yes', /its process/],
  ['PHP', { library: libraryById('laravel') }, 'no', /^add --trace auto$/],
  ['the trace', TRACED, 'yes', /token/],
  ['a trace that gave up', { ...TRACED, hasUnfollowed: true }, 'at_times', /did not wait/],
  ['a traced plain DEL', { ...TRACED, library: libraryById('shedlock') }, 'no', /^add --watch-connections$/],
])('says whether a lost lock would page, with %s', (_, facts, pages, text) => {
  expect(judgePaging({ ...AS_DISCOVERED, ...facts })).toMatchObject({
    pages,
    text: expect.stringMatching(text),
  });
});

it.each([
  ['mutex', false, /not seen alive/],
  ['unknown', true, /not seen alive/],
  ['unknown', false, /not been seen released.*kind: mutex/],
] as const)('says why an expiry of the kind %s does not page (was a mutex: %s)', (kind, wasMutex, text) => {
  const facts = { ...AS_DISCOVERED, policy: { ...POLICY, kind }, isFound: true, wasMutex };
  expect(judgeFindingPaging({ kind: 'expired' } as ShownFinding, facts)).toEqual({
    pages: false,
    text: expect.stringMatching(text),
  });
});

it('gives keys that only ever expire a window every ten minutes, until a holder shows up', () => {
  const habits = new ReleaseHabits();
  const claims = (...minutes: number[]) =>
    minutes.map((minute) => {
      const hasWindow = habits.claimWindow('throttle', minute * 60_000);
      habits.ended('throttle', 'expired');
      return hasWindow;
    });
  expect(claims(0, 1, 2, 3, 11, 12, 13)).toEqual([true, true, true, false, false, true, false]);
  habits.cameBack('throttle');
  expect(claims(14, 15)).toEqual([true, true]);
});
