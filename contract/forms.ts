/** The lock types other than the plain lock, as they appear in the `form` field of events. */
export const LOCK_FORMS = ['reentrant', 'multi', 'fair', 'read', 'write', 'redlock'] as const;
export type LockForm = (typeof LOCK_FORMS)[number];

/** Whether a lock of this type can have several holders at a time. */
export function isShared(form: string | undefined): boolean {
  return form === 'read' || form === 'reentrant';
}

/** Whether callers wait for a lock of this type in a queue in Redis. */
export function isQueued(form: string | undefined): boolean {
  return form === 'fair' || form === 'read' || form === 'write';
}

/**
 * Returns the rest of an owner token after its random part, such as `.fair` or `.reentrant.<owner>`. Scripts and
 * exporters read the lock type from it.
 *
 * Callers may hold a read or reentrant lock together if their tokens are equal from the first dot on, so there the
 * sender comes before that dot. In other tokens it comes last, because older exporters recognise the mark of a minimum
 * hold only if a dot follows the random part.
 * @param form undefined for the plain lock
 * @param senderTag the holder's name, as `token-sender.ts` encodes it; empty without one
 */
export function tokenSuffix(form: LockForm | undefined, ownerDigest?: string, senderTag = ''): string {
  const type = (form === undefined ? '' : `.${form}`) + (ownerDigest === undefined ? '' : `.${ownerDigest}`);
  if (senderTag === '') return type;
  return isShared(form) ? senderTag + type : `${type}.${senderTag}`;
}
