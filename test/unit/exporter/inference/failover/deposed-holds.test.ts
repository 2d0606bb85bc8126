import { expect, it } from 'vitest';
import { DeposedHolds } from '../../../../../exporter/inference/failover/deposed-holds.js';
import type { ObservedEvent } from '../../../../../exporter/model/events.js';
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

it.each([
  ['a change notification', false],
  ['a scan just before the notification', true],
])(
  'a Redisson lock still held on the old master is reported as dropped when the new master grants it, as seen by %s',
  (_, isSwept) => {
    const reply = [`${seededUuid()}:1`, '1'].map((text) => Buffer.from(text));
    const held: LiveKey = { state: 'there', type: 'hash', leftMs: 30_000, owner: null, reply };
    const events: ObservedEvent[] = [];
    const view: KeyspaceView = new KeyspaceView(
      () => 'stock',
      (event) => holds.fromNew(event),
    );
    const holds = new DeposedHolds({
      view,
      emit: (event) => events.push(event),
      onStranded: () => {},
      clock: { monoMs: () => 2000 },
    });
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
