// What a service pays for its locks, in each layout: the README's `withLock`, on a new key each time.
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { sumBy } from '../../exporter/model/basics.js';
import { MIN_LOAD, type Rate } from './rates-result.js';
import { type BenchResult, judge, judgeTime } from './result.js';
import { type Layout, type Part, Site, type Totals } from './service-site.js';
import { ratios } from './statistics.js';
import { tenths } from './value-result.js';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const HELD = ['--sample-mode', 'held'];

const LAYOUTS = {
  redlock: {},
  sidecar: { sidecar: HELD },
  'sidecar and central exporter': { sidecar: HELD, central: [] },
  'sidecar and central sweep': { sidecar: HELD, central: ['--sample-mode', 'sweep'] },
  'central exporter alone': { central: [] },
} as const satisfies Record<string, Layout>;

type LayoutName = keyof typeof LAYOUTS;

/** The layouts that also run with the build of `--against`. */
const COMPARED: readonly LayoutName[] = ['sidecar', 'sidecar and central exporter'];

/**
 * The same processes go through all steps. At the lowest rate all layouts run at once. At the others they take turns,
 * because two cores cannot carry them all. The last step fills the exporters' tables of ended holds.
 */
const STEPS = [
  { rate: 10, rounds: 3, turnMs: 15_000, areAtOnce: true },
  { rate: 100, rounds: 3, turnMs: 5000, areAtOnce: false },
  { rate: 1000, rounds: 3, turnMs: 7500, areAtOnce: false },
] as const;

/** Long enough for V8 to optimise, and for the central exporter to learn where the clients report. */
const WARM_UP = { rate: 100, ms: 40_000 };
/** A turn is measured only after this time, because exporters defer some of their work. */
const RAMP_MS = 2000;
const SCRAPE_MS = 15_000;
/** Largest error in the count of releases, because an exporter that misses holds is cheap. */
const COUNT_TOLERANCE = 0.02;

/** Levels that were reached, with a margin for noise. They catch regressions, and are not goals. */
const BARS = {
  application: { 10: 2.4, 100: 2.2, 1000: 1.8 },
  central: { 10: 4.5, 100: 5.3, 1000: 3 },
  commands: { 10: 2, 100: 1.3, 1000: 1.2 },
} as const satisfies Record<string, Record<Rate, number>>;

interface Entry {
  readonly name: string;
  readonly site: Site;
  /** Increase of the totals in each turn of the current step. */
  turns: Totals[];
}

/** @param against another built checkout, whose client and exporter take turns with this one's */
export async function* runServiceBench(against?: string): AsyncGenerator<BenchResult> {
  const entries = new Map<string, Entry>();
  const add = (name: string, layout: Layout, checkout: string) => {
    const site = new Site();
    entries.set(name, { name, site, turns: [] });
    return site.start(layout, checkout);
  };
  try {
    for (const [name, layout] of Object.entries(LAYOUTS)) await add(name, layout, ROOT);
    if (against) for (const name of COMPARED) await add(`${name}, other build`, LAYOUTS[name], against);
    const all = [...entries.values()];
    await Promise.all(all.map(({ site }) => takeTurn(site, WARM_UP.rate, WARM_UP.ms, 1)));
    for (const step of STEPS) {
      await measure(all, step);
      yield* all.map((entry) => costOf(entry, step.rate));
      yield* compare(entries, step.rate);
    }
    await sleep(2 * RAMP_MS);
    for (const entry of all) yield* await checkCounts(entry);
  } finally {
    await Promise.all([...entries.values()].map(({ site }) => site.stop()));
  }
}

async function measure(all: Entry[], { rate, rounds, turnMs, areAtOnce }: (typeof STEPS)[number]) {
  for (const entry of all) entry.turns = [];
  for (let round = 0; round < rounds; round += 1) {
    const scrapes = Math.ceil(((round + 1) * turnMs) / SCRAPE_MS) - Math.ceil((round * turnMs) / SCRAPE_MS);
    const take = async ({ site, turns }: Entry) => turns.push(await takeTurn(site, rate, turnMs, scrapes));
    if (areAtOnce) await Promise.all(all.map(take));
    else for (const entry of round % 2 === 0 ? all : all.toReversed()) await take(entry);
  }
}

