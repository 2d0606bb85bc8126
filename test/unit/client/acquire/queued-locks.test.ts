import { describe, expect, it } from 'vitest';
import { QueuePace } from '../../../../client/acquire/queue.js';
import type { LockClient } from '../../../../client/index.js';
import { makeSite, ROUND_TRIP_MS } from './site.js';

const KEY = 'lock:a';
const OPTIONS = { leaseMs: 60_000, waitMs: 60_000 };

const times = <Item>(length: number, make: () => Item) => Array.from({ length }, make);

describe('the pause of a queued waiter', () => {
  const makePace = () => new QueuePace({ maxWaiters: 1000, waiterTimeoutMs: 3000 });
  const at = (position: number) => ({ position, ticket: position, firstTicket: 1 });

  it.each([
    [1, 50],
    [4, 200],
    [100, 1000],
  ])('at position %i grows to %i ms while the queue stands still', (position, capMs) => {
    const pace = makePace();
    expect(pace.nextCapMs(at(position), 0)).toBe(5 * position);
    expect(pace.nextCapMs(at(position), 60_000)).toBe(capMs);
  });

  it('stays long for a waiter that reaches the front of a slow queue', () => {
    const pace = makePace();
    pace.nextCapMs(at(2), 0);
    expect(pace.nextCapMs({ position: 1, ticket: 2, firstTicket: 2 }, 2000)).toBe(50);
  });

  it('is measured anew when the waiter has lost its position', () => {
    const pace = makePace();
    pace.nextCapMs(at(2), 0);
    expect(pace.nextCapMs(at(10), 4000)).toBe(makePace().nextCapMs(at(10), 0));
  });

  it('does not depend on the number of readers that are ahead with one ticket', () => {
    const behind = (readers: number) =>
      makePace().nextCapMs({ position: readers + 1, ticket: 2, firstTicket: 1 }, 0);
    expect(behind(100)).toBe(behind(2));
  });
});

describe.each(['fair', 'write'] as const)('a %s lock', (type) => {
  async function contend(callers: number, holdMs: number, rounds: number) {
    const { open, play, sleep, now, attempts } = makeSite();
    const order: number[] = [];
    const endMs = await play(async () => {
      const loops = times(callers, open).map(async (client, caller) => {
        for (let round = 0; round < rounds; round += 1)
          await client[type].withLock(KEY, OPTIONS, () => sleep(holdMs).then(() => order.push(caller)));
      });
      return Promise.all(loops).then(now);
    });
    return {
      order,
      busy: (order.length * holdMs) / endMs,
      attemptsPerSecond: (1000 * attempts.length) / endMs,
    };
  }

  it('stays busy while ten processes queue for short holds, and keeps their order', async () => {
    const { order, busy } = await contend(10, 20, 5);
    expect(busy).toBeGreaterThan(0.7);
    expect(order).toEqual(order.map((_, turn) => turn % 10));
  });

  it('is polled about every 25 ms by a waiter behind a long hold', async () => {
    expect((await contend(2, 2000, 4)).attemptsPerSecond).toBeLessThan(50);
  });
});

it('a waiter far back in a queue pauses for between half of its longest pause and all of it', async () => {
  const { open, play, sleep, attempts } = makeSite();
  const lastPerSecond = await play(async () => {
    const { fair } = open();
    const holder = await fair.acquire(KEY, OPTIONS);
    // Pauses of 0 to 50 ms would make about 37 attempts a second, and pauses of 25 to 50 ms about 25.
    const options = { ...OPTIONS, retry: { capMs: 50 } };
    const calls = times(11, () => fair.withLock(KEY, options, () => {}));
    await sleep(10);
    const last = [...new Set(attempts.map(({ args }) => args.token))].at(-1);
    await sleep(1000);
    const count = attempts.filter(({ args }) => args.token === last).length;
    await Promise.all([holder.release(), ...calls]);
    return count;
  });
  expect(lastPerSecond).toBeGreaterThan(1000 / 50);
  expect(lastPerSecond).toBeLessThan(30);
});

describe('queued readers', () => {
  it('of one client enter within one round trip of each other', async () => {
    const { open, play, sleep, now } = makeSite();
    const enteredMs = await play(async () => {
      const writer = await open().write.acquire(KEY, OPTIONS);
      const { read } = open();
      const enter = () => read.withLock(KEY, OPTIONS, () => Promise.all([now(), sleep(800)]));
      const reads = Promise.all(times(20, enter));
      await sleep(2000).then(() => writer.release());
      return (await reads).map(([atMs]) => atMs);
    });
    expect(Math.max(...enteredMs) - Math.min(...enteredMs)).toBeLessThanOrEqual(ROUND_TRIP_MS);
  });

  it('behind the next writer are not woken when the readers in front enter', async () => {
    const { open, play, sleep, attempts } = makeSite();
    const attemptsAtEntry = await play(async () => {
      const { read, write } = open();
      const writer = await write.acquire(KEY, OPTIONS);
      const first = read.acquire(KEY, OPTIONS);
      const others = [write, ...times(20, () => read)].map((locks) => locks.withLock(KEY, OPTIONS, () => {}));
      await sleep(2000);
      const before = attempts.length;
      await writer.release();
      const lease = await first;
      await sleep(ROUND_TRIP_MS);
      const count = attempts.length - before;
      await Promise.all([lease.release(), ...others]);
      return count;
    });
    expect(attemptsAtEntry).toBeLessThan(5);
  });
});

