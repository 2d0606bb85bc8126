import { readdirSync, readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { AuditReport } from '../../../../../exporter/cli/trace/report.js';
import { runs } from '../../../../support/properties.js';
import { auditFiles, auditJson, monitorLines } from '../../../../unit/exporter/cli/trace/audit-files.js';
import { A, B } from '../../../../unit/exporter/inference/trace/rules/stream.js';

const take = (key: string, token: string) => `set ${key} ${token} NX PX 1000`;
const lateRelease = (key: string, token: string) => `evalsha r 1 ${key} ${token} | get ${key}`;
const release = (key: string, token: string) => `${lateRelease(key, token)} | del ${key}`;
const LOSS = monitorLines(`0 1 ${take('lock:a:1', A)}`, `1500 1 ${lateRelease('lock:a:1', A)}`);
const IN_TIME = monitorLines(
  `0 2 ${take('lock:a:2', B)}`,
  `500 2 evalsha x 1 lock:a:2 ${B} 1000 | get lock:a:2 | pexpire lock:a:2 1000`,
  `1400 2 ${release('lock:a:2', B)}`,
  '3000 2 ping',
);
const FOLDER = new URL('../../../../captures/', import.meta.url);
const CAPTURES = readdirSync(FOLDER).map((name) => ({
  name,
  lines: readFileSync(new URL(name, FOLDER), 'latin1').trimEnd().split('\n'),
}));
const isInner = (line: string) => line.includes(' lua] ');

it.each<readonly [string, (line: string, at: number) => string]>([
  ['an indent', (line) => `\t > ${line}`],
  ['grep’s file name and line number', (line, at) => `node1.txt:${at + 1}:${line}`],
  ['the colours of grep', (line) => line.replace('lock', '\x1b[01;31m\x1b[Klock\x1b[m\x1b[K')],
  ['a log collector’s prefix and timestamp', (line) => `redis-1  | 2027-01-15T08:00:00.000000001Z ${line}`],
  ['Markdown table syntax', (line) => `| \`${line}\``],
  ['a JSON log envelope', (line) => JSON.stringify({ stream: 'stdout', log: `${line}\n` })],
])('the MONITOR audit parses capture lines decorated with %s', async (_, wrap) => {
  expect(await auditJson(LOSS.map(wrap))).toMatchObject({
    complete: true,
    unreadableLines: 0,
    resources: [{ grants: 1, lost: 1 }],
  });
});

it('the MONITOR audit handles a server that logs a script call after the script’s own commands', async () => {
  const [grant = '', renewal = '', get = '', pexpire = '', call = '', ...rest] = IN_TIME;
  const lines = [grant, get, pexpire, renewal, ...rest.slice(0, -1), call];
  expect(await auditJson(lines)).toMatchObject({
    complete: true,
    resources: [{ renewals: 1, releases: 1, lost: 0 }],
  });
});

it('the MONITOR audit reports a lock that vanished within its lease from a complete file, but not from a truncated one', async () => {
  const lines = monitorLines(
    `0 1 ${take('lock:a:1', A)}`,
    `100 1 evalsha x 1 lock:a:1 ${A} 1000 | get lock:a:1 | pexpire lock:a:1 1000`,
    `500 1 evalsha x 1 lock:a:1 ${A} 1000 | get lock:a:1`,
    '600 1 ping',
  );
  expect((await auditJson(lines)).lostLocks).toMatchObject([{ endedBy: 'vanished' }]);
  for (const cut of [lines.slice(0, -1), lines.toSpliced(-1, 0, '--')])
    expect((await auditJson(cut, '--key', 'lock:a:1')).resources).toMatchObject([
      { lost: 0, unknownEnds: 1, lossesKnown: false },
    ]);
});

it('the MONITOR audit does not mistake a complete capture, or a script that is no lock, for a filtered file', async () => {
  const counter = monitorLines('0 1 evalsha c 1 job:1 30000 | hincrby job:1 attempts 1');
  for (const lines of [counter, ...CAPTURES.map((capture) => capture.lines)])
    expect((await auditJson(lines)).omissions).toEqual([]);
});

describe('the audit of MONITOR captures from several masters', () => {
  it('adds up the counts when each master has its own file', async () => {
    const { out } = await auditFiles([LOSS, IN_TIME], ['--json']);
    expect(JSON.parse(out)).toMatchObject({
      tracedMs: 3000,
      gaps: 0,
      resources: [{ grants: 2, releases: 1, lost: 1 }],
    });
  });

  it('gives the same result however their lines are interleaved in one file', async () => {
    const hold = (at: number, key: string) => [
      `${at * 9} 1 ${take(key, A + key + at)}`,
      `${at * 9 + 5} 1 ${release(key, A + key + at)}`,
    ];
    const masters = ['order:1', 'order:11', 'order:2'].map((key) =>
      monitorLines(...[0, 1, 2, 3].flatMap((at) => hold(at, key))),
    );
    await fc.assert(
      fc.property(fc.array(fc.nat(2), { minLength: 48, maxLength: 48 }), async (turns) => {
        const left = masters.map((lines) => [...lines]);
        const merged = [...turns.flatMap((turn) => left[turn]?.shift() ?? []), ...left.flat()];
        expect(await auditJson(merged)).toMatchObject({
          resources: [{ grants: 12, releases: 12, lost: 0 }],
          mistakes: [],
        });
      }),
      { numRuns: runs(50) },
    );
  });

  it('attributes interleaved script commands to the right caller when the script builds its key from a prefix', async () => {
    const token = '0f8fad5b-d9cb-469f-a165-70867728950e';
    const worker = (queue: string) =>
      monitorLines(
        `0 1 evalsha m 1 bull:${queue}:wait bull:${queue}: ${token} | rpop bull:${queue}:wait | set bull:${queue}:7:lock ${token} PX 1000`,
        `9 1 evalsha f 1 bull:${queue}:active bull:${queue}: ${token} | get bull:${queue}:7:lock | del bull:${queue}:7:lock`,
      );
    const [one, other] = [
      worker('mail'),
      worker('pdf').map((line) => line.replaceAll('0f8f', '1a2b').replace('.1:1]', '.2:1]')),
    ];
    const { stories } = await auditJson(one.flatMap((line, at) => [line, other[at] ?? '']));
    expect(stories).toMatchObject([
      { key: 'bull:mail:7:lock', holds: [{ client: '10.0.0.1:1', end: 'released' }] },
      { key: 'bull:pdf:7:lock', holds: [{ client: '10.0.0.2:1', end: 'released' }] },
    ]);
  });

  it('recognises the copies of a Redlock in one merged file, and reports no loss or mistake', async () => {
    const merged = IN_TIME.flatMap((line) =>
      [1, 2, 3].map((master) => line.replace('.1:2]', `.1:2${master}]`)),
    );
    expect(await auditJson(merged)).toMatchObject({ omissions: ['copies'], lostLocks: [], mistakes: [] });
  });
});

describe('the audit of a filtered MONITOR capture', () => {
  it('reports an expired lock when only the commands inside scripts remain', async () => {
    const key = 'bull:mail:7:lock';
    const token = '0f8fad5b-d9cb-469f-a165-70867728950e';
    const lines = monitorLines(
      `0 1 evalsha m 0 | set ${key} ${token} PX 1000`,
      `2000 1 evalsha s 0 | exists ${key}`,
    );
    expect(await auditJson(lines.filter(isInner))).toMatchObject({
      omissions: ['calls'],
      resources: [{ grants: 1, expiredUnseen: 1, stillHeld: 0, failedCalls: null }],
    });
  });

  it('does not report a renewed hold as lost or expired when the commands inside scripts are missing', async () => {
    const lines = IN_TIME.filter((line) => !isInner(line));
    expect(await auditJson(lines)).toMatchObject({
      complete: false,
      omissions: ['script_lines'],
      resources: [{ grants: 1, lost: 0, expiredUnseen: 0, unknownEnds: 1, lossesKnown: false }],
    });
    expect((await auditFiles([lines])).out).toMatch(
      /partial: it has calls of scripts without their lines.*unknown {2}unknown\n/s,
    );
  });

  it('suggests likely lock keys, but no session key, when only acquire attempts remain', async () => {
    const lines = monitorLines(
      `0 1 ${take('order:1', A)}`,
      `9 2 ${take('order:1', B)}`,
      `20 2 ${take(`sess:${A}`, B)}`,
    );
    expect((await auditJson(lines)).likelyKeys).toEqual([
      { pattern: 'order:*', example: 'order:1', commands: 2 },
    ]);
    expect((await auditFiles([lines])).out).toContain('add --key order:1');
    expect(await auditJson(lines, '--key', 'order:1')).toMatchObject({
      omissions: ['releases'],
      resources: [{ grants: 1 }],
    });
  });
});

it('truncating or filtering a MONITOR capture never makes the audit report an additional loss or mistake', async () => {
  const claimsOf = ({ lostLocks, mistakes }: AuditReport) => [
    ...lostLocks.map(({ owner, resource }) => `${resource} lost by ${owner}`),
    ...mistakes.flatMap(({ mistake, resources }) => resources.map((resource) => `${resource} ${mistake}`)),
  ];
  const captures = await Promise.all(
    CAPTURES.map(async ({ name, lines }) => {
      // What people search for: a key, a token, or a part of either.
      const words = [
        ...new Set(lines.join().match(/(?<=")[\w{}:.-]{4,}[\d:][\w{}:.-]*(?=")|[\da-f]{8}(?=-)/g)),
      ];
      return { name, lines, words, claims: claimsOf(await auditJson(lines)) };
    }),
  );
  const filters: readonly ((line: string, word: string) => boolean)[] = [
    () => true,
    (line, word) => line.includes(word),
    (line, word) => isInner(line) && line.includes(word),
    isInner,
    (line) => !isInner(line),
    (line) => /"(?:set|eval|del)/i.test(line),
    (line) => /"set/i.test(line),
  ];
  const numbers = fc.record({
    capture: fc.nat(captures.length - 1),
    filter: fc.nat(filters.length - 1),
    word: fc.nat(999),
    head: fc.nat(999),
    tail: fc.nat(999),
  });
  await fc.assert(
    fc.property(numbers, async ({ capture, filter, word, head, tail }) => {
      const { name, lines, words, claims } = captures[capture] as (typeof captures)[number];
      const kept = lines.filter((line) => filters[filter]?.(line, words[word % words.length] ?? ''));
      const rest = kept.slice(head % kept.length);
      const excerpt = rest.slice(0, rest.length - (tail % rest.length));
      fc.pre(excerpt.some((line) => line !== 'OK'));
      expect(claims, name).toEqual(expect.arrayContaining(claimsOf(await auditJson(excerpt))));
    }),
    { numRuns: runs(600) },
  );
});
