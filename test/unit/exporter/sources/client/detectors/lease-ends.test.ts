import { describe, expect, it } from 'vitest';
import type { HeldKeyReading } from '../../../../../../exporter/sources/client/held-keys.js';
import { LedgerBench } from '../batches.js';
import { acquired, HOLD, release, renewal } from '../events.js';

const LEASE_MS = 3000;
const NEXT = { owner: 'bbbbbbbbbbbbbbbb', fence: 101, serverUs: 60_000_000, leaseMs: 60_000 } as const;

/** A client without a known server, as on a cluster: only the looks themselves say when the key was there. */
class SilentClient {
  readonly bench = new LedgerBench();
  readonly #grantedMs = this.bench.nowMs;

  constructor(serverId?: string) {
    const batch = { events: [acquired({ serverUs: 1_000_000, leaseMs: LEASE_MS })], serverId };
    this.bench.send('producer-a', batch);
  }

  /** Lets time pass up to so long after the grant, and answers the looks that are wanted by then. */
  lookAt(ms: number, isThere: boolean): readonly string[] {
    this.bench.nowMs = this.#grantedMs + ms;
    const common = { lock: HOLD.lock, resource: 'stock', serverId: 's1', serverUs: 1_000_000 + ms * 1000 };
    const there = { ...common, state: 'there', owner: HOLD.owner, leftMs: LEASE_MS - ms } as const;
    const gone: HeldKeyReading = { ...common, state: 'gone' };
    return this.bench.lookAtEnds(() => (isThere ? there : gone));
  }

  /** What is found when another is granted the lock a minute later. */
  replaced() {
    const found = this.bench.wait(20_000);
    this.bench.send('producer-b', { events: [acquired(NEXT)], serverId: 's1' });
    return [...found, ...this.bench.wait(5000)];
  }
}

describe('sampling the key of a silent client shortly before its lease ends', () => {
  it('repeats in the second half of the lease, and stops when the lease ends or the key is gone', () => {
    const client = new SilentClient();
    expect(client.lookAt(1400, true)).toEqual([]);
    for (const ms of [1500, 2900, 2990]) expect(client.lookAt(ms, true)).toEqual([HOLD.lock]);
    expect(client.lookAt(3000, true)).toEqual([]);
    const released = new SilentClient('s1');
    expect(released.lookAt(2000, false)).toEqual([HOLD.lock]);
    expect(released.lookAt(2100, false)).toEqual([]);
  });

  it.each([
    ['whose server is known', 's1'],
    ['whose server is not known', undefined],
  ])(
    'reports no abandoned hold or other finding if the key disappears before the lease ends, for a client %s',
    (_, serverId) => {
      const client = new SilentClient(serverId);
      client.lookAt(2800, true);
      client.lookAt(2900, false);
      expect(client.replaced()).toEqual([]);
    },
  );

  it('reports a key that stays until the end as abandoned, and as taken over after the next grant', () => {
    const client = new SilentClient('s1');
    client.lookAt(2300, true);
    client.lookAt(2830, true);
    const common = { kind: 'abandoned', certain: true };
    expect(client.replaced()).toMatchObject([
      { ...common, takenOver: false },
      { ...common, takenOver: true },
    ]);
  });

  it.each([
    ['no sample is taken', () => {}],
    ['the last sample is too early', (client: SilentClient) => void client.lookAt(2300, true)],
    [
      'the lease was renewed after the last sample',
      (client: SilentClient) => {
        client.lookAt(2830, true);
        client.bench.send('producer-a', { events: [renewal({ outcome: 'renewed', leaseMs: LEASE_MS })] });
      },
    ],
  ])('reports one uncertain abandoned hold, never taken over, when %s', (_, act) => {
    const client = new SilentClient('s1');
    act(client);
    expect(client.replaced()).toMatchObject([{ kind: 'abandoned', certain: false, takenOver: false }]);
  });

  it('is skipped once the client has reported the release', () => {
    const client = new SilentClient('s1');
    client.bench.send('producer-a', { events: [release({ outcome: 'released', lost: false })] });
    expect(client.lookAt(2800, true)).toEqual([]);
  });
});
