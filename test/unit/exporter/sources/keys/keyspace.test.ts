import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createResourceClassifier } from '../../../../../contract/resource.js';
import { KeyspaceView } from '../../../../../exporter/sources/keys/keyspace.js';
import {
  expiryMonoMs,
  KeyspacePart,
  type KnownKey,
  type ReadingTime,
} from '../../../../../exporter/sources/keys/known-key.js';
import { SnapshotBuilder } from '../../../../../exporter/sources/keys/snapshot.js';
import type { LiveKey } from '../../../../../lua/exporter/sampling-scripts.js';
import { ObservedEvents } from '../../../../support/observed-events.js';
import { live } from '../../../../support/sampled-keys.js';

const NO_LIMIT = 1000;
/** Two owners’ digests. */
const [ONE, TWO] = ['a'.repeat(16), 'b'.repeat(16)];

interface SeenKey {
  readonly name: string;
  readonly live: LiveKey;
}

function key(name: string, leftMs: number | null = null, owner: string | null = ONE): SeenKey {
  return { name: Buffer.from(name).toString('latin1'), live: live(leftMs, owner) };
}

/** The view goes on to change its keys. */
function copyKey(known: KnownKey) {
  const { name, resource, firstSeen } = known;
  return {
    name,
    resource,
    expiresMonoMs: expiryMonoMs(known),
    firstSeenMonoMs: firstSeen.monoMs,
    firstSeenUs: firstSeen.serverUs,
  };
}

function view() {
  const classify = createResourceClassifier();
  const events = new ObservedEvents();
  const keyspace = new KeyspaceView(classify, events.emit);
  const part = new KeyspacePart();
  const see = (seen: SeenKey, time: ReadingTime, at = part) =>
    keyspace.see(at, seen.name, seen.live, time) === 'first';
  const made = {
    see,
    begin: (fresh: boolean, at = part) => (fresh ? at.beginRound() : at.resumeRound()),
    end: (done: boolean, nowMs: number, maxKeys: number, explained = true) => {
      part.end = done ? { kind: 'done', serverUs: nowMs * 1000, isExplained: explained } : { kind: 'cut' };
      keyspace.endSweeps(nowMs, maxKeys);
    },
    values: () => Array.from(keyspace.values(), copyKey),
    changes: () => events.take(),
  };
  const at = (monoMs: number) => ({ monoMs, serverUs: monoMs * 1000 });
  const names = () =>
    made
      .values()
      .map(({ name }) => name)
      .sort();
  return { made, at, names, keyspace, part };
}

describe('the known keys after a sweep', () => {
  it('are exactly the keys that the scan saw, after a complete round', () => {
    const { made, at, names } = view();
    made.begin(true);
    made.see(key('lock:a'), at(0));
    made.see(key('lock:b'), at(0));
    made.end(true, 1, NO_LIMIT);
    made.begin(true);
    made.see(key('lock:b'), at(2));
    made.end(true, 3, NO_LIMIT);
    expect(names()).toEqual(['lock:b']);
  });

  it('include the previous round’s keys after a truncated sweep, until the current round completes', () => {
    const { made, at, names } = view();
    made.begin(true);
    for (const name of ['lock:a', 'lock:y', 'lock:z']) made.see(key(name), at(0));
    made.end(true, 1, NO_LIMIT);
    made.begin(true);
    made.see(key('lock:b'), at(2));
    made.end(false, 3, NO_LIMIT);
    expect(names()).toEqual(['lock:a', 'lock:b', 'lock:y', 'lock:z']);
    made.begin(false);
    made.see(key('lock:z'), at(4));
    made.end(true, 5, NO_LIMIT);
    expect(names()).toEqual(['lock:b', 'lock:z']);
  });

  it('drop keys that a truncated sweep did not reach when they expire or exceed the key limit', () => {
    const { made, at, names } = view();
    made.begin(true);
    made.see(key('lock:short', 5), at(0));
    made.see(key('lock:long', 500), at(0));
    made.end(true, 1, NO_LIMIT);
    made.begin(true);
    made.end(false, 10, NO_LIMIT);
    expect(names()).toEqual(['lock:long']);
    made.begin(false);
    made.see(key('lock:new'), at(11));
    made.end(false, 12, 1);
    expect(names()).toEqual(['lock:new']);
  });

  it.each([
    [2, ['lock:a', 'lock:b', 'found:2', 'found:3']],
    [1, ['found:2', 'found:3']],
  ])('apply the key limit (%d) separately to discovered keys and to user-selected keys', (maxKeys, kept) => {
    const { made, at, names, part, keyspace } = view();
    made.begin(true);
    for (const name of ['lock:a', 'lock:b', 'found:1']) made.see(key(name), at(0));
    made.end(false, 1, NO_LIMIT);
    made.begin(false);
    for (const name of ['found:2', 'found:3']) made.see(key(name), at(2));
    part.end = { kind: 'cut' };
    keyspace.endSweeps(3, maxKeys, (name) => name.startsWith('found:'));
    expect(names()).toEqual([...kept].sort());
  });

  it('are reset without release or expiry events when a node’s data set is replaced', () => {
    const { made, at, names, part } = view();
    made.begin(true);
    for (const name of ['lock:a', 'lock:b']) made.see(key(name, 500), at(0));
    made.end(false, 1, NO_LIMIT);
    part.invalidate();
    expect(names()).toEqual([]);
    made.begin(true);
    made.see(key('lock:b', 500), at(2));
    made.end(false, 3, NO_LIMIT);
    expect(names()).toEqual(['lock:b']);
    made.begin(false);
    made.end(true, 4, NO_LIMIT, false);
    expect([names(), made.changes()]).toEqual([['lock:b'], []]);
  });

  it('count a key that one sweep returns twice only once, with the later expiry', () => {
    const { made, at } = view();
    made.begin(true);
    expect(made.see(key('lock:a', 10), at(0))).toBe(true);
    expect(made.see(key('lock:a', 90), at(1))).toBe(false);
    expect(made.values()).toMatchObject([{ expiresMonoMs: 91, firstSeenMonoMs: 0 }]);
  });

  it('keep a hold’s first-seen time across sweeps, and reset it when the owner changes', () => {
    const { made, at } = view();
    made.begin(true);
    made.see(key('lock:a', null, ONE), at(5));
    made.begin(true);
    made.see(key('lock:a', null, ONE), at(10));
    expect(made.values()).toMatchObject([{ firstSeenUs: 5000 }]);
    made.see(key('lock:a', null, TWO), at(15));
    expect(made.values()).toMatchObject([{ firstSeenUs: 15_000 }]);
  });
});

