import { readFileSync } from 'node:fs';

const PAGE = readFileSync(new URL('../../docs/reference/redis-rights.md', import.meta.url), 'utf8');

function rulesAt(pattern: RegExp): string {
  const [, rules] = pattern.exec(PAGE) ?? [];
  if (rules === undefined) throw new Error(`redis-rights.md has no text like ${pattern}`);
  return rules;
}

/** The ACL rules that the manual gives the lock client. */
export const CLIENT_RIGHTS = rulesAt(/## Lock client\s+```text\n(.+)/);
/** The further rules that it gives the other lock types. */
export const FORM_RIGHTS = rulesAt(/Redlock also need `(.+?)`/);
