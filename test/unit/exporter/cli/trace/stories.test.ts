import { expect, it } from 'vitest';
import { A, B } from '../../inference/trace/rules/stream.js';
import { auditFiles, auditJson, monitorLines } from './audit-files.js';

const KEY = 'lock:order:1';
const take = (token: string, key = KEY) => `set ${key} ${token} NX PX 10000`;
const release = (token: string, key = KEY) => `evalsha r 1 ${key} ${token} | get ${key} | del ${key}`;
const textOf = async (lines: readonly string[], ...argv: string[]) => (await auditFiles([lines], argv)).out;
const MANY = monitorLines(
  ...Array.from({ length: 40 }, (_, at) => {
    const key = at % 2 ? KEY : 'lock:order:2';
    return [`${at * 10} 1 ${take(A + at, key)}`, `${at * 10 + 5} 1 ${release(A + at, key)}`];
  }).flat(),
);

it('the audit of a small MONITOR file lists each hold in order, including one that was never released', async () => {
  const lines = monitorLines(
    `0 1 ${take(A)}`,
    `9000 2 ${take(B)}`,
    `10500 2 ${take(B)}`,
    `11000 2 ${release(B)}`,
    `12000 3 ${take(`${B}0`)}`,
    '13000 3 ping',
  );
  const { stories } = await auditJson(lines);
  expect(stories).toMatchObject([
    { key: KEY, holds: [{ end: 'unreleased' }, { end: 'released', waitMs: 1500 }, { end: 'held' }] },
  ]);
  const text = await textOf(lines);
  expect(text).toMatch(
    /00\.000 {2}granted, lease 10s\n.*10\.000 {2}the lease expired\n.*13\.000 {2}the holder has not come back in 3s/,
  );
  expect(text).toMatch(
    /not come back.*after a wait of 1\.5s.*released in time, after 500ms.*still held.*lengthen it to at least 20s/s,
  );
  for (const token of [A, B]) expect(text).not.toContain(token);
});

it.each([
  ['a short hold', [`1000 1 ${release(A)}`], null],
  ['a hold that used over half of its lease', [`7000 1 ${release(A)}`], 15_000],
  ['a lost hold', [`25000 1 evalsha r 1 ${KEY} ${A} | get ${KEY}`], 60_000],
  ['a renewed hold', [`5000 1 set ${KEY} ${A} IFEQ ${A} PX 10000`, `12000 1 ${release(A)}`], null],
])(
  'the MONITOR audit suggests a longer lease only where one is needed: %s',
  async (_, rest, suggestedLeaseMs) => {
    expect((await auditJson(monitorLines(`0 1 ${take(A)}`, ...rest))).stories).toMatchObject([
      { suggestedLeaseMs },
    ]);
  },
);

it('the audit of a large MONITOR file lists single holds only for the key of --key, up to --limit', async () => {
  expect((await auditJson(MANY)).stories).toEqual([]);
  const report = await auditJson(MANY, '--key', KEY);
  expect(report).toMatchObject({
    resources: [{ resource: 'order', grants: 20 }],
    stories: [{ key: KEY }],
    moreHolds: false,
  });
  expect(report.stories[0]?.holds).toHaveLength(20);
  expect((await textOf(MANY, '--key', KEY, '--limit', '3')).match(/held by|later holds/g)).toHaveLength(4);
});

it('the MONITOR audit prints library-specific advice for a lost lock', async () => {
  const thread = '0f8fad5b-d9cb-469f-a165-70867728950e:7';
  const lines = monitorLines(
    `0 1 evalsha a 1 k 1000 ${thread} | exists k | hincrby k ${thread} 1 | pexpire k 1000`,
    `1500 1 evalsha u 1 k ${thread} | hexists k ${thread}`,
  );
  expect(await textOf(lines)).toMatch(/Lost locks: 1.*leaseTime.*logs/s);
});

it.each([
  [
    'an unrecognised write command',
    [`0 1 ${take(A)}`, `9 1 delex ${KEY} IFDEQ 1a2b`, '20000 1 ping'],
    'does not understand a DELEX',
  ],
  [
    'a DEL through a unix socket',
    [`0 unix:/r ${take(A)}`, `11000 unix:/r ${take(B)}`, `12000 unix:/r del ${KEY}`],
    'unix socket cannot be told apart',
  ],
])('after %s, the MONITOR audit reports hold outcomes and losses as unknown', async (_, commands, note) => {
  const lines = monitorLines(...commands);
  const { resources, stories } = await auditJson(lines, '--key', KEY);
  expect(resources).toMatchObject([{ lossesKnown: false, expiredUnseen: 0, releases: 0, holdP99Ms: null }]);
  expect(new Set(stories[0]?.holds.map(({ end }) => end))).toEqual(new Set(['unknown']));
  expect(await textOf(lines, '--key', KEY)).toContain(note);
});
