import type { Settings } from '../config/settings.js';
import { duration } from '../config/values.js';
import { databaseOpener, KeyspaceScan } from '../inference/discovery/keyspace-scan.js';
import { planSettings, withoutIgnored } from '../inference/discovery/plan.js';
import { type Discovery, settingsText } from '../inference/discovery/settings-text.js';
import { type ConnectionContext, connectRedis } from '../redis/connect.js';
import type { NodeSet } from '../redis/deployment.js';
import { ignoreFailure } from '../redis/errors.js';
import type { KeysRead } from '../redis/scan.js';
import { type Command, CommandError, ProgressBar } from './command.js';
import { flagsHelp, oneChosenStore, readCommandLine, readSettings, valueFlag } from './command-line.js';

const FLAGS = {
  deadlineMs: valueFlag('--for TIME', duration(1000, 3_600_000), {
    count: 'one',
    default: '30s',
    description: 'how long to watch',
  }),
};

/** Prints the settings for the locks in a Redis. */
export const DISCOVER: Command = {
  name: 'discover',
  usage: '[--for TIME] [--redis-url URL] [options of the exporter]',
  purpose: 'finds the locks in a Redis, and prints settings for them',
  help: `Watches every database of a Redis for a while, and prints a settings file for --config.
Run it while the application works. With --discover the exporter does the same by itself, and keeps looking.
Keys that are only possibly locks appear as comments.
The command writes nothing to Redis, and its reads take at most a quarter of Redis's time.
The Redis user needs permission to read all keys.

${flagsHelp(FLAGS)}

Choose the Redis as for the exporter: with flags, variables or --config.
`,
  run: async (argv, tools) => {
    const line = readCommandLine(argv, FLAGS);
    const settings = oneChosenStore(line, readSettings(line, tools));
    const bar = new ProgressBar(tools);
    const result = await tools.discover(settings, {
      deadlineMs: line.flags.deadlineMs,
      onProgress: (progress) => bar.show(progress),
    });
    bar.clear();
    if ('problem' in result) throw new CommandError(result.problem);
    tools.writeOut(result.text);
  },
};

export interface Progress extends KeysRead {
  /** Number of keys that are certainly locks. */
  readonly locks: number;
  /** Share of the time that has passed, from 0 to 1. */
  readonly share: number;
}

export interface DiscoveryContext extends ConnectionContext {
  readonly deadlineMs: number;
  readonly onProgress: (progress: Progress) => void;
}

/** The settings for all locks that were found, as text; or why Redis could not be read. */
type DiscoveryResult = { readonly text: string } | { readonly problem: string };

export async function discoverSettings(
  settings: Settings,
  context: DiscoveryContext,
): Promise<DiscoveryResult> {
  const { deployment, explain } = connectRedis(settings, context);
  try {
    const discovery = await discoverLocks(await deployment.nodes(), settings, context);
    return { text: settingsText(discovery, settings) };
  } catch (error) {
    return { problem: explain(error) };
  } finally {
    deployment.close();
  }
}

/**
 * Observes all keys until the time is up, and returns the locks found among them.
 * @throws StepFailure if a server does not reply at the start, or refuses a command
 */
async function discoverLocks(
  nodes: NodeSet,
  settings: Settings,
  context: DiscoveryContext,
): Promise<Discovery> {
  const { clock, deadlineMs, onProgress } = context;
  const scan = new KeyspaceScan({ nodes, clock, openDatabase: databaseOpener(settings, context) });
  try {
    await scan.track();
    const startMs = clock.monoMs();
    const tookMs = () => clock.monoMs() - startMs;
    await scan.run(
      () => tookMs() >= deadlineMs,
      () => {
        onProgress({ ...scan.read, locks: scan.locks, share: tookMs() / deadlineMs });
        return scan.findDatabases();
      },
    );
    const gaps = scan.gaps();
    if (await nodes.missing()) gaps.push('other_nodes');
    const data = await Promise.all(nodes.sweep.map((node) => node.readDataSet().catch(ignoreFailure)));
    return {
      search: { ...scan.read, tookMs: tookMs() },
      gaps,
      evictionPolicy: data.find((one) => one?.evictionPolicy)?.evictionPolicy,
      unread: scan.unread,
      databases: scan
        .families()
        .map(([db, families]) => ({ db, plan: planSettings(withoutIgnored(families, settings.ignore)) })),
    };
  } finally {
    scan.close();
  }
}