async function takeTurn(site: Site, rate: number, turnMs: number, scrapes: number): Promise<Totals> {
  await site.pace(rate);
  await sleep(RAMP_MS);
  const before = await site.pace(rate);
  await Promise.all([sleep(turnMs), scrapes > 0 && site.scrape()]);
  const after = await site.pace(0);
  const cpuMs = Object.entries(after.cpuMs).map(([part, ms]) => [
    part,
    ms - Number(before.cpuMs[part as Part]),
  ]);
  return {
    released: after.released - before.released,
    failed: after.failed - before.failed,
    atMs: after.atMs - before.atMs,
    commands: after.commands - before.commands,
    cpuMs: Object.fromEntries(cpuMs),
  };
}

/** The figures of one layout. Its ratio is the share of the load that it reached, because a slower load is cheaper. */
function costOf({ name, site, turns }: Entry, rate: Rate): BenchResult {
  const [ms, locks] = [sumBy(turns, ({ atMs }) => atMs), sumBy(turns, ({ released }) => released)];
  const parts = Object.keys(turns[0]?.cpuMs ?? {}) as Part[];
  const cpuMs = (part: Part) => sumBy(turns, (turn) => turn.cpuMs[part] ?? 0);
  const reached = turns.map(({ released, atMs }) => (released * 1000) / atMs / rate);
  // At ten random arrivals a second, a turn's count varies too much to be judged.
  return judge(
    'service',
    `${name}, ${rate} locks a second: load reached`,
    reached,
    rate > 10 ? MIN_LOAD : null,
    {
      millicores: Object.fromEntries(parts.map((part) => [part, tenths((cpuMs(part) * 1000) / ms)])),
      applicationUsPerLock: Math.round((cpuMs('application') * 1000) / locks),
      commandsPerLock: tenths(sumBy(turns, ({ commands }) => commands) / locks),
      peakMb: site.peakMb(),
      failedCalls: sumBy(turns, ({ failed }) => failed),
    },
  );
}

function* compare(entries: ReadonlyMap<string, Entry>, rate: Rate): Generator<BenchResult> {
  const perLock = (name: string, what: Part | 'commands') =>
    (entries.get(name)?.turns ?? []).map(
      (turn) => (what === 'commands' ? turn.commands : Number(turn.cpuMs[what])) / turn.released,
    );
  const result = (title: string, own: number[], other: number[], bar: number | null) =>
    judgeTime('service', `${rate} locks a second: ${title}`, ratios(own, other), bar, {}, 'at_most');
  const both: LayoutName = 'sidecar and central exporter';
  for (const part of ['application', 'redis'] as const) {
    const bar = part === 'application' ? BARS.application[rate] : null;
    yield result(`CPU of ${part}, against redlock`, perLock('sidecar', part), perLock('redlock', part), bar);
  }
  const [central, sidecar] = [perLock(both, 'central'), perLock(both, 'sidecar')];
  yield result('CPU of the central exporter, against the sidecar', central, sidecar, BARS.central[rate]);
  const [commands, without] = [perLock(both, 'commands'), perLock('sidecar', 'commands')];
  yield result('commands with a central exporter, against without', commands, without, BARS.commands[rate]);
  for (const name of COMPARED.filter((one) => entries.has(`${one}, other build`)))
    for (const what of ['application', ...Object.keys(LAYOUTS[name]), 'redis', 'commands'] as Part[])
      yield result(
        `${name}: ${what}, against the other build`,
        perLock(name, what),
        perLock(`${name}, other build`, what),
        null,
      );
}

/** A scan sees only the holds that it happens to meet, so its count is shown and not judged. */
async function checkCounts({ name, site }: Entry): Promise<BenchResult[]> {
  const { released } = await site.pace(0);
  return Object.entries(await site.countedReleases()).map(([role, counted]) => {
    const isScan = role === 'central' && name === 'sidecar and central sweep';
    const title = `${name}: error in the releases that the ${role} counted`;
    const error = [Math.abs(counted / released - 1)];
    return judge('service', title, error, isScan ? null : COUNT_TOLERANCE, { released }, 'at_most');
  });
}
