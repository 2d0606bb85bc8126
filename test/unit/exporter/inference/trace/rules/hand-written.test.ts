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

describe('a release without a token, after a lock has expired', () => {
  it.each<[string, keyof typeof BY, string[], string]>([
    ['a DEL on the connection of the grant', 'del', ['2000 1 del k'], PROVEN],
    ['the same, minutes later', 'del', ['70000 9 ping', '300000 1 del k'], PROVEN],
    [
      'a DEL that hits the next holder',
      'del',
      [`1500 2 ${take(B)}`, '2000 1 del k', '2100 2 del k'],
      `${PROVEN} ${PROVEN}`,
    ],
    ['a DEL on another connection', 'del', ['2000 2 del k'], LIKELY],
    ['a DEL at the edge of the expiry', 'del', ['1001 1 del k'], LIKELY],
    ['the release of a later hold', 'del', [`1500 1 ${take(B)}`, '2000 1 del k'], ''],
    [
      'one DEL more than the later holds',
      'del',
      [`1500 1 ${take(B)}`, '2000 1 del k', '3000 1 del k'],
      PROVEN,
    ],
    [
      'an attempt at the edge, which may have been granted',
      'del',
      [`1000 1 ${take(B)}`, '9000 1 del k'],
      LIKELY,
    ],
    ['a DEL where releases have a token', 'script', ['2000 1 del k'], ''],
    ['a GET where releases do not read', 'del', ['2000 1 get k'], ''],
    ['a lone GET', 'get', ['2000 1 get k'], PROVEN],
    ['a lone GET, and the next attempt at once', 'get', ['2000 1 get k', `2001 1 ${take(B)}`], PROVEN],
    ['a lone GET after one by a person', 'get', ['500 9 get k', '2000 1 get k'], PROVEN],
    ['a GET of code that asks whether the lock is taken', 'get', ['500 1 get k', '2000 1 get k'], LIKELY],
    [
      'a GET of a refused caller',
      'get',
      [`1500 2 ${take(B)}`, `2000 1 ${take(`${B}1`)}`, '2001 1 get k'],
      '',
    ],
    [
      'a later holder that pauses after its GET',
      'get',
      [`1500 1 ${take(B)}`, '1600 1 get k', '2000 9 ping', '2300 1 del k'],
      '',
    ],
  ])('%s', (_, recipe, lines, expected) => {
    expect(play(BY[recipe], [GRANT, ...lines])).toBe(expected);
  });

  it.each<[string, string[], string]>([
    ['the lock is free', ['2000 1 watch k', '2000 1 get k', '2001 1 unwatch'], PROVEN],
    ['another has the lock', [`1500 2 ${take(B)}`, '2000 1 watch k', '2000 1 get k'], PROVEN],
    ['a holder on its connection may have sent it', [`1500 1 ${take(B)}`, '2000 1 get k'], ''],
    ['it has not read', [], ''],
  ])('a GET whose token asks again at once, where %s', (_, lines, expected) => {
    expect(play(BY.watch, [GRANT, ...lines, `2002 1 ${take(A)}`])).toBe(expected);
  });

  it('is the live holder’s in a pool', () => {
    expect(play(BY.del, [GRANT, `1500 2 ${take(B)}`, '2000 1 del k'], { token: '1', isPooled: true })).toBe(
      '',
    );
  });

  it.each([
    ['may still come', [], 2500, LIKELY],
    ['may still come, long after its call', [], 20_000, LIKELY],
    ['has come', ['201 1 get k'], 20_000, PROVEN],
  ])('where refused callers release too, and such a release %s', (_, lines, ms, expected) => {
    const refusals = [1, 2, 3].flatMap((n) => [`${n}0 2 ${take(B + n)}`, `${n}1 2 get k`]);
    expect(play(BY.get, [GRANT, ...refusals, `200 1 ${take(B)}`, ...lines, `${ms} 1 get k`])).toBe(expected);
  });

  it('proves nothing where free locks are deleted too', () => {
    expect(play(BY.del, ['-500 2 del k', GRANT, '2000 1 del k'])).toBe(`not_holder ${LIKELY}`);
  });

  it.each<[string, keyof typeof BY, string[], string]>([
    ['its script', 'script', [`2000 1 ${vainScript('web-7')}`], PROVEN],
    ['its script on another connection', 'script', [`2000 3 ${vainScript('web-7')}`], LIKELY],
    [
      'its script that frees the next holder',
      'script',
      [`1500 2 ${take('web-7')}`, `2000 1 ${script('web-7')}`],
      PROVEN,
    ],
    ['a script that reads no value', 'script', ['2000 9 evalsha s 1 k web-7 | type k'], ''],
    ['the check of a PHP session', 'session', ['2000 1 get k'], 'lost:check:only_sender'],
  ])('with a token that is not random: %s', (_, recipe, lines, expected) => {
    expect(play(BY[recipe], [`0 1 ${take('web-7')}`, ...lines], { token: 'web-7' })).toBe(expected);
  });
});

