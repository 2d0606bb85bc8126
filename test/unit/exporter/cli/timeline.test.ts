import { describe, expect, it } from 'vitest';
import type { ExporterRequest } from '../../../../exporter/cli/ask.js';
import type { Damage } from '../../../../exporter/findings/damage.js';
import { NOBODY } from '../../../../exporter/findings/finding.js';
import type { ShownFinding } from '../../../../exporter/findings/shown-finding.js';
import type { TimelineEntry } from '../../../../exporter/findings/timeline.js';
import { briefTimeline } from '../../../../exporter/text/excerpt.js';
import { entriesText, timelineText } from '../../../../exporter/text/timeline.js';
import { runCli } from './run-cli.js';

const LOCK = '0123456789abcdef';
const A = { owner: 'aaaaaaaaaaaaaaaa', fence: 100, serverId: 's1', atMs: 1_796_000_000_000 } as const;
const B = { ...A, owner: 'bbbbbbbbbbbbbbbb', fence: 101 } as const;
const START_US = 1_796_000_000_000_000;

/** A client's wall time so long after the start. */
const wall = (ms: number) => ({ atMs: A.atMs + ms });
const textOf = (entries: readonly TimelineEntry[], damage?: Damage) => {
  const losses = damage ? [{ holder: { ...NOBODY, owner: A.owner }, suspectFromUs: null, damage }] : [];
  return timelineText({ store: 'orders', lock: LOCK, entries, omitted: null, sinceAtMs: A.atMs, losses });
};

const overlap: TimelineEntry[] = [
  { ...A, kind: 'acquire', outcome: 'acquired', serverUs: START_US, leaseMs: 300, spanMs: 2 },
  {
    ...B,
    ...wall(300),
    kind: 'acquire',
    outcome: 'acquired',
    leaseMs: 300,
    serverUs: START_US + 300_000,
    spanMs: 290,
  },
  { ...A, ...wall(500), kind: 'lost', outcome: 'deadline', leaseMs: 300, spanMs: 502 },
  {
    ...A,
    ...wall(600),
    kind: 'release',
    outcome: 'stolen',
    serverUs: START_US + 600_000,
    settledUs: START_US + 600_000,
    leaseMs: 300,
  },
];

