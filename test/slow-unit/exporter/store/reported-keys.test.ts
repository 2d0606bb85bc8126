import { describe, expect, it } from 'vitest';
import { KeyRequests } from '../../../../exporter/store/hot/key-requests.js';
import { listFixedNames } from '../../../../exporter/text/fixed-names.js';
import { MINUTE } from '../../../simulation/clock.js';
import { busyShop } from '../../../unit/exporter/inference/busy-shop.js';
import { acquired, BATCH } from '../../../unit/exporter/sources/client/events.js';
import { makeStore } from '../../../unit/exporter/store/make-store.js';

/** A pod whose client has learned that its sidecar reads pairs. */
async function podWithSidecar(...flags: string[]) {
  const shop = await busyShop('--sample-mode', 'off');
  // A sidecar shows only minutes that it has seen from their start.
  await shop.pass(MINUTE - (shop.clock.wallMs() % MINUTE));
  const { answers, ...sidecar } = await shop.sidecar('sidecar', ...flags);
  const wishes: unknown[] = [];
  const receive: typeof sidecar.receive = (batch) => {
    const answer = sidecar.receive(batch);
    wishes.push((answer?.body as { pairs?: boolean } | undefined)?.pairs);
    return answer;
  };
  const take = shop.pod('a', 'heard', { receive } as typeof shop.exporter);
  take('lock:start:1', 1);
  await shop.pass(2000);
  return { ...shop, take, answers, wishes };
}

describe('the key of a hot lock in a sidecar’s API', () => {
  it.each([
    ['lock:sale:1', {}],
    ['stock:1', {}],
    ['seat-17', { resource: 'booking' }],
  ])(
    'is shown from the first minute, although holds are short (key %s, acquire options %j)',
    async (key, options) => {
      const { every, take, pass, answers, wishes } = await podWithSidecar('--reveal-keys');
      every(1000, () => take(key, 2, options));
      for (let minute = 0; minute < 3; minute += 1) {
        await pass(MINUTE);
        expect(answers().hot(1).locks).toMatchObject([{ key }]);
      }
      expect(wishes.filter((pairs) => !pairs).length).toBeLessThanOrEqual(1);
    },
  );

  it('is shown by a sidecar whose pod never gets the lock', async () => {
    const { every, hold, take, pass, answers } = await podWithSidecar('--reveal-keys');
    hold('lock:sale:1', 5 * MINUTE, { leaseMs: 6 * MINUTE });
    every(1000, () => take('lock:sale:1', 2));
    await pass(2 * MINUTE);
    expect(answers().hot(1).locks).toMatchObject([{ key: 'lock:sale:1' }]);
  });

  it('is neither shown nor requested from the client unless keys are revealed', async () => {
    const { every, take, pass, answers, wishes } = await podWithSidecar('--reveal-keys=false');
    for (const key of ['lock:sale:1', 'stock:1']) every(1000, () => take(key, 2));
    await pass(2 * MINUTE);
    expect(JSON.stringify(answers().hot(10))).not.toMatch(/sale:1|stock:1/);
    expect(wishes).not.toContain(false);
  });

  it('is kept only if it matches its lock id, and is remembered for minutes after its last use', async () => {
    const { store, clock } = makeStore();
    const { hotKeys, lockOf } = store.state;
    const locks = [lockOf('lock:a:1'), lockOf('lock:b:1')];
    const events = locks.map((lock) =>
      acquired({ lock, owner: lock, attempts: 2, keyBase64: btoa('lock:a:1') }),
    );
    store.clientEvents.applyEvents(events, { ...BATCH, receivedMonoMs: clock.monoMs() });
    for (let minute = 0; minute < 4; minute += 1) {
      await clock.advance(MINUTE);
      hotKeys.publish();
    }
    expect(locks.map((lock) => hotKeys.keyOf(lock))).toEqual(['lock:a:1', undefined]);
  });

  it('is requested in only a few batches of a busy client, even if the client never sends it', () => {
    const requests = new KeyRequests(() => true);
    const batch = Array(1000).fill(acquired());
    const asked = Array.from({ length: 600 }, (_, n) => requests.shouldAsk(batch, n * 100));
    expect(asked.filter(Boolean)).toHaveLength(17);
  });
});

it('a sidecar lists fixed-name keys that share a resource, with rules that give each its own resource', async () => {
  const list = async (...flags: string[]) => {
    const { take, pass, answers } = await podWithSidecar('--reveal-keys', ...flags);
    const users = [...'abcdefghijklmnopqrstuvwxyz'].map((name) => `user:${name}`);
    for (const key of ['jobs:backup', 'jobs:mail', 'lock:payroll', 'alone:one', 'cart:1', ...users])
      take(key, 5);
    for (const key of ['mine:a', 'mine:b']) take(key, 5, { resource: 'mine' });
    await pass(MINUTE);
    const { resources } = answers().resources();
    const rules = listFixedNames(resources, resources).setting.slice(1);
    return {
      rules: rules.map((line) => JSON.parse(line.slice(4))).sort(),
      names: resources.map((one) => one.resource),
    };
  };
  const { rules } = await list();
  expect(rules).toEqual(['jobs:backup=jobs:backup', 'jobs:mail=jobs:mail', 'lock:payroll=payroll']);
  expect(await list(...rules.flatMap((rule) => ['--resource-rule', rule]))).toEqual({
    rules: [],
    names: expect.arrayContaining(['jobs:backup', 'jobs:mail', 'payroll']),
  });
});
