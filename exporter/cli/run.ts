import { RedisLockError } from '../../contract/errors.js';
import { ADDRESS } from '../config/flags.js';
import { printConfig } from '../config/print-config.js';
import { isAddress } from '../config/redis-url.js';
import { Reloads } from '../config/reloads.js';
import {
  type Config,
  type ConfigReading,
  type LoadConfig,
  namesYamlFile,
  readAction,
  resolveWithoutYaml,
} from '../config/resolve.js';
import type { Settings } from '../config/settings.js';
import { suggest } from '../config/values.js';
import { createLog, type Log } from '../model/log.js';
import { type CommandClients, type ProcessTools, runCommand } from './command.js';
import { createTerminalLog, impliedFlags, STOPPED } from './terminal-log.js';

/**
 * When a stopping exporter exits: at once, after the grace period for late events, or after that and a final scrape.
 */
export type StopMode = 'at-once' | 'after-grace' | 'after-scrape';

interface Served {
  reload(reading: ConfigReading): Promise<void>;
  stop(how: StopMode): Promise<void>;
}

/** Dependencies of the command line. All I/O uses them. */
export interface CliTools extends ProcessTools {
  readonly version: string;
  readonly start: (settings: Settings, log: Log) => Promise<Served>;
  /** Subscribes to SIGHUP. */
  readonly onReload?: (reload: () => void) => void;
  /** The exporter runs in a terminal, where the user waits for it to exit after Ctrl-C. Default false. */
  readonly isTerminal?: boolean;
}

/** Exit statuses. `config` is the customary one for wrong usage. */
const EXIT = { ok: 0, failed: 1, config: 2 } as const;

/**
 * Runs the command line, and resolves with the exit status. The commands and the YAML parser are loaded only when
 * needed, because they would otherwise cost memory in every sidecar.
 */
export async function run(tools: CliTools, loadClients: () => Promise<CommandClients>): Promise<number> {
  const { argv, writeOut, writeError } = tools;
  const [name = ''] = argv;
  if (/^[A-Za-z][A-Za-z-]{0,31}$/.test(name) && !isAddress(name)) {
    const { COMMANDS } = await import('./commands.js');
    const command = COMMANDS.find((one) => one.name === name);
    if (command) return await runCommand(command, argv.slice(1), { ...tools, ...(await loadClients()) });
    const names = COMMANDS.map((one) => one.name);
    const hint = suggest(name, names);
    if (hint !== '') {
      writeError(`redis-lock-exporter: "${name}" is not a command${hint}; --help shows all\n`);
      return EXIT.config;
    }
  }
  const action = readAction(argv);
  if (action === 'help') {
    const { COMMANDS } = await import('./commands.js');
    const { helpText, shortHelpText } = await import('./help.js');
    writeOut((argv.includes('--help') ? helpText : shortHelpText)(COMMANDS));
  }
  if (action === 'version') writeOut(`redis-lock-exporter ${tools.version}\n`);
  if (action === 'help' || action === 'version') return EXIT.ok;

  const loadConfig = namesYamlFile(tools)
    ? (await import('../config/load.js')).loadConfig
    : resolveWithoutYaml;
  const reading = loadConfig(tools);
  if (reading.ok && action === 'run') return await serve(tools, loadConfig, reading.config, reading.warnings);
  for (const warning of reading.warnings) writeError(`redis-lock-exporter: warning: ${warning}\n`);
  if (!reading.ok) {
    const { problems } = reading;
    const count = problems.length === 1 ? 'a fault' : `${problems.length} faults`;
    const lines = problems.map((problem) => `  ${problem}\n`).join('');
    writeError(`redis-lock-exporter: the configuration has ${count}:\n${lines}`);
    return EXIT.config;
  }
  writeOut(action === 'printConfig' ? printConfig(reading.config) : 'The configuration has no faults.\n');
  return EXIT.ok;
}

async function serve(
  tools: CliTools,
  loadConfig: LoadConfig,
  config: Config,
  warnings: readonly string[],
): Promise<number> {
  const { settings, origins } = config;
  const hasAddress = origins.redisUrl === ADDRESS;
  const isPlain = hasAddress && tools.width !== undefined && settings.logLevel === 'info';
  const log = isPlain
    ? createTerminalLog(config, tools)
    : createLog(settings.logLevel, tools.writeOut, tools.clock);
  if (hasAddress)
    log.info('a Redis address turns on these options', { options: impliedFlags(config).join(' ') });
  const warn = (warning: string) => log.warn('a setting may not do what was meant', { warning });
  warnings.forEach(warn);
  // Subscribe first, because the signal may arrive as soon as the exporter logs that it is listening.
  const asked = tools.untilAsked();
  const started = tools.start(settings, log);
  const reloads = new Reloads(tools, loadConfig, async (reading) => {
    reading.warnings.forEach(warn);
    await (await started.catch(() => undefined))?.reload(reading);
  });
  tools.onReload?.(() => void reloads.ask());
  try {
    const exporter = await started;
    const signal = await asked;
    log.info('stopping', { signal });
    // Wait for a final scrape only on SIGTERM, which comes from a service manager that allows time to shut down.
    const atInterrupt = tools.isTerminal ? 'at-once' : 'after-grace';
    await exporter.stop(signal === 'SIGTERM' ? 'after-scrape' : atInterrupt);
    log.info(STOPPED);
    return EXIT.ok;
  } catch (error) {
    if (!(error instanceof RedisLockError)) throw error;
    tools.writeError(`redis-lock-exporter: ${error.message}\n`);
    return EXIT.failed;
  }
}
