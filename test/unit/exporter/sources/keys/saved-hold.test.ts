import { expect, it } from 'vitest';
import { KeyspacePart } from '../../../../../exporter/sources/keys/known-key.js';
import { restoreHold, savedHoldSchema, saveHold } from '../../../../../exporter/sources/keys/saved-hold.js';
import { FakeClock } from '../../../../support/clocks.js';

const AT_MS = 1_796_000_000_000;
const TIME = { atMs: AT_MS, serverUs: AT_MS * 1000 };

it.each([{ app: 'shop', instance: 'pod-1' }, undefined])(
  'keeps the sender %j through two restarts',
  (sender) => {
    const clock = new FakeClock(AT_MS);
    const saved = savedHoldSchema.parse({
      key: 'lock:stock:1',
      owner: '0123456789abcdef',
      type: 'string',
      isOwnerReused: false,
      isMarked: true,
      sender,
      leftMs: 5000,
      leaseMs: 5000,
      since: TIME,
      lastSeen: TIME,
      watched: { isGrantSeen: true, renewals: 0 },
      heardAtMs: AT_MS,
      data: { name: null, fullFlushes: 0, flushes: 0, countsFlushes: true },
    });
    const restored = restoreHold(saved, { resource: 'stock', part: new KeyspacePart() }, clock);
    expect(restored.key.facts.owner).toEqual(sender && { sender });
    expect(saveHold(restored, clock)).toEqual(saved);
  },
);