it.each([
  ['the connection of the grant, as Spring does in a transaction', 1, true],
  ['another connection', 2, false],
])(
  'knows whether a late holder would be recognised, if holders read on %s',
  (_, reader, isKnownByConnection) => {
    const { events, finish } = tracing();
    const hold = (n: number) => [
      `${n}000 1 ${take(A + n)}`,
      `${n}100 2 watch k`,
      `${n}101 ${reader} get k`,
      `${n}102 2 del k`,
    ];
    finish([1, 2, 3, 4, 5, 6].flatMap(hold));
    expect(events.at(-1)).toMatchObject({ kind: 'released', isKnownByConnection });
  },
);

describe('a lock that somebody else deletes', () => {
  const WAYS = [['100 9 get k', '101 9 del k'], ['100 1 del k'], ['100 9 del k']];

  it.each(WAYS)('by "%s" is lost when its holder’s unlock returns 0, also much later', (...lines) => {
    for (const ms of [500, 40_000, 300_000])
      expect(play(BY.script, [GRANT, ...lines, `${ms} 1 ${vainScript(A)}`])).toBe('lost:release:token');
    expect(play(BY.script, [GRANT, ...lines])).toBe('');
  });

  it('is lost after a DEL of the application that lacks the usual GET', () => {
    expect(play(BY.get, [GRANT, '100 2 del k', '500 1 get k'])).toBe(PROVEN);
  });

  it.each(['del', 'get'] as const)('is lost when its holder sends its usual %s', (recipe) => {
    expect(play(BY[recipe], [GRANT, '100 9 del k', `500 1 ${recipe} k`])).toBe(PROVEN);
    expect(play(BY[recipe], [GRANT, '100 9 del k'])).toBe('');
  });
});

describe('an unlock that returns 0 without a loss', () => {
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
    ['a wrapped value', [`0 1 ${take(`"${A}"`)}`, `99 1 ${vainScript(A)}`], 'wrong_token'],
    ['a wrapped argument', [GRANT, `99 1 ${vainScript(`"${A}"`)}`], 'wrong_token'],
    ['a new token for the release', [GRANT, `99 1 ${vainScript(B)}`], 'wrong_token'],
    ['a refused caller', [GRANT, `9 2 ${take(B)}`, `10 2 ${vainScript(B)}`], 'not_holder'],
    ['a second release', [GRANT, `9 1 ${script(A)}`, `10 1 ${vainScript(A)}`], 'not_holder'],
    [
      'the clean-up of redlock',
      [GRANT, `9 2 evalsha a 1 k ${B} 1000 | exists k`, `10 2 ${vainScript(B)}`],
      '',
    ],
    ['the clean-up of redsync', [GRANT, `9 2 ${take(REDSYNC)}`, `10 2 ${vainScript(REDSYNC)}`], ''],
    ['a library with a new number for each attempt', [GRANT, ...spin(['17', '52', '38'])], ''],
    ['a library with a new random token for each attempt', [GRANT, ...spin([`${B}1`, `${B}2`, B])], ''],
    ['a library that keeps its token', [GRANT, ...spin([B, B, B])], ''],
    [
      'a refused caller, while another connection asks',
      [GRANT, `9 2 ${take(B)}`, `10 2 ${vainScript(B)}`, `20 3 ${take(`${B}1`)}`],
      'not_holder',
    ],
    [
      'a refused caller that asks again only later',
      [GRANT, `9 2 ${take(B)}`, `10 2 ${vainScript(B)}`, `1300 2 ${take(`${B}1`)}`],
      'not_holder',
    ],
    [
      'two refused callers on one connection',
      [
        GRANT,
        `8 2 ${take(B)}`,
        `9 2 ${take(`${B}1`)}`,
        `10 2 ${vainScript(B)}`,
        `11 2 ${vainScript(`${B}1`)}`,
      ],
      'not_holder not_holder',
    ],
    ['a script that asks for the owner', [GRANT, `9 2 evalsha c 1 k ${B} | get k`], ''],
    [
      'a late release that is repeated',
      [GRANT, `2000 1 ${vainScript(A)}`, `2200 1 ${vainScript(A)}`],
      'lost:release:token',
    ],
  ])('%s', (_, lines, expected) => {
    expect(play(BY.script, lines)).toBe(expected);
  });
});

