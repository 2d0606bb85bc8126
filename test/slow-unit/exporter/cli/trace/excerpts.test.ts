import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { runs } from '../../../../support/properties.js';
import { auditJson, monitorLines } from '../../../../unit/exporter/cli/trace/audit-files.js';
import { A, B } from '../../../../unit/exporter/inference/trace/rules/stream.js';

const C = `${A.slice(1)}c`;
const KEY = 'lock:order:1';
const LEASE_MS = 1000;
const SET = (token: string) => `set ${KEY} ${token} NX PX ${LEASE_MS}`;
const RELEASE = (token: string) => `evalsha r 1 ${KEY} ${token} | get ${KEY} | del ${KEY}`;
const EXPIRE = `pexpire ${KEY} ${LEASE_MS}`;

/** The round trips of a step. The commands of one round trip are a transaction. */
type Trips = (token: string, isGranted: boolean) => readonly (readonly string[])[];

const setNx: Trips = (token) => [[SET(token)]];
const byScript: Trips = (token) => [[RELEASE(token)]];
const thenExpire: Trips = (token, isGranted) => [[`setnx ${KEY} ${token}`], ...(isGranted ? [[EXPIRE]] : [])];

/** Locks as people write them, with the mistakes that each really has. */
const RECIPES: Record<string, { take: Trips; release: Trips; mistakes: readonly string[] }> = {
  'a script': { take: setNx, release: byScript, mistakes: [] },
  'a plain DEL': { take: setNx, release: () => [[`del ${KEY}`]], mistakes: ['plain_del'] },
  'GET, then DEL': {
    take: setNx,
    release: () => [[`get ${KEY}`], [`del ${KEY}`]],
    mistakes: ['get_then_del'],
  },
  WATCH: {
    take: setNx,
    release: () => [[`watch ${KEY}`], [`get ${KEY}`], ['multi', `del ${KEY}`, 'exec']],
    mistakes: [],
  },
  'SETNX, then EXPIRE': { take: thenExpire, release: byScript, mistakes: ['separate_expire'] },
  'SETNX, EXPIRE and DEL': {
    take: thenExpire,
    release: () => [[`del ${KEY}`]],
    mistakes: ['separate_expire', 'plain_del'],
  },
};

const caller = fc.record({
  afterMs: fc.oneof(fc.integer({ min: 1, max: 30 }), fc.integer({ min: 1, max: 1200 })),
  retriesAfterMs: fc.array(fc.integer({ min: 20, max: 400 }), { maxLength: 4 }),
  workMs: fc.integer({ min: 1, max: 900 }),
  tripMs: fc.integer({ min: 1, max: 20 }),
  dies: fc.nat(4).map((one) => one === 0),
});
type Caller = typeof caller extends fc.Arbitrary<infer One> ? One : never;

/** Plays callers against one key. Each has a connection to itself for its call, and releases in time or dies. */
function play(callers: readonly Caller[], { take, release }: (typeof RECIPES)[string]): string[] {
  let startMs = 0;
  const attempts = callers.flatMap((one, id) => {
    startMs += one.afterMs;
    let atMs = startMs + id / 100;
    return [0, ...one.retriesAfterMs].map((pauseMs, retry) => {
      atMs += pauseMs + retry;
      return { ...one, id, atMs, isLast: retry === one.retriesAfterMs.length };
    });
  });
  const sent: { atMs: number; line: string }[] = [];
  const ports = new Map<number, number>();
  const freePortsAtMs: number[] = [];
  const served = new Set<number>();
  let freeAtMs = 0;
  for (const { id, atMs, isLast, workMs, tripMs, dies } of attempts.sort((a, b) => a.atMs - b.atMs)) {
    if (served.has(id)) continue;
    const port = ports.get(id) ?? [...freePortsAtMs, 0].findIndex((ms) => ms < atMs);
    const token = `${A.slice(4)}${1000 + id}`;
    const send = (fromMs: number, trips: ReturnType<Trips>) => {
      for (const [at, trip] of trips.entries())
        for (const command of trip) sent.push({ atMs: fromMs + at * tripMs, line: `${port + 1} ${command}` });
      return fromMs + (trips.length - 1) * tripMs;
    };
    // Nearer to the end of a hold, the stream does not show which came first.
    if (Math.abs(atMs - freeAtMs) < 3) continue;
    const isGranted = atMs > freeAtMs;
    const takenMs = send(atMs, take(token, isGranted));
    ports.set(id, port);
    freePortsAtMs[port] = isLast && !isGranted ? atMs + 10 : Infinity;
    if (!isGranted) continue;
    served.add(id);
    freeAtMs = dies ? takenMs + LEASE_MS : send(takenMs + workMs, release(token, true));
    freePortsAtMs[port] = dies ? Infinity : freeAtMs + 1;
  }
  return monitorLines(...sent.sort((a, b) => a.atMs - b.atMs).map(({ atMs, line }) => `${atMs} ${line}`));
}

