import type { Clock } from '../../contract/clock.js';
import { withoutSecrets } from '../../contract/hide-secrets.js';
import type { ConfigSources } from '../config/load.js';
import type { Settings } from '../config/settings.js';
import type { FoundSelection } from '../libraries/live-selection.js';
import type { AskExporter, HttpAnswer } from './ask.js';
import type { Inspection } from './locks/inspector.js';
import type { Auditor } from './trace/audit.js';

/** A subcommand, such as `locks`. */
export interface Command {
  readonly name: string;
  /** Its arguments, as `--help` shows them after the name. */
  readonly usage: string;
  /** One-line summary. */
  readonly purpose: string;
  /** The rest of its `--help`. */
  readonly help: string;
  /** @param argv the arguments after the name. @throws CommandError, UsageError */
  readonly run: (argv: readonly string[], tools: CommandTools) => Promise<void>;
}

/** Dependencies of the commands. All I/O uses them. */
export interface CommandTools extends CommandClients, ProcessTools {}

/** Access to Redis, Prometheus and running exporters, which only commands need. */
export interface CommandClients {
  readonly ask: AskExporter;
  /** Fetches a URL, and follows no redirect. Rejects when there is no response. */
  readonly fetchAnswer: (url: string, headers: Readonly<Record<string, string>>) => Promise<HttpAnswer>;
  readonly discover: Discover;
  /** Connects to the Redis of the settings, to read its locks. */
  readonly inspect: (settings: Settings, found?: FoundSelection) => Inspection;
  readonly audit: (settings: Settings) => Auditor;
}

/** Arguments, files, terminal and signals of the process. */
export interface ProcessTools extends ConfigSources {
  readonly clock: Clock;
  readonly writeOut: (text: string) => void;
  readonly writeError: (text: string) => void;
  /** Writes or replaces a file, and creates its folder. Throws Node's own errors. */
  readonly writeFile: (path: string, text: string) => void;
  /** Prompts the user; undefined without a terminal. */
  readonly question?: ((text: string) => Promise<string>) | undefined;
  /** Resolves with the signal's name on SIGTERM, SIGINT, or one of the signals in `further`. */
  readonly untilAsked: (further?: readonly NodeJS.Signals[]) => Promise<string>;
  /** Standard error is a terminal, so that progress is drawn. Default false. */
  readonly showsProgress?: boolean;
  /** Terminal width in columns; undefined when standard output is not a terminal. */
  readonly width?: number | undefined;
}

/** Searches a Redis for locks, and resolves with settings as text, or with an error message. */
type Discover = (
  settings: Settings,
  search: { readonly deadlineMs: number; readonly onProgress: (progress: SearchProgress) => void },
) => Promise<{ readonly text: string } | { readonly problem: string }>;

/** Progress of a scan of Redis. */
export interface SearchProgress {
  readonly keys: number;
  /** Keys in Redis; 0 when it is not known. */
  readonly total: number;
  readonly locks?: number;
  /** Share of the work that is done, from 0 to 1. Default: the share of the keys. */
  readonly share?: number;
}

/** A command failed. The message is shown to the user. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
}

/** A command was given invalid arguments. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
  readonly problems: readonly string[];

  constructor(problems: readonly string[]) {
    super(problems.join('; '));
    this.problems = problems;
  }
}

/** Runs a command, and resolves with the exit status. */
export async function runCommand(
  command: Command,
  argv: readonly string[],
  tools: CommandTools,
): Promise<number> {
  const { name } = command;
  const options = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;
  if (options.includes('--help') || options.includes('-h')) {
    tools.writeOut(commandHelp(command));
    return 0;
  }
  const complain = (text: string) => tools.writeError(`redis-lock-exporter ${name}: ${text}\n`);
  try {
    await command.run(argv, tools);
    return 0;
  } catch (error) {
    if (error instanceof UsageError) {
      for (const problem of error.problems) complain(problem);
      tools.writeError(`Usage: redis-lock-exporter ${name} ${command.usage}; --help shows more\n`);
      return 2;
    }
    if (!(error instanceof CommandError)) throw error;
    complain(error.message);
    return 1;
  }
}

/** The text of a command's `--help`. */
export function commandHelp({ name, usage, help }: Command): string {
  return `Usage: redis-lock-exporter ${name} ${usage}\n\n${help}`;
}

/** The error for a failed HTTP request, with secrets masked. */
export function requestError(message: string, error: unknown): CommandError {
  const reason = error instanceof Error ? error.message : 'no answer';
  return new CommandError(withoutSecrets(`${message}: ${reason}`));
}

const BAR_WIDTH = 30;
const REDRAW_MS = 100;

/** A progress line that redraws itself. Prints nothing without a terminal. */
export class ProgressBar {
  readonly #tools: Pick<CommandTools, 'clock' | 'showsProgress' | 'writeError'>;
  #drawnMs = Number.NEGATIVE_INFINITY;

  constructor(tools: Pick<CommandTools, 'clock' | 'showsProgress' | 'writeError'>) {
    this.#tools = tools;
  }

  show({ keys, locks, total, share = keys / Math.max(1, total) }: SearchProgress): void {
    this.draw(share, `${keys} keys${locks === undefined ? '' : `, ${locks} locks`}`);
  }

  /**
   * Redraws the line.
   * @param done share of the work that is done, from 0 to 1; if undefined, only the text is shown
   */
  draw(done: number | undefined, text: string): void {
    const { clock, showsProgress = false, writeError } = this.#tools;
    const nowMs = clock.monoMs();
    if (!showsProgress || nowMs - this.#drawnMs < REDRAW_MS) return;
    this.#drawnMs = nowMs;
    const share = Math.min(1, done ?? 0);
    const bar = '█'.repeat(Math.round(share * BAR_WIDTH)).padEnd(BAR_WIDTH, '░');
    writeError(`\r\x1b[K${done === undefined ? '' : `${bar} ${Math.floor(share * 100)} %  `}${text}`);
  }

  clear(): void {
    if (this.#drawnMs > Number.NEGATIVE_INFINITY) this.#tools.writeError('\r\x1b[K');
  }
}
