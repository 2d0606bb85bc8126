import { DEFAULT_KEY_PREFIX } from '../../../contract/resource.js';
import { MAX_DB, writeRedisAddress } from '../../config/redis-url.js';
import type { Settings } from '../../config/settings.js';
import { count, duration } from '../../config/values.js';
import { lockKeys } from '../../libraries/patterns.js';
import { LockRecognizer } from '../../libraries/recognizer.js';
import { createLockClassifier, selectedPatterns } from '../../libraries/selection.js';
import { type ConnectionContext, connectRedis } from '../../redis/connect.js';
import { READY_MS } from '../../redis/connection.js';
import type { SampledNode } from '../../redis/deployment.js';
import type { TraceSelection } from '../../sources/trace/events.js';
import { Guards, type Stopped } from '../../sources/trace/guards.js';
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
import {
  type AuditOptions,
  type Auditor,
  type AuditRequest,
  type AuditResult,
  auditServers,
} from './audit.js';
import { auditCapture, openCapture } from './capture.js';
import { auditReport } from './report.js';
import { Tally } from './tally.js';
import { auditText } from './text.js';

const DEFAULT_LIMIT = { text: 10, json: 1000 };

const FLAGS = {
  forMs: valueFlag('--for TIME', duration(1000, 3_600_000), {
    count: 'one',
    default: '60s',
    description: 'how long to trace; Ctrl-C prints the result so far',
  }),
  file: valueFlag('--file FILE', anyText('path, or - for standard input'), {
    description: 'reads a saved "redis-cli monitor" instead, without a connection; - is standard input',
  }),
  database: valueFlag('--database NUMBER', count(0, MAX_DB), {
    description: 'only this database; by default all, unless the URL names one above 0',
  }),
  limit: valueFlag('--limit COUNT', count(1, 100_000), {
    description: `lost locks to list; ${DEFAULT_LIMIT.text} by default, and ${DEFAULT_LIMIT.json} with --json`,
  }),
  json: switchFlag('--json', 'for programs; null is unknown'),
};

/** Audits the locks of any library from MONITOR. */
export const TRACE: Command = {
  name: 'trace',
  usage: '[--for TIME | --file FILE] [--json] [options]',
  purpose: 'audits your locks with MONITOR: numbers, lost locks and mistakes',
  help: `Reads the commands of a Redis with MONITOR, which slows Redis down and needs the permission +monitor. Writes nothing.
It stops by itself above --trace-budget. It prints keys and holders, but never tokens or other values.

${flagsHelp(FLAGS)}
${helpEntry('--store NAME', 'the store, where the settings list several')}

Redis is named as for the exporter: --redis-url, REDIS_URL or --config. Locks are found by how they are used, unless
--key-prefix, --key-pattern or --locks-of select some. The status is 0 if the audit ran, whatever it found.
`,
  run: async (argv, tools) => {
    const line = readCommandLine(argv, FLAGS);
    const { forMs, file, json, limit = DEFAULT_LIMIT[json ? 'json' : 'text'] } = line.flags;
    if (line.isGiven.forMs && line.isGiven.file)
      line.problems.push('--for and --file cannot be given together');
    if (file === '') line.problems.push('--file needs a value');
    const top = readSettings(line, tools);
    const settings = oneChosenStore(line, top);
    const { db } = settings.redisUrl;
    const database =
      line.flags.database ?? (top.stores.length > 0 || (file === undefined && db > 0) ? db : null);
    const tally = new Tally(Math.max(limit, DEFAULT_LIMIT.json));
    const bar = new ProgressBar(tools);
    const request: AuditRequest = {
      hasSelection: hasSelection(line, settings),
      // A suspended process would leave MONITOR open, and its stream would fill Redis's memory.
      interrupted: tools.untilAsked(file === undefined ? ['SIGTSTP'] : []),
      emit: (event) => {
        if (database === null || ('hold' in event ? event.hold : event).db === database) tally.add(event);
      },
      onProgress: (share, commands) =>
        bar.draw(share, `${countText(commands, 'command')}, ${countText(tally.grants, 'grant')}`),
    };
    const auditor = tools.audit(settings);
    const result = await (file === undefined
      ? auditor.readRedis(forMs, request)
      : auditor.readFile(file, request));
    bar.clear();
    const source = file === '-' ? 'standard input' : (file ?? writeRedisAddress(settings.redisUrl));
    if ('problem' in result)
      throw new CommandError(file === undefined ? result.problem : `${plainText(source)} ${result.problem}`);
    const { obstacles, ...traffic } = result;
    const report = auditReport(tally, traffic, {
      source,
      database,
      hasSelection: request.hasSelection,
      limit,
    });
    if (json) return tools.writeOut(`${JSON.stringify(report, null, 2)}\n`);
    const { config, keyPrefixes, keyPatterns, locksOf } = line.options;
    const next = {
      settings,
      config: config?.texts[0],
      isSelectionTyped: (keyPrefixes ?? keyPatterns ?? locksOf) !== undefined,
      keys: tally.exampleKeys(),
      obstacles,
    };
    tools.writeOut(auditText(report, { width: tools.width, next }));
  },
};

