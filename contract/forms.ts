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
 * Returns the suffix after the random part of an owner token, such as `.fair` or `.reentrant.<owner>`. Scripts and
 * exporters read the lock type from it. Callers may hold a read or reentrant lock together if their suffixes are equal.
 */
export function tokenSuffix(form: LockForm, ownerDigest?: string): string {
  return ownerDigest === undefined ? `.${form}` : `.${form}.${ownerDigest}`;
}
