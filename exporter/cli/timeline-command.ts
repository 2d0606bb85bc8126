import { DIGEST_DIGITS } from '../../contract/lock-id.js';
import { readValue } from '../config/sources/given.js';
import { count } from '../config/values/common-types.js';
import { type HeldNow, heldText } from '../history/held-text.js';
import { type ShownTimeline, timelineText } from '../history/timeline-text.js';
import { type Command, readSettings } from './command.js';
import { readCommandLine } from './command-line.js';
import { ExporterClient } from './exporter-client.js';

/** Prints the timeline of one lock from a running exporter. */
export const TIMELINE: Command = {
  name: 'timeline',
  usage: '<key or lock id> [--last N] [--exporter ADDRESS] [--token-file FILE]',
  purpose: 'shows what a running exporter remembers of one lock',
  help: `Prints what a running exporter remembers of one lock: who was granted it, renewals, losses,
releases and findings, in the order of Redis's clock, and a bar for each hold. With --last,
only the holds that the last N entries are about. ADDRESS is its --local-listen, by default that
of these settings; unix:/path works too.
`,
  run: async (argv, tools) => {
    const line = readCommandLine(argv, { last: 'text', exporter: 'text' });
    const [name = '', ...rest] = line.words;
    if (name === '' || rest.length > 0) line.faults.push('needs one key or lock id');
    const last = line.flags.last && readValue(line.faults, '--last', count(1, 1e6), line.flags.last);
    const settings = readSettings(line, tools);
    const { path, body } = requestOf(name);
    const exporter = new ExporterClient(line.flags.exporter, settings, tools);
    const timeline = (await exporter.ask(path, body)) as ShownTimeline;
    const held = timeline.entries.length === 0 ? await findHeld(exporter, name, timeline.lock) : undefined;
    tools.writeOut(held ? heldText(held) : timelineText(last ? shorten(timeline, last) : timeline));
  },
};

/** A lock id is found only among the first locks that the exporter lists. Older exporters reject queries by key. */
async function findHeld(exporter: ExporterClient, name: string, id: string): Promise<HeldNow | undefined> {
  const body = name === id ? undefined : { keysBase64: [Buffer.from(name).toString('base64')] };
  const answer = (await exporter.ask('/api/v1/locks', body).catch(() => ({}))) as {
    locks?: readonly HeldNow[];
  };
  return answer.locks?.find(({ lock }) => lock === id);
}

/** A name in the form of a lock id is treated as an id, because no key prefix consists only of hex digits. */
function requestOf(name: string): { readonly path: string; readonly body?: object } {
  const isId = new RegExp(`^[0-9a-f]{${DIGEST_DIGITS}}$`).test(name);
  return isId ? { path: `/api/v1/timeline?lock=${name}` } : { path: '/api/v1/timeline', body: { key: name } };
}

/** A hold is shown whole or not at all, because a bar begins with its grant. */
function shorten(timeline: ShownTimeline, last: number): ShownTimeline {
  const owners = new Set(timeline.entries.slice(-last).map(({ owner }) => owner));
  const entries = timeline.entries.filter(({ owner }) => owners.has(owner));
  return { ...timeline, entries, omitted: null, forgotten: 0 };
}
