import { expect, it } from 'vitest';
import type { ObservedEvent } from '../../../../../exporter/model/events.js';
import { DeposedHolds } from '../../../../../exporter/sources/failover/deposed-holds.js';
import { KeyspaceView } from '../../../../../exporter/sources/keys/keyspace.js';
import { KeyspacePart } from '../../../../../exporter/sources/keys/known-key.js';
import type { LiveKey } from '../../../../../lua/exporter/sampling-scripts.js';
import { seededUuid } from '../../../../support/ids.js';

const KEY = 'lock:stock:9';

const readAt = (monoMs: number) => ({ monoMs, serverUs: monoMs * 1000 });
const changedAt = (monoMs: number) => ({
  ...readAt(monoMs),
  notBeforeUs: (monoMs - 100) * 1000,
  heardUs: monoMs * 1000,
  writes: 1,
});

function makeHolds(monoMs: () => number) {
  const events: ObservedEvent[] = [];
  const view: KeyspaceView = new KeyspaceView(
    () => 'stock',
    (event) => holds.fromNew(event),
  );
  const emit = (event: ObservedEvent) => events.push(event);
  const holds = new DeposedHolds({ view, emit, onStranded: () => {}, clock: { monoMs } });
  return { events, view, holds };
}

it.each([
  ['a change notification', false],
  ['a scan just before the notification', true],
])(
  'a Redisson lock still held on the old master is reported as dropped when the new master grants it, as seen by %s',
  (_, isSwept) => {
    const reply = [`${seededUuid()}:1`, '1'].map((text) => Buffer.from(text));
    const held: LiveKey = { state: 'there', type: 'hash', leftMs: 30_000, owner: null, reply };
    const { events, view, holds } = makeHolds(() => 2000);
    const [onOld, onNew] = [new KeyspacePart(), new KeyspacePart()];
    for (const part of [onOld, onNew]) part.beginRound();
    holds.view.follow(onOld, KEY, held, changedAt(1000));
    if (isSwept) view.see(onNew, KEY, held, readAt(1995));
    view.follow(onNew, KEY, held, changedAt(2000));
    expect(events.filter(({ kind }) => kind === 'dropped')).toMatchObject([
      { key: KEY, failover: 'old_master', mayBeOrphan: true },
    ]);
  },
);

it.each([
  ['is no second grant if nobody uses it', 0, ['old'], 0],
  ['is a second grant if its holder releases it there first', 0, ['new', 'old'], 1],
  ['is a second grant if its holder releases it there afterwards', 0, ['old', 'new'], 1],
  ['is a second grant if the new master announced its write', 1, ['old'], 1],
] as const)(
  'another token that is found on the new master during a hold on the old one %s',
  (_, writes, releases, count) => {
    let nowMs = 1000;
    const { events, view, holds } = makeHolds(() => nowMs);
    const masters = { old: [holds.view, new KeyspacePart()], new: [view, new KeyspacePart()] } as const;
    for (const [name, [keys, part]] of Object.entries(masters)) {
      const token = seededUuid().replaceAll('-', '');
      const held: LiveKey = {
        state: 'there',
        type: 'string',
        leftMs: 30_000,
        owner: token.slice(0, 16),
        reply: Buffer.from(token),
      };
      part.beginRound();
      keys.follow(part, KEY, held, { ...changedAt(nowMs), writes: name === 'new' ? writes : 1 });
    }
    for (const [keys, part] of releases.map((name) => masters[name])) {
      nowMs += 600;
      keys.follow(part, KEY, { state: 'gone' }, changedAt(nowMs));
    }
    expect(events.filter(({ kind }) => kind === 'dropped')).toMatchObject(
      Array(count).fill({ failover: 'granted_twice' }),
    );
  },
);
