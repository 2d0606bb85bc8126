import { expect, it } from 'vitest';
import { LockReader } from '../../../../exporter/libraries/lock-reader.js';
import { LockRecognizer } from '../../../../exporter/libraries/recognizer.js';
import { KeyspaceView } from '../../../../exporter/sources/keys/keyspace.js';
import { KeyspacePart } from '../../../../exporter/sources/keys/known-key.js';
import { SnapshotBuilder } from '../../../../exporter/sources/keys/snapshot.js';
import { atOnce, ObservedEvents } from '../../../support/observed-events.js';

const OWNER = '285475da-9152-4c83-822a-67ee2f116a79';

/** Samples of one key, 10 s apart, whose expiry is put back to 30 s before each. */
function sampleRenewed(type: 'hash' | 'string', locksOf: readonly string[], name = 'order:1') {
  const events = new ObservedEvents();
  const view = new KeyspaceView(() => 'order', events.emit, new LockReader(new LockRecognizer(locksOf)));
  const part = new KeyspacePart();
  const reply = type === 'hash' ? [Buffer.from(`${OWNER}:52`), Buffer.from('1')] : Buffer.from(OWNER);
  const owner = type === 'hash' ? null : 'a'.repeat(16);
  for (let monoMs = 0; monoMs <= 60_000; monoMs += 10_000) {
    part.beginRound();
    const live = { state: 'there', leftMs: 30_000, type, owner, reply } as const;
    view.see(part, name, live, { monoMs, serverUs: monoMs * 1000 });
    part.end = { kind: 'done', serverUs: monoMs * 1000, isExplained: true };
    view.endSweeps(monoMs, 10);
  }
  const snapshot = new SnapshotBuilder();
  for (const key of view.values()) snapshot.add(key);
  const [resource] = snapshot.finish({ wallMs: 60_000, monoMs: 60_000 });
  return { changes: events.take(), resource };
}

it('scans of a lock with a per-hold token count its renewals and measure its age', () => {
  const { changes, resource } = sampleRenewed('string', []);
  expect(changes).toMatchObject([{ renewals: 6, handovers: 0, released: 0 }]);
  expect(resource).toMatchObject({ oldestHoldS: 60, oldestRenewedHoldS: 60 });
});

it.each([
  ['a Redisson thread id', 'hash', [], 'order:1'],
  ['a Spring lock registry id', 'string', ['spring-integration'], 'order:1'],
  ['a redis-semaphore Mutex id', 'string', [], 'mutex:order:1'],
  ['a python-redis-lock id', 'string', ['python-redis-lock'], 'lock:order:1'],
] as const)(
  'scans do not infer one long renewed hold from a token that is reused across holds: %s',
  (_, type, locksOf, name) => {
    const { changes, resource } = sampleRenewed(type, locksOf, name);
    expect(changes).toEqual([]);
    expect(resource).toMatchObject({ oldestHoldS: 0 });
    expect(resource).not.toHaveProperty('oldestRenewedHoldS');
  },
);

it('while Redis evicts keys, a lock that disappears before its expiry is not counted as released', () => {
  const events = new ObservedEvents();
  const view = new KeyspaceView(() => 'order', events.emit);
  const part = new KeyspacePart();
  part.beginRound();
  const at = (monoMs: number) => ({ monoMs, serverUs: monoMs * 1000 });
  const live = { state: 'there', leftMs: 1000, type: 'string', owner: 'a'.repeat(16) } as const;
  for (const isEvicting of [false, true]) {
    part.isEvicting = isEvicting;
    for (const [name, goneMs] of [
      ['early', 500],
      ['late', 2000],
    ] as const) {
      view.follow(part, name, live, atOnce(at(0)));
      view.follow(part, name, { state: 'gone' }, atOnce(at(goneMs)));
    }
    expect(events.take()).toMatchObject([{ released: isEvicting ? 0 : 1, expired: 1 }]);
  }
});

it('evictions on one cluster node do not stop releases on another node from being counted', () => {
  const events = new ObservedEvents();
  const view = new KeyspaceView((key) => key.toString(), events.emit);
  const parts = { full: new KeyspacePart(), healthy: new KeyspacePart() };
  parts.full.isEvicting = true;
  const live = { state: 'there', leftMs: 1000, type: 'string', owner: 'a'.repeat(16) } as const;
  for (const [name, part] of Object.entries(parts)) {
    part.beginRound();
    view.follow(part, name, live, atOnce({ monoMs: 0, serverUs: 0 }));
    view.follow(part, name, { state: 'gone' }, atOnce({ monoMs: 1, serverUs: 1000 }));
  }
  expect(events.take()).toMatchObject([{ resource: 'healthy', released: 1 }]);
});
