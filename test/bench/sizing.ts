import { startExporterProcess } from '../support/exporter-process.js';
import { makeTempDir } from '../support/temp-dir.js';
import { waitFor } from '../support/wait-for.js';
import { IN_USE, measureSide } from './footprint.js';
import { fillRedis, IN_CONTAINER } from './memory.js';
import { judgeValue, type ValueResult } from './value-result.js';

const MIB = 2 ** 20;
const HELD_LOCKS = [0, 20_000, 100_000];
/** Scans get 1 % of Redis's time, so the first whole one can take minutes. */
const FIRST_SCAN = { what: 'a scan of all locks', timeoutMs: 900_000, everyMs: 15_000 };

/** Measures the CPU and memory to request for a container, by the number of locks that are held at a time. */
export async function runSizingBench(): Promise<ValueResult[]> {
  const results: ValueResult[] = [];
  for (const locks of HELD_LOCKS) results.push(await measure(locks));
  return results;
}

async function measure(locks: number): Promise<ValueResult> {
  const state = makeTempDir('sizing');
  try {
    const { increase, rssBytes, peakRssBytes, sampledLocks } = await measureSide(IN_USE, async (server) => {
      await fillRedis(server, locks);
      const flags = [server.url, '--trace', 'auto', '--state-dir', state.path];
      const exporter = await startExporterProcess(flags, IN_CONTAINER);
      await waitFor(async () => ((await exporter.value('redis_lock_keys')) ?? 0) >= locks, FIRST_SCAN);
      return exporter;
    });
    const name = `${locks} held locks, and ${IN_USE.name}`;
    const result = judgeValue(
      { bench: 'sizing', case: name, unit: 'millicores', bar: null, direction: 'at_most' },
      [increase('cpuMs') / increase('seconds')],
      { lastMib: Math.round(rssBytes / MIB), peakMib: Math.round(peakRssBytes / MIB), sampledLocks },
    );
    // An exporter that has not read all locks yet needs less.
    return { ...result, pass: result.pass && sampledLocks >= locks };
  } finally {
    state.remove();
  }
}