describe('a lock’s timeline as text', () => {
  const drawn = (entries: TimelineEntry[], damage?: Damage) => {
    const lines = textOf(entries, damage).split('\n');
    return lines.flatMap((line) => /\|(.*)\|/.exec(line)?.[1]?.trimEnd() ?? []);
  };
  const granted = { ...A, kind: 'acquire', outcome: 'acquired', serverUs: START_US, leaseMs: 800 } as const;
  const released = { ...A, kind: 'release', outcome: 'expired', leaseMs: 800, spanMs: 600 } as const;
  const settled = { serverUs: START_US + 600_000, settledUs: START_US + 600_000 } as const;

  it('draws two overlapping holds as bars on one time scale', () => {
    const text = textOf(overlap);
    const bars = text.split('\n').filter((line) => line.includes('|'));
    expect(bars).toEqual([
      `aaaaaaaa  |${'#'.repeat(30)}${'!'.repeat(30)}|  fence 100`,
      `bbbbbbbb  |${' '.repeat(30)}${'#'.repeat(30)}|  fence 101`,
    ]);
    expect(text).toContain(
      '     300.000  bbbbbbbb  acquire acquired          fence 101, lease 300 ms, waited 290 ms',
    );
    expect(text).toContain('lost deadline');
  });

  it('has a separate section for each Redis server, and says that their clocks are not compared', () => {
    const moved = {
      ...B,
      kind: 'acquire',
      outcome: 'acquired',
      serverId: 's2',
      serverUs: 5,
      leaseMs: 1,
    } as const;
    const text = textOf([...overlap, moved]);
    expect(text).toContain('Several servers: their clocks are not compared.');
    expect(text.match(/^Server s[12]/gm)).toEqual(['Server s1', 'Server s2']);
  });

  it('keeps a single server section when some entries have no server id', () => {
    const nameless: TimelineEntry[] = [
      { kind: 'abandoned', owner: A.owner, ...wall(350) },
      { kind: 'abandoned', owner: A.owner, ...wall(600_000), reason: 'taken_over' },
      { kind: 'overlap_end', owner: A.owner, atMs: A.atMs, settledUs: START_US + 600_000, spanMs: 300 },
    ];
    const text = textOf([...overlap, ...nameless]);
    expect(text.match(/^Server /gm)).toHaveLength(1);
    expect(text).not.toContain('Several servers');
    expect(text).toMatch(/^\d\d:53:20\.350 +~350 +aaaaaaaa {2}abandoned$/m);
    expect(text).toMatch(/- {2}aaaaaaaa {2}abandoned +another was granted the lock since .*by the exporter/);
  });

  it('orders entries without a Redis timestamp by the time since the grant, or by the same client’s clock', () => {
    const wallMs = A.atMs - 3_600_000;
    const client = { producer: 'p' } as const;
    const entries: TimelineEntry[] = [
      ...overlap.map((entry) => ({ ...entry, ...client, atMs: wallMs + (entry.spanMs ?? 0) })),
      { ...A, ...client, kind: 'fence', outcome: 'rejected', atMs: wallMs + 452 },
      { ...A, producer: 'another', kind: 'duplicate', outcome: 'absorbed', atMs: wallMs },
    ];
    const lines = textOf(entries).split('\n');
    const shown = lines.filter((line) => /acquire|lost|fence r|release|duplicate/.test(line));
    expect(
      shown.map((line) =>
        line
          .replace(/^(\d\d:\S+)? +/, '')
          .split(/ +/)
          .slice(0, 3)
          .join(' '),
      ),
    ).toEqual([
      '0.000 aaaaaaaa acquire',
      '300.000 bbbbbbbb acquire',
      '~462 aaaaaaaa fence',
      '~500 aaaaaaaa lost',
      '600.000 aaaaaaaa release',
      '- aaaaaaaa duplicate',
    ]);
    expect(lines.at(2)).toContain('~ by the client’s clock');
  });

  it('places a commit relative to the grant, not to the start of a slow acquire call', () => {
    // Asked for the lock 700 ms before it was granted, committed 400 ms after the grant, and settled 100 ms later.
    const commit = { ...A, ...wall(400), kind: 'commit', spanMs: 1100 } as const;
    const end = {
      ...A,
      ...wall(501),
      kind: 'release',
      outcome: 'released',
      leaseMs: 3000,
      spanMs: 1200,
    } as const;
    const times = { serverUs: START_US + 501_000, settledUs: START_US + 500_000 };
    const grant = { ...granted, leaseMs: 3000 };
    expect(textOf([grant, commit, { ...end, ...times }])).toMatch(/ ~400 +aaaaaaaa {2}commit/);
    expect(textOf([grant, commit])).toMatch(/ ~400 +aaaaaaaa {2}commit/);
    // The wall clock was set meanwhile: then only the upper bound is known.
    expect(textOf([grant, { ...commit, ...wall(-5000) }])).toMatch(/ ~1100 +aaaaaaaa {2}commit/);
  });

  it('says how many older entries were dropped, and before which time', () => {
    const omitted = { after: 1, entries: 70 };
    expect(
      timelineText({ store: 'orders', lock: LOCK, entries: overlap, omitted, sinceAtMs: A.atMs }),
    ).toContain('70 entries from before 00:53:20.300 are forgotten');
  });

  it('lists no other holder as "granted meanwhile" when the start of an overlap is unknown', () => {
    const before = {
      ...B,
      kind: 'acquire',
      outcome: 'acquired',
      serverUs: START_US - 900_000,
      leaseMs: 5,
    } as const;
    const text = textOf([before, ...overlap, { ...A, kind: 'overlap', cause: 'unknown' }]);
    expect(text).not.toContain('granted meanwhile');
  });

  it('has a legend, a time scale, and the cause of an overlap in plain words', () => {
    const found: TimelineEntry[] = [
      { ...A, kind: 'overlap', cause: 'slow_work', serverUs: START_US + 300_000, latestFence: 101 },
    ];
    const text = textOf([...overlap, ...found]);
    expect(text).toContain('# held, ! worked without the lock, > no end seen');
    const scale = text.split('\n').find((line) => line.endsWith('600.000 ms'));
    expect(scale).toHaveLength('aaaaaaaa  |'.length + 60);
    expect(scale?.indexOf('0')).toBe('aaaaaaaa  |'.length);
    expect(text).toContain('probably slow work: the process ran, and neither renewed nor released in time');
    expect(text).not.toContain('slow_work');
  });

  it.each(['check', 'renew'])(
    'draws a hold as uncertain until a %s found its key gone mid-lease, and as unprotected afterwards',
    (by) => {
      const found = {
        ...A,
        kind: 'lost',
        outcome: by,
        serverUs: START_US + 400_000,
        leaseMs: 800,
        spanMs: 401,
      } as const;
      const entries = [granted, found, { ...released, ...settled }];
      const damage = { confirmedMs: 0, goneMs: 400, endMs: 600 };
      expect(drawn(entries, damage)).toEqual(['?'.repeat(40) + '!'.repeat(20)]);
      expect(textOf(entries, damage)).toContain('? not confirmed by Redis,');
    },
  );

  it.each([
    ['expired', '?'.repeat(60)],
    ['stolen', '?'.repeat(60)],
    ['released', '#'.repeat(60)],
  ])(
    'draws a hold as uncertain since its last confirmation only if a mid-lease release fails (outcome: %s)',
    (outcome, bar) => {
      const last = { ...released, ...settled, outcome };
      expect(drawn([granted, last])).toEqual([bar]);
      const held = { ...A, kind: 'check', outcome: 'held', serverUs: START_US + 300_000 } as const;
      expect(drawn([granted, held, last])).toEqual(['#'.repeat(30) + bar.slice(30)]);
    },
  );

  it('draws no uncertain span when the release finds the lock expired 1 ms before the computed end of its lease', () => {
    const last = { ...released, serverUs: START_US + 799_000, settledUs: START_US + 799_000 };
    const text = textOf([granted, last]);
    expect(text).toContain(`|${'#'.repeat(60)}|`);
    expect(text).not.toContain('?');
  });

  it('draws at least one character for work without the lock, however short it was', () => {
    const found = {
      ...A,
      kind: 'lost',
      outcome: 'check',
      serverUs: START_US + 599_000,
      leaseMs: 800,
    } as const;
    expect(
      drawn([granted, found, { ...released, ...settled }], { confirmedMs: 0, goneMs: 599, endMs: 600 }),
    ).toEqual([`${'?'.repeat(59)}!`]);
  });

  it('draws a hold as unprotected from the next holder’s grant, even if the loss was noticed only at the release', () => {
    const other = {
      ...B,
      kind: 'acquire',
      outcome: 'acquired',
      serverUs: START_US + 300_000,
      leaseMs: 300,
    } as const;
    const found = { ...A, kind: 'overlap', cause: 'deleted', serverUs: START_US + 300_000 } as const;
    expect(drawn([granted, other, { ...released, ...settled }, found])).toEqual([
      '?'.repeat(30) + '!'.repeat(30),
      ' '.repeat(30) + '#'.repeat(30),
    ]);
  });

  it('draws no work without the lock for a lost hold whose end is unknown, unless it committed late', () => {
    const found = { ...A, ...wall(850), kind: 'lost', outcome: 'deadline', spanMs: 850 } as const;
    const damage = { confirmedMs: 0, goneMs: 800 };
    expect(drawn([granted, found], damage)[0]).toMatch(/^\?+>+$/);
    const losses = [
      { holder: { ...NOBODY, owner: A.owner }, suspectFromUs: null, damage, commitsMs: [1600] },
    ];
    expect(entriesText([granted, found], losses)).toContain(`|${'?'.repeat(30)}${'!'.repeat(30)}|>`);
  });

  it('draws a hold as protected until its release when the client gave it up at maxHoldMs', () => {
    const found = { ...A, kind: 'lost', outcome: 'max_hold', leaseMs: 800, spanMs: 400 } as const;
    const givenBack = { ...released, ...settled, outcome: 'released' };
    expect(drawn([granted, found, givenBack])).toEqual(['#'.repeat(60)]);
  });

  it('ends a hold’s bar when its work ended, even if the failed release has no Redis timestamp', () => {
    const wrongType = { ...released, ...wall(600), outcome: 'error', reason: 'wrong_type' };
    const found = { ...A, ...wall(300), kind: 'lost', outcome: 'check', leaseMs: 800, spanMs: 300 } as const;
    const next = {
      ...B,
      kind: 'acquire',
      outcome: 'acquired',
      serverUs: START_US + 1_200_000,
      leaseMs: 0,
    } as const;
    expect(drawn([granted, found, wrongType, next], { confirmedMs: 0, goneMs: 300, endMs: 600 })[0]).toBe(
      '?'.repeat(15) + '!'.repeat(15),
    );
    expect(textOf([granted, wrongType])).toMatch(/~600 +aaaaaaaa {2}release error/);
  });

  it('ends a hold’s bar when its work ended, even if another server replied to the release', () => {
    const client = { producer: 'p', serverId: 's2' } as const;
    const renewed = {
      ...A,
      ...client,
      kind: 'renew',
      outcome: 'renewed',
      serverUs: 7,
      leaseMs: 800,
    } as const;
    const last = { ...released, ...client, ...wall(1200), serverUs: 9, settledUs: 8, spanMs: 1200 };
    const entries = [{ ...granted, producer: 'p' }, { ...renewed, atMs: A.atMs + 700 }, last];
    expect(drawn(entries)).toEqual(['#'.repeat(35) + '?'.repeat(25)]);
    expect(drawn([{ ...granted, producer: 'p' }, last])).toEqual(['#'.repeat(40) + '!'.repeat(20)]);
  });

  it('shows an overlap at the time of the first other grant, and lists up to eight other holders plus a count', () => {
    const others = Array.from(
      { length: 10 },
      (_, n): TimelineEntry => ({
        ...B,
        owner: String(n).repeat(16),
        fence: 101 + n,
        kind: 'acquire',
        outcome: 'acquired',
        serverUs: START_US + 300_000 + n * 10_000,
        leaseMs: 5,
      }),
    );
    const after = {
      ...B,
      kind: 'acquire',
      outcome: 'acquired',
      serverUs: START_US + 600_000,
      leaseMs: 5,
    } as const;
    const found = {
      ...A,
      kind: 'overlap',
      cause: 'pause',
      serverUs: START_US + 300_000,
      latestFence: 101,
    } as const;
    const entries = [overlap[0], ...others, after, overlap[3], found].flatMap((entry) => entry ?? []);
    const lines = textOf(entries).split('\n');
    const line = lines.find((one) => one.includes('overlap'));
    expect(line).toMatch(/^\d\d:53:20\.300 +300\.000 /);
    expect(line).toContain('granted meanwhile: 00000000 (fence 101), 11111111 (fence 102), ');
    expect(line).toContain('77777777 (fence 108) and 2 more');
    expect(line).not.toContain('bbbbbbbb');
  });

  it('says that nothing is remembered when the lock has no entries', () => {
    expect(textOf([])).toMatch(/nothing is remembered.*before its start at 2026-11-30T00:53:20\.000Z/);
  });
});

