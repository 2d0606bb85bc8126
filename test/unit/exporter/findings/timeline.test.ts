import { describe, expect, it } from 'vitest';
import type { LockEvent } from '../../../../contract/wire/event.js';
import type { Finding, Party } from '../../../../exporter/findings/finding.js';
import {
  amendEntries,
  entryOfEvent,
  entryOfFinding,
  Timelines,
} from '../../../../exporter/findings/timeline.js';
import { acquired, BATCH, HOLD, lost, release } from '../sources/client/events.js';

function note(timelines: Timelines, event: LockEvent): void {
  timelines.add(event.lock, entryOfEvent(event, BATCH));
}

function noteFinding(timelines: Timelines, finding: Finding, wallMs: number): void {
  const isAmended = amendEntries(timelines.read(finding.lock).entries, finding, wallMs);
  if (finding.kind === 'overlap_other' || (isAmended && finding.kind === 'split_brain')) return;
  timelines.add(finding.lock, entryOfFinding(finding, wallMs));
}

function partyOf(n: number): Party {
  const owner = n.toString(16).padStart(16, 'b');
  return { owner, fence: n, grantUs: n, serverId: `s${n}`, producer: 'p', app: 'shop', instance: 'i' };
}

function splitBrain(certain: boolean, holder: Party, other: Party): Finding {
  const span = { serverId: 's1', fromUs: 1, untilUs: 2, lengthMs: 1, uncertaintyMs: 1, certain };
  const { lock, resource } = HOLD;
  return { kind: 'split_brain', resource, lock, holder, other, ...span };
}

describe('the timeline of a lock', () => {
  it('records each event with its fencing token, Redis time and client, but without the key', () => {
    const timelines = new Timelines();
    note(timelines, acquired({ serverUs: 5, keyBase64: 'c2VjcmV0' }));
    note(timelines, lost({ by: 'deadline' }));
    note(timelines, release({ latestFence: 101, settledUs: 9 }));
    expect(timelines.read(HOLD.lock).entries).toMatchObject([
      {
        kind: 'acquire',
        outcome: 'acquired',
        serverUs: 5,
        serverId: 's1',
        fence: 100,
        app: 'shop',
        instance: 'shop-1',
      },
      { kind: 'lost', outcome: 'deadline', spanMs: 3000 },
      { kind: 'release', outcome: 'expired', latestFence: 101, settledUs: 9, spanMs: 4000 },
    ]);
    expect(JSON.stringify(timelines.read(HOLD.lock))).not.toContain('c2VjcmV0');
  });

  it('drops its oldest entries beyond the per-lock limit', () => {
    const timelines = new Timelines({ perLock: 3, total: 100 });
    for (let fence = 1; fence <= 7; fence += 1) note(timelines, acquired({ fence }));
    expect(timelines.read(HOLD.lock).entries.map(({ fence }) => fence)).toEqual([5, 6, 7]);
    expect(timelines.read(HOLD.lock)).toMatchObject({ forgotten: 4 });
    expect(timelines.evicted).toBe(0);
  });

  it.each([
    ['in the same order', false],
    ['in swapped order', true],
  ])(
    'upgrades a likely split brain to proven instead of adding an entry, with the holders %s',
    (_, isSwapped) => {
      const timelines = new Timelines();
      const [one, two, three] = [1, 2, 3].map((n) => partyOf(n));
      const told = (certain: boolean, holder = one, other = two): void =>
        noteFinding(timelines, splitBrain(certain, holder as Party, other as Party), 7);
      told(false, one, three);
      told(false);
      told(true, ...(isSwapped ? [two, one] : [one, two]));
      const { entries } = timelines.read(HOLD.lock);
      expect(entries.map(({ kind, reason }) => [kind, reason])).toEqual([
        ['split_brain', 'likely'],
        ['split_brain', 'proven'],
      ]);
    },
  );

  it('is evicted, and counted, when the total limit is reached and its lock has been idle longest', () => {
    const timelines = new Timelines({ perLock: 10, total: 8 });
    const grant = (n: number) => note(timelines, acquired({ lock: n.toString(16).padStart(16, '0') }));
    for (const n of [1, 2, 3, 4, 1, 1, 5, 6, 7]) grant(n);
    const known = [1, 2, 3, 7].map((n) => timelines.read(n.toString(16).padStart(16, '0')).entries.length);
    expect(known).toEqual([3, 0, 1, 1]);
    expect([timelines.size, timelines.evicted]).toEqual([8, 1]);
  });

  it('is evicted one lock at a time when the total limit is reached', () => {
    const timelines = new Timelines({ perLock: 8, total: 100 });
    for (let n = 0; n < 150; n += 1) note(timelines, lost({ lock: n.toString(16).padStart(16, '0') }));
    expect([timelines.size, timelines.evicted]).toEqual([100, 50]);
  });

  it('moves an overlap entry to the earliest other grant when that is reported later, and records the overlap’s end', () => {
    const timelines = new Timelines();
    const party = { producer: 'producer-a', app: 'shop', instance: 'shop-1', serverId: 's1' };
    const { lock, owner } = HOLD;
    const about = { resource: 'stock', lock, cause: 'slow_work', serverId: 's1' } as const;
    const window = (fence: number, grantUs: number) => {
      const other = { ...party, owner: 'bbbbbbbbbbbbbbbb', fence, grantUs };
      return { ...about, fromUs: grantUs, untilUs: 90, other, others: [other], moreOthers: 0 };
    };
    const holder = { ...party, owner, fence: 100, grantUs: 5 };
    noteFinding(timelines, { kind: 'overlap', ...window(103, 80), holder, provenBy: 'release' }, 1);
    noteFinding(timelines, { kind: 'overlap_other', ...window(101, 40), owner }, 2);
    expect(timelines.read(lock).entries).toMatchObject([
      { kind: 'overlap', serverUs: 40, latestFence: 101, serverId: 's1' },
    ]);
    noteFinding(
      timelines,
      { kind: 'overlap_end', ...window(102, 30), owner, lengthMs: 0.06, approximate: false },
      3,
    );
    expect(timelines.read(lock).entries).toMatchObject([
      { kind: 'overlap', serverUs: 30, latestFence: 102 },
      { kind: 'overlap_end', serverId: 's1', settledUs: 90, spanMs: 0.06 },
    ]);
  });
});
