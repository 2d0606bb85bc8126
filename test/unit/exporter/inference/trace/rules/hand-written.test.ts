import { describe, expect, it } from 'vitest';
import { A, B, tracing } from './stream.js';

type Release = (token: string) => string[];

const take = (token: string) => `set k ${token} NX PX 1000`;
const script = (token: string) => `evalsha r 1 k ${token} | get k | del k`;
const vainScript = (token: string) => `evalsha r 1 k ${token} | get k`;
const BY = {
  del: () => ['del k'],
  get: () => ['get k', 'del k'],
  watch: () => ['watch k', 'get k', 'multi', 'del k', 'exec'],
  script: (token) => [script(token)],
  session: (token) => ['get k', script(token)],
} satisfies Record<string, Release>;
const SHOWN = /^(lost|not_holder|wrong_token|early_release)/;

/** Plays ten healthy holds on two connections, and then the lines. Returns the losses and the unmatched releases. */
function play(release: Release, lines: readonly string[], { token = '', isPooled = false } = {}): string {
  const history = Array.from({ length: 10 }, (_, n) => {
    const [ms, value] = [(n - 10) * 2000, token || `${A}${n}`];
    const releases = release(value).map((line) => `${ms + 100} ${1 + ((n + Number(isPooled)) % 2)} ${line}`);
    return [`${ms} ${1 + (n % 2)} ${take(value)}`, ...releases];
  });
  const events = tracing({ waitForTokenMs: 3_600_000 }).finish([
    ...history.flat(),
    ...lines,
    '999000 9 ping',
  ]);
  return events.filter((event) => SHOWN.test(event)).join(' ');
}

const PROVEN = 'lost:release:only_sender';
const LIKELY = 'lost:release:connection';
const GRANT = `0 1 ${take(A)}`;