describe('redis-lock-exporter timeline', () => {
  const runWith = async (
    argv: string[],
    answer: { status: number; text: string } | Error,
    readFile = (_path: string) => 'secret\n',
  ) => {
    const asked: ExporterRequest[] = [];
    const ask = async (request: ExporterRequest) => {
      asked.push(request);
      if (answer instanceof Error) throw answer;
      return answer;
    };
    return { asked, ...(await runCli(['timeline', ...argv], { ask, readFile })) };
  };
  const good = { status: 200, text: JSON.stringify({ store: 'orders', lock: LOCK, entries: overlap }) };

  it('sends a lock id in the URL, and a key in the request body', async () => {
    const address = '127.0.0.1:9723';
    expect((await runWith([LOCK], good)).asked).toEqual([{ address, path: `/api/v1/timeline?lock=${LOCK}` }]);
    expect((await runWith(['lock:stock:1'], good)).asked).toEqual([
      { address, path: '/api/v1/timeline', body: { key: 'lock:stock:1' } },
    ]);
  });

  it('--last shows the complete holds that the last entries belong to, and no earlier ones', async () => {
    const early = {
      ...B,
      owner: 'cccccccccccccccc',
      kind: 'acquire',
      outcome: 'acquired',
      serverUs: START_US - 9e9,
    } as const;
    const text = JSON.stringify({
      store: 'orders',
      lock: LOCK,
      entries: [early, ...overlap],
      omitted: null,
      sinceAtMs: A.atMs,
    });
    expect((await runWith([LOCK], { status: 200, text })).out).toContain('cccccccc');
    const { out } = await runWith([LOCK, '--last', '2'], { status: 200, text });
    expect(out).not.toContain('cccccccc');
    expect(out.match(/^\d\d:.* aaaaaaaa/gm)).toHaveLength(3);
  });

  it('sends the first token of a file with comments', async () => {
    const { asked } = await runWith(
      [LOCK, '--token-file', 'token'],
      good,
      () => '# managed\rnew # shop\rold',
    );
    expect(asked).toMatchObject([{ token: 'new' }]);
  });

  it('uses the address of --exporter and the token of --token-file', async () => {
    const argv = [LOCK, '--exporter', 'unix:/run/locks.sock', '--token-file', 'token'];
    const { asked, status, out } = await runWith(argv, good);
    expect(asked).toMatchObject([{ address: 'unix:/run/locks.sock', token: 'secret' }]);
    expect([status, out.startsWith(`Lock ${LOCK}`)]).toEqual([0, true]);
  });

  it.each([
    [[]],
    [['--exporter', 'a']],
    [[LOCK, '--nonsense', 'a']],
    [[LOCK, '--exporter']],
    [[LOCK, '--last', '0']],
  ])('prints its usage and exits with 2 for the invalid arguments %o', async (argv) => {
    expect(await runWith(argv, good)).toMatchObject({
      status: 2,
      asked: [],
      error: expect.stringContaining('Usage'),
    });
  });

  it('--help prints its usage and exits with 0', async () => {
    expect(await runWith(['--help'], good)).toMatchObject({
      status: 0,
      asked: [],
      out: expect.stringContaining('Usage'),
    });
  });

  it('does not print a token that was passed to --token-file instead of a path', async () => {
    const files = () => {
      throw Object.assign(new Error("ENOENT: no such file or directory, open 's3cret'"), { code: 'ENOENT' });
    };
    const { status, error } = await runWith([LOCK, '--token-file', 's3cret'], good, files);
    expect([status, error]).toEqual([2, expect.stringContaining('--token-file names no file that exists')]);
    expect(error).not.toContain('s3cret');
  });

  it('exits with 1 and the reason when the exporter is unreachable or rejects the token', async () => {
    expect(await runWith([LOCK], new Error('connect ECONNREFUSED'))).toMatchObject({
      status: 1,
      error: expect.stringContaining('ECONNREFUSED'),
    });
    const refusal = { status: 401, text: '{"error":{"id":"unauthorized","message":"The token is wrong"}}' };
    expect(await runWith([LOCK], refusal)).toMatchObject({
      status: 1,
      error: expect.stringContaining('The token is wrong'),
    });
  });
});