describe('the audit of a random excerpt of a MONITOR capture in which no lock was lost', () => {
  it.each(Object.entries(RECIPES))(
    'reports no loss, and only locking mistakes that the application really makes, for locks that use %s',
    async (_, recipe) => {
      const excerpts = fc.record({
        callers: fc.array(caller, { minLength: 2, maxLength: 12, size: 'max' }),
        head: fc.nat(999),
        length: fc.integer({ min: 1, max: 40 }),
        isFiltered: fc.boolean(),
        argv: fc.constantFrom([], ['--key', KEY]),
      });
      await fc.assert(
        fc.property(excerpts, async ({ callers, head, length, isFiltered, argv }) => {
          const lines = play(callers, recipe).filter((line) => !isFiltered || line.includes(KEY));
          const excerpt = lines.slice(head % lines.length).slice(0, length);
          const { lostLocks, mistakes } = await auditJson(excerpt, ...argv);
          const named = mistakes.map(({ mistake }) => mistake).filter((one) => one !== 'no_jitter');
          expect(lostLocks, excerpt.join('\n')).toEqual([]);
          expect(recipe.mistakes, excerpt.join('\n')).toEqual(expect.arrayContaining(named));
        }),
        { numRuns: runs(300) },
      );
    },
  );
});

const pair = (atMs: number, gapMs: number, token: string) => [
  `${atMs} 1 setnx ${KEY} ${token}`,
  `${atMs + gapMs} 1 ${EXPIRE}`,
  `${atMs + 50} 1 ${RELEASE(token)}`,
];

