import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { lockId } from '../../../contract/lock-id.js';
import { fenceKey } from '../../../lua/fence-key.js';
import { type ExporterProcess, startExporterProcess } from '../../support/exporter-process.js';
import { type NodeChild, spawnNode } from '../../support/holder-process.js';
import { httpGet, httpPost } from '../../support/http.js';
import { type RedisSentinel, startSentinel } from '../../support/redis-sentinel.js';
import { type RedisServer, startRedis } from '../../support/redis-server.js';
import { signalProcess } from '../../support/signal-process.js';
import { waitFor } from '../../support/wait-for.js';

const HOLDER = fileURLToPath(new URL('../../support/holder-main.mjs', import.meta.url));
const LEASE_MS = 1500;
/**
 * How long a late holder works on beside the next one, at least. By Redis's clock the end of its work is told too early by up to a round
 * trip, and then proves nothing: on a machine that stands still now and then, that is some tenths of a second.
 */
const SIDE_BY_SIDE_MS = 1000;

interface Findings {
  findings: {
    kind: string;
    resource: string;
    lengthMs: number | null;
    approximate: boolean;
    [field: string]: unknown;
  }[];
}

/** What an overlap shows besides. */
interface Overlap {
  readonly other: { readonly fence: number; readonly grantUs: number };
  readonly others: readonly { readonly fence: number }[];
  readonly suspectFromUs: number;
  readonly suspectUntilUs: number;
}

