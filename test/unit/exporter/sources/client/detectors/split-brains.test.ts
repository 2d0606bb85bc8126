import { describe, expect, it } from 'vitest';
import type { LockEvent } from '../../../../../../contract/wire/event.js';
import type { Finding, SplitBrain, SplitBrainEnd } from '../../../../../../exporter/findings/finding.js';
import { LedgerBench, WALL_MS } from '../batches.js';
import { acquired, release, renewal } from '../events.js';

type Name = 'a' | 'b';
const OWNERS = { a: 'aaaaaaaaaaaaaaaa', b: 'bbbbbbbbbbbbbbbb' } as const;

/** Two clients, each of one server with a clock of its own. A client sends a batch every 200 ms, as one that is busy. */
class Site {
  readonly bench = new LedgerBench();
  readonly found: Finding[] = [];
  readonly #aheadMs: Readonly<Record<Name, number>>;
  readonly #waiting: Record<Name, LockEvent[]> = { a: [], b: [] };

  /** @param aheadMs by how much each server's clock is ahead */
  constructor(aheadMs: Readonly<Record<Name, number>> = { a: 0, b: 0 }) {
    this.#aheadMs = aheadMs;
    // Each client has had a lock before, so that something is known of the clocks.
    for (const name of ['a', 'b'] as const) {
      const before = { owner: `000000000000000${name}`, lock: `000000000000000${name}` };
      this.#report(name, acquired({ ...this.#stamp(name), ...before }));
    }
    this.pass(1000);
  }

  pass(ms: number): void {
    const endMs = this.bench.nowMs + ms;
    while (this.bench.nowMs < endMs) {
      this.bench.nowMs += 100;
      const name = this.bench.nowMs % 200 === 0 ? 'a' : 'b';
      const events = this.#waiting[name].splice(0);
      this.found.push(...this.bench.send(name, { events, serverId: `server${name}` }));
    }
  }

  grant(name: Name, change = {}): void {
    this.#report(name, acquired({ ...this.#stamp(name), leaseMs: 5000, ...change }));
  }

  renew(name: Name): void {
    this.#report(name, renewal({ ...this.#stamp(name), outcome: 'renewed', leaseMs: 5000, leftMs: 3000 }));
  }

  release(name: Name, change = {}): void {
    const stamp = this.#stamp(name);
    this.#report(
      name,
      release({ ...stamp, settledUs: stamp.serverUs, outcome: 'released', lost: false, ...change }),
    );
  }

  /** Findings of two masters. */
  get split(): (SplitBrain | SplitBrainEnd)[] {
    return this.found.filter((one) => one.kind === 'split_brain' || one.kind === 'split_brain_end');
  }

  #report(name: Name, event: LockEvent): void {
    this.#waiting[name].push(event);
  }

  #stamp(name: Name) {
    const atMs = WALL_MS + this.bench.nowMs;
    const serverUs = (atMs + this.#aheadMs[name]) * 1000;
    return { atMs, serverUs, owner: OWNERS[name], fence: serverUs };
  }
}

