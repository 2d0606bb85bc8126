import { expect, it } from 'vitest';
import type { LastSample, SamplerState } from '../../../../../exporter/sources/sweep/sampler.js';
import { NO_KEY_MS, UnusedKeys } from '../../../../../exporter/sources/sweep/unused-keys.js';
import { FakeClock } from '../../../../support/clocks.js';

function watch(...keyPrefixes: string[]) {
  const clock = new FakeClock();
  const warned: unknown[] = [];
  const sampling = { status: 'ok' as SamplerState['status'], truncated: false };
  const log = {
    debug: () => {},
    info: () => {},
    warn: (_: string, fields?: object) => warned.push(fields),
    error: () => {},
  };
  const state = () => {
    const last = { truncated: sampling.truncated } as LastSample;
    return { status: sampling.status, reason: undefined, last, skippedTicks: 0, failedLooks: 0 };
  };
  const unused = new UnusedKeys({ keyPrefixes, keyPatterns: [], locksOf: [] }, { clock, log, state });
  return { clock, warned, sampling, unused };
}

it('warns once, immediately, about a key prefix that matches nothing while another prefix has keys', () => {
  const { warned, unused } = watch('lock:', 'lokc:');
  unused.see(Buffer.from('lock:a'));
  unused.check();
  unused.check();
  expect(warned).toEqual([{ prefix: 'lokc:' }]);
});

it('delays the unused-prefix warning while Redis has no locks, and skips a prefix that gets a key meanwhile', async () => {
  const { clock, warned, unused } = watch('lock:', 'lokc:');
  unused.check();
  await clock.advance(NO_KEY_MS - 1);
  expect(warned).toEqual([]);
  unused.see(Buffer.from('lock:a'));
  await clock.advance(1);
  expect(warned).toEqual([{ prefix: 'lokc:' }]);
});

it.each([
  ['fails', { status: 'failed' }],
  ['does not see all keys', { truncated: true }],
] as const)(
  'while sampling %s, the warning about a key prefix that matches nothing is delayed until sampling has recovered',
  async (_, trouble) => {
    const { clock, warned, sampling, unused } = watch('lokc:');
    unused.check();
    Object.assign(sampling, trouble);
    await clock.advance(NO_KEY_MS);
    unused.check();
    expect(warned).toEqual([]);
    Object.assign(sampling, { status: 'ok', truncated: false });
    unused.check();
    await clock.advance(NO_KEY_MS);
    expect(warned).toEqual([{ prefix: 'lokc:' }]);
  },
);
