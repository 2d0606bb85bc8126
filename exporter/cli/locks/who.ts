import { withoutSecrets } from '../../../contract/hide-secrets.js';
import { withMasks } from '../../model/revealed.js';
import { briefTimeline } from '../../text/excerpt.js';
import { type ShownTimeline, timelineText } from '../../text/timeline.js';
import { releaseCommand } from '../../text/troubles.js';
import type { Command } from '../command.js';
import { type CommandLine, chosenStore, flagsHelp, readCommandLine } from '../command-line.js';
import { askAbout, lockContext } from './known-locks.js';
import { KEY_FLAGS, readKey, withNamedLock } from './named-lock.js';
import { lockDetails } from './rows.js';

/** Shows the details of one lock, how to free it, and then its history. */
export const WHO: Command = {
  name: 'who',
  usage: 'KEY [--exporter ADDRESS] [options]',
  purpose: 'shows who holds one lock, and how to free it',
  help: `Reads one lock from Redis, with your own login, and asks a running exporter what it remembers of it.
KEY is the key as \`redis-lock-exporter locks\` shows it.

${flagsHelp(KEY_FLAGS)}

Redis is named as for the exporter: --redis-url, REDIS_URL or --config. --store NAME chooses one of several.
`,
  run: async (argv, tools) => {
    const line = readCommandLine(argv, KEY_FLAGS, 'key');
    const name = readKey(line);
    await withNamedLock(name, line, tools, async ({ lock, exporter, store }) => {
      const keyBase64 = Buffer.from(lock.name, 'latin1').toString('base64');
      const { maskedKey } = lock;
      const key = maskedKey ? Buffer.from(maskedKey) : Buffer.from(lock.name, 'latin1');
      const knowledge = await exporter.ask((client) => askAbout(client, [lock]));
      const timeline = (await exporter.ask((client) => client.ask('/api/v1/timeline', { keyBase64 }))) as
        | ShownTimeline
        | undefined;
      tools.writeOut(
        [
          ...(store === undefined ? [] : [`In store ${store}:`]),
          ...lockDetails(lock, lockContext(lock, knowledge, tools.clock)),
          ...(lock.helper
            ? []
            : [
                '',
                'To free it, once you know that its holder is dead:',
                `  ${releaseCommand(key, releaseOptions(line, store))}`,
              ]),
          '',
          ...(timeline && timeline.entries.length > 0
            ? [timelineText(briefTimeline(maskedKey ? withMasks(timeline) : timeline))]
            : []),
        ].join('\n'),
      );
    });
  },
};

/**
 * Options for the suggested `release` command. They repeat the user's options, because it could otherwise free a lock
 * of the same name in another Redis.
 */
function releaseOptions(line: CommandLine<typeof KEY_FLAGS>, store: string | undefined): string[] {
  const { flags, typedOptions } = line;
  const options = [...typedOptions, ...(flags.exporter === undefined ? [] : ['--exporter', flags.exporter])];
  if (store !== undefined && chosenStore(line) === undefined) options.push('--store', store);
  return options.map((option) => withoutSecrets(option));
}