describe('the tracer, on a release without a random token after a lock has expired,', () => {
  it.each<[string, keyof typeof BY, string[], string]>([
    ['a proven loss for a DEL on the connection of the grant', 'del', ['2000 1 del k'], PROVEN],
    [
      'a proven loss for a DEL on the connection of the grant, minutes later',
      'del',
      ['70000 9 ping', '300000 1 del k'],
      PROVEN,
    ],
    [
      'two proven losses for a DEL that removes the next holder’s lock',
      'del',
      [`1500 2 ${take(B)}`, '2000 1 del k', '2100 2 del k'],
      `${PROVEN} ${PROVEN}`,
    ],
    ['a likely loss for a DEL on another connection', 'del', ['2000 2 del k'], LIKELY],
    ['a likely loss for a DEL 1 ms after the expiry', 'del', ['1001 1 del k'], LIKELY],
    [
      'no loss for a DEL that releases a later hold on the same connection',
      'del',
      [`1500 1 ${take(B)}`, '2000 1 del k'],
      '',
    ],
    [
      'a proven loss for one more DEL than there were later holds',
      'del',
      [`1500 1 ${take(B)}`, '2000 1 del k', '3000 1 del k'],
      PROVEN,
    ],
    [
      'only a likely loss if an attempt at the moment of expiry may have been granted',
      'del',
      [`1000 1 ${take(B)}`, '9000 1 del k'],
      LIKELY,
    ],
    ['no loss for a DEL if releases usually compare a token', 'script', ['2000 1 del k'], ''],
    ['no loss for a GET if releases usually do not read the key', 'del', ['2000 1 get k'], ''],
    [
      'a proven loss for a GET without DEL if releases are usually GET, then DEL',
      'get',
      ['2000 1 get k'],
      PROVEN,
    ],
    [
      'a proven loss for a GET without DEL that a new attempt follows at once',
      'get',
      ['2000 1 get k', `2001 1 ${take(B)}`],
      PROVEN,
    ],
    [
      'a proven loss for a GET without DEL, even after an operator has read the key',
      'get',
      ['500 9 get k', '2000 1 get k'],
      PROVEN,
    ],
    [
      'only a likely loss for a GET if the code also reads the key to check the lock',
      'get',
      ['500 1 get k', '2000 1 get k'],
      LIKELY,
    ],
    [
      'no loss for a GET by a caller that was just refused',
      'get',
      [`1500 2 ${take(B)}`, `2000 1 ${take(`${B}1`)}`, '2001 1 get k'],
      '',
    ],
    [
      'no loss if a later holder pauses between its GET and its DEL',
      'get',
      [`1500 1 ${take(B)}`, '1600 1 get k', '2000 9 ping', '2300 1 del k'],
      '',
    ],
  ])('reports %s', (_, recipe, lines, expected) => {
    expect(play(BY[recipe], [GRANT, ...lines])).toBe(expected);
  });

  it.each<[string, string[], string]>([
    [
      'a proven loss if it directly follows a GET and the lock is free',
      ['2000 1 watch k', '2000 1 get k', '2001 1 unwatch'],
      PROVEN,
    ],
    [
      'a proven loss if it directly follows a GET and another holder has the lock',
      [`1500 2 ${take(B)}`, '2000 1 watch k', '2000 1 get k'],
      PROVEN,
    ],
    [
      'no loss if a later holder on the same connection may have sent the GET before it',
      [`1500 1 ${take(B)}`, '2000 1 get k'],
      '',
    ],
    ['no loss if no GET precedes it', [], ''],
  ])('treats a new acquire with the old token as %s', (_, lines, expected) => {
    expect(play(BY.watch, [GRANT, ...lines, `2002 1 ${take(A)}`])).toBe(expected);
  });

  it('attributes a DEL to the current holder, and reports no loss, if connections are pooled', () => {
    expect(play(BY.del, [GRANT, `1500 2 ${take(B)}`, '2000 1 del k'], { token: '1', isPooled: true })).toBe(
      '',
    );
  });

  it.each([
    ['only a likely loss while that caller’s own release is outstanding', [], 2500, LIKELY],
    ['only a likely loss if that caller’s own release is still outstanding after 20 s', [], 20_000, LIKELY],
    ['a proven loss once that caller’s own release has arrived', ['201 1 get k'], 20_000, PROVEN],
  ])('reports a late GET on a connection shared with a refused caller as %s', (_, lines, ms, expected) => {
    const refusals = [1, 2, 3].flatMap((n) => [`${n}0 2 ${take(B + n)}`, `${n}1 2 get k`]);
    expect(play(BY.get, [GRANT, ...refusals, `200 1 ${take(B)}`, ...lines, `${ms} 1 get k`])).toBe(expected);
  });

  it('reports only a likely loss if the application also deletes locks that are free', () => {
    expect(play(BY.del, ['-500 2 del k', GRANT, '2000 1 del k'])).toBe(`not_holder ${LIKELY}`);
  });

  it.each<[string, keyof typeof BY, string[], string]>([
    ['a proven loss for the holder’s release script', 'script', [`2000 1 ${vainScript('web-7')}`], PROVEN],
    [
      'a likely loss for the release script on another connection',
      'script',
      [`2000 3 ${vainScript('web-7')}`],
      LIKELY,
    ],
    [
      'a proven loss for a release script that frees the next holder’s lock',
      'script',
      [`1500 2 ${take('web-7')}`, `2000 1 ${script('web-7')}`],
      PROVEN,
    ],
    [
      'no loss for a script that does not read the value',
      'script',
      ['2000 9 evalsha s 1 k web-7 | type k'],
      '',
    ],
    [
      'a proven loss for the ownership check of a PHP session',
      'session',
      ['2000 1 get k'],
      'lost:check:only_sender',
    ],
  ])('with a fixed token, reports %s', (_, recipe, lines, expected) => {
    expect(play(BY[recipe], [`0 1 ${take('web-7')}`, ...lines], { token: 'web-7' })).toBe(expected);
  });
});

it.each([
  [
    'can be recognised by its connection if holders read the key on the connection of the grant, as Spring does in a transaction',
    1,
    true,
  ],
  ['cannot be recognised by its connection if holders read the key on another connection', 2, false],
])('the tracer reports that a late holder %s', (_, reader, isKnownByConnection) => {
  const { events, finish } = tracing();
  const hold = (n: number) => [
    `${n}000 1 ${take(A + n)}`,
    `${n}100 2 watch k`,
    `${n}101 ${reader} get k`,
    `${n}102 2 del k`,
  ];
  finish([1, 2, 3, 4, 5, 6].flatMap(hold));
  expect(events.at(-1)).toMatchObject({ kind: 'released', isKnownByConnection });
});

describe('a traced lock that another client deletes', () => {
  const WAYS = [['100 9 get k', '101 9 del k'], ['100 1 del k'], ['100 9 del k']];

  it.each(WAYS)(
    'is reported as lost only once its holder’s unlock returns 0, even much later (the deletion starts with "%s": ms, connection, command)',
    (...lines) => {
      for (const ms of [500, 40_000, 300_000])
        expect(play(BY.script, [GRANT, ...lines, `${ms} 1 ${vainScript(A)}`])).toBe('lost:release:token');
      expect(play(BY.script, [GRANT, ...lines])).toBe('');
    },
  );

  it('is reported as lost if the DEL lacks the application’s usual GET, and the holder then tries to release', () => {
    expect(play(BY.get, [GRANT, '100 2 del k', '500 1 get k'])).toBe(PROVEN);
  });

  it.each(['del', 'get'] as const)(
    'is reported as lost only once its holder sends "%s", the command that starts its usual release',
    (recipe) => {
      expect(play(BY[recipe], [GRANT, '100 9 del k', `500 1 ${recipe} k`])).toBe(PROVEN);
      expect(play(BY[recipe], [GRANT, '100 9 del k'])).toBe('');
    },
  );
});

