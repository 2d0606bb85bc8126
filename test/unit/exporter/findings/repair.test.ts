import { expect, it } from 'vitest';
import type { LossFacts } from '../../../../contract/loss-cause.js';
import type { WorkEnd } from '../../../../contract/wire/event.js';
import { explainLoss } from '../../../../exporter/findings/explain-loss.js';
import { NOBODY } from '../../../../exporter/findings/finding.js';
import { repairList, repairOf } from '../../../../exporter/findings/repair.js';
import { type ShownFinding, showFinding } from '../../../../exporter/findings/shown-finding.js';
import type { TimelineEntry } from '../../../../exporter/findings/timeline.js';
import type { FindingsAnswer } from '../../../../exporter/store/queries/answers.js';
import { mergeFindings } from '../../../../exporter/store/queries/merge-answers.js';
import { findingFacts } from '../../../../exporter/text/finding.js';
import { keysPrintedAs } from '../../../../exporter/text/plain.js';
import { repairSummary } from '../../../../exporter/text/repair.js';
import { repairCsv } from '../../../../exporter/text/repair-csv.js';
import { entriesText } from '../../../../exporter/text/timeline.js';

const GRANT_MS = 1_000_000;
const OWN = { owner: 'a', producer: 'pod-a', source: 'client', serverId: 's1' } as const;
const grant = (ms: number, more: Partial<TimelineEntry> = {}): TimelineEntry => {
  const time = { atMs: GRANT_MS + ms, serverUs: (GRANT_MS + ms) * 1000, spanMs: 2, leaseMs: 1000 };
  return { ...OWN, ...time, kind: 'acquire', outcome: 'acquired', ...more };
};
const rival = (ms: number) => grant(ms, { owner: 'b', producer: 'pod-b', app: 'shop', instance: 'pod-b' });
const commit = (ms: number): TimelineEntry => ({ ...OWN, kind: 'commit', atMs: GRANT_MS + ms, spanMs: ms });
const accepted = (ms: number): TimelineEntry => ({
  ...OWN,
  kind: 'fence',
  outcome: 'accepted',
  atMs: GRANT_MS + ms,
});

/** A hold that outlasts its lease of 1 s. With `writes`, its work ends after 5 s. */
function lost(writes?: Partial<WorkEnd>, entries: TimelineEntry[] = [], facts: Partial<LossFacts> = {}) {
  const lease = { sinceGrantMs: 1000, leaseAgeMs: 1000, leaseMs: 1000, loopDelayMs: 0 };
  const loss = { by: 'deadline', ...lease, isScoped: true, ...facts } as const;
  const holder = { ...NOBODY, owner: 'a', producer: 'pod-a', grantUs: GRANT_MS * 1000, serverId: 's1' };
  const finding = showFinding(
    { kind: 'lost', resource: 'stock', lock: 'abc', holder, loss, goneUs: undefined, measured: loss },
    { id: 'f1', store: 'default', foundAtMs: GRANT_MS + 1000 },
  );
  const work = writes && { endMs: 5000, hadOtherHolder: true, ...writes };
  const shown = explainLoss({ ...finding, ...(work && { work }) }, [grant(0), ...entries]);
  expect(repairOf(explainLoss(shown, [])), 'saved without its timeline').toEqual(repairOf(shown));
  return shown;
}

const FENCED = { acceptedMs: 4000, committedMs: 4001 };
const REPORTED = [accepted(4000), commit(4001)];

it.each<[string, string, Parameters<typeof lost>]>([
  ['an accepted write', 'nothing', [FENCED, REPORTED]],
  ['a commit that Redis confirmed afterwards', 'nothing', [{ committedMs: 500 }, [], { checkedMs: 600 }]],
  ['a noted accepted write that was the only commit', 'nothing', [{ ...FENCED, commits: 1 }]],
  [
    'a noted accepted write after another commit',
    'check',
    [{ ...FENCED, commits: 2, hadOtherHolder: false }],
  ],
  ['a noted commit after the release', 'check', [{ acceptedMs: 6000, committedMs: 6001, commits: 1 }]],
  ['a noted refusal after the release', 'check', [{ rejectedMs: 6000 }]],
  [
    'a reentrant lock, whose other entries may have written',
    'check',
    [{ rejectedMs: 4000 }, [], { form: 'reentrant' }],
  ],
  ['a refused write', 'repeat', [{ rejectedMs: 4000 }]],
  ['a noted accepted write of an older client', 'check', [FENCED]],
  ['a late commit, even without another holder', 'check', [{ committedMs: 4000, hadOtherHolder: false }]],
  ['no reported write', 'check', [{ hadOtherHolder: false }]],
  ['an accepted write of running work', 'check', [undefined, REPORTED]],
  ['an accepted write after a late commit', 'check', [FENCED, [commit(2000), ...REPORTED]]],
  ['two commits with one accepted write', 'check', [FENCED, [commit(3990), ...REPORTED]]],
  ['an accepted and a refused write', 'check', [{ ...FENCED, rejectedMs: 4500 }, REPORTED]],
  ['a commit after the release', 'check', [{ committedMs: 500 }, [commit(6000)], { checkedMs: 600 }]],
  ['a master in doubt', 'check', [FENCED, REPORTED, { isServerChanged: true }]],
  ['a reader', 'check', [FENCED, REPORTED, { form: 'read' }]],
  ['a multi-lock', 'check', [{ rejectedMs: 4000 }, [], { form: 'multi' }]],
])('%s gets the action %s', (_, action, story) => {
  expect(repairOf(lost(...story))?.action).toBe(action);
});

