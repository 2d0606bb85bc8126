import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { BINDINGS, keysOf } from '../../../lua/bindings.js';
import {
  ACQUIRE_DECODERS,
  CHECK_DECODERS,
  decodeAcquire,
  decodeCheck,
  decodeRelease,
  decodeRenew,
  RELEASE_DECODERS,
  RENEW_DECODERS,
} from '../../../lua/decode.js';
import { decodeFree, FREE_WORDS, freeCommand } from '../../../lua/exporter/free-lock.js';
import { QUERIED, queryArgv, STEPPED, stepArgv } from '../../../lua/exporter/sampling-scripts.js';
import { type Binding, findFaults } from './script-gate.js';

/** Each argument is a value of its own, so that ARGV can be turned back into names. */
const lock = { key: 'key', fenceKey: 'fence', token: 'token' };
const times = { ...lock, leaseMs: 11, fenceTtlMs: 12 };
const step = {
  cursor: '13',
  pattern: 'pattern',
  count: 14,
  without: ['sizes'] as const,
  maxValueBytes: 15,
  names: [],
};
const named = new Map<unknown, string>([
  ['fixed', 'fenceLife'],
  ...Object.entries(times).map(([name, value]) => [String(value), name] as const),
  ...Object.entries(step).map(([name, value]) => [String(value), name] as const),
]);
const names = (argv: readonly unknown[]) =>
  argv.map((value) => named.get(String(value)) ?? `unknown ${value}`);
const keys = keysOf(lock).length;

const bindings: Record<string, Binding> = {
  acquire: {
    args: names(BINDINGS.acquire.argv(times)),
    keys,
    words: Object.keys(ACQUIRE_DECODERS),
    decode: decodeAcquire,
  },
  renew: {
    args: names(BINDINGS.renew.argv(times)),
    keys,
    words: Object.keys(RENEW_DECODERS),
    decode: decodeRenew,
  },
  release: {
    args: names(BINDINGS.release.argv(lock)),
    keys,
    words: Object.keys(RELEASE_DECODERS),
    decode: decodeRelease,
  },
  check: {
    args: names(BINDINGS.check.argv(lock)),
    keys,
    words: Object.keys(CHECK_DECODERS),
    decode: decodeCheck,
  },
  step: { args: names(stepArgv(step)), keys: 0, words: [STEPPED], decode: () => ({ word: STEPPED }) },
  query: {
    args: names(queryArgv({ without: step.without, maxValueBytes: step.maxValueBytes, keys: [] })),
    keys: 0,
    words: [QUERIED],
    decode: () => ({ word: QUERIED }),
  },
  free: {
    args: freeCommand([{ command: ['TIME'] }], [{ command: ['PUBLISH'] }])
      .slice(3)
      .map((json) => (String(json).includes('TIME') ? 'reads' : 'writes')),
    keys: 0,
    words: [...FREE_WORDS],
    decode: decodeFree,
  },
};

/** Texts by file name. */
const TEXTS = new Map(
  ['lua', 'lua/exporter'].flatMap((path) => {
    const folder = new URL(`../../../${path}/`, import.meta.url);
    const files = readdirSync(folder).filter((file) => file.endsWith('.lua'));
    return files.map((file) => [file, readFileSync(new URL(file, folder), 'utf8')] as const);
  }),
);
const readFile = (name: string) => TEXTS.get(`${name}.lua`);
/** The shared parts that come before a script. */
const BEGINNINGS: Readonly<Record<string, string | string[]>> = {
  step: 'readings',
  query: 'readings',
  renew: ['own', 'fence-life'],
  release: ['own', 'fence-life'],
  check: 'own',
};
const read = (name: string) => [BEGINNINGS[name] ?? [], name].flat().map(readFile).join('');
const bind = (name: string): Binding => {
  const binding = bindings[name];
  if (!binding) throw new Error(`${name}.lua has no binding`);
  return binding;
};

describe('the header comment, body and TypeScript binding of each Lua script', () => {
  const files = [...TEXTS.keys()].filter(
    (file) => !Object.values(BEGINNINGS).flat().includes(file.replace('.lua', '')),
  );

  it('every script has a binding, and every binding has a script', () => {
    expect(files.map((file) => file.replace('.lua', '')).sort()).toEqual(Object.keys(bindings).sort());
  });

  it.each(files)('agree with each other in %s', (file) => {
    const name = file.replace('.lua', '');
    expect(findFaults(read(name), bind(name))).toEqual([]);
  });
});

