import { setTimeout as sleep } from 'node:timers/promises';
import type { ChildHandle } from '../../support/processes.js';
import type { Site } from './site.js';

/** With this interval, the job may start for 4 s, and keeps its lock for 8 s. */
const EVERY_MS = 16_000;
/** The second copy's clock is a second behind. */
const SLOW_CLOCK = ['--import', 'data:text/javascript,const now = Date.now; Date.now = () => now() - 1000;'];

/** Begins a second before a tick. `at` waits for a time that counts from the tick. */
type Fault = (site: Site, copy: ChildHandle, at: (ms: number) => Promise<void>) => Promise<unknown>;

const FAULTS: Record<string, Fault> = {
  async 'late copy'({ proxy }, copy, at) {
    await copy.pause();
    await at(10_000);
    await copy.resume();
    // This wakes the copy, because some kernels start an interrupted wait again in full.
    proxy.cutAll();
  },
  async 'lost replies'({ proxy }, _, at) {
    proxy.holdReplies();
    await at(2100);
    proxy.cutAll();
    proxy.releaseReplies();
  },
  async 'cut and restart'({ cut, restart }, _, at) {
    cut();
    await at(1200);
    await restart();
  },
  async kill({ endLeases }, copy, at) {
    await at(2500);
    await copy.kill();
    await at(10_000);
    await endLeases();
  },
};

/** Runs two copies of the scheduled job through one tick for each fault, and counts the runs of each tick. */
export async function playTicks(startSite: () => Promise<Site>) {
  const counts = Object.entries(FAULTS).map(async ([fault, disturb]) => {
    const site = await startSite();
    const variables = { EVERY_MS: String(EVERY_MS), WORK_MS: '3000' };
    const first = await site.start(['examples/scheduled-job.mjs'], variables);
    const copies = [first, await site.start([...SLOW_CLOCK, 'examples/scheduled-job.mjs'], variables)];
    const runs = () =>
      copies.flatMap(({ stdout }) => stdout.lines).filter((line) => line === 'running').length;
    // A first tick shows that both copies are up.
    await Promise.all(copies.map(({ stdout }) => stdout.next(/./)));
    const tickMs = Math.ceil(Date.now() / EVERY_MS) * EVERY_MS;
    const at = (ms: number) => sleep(Math.max(0, tickMs + ms - Date.now()));
    await at(-1000);
    const before = runs();
    await disturb(site, first, at);
    await at(EVERY_MS - 2000);
    const during = runs();
    await at(EVERY_MS + 5000);
    return { fault, runs: during - before, runsOfNextTick: runs() - during };
  });
  return Promise.all(counts);
}
