import type { Settings } from '../../config/settings.js';
import type { FoundLock } from '../../inspection/found-lock.js';
import type { Inspection } from '../../inspection/inspector.js';
import { keyText } from '../../text/plain-text.js';
import { CommandFault } from '../command.js';
import type { CommandLine, OwnFlags } from '../command-line.js';

/** Flags of the commands about one lock. */
export const KEY_FLAGS = { base64: 'switch', exporter: 'text' } as const;

/** Reads the key argument, one character for each byte. Adds a fault unless there is exactly one key. */
export function readKey({ words, flags, faults }: CommandLine<OwnFlags>): string {
  const [key = '', ...others] = words;
  if (key === '' || others.length > 0) faults.push('needs one key, as `redis-lock-exporter locks` shows it');
  return Buffer.from(key, flags.base64 ? 'base64' : 'utf8').toString('latin1');
}

/** Finds a lock by its key, with or without a configured key prefix. @throws CommandFault */
export async function findNamed(
  name: string,
  { inspector, redis, explain }: Inspection,
  { keyPrefixes }: Pick<Settings, 'keyPrefixes'>,
): Promise<FoundLock> {
  const prefixes = keyPrefixes.map((prefix) => Buffer.from(prefix).toString('latin1'));
  for (const prefix of ['', ...prefixes]) {
    const lock = await inspector.find(prefix + name).catch((error: unknown) => {
      throw new CommandFault(explain(error));
    });
    if (lock) return lock;
  }
  const key = keyText(name);
  if (/^[0-9a-f]{16}$/.test(name))
    throw new CommandFault(
      `${key} looks like a lock id, but this command needs the key; \`timeline\` takes the id`,
    );
  throw new CommandFault(
    `there is no lock ${key} in ${redis}: it has ended, or has another name; \`locks\` lists all`,
  );
}
