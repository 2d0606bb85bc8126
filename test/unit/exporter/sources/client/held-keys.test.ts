import { expect, it } from 'vitest';
import { lockId } from '../../../../../contract/lock-id.js';
import { Ledger } from '../../../../../exporter/sources/client/ledger.js';
import { holdKey, releaseKey } from '../../../../redis/exporter/sources/sweep/held.js';
import { acquired, BATCH } from './events.js';

const LOCK = lockId('test', 'lock:a');

function held(limits = {}) {
  const ledger = new Ledger(limits, 'test');
  const { heldKeys } = ledger;
  return { ledger, heldKeys, keys: () => heldKeys.list().flatMap((lock) => heldKeys.find(lock)?.name ?? []) };
}

it.each([
  ['is still sampled after only the first has released it', ['one'], ['lock:a']],
  ['is still sampled after only the second has released it', ['two'], ['lock:a']],
  ['is no longer sampled after both have released it', ['two', 'one'], []],
  ['is still sampled after a release by a non-holder', ['three', 'three'], ['lock:a']],
])('a key with two holders %s', (_, releasing, left) => {
  const { ledger, keys } = held();
  for (const owner of ['one', 'two', 'one']) holdKey(ledger, 'lock:a', owner);
  for (const owner of releasing) releaseKey(ledger, 'lock:a', owner);
  expect(keys()).toEqual(left);
});

it('remembers the key of a released lock without sampling it, and keeps sampling that of a client that shut down', () => {
  const { ledger, heldKeys, keys } = held();
  holdKey(ledger, 'lock:a', 'one');
  holdKey(ledger, 'lock:ä', 'two');
  releaseKey(ledger, 'lock:a', 'one');
  ledger.heartbeat({ ...BATCH, seq: 2, closing: true });
  expect([heldKeys.keyOf(LOCK), keys()]).toEqual(['lock:a', [Buffer.from('lock:ä').toString('latin1')]]);
});

it('stops sampling a held key that stays missing, until its lock is acquired again', () => {
  const { ledger, heldKeys, keys } = held();
  holdKey(ledger, 'lock:a', 'one', 'first');
  for (let samples = 0; samples < 12; samples += 1) {
    expect(keys()).toEqual(['lock:a']);
    ledger.heldKeysRead([{ lock: LOCK, resource: 'first', serverUs: 1, serverId: null, state: 'gone' }], 0);
  }
  expect([keys(), heldKeys.resourceOf(Buffer.from('lock:a'))]).toEqual([[], undefined]);
  holdKey(ledger, 'lock:a', 'two', 'second');
  expect([keys(), heldKeys.resourceOf(Buffer.from('lock:a'))]).toEqual([['lock:a'], 'second']);
});

it('neither samples nor shows a reported key that does not match its lock id', () => {
  const { ledger, heldKeys, keys } = held();
  ledger.applyEvent(acquired({ lock: LOCK, keyBase64: btoa('session:1') }), BATCH);
  expect([heldKeys.keyOf(LOCK), keys(), heldKeys.list()]).toEqual([undefined, [], []]);
});

it('evicts a held key when the ledger evicts its hold', () => {
  const { ledger, heldKeys, keys } = held({ maxHolds: 2 });
  for (const key of ['lock:a', 'lock:b', 'lock:c']) holdKey(ledger, key, key);
  expect([keys(), heldKeys.evicted]).toEqual([['lock:b', 'lock:c'], 1]);
});