describe('the exporter’s findings about real lock client processes', () => {
  let redis: RedisServer;
  let exporter: ExporterProcess;

  const holder = async (): Promise<NodeChild> => {
    const env = { HOLDER_REDIS_URL: redis.url, HOLDER_INGEST_URL: exporter.localUrl };
    const child = await spawnNode(HOLDER, { env });
    await child.next('ready');
    return child;
  };
  const value = (family: string, resource: string) => exporter.value(`redis_lock_${family}`, { resource });
  const findingsOf = async (resource: string) => {
    const { body } = await httpGet(`${exporter.localUrl}/api/v1/findings`);
    return (JSON.parse(body) as Findings).findings.filter((one) => one.resource === resource);
  };
  /** Checks the counters once all releases have arrived, which are the last events of their holds. */
  const expectOneLoss = async (
    resource: string,
    wanted: { releases: number; cause: string; overlaps: number },
  ) => {
    await waitFor(async () => (await value('release_total', resource)) === wanted.releases, {
      what: 'all releases',
    });
    expect(await value('lost_total', resource)).toBe(1);
    expect(await value('release_not_owned_total', resource)).toBe(1);
    expect(
      await exporter.value('redis_lock_release_not_owned_total', { resource, cause: wanted.cause }),
    ).toBe(1);
    expect(await value('overlaps_total', resource)).toBe(wanted.overlaps);
  };

  beforeAll(async () => {
    redis = await startRedis();
    // With the default budget, one slow read on a busy machine would pause the reads at the end of a lease.
    const flags = ['--first-increment-hold', '0s', '--sample-duty', '100%'];
    exporter = await startExporterProcess(['--redis-url', redis.url, ...flags]);
  });

  afterAll(async () => {
    await exporter?.process.stop();
    await redis?.stop();
  });

  it('a holder paused beyond its lease while another gets the lock gives one overlap, with its length and both grants', async () => {
    const key = 'lock:paused:1';
    const [a, b] = await Promise.all([holder(), holder()]);
    const first = await a.ask({ op: 'acquire', key, leaseMs: LEASE_MS });
    await waitFor(async () => (await value('acquire_total', 'paused')) === 1, {
      what: 'the grant to arrive',
    });
    signalProcess(a.pid, 'SIGSTOP');
    const second = await b.ask({ op: 'acquire', key, waitMs: 5000, leaseMs: 20_000 });
    const store = 'accounts:1';
    const written = await b.ask({ op: 'write', hold: second.hold, key: store, value: 'by b' });
    await sleep(SIDE_BY_SIDE_MS);
    signalProcess(a.pid, 'SIGCONT');
    const late = await a.ask({ op: 'write', hold: first.hold, key: store, value: 'by a, too late' });
    expect([written.outcome, late.outcome]).toEqual(['accepted', 'rejected']);
    expect(await redis.client().hget(store, 'value')).toBe('by b');
    await a.ask({ op: 'release', hold: first.hold });
    await b.ask({ op: 'release', hold: second.hold });
    const overlap = await waitFor(
      async () => (await findingsOf('paused')).find(({ lengthMs }) => lengthMs !== null),
      { what: 'the overlap and its length' },
    );
    expect(await findingsOf('paused')).toHaveLength(1);
    expect(overlap).toMatchObject({
      kind: 'overlap',
      approximate: false,
      holder: { fence: first.fence, app: 'holder' },
      other: { fence: second.fence, app: 'holder' },
      timeline: `/api/v1/timeline?lock=${lockId('default', key)}`,
    });
    const { suspectFromUs, suspectUntilUs } = overlap as { suspectFromUs?: number; suspectUntilUs?: number };
    expect(overlap.lengthMs).toBeCloseTo(((suspectUntilUs ?? 0) - (suspectFromUs ?? 0)) / 1000, 3);
    await expectOneLoss('paused', { releases: 2, cause: 'stolen', overlaps: 1 });
    const { body } = await httpPost(`${exporter.localUrl}/api/v1/timeline`, { key });
    const { entries } = JSON.parse(body) as { entries: { kind: string; fence?: number; outcome?: string }[] };
    const grants = entries.filter(({ kind }) => kind === 'acquire').map(({ fence }) => fence);
    expect(grants).toEqual([first.fence, second.fence]);
    const refused = entries.filter(({ kind, outcome }) => kind === 'fence' && outcome === 'rejected');
    expect(refused).toMatchObject([{ fence: first.fence }]);
    expect(await value('fence_rejections_total', 'paused')).toBe(1);
    await Promise.all([a.process.stop(), b.process.stop()]);
  });

  it('a holder that works beyond its lease while three others take the lock gives one overlap, starting at their first grant', async () => {
    const key = 'lock:several:1';
    const [a, b] = await Promise.all([holder(), holder()]);
    const first = await a.ask({ op: 'acquire', key, leaseMs: 600_000 });
    await redis.client().pexpire(key, 0);
    const fences: unknown[] = [];
    for (let round = 0; round < 3; round += 1) {
      const other = await b.ask({ op: 'acquire', key, leaseMs: 600_000 });
      fences.push(other.fence);
      await b.ask({ op: 'release', hold: other.hold });
    }
    await sleep(SIDE_BY_SIDE_MS);
    await a.ask({ op: 'release', hold: first.hold });
    const overlap = await waitFor(
      async () => (await findingsOf('several')).find(({ lengthMs }) => lengthMs !== null),
      { what: 'the overlap and its length' },
    );
    const { other, others, suspectFromUs, suspectUntilUs } = overlap as Overlap & typeof overlap;
    expect(overlap).toMatchObject({ holder: { fence: first.fence }, approximate: false, moreOthers: 0 });
    expect(others.map(({ fence }) => fence)).toEqual(fences);
    expect([other.fence, other.grantUs]).toEqual([fences[0], suspectFromUs]);
    expect(overlap.lengthMs).toBeCloseTo((suspectUntilUs - suspectFromUs) / 1000, 3);
    const { body } = await httpPost(`${exporter.localUrl}/api/v1/timeline`, { key });
    const { entries } = JSON.parse(body) as { entries: { kind: string; serverUs?: number }[] };
    expect(entries.find(({ kind }) => kind === 'overlap')?.serverUs).toBe(suspectFromUs);
    await expectOneLoss('several', { releases: 4, cause: 'expired', overlaps: 1 });
    await Promise.all([a.process.stop(), b.process.stop()]);
  });

  it('a lease that expires during the work, with no second holder, gives one loss in the metrics, the findings and the log', async () => {
    const key = 'lock:lonely:1';
    const a = await holder();
    const leaseMs = 2000;
    const first = await a.ask({ op: 'acquire', key, leaseMs });
    await waitFor(async () => (await value('lost_total', 'lonely')) === 1, { what: 'the loss to arrive' });
    // The client's deadline is before the server's.
    const admin = redis.client();
    await waitFor(async () => (await admin.exists(key)) === 0, { what: 'the lease to end in Redis' });
    for (let twice = 0; twice < 2; twice += 1)
      expect(await a.ask({ op: 'release', hold: first.hold })).toMatchObject({
        result: { outcome: 'expired' },
      });
    await expectOneLoss('lonely', { releases: 1, cause: 'expired', overlaps: 0 });
    const lock = lockId('default', key);
    expect(await findingsOf('lonely')).toMatchObject([
      {
        kind: 'lost',
        lock,
        holder: { fence: first.fence, app: 'holder' },
        other: null,
        loss: {
          by: 'deadline',
          leaseMs,
          sinceGrantMs: expect.any(Number),
          loopDelayMs: expect.any(Number),
        },
        cause: 'slow_work',
        timeline: `/api/v1/timeline?lock=${lock}`,
      },
    ]);
    const line = await exporter.process.stdout.next(new RegExp(`"msg":"lost: .*${lock}`));
    expect(JSON.parse(line)).toMatchObject({ level: 'warn', lock, holderFence: first.fence, by: 'deadline' });
    await a.process.stop();
  });

  it('a process that exits right after its release leaves no abandoned lock, but one that is killed does', async () => {
    const keys = ['lock:done:1', 'lock:dead:1'];
    const [job, victim, next] = await Promise.all([holder(), holder(), holder()]);
    const [done] = await Promise.all(
      [job, victim].map((child, at) => child.ask({ op: 'acquire', key: keys[at], leaseMs: 8000 })),
    );
    for (const resource of ['done', 'dead'])
      await waitFor(async () => (await value('acquire_total', resource)) === 1, {
        what: 'the grants to arrive',
      });
    await victim.process.kill('SIGKILL');
    const leftMs = async () => Number((await job.ask({ op: 'state', hold: done?.hold })).remainingMs);
    const mostOfIt = { what: 'most of the lease to pass' };
    await waitFor(async () => (await leftMs()) < 2000, mostOfIt);
    job.send({ op: 'releaseAndExit', hold: done?.hold });
    expect(await job.process.exited).toMatchObject({ code: 0 });
    const abandoned = (resource: string, taken_over: string) =>
      exporter.value('redis_lock_abandoned_total', { resource, taken_over });
    await waitFor(async () => (await abandoned('dead', 'false')) === 1, {
      what: 'the dead holder to be abandoned',
    });
    for (const key of keys) await next.ask({ op: 'acquire', key, leaseMs: 20_000 });
    await waitFor(async () => (await abandoned('dead', 'true')) === 1, {
      what: 'the dead holder to be taken over',
    });
    expect(await findingsOf('dead')).toMatchObject([{ kind: 'abandoned', certain: true, takenOver: true }]);
    expect(await findingsOf('done')).toEqual([]);
    await next.process.stop();
  });

  it('a killed holder whose key is deleted before its lease ends stops counting as a holder, and gives no finding', async () => {
    const key = 'lock:freed:1';
    const [a, b] = await Promise.all([holder(), holder()]);
    await a.ask({ op: 'acquire', key, leaseMs: 600_000 });
    await waitFor(async () => (await value('holders', 'freed')) === 1, { what: 'the holder to be counted' });
    await a.process.kill('SIGKILL');
    await redis.client().del(key);
    await waitFor(async () => ((await value('holders', 'freed')) ?? 0) === 0, {
      what: 'the looks at its key to end the hold',
    });
    const next = await b.ask({ op: 'acquire', key, leaseMs: 20_000 });
    await b.ask({ op: 'release', hold: next.hold });
    expect(await findingsOf('freed')).toEqual([]);
    await b.process.stop();
  });
});