describe('the keyspace view over several nodes', () => {
  it('keeps one entry, with its age, for a key that moves to another node', () => {
    const { made, at, names, keyspace, part } = view();
    const other = new KeyspacePart();
    made.begin(true);
    made.see(key('lock:a'), at(5));
    made.end(true, 6, NO_LIMIT);
    made.begin(true);
    made.begin(true, other);
    made.see(key('lock:a'), at(10), other);
    other.end = part.end = { kind: 'done', serverUs: 11_000, isExplained: true };
    keyspace.endSweeps(11, NO_LIMIT);
    expect(names()).toEqual(['lock:a']);
    expect(made.values()).toMatchObject([{ firstSeenUs: 5000 }]);
    expect(made.changes()).toEqual([]);
  });

  it('hides the keys of a node that could not be sampled, and restores them with their ages', () => {
    const { made, at, names, part, keyspace } = view();
    made.begin(true);
    made.see(key('lock:a'), at(5));
    made.end(true, 6, NO_LIMIT);
    made.begin(true);
    part.end = { kind: 'failed' };
    keyspace.endSweeps(7, NO_LIMIT);
    expect(names()).toEqual([]);
    made.begin(true);
    made.see(key('lock:a'), at(10));
    made.end(true, 11, NO_LIMIT);
    expect(made.values()).toMatchObject([{ firstSeenUs: 5000 }]);
  });

  it('forgets the keys of a removed node without release or expiry events', () => {
    const { made, at, names, part, keyspace } = view();
    made.begin(true);
    made.see(key('lock:a', 500), at(5));
    part.end = { kind: 'left' };
    keyspace.endSweeps(7, NO_LIMIT);
    expect([names(), made.changes()]).toEqual([[], []]);
  });
});

