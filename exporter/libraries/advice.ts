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

/** Advice for the session locks of phpredis, which are known only by the default prefix in their resource's name. */
export function sessionAdvice(resource = ''): string | undefined {
  return resource.includes('PHPREDIS_SESSION')
    ? 'Raise `redis.session.lock_expire` above the slowest request, or call `session_write_close()` before slow work.'
    : undefined;
}

/** The sentence that names the errors of a late holder. Undefined for a library without any. */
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

/** Whether others write the same locks as a library that the user has not named. @param named the user's `--locks-of` */
export function isGuess(id: string | undefined, named: readonly string[]): boolean {
  const library = libraryById(id);
  if (library === undefined || named.includes(library.id)) return false;
  return library.isImitated ?? (library.keys.length === 0 && !library.isDistinct);
}
