import { libraryById } from './all.js';

/**
 * What to change after a lock of this library expired under its holder, and what to search the logs for. One or two
 * sentences, with code in backticks. Undefined for a library that is not known.
 * @param hold `renewals` is `null` or left out if it is not known
 */
export function libraryAdvice(
  library: string | null | undefined,
  hold?: { readonly renewals?: number | null | undefined } | null,
): string | undefined {
  const advice = libraryById(library ?? undefined)?.advice;
  if (advice === undefined) return undefined;
  const { fix, fixIfRenewed = fix } = advice;
  return [hold?.renewals ? fixIfRenewed : fix, logAdvice(library)].filter(Boolean).join(' ');
}

/**
 * Advice for a session lock of phpredis, which is recognised only by the default prefix `PHPREDIS_SESSION` in the
 * resource name. Undefined for any other resource.
 */
export function sessionAdvice(resource = ''): string | undefined {
  return resource.includes('PHPREDIS_SESSION')
    ? 'Raise `redis.session.lock_expire` above the slowest request, or call `session_write_close()` before slow work.'
    : undefined;
}

/**
 * Builds the sentence that says which errors to search the application's logs for. The library raises these errors when
 * a holder uses a lock that has expired. Undefined if the library has no such errors.
 */
export function logAdvice(library: string | null | undefined): string | undefined {
  const logs = libraryById(library ?? undefined)?.advice.logs;
  if (logs === undefined) return undefined;
  const search = (errors: readonly string[]) => `for ${errors.map((error) => `\`${error}\``).join(' or ')}`;
  const start = 'Search the application’s logs';
  const from = logs.from ? ` from \`${logs.from}\`` : '';
  if ('goneOrTaken' in logs) return `${start} ${search(logs.goneOrTaken)}${from}.`;
  const taken = `${search(logs.taken)}${from} (another holder had the lock)`;
  return logs.gone.length === 0
    ? `${start} ${taken}; a lock that was only gone causes no error.`
    : `${start} ${search(logs.gone)} (the lock was gone) and ${taken}.`;
}

/**
 * Whether attributing a lock to this library is only a guess. It is if other libraries write locks that look the same,
 * and the user has not named this library.
 * @param named the user's `--locks-of`
 */
export function isGuess(id: string | undefined, named: readonly string[]): boolean {
  const library = libraryById(id);
  if (library === undefined || named.includes(library.id)) return false;
  return library.isImitated ?? (library.keys.length === 0 && !library.isDistinct);
}
