import { createHash } from 'node:crypto';
import { expect, it, vi } from 'vitest';
import { Arguments } from '../../../../../../exporter/inference/trace/rules/arguments.js';
import { digestOf } from '../../../../../../exporter/inference/trace/rules/tokens.js';
import {
  A,
  SELECTION,
  START_US,
  tracing,
  unitOf,
} from '../../../../../unit/exporter/inference/trace/rules/stream.js';

const tokenOf = (name: string) => createHash('md5').update(name).digest('hex');
const keysOf = (count: number) => Array.from({ length: count }, (_, at) => `k${at}`);

const BODIES = {
  reads: (key: string) => `pttl ${key}`,
  compares: (key: string) => `get ${key}`,
  'is refused': (key: string) => `exists ${key}`,
  acquires: (key: string) => `exists ${key} | set ${key} ${tokenOf(key)} px 9000`,
  renews: (key: string) => `get ${key} | pexpire ${key} 9000`,
  releases: (key: string) => `get ${key} | del ${key}`,
};
const TOKENS = {
  'their tokens': (keys: string[]) => keys.map(tokenOf).join(' '),
  'packed tokens': (keys: string[]) => keys.map(tokenOf).join(','),
  'another token': (keys: string[]) => `${keys.join(' ')} ${A}`,
};
const STATES = ['free', 'granted', 'sampled', 'expired'] as const;

/** A list that reports each access, also to its slices. */
function observed(list: readonly string[], onAccess: () => void): readonly string[] {
  return new Proxy(list, {
    get(target, name) {
      onAccess();
      if (name !== 'slice') return Reflect.get(target, name);
      return (from: number, to: number) => observed(target.slice(from, to), onAccess);
    },
  });
}

/** Counts the accesses to the arguments of one script, and the characters that are searched for tokens. */
function workOf(keys: string[], state: (typeof STATES)[number], tokens: string, body: string) {
  const uses = { db: 0, written() {}, deleted() {}, proven() {} };
  const { tracer } = tracing({ selection: { ...SELECTION, uses } });
  tracer.tick(START_US);
  for (const key of state === 'free' ? [] : keys) {
    const holder = {
      owner: digestOf(tokenOf(key)),
      token: undefined,
      library: undefined,
      ownerInfo: undefined,
    };
    const times = { grantedUs: START_US, leaseMs: 9000, expiresUs: START_US + 9e6, renewals: 0 };
    if (state === 'sampled') tracer.seed({ db: 0, key, resource: 'keys', ...holder, ...times });
    else tracer.apply(unitOf(`0 1 set ${key} ${tokenOf(key)} nx px ${state === 'expired' ? 500 : 9000}`));
  }
  const call = unitOf(`2000 1 evalsha abc ${keys.length} ${keys.join(' ')} ${tokens} 9000 | ${body}`);
  let accesses = 0;
  const search = vi.spyOn(String.prototype, 'indexOf');
  tracer.apply({ ...call, args: observed(call.args, () => accesses++) });
  const characters = search.mock.contexts.join('').length;
  search.mockRestore();
  return { accesses, characters };
}

it.each(Object.entries(BODIES))(
  'the tracer’s work grows linearly with the number of keys in a script that %s',
  (_, bodyOf) => {
    for (const state of STATES)
      for (const [form, tokensOf] of Object.entries(TOKENS)) {
        const run = (keys: string[]) => workOf(keys, state, tokensOf(keys), keys.map(bodyOf).join(' | '));
        const [few, many] = [run(keysOf(100)), run(keysOf(400))];
        expect(many.accesses, `${state}, ${form}`).toBeLessThanOrEqual(5 * few.accesses);
        expect(many.characters, `${state}, ${form}`).toBeLessThanOrEqual(5 * few.characters);
      }
  },
);

it('the search for tokens packed into one script argument gives the same result before and after it builds an index', () => {
  const args = new Arguments([`${A}:70,${A}:7,${A}:80`, A, ':9', `\xd9${A}:1`]);
  for (let round = 0; round < 100; round += 1)
    expect([1, 7, 8, 9, 70].filter((thread) => args.hasPacked(`${A}:${thread}`))).toEqual([1, 7, 70]);
});
