import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

const HEAP = new URL('../../../../dist/exporter/heap.js', import.meta.url);

/** The MB to which the space for young objects grows, after windows of 5 s with these numbers of events. */
function sizeAfter(eventsByWindow: number[], NODE_OPTIONS = '') {
  const program = `
    import { getHeapSpaceStatistics } from 'node:v8';
    import { tuneHeapToEvents } from '${HEAP}';
    let endWindow;
    const onEvents = tuneHeapToEvents({ setTimer: (callback) => (endWindow = callback) });
    for (const events of ${JSON.stringify(eventsByWindow)}) {
      onEvents(events);
      endWindow();
    }
    const kept = [];
    for (let n = 0; n < 8e6; n += 1) {
      kept[n % 5000] = { n, list: [n] };
      if (n % 2000 === 0) await new Promise(setImmediate);
    }
    const young = getHeapSpaceStatistics().find((one) => one.space_name === 'new_space');
    console.log(Math.round((young.space_used_size + young.space_available_size) / 2 ** 20));`;
  // With threads, the size would also depend on when they get the CPU.
  const args = ['--single-threaded-gc', '--input-type=module', '--eval', program];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', env: { NODE_OPTIONS } });
  // V8 only prints a message for a flag that it does not know.
  expect(stderr).toBe('');
  return Number(stdout);
}

it('the space for young objects grows to 4 MB, and to 16 MB while very many events arrive', () => {
  expect(sizeAfter([40_000, 40_000])).toBe(4);
  expect(sizeAfter([60_000])).toBe(16);
  expect(sizeAfter([60_000, 0])).toBe(4);
});

it('the space for young objects grows to a size that the user has chosen', () => {
  expect(sizeAfter([], '--max-semi-space-size=8')).toBe(8);
});
