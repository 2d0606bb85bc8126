import { expect, it } from 'vitest';
import { UNREAD } from '../../../../exporter/libraries/lock-reader.js';
import type { SampledLocks } from '../../../../exporter/sources/sweep/sampler.js';
import {
  answerLocks,
  createTextDigest,
  type LocksSource,
} from '../../../../exporter/store/queries/locks-answer.js';

type Lock = SampledLocks['locks'][number];

const KNOWN = { app: 'shop', instance: 'shop-1', fence: 7, producer: 'p' };
const LOCK: Lock = {
  lock: '0123456789abcdef',
  resource: 'stock',
  type: 'string',
  leftMs: 1200,
  owner: 'aaaaaaaaaaaaaaaa',
  firstSeenUs: 1,
  lastSeenUs: 2,
  heldMs: 1,
  renewals: 0,
  waiters: null,
  facts: { ...UNREAD, holders: 1 },
  key: Buffer.from('lock:stock:1'),
};

function shownOf(change: Partial<Lock>, revealKeys = false) {
  const source: LocksSource = {
    state: () => ({ status: 'ok', reason: undefined, last: { takenAtMs: 5, truncated: false } }),
    find: () => ({ matching: 1, locks: [{ ...LOCK, ...change }] }),
    findKeys: () => ({ matching: 0, locks: [] }),
  };
  const holderOf = (owner: string) => (owner === LOCK.owner ? KNOWN : undefined);
  const options = { revealKeys, holderOf, clientsOf: () => [], digestOf: createTextDigest() };
  return answerLocks({ limit: 1 }, 'orders', source, options).locks[0];
}

it('the locks API names a lock’s holder only if a client reported that owner', () => {
  expect(shownOf({})?.holder).toEqual({ app: 'shop', instance: 'shop-1', fence: 7 });
  expect([shownOf({ owner: 'bbbbbbbbbbbbbbbb' })?.holder, shownOf({ owner: null })?.holder]).toEqual([
    null,
    null,
  ]);
});

it('the locks API marks a lock as expired only if no lease is left, not if it has time left or no expiry', () => {
  expect([1200, 0, null].map((leftMs) => shownOf({ leftMs })?.expired)).toEqual([false, true, false]);
});

it('the locks API includes the key only when keys are revealed', () => {
  expect(JSON.stringify(shownOf({}))).not.toContain('lock:stock:1');
  expect(shownOf({}, true)).toMatchObject({ key: 'lock:stock:1', expired: false });
});

it('the locks API hashes a holder’s host and process unless keys are revealed, but always shows the grant time', () => {
  const owner = { host: 'büro-1', process: '4711', startedAtMs: 5 };
  const facts = { ...UNREAD, library: 'shedlock', holders: 1, owner };
  const hidden = shownOf({ facts });
  expect(hidden).toMatchObject({ library: 'shedlock', ownerInfo: { startedAtMs: 5 } });
  expect(JSON.stringify(hidden)).not.toMatch(/ro-1|4711/);
  expect(hidden?.ownerInfo?.host).toMatch(/^[0-9a-f]{16}$/);
  expect(shownOf({ facts }, true)?.ownerInfo).toEqual({ host: 'büro-1', process: '4711', startedAtMs: 5 });
});

it('a text digest is stable within one run, and differs between texts and between runs', () => {
  const [digestOf, ofNextRun] = [createTextDigest(), createTextDigest()];
  const [first, again, other, next] = [digestOf('a'), digestOf('a'), digestOf('b'), ofNextRun('a')];
  expect([again === first, other === first, next === first]).toEqual([true, false, false]);
});
