import { ownerDigest } from '../../contract/lock-id.js';
import { type Settings, sampledBy } from '../config/settings.js';
import type { ListedClient } from '../redis/client-list.js';
import { CONNECTION_NAME } from '../redis/connection-options.js';

/**
 * Whether other exporters are connected to the same Redis, from the most to the least overlap with this one. `twin`:
 * another exporter reads the same locks. `some`: there are others, but they may be only sidecars.
 */
export const OTHER_EXPORTERS = ['twin', 'some', 'none'] as const;
export type OtherExporters = (typeof OTHER_EXPORTERS)[number];

export const TWIN = {
  statement: 'another exporter reads the same locks of this Redis, so counts will double',
  advice:
    'Run one central exporter, and give --sample-mode held to sidecars and shards. During an upgrade, this ends when the old exporter stops.',
};

/**
 * Parses an exporter's connection name in CLIENT LIST: `NAME`, `NAME:RUN` or `NAME:RUN:WORK`. `RUN` identifies the
 * process. `WORK` is a digest of its key selection, and is present only if the exporter scans for all locks.
 */
const NAME = new RegExp(`^${CONNECTION_NAME}(?::(\\w+))?(?::(\\w+))?$`);

/**
 * Appends a digest of the database number and the key selection to a connection name, so that two exporters can see
 * that they read the same locks. The name is unchanged if this exporter does not scan.
 */
export function nameWithWork(name: string, settings: Settings): string {
  if (sampledBy(settings) !== 'sweep') return name;
  const { redisUrl, keyPrefixes, keyPatterns, locksOf, ignore } = settings;
  const selection = [keyPrefixes, keyPatterns, locksOf, ignore].map((list) => list.toSorted());
  return `${name}:${ownerDigest(JSON.stringify([redisUrl.db, selection]))}`;
}

export function findOtherExporters(
  clients: readonly Pick<ListedClient, 'name'>[],
  ownName = '',
): OtherExporters {
  const [, run, work] = NAME.exec(ownName) ?? [];
  const others = clients.map(({ name }) => NAME.exec(name)).filter((match) => match && match[1] !== run);
  if (work !== undefined && others.some((match) => match?.[2] === work)) return 'twin';
  return others.length > 0 ? 'some' : 'none';
}