it.each(['report:daily', LOCK])(
  'the timeline command, given the key or lock id %s, shows the current holder when the lock has no history',
  async (name) => {
    const locks = [{ lock: LOCK, owner: A.owner, library: 'redis-py', heldMs: 90_000, leftMs: null }];
    const ask = async ({ path }: ExporterRequest) => ({
      status: 200,
      text: JSON.stringify(path === '/api/v1/locks' ? { locks } : { store: 's', lock: LOCK, entries: [] }),
    });
    const { out } = await runCli(['timeline', name], { ask });
    expect(out).toContain('is held by aaaaaaaa (redis-py), for at least 1m30s.\nIt has no expiry.');
  },
);

it('the timeline draws no work without the lock between an expiry and the same thread’s next grant', () => {
  const at = (ms: number) => ({ ...A, ...wall(ms), serverUs: START_US + ms * 1000, leaseMs: 100 });
  const text = textOf([
    { ...at(0), kind: 'acquire', outcome: 'acquired' },
    { ...at(100), kind: 'lost', outcome: 'deadline' },
    { ...at(500), kind: 'acquire', outcome: 'acquired' },
    { ...at(550), kind: 'release', outcome: 'released' },
  ]);
  expect(text.match(/\|.*\|/g)).toEqual([expect.not.stringContaining('!'), expect.not.stringContaining('!')]);
});

