import { describe, expect, it } from 'vitest';
import { makeSite } from './site.js';

const KEY = 'lock:a';
const OPTIONS = { leaseMs: 5000, waitMs: 20_000 };

describe.each(['plain', 'fair', 'read', 'reentrant'] as const)(
  'a %s lock that a blocked Redis grants late',
  (type) => {
    it.each([
      ['after attempts that timed out', 1000],
      ['within the time limit of one command', 10_000],
    ])('has the rest of its lease, and never more, %s', async (_, commandTimeoutMs) => {
      const { open, play, link, time, server } = makeSite();
      const client = open({ commandTimeoutMs });
      link.blockedUntilMs = time.nowMs + 3200;
      const [leftMs, trueMs] = await play(() =>
        (type === 'plain' ? client : client[type]).withLock(KEY, OPTIONS, (lease) => [
          lease.remainingMs(),
          Number(server.endMsOf(KEY)) - server.nowMs(),
        ]),
      );
      expect(leftMs).toBeLessThanOrEqual(Number(trueMs));
      expect(leftMs).toBeGreaterThan(4000);
    });
  },
);
