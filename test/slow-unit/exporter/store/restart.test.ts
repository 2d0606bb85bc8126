import { expect, it } from 'vitest';
import { SavedWatch } from '../../../../exporter/store/saved-watch.js';
import { simulatedStore } from '../../../unit/exporter/store/simulated-store.js';

const CONFIG = '{ reveal-keys: true, watch-connections: true, resources: { stock: {} } }';
const [KEY, TOKEN] = ['lock:stock:1', 'd'.repeat(32)];

interface Restart {
  /** For how long the lock has been held when the exporter ends. Healthy holds take 700 ms. */
  readonly heldMs: number;
  readonly leaseMs: number;
  readonly meanwhile?: 'release' | 'flush';
  readonly config?: string;
  readonly key?: string;
}

/** The exporter is gone for five seconds while a lock is held. */
async function restart({ heldMs, leaseMs, meanwhile, config = CONFIG, key = KEY }: Restart) {
  const first = simulatedStore(config);
  const { clock, server } = first;
  await clock.advance(500);
  await first.healthy();
  server.take(key, TOKEN, leaseMs);
  await clock.advance(heldMs);
  const earlier = first.end();
  await clock.advance(500);
  if (meanwhile === 'release') server.release(key, TOKEN);
  if (meanwhile === 'flush') server.flush('own');
  await clock.advance(4500);
  const next = simulatedStore(config, earlier);
  await clock.advance(20_000);
  await next.healthy();
  await clock.advance(2000);
  expect(next.faults).toEqual([]);
  return { ...next, earlier };
}

it.each<[string, Restart, string, (boolean | null)[]]>([
  ['is released within its lease', { heldMs: 2000, leaseMs: 30_000, meanwhile: 'release' }, 'safe', []],
  ['is flushed', { heldMs: 2000, leaseMs: 30_000, meanwhile: 'flush' }, 'unknown', []],
  ['expires afterwards', { heldMs: 2000, leaseMs: 15_000 }, 'unknown', [null]],
  [
    'was already overdue, and whose lease ends during the downtime',
    { heldMs: 2000, leaseMs: 4000 },
    'unknown',
    [false],
  ],
  [
    'had just begun, and whose lease ends during the downtime',
    { heldMs: 300, leaseMs: 4000, meanwhile: 'release' },
    'unknown',
    [],
  ],
])(
  'after an exporter restart, a hold that %s gives the verdict $2 and no finding that pages',
  async (_, story, answer, certainties) => {
    const { answers, store } = await restart(story);
    const { findings } = answers().findings();
    expect([answers().verdict().answer, findings.map(({ certain }) => certain)]).toEqual([
      answer,
      certainties,
    ]);
    for (const { id, key } of findings)
      expect([key, answers().finding(id)?.paging.pages]).toEqual([KEY, false]);
    void store.close();
  },
);

it.each([
  [CONFIG, true],
  ['{}', false],
])(
  'the saved watch state never contains a lock’s token, and contains its key only with reveal-keys (settings: %s)',
  async (config, hasKey) => {
    const { earlier, store } = await restart({ heldMs: 2000, leaseMs: 4000, config });
    expect([earlier.watch.includes(TOKEN), earlier.watch.includes(KEY)]).toEqual([false, hasKey]);
    void store.close();
  },
);

it.each(['false', 'masked'])(
  'with reveal-keys: %s, a session’s hold is not saved, and its expiry after a restart is still found',
  async (value) => {
    const id = 'k3v9q0m1c7e2t5r8b4n6d0s1ha';
    const [config, key] = [CONFIG.replace('true', value), `lock:stock:session:${id}`];
    const { earlier, store, answers } = await restart({ heldMs: 2000, leaseMs: 15_000, config, key });
    expect(JSON.parse(earlier.watch)).toMatchObject({ holds: [], omittedHolds: 0 });
    expect(earlier.watch).not.toContain(id);
    expect(answers().findings().findings).toMatchObject([{ kind: 'expired' }]);
    void store.close();
  },
);

it('keeps the release history across restarts, and a loss without a finding keeps the verdict unsafe for 15 minutes', async () => {
  const first = simulatedStore(CONFIG);
  const { clock } = first;
  await clock.advance(500);
  await first.healthy();
  first.metrics.countLost('stock', 'watch');
  await clock.advance(1000);
  const next = simulatedStore(CONFIG, first.end());
  expect(next.store.state.coverage.of('stock').habits.whole.isNormallyReleased(clock.wallMs())).toBe(true);
  const last = simulatedStore(CONFIG, next.end());
  await clock.advance(500);
  await last.healthy();
  await clock.advance(840_000);
  expect(last.answers().verdict().answer).toBe('unsafe');
  await clock.advance(60_000);
  expect(last.answers().verdict().answer).toBe('safe');
  void last.store.close();
});

it('restores nothing from watch state that was saved for another Redis or is damaged', async () => {
  const first = simulatedStore(CONFIG);
  await first.clock.advance(500);
  await first.healthy();
  const earlier = first.end();
  const { store } = simulatedStore('redis-url: redis://127.0.0.1/3', earlier);
  expect(new SavedWatch(store.state).restore({ resources: 1 }, { isStillWatched: false })).toBe(false);
  expect(store.state.coverage.all.size).toBe(0);
  void store.close();
});

it('restores discovered locks and running holds from saved watch state of format 1', async () => {
  const first = simulatedStore();
  const { redis } = JSON.parse(first.end().watch);
  const atMs = first.clock.wallMs();
  const time = { atMs, serverUs: atMs * 1000 };
  const changes = { released: 6, expired: 0, renewed: 0, returned: 0, regranted: 4, replaced: 0 };
  const lock = {
    shape: 'pay:*',
    look: 'token',
    library: 'redis-py',
    reason: '6 released',
    examples: ['pay:0'],
    patterns: ['pay:*'],
    wasReleased: true,
    hasExpired: false,
    isOfKnownLibrary: true,
    usedAtMs: atMs,
    changes,
  };
  const hold = {
    key: 'pay:7',
    owner: 'd7c5317040b22057',
    type: 'string',
    isOwnerReused: false,
    leftMs: 100,
    leaseMs: 100,
    since: time,
    lastSeen: time,
    watched: { isGrantSeen: true, renewals: 0 },
    serverId: 'run1',
    heardAtMs: atMs + 50,
    data: {
      name: 'run1 master 0',
      replication: { id: 'repl1' },
      fullFlushes: 0,
      flushes: 0,
      countsFlushes: true,
      evicted: 0,
    },
  };
  const ends = { released: 9, expired: 0, cameBack: false, longestMs: 20 };
  const watch = JSON.stringify({
    redis,
    holds: [hold],
    omittedHolds: 0,
    resources: [{ resource: 'pay', isMarked: false, ends, counts: {} }],
    finds: {
      locks: [lock],
      locksOf: ['redis-py'],
      resourceRules: [{ pattern: 'pay:*', name: 'pay' }],
      ignore: [],
    },
  });
  const { clock, server } = first;
  await clock.advance(1000);
  const next = simulatedStore('{ discover: true, reveal-keys: true }', {
    clock,
    server,
    watch,
    findings: [],
  });
  await clock.advance(3000);
  expect(next.store.state.policies.of('pay')).toMatchObject({ kind: 'mutex', page: true });
  expect(next.answers().findings().findings).toMatchObject([
    { resource: 'pay', key: 'pay:7', certain: false },
  ]);
  void next.store.close();
});