it.each<[LossFacts['form'], string, string | undefined]>([
  [undefined, 'seen', 'pod-b'],
  ['fair', 'seen', 'pod-b'],
  ['write', 'seen', 'pod-b'],
  ['reentrant', 'seen', 'pod-b'],
  ['multi', 'seen', 'pod-b'],
  ['read', 'unknown', undefined],
])('with the lock type %s, a commit of running work after another grant gives %s', (form, answer, name) => {
  const repair = repairOf(lost(undefined, [rival(2000), commit(2100)], { form }));
  expect([repair?.otherHolder, repair?.other?.instance]).toEqual([answer, name]);
});

it('a holder that came after the last commit of running work is named, but not proven', () => {
  const entries = [commit(1900), rival(2000)];
  const finding = lost(undefined, entries);
  expect(repairOf(finding)).toMatchObject({ otherHolder: 'unknown', other: { instance: 'pod-b' } });
  const facts = findingFacts({ ...finding, entries: [grant(0), ...entries] }, 0);
  expect(Object.fromEntries(facts)['Had it since']).toContain('shop pod-b');
});

it('a commit after the release proves a second holder that the release did not see', () => {
  const ended = { hadOtherHolder: false };
  expect(repairOf(lost(ended, [rival(5500), commit(6000)]))?.otherHolder).toBe('seen');
  expect(repairOf(lost(ended, [commit(6000)]))?.otherHolder).toBe('unknown');
});

it('a merged list keeps the second holder that only the central exporter saw', () => {
  const posted = lost(undefined, [commit(2100)]);
  const noted = { ...lost(undefined, [rival(2000), commit(2100)]), id: 'f2', provenBy: 'note' };
  const answers = [posted, noted].map((one) => ({ findings: [one], total: 1 }) as unknown as FindingsAnswer);
  expect(repairList(mergeFindings(answers).findings).rows).toMatchObject([
    { finding: { id: 'f1' }, otherHolder: 'seen', other: { instance: 'pod-b' } },
  ]);
});

it('a commit has the same time in the summary and in the timeline', () => {
  const settledUs = (GRANT_MS + 4975) * 1000;
  const release = { ...OWN, kind: 'release', atMs: GRANT_MS + 5000, spanMs: 5000, settledUs } as const;
  const entries = [grant(0), commit(4000), release];
  const { Damage = '' } = Object.fromEntries(findingFacts({ ...lost({ committedMs: 4000 }), entries }, 0));
  const time = /last commit at (\S+)/.exec(Damage)?.[1];
  expect(
    entriesText(entries)
      .split('\n')
      .find((line) => line.includes('commit')),
  ).toContain(time);
});

it('the list has one row for each lost hold, those to check first, and leaves plain expiries out', () => {
  const on = (lock: string, finding: ShownFinding) => ({ ...finding, lock, id: `${lock} ${finding.kind}` });
  const foreign = { ...lost(), source: 'trace', loss: null, damage: undefined } as unknown as ShownFinding;
  const { rows, rest } = repairList([
    on('safe', lost(FENCED, REPORTED)),
    on('refused', lost({ rejectedMs: 4000 })),
    on('foreign', foreign),
    on('twice', { ...lost(), kind: 'ghost_holder' }),
    on('twice', { ...lost(), kind: 'overlap' }),
    on('expired', { ...foreign, kind: 'expired' }),
  ]);
  expect(rows.map(({ finding }) => finding.id)).toEqual([
    'twice overlap',
    'foreign lost',
    'refused lost',
    'safe lost',
  ]);
  expect(rest.map(({ lock }) => lock)).toEqual(['expired']);
  expect(repairSummary(rows)).toBe('1 to repeat, 2 to check, 1 needs nothing');
});

it.each([
  ['lock:stock:007', 'lock:stock:007'],
  ['库存:1', '库存:1'],
  ['=1+1', "'=1+1"],
  ['@SUM(A1)', "'@SUM(A1)"],
  ['007', "'007"],
  ['12345678901234567890', "'12345678901234567890"],
  ['1e5', "'1e5"],
  ['12:30', "'12:30"],
  ['MAR-1', "'MAR-1"],
  ['true', "'true"],
  ["'quoted", "''quoted"],
  ['say "x",y', '"say ""x"",y"'],
  ['key;=1', '"key;=1"'],
  ['two\nlines', 'two\\u{a}lines'],
])('the key %j stays text in the CSV file', (key, cell) => {
  const [head, row] = repairCsv(repairList([{ ...lost(), key }]).rows).split('\r\n');
  expect(head).toBe('\ufeffaction,key,found_at,holder,other_holder,write,store,resource,finding');
  expect(row).toContain(`check,${cell},1970`);
  if (!cell.startsWith('"')) expect(keysPrintedAs(cell)).toContain(Buffer.from(key).toString('latin1'));
});