describe('the consistency check of Lua scripts fails for', () => {
  const cases: { fault: string; script: string; from: string | RegExp; to: string; says: string }[] = [
    { fault: 'a shebang', script: 'acquire', from: /^/, to: '#!lua\n', says: 'shebang' },
    {
      fault: 'a header without a purpose line',
      script: 'acquire',
      from: /^-- .*\n/,
      to: '',
      says: 'no purpose line',
    },
    {
      fault: 'a key that the header lacks',
      script: 'renew',
      from: /^-- KEYS\[2\].*\n/m,
      to: '',
      says: 'KEYS[2] is used but not documented',
    },
    {
      fault: 'a key that is never used',
      script: 'renew',
      from: 'KEYS[1], KEYS[2]',
      to: 'KEYS[1]',
      says: 'KEYS[2] is documented but not used',
    },
    {
      fault: 'an argument that the header lacks',
      script: 'acquire',
      from: 'ARGV[2], ARGV[3]',
      to: 'ARGV[2], ARGV[4]',
      says: 'ARGV[4] is used but not documented',
    },
    {
      fault: 'an argument that is never read',
      script: 'acquire',
      from: 'ARGV[2], ARGV[3]',
      to: 'ARGV[2]',
      says: 'ARGV[3] is documented but not used',
    },
    {
      fault: 'a duration argument without a documented range',
      script: 'renew',
      from: ', integer, 1 to 86400000',
      to: '',
      says: 'leaseMs has no range',
    },
    {
      fault: 'a reply that the header lacks',
      script: 'check',
      from: /^-- REPLY held.*\n/m,
      to: '',
      says: 'held is a reply that the header lacks',
    },
    {
      fault: 'a reply that is never given',
      script: 'check',
      from: "return 'held '",
      to: "return 'stolen '",
      says: 'held is a reply in the header only',
    },
    {
      fault: 'a reply that is not decoded',
      script: 'release',
      from: /released/g,
      to: 'freed',
      says: 'freed is not decoded',
    },
    {
      fault: 'a decoded reply that the header does not list',
      script: 'release',
      from: /released/g,
      to: 'freed',
      says: 'released is decoded but not in the header',
    },
    {
      fault: 'a reply with a field too many',
      script: 'renew',
      from: 'renewed <serverUs>',
      to: 'renewed <serverUs> <leftMs>',
      says: 'cannot read "renewed 17 17"',
    },
    {
      fault: 'a field wrongly called optional',
      script: 'renew',
      from: 'renewed <serverUs>',
      to: 'renewed <serverUs|->',
      says: 'cannot read "renewed -"',
    },
    {
      fault: 'a write in a script whose header says WRITES no',
      script: 'check',
      from: "local left = redis.call('PTTL', lock)",
      to: "local left = redis.call('DEL', lock)",
      says: 'WRITES no, the body says yes',
    },
    {
      fault: 'a missing WRITES line',
      script: 'check',
      from: /^-- WRITES no\n/m,
      to: '',
      says: 'WRITES undefined',
    },
    {
      fault: 'a Redis command that is not classified as a read or a write',
      script: 'check',
      from: "'PTTL'",
      to: "'TTL'",
      says: 'does not know TTL',
    },
    {
      fault: 'a read after a write',
      script: 'release',
      from: "redis.call('DEL', lock)",
      to: "redis.call('DEL', lock)\nredis.call('TIME')",
      says: 'writes before its last read',
    },
    {
      fault: 'a read after a write inside a function',
      script: 'release',
      from: /redis\.call\('DEL', lock\)/,
      to: "local function look()\n  return redis.call('TIME')\nend\nredis.call('DEL', lock)\nlook()",
      says: 'writes before its last read',
    },
  ];

  it.each(cases)('$fault', ({ script, from, to, says }) => {
    const source = read(script);
    const broken = source.replace(from, to);
    expect(broken).not.toBe(source);
    expect(findFaults(broken, bind(script)).join('\n')).toContain(says);
  });

  it('a binding with arguments in another order', () => {
    const swapped = { ...bind('acquire'), args: ['token', 'fenceTtlMs', 'leaseMs'] };
    expect(findFaults(read('acquire'), swapped).join()).toContain('the binding sends ARGV');
  });

  it('a binding with another number of keys', () => {
    expect(findFaults(read('acquire'), { ...bind('acquire'), keys: 1 })).toEqual([
      'the binding sends 1 KEYS, the header has 2',
    ]);
  });
});
