import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  promises,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { StateFile } from '../../../../exporter/findings/state-file.js';
import { StrayFiles } from '../../../../exporter/findings/stray-files.js';
import { createLog } from '../../../../exporter/model/log.js';
import { SavedWatch } from '../../../../exporter/store/saved-watch.js';
import { findingFacts } from '../../../../exporter/text/finding.js';
import { FakeClock } from '../../../support/clocks.js';
import { makeTempDir, type TempDir } from '../../../support/temp-dir.js';
import { readSeries } from '../../../unit/exporter/metrics/page-reader.js';
import { acquired, BATCH, lost } from '../../../unit/exporter/sources/client/events.js';
import { makeStore, redisson, START_MS } from '../../../unit/exporter/store/make-store.js';

const HOUR_MS = 3_600_000;
const HOLDER = '285475da-9152-4c83-822a-67ee2f116a79:52';
let temp: TempDir;
let dir: string;
let path: string;
let runs = 0;
beforeEach(() => {
  temp = makeTempDir('state');
  dir = join(temp.path, 'state');
  path = join(dir, 'findings-orders.jsonl');
});
afterEach(() => temp.remove());

/** Starts a store with the state folder, this long after the first start. */
async function start(laterMs = 0, argv = ['--reveal-keys']) {
  runs += 1;
  const bench = makeStore({
    argv: ['--state-dir', dir, ...argv],
    clock: new FakeClock(START_MS + laterMs),
    seed: runs,
  });
  await bench.store.stateFile?.restore();
  const keys = () => bench.answers.findings().findings.map(({ key }) => key);
  const warnings = () => bench.lines.filter(({ level }) => level === 'warn');
  return { ...bench, keys, warnings, save: async () => bench.store.stateFile?.save() };
}

async function saveExpiries(...keys: string[]) {
  const first = await start();
  for (const key of keys) await first.expire(key);
  await first.save();
  return first;
}

const asJson = (value: unknown) => JSON.parse(JSON.stringify(value));