describe.each(['no writer', 'a waiting writer'])('a nested read beside %s', (beside) => {
  /** Runs the work under a read lock, once the writer has queued. Resolves when the writer has had its turn. */
  function inRead<Result>(
    work: (tools: ReturnType<typeof makeSite> & Pick<LockClient, 'read'>) => Promise<Result>,
  ) {
    const site = makeSite();
    const { read } = site.open();
    return site.play(async () => {
      const writer = site.open().write;
      const writing = site
        .sleep(10)
        .then(() => beside !== 'no writer' && writer.withLock(KEY, OPTIONS, () => true));
      const reading = read.withLock(KEY, OPTIONS, () => site.sleep(20).then(() => work({ ...site, read })));
      await Promise.allSettled([reading]);
      await writing;
      return reading;
    });
  }

  it('is granted at any depth, with the same fencing token', async () => {
    const fences = await inRead(({ read }) => {
      const nest = async (depth: number): Promise<unknown[]> =>
        depth === 0
          ? []
          : read.withLock(KEY, OPTIONS, async ({ fence }) => [fence, ...(await nest(depth - 1))]);
      return nest(6);
    });
    expect(fences).toEqual(times(6, () => fences[0]));
  });

  it('is granted to tryAcquire', async () => {
    const outcome = await inRead(async ({ read }) => {
      const result = await read.tryAcquire(KEY, OPTIONS);
      if (result.outcome === 'acquired') await result.lease.release();
      return result.outcome;
    });
    expect(outcome).toBe('acquired');
  });

  it('is granted within a nested read that has outlived the outer one', async () => {
    const { outliving } = await inRead(async ({ read, sleep }) => {
      const inner = () => read.withLock(KEY, OPTIONS, () => read.withLock(KEY, OPTIONS, () => 'granted'));
      const outliving = read.withLock(KEY, OPTIONS, () => sleep(100).then(inner));
      await sleep(10);
      return { outliving };
    });
    expect(await outliving).toBe('granted');
  });

  it('is refused after the outer read was lost', async () => {
    let inner: unknown;
    const reading = inRead(async ({ read, server }) => {
      server.delete(KEY);
      inner = await read.withLock(KEY, OPTIONS, () => 'granted').catch((error: unknown) => error);
    });
    await expect(reading).rejects.toMatchObject({ name: 'LeaseLostError' });
    expect(inner).toMatchObject({ name: 'LeaseLostError' });
  });
});

describe('a waiting writer', () => {
  it('gets the lock although each read starts the next one before it ends', async () => {
    const { open, play, sleep } = makeSite();
    const { read } = open();
    const order: string[] = [];
    const relay = async (left: number): Promise<void> => {
      let next: Promise<void> | undefined;
      await read.withLock(KEY, OPTIONS, async () => {
        order.push('read');
        await sleep(50);
        if (left > 1) next = relay(left - 1);
        await sleep(20);
      });
      await next;
    };
    const write = () => open().write.withLock(KEY, OPTIONS, () => order.push('write'));
    await play(() => Promise.all([relay(8), sleep(10).then(write)]));
    expect(order).toEqual([...times(3, () => 'read'), 'write', ...times(5, () => 'read')]);
  });

  it('is not passed by a read that starts after its outer read has ended', async () => {
    const { open, play, sleep } = makeSite();
    const { read, write } = open();
    const order: string[] = [];
    await play(async () => {
      const other = await read.acquire(KEY, OPTIONS);
      const { late } = await read.withLock(KEY, OPTIONS, () => ({
        late: sleep(100).then(() => read.withLock(KEY, OPTIONS, () => order.push('read'))),
      }));
      const writing = write.withLock(KEY, OPTIONS, () => order.push('write'));
      await Promise.all([late, writing, sleep(1000).then(() => other.release())]);
    });
    expect(order).toEqual(['write', 'read']);
  });
});

