import { count, duration } from '../../config/values.js';
import { sumBy } from '../../model/basics.js';
import { shortTime } from '../../model/durations.js';
import { sleep } from '../../model/sleep.js';
import { countText, plainText } from '../../text/plain.js';
import { type Command, CommandError, type CommandTools, ProgressBar } from '../command.js';
import {
  anyText,
  type CommandLine,
  flagsHelp,
  helpEntry,
  orEmpty,
  readCommandLine,
  switchFlag,
  valueFlag,
} from '../command-line.js';
import { EXPORTER_ADDRESS } from '../exporter-client.js';
import { storesToRead } from './found-stores.js';
import { type ListFormat, LockList, type RowChoice, RowFilter } from './list-output.js';
import { ListStore, type SearchedStore } from './list-store.js';
import { otherDatabasesText, placeText } from './named-lock.js';

const DEFAULT_LIMIT = 50;

const FLAGS = {
  holder: valueFlag('--holder TEXT', anyText('text'), {
    description: 'only locks whose holder has this text: a host, process, thread, job or application',
  }),
  resource: valueFlag('--resource NAME', anyText('name of a resource'), {
    description: 'only locks of this resource: order is that of order:4711',
  }),
  olderThanMs: valueFlag('--older-than TIME', orEmpty({ ...duration(1, 1e11), range: 'a time such as 5m' }), {
    description: 'only locks held for longer, such as 5m',
  }),
  limit: valueFlag('--limit COUNT', count(1, 1e9), {
    description: `lines to show; ${DEFAULT_LIMIT} by default, and all with --json and --csv`,
  }),
  watch: switchFlag('--watch', 'shows them again every two seconds, until Ctrl-C'),
  json: switchFlag('--json', 'for programs'),
  csv: switchFlag('--csv', 'for spreadsheets'),
  deadlineMs: valueFlag('--for TIME', duration(1000, 3_600_000), {
    count: 'one',
    default: '30s',
    description: 'ends the search after this time',
  }),
  exporter: valueFlag('--exporter ADDRESS', EXPORTER_ADDRESS, {
    description:
      'a running exporter, which knows since when locks are held, and by which client; by default the one with the same settings, if it runs on this host',
  }),
};

const WATCH_EVERY_MS = 2000;
const CLEAR_SCREEN = '\x1b[H\x1b[2J';

/** Which locks to show, and how. */
interface ListOptions extends ListFormat, RowChoice {
  readonly deadlineMs: number;
  readonly isRepeated: boolean;
}

/** Lists the locks in a Redis. */
export const LOCKS: Command = {
  name: 'locks',
  usage: '[--holder TEXT] [--resource NAME] [--older-than TIME] [--watch] [--json | --csv] [options]',
  purpose: 'lists the held locks, their holders, and what looks wrong',
  help: `Reads the locks of all libraries straight from Redis, with your own login. Writes nothing.

${flagsHelp(FLAGS)}
${helpEntry('--store NAME', 'only this store, where the settings list several')}

Redis is named as for the exporter: --redis-url, REDIS_URL or --config. All keys are read unless --key-prefix,
--key-pattern or --locks-of select some. If the list is incomplete, the command says why and ends with status 1.
`,
  run: async (argv, tools) => {
    const line = readCommandLine(argv, FLAGS);
    const given = readListOptions(line);
    const { top, stores: chosen } = await storesToRead(line, line.flags.exporter, tools);
    const options = { ...given, hasStores: top.stores.length > 0, width: tools.width };
    const stores = chosen.map((one) => new ListStore(one, top, line.flags.exporter, tools));
    try {
      const gaps = options.isRepeated
        ? await watch(stores, options, tools)
        : await list(stores, options, tools);
      if (gaps.length > 0) throw new CommandError(`this list is incomplete: ${gaps.join('; ')}`);
    } finally {
      for (const { inspection } of stores) inspection.inspector.close();
    }
  },
};

