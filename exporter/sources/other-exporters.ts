import { ownerDigest } from '../../contract/lock-id.js';
import { type Settings, sampledBy } from '../config/settings.js';
import type { ListedClient } from '../redis/client-list.js';
import { CONNECTION_NAME } from '../redis/connection-options.js';

/** The other exporters on a Redis, the closest first. A `twin` reads the same locks; `some` may be sidecars. */
export const OTHER_EXPORTERS = ['twin', 'some', 'none'] as const;
export type OtherExporters = (typeof OTHER_EXPORTERS)[number];

export const TWIN = {
  statement: 'another exporter reads the same locks of this Redis, so counts will double',
  advice:
    'Run one exporter beside Redis, and give --sample-mode held to sidecars and shards. During an upgrade, this ends when the old exporter stops.',
};

/** The name of a connection for commands: `NAME`, `NAME:RUN`, or `NAME:RUN:WORK` if it reads all locks of a store. */
const NAME = new RegExp(`^${CONNECTION_NAME}(?::(\\w+))?(?::(\\w+))?$`);

/** Adds to the name of a run's connections a digest of the locks that one of its stores reads. */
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
