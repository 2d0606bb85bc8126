import { serverKey } from '../../config/redis-url.js';
import { type Settings, storesOf } from '../../config/settings.js';
import { MASK } from '../../model/masks.js';
import { storedForms } from '../../model/serialized.js';
import { ignoreFailure } from '../../redis/errors.js';
import { keysPrintedAs, keyText } from '../../text/plain.js';
import { CommandError, type CommandTools } from '../command.js';
import { type CommandLine, exporterStore, switchFlag, valueFlag } from '../command-line.js';
import { EXPORTER_ADDRESS, findExporter, type OptionalExporter } from '../exporter-client.js';
import { type FoundLock, helperProblemOf, queueKeysOf } from './found-lock.js';
import { storesToRead } from './found-stores.js';
import type { Inspection } from './inspector.js';
import { lockName } from './rows.js';

/** Flags of the commands about one lock. */
export const KEY_FLAGS = {
  base64: switchFlag('--base64', 'KEY is given as its bytes in Base64'),
  exporter: valueFlag('--exporter ADDRESS', EXPORTER_ADDRESS, {
    description: 'a running exporter; by default the one with the same settings, if it runs on this host',
  }),
};

/** Time limit of the scan for a key that the user gave shortened (with `…`) or masked, as `locks` printed it. */
const SEARCH_MS = 30_000;

/** A lock, with the open connection to its Redis and the exporter that may know more. */
export interface NamedLock {
  readonly lock: FoundLock;
  readonly inspection: Inspection;
  readonly exporter: OptionalExporter;
  /** The name of the store (Redis database) that has the lock; undefined if the settings have no `stores:` list. */
  readonly store: string | undefined;
}

/** Reads the key argument, one character for each byte. Adds a problem unless there is exactly one key. */
export function readKey({ words, flags, problems }: CommandLine<typeof KEY_FLAGS>): string {
  const [key = '', ...others] = words;
  if (key === '' || others.length > 0)
    problems.push('needs one key, as `redis-lock-exporter locks` shows it');
  return Buffer.from(key, flags.base64 ? 'base64' : 'utf8').toString('latin1');
}

/**
 * Finds a lock in the chosen stores (Redis databases), and passes it to `use`. Fails if several stores have the key.
 * @throws CommandError, UsageError
 */
export async function withNamedLock(
  name: string,
  line: CommandLine<typeof KEY_FLAGS>,
  tools: CommandTools,
  use: (named: NamedLock) => Promise<void>,
): Promise<void> {
  const { top, stores: chosen } = await storesToRead(line, line.flags.exporter, tools);
  const stores = chosen.map(({ settings, found }) => ({
    settings,
    inspection: tools.inspect(settings, found),
  }));
  try {
    const searches = stores.map(async (one) => {
      const lock = await findInStore(name, one.inspection, one.settings).catch((error: unknown) => {
        if (error instanceof CommandError) throw error;
        const text = one.inspection.explain(error);
        throw new CommandError(
          stores.length > 1
            ? `store ${one.settings.store} may have this key, but ${text}. Choose a store with --store`
            : text,
        );
      });
      return lock ? [{ ...one, lock }] : [];
    });
    const found = (await Promise.all(searches)).flat();
    const [first] = found;
    if (first === undefined) throw await notFound(name, stores, top);
    if (found.length > 1) {
      const choices = found.map(({ settings }) => `--store ${settings.store}`).join(', or ');
      throw new CommandError(`several stores have ${keyText(name)}. Which one is meant? Add ${choices}`);
    }
    const store = exporterStore(top, first.settings);
    await use({ ...first, store, exporter: findExporter(line.flags.exporter, top, tools, store) });
  } finally {
    for (const { inspection } of stores) inspection.inspector.close();
  }
}

function spellingsOf(name: string): string[] {
  return [...new Set([name, ...keysPrintedAs(Buffer.from(name, 'latin1').toString())])];
}

/** Looks up a lock in one store. The key may be given as it was printed, and with or without a configured prefix. */
async function findInStore(
  name: string,
  inspection: Inspection,
  { keyPrefixes }: Settings,
): Promise<FoundLock | undefined> {
  if (MASK.test(name)) {
    const lock = await inspection.inspector.findMasked(name, SEARCH_MS);
    if (lock !== 'cut') return lock;
    throw new CommandError(
      'the search for this masked key took too long: `locks --csv --reveal-keys` prints whole keys',
    );
  }
  for (const prefix of ['', ...keyPrefixes]) {
    for (const key of spellingsOf(name)) {
      const lock = await inspection.inspector.find(Buffer.from(prefix).toString('latin1') + key);
      if (lock) return lock;
    }
  }
  const [head = '', tail] = Buffer.from(name, 'latin1').toString().split('…');
  return await (tail === undefined ? findRelated(name, inspection) : findShortened(head, tail, inspection));
}

