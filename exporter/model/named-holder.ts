import type { OwnerInfo } from './events.js';

/** The names that a lock's value gives its holder. */
export interface NamedHolder {
  readonly app?: string | undefined;
  readonly instance?: string | undefined;
  readonly ownerInfo: OwnerInfo | undefined;
}

/**
 * Moves the `app` and `instance` of our lock client out of a holder's details. They are shown wherever a client's report
 * would show them, whereas the other details need `--reveal-keys`.
 */
export function namedHolder(details: OwnerInfo | undefined): NamedHolder {
  if (details?.sender === undefined) return { ownerInfo: details };
  const { sender, ...others } = details;
  return { ...sender, ownerInfo: Object.keys(others).length > 0 ? others : undefined };
}
