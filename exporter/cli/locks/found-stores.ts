import type { Settings } from '../../config/settings.js';
import type { FindsAnswer } from '../../http/answers.js';
import { type FoundSelection, NOTHING_FOUND } from '../../libraries/live-selection.js';
import { CommandError, type CommandTools } from '../command.js';
import { type CommandLine, chosenStores, readSettings } from '../command-line.js';
import { ExporterClient } from '../exporter-client.js';

/** A database to read, with the locks that a running exporter has found in it. */
export interface FoundStore {
  readonly settings: Settings;
  readonly found: FoundSelection;
}

/**
 * Returns the stores (Redis databases) that a command should read, each with the locks that a running exporter has
 * discovered in it. If the Redis URL names no database, the other databases in which the exporter found locks are
 * included. The returned settings, `top`, then list them under `stores`, as a settings file would.
 * @param exporter the value of `--exporter`
 * @throws CommandError when `--store` names none of them
 */
export async function storesToRead(
  line: CommandLine,
  exporter: string | undefined,
  tools: CommandTools,
): Promise<{ readonly top: Settings; readonly stores: readonly FoundStore[] }> {
  const given = readSettings(line, tools);
  const finds = await askForFinds(new ExporterClient(exporter, given, tools));
  const databases = finds.map(({ store, database: db }) => ({
    ...given,
    store,
    redisUrl: { ...given.redisUrl, db },
  }));
  const isSpread =
    given.stores.length === 0 && !given.isDatabaseNamed && finds.some(({ isAdded }) => isAdded);
  const top = isSpread ? { ...given, stores: databases } : given;
  const stores = chosenStores(line, top).map((settings) => {
    const own = finds.find(
      ({ store, database }) =>
        database === settings.redisUrl.db && (top.stores.length === 0 || store === settings.store),
    );
    return { settings, found: own?.selection ?? NOTHING_FOUND };
  });
  return { top, stores };
}

/**
 * Fetches what an exporter has discovered. Returns an empty list on failure, because a later request reports it.
 */
export async function askForFinds(exporter: Pick<ExporterClient, 'ask'>): Promise<FindsAnswer['stores']> {
  const answer = await exporter.ask('/api/v1/finds').catch((error: unknown) => {
    if (!(error instanceof CommandError)) throw error;
  });
  return (answer as FindsAnswer | undefined)?.stores ?? [];
}
