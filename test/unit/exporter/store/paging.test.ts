import { expect, it } from 'vitest';
import { DEFAULT_POLICY } from '../../../../exporter/config/policy.js';
import type { ShownFinding } from '../../../../exporter/findings/shown-finding.js';
import { inferredEvidence, type StoreFacts } from '../../../../exporter/inference/holds/evidence.js';
import { judgeFindingPaging, judgePaging } from '../../../../exporter/store/resources/paging.js';
import { ResourceRecord } from '../../../../exporter/store/resources/record.js';
import { lateHolderEvidence } from '../../../../exporter/store/watch/late-holders.js';

type Facts = Omit<Parameters<typeof judgePaging>[1], 'lateHolders'> & StoreFacts;
type Connections = NonNullable<Facts['connections']>;
type Case = Partial<Facts> & { record?: Partial<ResourceRecord> };

const POLICY = DEFAULT_POLICY;
const CALM: Connections = {
  state: 'ok',
  pages: true,
  idleTimeoutMs: undefined,
  hasOneAddress: false,
  stableShare: () => 1,
  hasSilentHost: () => false,
};
const AS_DISCOVERED: Facts = {
  policy: POLICY,
  isListed: true,
  isFound: false,
  hasUnfollowed: false,
  connections: CALM,
  isTraceAsked: false,
  isWatchAsked: true,
  isReplica: false,
  periodMs: 900_000,
  isNormallyReleased: true,
};
const judge = (record: ResourceRecord, facts: Facts) =>
  judgePaging(record, {
    ...facts,
    lateHolders: lateHolderEvidence(record, { ...facts, ...inferredEvidence(record, facts) }),
  });
const recordOf = (own: Partial<ResourceRecord> = {}) =>
  Object.assign(new ResourceRecord(), { sources: ['watch'], library: 'redis-py', leaseMs: 6000 }, own);
const connected = (own: Partial<Connections>): Case => ({ connections: { ...CALM, ...own } });
const traced = (library = 'redis-py'): Case => ({
  record: { sources: ['trace', 'watch'], library },
  connections: undefined,
});
const unselected = (mayPage: boolean): Case => ({
  record: { sources: [], unselected: { why: '', mayPage, untilMs: 0 } },
});