describe('a call for a lock that its caller holds', () => {
  const PAIRS = [
    ['plain', 'plain'],
    ['fair', 'fair'],
    ['write', 'write'],
    ['write', 'read'],
    ['read', 'write'],
    ['multi', 'multi'],
    ['multi', 'plain'],
    ['reentrant', 'reentrant'],
  ] as const;
  const TRACKED_PAIRS = PAIRS.filter(([outer]) => outer !== 'plain');
  type LockType = (typeof PAIRS)[number][number];

  function under<Result>(client: LockClient, type: LockType, options: object, work: () => Result) {
    const all = { ...OPTIONS, ...options };
    if (type === 'multi') return client.multi.withLock([KEY], all, work);
    return (type === 'plain' ? client : client[type]).withLock(KEY, all, work);
  }

  it.each(PAIRS)(
    'inside %s gets its %s lock after the release, if nobody awaits it',
    async (outer, inner) => {
      const { open, play, sleep } = makeSite();
      const client = open();
      const result = await play(async () => {
        let listener: Promise<string> | undefined;
        await under(client, outer, {}, () => {
          listener = under(client, inner, { waitMs: 10_000 }, () => 'granted');
          return sleep(9000);
        });
        return listener;
      });
      expect(result).toBe('granted');
    },
  );

  it.each(PAIRS)(
    'inside %s fails for its %s lock after waitMs, and names the self-deadlock',
    async (outer, inner) => {
      const { open, play, now } = makeSite();
      const client = open();
      const startMs = now();
      const nested = () => under(client, inner, { waitMs: 5000 }, () => {});
      const [message, tookMs] = await play(() =>
        under(client, outer, {}, nested).then(
          () => [],
          (error) => [error.message, now() - startMs],
        ),
      );
      expect(message).toMatch(/waits? for itself.*owner: lease.*wait longer/);
      expect(tookMs).toBeGreaterThanOrEqual(5000);
    },
  );

  it('names the self-deadlock when its deadline comes before the end of waitMs', async () => {
    const { open, play, wallMs } = makeSite();
    const client = open();
    const nested = () => under(client, 'fair', { deadline: wallMs() + 5000 }, () => {});
    const error = await play(() => under(client, 'fair', {}, nested).catch((thrown) => thrown));
    expect(error).toMatchObject({ reason: 'deadline', message: expect.stringContaining('wait for itself') });
  });

  it.each(TRACKED_PAIRS)(
    'inside %s gives up its %s lock while the outer lease is safe',
    async (outer, inner) => {
      const { open, play, sleep } = makeSite();
      const client = open();
      const work = async () => {
        const error = await under(client, inner, {}, () => expect.unreachable()).catch((thrown) => thrown);
        await sleep(400);
        return error;
      };
      expect(await play(() => under(client, outer, { leaseMs: 5000 }, work))).toMatchObject({
        name: 'AcquireTimeoutError',
        message: expect.stringContaining('wait for itself'),
      });
    },
  );

  it.each([
    ['late in a fixed lease', {}, 4200, 300],
    ['under the watchdog', { watchdog: true }, 0, 20_000],
  ])('gets the lock if it starts %s, and nobody awaits it', async (_, options, beforeMs, afterMs) => {
    const { open, play, sleep } = makeSite();
    const client = open();
    const work = async () => {
      await sleep(beforeMs);
      const listener = under(client, 'fair', {}, () => 'granted');
      await sleep(afterMs);
      return { listener };
    };
    const story = async () => (await under(client, 'fair', { leaseMs: 5000, ...options }, work)).listener;
    expect(await play(story)).toBe('granted');
  });

  it.each([
    ['reads', 'read', (client: LockClient) => client.write.withLock(KEY, OPTIONS, () => {}), KEY],
    [
      'other keys',
      'fair',
      (client: LockClient) => client.multi.withLock(['lock:0', KEY], OPTIONS, () => {}),
      'lock:0',
    ],
  ] as const)('does not block the %s of other processes', async (_, outer, nested, key) => {
    const { open, play, sleep } = makeSite();
    const [client, other] = [open(), open()];
    const [, result] = await play(() =>
      Promise.all([
        under(client, outer, {}, () => nested(client)).catch(() => {}),
        sleep(2000).then(() => other.read.withLock(key, { leaseMs: 1000 }, () => 'granted')),
      ]),
    );
    expect(result).toBe('granted');
  });

  it('gives back a grant that was in flight when the outer lease ended', async () => {
    const { open, play, sleep, link } = makeSite();
    const client = open();
    const work = async () => {
      await sleep(4950);
      link.delayMs = 100;
      return under(client, 'fair', {}, () => expect.unreachable());
    };
    const error = await play(() => under(client, 'fair', { leaseMs: 5000 }, work).catch((thrown) => thrown));
    expect(error).toMatchObject({ name: 'LeaseLostError' });
  });
});

it('a commit of a released reentrant entry gets a warning only once the outer entry is released too', async () => {
  const { open, play } = makeSite();
  const codes: string[] = [];
  const { reentrant } = open({ onWarning: ({ code }) => codes.push(code) });
  const inner = await play(() =>
    reentrant.withLock(KEY, OPTIONS, async (owner) => {
      const lease = await reentrant.withLock(KEY, { ...OPTIONS, owner }, (held) => held);
      lease.committed();
      return lease;
    }),
  );
  expect(codes).not.toContain('commit_after_release');
  inner.committed();
  expect(codes).toContain('commit_after_release');
});