describe('lock events inferred from sweeps alone', () => {
  const NOTHING = {
    resource: 'default',
    renewals: 0,
    handovers: 0,
    released: 0,
    expired: 0,
  };
  type Sighting = { at: number; leftMs?: number | null; owner?: string | null };

  /** Reads one key, in one sweep for each sighting. A sighting without a TTL finds it gone. */
  function changesOf(sightings: readonly Sighting[], explained = true) {
    const { made, at } = view();
    for (const sighting of sightings) {
      made.begin(true);
      if (sighting.leftMs !== undefined)
        made.see(key('lock:a', sighting.leftMs, sighting.owner ?? ONE), at(sighting.at));
      made.end(true, sighting.at, NO_LIMIT, explained);
    }
    return made.changes();
  }

  it.each<[string, Sighting[], Partial<typeof NOTHING> | undefined]>([
    [
      'a later expiry time as a renewal',
      [
        { at: 0, leftMs: 9000 },
        { at: 5000, leftMs: 9000 },
      ],
      { renewals: 1 },
    ],
    [
      'nothing for an unchanged expiry time',
      [
        { at: 0, leftMs: 9000 },
        { at: 5000, leftMs: 4003 },
      ],
      undefined,
    ],
    [
      'a new owner before the expiry as a release and a handover',
      [
        { at: 0, leftMs: 9000 },
        { at: 5000, leftMs: 9000, owner: TWO },
      ],
      { handovers: 1, released: 1 },
    ],
    [
      'an expiry and a handover when a key seen just before its expiry has a new owner after it',
      [
        { at: 0, leftMs: 9000 },
        { at: 8500, leftMs: 500 },
        { at: 13_500, leftMs: 9000, owner: TWO },
      ],
      { handovers: 1, expired: 1 },
    ],
    [
      'a key that is gone before its expiry as released',
      [{ at: 0, leftMs: 9000 }, { at: 5000 }],
      { released: 1 },
    ],
    [
      'a vanished key that had no expiry as released',
      [{ at: 0, leftMs: null }, { at: 5000 }],
      { released: 1 },
    ],
    [
      'a key seen just before its expiry and gone after it as expired',
      [{ at: 0, leftMs: 9000 }, { at: 8500, leftMs: 500 }, { at: 13_500 }],
      { expired: 1 },
    ],
    [
      'nothing for a key last seen with half its lease left and gone after its expiry',
      [{ at: 0, leftMs: 9000 }, { at: 5000, leftMs: 4000 }, { at: 10_000 }],
      undefined,
    ],
    [
      'nothing for a key with a short lease that was seen only once',
      [{ at: 0, leftMs: 300 }, { at: 5000 }],
      undefined,
    ],
    [
      'no expiry for a new owner’s short lease, whatever the previous owner’s lease was',
      [{ at: 0, leftMs: 9000 }, { at: 5000, leftMs: 500, owner: TWO }, { at: 10_000 }],
      { handovers: 1, released: 1 },
    ],
  ])('count %s', (_what, sightings, change) => {
    expect(changesOf(sightings)).toEqual(change === undefined ? [] : [{ ...NOTHING, ...change }]);
  });

  it('count no release or expiry for a key that disappeared with its server', () => {
    expect(changesOf([{ at: 0, leftMs: 9000 }, { at: 5000 }], false)).toEqual([]);
  });

  it('count neither a renewal nor a handover when the owner cannot be read', () => {
    const { made, at } = view();
    for (const time of [0, 5000]) {
      made.begin(true);
      made.see({ name: 'lock:a', live: live(9000, null, 'hash') }, at(time));
      made.end(true, time, NO_LIMIT);
    }
    expect(made.changes()).toEqual([]);
  });

  it('include a renewal and a release that a recheck between two sweeps finds', () => {
    const { made, at, keyspace } = view();
    made.begin(true);
    made.see(key('lock:a', 9000), at(0));
    made.end(true, 1, NO_LIMIT);
    keyspace.recheck('lock:a', 'pay', live(9000, ONE), at(4000));
    keyspace.recheckGone('lock:a', 6_000_000);
    keyspace.recheckGone('lock:a', 6_000_000);
    expect(made.changes()).toEqual([{ ...NOTHING, resource: 'pay', renewals: 1, released: 1 }]);
  });
});

describe('the sweep’s summary by resource', () => {
  it('has wall times for expiries and the age of the oldest hold', () => {
    const { made, at, keyspace } = view();
    made.begin(true);
    made.see(key('lock:stock:1', 1000), at(0));
    made.see(key('lock:stock:2', 3000), at(500));
    made.see(key('lock:stock:3'), at(700));
    made.see(key('lock:pay:1'), at(900));
    const builder = new SnapshotBuilder();
    for (const known of keyspace.values()) builder.add(known);
    expect(builder.finish({ wallMs: 1_000_000, monoMs: 1000 })).toEqual([
      {
        resource: 'stock',
        keys: 3,
        withoutExpiry: 1,
        oldestHoldS: 1,
        earliestExpiryMs: 1_000_000,
        latestExpiryMs: 1_002_500,
      },
      { resource: 'pay', keys: 1, withoutExpiry: 1, oldestHoldS: 0.1 },
    ]);
  });

  it('has key counts that add up to the distinct keys seen, for any keys', async () => {
    const anyKey = fc.record({ name: fc.string(), leftMs: fc.option(fc.nat(), { nil: null }) });
    await fc.assert(
      fc.property(fc.array(anyKey), (seen) => {
        const { made, at, keyspace } = view();
        made.begin(true);
        for (const { name, leftMs } of seen) made.see(key(`lock:${name}`, leftMs), at(1));
        const builder = new SnapshotBuilder();
        for (const known of keyspace.values()) builder.add(known);
        const summaries = builder.finish({ wallMs: 1, monoMs: 1 });
        const total = summaries.reduce((sum, { keys }) => sum + keys, 0);
        expect(total).toBe(new Set(seen.map(({ name }) => Buffer.from(name).toString('hex'))).size);
        for (const { keys, withoutExpiry } of summaries) expect(withoutExpiry).toBeLessThanOrEqual(keys);
      }),
    );
  });
});
