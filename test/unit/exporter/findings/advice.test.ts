import { describe, expect, it } from 'vitest';
import { CAUSES } from '../../../../exporter/findings/causes.js';
import { FINDING_KINDS, judgeFinding } from '../../../../exporter/findings/kinds.js';
import { LIBRARIES } from '../../../../exporter/libraries/all.js';

type Facts = Parameters<typeof judgeFinding>[0];

const HOLD = { renewals: 0, leaseMs: 6000 };
const BACK = { holder: 'came_back' } as const;
const OFFERS_RENEWAL = /during the work|leave it out|setRenewalTaskScheduler|auto_renewal/;
const DIMENSIONS: Partial<Facts>[][] = [
  [null, ...Object.keys(CAUSES)].map((cause) => ({ cause })),
  [{}, { holderSeenAlive: true }, { certain: false }, { failover: 'expired' }, { failover: 'missing' }],
  [
    {},
    { trace: { holder: 'not_seen' } },
    ...(['release', 'renew', 'check'] as const).map((by) => ({ trace: { ...BACK, by } })),
    { trace: { ...BACK, by: 'release', isPlainDelete: true } },
  ],
  [{}, { hold: { ...HOLD, renewals: 2 } }, { shortenedToMs: 3000 }],
  [{ usualHoldMs: 300 }, { usualHoldMs: 4000 }],
  [{}, { library: 'redis-py' }, { library: 'redis-py', isLibraryGuessed: true }],
];

const adviceOf = (facts: Partial<Facts>) => judgeFinding({ kind: 'lost', hold: HOLD, ...facts }).advice;
const cameBack = ({ trace }: Facts) => trace?.holder === 'came_back';
const renews = ({ hold, trace, shortenedToMs }: Facts) =>
  hold?.renewals || trace?.by === 'renew' || shortenedToMs;
const ranOut = ({ kind, cause }: Facts) =>
  ['lost', 'likely_lost', 'expired', 'overlap', 'ghost_holder'].includes(kind) &&
  [null, 'slow_work', 'unknown'].includes(cause ?? null);
const looksHung = ({ usualHoldMs, hold, shortenedToMs }: Facts) =>
  usualHoldMs === 300 && !hold?.renewals && !shortenedToMs;
const staysAway = (one: Facts) => !cameBack(one) && one.usualHoldMs === 300 && !one.shortenedToMs;
const lacksUnlock = (one: Facts) => ranOut(one) && staysAway(one);
const needsLease = (one: Facts) => ranOut(one) && !lacksUnlock(one);

describe('the advice on a finding, for every combination of kind, cause and facts', () => {
  const all = DIMENSIONS.reduce<Facts[]>(
    (some, choices) => some.flatMap((one) => choices.map((choice) => ({ ...one, ...choice }))),
    Object.keys(FINDING_KINDS).map((kind) => ({ kind, hold: HOLD })),
  ).map((facts) => ({ ...facts, advice: adviceOf(facts) }));
  type Rule = [name: string, applies: (facts: Facts) => unknown, text: RegExp];

  it.each<Rule>([
    [
      'names the library’s lease setting when a longer lease is needed',
      (one) => needsLease(one) && one.library,
      /`timeout`/,
    ],
    [
      'names PX when a hand-written lock needs a longer lease',
      (one) => needsLease(one) && !one.library,
      /`PX`/,
    ],
    [
      'begins with the missing unlock when holds are usually short and the holder never returned',
      lacksUnlock,
      /^No unlock (arrived|was seen)/,
    ],
    [
      'says so when the library is only a guess',
      (one) => needsLease(one) && one.isLibraryGuessed,
      /If this is redis-py/,
    ],
    [
      'suggests a hang when the hold was far longer than usual',
      (one) => needsLease(one) && looksHung(one),
      /may have hung/,
    ],
    [
      'warns of a plain DEL that may be hand-written',
      (one) => one.trace?.isPlainDelete && (!one.library || one.isLibraryGuessed),
      /by their token/,
    ],
  ])('%s', (_, applies, text) => {
    expect(all.some(applies)).toBe(true);
    expect(all.filter(applies).find(({ advice }) => !text.test(advice))).toBeUndefined();
  });

  it.each<Rule>([
    [
      'never suggests a missing unlock or a killed process when the holder returned',
      cameBack,
      /No unlock|every path|was killed/,
    ],
    [
      'never blames a plain DEL unless one was traced',
      ({ trace }) => !trace?.isPlainDelete,
      /DEL|(?<!fencing )token/,
    ],
    ['never blames renewals when none was sent', (one) => !renews(one), /renewals stopped|renewal shortened/],
    [
      'never says that renewals stopped when none had succeeded',
      ({ hold, shortenedToMs }) => !hold?.renewals && !shortenedToMs,
      /renewals stopped|between renewals/,
    ],
    ['never suggests adding renewal to a holder that already renews', renews, OFFERS_RENEWAL],
    ['never suggests a hang without evidence', (one) => !looksHung(one) && !staysAway(one), /hung/],
    ['never suggests a longer lease for a missing unlock', lacksUnlock, /lease longer|lengthen|raise/i],
    [
      'never claims that no unlock arrived when the finding is uncertain',
      (one) => one.certain === false,
      /arrived/,
    ],
    [
      'never blames the lease when the key was deleted, overwritten or flushed',
      ({ cause }) => cause === 'deleted' || cause === 'overwritten' || cause === 'flush',
      /\blease\b/,
    ],
  ])('%s', (_, applies, text) => {
    expect(all.filter(applies).find(({ advice }) => text.test(advice))).toBeUndefined();
  });
});

it.each(LIBRARIES.map(({ id }) => id))(
  'the advice for %s names a setting, and does not suggest renewal to a holder that already renews',
  (library) => {
    const renewed = adviceOf({ library, hold: { ...HOLD, renewals: 2 } });
    for (const advice of [adviceOf({ library }), renewed])
      expect(advice.split('Search the')[0]).toMatch(/`.+`/);
    expect(renewed).not.toMatch(OFFERS_RENEWAL);
    expect(adviceOf({ library, trace: { ...BACK, by: 'renew' } })).not.toContain('stopped');
  },
);

it.each<[string, Partial<Facts>]>([
  ['uniqueFor', { library: 'laravel' }],
  ['lock_ttl', { library: 'sidekiq-unique-jobs' }],
  ['redis.session.lock_expire', { resource: 'PHPREDIS_SESSION' }],
  ['maxHoldMs', { source: 'client', cause: 'slow_work' }],
  ['leaseMs', { source: 'client', cause: 'pause' }],
  ['leaseMs', { source: 'client', cause: 'renewal_failed' }],
])('the advice names the setting %s for a finding with %o', (setting, facts) => {
  expect(adviceOf(facts)).toContain(`\`${setting}\``);
  expect(adviceOf(facts)).not.toMatch(OFFERS_RENEWAL);
});

it('the advice does not blame the user for the plain DEL of a library', () => {
  expect(adviceOf({ library: 'shedlock', trace: { ...BACK, isPlainDelete: true } })).not.toContain('DEL');
});