it.each<[string, Case, string, RegExp]>([
  ['stable connections', {}, 'yes ok', /stay open, as they did 100% of the time$/],
  ['all connections from one address', connected({ hasOneAddress: true }), 'yes ok', /may be a proxy/],
  ['connection churn', connected({ stableShare: () => 0.4 }), 'at_times churn', /40% .*--trace auto/],
  [
    '--watch-connections=ticket',
    connected({ pages: false }),
    'no settings',
    /^it opens a ticket.*add --watch-connections/,
  ],
  [
    '--watch-connections=ticket and churn',
    connected({ pages: false, stableShare: () => 0.4 }),
    'no churn',
    /40%/,
  ],
  [
    '--watch-connections=ticket and Redisson',
    { ...connected({ pages: false }), record: { library: 'redisson' } },
    'yes ok',
    /again$/,
  ],
  ['constant connection churn', connected({ stableShare: () => 0 }), 'no churn', /0% .*--trace auto/],
  ['no ACL permission for CLIENT LIST', connected({ state: 'refused' }), 'no refused', /\+client\|list/],
  ['a replica', connected({ state: 'replica' }), 'no replica', /master/],
  ['an incomplete CLIENT LIST', connected({ state: 'incomplete_list' }), 'no incomplete_list', /only some/],
  ['a short idle timeout', connected({ idleTimeoutMs: 5000 }), 'no idle_timeout', /idle for 5 ?s/],
  ['a long idle timeout', connected({ idleTimeoutMs: 300_000 }), 'yes ok', /stay open/],
  [
    'a host whose connections cannot prove that it is alive',
    connected({ hasSilentHost: () => true }),
    'no silent_host',
    /a host/,
  ],
  [
    'connection churn, and a requested trace that is off',
    { ...connected({ stableShare: () => 0.4 }), isTraceAsked: true },
    'at_times churn',
    /40% of the time$/,
  ],
  [
    'neither --watch-connections nor --trace',
    { connections: undefined },
    'no needs_trace',
    /^add --watch-connections, or add --trace/,
  ],
  ['a key that marks a queued job', { connections: undefined, isMarker: true }, 'no settings', /queued job/],
  ['too few releases', { isNormallyReleased: false }, 'no few_releases', /three releases/],
  ['a resource that is not listed', { isListed: false }, 'no settings', /name it/],
  ['keys that are only swept', { record: { sources: ['sweep'] } }, 'no not_watched', /are not followed/],
  [
    '--sample-mode sweep',
    { record: { sources: ['sweep'] }, isWatchAsked: false },
    'no settings',
    /are not followed/,
  ],
  ['locks that no pattern selects', unselected(true), 'no not_selected', /--key-pattern/],
  ['unselected locks of no known library', unselected(false), 'no settings', /--key-pattern/],
  ['page: false', { ...traced(), policy: { ...POLICY, page: false } }, 'no settings', /page: false/],
  ['a cron job', { policy: { ...POLICY, kind: 'cron' } }, 'no settings', /kind: mutex/],
  [
    'a traced cron job',
    { ...traced(), policy: { ...POLICY, kind: 'cron' } },
    'at_times settings',
    /late token.*kind: mutex/,
  ],
  [
    'page-on: expiries',
    { policy: { ...POLICY, pageOn: 'expiries' }, connections: undefined },
    'no needs_trace',
    /^only three/,
  ],
  ['a lock client', { record: { sources: ['client'] }, isListed: false }, 'yes ok', /reports/],
  [
    'Redisson',
    { record: { library: 'redisson' }, connections: undefined },
    'yes ok',
    /its process .* again$/,
  ],
  ['Redisson and stable connections', { record: { library: 'redisson' } }, 'yes ok', /again, or if all/],
  ['PHP', { record: { library: 'laravel' } }, 'no needs_trace', /^add --trace auto$/],
  [
    'a lock taken through a Dapr sidecar',
    { record: { library: 'dapr' } },
    'no needs_trace',
    /^add --trace auto$/,
  ],
  ['the trace', traced(), 'yes ok', /token/],
  ['the trace of a replica', { ...traced(), isReplica: true }, 'no replica', /master/],
  [
    'an exhausted CPU budget for tracing',
    { ...traced(), windowReach: 'no_cpu' },
    'no budget_spent',
    /CPU time/,
  ],
  [
    'an exhausted --trace-share, and connection churn',
    { ...traced(), ...connected({ stableShare: () => 0.4 }), windowReach: 'no_time' },
    'no budget_spent',
    /--trace-share/,
  ],
  [
    'a trace budget that covers only the first 30 s after an expiry',
    { ...traced(), windowReach: 'first' },
    'yes ok',
    /within 30 s/,
  ],
  [
    'a throttle key that is rarely traced',
    { ...traced(), hasUnfollowed: true, isGuessedToExpire: true },
    'no settings',
    /kind: mutex/,
  ],
  [
    'a trace that did not wait for a holder',
    { ...traced(), hasUnfollowed: true },
    'at_times unfollowed',
    /did not wait/,
  ],
  ['a traced plain DEL', traced('shedlock'), 'no needs_trace', /^add --watch-connections$/],
])(
  'explains whether a lost lock of a resource would page, given %s',
  (_, { record, ...facts }, answer, words) => {
    const { pages, reason, text } = judge(recordOf(record), { ...AS_DISCOVERED, ...facts });
    expect([`${pages} ${reason}`, text]).toEqual([answer, expect.stringMatching(words)]);
  },
);

it.each([
  ['mutex', false, /not seen alive/],
  ['unknown', true, /not seen alive/],
  ['unknown', false, /not been seen released.*kind: mutex/],
] as const)(
  'an expiry does not page, and the finding says why, for a discovered resource of kind %s (previously classified as a mutex: %s)',
  (kind, wasMutex, text) => {
    const facts = { ...AS_DISCOVERED, policy: { ...POLICY, kind }, isFound: true, wasMutex };
    expect(judgeFindingPaging({ kind: 'expired' } as ShownFinding, recordOf(), facts)).toEqual({
      pages: false,
      text: expect.stringMatching(text),
    });
  },
);

it.each([
  [{ kind: 'lost', loss: null }, false],
  [{ kind: 'overlap' }, false],
  [{ kind: 'expired', holderSeenAlive: true }, false],
  [{ kind: 'split_brain', certain: true }, true],
])(
  'with the setting page: false, a finding of kind $kind pages only if it is a split brain',
  (finding, pages) => {
    const pagesWith = (page: boolean) =>
      judgeFindingPaging(finding as ShownFinding, recordOf(), {
        ...AS_DISCOVERED,
        policy: { ...POLICY, page },
      }).pages;
    expect([pagesWith(true), pagesWith(false)]).toEqual([true, pages]);
  },
);

it('a resource whose keys seem to expire by design may start a MONITOR session at most once every ten minutes', () => {
  const record = new ResourceRecord();
  expect([0, 9, 10, 11].map((minute) => record.claimRareWindow(minute * 60_000))).toEqual([
    true,
    false,
    true,
    false,
  ]);
});