/**
 * Fallback for a key that was not found. Tries the key as an application's serializer would have encoded it, and then a
 * queue of waiters that has outlived the lock.
 */
async function findRelated(name: string, { inspector, explain }: Inspection): Promise<FoundLock | undefined> {
  // Ignore Redis errors, because these keys are guesses, and the user may have no ACL permission for them.
  const find = (key: string) => inspector.find(key).catch((error: unknown) => void explain(error));
  for (const key of spellingsOf(name).flatMap((one) => storedForms(one).slice(1))) {
    const lock = await find(key);
    if (lock) return lock;
  }
  for (const key of spellingsOf(name).flatMap(queueKeysOf)) {
    const queue = await find(key);
    if (queue && helperProblemOf(queue)) return queue;
  }
  return undefined;
}

async function findShortened(
  head: string,
  tail: string,
  { inspector }: Inspection,
): Promise<FoundLock | undefined> {
  const names: string[] = [];
  const { isCut } = await inspector.findAll({
    deadlineMs: SEARCH_MS,
    onProgress: () => {},
    onLocks: (locks) => {
      const fitting = locks.filter((lock) =>
        [lockName(lock), keyText(lock.name)].some((text) => text.startsWith(head) && text.endsWith(tail)),
      );
      if (names.length < 2) names.push(...fitting.map(({ name }) => name));
    },
  });
  if (names.length > 1 || isCut)
    throw new CommandError(
      'this key is shortened, and may stand for several: `locks --csv` prints whole keys',
    );
  return names[0] === undefined ? undefined : await inspector.find(names[0]);
}

async function notFound(
  name: string,
  stores: readonly { readonly settings: Settings; readonly inspection: Inspection }[],
  top: Settings,
): Promise<CommandError> {
  const key = keyText(name);
  if (/^[0-9a-f]{16}$/.test(name))
    return new CommandError(
      `${key} looks like a lock id, but this command needs the key; \`timeline\` takes the id`,
    );
  const hints = new Set<string>();
  for (const { inspection, settings } of stores) {
    const type = await inspection.inspector.typeOf(name).catch(ignoreFailure);
    if (type !== undefined)
      return new CommandError(
        `there is no lock ${key} in ${placeText(inspection, settings)}: this key is a ${type} that holds no lock now`,
      );
    const others = await otherDatabases(inspection, settings, top);
    if (others.length > 0) hints.add(otherDatabasesText(inspection.redis, others, top));
  }
  const [only] = stores;
  const where =
    only && stores.length === 1
      ? placeText(only.inspection, only.settings)
      : `any of ${stores.length} stores`;
  const why =
    hints.size > 0 ? `. ${[...hints].join('. ')}` : ': it has ended, or has another name; `locks` lists all';
  return new CommandError(`there is no lock ${key} in ${where}${why}`);
}

/** The server, and the database that is read. */
export function placeText({ redis }: Inspection, { redisUrl }: Settings): string {
  return redisUrl.address.kind === 'cluster' ? redis : `${redis}, database ${redisUrl.db}`;
}

/** The databases of a store's server that have keys, and that no store of the settings reads. */
export async function otherDatabases(
  inspection: Inspection,
  { redisUrl }: Settings,
  top: Settings,
): Promise<number[]> {
  const read = storesOf(top).filter((store) => serverKey(store.redisUrl) === serverKey(redisUrl));
  const all = (await inspection.inspector.databasesWithKeys().catch(ignoreFailure)) ?? [];
  return all.filter((db) => !read.some((store) => store.redisUrl.db === db));
}

export function otherDatabasesText(
  redis: string,
  databases: readonly number[],
  { stores }: Settings,
): string {
  const which =
    databases.length === 1
      ? `Database ${databases[0]} of ${redis} has keys, and was`
      : `Databases ${databases.join(', ')} of ${redis} have keys, and were`;
  const how =
    stores.length > 0
      ? `add an entry with "database: ${databases[0]}" to stores`
      : `end --redis-url with /${databases[0]}`;
  return `${which} not read: ${how}`;
}
