import { DEFAULT_HOT_LIMIT, MAX_HOT_LIMIT } from '../http/api.js';
import { shortTime } from '../model/durations.js';
import { adviceOfMinute, gaveUpShare } from '../model/hot-advice.js';
import type { HotAnswer, ShownHotLock } from '../store/queries/answers.js';
import { mergeHot } from '../store/queries/merge-answers.js';
import { actionLines, CONTENDED_LEGEND, findingOf } from '../text/hot-advice.js';
import { PARTIAL_HINT, REVEAL_HINT, revealedKeyText } from '../text/names.js';
import { percentText, plainText } from '../text/plain.js';
import { type Column, tableLines } from '../text/table.js';
import type { Command } from './command.js';
import { anyText, flagsHelp, readCommandLine, switchFlag, valueFlag } from './command-line.js';
import { ExporterGroup, GROUP_FLAGS, GROUP_HELP } from './exporter-client.js';

const FLAGS = {
  // The exporter checks the limit, and applies the default.
  limit: valueFlag('--limit COUNT', anyText(`1 to ${MAX_HOT_LIMIT}`), {
    description: `locks to list, up to ${MAX_HOT_LIMIT}; ${DEFAULT_HOT_LIMIT} by default`,
  }),
  json: switchFlag('--json', "print the HTTP API's response"),
  ...GROUP_FLAGS,
};

const STORE_COLUMN: Column<ShownHotLock> = { title: 'STORE', text: ({ store = '' }) => store };
const COLUMNS: readonly Column<ShownHotLock>[] = [
  { title: 'LOCK', text: (one) => revealedKeyText(one) || one.lock, minWidth: 16 },
  { title: 'RESOURCE', text: ({ resource }) => plainText(resource), minWidth: 12 },
  { title: 'ATTEMPTS', text: ({ attempts }) => attempts?.toLocaleString('en') ?? '', align: 'right' },
  { title: 'CONTENDED', text: ({ contendedRatio }) => percentText(contendedRatio), align: 'right' },
  { title: 'HOLDS', text: ({ holds }) => holds?.toLocaleString('en') ?? '', align: 'right' },
  { title: 'BUSY', text: ({ busyRatio }) => percentText(busyRatio), align: 'right' },
  { title: 'FREE', text: ({ headroomRatio }) => percentText(headroomRatio), align: 'right' },
  {
    title: 'MEAN HOLD',
    text: ({ meanHoldMs }) => (meanHoldMs === null ? '' : `${Math.round(meanHoldMs)}ms`),
    align: 'right',
  },
  { title: 'GAVE UP', text: (one) => percentText(gaveUpShare(one) ?? null), align: 'right' },
];

/** Lists the most used locks. */
export const HOT: Command = {
  name: 'hot',
  usage: '[--limit COUNT] [--store NAME] [--json] [--exporter ADDRESS] [options]',
  purpose: 'lists the busiest and the most used locks',
  help: `Asks running exporters which locks were held longest, used most or contended most in the last full
minute. A lock that is nearly always held, while callers fail or wait, is saturated.
\`redis-lock-exporter timeline LOCK\` shows one lock.

${flagsHelp(FLAGS)}
${GROUP_HELP}`,
  run: async (argv, tools) => {
    const line = readCommandLine(argv, FLAGS);
    const exporters = new ExporterGroup(line, tools);
    const { limit, json } = line.flags;
    const query = limit === undefined ? '' : `?${new URLSearchParams({ limit })}`;
    const answers = await exporters.ask<HotAnswer>(`/api/v1/hot${query}`);
    const answer = answers.length === 1 ? answers[0] : mergeHot(answers, Number(limit ?? DEFAULT_HOT_LIMIT));
    tools.writeOut(
      json ? `${JSON.stringify(answer, null, 2)}\n` : hotText(answer, tools.clock.wallMs(), tools.width),
    );
    exporters.requireAll();
  },
};

function hotText(
  { store, windowMs, windowComplete, nextAtMs, attempts, locks, keysRevealed, isPartial }: HotAnswer,
  nowMs: number,
  width?: number,
): string {
  if (!windowComplete)
    return `The first window of ${shortTime(windowMs)} is not over yet: ask again in ${shortTime(nextAtMs - nowMs)}.\n`;
  if (locks.length === 0) return `No lock was reported or seen in the last ${shortTime(windowMs)}.\n`;
  const head = `${attempts === null ? 'The hot locks' : `${attempts.toLocaleString('en')} attempts`} in the last ${shortTime(windowMs)}`;
  const adviceOf = (one: ShownHotLock) => adviceOfMinute(one, { isPartial });
  const note: Column<ShownHotLock> = { title: 'NOTE', text: (one) => findingOf(adviceOf(one)) };
  const columns = [...(store === null ? [STORE_COLUMN] : []), ...COLUMNS, note];
  const hints = [
    locks.some((one) => one.contendedRatio !== null) && CONTENDED_LEGEND,
    ...actionLines(locks.map(adviceOf), { isPartial }),
    locks.some((one) => one.contendedRatio === null) &&
      'Contended attempts are known from the lock client, and from --trace auto while it traces all the time and can read the library’s commands.',
    isPartial === true && PARTIAL_HINT,
    keysRevealed === false && REVEAL_HINT,
  ].filter((hint) => hint !== false);
  return `${[head, '', ...tableLines(locks, columns, width), ...(hints.length > 0 ? ['', ...hints] : [])].join('\n')}\n`;
}