describe('the exporter’s findings after a Sentinel failover', () => {
  it('a lock that the promoted replica lacks gives a ghost holder, then one overlap once another client gets it', async () => {
    const setup = await startSentinel();
    const sentinel = setup.sentinels[0];
    const url = `redis+sentinel://127.0.0.1:${sentinel?.port}/${setup.masterName}`;
    const exporter = await startExporterProcess(['--redis-url', url, '--first-increment-hold', '0s']);
    const children: NodeChild[] = [];
    try {
      const key = 'lock:moved:1';
      const env = { HOLDER_SENTINEL_PORT: String(sentinel?.port), HOLDER_INGEST_URL: exporter.localUrl };
      const [a, b] = await Promise.all([spawnNode(HOLDER, { env }), spawnNode(HOLDER, { env })]);
      children.push(a, b);
      await Promise.all([a.next('ready'), b.next('ready')]);
      const findings = async () => {
        const { body } = await httpGet(`${exporter.localUrl}/api/v1/findings`);
        return (JSON.parse(body) as Findings).findings.filter(({ resource }) => resource === 'moved');
      };
      const first = await a.ask({ op: 'acquire', key, leaseMs: 120_000 });
      await loseOnReplica(setup, key);
      await setup.failover();
      await waitFor(async () => (await findings()).some(({ kind }) => kind === 'ghost_holder'), {
        what: 'the ghost holder to be found',
        everyMs: 100,
      });
      expect(await findings()).toMatchObject([{ kind: 'ghost_holder', holder: { fence: first.fence } }]);
      // Redis does not hold it, the client believes in it: it is told before its holder knows.
      expect(await a.ask({ op: 'state', hold: first.hold })).toMatchObject({ valid: true });
      const lost = { resource: 'moved', detected_by: 'sample' };
      expect(await exporter.value('redis_lock_lost_total', lost)).toBe(1);

      const second = await b.ask({ op: 'acquire', key, waitMs: 10_000, leaseMs: 60_000 });
      await sleep(SIDE_BY_SIDE_MS);
      await a.ask({ op: 'release', hold: first.hold });
      const overlap = await waitFor(async () => (await findings()).find(({ kind }) => kind === 'overlap'), {
        what: 'the overlap',
      });
      // Grant and settling are both told in the new server's time, so nothing about them is approximate.
      expect(overlap).toMatchObject({
        approximate: false,
        holder: { fence: first.fence },
        other: { fence: second.fence },
      });
      await b.ask({ op: 'release', hold: second.hold });
      expect((await findings()).map(({ kind }) => kind).sort()).toEqual(['ghost_holder', 'overlap']);
      for (const [family, count] of [
        ['overlaps_total', 1],
        ['ghost_holders_total', 1],
        ['lost_total', 1],
      ] as const)
        expect(await exporter.value(`redis_lock_${family}`, { resource: 'moved' }), family).toBe(count);
    } finally {
      await Promise.all(children.map((child) => child.process.stop()));
      await exporter.process.stop();
      await setup.stop();
    }
  });
});

/** The replica never got the key: as when its master dies before it has sent it on. */
async function loseOnReplica(setup: RedisSentinel, key: string): Promise<void> {
  const replica = setup.servers[1]?.client();
  if (replica === undefined) throw new Error('a set-up has a replica');
  await waitFor(async () => (await replica.exists(key)) === 1, { what: 'the key to reach the replica' });
  await replica.config('SET', 'replica-read-only', 'no');
  await replica.del(key, String(fenceKey(key)));
  await replica.config('SET', 'replica-read-only', 'yes');
  replica.disconnect();
}
