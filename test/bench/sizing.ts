import { startExporterProcess } from '../support/exporter-process.js';
import { makeTempDir } from '../support/temp-dir.js';
import { IN_USE, measureSide } from './footprint.js';
import { AS_SHIPPED, fillRedis } from './memory.js';
import { judgeValue, type ValueResult } from './value-result.js';

const HELD_LOCKS = [0, 20_000, 100_000];

/** Measures the CPU and memory to request for a container, by the number of locks that are held at a time. */
export async function runSizingBench(): Promise<ValueResult[]> {
  const results: ValueResult[] = [];
  for (const locks of HELD_LOCKS) results.push(await measure(locks));
  return results;
}

async function measure(locks: number): Promise<ValueResult> {
  const state = makeTempDir('sizing');
  try {
    const { increase, peakRssBytes, sampledLocks } = await measureSide(IN_USE, async (server) => {
      await fillRedis(server, locks);
      return startExporterProcess([server.url, '--trace', 'auto', '--state-dir', state.path], AS_SHIPPED);
    });
    const name = `${locks} held locks, and ${IN_USE.name}`;
    const result = judgeValue(
      { bench: 'sizing', case: name, unit: 'millicores', bar: null, direction: 'at_most' },
      [increase('cpuMs') / increase('seconds')],
      { peakMib: Math.round(peakRssBytes / 2 ** 20), sampledLocks },
    );
    // An exporter that has not read all locks yet needs less.
    return { ...result, pass: result.pass && sampledLocks >= locks };
  } finally {
    state.remove();
  }
}
