import type { StoreEntry } from './file.js';
import { DATABASE_KEY, type OptionName } from './options.js';
import { type RedisTarget, serverKey } from './redis-url.js';
import type { Settings } from './settings.js';

/** Settings in which an invalid value is undefined. */
type Unchecked = Partial<Settings>;

/**
 * Completes an entry of `stores:` from the top level. A login in the entry's URL is the entry's own value, so it wins
 * over every login of the top level. A login of the top level goes only to its own servers. Options that cannot apply
 * to the entry's kind of server are not inherited.
 *
 * @param own the values that the entry gives
 * @param loginServers the result of {@link loginServersOf}
 */
export function completeStore(
  top: Unchecked,
  own: Unchecked,
  entry: StoreEntry,
  loginServers: readonly RedisTarget[],
  problems: string[],
): Unchecked {
  const url = 'redisUrl' in own ? own.redisUrl : top.redisUrl;
  if (url === undefined) return { ...top, ...own };
  const { address } = url;
  const { origin, database } = entry;
  if (database !== undefined && own.redisUrl !== undefined && ![0, database].includes(url.db))
    problems.push(
      `${origin} names two databases: ${url.db} in redis-url, and ${database} in ${DATABASE_KEY}`,
    );
  if (database && address.kind === 'cluster')
    problems.push(`${origin} ${DATABASE_KEY} must be left out: a cluster has database 0 only`);
  const inherited: Record<string, unknown> = { ...top };
  for (const option of notInherited(url, own, loginServers)) inherited[option] = undefined;
  if (!hasTls(url)) inherited.redisServerNames = [];
  if (address.kind === 'tcp' || address.kind === 'unix') inherited.sampleFrom = 'master';
  if ((own.sampleMode ?? 'watch') !== 'watch') inherited.trace = 'off';
  const { user, password } =
    !hasLogin(own.redisUrl) && top.redisUrl && mayShareLogin(top.redisUrl, url) ? top.redisUrl : url;
  return { ...inherited, ...own, redisUrl: { address, db: database ?? url.db, user, password } };
}

/**
 * The servers to which the top level's login belongs. That is the top-level address if the user gave one, or if an entry
 * uses its default. Otherwise the login can only be meant for the entries. If some of them have TLS, it belongs to those.
 */
export function loginServersOf(
  top: Unchecked,
  entries: readonly Unchecked[],
  { hasTopAddress }: { readonly hasTopAddress: boolean },
): RedisTarget[] {
  const usesTopAddress = (own: Unchecked) => !own.redisUrl && (own.sampleMode ?? top.sampleMode) !== 'off';
  if (hasTopAddress || entries.some(usesTopAddress)) return top.redisUrl ? [top.redisUrl] : [];
  const urls = entries.flatMap(({ redisUrl }) => redisUrl ?? []);
  return urls.some(hasTls) ? urls.filter(hasTls) : urls;
}

function hasLogin(url: RedisTarget | undefined): boolean {
  return url?.user !== undefined || url?.password !== undefined;
}

/** Whether `to` is the server of `from`, and would not get a login in clear text that `from` sends with TLS. */
function mayShareLogin(from: RedisTarget, to: RedisTarget): boolean {
  return serverKey(from) === serverKey(to) && (hasTls(to) || !hasTls(from));
}

function hasTls({ address }: RedisTarget): boolean {
  return address.kind !== 'unix' && address.tls;
}

/** The same Sentinels have the same password for each master that they monitor. */
function mayShareSentinelLogin(from: RedisTarget, to: RedisTarget): boolean {
  if (from.address.kind !== 'sentinel' || to.address.kind !== 'sentinel') return false;
  return mayShareLogin({ ...from, address: { ...from.address, master: to.address.master } }, to);
}

/** A client certificate is inherited by every server with TLS, because its private key is never sent. */
function notInherited(url: RedisTarget, own: Unchecked, loginServers: readonly RedisTarget[]): OptionName[] {
  const getsLogin = !hasLogin(own.redisUrl) && loginServers.some((from) => mayShareLogin(from, url));
  const getsSentinelLogin = loginServers.some((from) => mayShareSentinelLogin(from, url));
  return [
    ...(getsLogin ? [] : (['redisUser', 'redisPassword', 'redisPasswordFile'] as const)),
    ...(hasTls(url) ? [] : (['redisCa', 'redisCert', 'redisKey'] as const)),
    ...(getsSentinelLogin ? [] : (['redisSentinelPasswordFile'] as const)),
  ];
}

/** Reports entries that share a name, or that share a server and database, so that their locks would count twice. */
export function findDuplicateStores(stores: readonly { entry: StoreEntry; settings: Unchecked }[]): string[] {
  const problems: string[] = [];
  const byName = new Map<string, string>();
  const byDatabase = new Map<string, string>();
  for (const { entry, settings } of stores) {
    const { store, redisUrl, sampleMode } = settings;
    if (store === undefined || entry.given.store === undefined) continue;
    const sameName = byName.get(store);
    if (sameName) problems.push(`${entry.origin} has the same name "${store}" as ${sameName}`);
    byName.set(store, entry.origin);
    // A store that only receives events needs no address.
    const hasNoRedis = sampleMode === 'off' && !entry.given.redisUrl && entry.database === undefined;
    if (redisUrl === undefined || hasNoRedis) continue;
    const database = `${serverKey(redisUrl)}/${redisUrl.db}`;
    const sameDatabase = byDatabase.get(database);
    if (sameDatabase)
      problems.push(
        `${entry.origin} store "${store}" has the same server and database as store "${sameDatabase}": give it another redis-url or ${DATABASE_KEY}`,
      );
    byDatabase.set(database, store);
  }
  return problems;
}
