import { setTimeout as sleep } from 'node:timers/promises';
import type { Variant } from '../day.js';
import type { Actions } from './actions.js';

/** A step begins at its second, whether the earlier steps have ended or not. */
type Step = readonly [second: number, title: string, run: (act: Actions) => Promise<void>];

interface Script {
  readonly seconds: number;
  /** How many locks the steps are meant to lose. */
  readonly losses: number;
  readonly steps: readonly Step[];
}

const DAY: readonly Step[] = [
  [0, 'a leader and two standbys', (act) => act.electLeader(250_000)],
  // The job rests during the failovers, which could really lose its lock.
  [0, 'a job on one of three instances', (act) => act.scheduleJob({ runs: 25 })],
  [40, 'digest: on time', (act) => act.cronJob()],
  [45, 'settle: on time', (act) => act.hold('settle', { workMs: 4000, label: 'on time' })],
  [90, 'graceful deploys', (act) => act.deploy('python', 'go', 'node', 'bull')],
  [115, 'a short pause', (act) => act.pause('node', 4000)],
  [130, 'deploys that kill long jobs', (act) => act.deployDuringLongJobs('batch', 'basket')],
  [145, 'digest: on time', (act) => act.cronJob()],
  [175, 'sync: killed', (act) => act.killHolder('sync', { podIndex: 0 })],
  [180, 'settle: on time', (act) => act.hold('settle', { workMs: 4000, label: 'on time' })],
  [200, 'report: late', (act) => act.late('report', 6000)],
  [215, 'order: late', (act) => act.late('order', 8000)],
  [220, 'feed: crash loop', (act) => act.crashLoop()],
  [230, 'stock: late', (act) => act.late('stock', 5000)],
  [245, 'cart: late', (act) => act.late('cart', 7000)],
  [260, 'basket: killed', (act) => act.killHolder('basket')],
  [260, 'promo: killed', (act) => act.killHolder('promo')],
  [260, 'mail: killed', (act) => act.killHolder('mail')],
  [270, 'quota: very late', (act) => act.late('quota', 170_000)],
  [280, 'export: late', (act) => act.late('export', 20_000)],
  [300, 'mail: late', (act) => act.late('mail', 10_000)],
  [315, 'invoice: paused', (act) => act.pauseHolder('invoice', 38_000)],
  [335, 'batch: dead host', (act) => act.killHost('batch')],
  [335, 'promo: dead host', (act) => act.killHost('promo')],
  [360, 'price: paused', (act) => act.pauseHolder('price', 18_000)],
  [375, 'shelf: cut off', (act) => act.cutOffHolder('shelf', 22_000)],
  [395, 'wallet: barely late', (act) => act.late('wallet', 1000)],
  [400, 'thumb: late, then killed', (act) => act.lateThenKilled('thumb')],
  [
    415,
    'batch: cancelled release',
    (act) => act.hold('batch', { id: 51, workMs: 2000, label: 'cancelled', mode: 'cancel' }),
  ],
  [420, 'coupon: late during a deploy', (act) => act.lateDuringDeploy('coupon')],
  [435, 'digest: late', (act) => act.cronJob({ lateMs: 10_000 })],
  [445, 'settle: late', (act) => act.late('settle', 10_000)],
  [500, 'a planned failover', (act) => act.plannedFailover()],
  [565, 'an unplanned failover', (act) => act.unplannedFailover()],
  [600, 'the job resumes', (act) => act.scheduleJob({ runs: 8 })],
  [630, 'import: late', (act) => act.late('import', 15_000)],
  [635, 'the exporter restarts', (act) => act.restartExporter()],
  [695, 'seat: late', (act) => act.late('seat', 6000)],
  [700, 'slot: late', (act) => act.late('slot', 6000)],
];

const SMOKE: readonly Step[] = [
  [0, 'a leader and two standbys', (act) => act.electLeader(25_000)],
  [0, 'a job on one of three instances', (act) => act.scheduleJob({ runs: 3 })],
  [5, 'digest: on time', (act) => act.cronJob()],
  [5, 'a graceful deploy', (act) => act.deploy('go')],
  [10, 'sync: killed', (act) => act.killHolder('sync')],
  [30, 'report: late', (act) => act.late('report', 2000)],
  [30, 'order: late', (act) => act.late('order', 2000)],
  [30, 'stock: late', (act) => act.late('stock', 2000)],
  [30, 'cart: late', (act) => act.late('cart', 2000)],
];

export const SCRIPTS: Readonly<Record<Variant['script'], Script>> = {
  day: { seconds: 760, losses: 21, steps: DAY },
  smoke: { seconds: 85, losses: 4, steps: SMOKE },
};

/** Plays a script in real time, and describes each step that failed or did not finish. */
export async function runScript({ seconds, steps }: Script, actions: Actions): Promise<string[]> {
  const problems = new Map(steps.map((step) => [step, 'did not finish']));
  const play = async (step: Step) => {
    const [second, title, run] = step;
    await sleep(second * 1000);
    console.error(`${String(second).padStart(3)} of ${seconds} s  ${title}`);
    await run(actions);
    problems.delete(step);
  };
  for (const step of steps) play(step).catch((error) => problems.set(step, `failed: ${error}`));
  await sleep(seconds * 1000);
  return [...problems].map(([[second, title], problem]) => `The step "${title}" at ${second} s ${problem}`);
}
