import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DAY_FILE, type Day } from '../day.js';
import { EXPORTER_PATH, type Settings } from '../play/settings.js';
import { exitStatus, scoreDay } from '../score/score.js';
import { scoreText } from '../score/text.js';
import { buildFleet } from './build.js';
import { checkNeeds, NEW_NETWORK } from './needs.js';
import { type Options, readOptions, USAGE } from './options.js';
import { Interrupted, run } from './run.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const BUILD_DIR = join(ROOT, '.cache/fleet/build');

/** The functions of scripts/setup.mjs that a play needs. */
interface Setup {
  findProgram(name: string): string | undefined;
  ensureDependencies(folder: string): Promise<void>;
  ensureBuilt(compilerArgs: string[]): Promise<void>;
}

/** Runs `npm run fleet` and returns its exit status. */
export async function main(args: string[], setup: Setup): Promise<number> {
  try {
    const options = readOptions(args, process.env.INIT_CWD ?? process.cwd());
    if (options.help) {
      console.log(USAGE);
      return 0;
    }
    if (!options.savedDay) await prepare(options, setup);
    const day = readDay(options.savedDay ?? (await play(options)));
    const score = scoreDay(day);
    console.log(scoreText(day, score));
    return exitStatus(score);
  } catch (error) {
    console.error((error as Error).message);
    return error instanceof Interrupted ? 130 : 2;
  }
}

async function prepare({ checkout }: Options, setup: Setup): Promise<void> {
  checkNeeds(setup.findProgram);
  if (!checkout) await setup.ensureBuilt(['--noCheck']);
  else if (!existsSync(join(checkout, EXPORTER_PATH)))
    throw new Error(`${checkout} has no built exporter. Run "npm ci && npm run build" there.`);
  await setup.ensureDependencies('test/peers');
  await buildFleet(ROOT, BUILD_DIR);
}

/** Plays a day, and returns the folder in which it is saved. */
async function play({ variant, checkout = ROOT }: Options): Promise<string> {
  const dayDir = join(ROOT, '.cache/fleet/days', new Date().toISOString().replaceAll(':', '-'));
  const tempDir = join(dayDir, 'temp');
  mkdirSync(tempDir, { recursive: true });
  console.error(`Starting the fleet. The day will be saved in ${dayDir}`);
  const settings: Settings = { variant, checkout, buildDir: BUILD_DIR, dayDir };
  const command = [process.execPath, join(BUILD_DIR, 'node/play.js'), JSON.stringify(settings)];
  // The user's own settings for the exporter would change the score.
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('REDIS_LOCK_'));
  const env = { ...Object.fromEntries(inherited), TMPDIR: tempDir };
  try {
    if (await run(['unshare', ...NEW_NETWORK, ...command], { env })) return dayDir;
    throw new Error(`The play failed. See ${join(dayDir, 'logs')}`);
  } finally {
    rmSync(tempDir, { recursive: true, force: true, maxRetries: 3 });
  }
}

function readDay(dayDir: string): Day {
  const file = join(dayDir, DAY_FILE);
  if (!existsSync(file))
    throw new Error(`${file} does not exist. Name the folder of a day that was played to its end.`);
  return JSON.parse(readFileSync(file, 'utf8')) as Day;
}
