import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, it } from 'vitest';
import { spawnNode } from '../../support/holder-process.js';
import { livingChildren, reapChildren, spawnChild } from '../../support/processes.js';
import { requireBinary } from '../../support/require-binary.js';
import { commandOf, findMarked } from '../../support/run-mark.js';
import { signalProcess } from '../../support/signal-process.js';
import { waitFor } from '../../support/wait-for.js';

const dyingParent = fileURLToPath(new URL('./fixtures/dying-parent.mjs', import.meta.url));
const shell = requireBinary('sh', 'dash');

afterEach(() => reapChildren());

describe('spawnChild', () => {
  it('registers the child, and marks it and its descendants so that they can be found by pid', async () => {
    const child = await spawnChild(shell, { args: ['-c', 'sleep 311 & echo started; wait'] });
    await child.stdout.next(/started/);
    const mark = process.env.RLX_TEST_RUN ?? '';
    const marked = findMarked(mark).map(({ command }) => command);
    expect(marked.some((command) => command.includes('sleep 311'))).toBe(true);
    expect(livingChildren().map(({ pid }) => pid)).toEqual([child.pid]);
    // The shell may be seen between its fork and its exec: then the grandchild still has the shell's command line.
    const grandchild = await waitFor(() => findMarked(mark).find(({ command }) => command === 'sleep 311'), {
      what: 'the grandchild to have become sleep',
    });
    signalProcess(grandchild.pid, 'SIGKILL');
    await child.exited;
  });

  it('stops a paused child, and one that ignores SIGTERM', async () => {
    const paused = await spawnChild(requireBinary('sleep', 'coreutils'), { args: ['312'] });
    await paused.pause();
    expect(await paused.stop()).toEqual({ code: null, signal: 'SIGTERM' });
    const deaf = await spawnChild(shell, {
      args: ['-c', 'trap "" TERM; echo ready; while :; do sleep 0.05; done'],
    });
    await deaf.stdout.next(/ready/);
    expect(await deaf.stop(50)).toEqual({ code: null, signal: 'SIGKILL' });
  });

  it('starts a child that exits when its parent is killed', async () => {
    const parent = await spawnNode(dyingParent);
    const { pid } = await parent.next('child');
    // The child is tied to its parent only once `setpriv`, whose arguments are the same words, has become `sleep`.
    await expect.poll(() => commandOf(Number(pid))).toBe('/bin/sleep 304');
    await parent.process.kill('SIGKILL');
    await waitFor(() => commandOf(Number(pid)) === '', { what: 'the orphan to be gone' });
  });
});
