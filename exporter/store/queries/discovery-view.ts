import type { ResourcePolicy } from '../../config/policy.js';
import type { Library } from '../../libraries/library.js';
import { shortenWholeKey } from '../../libraries/whole-keys.js';

/** The result of `--discover`, as shown to users. */
export interface DiscoveryView {
  /** False until discovery has evaluated its first sample of keys. */
  readonly hasScanned: boolean;
  /** Number of resources in the user's own settings. */
  readonly listed: number;
  readonly resources: readonly (FoundResource & { readonly policy: ResourcePolicy })[];
  /** Keys that may be locks. `seen` says how many there are. */
  readonly guesses: readonly (FoundKeys & { readonly seen: string })[];
  /** Locks found in databases that this exporter does not monitor. */
  readonly otherDatabases: readonly { readonly db: number; readonly resources: readonly FoundResource[] }[];
  readonly problems: readonly { readonly statement: string; readonly advice: string }[];
}

export interface FoundResource {
  readonly name: string;
  readonly kind: ResourcePolicy['kind'];
  /** One of its keys, as a latin1 string. */
  readonly example: string;
  /** Its library is known from the names of its keys, and not guessed from their values. */
  readonly isOfLibrary: boolean;
  readonly locks: readonly FoundKeys[];
}

/** A key that is only guessed to be a lock, has no expiry, and refuses the callers that try to take it. */
export interface RefusingKey {
  /** As a latin1 string. */
  readonly key: string;
  /** The resource that it would have as a lock. */
  readonly resource: string;
  /** Monotonic time since which it is known. */
  readonly sinceMs: number;
  readonly calls: number;
}

/** Keys with similar names, such as `order:*`. */
interface FoundKeys {
  readonly family: { readonly shape: string };
  readonly library: Library | undefined;
  /** Why they were taken for locks, or why that is uncertain. */
  readonly reason: string;
}

/** Shortens each shape that is a whole key to its first word, such as `user:…`, for an exporter that reveals no keys. */
export function withoutWholeKeys(view: DiscoveryView): DiscoveryView {
  const shorten = <Keys extends FoundKeys>(keys: Keys): Keys => ({
    ...keys,
    family: { shape: shortenWholeKey(keys.family.shape) },
  });
  const shortenAll = <One extends FoundResource>(one: One): One => ({
    ...one,
    locks: one.locks.map(shorten),
  });
  return {
    ...view,
    resources: view.resources.map(shortenAll),
    guesses: view.guesses.map(shorten),
    otherDatabases: view.otherDatabases.map((one) => ({ ...one, resources: one.resources.map(shortenAll) })),
  };
}
