import { afterAll, expect, it } from 'vitest';
import { createLockConnection, LockClient, Redlock } from '../../../client/index.js';
import { judgeFinding } from '../../../exporter/findings/kinds.js';
import type { ShownFinding } from '../../../exporter/findings/shown-finding.js';
import { endingEmitter } from '../../support/ending-emitter.js';
import { startExporterProcess } from '../../support/exporter-process.js';
import { startRedis } from '../../support/redis-server.js';
import { waitFor } from '../../support/wait-for.js';

const undo: (() => unknown)[] = [];

afterAll(async () => {
  for (const step of undo.reverse()) await step();
});

const OPTIONS = { leaseMs: 3000, waitMs: 20_000 };
type Take = (
  clients: { locks: LockClient; redlock: Redlock },
  key: string,
) => Promise<{ release(): Promise<unknown> }>;
const TYPES: Record<string, Take> = {
  plain: ({ locks }, key) => locks.acquire(key, OPTIONS),
  reentrant: ({ locks }, key) => locks.reentrant.acquire(key, OPTIONS),
  fair: ({ locks }, key) => locks.fair.acquire(key, OPTIONS),
  read: ({ locks }, key) => locks.read.acquire(key, OPTIONS),
  write: ({ locks }, key) => locks.write.acquire(key, OPTIONS),
  multi: ({ locks }, key) => locks.multi.acquire([key], OPTIONS),
  redlock: ({ redlock }, key) => redlock.acquire(key, OPTIONS),
};

it('for each lock type, a forgotten release counts as one expiry, and its finding advises calling release()', async () => {
  const servers = await Promise.all([startRedis(), startRedis(), startRedis()]);
  undo.push(...servers.map((server) => () => server.stop()));
  const exporter = await startExporterProcess(['--redis-url', servers[0].url, '--sample-mode', 'held']);
  undo.push(() => exporter.process.stop());
  const redis = createLockConnection(servers[0].url);
  const masters = servers.map(({ url }) => createLockConnection(url));
  undo.push(...[redis, ...masters].map((one) => () => one.disconnect()));
  const emitter = () => endingEmitter({ url: exporter.localUrl, app: 'jobs' });
  const clients = {
    locks: new LockClient({ redis, emitter: emitter(), onWarning() {} }),
    redlock: new Redlock({ masters, emitter: emitter(), onWarning() {} }),
  };
  undo.push(...Object.values(clients).map((client) => () => client.close()));
  const ask = async (path: string) => (await fetch(`${exporter.localUrl}${path}`)).text();

  const play = async ([type, take]: [string, Take]) => {
    for (let n = 0; n < 60; n += 1) await (await take(clients, `lock:${type}:${n}`)).release();
    await take(clients, `lock:${type}:1`);
    // The next caller waits until the forgotten lock has expired.
    await (await take(clients, `lock:${type}:1`)).release();
    const figures = await waitFor(
      async () => {
        const { resources } = JSON.parse(await ask('/api/v1/resources'));
        return resources.find((one: Record<string, unknown>) => one.resource === type && one.lost);
      },
      { what: `the loss of the ${type} lock` },
    );
    expect(figures, type).toMatchObject({ lost: 1, allExpired: 1 });
    const all: ShownFinding[] = JSON.parse(await ask('/api/v1/findings')).findings;
    const findings = all.filter(({ resource }) => resource === type);
    expect
      .soft(
        findings.map((one) => judgeFinding(one).advice),
        JSON.stringify(findings),
      )
      .toEqual([expect.stringContaining('`release()`')]);
  };
  await Promise.all(Object.entries(TYPES).map(play));
});
