import { describe, expect, it } from 'vitest';
import { lockKeys, prefixPattern } from '../../../../exporter/libraries/patterns.js';

describe('the combined SCAN pattern', () => {
  it.each([
    [['lock:'], 'lock:*'],
    [['lock:', 'bull:'], '[lb][ou][cl][kl]:*'],
    [['lock:', 'l*'], 'l[o\\*]*'],
    [['lock:', 'lock:pay:'], 'lock:*'],
    [['a]', 'b-', 'c^'], '[abc][\\]\\-\\^]*'],
    [['lo?k'], 'lo\\?k*'],
  ])('of the key prefixes %j is %s', (prefixes, pattern) => {
    expect(String(lockKeys(prefixes.map(prefixPattern)).pattern)).toBe(pattern);
  });
});

it('duplicate key prefixes, and those covered by a shorter prefix, are dropped', () => {
  const { prefixes } = lockKeys([prefixPattern('lock:pay:'), prefixPattern('lock:'), prefixPattern('lock:')]);
  expect(prefixes.map(String)).toEqual(['lock:']);
});

it('key prefixes match byte for byte, and never match a fencing counter key', () => {
  const { matches } = lockKeys([prefixPattern('schloß:'), prefixPattern('app:')]);
  expect(matches(Buffer.from('schloß:1').toString('latin1'))).toBe(true);
  expect(matches('schlos:1')).toBe(false);
  expect(matches('app:1')).toBe(true);
  expect(matches('app:redis-lock-fence:{app:1}')).toBe(false);
});
