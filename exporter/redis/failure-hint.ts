import type { RedisReason } from '../../contract/wire/outcomes.js';
import type { Settings } from '../config/settings.js';
import { toScanPattern } from '../libraries/patterns.js';
import { selectedPatterns } from '../libraries/selection.js';
import { isDatabaseRefused } from './errors.js';

/** OpenSSL's messages for a certificate that no trusted authority has signed. */
const UNTRUSTED = /self[- ]signed certificate|unable to (get (local )?issuer|verify the first) certificate/;

const PIN = 'pin the server’s own certificate by putting it into the file of --redis-ca';
const ALWAYS_VERIFIED = 'Verification cannot be turned off; see docs/deploy.md#connect-to-redis';

/** The refusal of a sample that reads no keys, which a Sentinel would answer like a Redis. */
export const IS_SENTINEL = 'the server is a Sentinel';
const SENTINEL_HINT =
  'if this is the port of a Sentinel, which has no keys, name it with --redis-url redis+sentinel://host:port/master-name';

/** Limits the patterns in a hint, to keep it readable. More are rare. */
const MAX_PATTERNS = 16;

type HintSettings = Pick<Settings, 'keyPrefixes' | 'keyPatterns' | 'locksOf' | 'redisUrl'> &
  Partial<Pick<Settings, 'redisCa' | 'redisUser' | 'isStoreEntry'>>;

interface ConnectionHistory {
  /** Text of the server's refusal, or of the connection's last error. */
  readonly error?: string | undefined;
  /** Redis has answered before, which proves that the URL has the right scheme. Default false. */
  readonly hasWorked?: boolean;
}

/** Suggests a fix when Redis cannot be read, if the reason alone does not make it obvious. */
export function failureHint(
  reason: RedisReason | undefined,
  settings: HintSettings,
  history: ConnectionHistory = {},
): string | undefined {
  if (reason === 'no_auth' && settings.isStoreEntry)
    return 'give this entry of stores its own login: redis-password-file, redis-user, and redis-sentinel-password-file for Sentinels. A top-level login goes only to its own server';
  if (reason === 'no_auth')
    return 'give the right password with --redis-password-file, its user with --redis-user, and the password of the Sentinels with --redis-sentinel-password-file';
  if (reason === 'cluster_down')
    return 'the cluster refuses all commands while a master is down and no replica takes over, or while most masters are unreachable; sampling resumes by itself afterwards';
  if (history.error?.includes('DB index is out of range'))
    return `this Redis has no database ${settings.redisUrl.db}: --redis-url ends in its number, 0 to 15 by default`;
  if (reason === 'connection') return connectionHint(settings, history);
  const { error = '' } = history;
  if (reason === 'other' && settings.redisUrl.address.kind !== 'sentinel')
    return error === IS_SENTINEL || error.includes('unknown command') ? SENTINEL_HINT : undefined;
  if (reason !== 'no_permission') return undefined;
  if (isDatabaseRefused(error))
    return `the user may not use database ${settings.redisUrl.db}: give it alldbs, or add that number to its rule db=`;
  const patterns = selectedPatterns(settings).map((pattern) => `~${toScanPattern(pattern).toString()}`);
  const more = patterns.length > MAX_PATTERNS ? ' …' : '';
  const keys = patterns.slice(0, MAX_PATTERNS).join(' ');
  const hasUser = (settings.redisUser ?? settings.redisUrl.user) !== undefined;
  const logIn = settings.isStoreEntry
    ? 'give this entry of stores its own redis-user and redis-password-file'
    : 'log in with --redis-user and --redis-password-file';
  const give = hasUser ? 'give the user' : `${logIn}, or give the default user`;
  return `${give} the commands of docs/reference/redis-rights.md, and the keys that are locks: ${keys}${more}`;
}

function connectionHint(
  { redisUrl: { address }, redisCa }: HintSettings,
  { error, hasWorked }: ConnectionHistory,
): string | undefined {
  const isEncrypted = address.kind !== 'unix' && address.tls;
  // A port without TLS ignores the handshake, so there is no error.
  if (error === undefined)
    return isEncrypted
      ? 'the server did not answer the TLS handshake: if its port speaks no TLS, begin --redis-url with redis:// instead of rediss://'
      : undefined;
  if (error.includes('alert certificate required'))
    return 'Redis requires a client certificate: give one with --redis-cert and --redis-key, or set tls-auth-clients no';
  if (UNTRUSTED.test(error))
    return redisCa === undefined
      ? `the certificate of Redis is signed by an authority that is not trusted here: name the certificate of that authority with --redis-ca, or ${PIN}. ${ALWAYS_VERIFIED}`
      : `the certificate of Redis is not signed by an authority in the file of --redis-ca, and is not pinned there: add the right authority, or the server’s current certificate. ${ALWAYS_VERIFIED}`;
  if (/certificate (?:has expired|is not yet valid)/.test(error))
    return `the certificate of Redis or of its authority is not valid at this time: renew it, or correct the clock of this machine. ${ALWAYS_VERIFIED}`;
  if (error.includes("does not match certificate's altnames"))
    return `the certificate of Redis is for another name: give that name with --redis-server-name or in --redis-url, or ${PIN}. ${ALWAYS_VERIFIED}`;
  if (address.kind !== 'unix' && !isEncrypted && !hasWorked && error.includes('ECONNRESET'))
    return 'the server ended the connection without a reply: if its port speaks TLS, begin --redis-url with rediss:// instead of redis://';
  return undefined;
}