function readListOptions({
  flags,
  problems,
}: CommandLine<typeof FLAGS>): Omit<ListOptions, 'hasStores' | 'width'> {
  const { holder, resource, olderThanMs = 0, deadlineMs, json, csv, watch = false } = flags;
  if (json && csv) problems.push('--json and --csv cannot be given together');
  const form = json ? 'json' : csv ? 'csv' : 'text';
  const limit = flags.limit ?? (form === 'text' ? DEFAULT_LIMIT : undefined);
  return { holder, resource, olderThanMs, deadlineMs, limit, form, isRepeated: watch };
}

/** Writes one list. Resolves with the reasons why it is incomplete. */
async function list(
  stores: readonly ListStore[],
  options: ListOptions,
  tools: CommandTools,
): Promise<string[]> {
  const bar = new ProgressBar(tools);
  const output = new LockList(options, (text) => {
    bar.clear();
    tools.writeOut(text);
  });
  const filter = new RowFilter(options);
  const results = await Promise.all(
    stores.map((store) =>
      store.search({ ...options, bar, onRows: (rows) => output.add(filter.choose(rows)) }),
    ),
  );
  bar.clear();
  const errors = results.filter((result) => typeof result === 'string');
  const read = stores.flatMap((store, at) =>
    typeof results[at] === 'object' ? [{ store, ...results[at] }] : [],
  );
  const [first] = read;
  if (first === undefined) throw new CommandError(errors.join('; '));
  const cut = read.some(({ isCut }) => isCut)
    ? `cut after ${shortTime(options.deadlineMs)}: --for gives more time`
    : '';
  const gaps = [...errors, ...(cut ? [cut] : [])];
  const notes = [...new Set(read.flatMap((one) => notesOf(one.store, one)))];
  if (output.matching === 0) notes.push(...filter.whyNothing(sumBy(read, ({ keys }) => keys)));
  const isOne = stores.length === 1;
  const several = `${read.length} of ${stores.length} stores`;
  const { inspection, settings } = first.store;
  output.end({
    redis: `${isOne ? inspection.redis : several}${cut && `, ${cut}`}`,
    place: `${isOne ? placeText(inspection, settings) : several}${cut && `, ${cut}`}`,
    database: isOne ? settings.redisUrl.db : null,
    otherDatabases: isOne ? first.otherDatabases : [],
    tooLarge: sumBy(read, ({ tooLarge }) => tooLarge),
    complete: gaps.length === 0,
    notes,
  });
  for (const note of [...(options.form === 'text' ? [] : notes), ...filter.leftOut()])
    tools.writeError(`${note}\n`);
  return gaps;
}

function notesOf(
  { inspection: { redis }, top }: ListStore,
  { otherDatabases, unreadable, troubles }: SearchedStore,
): string[] {
  const ofNoRow = troubles.filter(({ held, free }) => !held && !free);
  return [
    ...ofNoRow.map(({ resource, statement }) => plainText(`! ${resource && `${resource}: `}${statement}`)),
    ...(otherDatabases.length > 0 ? [otherDatabasesText(redis, otherDatabases, top)] : []),
    ...(unreadable > 0 ? [`This login may not read ${countText(unreadable, 'key')} of ${redis}`] : []),
  ];
}

/** Repeats the list until the user interrupts. Resolves with the reasons why the last list is incomplete. */
async function watch(
  stores: readonly ListStore[],
  options: ListOptions,
  tools: CommandTools,
): Promise<string[]> {
  let isStopping = false;
  const asked = tools.untilAsked().then(() => {
    isStopping = true;
  });
  let gaps: string[] = [];
  while (!isStopping) {
    let clear = tools.width === undefined ? '' : CLEAR_SCREEN;
    const writeOut = (text: string) => {
      tools.writeOut(clear + text);
      clear = '';
    };
    gaps = await list(stores, options, { ...tools, writeOut });
    const pause = sleep(tools.clock, WATCH_EVERY_MS);
    await Promise.race([asked, pause]);
  }
  return gaps;
}