it('a long timeline is shortened to complete holds: the latest ones, and those around an expiry', () => {
  const entries = Array.from({ length: 60 }, (_, at): TimelineEntry[] => {
    const hold = { owner: A.owner, source: 'watch', atMs: A.atMs, leaseMs: 500 } as const;
    const us = START_US + at * 1_000_000;
    return [
      { ...hold, kind: 'acquire', outcome: 'acquired', serverUs: us },
      at === 20
        ? { ...hold, kind: 'expired', serverUs: us + 500_000 }
        : { ...hold, kind: 'release', outcome: 'released', serverUs: us + 100_000 },
    ];
  }).flat();
  const brief = briefTimeline({ store: 'orders', lock: LOCK, entries });
  expect(brief.entries).toEqual([...entries.slice(38, 50), ...entries.slice(-6)]);
  expect(timelineText(brief)).toContain('102 entries are left out: `timeline --all` shows them.');
});

it('the timeline extends an expired hold’s bar for as long as its holder is known to have been alive', () => {
  const watched = { ...A, source: 'watch', leaseMs: 1000 } as const;
  const entries: TimelineEntry[] = [
    { ...watched, kind: 'acquire', outcome: 'acquired', serverUs: START_US },
    { ...watched, kind: 'expired', serverUs: START_US + 1e6 },
  ];
  const expired = { holder: { owner: A.owner }, suspectFromUs: START_US + 1e6 } as ShownFinding;
  expect(entriesText(entries, [expired])).toContain(`|${'#'.repeat(60)}|>`);
  const lost = entriesText(entries, [{ ...expired, holderAliveUs: START_US + 4e6 }]);
  expect(lost).toContain(`|${'#'.repeat(15)}${'!'.repeat(45)}|>`);
  expect(lost).toContain('! alive without the lock');
});
