import { DIGEST_DIGITS } from '../../contract/lock-id.js';
import { count } from '../config/values.js';
import { revealedKey } from '../model/revealed.js';
import { mergeTimelines } from '../store/queries/merge-answers.js';
import { briefTimeline } from '../text/excerpt.js';
import { keysPrintedAs } from '../text/plain.js';
import { type HeldNow, heldText, type ShownTimeline, timelineText } from '../text/timeline.js';
import { type Command, CommandError } from './command.js';
import { flagsHelp, orEmpty, readCommandLine, switchFlag, valueFlag } from './command-line.js';
import { ExporterGroup, GROUP_FLAGS, GROUP_HELP } from './exporter-client.js';

const FLAGS = {
  last: valueFlag('--last N', orEmpty(count(1, 1e6)), {
    description: 'only the holds of the last N entries',
  }),
  all: switchFlag('--all', 'all entries, even of a long timeline'),
  ...GROUP_FLAGS,
};

interface Request {
  readonly path: string;
  readonly body?: object;
}

/** Prints the timeline of one lock from a running exporter. */
export const TIMELINE: Command = {
  name: 'timeline',
  usage: '<key or lock id> [--last N | --all] [--store NAME] [--exporter ADDRESS] [--token-file FILE]',
  purpose: 'shows what a running exporter remembers of one lock',
  help: `Prints what a running exporter remembers of one lock: grants, renewals, losses, releases and
findings, ordered by Redis's clock, with a bar for each hold. A long timeline is shortened to the
latest holds, and those around the latest loss or expiry.

${flagsHelp(FLAGS)}
${GROUP_HELP}`,
  run: async (argv, tools) => {
    const line = readCommandLine(argv, FLAGS, 'words');
    const [name = '', ...rest] = line.words;
    if (name === '' || rest.length > 0) line.problems.push('needs one key or lock id');
    const { last, all } = line.flags;
    const exporters = new ExporterGroup(line, tools);
    const ask = async ({ path, body }: Request) =>
      joinTimelines(await exporters.ask<ShownTimeline>(path, body));
    let timeline = await ask(requestOf(name));
    const [, unescaped] = keysPrintedAs(name);
    if (unescaped !== undefined && timeline.entries.length === 0) {
      const keyBase64 = Buffer.from(unescaped, 'latin1').toString('base64');
      timeline = await ask({ path: '/api/v1/timeline', body: { keyBase64 } });
    }
    const held = timeline.entries.length === 0 ? await findHeld(exporters, name, timeline) : undefined;
    if (last) timeline = shorten(timeline, last);
    else if (!all) timeline = briefTimeline(timeline);
    tools.writeOut(held ? heldText(held) : timelineText(timeline));
    exporters.requireAll();
  },
};

function joinTimelines(answers: readonly [ShownTimeline, ...ShownTimeline[]]): ShownTimeline {
  const [first = answers[0], ...others] = answers.filter(({ entries }) => entries.length > 0);
  const stores = new Set([first, ...others].map(({ store }) => store));
  if (stores.size > 1)
    throw new CommandError(
      `several stores have this key: ${[...stores].join(', ')}. Which one is meant? Name it with --store`,
    );
  return others.length === 0 ? first : mergeTimelines(first, others);
}

/**
 * Looks for the lock among those held now. The API has no lookup by lock id, so an id is found only if it is among the
 * first locks that an exporter lists.
 */
async function findHeld(
  exporters: ExporterGroup,
  name: string,
  timeline: ShownTimeline,
): Promise<HeldNow | undefined> {
  const id = timeline.lock;
  const key = revealedKey(timeline) ?? Buffer.from(name);
  const body = name === id ? undefined : { keysBase64: [key.toString('base64')] };
  const answers = await exporters
    .ask<{ locks?: readonly HeldNow[] }>('/api/v1/locks', body)
    .catch((error: unknown) => {
      if (!(error instanceof CommandError)) throw error;
      return [];
    });
  return answers.flatMap(({ locks = [] }) => locks).find(({ lock }) => lock === id);
}

/** A name in the form of a lock id is treated as an id, because no key prefix consists only of hex digits. */
function requestOf(name: string): Request {
  const isId = new RegExp(`^[0-9a-f]{${DIGEST_DIGITS}}$`).test(name);
  return isId ? { path: `/api/v1/timeline?lock=${name}` } : { path: '/api/v1/timeline', body: { key: name } };
}

/**
 * Keeps all entries of the holders that appear in the last `last` entries. A hold is never cut in the middle, because
 * its bar in the chart begins at its grant.
 */
function shorten(timeline: ShownTimeline, last: number): ShownTimeline {
  const owners = new Set(timeline.entries.slice(-last).map(({ owner }) => owner));
  const entries = timeline.entries.filter(({ owner }) => owners.has(owner));
  return { ...timeline, entries, omitted: null, forgotten: 0 };
}