it.each<readonly [string, readonly string[], readonly string[]]>([
  [
    'a late DEL',
    [`0 1 ${SET(A)}`, `1200 2 ${SET(B)}`, `1500 1 del ${KEY}`],
    ['lost', 'del_of_another', 'plain_del'],
  ],
  [
    'a late DEL after a refusal',
    [`0 1 ${SET(A)}`, `900 2 ${SET(B)}`, `1100 2 ${SET(B)}`, `1200 3 ${SET(C)}`, `1500 1 del ${KEY}`],
    ['lost', 'del_of_another', 'plain_del'],
  ],
  [
    'a late GET after a refusal',
    [
      ...[`0 1 ${SET(A)}`, `900 2 ${SET(B)}`, `1100 2 ${SET(B)}`],
      ...[`1300 2 get ${KEY}`, `1301 2 del ${KEY}`, `1500 1 get ${KEY}`, '2000 1 ping'],
    ],
    ['lost', 'get_then_del'],
  ],
  [
    'a script that is cut before the lines of another key',
    [...pair(0, 0, A), `100 1 ${SET(B)}`, `300 1 evalsha r 1 ${KEY} ${B} | get ${KEY}`, '900 2 get other'],
    [],
  ],
  [
    'a script that is cut before an appended file',
    [...pair(0, 0, A), `100 1 ${SET(B)}`, `300 1 evalsha r 1 ${KEY} ${B} | get ${KEY}`, '50 2 ping'],
    [],
  ],
  [
    'a SETNX that is cut before the lines of another key',
    [...pair(0, 0, A), `100 1 setnx ${KEY} ${B}`, '5000 2 get other'],
    [],
  ],
  ['a DEL by the connection of the grant', [`0 1 ${SET(A)}`, `9 1 del ${KEY}`], ['plain_del']],
  [
    'a GET before the first attempt',
    [`0 2 ping`, `400 1 get ${KEY}`, `401 2 ${SET(B)}`, `409 1 del ${KEY}`],
    [],
  ],
  ['a grant without an expiry', [`0 1 setnx ${KEY} ${A}`, `50 1 ${RELEASE(A)}`], ['no_expiry']],
  ['an attempt that set no expiry because it was refused', [`0 2 setnx ${KEY} ${B}`, `50 1 del ${KEY}`], []],
  ['a SETNX that may have been refused', [`0 2 setnx ${KEY} ${B}`, '60000 1 ping'], []],
  ['a SET that leaves out the expiry', [`0 2 set ${KEY} ${B} NX`, '60000 1 ping'], ['no_expiry']],
  ['one quick EXPIRE, which may be in a transaction', pair(0, 0.4, A), []],
  ['one slow EXPIRE', pair(0, 3, A), ['separate_expire']],
  ['two quick EXPIREs', [...pair(0, 0.4, A), ...pair(100, 0.4, B)], ['separate_expire']],
  [
    'a refused script without its call',
    [
      `0 3 evalsha t 1 ${KEY} ${B} | msetnx ${KEY} ${B} | getrange ${KEY} 0 21`,
      `300 1 evalsha u 1 ${KEY} ${A} 1000 | msetnx ${KEY} ${A} | ${EXPIRE}`,
      `400 1 ${RELEASE(A)}`,
    ],
    [],
  ],
  [
    'a GET whose DEL is cut off',
    [`0 1 ${SET(A)}`, `1100 1 ${SET(B)}`, `1200 1 watch ${KEY}`, `1201 1 get ${KEY}`],
    [],
  ],
])(
  'the audit of a MONITOR excerpt with %s reports only the losses and mistakes that it proves',
  async (_, commands, claims) => {
    const { lostLocks, mistakes } = await auditJson(monitorLines(...commands), '--key', KEY);
    expect([...lostLocks.map(() => 'lost'), ...mistakes.map(({ mistake }) => mistake)]).toEqual(claims);
  },
);

it('the MONITOR audit counts the successful retry of a lock script as the grant, not as a renewal', async () => {
  const take = `evalsha t 1 ${KEY} ${A} 1000 | setnx ${KEY} ${A}`;
  const lines = monitorLines(`0 1 ${take}`, `80 1 ${take} | ${EXPIRE}`, `200 1 ${RELEASE(A)}`);
  expect((await auditJson(lines)).resources).toMatchObject([{ grants: 1, renewals: 0, holdP50Ms: 120 }]);
});

it('the MONITOR audit does not count the retries of a waiter as holds', async () => {
  const retries = [0, 400, 800, 1200, 1600, 2000, 2400, 2800].map((atMs) => `${atMs} 1 ${SET(A)}`);
  expect((await auditJson(monitorLines(...retries), '--key', KEY)).stories).toEqual([]);
});

it('the MONITOR audit flags a plain DEL unlock from another pooled connection, even if each key is used only once', async () => {
  const holds = [1, 2, 3, 4, 5].flatMap((id) => [
    `${id * 100} 1 set lock:order:${id} ${A}${id} NX PX 60000`,
    `${id * 100 + 9} 2 del lock:order:${id}`,
  ]);
  expect((await auditJson(monitorLines(...holds))).mistakes).toMatchObject([{ mistake: 'plain_del' }]);
});
