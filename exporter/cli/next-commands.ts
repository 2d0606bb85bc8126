import { withoutSecrets } from '../../contract/hide-secrets.js';
import { OPTIONS } from '../config/options.js';
import { readRedisUrl, serverKey } from '../config/redis-url.js';
import { plainText, shellWord } from '../text/plain.js';
import { keyArguments } from '../text/troubles.js';
import type { CommandTools } from './command.js';
import { type CommandLine, readSettings } from './command-line.js';
import type { ExporterGroup, GROUP_FLAGS } from './exporter-client.js';
import { askForFinds } from './locks/found-stores.js';

/**
 * Follow-up commands to suggest in the output. They repeat the user's options, to reach the same exporter and Redis.
 */
export interface NextCommands {
  /** The command that shows the details of one finding, with the placeholder `ID`. */
  readonly finding: string;
  locks(store: string, resource: string): string;
  release(store: string, key: Buffer): string;
}

/**
 * Builds the follow-up commands.
 * @param exporters used to look up the address of their Redis; undefined if no suggested command needs it
 */
export async function nextCommands(
  line: CommandLine<typeof GROUP_FLAGS>,
  exporters: ExporterGroup | undefined,
  tools: CommandTools,
): Promise<NextCommands> {
  const named = line.flags.exporter.filter(Boolean);
  const { redisUrl, stores } = readSettings(line, tools);
  const isUnnamed = stores.length === 0 && serverKey(redisUrl) === serverOf(OPTIONS.redisUrl.default ?? '');
  const finds =
    exporters && isUnnamed && named.length <= 1
      ? await askForFinds({ ask: async (path) => (await exporters.ask(path))[0] })
      : [];
  const command = (...words: string[]) =>
    [
      'redis-lock-exporter',
      ...[...words, ...line.typedOptions].map((word) => shellWord(plainText(withoutSecrets(word)))),
    ].join(' ');
  const exporter = named.length > 0 ? ['--exporter', named.join()] : [];
  const redisOf = (store: string) => {
    const url = finds.find((one) => one.store === store)?.redisUrl;
    const redis = url && serverOf(url) !== serverKey(redisUrl) ? ['--redis-url', url] : [];
    return [...redis, ...(named.length === 1 ? exporter : [])];
  };
  return {
    finding: command('findings', 'ID', ...exporter),
    locks: (store, resource) => command('locks', '--resource', resource, ...redisOf(store)),
    release: (store, key) => command('release', ...keyArguments(key), ...redisOf(store)),
  };
}

function serverOf(url: string): string {
  return serverKey(readRedisUrl(url, () => {}));
}
