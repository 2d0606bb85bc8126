import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createLockConnection, LockClient } from '../../../../client/index.js';
import { lockId } from '../../../../contract/lock-id.js';
import type { StoreStatus } from '../../../../exporter/store/queries/status.js';
import { judgeStore } from '../../../../exporter/store/queries/verdict.js';
import { endingEmitter } from '../../../support/ending-emitter.js';
import { type ExporterProcess, startExporterProcess } from '../../../support/exporter-process.js';
import { freePort } from '../../../support/free-port.js';
import { type RedisServer, startRedis } from '../../../support/redis-server.js';
import { untilWatching } from '../../../support/until-watching.js';
import { waitFor } from '../../../support/wait-for.js';
import { documentedFields } from '../../../unit/docs/http-fields.js';
import { acquired, BATCH } from '../../../unit/exporter/sources/client/events.js';
import { makeStore } from '../../../unit/exporter/store/make-store.js';

type Json = Readonly<Record<string, unknown>>;

const KEY = 'lock:session:k3v9q0m1c7e2t5r8b4n6d0s1ha';
const BINARY_KEY = Buffer.from([...Buffer.from('lock:session:'), 0xff]);
const HOLDER = '285475da-9152-4c83-822a-67ee2f116a79:52';

/** Compares the fields in docs/reference/schema/api.json with the answers of an exporter with real locks. */
describe('the JSON API and its reference documentation', () => {
  let redis: RedisServer;
  let exporter: ExporterProcess;
  const get = async (path: string): Promise<Json> =>
    (await (await fetch(`${exporter.localUrl}/api/v1/${path}`)).json()) as Json;
  const findings = async () => (await get('findings')).findings as Json[];

  beforeAll(async () => {
    redis = await startRedis({ args: ['--maxmemory', '1gb', '--maxmemory-policy', 'volatile-lru'] });
    exporter = await startExporterProcess([
      ...[redis.url, '--discover=false', '--watch-connections=false', '--sample-schedule', '* * * * * *'],
      ...['--trace-link', 'https://traces.example.com/{traceId}'],
    ]);
    await untilWatching(exporter);
    await redis.client().multi().hset(BINARY_KEY, HOLDER, 1).pexpire(BINARY_KEY, 4000).exec();
    await overlapOnce(redis, exporter);
    await exporter.process.stdout.next(/"msg":"expired/);
    await redis.client().multi().hset(BINARY_KEY, HOLDER, 1).pexpire(BINARY_KEY, 600_000).exec();
    await waitFor(async () => (await findings()).every(({ other }) => other !== null), {
      what: 'the next holder',
    });
    await waitFor(async () => (await findings()).some(({ lengthMs }) => lengthMs !== null), {
      what: 'the overlap and its length',
    });
  });
  afterAll(async () => {
    await exporter?.process.stop();
    await redis?.stop();
  });

  it('/api/v1/findings returns exactly the documented fields', async () => {
    // These fields need a storm, and have their own tests.
    const { evicted: _evicted, spentBudgets: _spent, ...ofList } = documentedFields('findings');
    expectFields([await get('findings')], ofList);
    const [shown, traced] = [await findings(), await tracedLoss()];
    const { expire, answers, store } = makeStore();
    for (const key of ['order:1', 'order:2']) await expire(key, HOLDER);
    store.reportedLosses.add({ key: 'order:2', holder: 'web-7', holdMs: 1050, leaseMs: 1000 });
    store.reportedLosses.stopWaiting();
    // The second grant proves that the holder of the first lock was alive.
    const overruns = answers.findings().findings.map((finding) => ({ ...finding }));
    // These fields need servers or histories of their own, and have their own tests.
    const {
      connections: _,
      holderSeemedAlive: _seemed,
      failover: _failover,
      isLibraryGuessed: _guess,
      hasRestarted: _restarted,
      hasReportedBack: _back,
      isFreed: _freed,
      stalledNode: _node,
      ...others
    } = documentedFields('Finding');
    const {
      usualHoldMs: _usual,
      shortenedToMs: _shortened,
      stallMs: _stall,
      countedAs: _counted,
      ...fields
    } = others;
    const {
      renewalError: _error,
      isServerChanged: _changed,
      isConnectionClosed: _closed,
      form: _form,
      checkedMs: _checked,
      isServerInDoubt: _doubt,
      isAfterMaxHold: _afterMaxHold,
      ...lossFields
    } = documentedFields('Loss');
    expectFields([...shown, ...overruns, traced], fields);
    expectFields(
      [...shown, traced].flatMap(({ holder, other }) => [holder, other ?? {}] as Json[]),
      documentedFields('Party'),
    );
    expectFields(
      shown.flatMap(({ loss }) => (loss === null ? [] : [loss as Json])),
      lossFields,
    );
    expectFields(
      shown.flatMap(({ hold }) => (hold === null ? [] : [hold as Json])),
      documentedFields('Hold'),
    );
  });

  it('/api/v1/timeline returns exactly the documented fields', async () => {
    const timelines = await Promise.all((await findings()).map(({ lock }) => get(`timeline?lock=${lock}`)));
    expectFields(timelines, documentedFields('timeline'));
    expectFields(
      [...timelines, { entries: (await tracedLoss('entries')).entries }].flatMap(
        ({ entries }) => entries as Json[],
      ),
      documentedFields('Entry'),
    );
  });

  it('/api/v1/locks returns exactly the documented fields', async () => {
    const whole = await waitFor(
      async () => {
        const answer = await get('locks');
        return answer.matching === 2 ? answer : undefined;
      },
      { what: 'a sample of both keys' },
    );
    // That field needs sidecars, and has its own test.
    const { omitsShortHolds: _, ...fields } = documentedFields('locks');
    expectFields([whole], fields);
    // And that one needs `holdAtLeastMs`.
    const { mayBeReleased: __, ...ofLock } = documentedFields('HeldLock');
    expectFields(whole.locks as Json[], ofLock);
  });

  it('/api/v1/hot returns exactly the documented fields', async () => {
    const first = await get('hot');
    const sidecar = makeStore({ argv: [redis.url, '--sample-mode', 'held'] });
    expectFields([first, { ...sidecar.answers.hot(2) }], documentedFields('hot'));
    expect(first).not.toHaveProperty('isPartial');
    expect(first).toMatchObject({ windowComplete: false, endedAtMs: null, nextAtMs: expect.any(Number) });
    // A window lasts a minute: of its locks the part that makes them is asked.
    const { store, answers, clock } = makeStore({ argv: [redis.url, '--discover=false'] });
    for (const [n, key] of [Buffer.from(KEY), BINARY_KEY].entries()) {
      const grant = acquired({
        lock: lockId('orders', key),
        owner: `${n}`.repeat(16),
        keyBase64: key.toString('base64'),
      });
      store.clientEvents.applyEvents([grant], BATCH);
    }
    await clock.advance(60_000);
    expectFields(answers.hot(2).locks as unknown as Json[], documentedFields('HotLock'));
  });

  it('/api/v1/verdict returns exactly the documented fields', async () => {
    await redis.client().set('lock:forever:1', 'token');
    await waitFor(async () => ((await get('verdict?resource=forever')).troubles as Json[]).length > 0, {
      what: 'the trouble',
    });
    const verdict = await get('verdict');
    const [status] = (await get('status')).stores as [StoreStatus];
    // These fields need an outage and sidecars, and have their own tests.
    const { outages: _outages, elsewhere: _elsewhere, ...usual } = documentedFields('verdict');
    expectFields([verdict], usual);
    expectFields(
      [...(verdict.reasons as Json[]), ...reasonsBesideOtherDatabase(status)],
      documentedFields('Reason'),
    );
    const {
      cycle: _cycle,
      free: _free,
      hot: _hot,
      cause: _cause,
      reason: _reason,
      others: _others,
      ...ofEveryKind
    } = documentedFields('Trouble');
    expectFields(verdict.troubles as Json[], ofEveryKind);
    expect(verdict).toMatchObject({
      answer: 'unsafe',
      warnings: [{ statement: expect.stringContaining('volatile-lru') }],
    });
  });

  it('/api/v1/status returns exactly the documented fields', async () => {
    const status = await get('status');
    expectFields([status], documentedFields('status'));
    expectFields([status.ingest as Json], documentedFields('Ingest'));
    expectFields([status.ledger as Json], documentedFields('Ledger'));
    expectFields([status.listeners as Json], documentedFields('Listeners'));
    const sampler = status.sampler as Json;
    expectFields([sampler.last as Json], documentedFields('Sample'));
    expectFields([sampler, await samplerWithoutRedis()], documentedFields('Sampler'));
  });

  it('the helper that compares fields fails on a missing or an undocumented field', () => {
    const fields = { a: ['', ''], b: ['', ''] } as const;
    expect(() => expectFields([{ a: 1 }], fields)).toThrow();
    expect(() => expectFields([{ a: 1, b: 1, c: 1 }], fields)).toThrow();
  });
});

/** Together the answers have each documented field, and no other. */
function expectFields(answers: readonly Json[], fields: Readonly<Record<string, unknown>>): void {
  const met = new Set(answers.flatMap((answer) => Object.keys(answer)));
  expect([...met].sort()).toEqual(Object.keys(fields).sort());
}

/** The reasons of a store whose search has found locks in database 1. */
function reasonsBesideOtherDatabase(status: StoreStatus): Json[] {
  const { reasons } = judgeStore({
    status,
    resources: [],
    records: new Map(),
    findings: [],
    troubles: [],
    kindOf: () => 'mutex',
    nowMs: 0,
    recent: { periodMs: 0, steps: new Map() },
    discovery: { hasScanned: true, problems: [], guesses: [], otherDatabases: [{ db: 1, resources: [] }] },
  });
  return reasons.map((reason) => ({ ...reason }));
}

/** The finding of a late holder that the trace has seen, and whose client reports elsewhere. */
async function tracedLoss(form: 'listed' | 'entries' = 'listed'): Promise<Json> {
  const { conclude, answers, clock, store } = makeStore();
  const lock = { db: 0, key: 'order:1', resource: 'order', library: undefined, ownerInfo: undefined };
  const hold = {
    ...lock,
    owner: 'a',
    client: '10.0.0.7:5100',
    grantedUs: 0,
    leaseMs: 1,
    renewals: 0,
    peakUse: 2,
    isMarked: true as const,
  };
  const lapse = { by: 'expired', atUs: 1000 } as const;
  conclude({ kind: 'lost', by: 'check', proof: 'token', hold, lapse, next: undefined, atUs: 2000 }, 'always');
  await clock.advance(60_000);
  store.tick();
  const [listed] = answers.findings().findings;
  return { ...(form === 'listed' ? listed : answers.finding(listed?.id ?? '')) };
}

/** Two clients, of which the second is granted the lock before the work of the first settles. A third call waits in vain. */
async function overlapOnce(redis: RedisServer, exporter: ExporterProcess): Promise<void> {
  const connection = createLockConnection({ host: '127.0.0.1', port: redis.port });
  const clientOf = (app: string) =>
    new LockClient({
      redis: connection,
      emitter: endingEmitter({ app, url: exporter.localUrl }),
      traceId: () => `trace-of-${app}`,
      onWarning: () => {},
    });
  const [early, late] = [clientOf('early'), clientOf('late')];
  const first = await early.acquire(KEY, { leaseMs: 600_000 });
  await redis.client().pexpire(KEY, 0);
  await late.acquire(KEY, { leaseMs: 600_000 });
  expect(await early.tryAcquire(KEY, { leaseMs: 600_000 })).toMatchObject({ outcome: 'contended' });
  await expect(early.acquire(KEY, { leaseMs: 600_000, waitMs: 5 })).rejects.toThrow();
  // More than a round trip on a busy machine: by so much the end of the work may be told too early, and prove nothing.
  await sleep(1000);
  expect(await first.release()).toMatchObject({ outcome: 'stolen' });
  await early.close();
  await late.close();
  connection.disconnect();
  await redis.client().set(KEY, 'another', 'PX', 600_000);
}

async function samplerWithoutRedis(): Promise<Json> {
  const nowhere = `redis://127.0.0.1:${await freePort()}`;
  const exporter = await startExporterProcess(['--redis-url', nowhere]);
  try {
    await exporter.process.stdout.next(/sampling does not work/);
    const answer = await fetch(`${exporter.localUrl}/api/v1/status`);
    return ((await answer.json()) as { sampler: Json }).sampler;
  } finally {
    await exporter.process.stop();
  }
}
