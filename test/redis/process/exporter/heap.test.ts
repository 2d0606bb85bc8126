// Runs again with other versions of Node.js.
import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

const HEAP = new URL('../../../../dist/exporter/heap.js', import.meta.url);

/** By what factor the space for young objects grows while many of them survive. */
function growthAfter(goals: string[], NODE_OPTIONS = '') {
  const program = `
    import { getHeapSpaceStatistics } from 'node:v8';
    import { tuneHeap } from '${HEAP}';
    const size = () => getHeapSpaceStatistics().find((one) => one.space_name === 'new_space').space_size;
    ${JSON.stringify(goals)}.forEach(tuneHeap);
    const [before, kept] = [size(), []];
    for (let n = 0; n < 2e6; n += 1) kept[n % 1e5] = { n, list: [n] };
    console.log(size() / before);`;
  // With threads, the size would also depend on when they get the CPU.
  const args = ['--single-threaded-gc', '--input-type=module', '--eval', program];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', env: { NODE_OPTIONS } });
  // V8 only prints a message for a flag that it does not know.
  expect(stderr).toBe('');
  return Number(stdout);
}

it('the space for young objects stays small for the goal memory, and grows again for speed', () => {
  // Its second half may come into use only later.
  expect(growthAfter(['memory'])).toBeLessThanOrEqual(2);
  expect(growthAfter(['memory', 'speed'])).toBeGreaterThan(2);
});

it('the space for young objects grows to a size that the user has chosen', () => {
  expect(growthAfter(['memory'], '--max-semi-space-size=16')).toBeGreaterThan(2);
});