/** The default prefix selects keys only when a flag names it. */
function hasSelection({ options }: CommandLine, { keyPrefixes, keyPatterns, locksOf }: Settings): boolean {
  const hasPrefix = keyPrefixes.join() !== DEFAULT_KEY_PREFIX || options.keyPrefixes !== undefined;
  return hasPrefix || keyPatterns.length + locksOf.length > 0;
}

const BY_FILE = '--file reads a saved "redis-cli monitor" instead';

/** Connects the `trace` command to files and to Redis. */
export function createAuditor(settings: Settings, context: ConnectionContext): Auditor {
  const optionsOf = (request: AuditRequest): AuditOptions => ({
    ...request,
    selection: request.hasSelection ? selectionOf(settings) : undefined,
  });
  return {
    readFile: async (path, request) => {
      const capture = await openCapture(path);
      if ('problem' in capture) return capture;
      return await auditCapture(capture, optionsOf(request)).finally(capture.close);
    },
    readRedis: (forMs, request) => readRedis(settings, context, { ...optionsOf(request), forMs }),
  };
}

async function readRedis(
  settings: Settings,
  context: ConnectionContext,
  options: AuditOptions & { readonly forMs: number },
): Promise<AuditResult> {
  const { deployment, explain } = connectRedis(settings, context);
  try {
    const nodes = await deployment.nodes();
    for (const node of nodes.masters) {
      // Fails with the usual advice on addresses and logins.
      await node.redis.untilReady(READY_MS);
      await node.ask([['PING']]);
    }
    const isPartial = (await nodes.missing()) !== undefined;
    const budgetBytesPerS = settings.traceBudgetBytesPerS;
    const result = await auditServers(nodes.masters, { ...options, clock: context.clock, budgetBytesPerS });
    if ('reason' in result)
      return {
        problem: result.message.includes('--file') ? result.message : `${result.message}; ${BY_FILE}`,
      };
    const message =
      'some masters of the cluster were not traced: use a redis+cluster:// URL, and check its nodes';
    if (isPartial) result.stopped ??= { reason: 'other_nodes', message };
    return { ...result, obstacles: await obstaclesOf(nodes.masters) };
  } catch (error) {
    return { problem: explain(error) };
  } finally {
    deployment.close();
  }
}

function selectionOf(settings: Settings): TraceSelection {
  const { matches } = lockKeys(selectedPatterns(settings));
  const recognizer = new LockRecognizer(settings.locksOf);
  const classify = createLockClassifier({ ...settings, resources: [...settings.policies.keys()] });
  return {
    locksOf: settings.locksOf,
    resourceOf: (_db, key) =>
      matches(key) ? classify(Buffer.from(recognizer.mainKeyOf(key), 'latin1')) : undefined,
  };
}

/** Why the exporter would not trace these masters. Unlike an audit, it needs a limit on the server. */
async function obstaclesOf(masters: readonly SampledNode[]): Promise<Stopped[]> {
  const check = (node: SampledNode) =>
    new Guards({ node, budgetBytesPerS: Infinity, needsServerLimit: true }).beforeStart();
  return (await Promise.all(masters.map(check))).filter((stop) => stop !== undefined);
}
