import { describe, expect, it } from 'vitest';
import { makeSite } from './site.js';

const KEY = 'lock:a';

describe.each(['plain', 'fair', 'read', 'reentrant'] as const)(
  'work under a %s lock has most of its lease, and never more than in Redis',
  (type) => {
    it.each([
      [
        'if Redis grants it after attempts that timed out',
        { commandTimeoutMs: 1000, waitMs: 20_000, blockedMs: 3200, delayMs: 1 },
      ],
      [
        'if Redis grants its only attempt late',
        { commandTimeoutMs: 10_000, waitMs: 0, blockedMs: 3200, delayMs: 1 },
      ],
      ['if the network is slow', { commandTimeoutMs: 10_000, waitMs: 20_000, blockedMs: 0, delayMs: 900 }],
    ])('%s', async (_, { commandTimeoutMs, waitMs, blockedMs, delayMs }) => {
      const { open, play, link, time, server, sleep } = makeSite();
      const client = open({ commandTimeoutMs });
      Object.assign(link, { blockedUntilMs: time.nowMs + blockedMs, delayMs });
      const spareMs = await play(() =>
        (type === 'plain' ? client : client[type]).withLock(KEY, { leaseMs: 5000, waitMs }, async (lease) => {
          await sleep(3900);
          return Number(server.endMsOf(KEY)) - server.nowMs() - lease.remainingMs();
        }),
      );
      expect(spareMs).toBeGreaterThanOrEqual(0);
    });
  },
);