describe.each([
  ['agree', { a: 0, b: 0 }],
  ['differ by a minute', { a: 0, b: 60_000 }],
  ['differ by a minute the other way', { a: 60_000, b: 0 }],
])('split-brain detection between two masters whose clocks %s', (_, aheadMs) => {
  it('reports a lock granted by both, with both holders, the length and its uncertainty', () => {
    const site = new Site(aheadMs);
    site.grant('a');
    site.pass(1000);
    site.grant('b');
    site.pass(2000);
    site.release('a');
    site.pass(1000);
    site.release('b');
    site.pass(1000);
    expect(site.split).toMatchObject([
      {
        kind: 'split_brain',
        certain: true,
        resource: 'stock',
        holder: { owner: OWNERS.a, producer: 'a', serverId: 'servera' },
        other: { owner: OWNERS.b, producer: 'b', serverId: 'serverb' },
        serverId: 'servera',
      },
    ]);
    const { lengthMs = 0, uncertaintyMs = 0 } = site.split[0] ?? {};
    expect(Math.abs(lengthMs - 2000)).toBeLessThanOrEqual(uncertaintyMs);
    expect(uncertaintyMs).toBeLessThan(1000);
    expect(site.found.filter(({ kind }) => kind === 'overlap')).toEqual([]);
  });

  it('reports a split brain on a renewal while both holds continue, and its length when one of them ends', () => {
    const site = new Site(aheadMs);
    site.grant('a');
    site.pass(1000);
    site.grant('b');
    site.pass(2000);
    site.renew('a');
    site.pass(200);
    expect(site.split).toMatchObject([{ kind: 'split_brain', certain: true, holder: { owner: OWNERS.a } }]);
    for (const name of ['b', 'a', 'b'] as const) {
      site.renew(name);
      site.pass(1000);
    }
    expect(site.split).toHaveLength(1);
    site.release('b');
    site.pass(1000);
    site.release('a');
    site.pass(1000);
    expect(site.split).toMatchObject([{ kind: 'split_brain' }, { kind: 'split_brain_end', certain: true }]);
    const { lengthMs = 0, uncertaintyMs = 0 } = site.split[1] ?? {};
    expect(Math.abs(lengthMs - 5200)).toBeLessThanOrEqual(uncertaintyMs);
  });

  it('reports a split brain even when one holder’s release fails because its master was demoted', () => {
    const site = new Site(aheadMs);
    site.grant('b');
    site.pass(1000);
    site.grant('a');
    site.pass(1000);
    site.release('a', { outcome: 'error', reason: 'readonly' });
    site.pass(1000);
    site.release('b');
    site.pass(1000);
    expect(site.split).toMatchObject([
      { kind: 'split_brain', certain: true, holder: { owner: OWNERS.b }, other: { owner: OWNERS.a } },
    ]);
  });

  it('reports nothing after an orderly failover, where the old hold was released before the new grant', () => {
    const site = new Site(aheadMs);
    site.grant('a');
    site.pass(1000);
    site.release('a');
    site.pass(100);
    site.grant('b');
    site.pass(1000);
    site.release('b');
    site.pass(1000);
    expect(site.split).toEqual([]);
  });

  it('reports nothing after a failover that lost the key, where the old master confirms nothing more', () => {
    const site = new Site(aheadMs);
    site.grant('a');
    site.pass(3000);
    site.grant('b');
    site.pass(1000);
    site.release('a', { outcome: 'stolen', serverId: 'serverb' });
    site.pass(1000);
    site.release('b');
    site.pass(1000);
    expect(site.split).toEqual([]);
  });

  it('reports nothing when the first lease ended before the second grant', () => {
    const site = new Site(aheadMs);
    site.grant('a');
    site.pass(6000);
    site.grant('b');
    site.pass(1000);
    site.release('a', { outcome: 'expired' });
    site.pass(1000);
    site.release('b');
    site.pass(1000);
    expect(site.split).toEqual([]);
  });
});

describe('split-brain detection with independent masters, as in Redlock', () => {
  const MASTERS = ['m1', 'm2', 'm3'];

  it('reports nothing when one client takes the lock on all of them with one token', () => {
    const site = new Site();
    for (const serverId of MASTERS) site.grant('a', { serverId });
    site.pass(1000);
    for (const serverId of MASTERS) site.release('a', { serverId });
    site.pass(1000);
    expect(site.split).toEqual([]);
  });

  it('reports nothing when another client gets the lock on a minority of them meanwhile', () => {
    const site = new Site();
    for (const serverId of MASTERS) site.grant('a', { serverId });
    site.pass(1000);
    site.grant('b', { serverId: 'm4' });
    site.pass(1000);
    site.release('b', { serverId: 'm4' });
    site.pass(1000);
    for (const serverId of MASTERS) site.release('a', { serverId });
    site.pass(1000);
    expect(site.split).toEqual([]);
  });
});

describe('an overlap on two masters that is shorter than the uncertainty of their clocks', () => {
  it('is reported as a likely split brain, not a certain one', () => {
    const site = new Site();
    site.grant('a');
    site.pass(1000);
    site.grant('b');
    site.pass(200);
    site.release('a');
    site.pass(1000);
    site.release('b');
    site.pass(1000);
    expect(site.split).toMatchObject([{ kind: 'split_brain', certain: false }]);
  });
});
