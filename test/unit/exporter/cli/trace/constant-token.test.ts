import { expect, it } from 'vitest';
import { A, B } from '../../inference/trace/rules/stream.js';
import { auditFiles, auditJson, monitorLines } from './audit-files.js';

const GRANTS = {
  'SET NX': (token: string) => `set order:lock:1 ${token} NX PX 30000`,
  'a script': (token: string, isGranted: boolean) =>
    `evalsha t 1 order:lock:1 ${token} 30 | setnx order:lock:1 ${token}${isGranted ? ' | expire order:lock:1 30' : ''}`,
};

/** The second caller is refused, and unlocks all the same. */
function capture(take: (token: string, isGranted: boolean) => string, tokenOf: (caller: number) => string) {
  const free = (caller: number, deletes: boolean) =>
    `evalsha r 1 order:lock:1 ${tokenOf(caller)} | get order:lock:1${deletes ? ' | del order:lock:1' : ''}`;
  const isShared = tokenOf(1) === tokenOf(2);
  const round = (ms: number) => [
    `${ms} 1 ${take(tokenOf(1), true)}`,
    `${ms + 100} 2 ${take(tokenOf(2), false)}`,
    `${ms + 200} 2 ${free(2, isShared)}`,
    `${ms + 300} 1 ${free(1, !isShared)}`,
  ];
  return ['OK', ...monitorLines(...[0, 1000, 2000, 3000].flatMap(round))];
}

const CASES = Object.entries(GRANTS).flatMap(([how, take]) =>
  ['1', 'locked', 'true', 'worker-1', A].map((token) => [token, how, take] as const),
);

it.each(CASES)(
  'the MONITOR audit reports losses as unknown when all callers use the same token "%s" and acquire by %s',
  async (token, _, take) => {
    const lines = capture(take, () => token);
    expect((await auditJson(lines)).resources).toMatchObject([{ lossesKnown: false }]);
    expect((await auditFiles([lines])).out).toContain('Losses are unknown, because with a constant token');
  },
);

it.each(Object.entries(GRANTS))(
  'the MONITOR audit reports zero losses when each caller has its own token and acquires by %s',
  async (_, take) => {
    const { resources } = await auditJson(capture(take, (caller) => (caller === 1 ? A : B)));
    expect(resources).toMatchObject([{ lossesKnown: true, lost: 0 }]);
  },
);