describe('a holder that comes back after its own release', () => {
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
      'to release it, while another has the lock',
      [NEXT, `2000 1 ${vainScript(A)}`],
      'early_release not_holder',
    ],
    [
      'to renew it, again and again',
      [NEXT, `2000 1 ${vainRenewal}`, `3000 1 ${vainRenewal}`],
      'early_release',
    ],
    ['with DELEX', [NEXT, `2000 1 delex k IFEQ ${A}`], 'early_release not_holder'],
    ['with SET IFEQ', [NEXT, `2000 1 set k ${A} IFEQ ${A} PX 1000`], 'early_release'],
    ['after many other holds', [NEXT, ...elsewhere(2500), `2000 1 ${vainRenewal}`], 'early_release'],
    ['after more holds than are remembered', [NEXT, ...elsewhere(5000), `2000 1 ${vainRenewal}`], ''],
    ['to release it within a second', [NEXT, `1100 1 ${vainScript(A)}`], 'not_holder'],
    ['with a renewal that was in flight', [NEXT, `201 1 ${vainRenewal}`], ''],
    ['while the lock is free', [`2000 1 ${vainScript(A)}`], 'not_holder'],
    ['to ask who has the lock', [NEXT, `2000 1 eval redis.call('get') 1 k ${A} | get k`], ''],
    ['for another key', [`200 2 set k2 ${B} NX PX 9000`, `2000 1 evalsha x 1 k2 ${A} 1000 | get k2`], ''],
    ['after a refused attempt', [NEXT, `1990 1 ${take(A)}`, `2000 1 ${vainScript(A)}`], 'not_holder'],
  ])('%s', (_, lines, expected) => {
    expect(play(BY.script, [...RELEASED, ...lines])).toBe(expected);
  });

  it.each([A, 'web-7:4711'])('is only a second release if all its holds have the token %s', (token) => {
    const lines = [`0 1 ${take(token)}`, `100 1 ${script(token)}`, NEXT, `2000 1 ${vainScript(token)}`];
    expect(play(BY.script, lines, { token })).toBe('not_holder');
  });

  it('is not judged before a few holds have shown whether tokens are reused', () => {
    expect(tracing().finish([...RELEASED, NEXT, `2000 1 ${vainRenewal}`])).not.toContain('early_release');
  });
});

describe('a new value in a held lock', () => {
  const on = (ms: number, client: number, lines: string[]) => lines.map((line) => `${ms} ${client} ${line}`);
  const swap = (value: string) => ['watch k', 'get k', 'multi', `setex k 1 ${value}`, 'exec'];
  const PLACEHOLDER = '0 1 setnx k none';

  it.each<[string, number, string[]]>([
    ['completes its placeholder', 1, [PLACEHOLDER, ...on(3, 1, swap('pid-1'))]],
    ['is interrupted by a waiter', 1, [PLACEHOLDER, ...on(3, 1, swap('pid-1')).toSpliced(2, 0, '3 2 get k')]],
    ['wins the race for a placeholder', 2, [PLACEHOLDER, '1 2 setnx k none', ...on(3, 2, swap('pid-2'))]],
    ['writes the same name again', 1, [`0 1 ${take('pid-1')}`, ...on(500, 1, swap('pid-1'))]],
    ['changes its random token', 1, [GRANT, ...on(500, 1, swap(B))]],
  ])('continues the hold of a caller that %s', (_, holder, lines) => {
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
    ['its new lease ends', [PLACEHOLDER, ...on(3, 1, swap('pid-1'))]],
    ['another connection writes it', [`0 1 ${take('pid-1')}`, ...on(500, 2, swap('pid-2'))]],
    ['another takes over an old lock without expiry', [PLACEHOLDER, ...on(1500, 2, swap('pid-2'))]],
    ['it is written without a transaction', [GRANT, '500 1 get k', `500 1 setex k 9 ${B}`]],
  ])('hides no loss if %s', (_, lines) => {
    expect(play(BY.watch, [...lines, ...on(2000, 1, ['watch k', 'get k', 'unwatch'])])).toMatch(
      /^lost:release/,
    );
  });

  it('hides no loss that a token proves on a shared connection', () => {
    const lines = [GRANT, ...on(500, 1, swap(B)), `600 1 ${vainScript(A)}`];
    expect(play(BY.script, lines)).toBe('lost:release:token');
  });
});
