import { DEFAULT_KEY_PREFIX } from '../../../contract/resource.js';
import { MAX_DB, writeRedisAddress } from '../../config/redis-url.js';
import type { Settings } from '../../config/settings.js';
import { count, duration } from '../../config/values.js';
import { withMasks } from '../../model/revealed.js';
import { countText, plainText } from '../../text/plain.js';
import { type Command, CommandError, ProgressBar } from '../command.js';
import {
  anyText,
  type CommandLine,
  flagsHelp,
  helpEntry,
  oneChosenStore,
  readCommandLine,
  readSettings,
  switchFlag,
  valueFlag,
} from '../command-line.js';
import { type Auditor, type AuditRequest, type AuditResult, sumOf } from './audit.js';
import { LikelyKeys } from './likely-keys.js';
import { auditReport } from './report.js';
import { HoldHistories } from './stories.js';
import { Tally } from './tally.js';
import { auditText } from './text.js';

const DEFAULT_LIMIT = { text: 10, json: 1000 };

/** If a file has at most this many holds (acquisitions of a lock), the report lists each of them. */
const SMALL_FILE_HOLDS = 12;
const DEFAULT_KEY_HOLDS = 50;

const FLAGS = {
  forMs: valueFlag('--for TIME', duration(1000, 3_600_000), {
    count: 'one',
    default: '60s',
    description: 'how long to trace; Ctrl-C prints the result so far',
  }),
  file: valueFlag('--file FILE', anyText('path, or - for standard input'), {
    count: 'many',
    keepsCommas: true,
    description:
      'read saved output of "redis-cli monitor" instead, one file for each master; - is standard input',
  }),
  key: valueFlag('--key KEY', anyText('the name of a key'), {
    description: 'only this key, with each of its holds in order; it counts as a lock even without a release',
  }),
  database: valueFlag('--database NUMBER', count(0, MAX_DB), {
    description: 'only this database; by default all, unless the URL names one above 0',
  }),
  limit: valueFlag('--limit COUNT', count(1, 100_000), {
    description: `lost locks to list, or holds of --key; ${DEFAULT_LIMIT.text} and ${DEFAULT_KEY_HOLDS} by default, and ${DEFAULT_LIMIT.json} with --json`,
  }),
  json: switchFlag('--json', 'print JSON, with null for unknown values'),
};

/** Audits the locks of any library from MONITOR. */
export const TRACE: Command = {
  name: 'trace',
  usage: '[--for TIME | --file FILE] [--key KEY] [--json] [options]',
  purpose: 'audits your locks with MONITOR: numbers, lost locks and mistakes',
  help: `Reads the commands of a Redis with MONITOR, which slows Redis down and needs the permission +monitor. Writes nothing.
It stops by itself above --trace-budget. It prints keys and holders, but never tokens or other values.

${flagsHelp(FLAGS)}
${helpEntry('--store NAME', 'the store to trace, if there are several')}

Redis is named as for the exporter: --redis-url, REDIS_URL or --config. Locks are found by how they are used, unless
--key-prefix, --key-pattern or --locks-of select some. The exit status is 0 if the audit ran, whatever it found.
`,
  run: async (argv, tools) => {
    const line = readCommandLine(argv, FLAGS);
    const { forMs, file: files, key, json, limit } = line.flags;
    if (line.isGiven.forMs && line.isGiven.file)
      line.problems.push('--for and --file cannot be given together');
    if (files.includes('')) line.problems.push('--file needs a value');
    if (key === '') line.problems.push('--key needs a value');
    const top = readSettings(line, tools);
    const settings = oneChosenStore(line, top);
    const { db } = settings.redisUrl;
    const isLive = files.length === 0;
    const database = line.flags.database ?? (top.stores.length > 0 || (isLive && db > 0) ? db : null);
    const listed = limit ?? DEFAULT_LIMIT[json ? 'json' : 'text'];
    const tally = new Tally(Math.max(listed, DEFAULT_LIMIT.json));
    const stories = new HoldHistories(
      key === undefined ? SMALL_FILE_HOLDS : (limit ?? Math.max(listed, DEFAULT_KEY_HOLDS)),
    );
    const likelyKeys = new LikelyKeys();
    const bar = new ProgressBar(tools);
    const request: AuditRequest = {
      hasSelection: hasSelection(line, settings),
      key: key && Buffer.from(key).toString('latin1'),
      // Ctrl-Z also ends a live audit, because a suspended process would leave MONITOR open and fill Redis's memory.
      interrupted: tools.untilAsked(isLive ? ['SIGTSTP'] : []),
      emit: (event) => {
        if (database !== null && ('hold' in event ? event.hold : event).db !== database) return;
        tally.add(event);
        stories.add(event);
      },
      onCommand: (command) => {
        if (tally.resources.size === 0 && (database ?? command.db) === command.db) likelyKeys.add(command);
      },
      onProgress: (share, commands) =>
        bar.draw(share, `${countText(commands, 'command')}, ${countText(tally.grants, 'grant')}`),
    };
    const auditor = tools.audit(settings);
    const result = await (isLive ? auditor.readRedis(forMs, request) : readFiles(auditor, files, request));
    bar.clear();
    if ('problem' in result) throw new CommandError(result.problem);
    const { obstacles, ...traffic } = result;
    const report = auditReport(tally, traffic, {
      source: isLive ? writeRedisAddress(settings.redisUrl) : files.map(fileName).join(', '),
      database,
      hasSelection: request.hasSelection || key !== undefined,
      limit: listed,
      stories: key !== undefined || !(isLive || stories.isCut) ? stories : undefined,
      likelyKeys: likelyKeys.list(),
    });
    const shown = settings.showsSecrets ? report : withMasks(report);
    if (json) return tools.writeOut(`${JSON.stringify(shown, null, 2)}\n`);
    const next = { settings, ...typedSelection(line), keys: tally.exampleKeys(), obstacles };
    tools.writeOut(auditText(shown, { width: tools.width, next }));
  },
};

/** Audits each file separately, as the MONITOR output of one server, and adds up the results. */
async function readFiles(
  auditor: Auditor,
  files: readonly string[],
  request: AuditRequest,
): Promise<AuditResult> {
  const parts = [];
  for (const file of new Set(files)) {
    const part = await auditor.readFile(file, request);
    if ('problem' in part) return { problem: `${plainText(fileName(file))} ${part.problem}` };
    parts.push(part);
  }
  return sumOf(parts);
}

function fileName(file: string): string {
  return file === '-' ? 'standard input' : file;
}

function typedSelection({ options: { config, keyPrefixes, keyPatterns, locksOf } }: CommandLine) {
  return {
    config: config?.texts[0],
    isSelectionTyped: (keyPrefixes ?? keyPatterns ?? locksOf) !== undefined,
  };
}

/** Whether the user has selected which keys are locks. The default prefix counts only if `--key-prefix` was typed. */
function hasSelection({ options }: CommandLine, { keyPrefixes, keyPatterns, locksOf }: Settings): boolean {
  const hasPrefix = keyPrefixes.join() !== DEFAULT_KEY_PREFIX || options.keyPrefixes !== undefined;
  return hasPrefix || keyPatterns.length + locksOf.length > 0;
}