describe('the tracer, on an unlock that returns 0,', () => {
  const REDSYNC = 'q8Zk3v+9Lw0XbT7mN2cR1g==';
  /** Releases after each attempt. The last one is granted, because the holder has released. */
  const spin = ([first = '', second = '', last = '']: string[]) => [
    `9 2 ${take(first)}`,
    `10 2 ${vainScript(first)}`,
    `100 2 ${take(second)}`,
    `101 2 ${vainScript(second)}`,
    `500 1 ${script(A)}`,
    `900 2 ${take(last)}`,
    `950 2 ${script(last)}`,
  ];

  it.each<[string, string[], string]>([
    [
      'wrong_token if the stored token has extra quotes',
      [`0 1 ${take(`"${A}"`)}`, `99 1 ${vainScript(A)}`],
      'wrong_token',
    ],
    [
      'wrong_token if the release’s token has extra quotes',
      [GRANT, `99 1 ${vainScript(`"${A}"`)}`],
      'wrong_token',
    ],
    ['wrong_token if the holder releases with a new token', [GRANT, `99 1 ${vainScript(B)}`], 'wrong_token'],
    [
      'not_holder for a release by a refused caller',
      [GRANT, `9 2 ${take(B)}`, `10 2 ${vainScript(B)}`],
      'not_holder',
    ],
    ['not_holder for a second release', [GRANT, `9 1 ${script(A)}`, `10 1 ${vainScript(A)}`], 'not_holder'],
    [
      'nothing for redlock’s clean-up after a refusal',
      [GRANT, `9 2 evalsha a 1 k ${B} 1000 | exists k`, `10 2 ${vainScript(B)}`],
      '',
    ],
    [
      'nothing for redsync’s clean-up after a refusal',
      [GRANT, `9 2 ${take(REDSYNC)}`, `10 2 ${vainScript(REDSYNC)}`],
      '',
    ],
    [
      'nothing for a library that releases after each attempt, with a new number each time',
      [GRANT, ...spin(['17', '52', '38'])],
      '',
    ],
    [
      'nothing for a library that releases after each attempt, with a new random token each time',
      [GRANT, ...spin([`${B}1`, `${B}2`, B])],
      '',
    ],
    [
      'nothing for a library that releases after each attempt, with the same token',
      [GRANT, ...spin([B, B, B])],
      '',
    ],
    [
      'not_holder for a refused caller’s release, even if another connection tries next',
      [GRANT, `9 2 ${take(B)}`, `10 2 ${vainScript(B)}`, `20 3 ${take(`${B}1`)}`],
      'not_holder',
    ],
    [
      'not_holder for a refused caller’s release if it retries only much later',
      [GRANT, `9 2 ${take(B)}`, `10 2 ${vainScript(B)}`, `1300 2 ${take(`${B}1`)}`],
      'not_holder',
    ],
    [
      'not_holder twice for two refused callers on one connection',
      [
        GRANT,
        `8 2 ${take(B)}`,
        `9 2 ${take(`${B}1`)}`,
        `10 2 ${vainScript(B)}`,
        `11 2 ${vainScript(`${B}1`)}`,
      ],
      'not_holder not_holder',
    ],
    ['nothing for a script that only checks the owner', [GRANT, `9 2 evalsha c 1 k ${B} | get k`], ''],
    [
      'one loss for a late release that is sent twice',
      [GRANT, `2000 1 ${vainScript(A)}`, `2200 1 ${vainScript(A)}`],
      'lost:release:token',
    ],
  ])('reports %s', (_, lines, expected) => {
    expect(play(BY.script, lines)).toBe(expected);
  });
});

