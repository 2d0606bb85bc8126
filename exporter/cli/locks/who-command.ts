import { withoutSecrets } from '../../../contract/hide-secrets.js';
import { type ShownTimeline, timelineText } from '../../history/timeline-text.js';
import { keyText } from '../../text/plain-text.js';
import { type Command, readSettings } from '../command.js';
import { type CommandLine, readCommandLine } from '../command-line.js';
import { findExporter } from '../exporter-client.js';
import { shellWord } from '../text/shell-word.js';
import { askAbout, lockContext } from './known-locks.js';
import { lockDetails } from './lock-details.js';
import { findNamed, KEY_FLAGS, readKey } from './named-lock.js';

/** Shows the details of one lock, and how to free it. */
export const WHO: Command = {
  name: 'who',
  usage: 'KEY [--exporter ADDRESS] [options]',
  purpose: 'shows who holds one lock, and how to free it',
  help: `Reads one lock from Redis, with your own login, and asks a running exporter what it remembers of it.
KEY is the key as \`redis-lock-exporter locks\` shows it; with --base64, its bytes.

Redis is named as for the exporter: --redis-url, REDIS_URL or --config.
`,
  run: async (argv, tools) => {
    const line = readCommandLine(argv, KEY_FLAGS);
    const name = readKey(line);
    const settings = readSettings(line, tools);
    const inspection = tools.inspect(settings);
    try {
      const lock = await findNamed(name, inspection, settings);
      const keyBase64 = Buffer.from(lock.name, 'latin1').toString('base64');
      const exporter = findExporter(line.flags.exporter, settings, tools);
      const knowledge = await exporter.ask((client) => askAbout(client, [lock]));
      const timeline = (await exporter.ask((client) => client.ask('/api/v1/timeline', { keyBase64 }))) as
        | ShownTimeline
        | undefined;
      tools.writeOut(
        [
          // First, because a long history would push the answer off the screen.
          ...(timeline && timeline.entries.length > 0 ? [timelineText(timeline)] : []),
          ...lockDetails(lock, lockContext(lock, knowledge, tools.clock)),
          '',
          'To free it, once you know that its holder is dead:',
          `  ${releaseCommand(lock.name, line)}`,
          '',
        ].join('\n'),
      );
    } finally {
      inspection.inspector.close();
    }
  },
};

/** Repeats the options, because without them the command would free a lock of the same name in another Redis. */
function releaseCommand(name: string, { flags, others }: CommandLine<typeof KEY_FLAGS>): string {
  const bytes = Buffer.from(name, 'latin1');
  const isPlain = !flags.base64 && !name.startsWith('-') && keyText(name) === bytes.toString();
  const key = isPlain ? [bytes.toString()] : ['--base64', bytes.toString('base64')];
  const options = [...others, ...(flags.exporter === undefined ? [] : ['--exporter', flags.exporter])];
  const words = [...key, ...options.map((option) => withoutSecrets(option))];
  return `redis-lock-exporter release ${words.map(shellWord).join(' ')}`;
}