it('the state file restores findings with their timelines and later updates, but no counters', async () => {
  const first = await saveExpiries('order:1');
  first.watch('order:1', redisson(HOLDER, 1000));
  first.store.clientEvents.applyEvents([acquired(), lost()], BATCH);
  await first.save();
  const second = await start(HOUR_MS);
  const { findings } = first.answers.findings();
  expect(findings).toMatchObject([
    { kind: 'lost' },
    { key: 'order:1', other: { ownerInfo: { thread: '52' } } },
  ]);
  expect(second.answers.findings()).toMatchObject({ total: 0, saving: 'ok', findings: asJson(findings) });
  for (const { id } of findings)
    expect(second.answers.finding(id)).toEqual(asJson(first.answers.finding(id)));
  expect(second.answers.timeline(findings[1]?.lock ?? '')).toMatchObject({
    key: 'order:1',
    entries: { length: 3 },
  });
  // A loss keeps its own time for two hours, because a later one may wait for the repeat of its page.
  const [before, after] = [await readSeries(first.metrics), await readSeries(second.metrics)];
  const time = 'redis_lock_last_event_timestamp_seconds{store="orders",resource="stock",kind="lost"}';
  expect([...after.keys()].filter((name) => /(?<!_info)\{.*resource="/.test(name))).toEqual([time]);
  expect(after.get(time)).toBe(before.get(time));
});

it('restores every finding from a state file of format 1, without warnings', async () => {
  const fixture = new URL('./format-1.jsonl', import.meta.url);
  const saved = readFileSync(fixture, 'utf8')
    .trim()
    .split('\n')
    .slice(1)
    .map((line) => JSON.parse(line));
  mkdirSync(dir);
  copyFileSync(fixture, path);
  const { answers, warnings } = await start(saved[0].foundAtMs - START_MS);
  expect(saved.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['expired', 'overlap']));
  for (const finding of new Map(saved.map((one) => [one.id, one])).values()) {
    expect(answers.finding(finding.id)).toMatchObject(finding);
    expect(findingFacts(finding, START_MS).length).toBeGreaterThan(5);
  }
  expect(warnings()).toEqual([]);
});

it('the state file is readable only by its owner, and contains keys only with --reveal-keys', async () => {
  await saveExpiries('order:1');
  expect([statSync(dir).mode & 0o777, statSync(path).mode & 0o777]).toEqual([0o700, 0o600]);
  expect(readFileSync(path, 'utf8')).toContain('285475da');
  const hidden = await start(0, []);
  await hidden.expire('order:2');
  await hidden.save();
  expect(hidden.keys()).toEqual([undefined, undefined]);
  expect(readFileSync(path, 'utf8')).not.toMatch(/order:\d|285475da/);
});

it('removes findings older than --state-max-age from the state file, both while running and at startup', async () => {
  const running = await start(0, ['--reveal-keys', '--state-max-age', '2h']);
  await running.expire('order:1');
  await running.clock.advance(HOUR_MS);
  await running.expire('order:2');
  await running.save();
  await running.clock.advance(HOUR_MS + 5000);
  await running.save();
  expect(readFileSync(path, 'utf8').match(/order:\d/g)).toEqual(['order:2']);
  expect((await start(170 * HOUR_MS)).keys()).toEqual([]);
  expect(readFileSync(path, 'utf8')).not.toContain('order:');
});

describe('a problem with the state file is reported, and the exporter keeps working', () => {
  it.each([
    ['a torn last line', '{"id":"0123456789ab","kind":"exp'],
    ['zeros after a power cut', '\0'.repeat(4096)],
    ['a line that is not a finding', '{"id":"0123456789ab","entries":7}\n'],
  ])('skips %s with one warning, and keeps the other findings', async (_, text) => {
    await saveExpiries('order:1');
    appendFileSync(path, text);
    const second = await start(5000);
    await second.expire('order:2');
    await second.save();
    expect(second.warnings()).toMatchObject([{ damagedLines: 1 }]);
    const third = await start(10_000);
    expect([third.keys(), third.warnings()]).toEqual([['order:2', 'order:1'], []]);
  });

  it.each([
    ['newer_format', '{"content":"redis-lock-exporter findings","format":2}\nanything\n'],
    ['not_readable', 'somebody else’s file\n'],
  ])(
    'leaves a file that it cannot parse untouched, keeps findings in memory, and reports the reason %s',
    async (reason, text) => {
      mkdirSync(dir);
      writeFileSync(path, text);
      const bench = await saveExpiries('order:1');
      await bench.store.close();
      expect([readFileSync(path, 'utf8'), readdirSync(dir).length, bench.keys()]).toEqual([
        text,
        1,
        ['order:1'],
      ]);
      expect(bench.warnings()).toMatchObject([{ msg: 'findings are not saved', reason }]);
      expect(
        (await readSeries(bench.metrics)).get(`redis_lock_state_file_up{store="orders",reason="${reason}"}`),
      ).toBe(0);
    },
  );

  it('reports an unwritable folder, and saves the findings once it is writable', async () => {
    // A file in its place stops root as well.
    writeFileSync(dir, '');
    const bench = await saveExpiries('order:1');
    expect(bench.answers.findings().saving).toBe('not_writable');
    rmSync(dir);
    await bench.clock.advance(10_000);
    await bench.save();
    expect([bench.answers.findings().saving, bench.warnings().length]).toEqual(['ok', 1]);
    expect((await start()).keys()).toEqual(['order:1']);
  });

  it('saves severe findings first in a flood, stays below the size cap, and warns about unsaved findings', async () => {
    const { store, watch, clock } = makeStore();
    const lines: string[] = [];
    let unsaved = 0;
    const file = new StateFile({
      dir,
      store: 'orders',
      maxAgeMs: HOUR_MS,
      revealKeys: true,
      showsSecrets: true,
      findings: store.state.findings,
      clock,
      log: createLog('warn', (line) => lines.push(line), clock),
      onState: () => {},
      onUnsaved: () => {
        unsaved += 1;
      },
      limits: { maxBytes: 1_000_000, bytesPerSave: 100_000 },
    });
    await file.restore();
    store.clientEvents.applyEvents([acquired(), lost()], BATCH);
    for (let second = 0; second < 15; second += 1) {
      const before = store.state.findings.list.all();
      const keys = Array.from({ length: 300 }, (_, n) => `throttle:${second}:${n}`);
      for (const key of keys) watch(key, redisson(HOLDER, 500));
      await clock.advance(1000);
      for (const key of keys) watch(key);
      for (const kept of before) if (!store.state.findings.list.find(kept.shown.id)) file.evicted(kept);
      await file.save();
      expect(statSync(path).size).toBeLessThanOrEqual(1_000_000);
      expect(readFileSync(path, 'utf8')).toMatch(/"kind":"lost".*"entries":\[\{/);
    }
    expect(unsaved).toBeGreaterThan(0);
    expect(lines).toEqual([expect.stringContaining('evicted before they could be saved')]);
  });
});

it.each([
  ['was deleted while the exporter ran', () => rmSync(dir, { recursive: true })],
  ['was emptied while the exporter ran', () => writeFileSync(path, '')],
])('a state file that %s is rewritten with all findings', async (_, damage) => {
  const bench = await saveExpiries('order:1');
  damage();
  await bench.expire('order:2');
  await bench.save();
  expect((await start()).keys()).toEqual(['order:2', 'order:1']);
});

it('reads a state file that an editor saved with a BOM and CRLF', async () => {
  await saveExpiries('order:1');
  writeFileSync(path, `\ufeff${readFileSync(path, 'utf8').replaceAll('\n', '\r\n')}`);
  const { keys, warnings } = await start();
  expect([keys(), warnings()]).toEqual([['order:1'], []]);
});

describe('a state file that another process has locked', () => {
  async function startBeside(touches: boolean) {
    const claim = `${path}.lock`;
    writeFileSync(claim, 'another process');
    const bench = makeStore({
      argv: ['--state-dir', dir, '--reveal-keys'],
      clock: new FakeClock(START_MS),
      seed: 99,
    });
    void bench.store.stateFile?.restore();
    for (let second = 1; bench.store.stateFile?.state === undefined; second += 1) {
      if (touches) utimesSync(claim, second, second);
      await bench.clock.advance(250);
    }
    await bench.expire('order:2');
    await bench.store.stateFile.close();
    return bench.answers.findings();
  }

  it('is neither read nor written while that process lives', async () => {
    await saveExpiries('order:1');
    const saved = readFileSync(path, 'utf8');
    expect(await startBeside(true)).toMatchObject({ saving: 'in_use', findings: [{ key: 'order:2' }] });
    expect([readFileSync(path, 'utf8'), readFileSync(`${path}.lock`, 'utf8')]).toEqual([
      saved,
      'another process',
    ]);
  });

  it('is taken over after a crash', async () => {
    await saveExpiries('order:1');
    expect(await startBeside(false)).toMatchObject({ saving: 'ok', findings: { length: 2 } });
    expect(readdirSync(dir)).toEqual(['findings-orders.jsonl', 'watch-orders.jsonl']);
  });

  it.each(['has ended', 'has crashed'])(
    'is taken over, with its findings, once that process %s',
    async (how) => {
      await saveExpiries('order:1');
      const second = await saveExpiries('order:2');
      await second.store.stateFile?.close();
      const saved = readFileSync(path, 'utf8');
      const bench = await saveExpiries();
      bench.store.state.findings.list.limitTo({ grave: 9, expiries: 0 });
      bench.store.state.findings.list.limitTo({ grave: 9, expiries: 9 });
      writeFileSync(`${path}.lock`, 'another process');
      await bench.expire('order:3');
      await bench.save();
      expect([bench.store.stateFile?.state, readFileSync(path, 'utf8')]).toEqual(['in_use', saved]);
      if (how === 'has ended') rmSync(`${path}.lock`);
      for (let turn = 0; turn < 2; turn += 1) {
        await bench.save();
        await bench.clock.advance(3000);
      }
      expect(bench.store.stateFile?.state).toBe('ok');
      expect(
        readFileSync(path, 'utf8')
          .match(/order:\d/g)
          ?.sort(),
      ).toEqual(['order:1', 'order:2', 'order:3']);
    },
  );

  /** Makes every change of a file fail, because permissions do not bind root. Returns the function that ends this. */
  function refuseChanges(code: string): () => void {
    const refuse = () => Promise.reject(Object.assign(new Error(code), { code }));
    const spies = (['rm', 'rename', 'utimes', 'writeFile'] as const).map((name) =>
      vi.spyOn(promises, name).mockImplementation(refuse),
    );
    const allow = () => {
      for (const spy of spies) spy.mockRestore();
      syncBuiltinESMExports();
    };
    syncBuiltinESMExports();
    onTestFinished(allow);
    return allow;
  }

  it.each(['EROFS', 'EACCES', 'EPERM'])(
    'is still restored if that process has ended and writes to the folder fail with %s, and is saved once the folder is writable',
    async (code) => {
      await saveExpiries('order:1');
      writeFileSync(`${path}.lock`, 'an ended process');
      const allow = refuseChanges(code);
      const restoreWatch = vi.spyOn(SavedWatch.prototype, 'restore');
      onTestFinished(() => restoreWatch.mockRestore());
      const clock = new FakeClock(START_MS);
      const { store, answers, lines, expire } = makeStore({
        argv: ['--state-dir', dir, '--reveal-keys'],
        clock,
        seed: 99,
      });
      void store.stateFile?.restore();
      while (store.stateFile?.state === undefined) await clock.advance(250);
      await expire('order:2');
      await store.stateFile.save();
      expect(answers.findings()).toMatchObject({
        saving: 'not_writable',
        findings: [{ key: 'order:2' }, { key: 'order:1' }],
      });
      expect(restoreWatch.mock.calls).toEqual([[expect.anything(), { isStillWatched: false }]]);
      expect(lines.filter(({ level }) => level === 'warn')).toMatchObject([
        { reason: 'not_writable', error: code, hint: expect.stringContaining('read-only') },
      ]);

      allow();
      await clock.advance(10_000);
      await store.stateFile.close();
      expect(readdirSync(dir)).toEqual(['findings-orders.jsonl', 'watch-orders.jsonl']);
      expect((await start()).keys()).toEqual(['order:2', 'order:1']);
    },
  );

  it('is reported as not_writable, not in_use, once that process has ended and the folder is read-only', async () => {
    const bench = await saveExpiries('order:1');
    writeFileSync(`${path}.lock`, 'another process');
    await bench.save();
    expect(bench.answers.findings().saving).toBe('in_use');
    refuseChanges('EROFS');
    for (let turn = 0; turn < 2; turn += 1) {
      await bench.save();
      await bench.clock.advance(3000);
    }
    expect(bench.answers.findings()).toMatchObject({ saving: 'not_writable', findings: { length: 1 } });
  });

  it('is no longer written by the exporter that had it first, which warns that it is in use', async () => {
    const first = await saveExpiries('order:1');
    writeFileSync(`${path}.lock`, 'another process');
    await first.expire('order:2');
    await first.save();
    expect(first.warnings().at(-1)).toMatchObject({ reason: 'in_use' });
    expect(readFileSync(path, 'utf8')).not.toContain('order:2');
  });
});

it('the state file of a removed store is stripped of keys and old findings, and deleted with its last finding', async () => {
  const first = await saveExpiries('order:1');
  await first.clock.advance(HOUR_MS);
  await first.expire('order:2');
  await first.store.stateFile?.close();
  writeFileSync(join(dir, 'findings-other.jsonl'), 'not ours\n');
  const tidy = async (laterMs: number, revealKeys: boolean, stores = ['renamed']) => {
    const clock = new FakeClock(START_MS + laterMs);
    const strays = new StrayFiles({ clock, log: createLog('error', () => {}, clock) });
    strays.start(
      { stateDir: dir, stateMaxAgeMs: 2 * HOUR_MS, revealKeys, showsSecrets: false },
      new Set(stores),
    );
    await strays.stop();
  };
  await tidy(9 * HOUR_MS, false, ['orders']);
  await tidy(2.5 * HOUR_MS, true);
  expect(readFileSync(path, 'utf8').match(/order:\d/g)).toEqual(['order:2']);
  await tidy(2.5 * HOUR_MS, false);
  expect(readFileSync(path, 'utf8')).toMatch(/^(?!.*order:).*"expired"/s);
  await tidy(4 * HOUR_MS, false);
  expect(readdirSync(dir)).toEqual(['findings-other.jsonl']);
});