describe('the tracer, when a holder uses its token again after its own release,', () => {
  const RELEASED = [GRANT, `100 1 ${script(A)}`];
  const NEXT = `200 2 set k ${B} NX PX 9000`;
  const vainRenewal = `evalsha x 1 k ${A} 1000 | get k`;
  const elsewhere = (count: number) =>
    Array.from({ length: count }, (_, n) => [
      `300 3 set k${n} ${B}${n} NX PX 1000`,
      `300 3 evalsha r 1 k${n} ${B}${n} | get k${n} | del k${n}`,
    ]).flat();

  it.each<[string, string[], string]>([
    [
      'an early release if it releases again while another holder has the lock',
      [NEXT, `2000 1 ${vainScript(A)}`],
      'early_release not_holder',
    ],
    [
      'one early release if it renews repeatedly',
      [NEXT, `2000 1 ${vainRenewal}`, `3000 1 ${vainRenewal}`],
      'early_release',
    ],
    ['an early release if it sends DELEX', [NEXT, `2000 1 delex k IFEQ ${A}`], 'early_release not_holder'],
    ['an early release if it sends SET IFEQ', [NEXT, `2000 1 set k ${A} IFEQ ${A} PX 1000`], 'early_release'],
    [
      'an early release even after 2,500 other holds',
      [NEXT, ...elsewhere(2500), `2000 1 ${vainRenewal}`],
      'early_release',
    ],
    [
      'nothing if so many other holds came in between that the token is forgotten',
      [NEXT, ...elsewhere(5000), `2000 1 ${vainRenewal}`],
      '',
    ],
    [
      'only a duplicate release if it releases again within a second',
      [NEXT, `1100 1 ${vainScript(A)}`],
      'not_holder',
    ],
    ['nothing for a renewal that was already in flight', [NEXT, `201 1 ${vainRenewal}`], ''],
    ['only a duplicate release while the lock is free', [`2000 1 ${vainScript(A)}`], 'not_holder'],
    [
      'nothing if it only checks who has the lock',
      [NEXT, `2000 1 eval redis.call('get') 1 k ${A} | get k`],
      '',
    ],
    [
      'nothing if the token is used on another key',
      [`200 2 set k2 ${B} NX PX 9000`, `2000 1 evalsha x 1 k2 ${A} 1000 | get k2`],
      '',
    ],
    [
      'only a release by a non-holder after a refused attempt',
      [NEXT, `1990 1 ${take(A)}`, `2000 1 ${vainScript(A)}`],
      'not_holder',
    ],
  ])('reports %s', (_, lines, expected) => {
    expect(play(BY.script, [...RELEASED, ...lines])).toBe(expected);
  });

  it.each([A, 'web-7:4711'])('reports no early release if all its holds share the token %s', (token) => {
    const lines = [`0 1 ${take(token)}`, `100 1 ${script(token)}`, NEXT, `2000 1 ${vainScript(token)}`];
    expect(play(BY.script, lines, { token })).toBe('not_holder');
  });

  it('reports no early release until a few holds have shown whether tokens are reused', () => {
    expect(tracing().finish([...RELEASED, NEXT, `2000 1 ${vainRenewal}`])).not.toContain('early_release');
  });
});

describe('the tracer, when the value of a held lock is rewritten,', () => {
  const on = (ms: number, client: number, lines: string[]) => lines.map((line) => `${ms} ${client} ${line}`);
  const swap = (value: string) => ['watch k', 'get k', 'multi', `setex k 1 ${value}`, 'exec'];
  const PLACEHOLDER = '0 1 setnx k none';

  it.each<[string, number, string[]]>([
    ['replaces its own placeholder value', 1, [PLACEHOLDER, ...on(3, 1, swap('pid-1'))]],
    [
      'replaces its own placeholder value while a waiter reads the key',
      1,
      [PLACEHOLDER, ...on(3, 1, swap('pid-1')).toSpliced(2, 0, '3 2 get k')],
    ],
    ['wins the race for a placeholder', 2, [PLACEHOLDER, '1 2 setnx k none', ...on(3, 2, swap('pid-2'))]],
    ['writes the same name again', 1, [`0 1 ${take('pid-1')}`, ...on(500, 1, swap('pid-1'))]],
    ['changes its random token', 1, [GRANT, ...on(500, 1, swap(B))]],
  ])('counts one hold and no loss for a caller that %s', (_, holder, lines) => {
    const events = tracing().finish([
      // Makes the key known as free, so that the grant is no guess.
      '-10 9 del k',
      ...lines,
      ...on(900, holder, BY.watch()),
      '2000 1 get k',
      '99000 9 ping',
    ]);
    expect(events.filter((kind) => /^(granted|released|lost|vanished|replaced)/.test(kind))).toEqual([
      'granted',
      'released',
    ]);
  });

  it.each<[string, string[]]>([
    ['the new lease expires', [PLACEHOLDER, ...on(3, 1, swap('pid-1'))]],
    ['another connection writes the value', [`0 1 ${take('pid-1')}`, ...on(500, 2, swap('pid-2'))]],
    ['another client takes over an old lock without a TTL', [PLACEHOLDER, ...on(1500, 2, swap('pid-2'))]],
    ['the value is written outside a transaction', [GRANT, '500 1 get k', `500 1 setex k 9 ${B}`]],
  ])('still reports a loss if %s', (_, lines) => {
    expect(play(BY.watch, [...lines, ...on(2000, 1, ['watch k', 'get k', 'unwatch'])])).toMatch(
      /^lost:release/,
    );
  });

  it('still reports a loss that a token proves on a shared connection', () => {
    const lines = [GRANT, ...on(500, 1, swap(B)), `600 1 ${vainScript(A)}`];
    expect(play(BY.script, lines)).toBe('lost:release:token');
  });
});
