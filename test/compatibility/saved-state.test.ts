// Each folder of state/ is a --state-dir as a release wrote it, with and without --reveal-keys. Never change one.
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type ExporterProcess, startExporterProcess } from '../support/exporter-process.js';
import { type RedisServer, startRedis } from '../support/redis-server.js';
import { makeTempDir } from '../support/temp-dir.js';

const STATE = fileURLToPath(new URL('state', import.meta.url));

type Keys = 'revealed' | 'hidden';

/** `written.json`: the time and the Redis of the writing, and the findings as that release served them. */
interface Written extends Record<Keys, { id: string; trace?: { holder: string } }[]> {
  atMs: number;
  /** Its `run_id` and `master_replid`. */
  serverIds?: string[];
  openHold?: { key: string; token: string };
}

/** Copies a folder as if it had just been written for this Redis, because an exporter ignores old state and another server's. */
async function restore(name: string, keys: Keys, server: RedisServer, target: string): Promise<Written> {
  const read = (...path: string[]) => readFileSync(join(STATE, name, ...path), 'utf8');
  const { atMs, serverIds = [], openHold }: Written = JSON.parse(read('written.json'));
  const ids = (await server.client().info()).match(/(?<=^(?:run_id|master_replid):)\w+/gm) ?? [];
  const shiftMs = Date.now() - atMs;
  const shift = (time: string) => String(Number(time) + shiftMs * (time.length === 16 ? 1000 : 1));
  const update = (text: string) =>
    serverIds
      .reduce((all, id, at) => all.replaceAll(id, ids[at] ?? ''), text)
      .replace(/(?<=":)(?:\d{16}|\d{13})\b/g, shift);
  mkdirSync(target);
  for (const file of readdirSync(join(STATE, name, keys))) {
    const address = `127.0.0.1:${server.port} ${/db(\d+)/.exec(file)?.[1] ?? 0}`;
    const digest = createHash('sha256').update(address).digest('hex').slice(0, 16);
    writeFileSync(join(target, file), update(read(keys, file)).replace(/(?<="redis":")\w+/, digest), {
      mode: 0o600,
    });
  }
  if (openHold && keys === 'revealed')
    await server.client().set(openHold.key, openHold.token, 'PX', 3_500_000);
  return JSON.parse(update(read('written.json')));
}

async function ask({ localUrl }: ExporterProcess, path: string) {
  return JSON.parse(await (await fetch(`${localUrl}/api/v1/${path}`)).text());
}

interface Folder {
  readonly name: string;
  readonly settings: object;
  /** Checks what only the watch file can have told, because Redis has none of these keys. */
  readonly check?: (exporter: ExporterProcess) => Promise<void>;
}

const FOLDERS: readonly Folder[] = [
  {
    name: 'findings-1',
    settings: {
      stores: ['shop', 'flushed', 'restarted', 'evicting', 'traced'].map((store, database) => ({
        store,
        database,
      })),
    },
  },
  {
    name: 'watch-1',
    settings: {},
    check: async (exporter) => {
      for (const [resource, store] of Object.entries({
        report: 'default',
        stock: 'default',
        cart: 'default',
        settle: 'db2',
      }))
        await expect
          .poll(() => exporter.value('redis_lock_resource_info', { store, resource, kind: 'mutex' }))
          .toBe(1);
    },
  },
  {
    name: 'watch-1-habits',
    settings: { trace: 'auto' },
    check: async (exporter) => {
      for (const [resource, use] of Object.entries({
        report: 'mutex',
        stock: 'mutex',
        import: 'mutex',
        export: 'mutex',
        submit: 'expiring',
        chief: 'leader',
      }))
        await expect
          .poll(async () => (await ask(exporter, 'resources')).resources)
          .toContainEqual(expect.objectContaining({ resource, uses: [use] }));
      // It remembers a value that is too large to be traced.
      await expect.poll(() => exporter.value('redis_lock_tracing', { reason: 'low_memory' })).toBe(0);
    },
  },
  {
    name: 'written-by-0.5.0',
    settings: {},
    check: (exporter) =>
      expect
        .poll(async () => (await ask(exporter, 'resources')).resources)
        .toContainEqual(expect.objectContaining({ resource: 'stock', uses: ['mutex'] })),
  },
];

it('every state directory saved by an earlier release has a compatibility test', () => {
  expect(FOLDERS.map(({ name }) => name)).toEqual(readdirSync(STATE));
});

describe.each(FOLDERS)(
  'the state directory $name, written by an earlier release',
  ({ name, settings, check }) => {
    it.each<Keys>(['revealed', 'hidden'])(
      'is fully restored with %s lock keys, also after the current exporter has saved it again',
      async (keys) => {
        const [server, dir] = [await startRedis(), makeTempDir('saved-state')];
        onTestFinished(() => server.stop().then(() => dir.remove()));
        await server.client().config('SET', 'maxmemory', '24mb');
        const [state, config] = [join(dir.path, 'state'), join(dir.path, 'settings.yml')];
        const written = await restore(name, keys, server, state);
        writeFileSync(
          config,
          JSON.stringify({ ...settings, 'state-dir': state, 'reveal-keys': keys === 'revealed' }),
        );
        expect(written[keys]).not.toEqual([]);

        for (const round of ['as released', 'saved again']) {
          const exporter = await startExporterProcess([
            server.url,
            '--config',
            config,
            '--first-increment-hold=0s',
            '--shutdown-grace=0s',
          ]);
          onTestFinished(async () => void (await exporter.process.stop()));
          // After a start, the trace waits again for a holder that has not come back.
          for (const { trace, ...finding } of written[keys])
            await expect
              .poll(() => ask(exporter, `findings/${finding.id}`), { message: round })
              .toMatchObject(trace?.holder === 'came_back' ? { ...finding, trace } : finding);
          await check?.(exporter);
          if (written.openHold && keys === 'revealed')
            await expect
              .poll(async () => (await ask(exporter, 'locks?resource=export')).locks[0]?.firstSeenUs / 1000)
              .toBeLessThan(written.atMs);
          expect((await exporter.value('redis_lock_lost_total')) ?? 0, 'nothing pages again').toBe(0);
          await exporter.process.stop();
        }
      },
    );
  },
);
