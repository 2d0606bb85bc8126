import type { KeyPattern } from '../layouts/key-pattern.js';

const SEPARATORS = /[:/|#]/;
/** Further prefixes are ignored. */
const MAX_PREFIXES = 10_000;

/** Keys of one kind with a common prefix. */
export interface KeyGroup {
  readonly pattern: KeyPattern;
  readonly keys: number;
  /** Other keys that match the pattern. */
  readonly others: number;
}

interface PrefixGroup {
  keys: number;
  /** The suffix that all names share; undefined once two differ. */
  suffix: string | undefined;
}

/** Finds the patterns of keys from their names: `order:17` and `order:18` are `order:*`. */
export class KeyGroups {
  readonly #byKind = new Map<string, Map<string, PrefixGroup>>();
  readonly #others = new Map<string, number>();

  /** @param name one character for each byte */
  add(kind: string, name: string): void {
    const prefixes = this.#byKind.get(kind) ?? new Map<string, PrefixGroup>();
    this.#byKind.set(kind, prefixes);
    const prefix = prefixOf(name);
    const known = prefixes.get(prefix);
    const suffix = suffixOf(name, prefix);
    if (known === undefined) {
      if (prefixes.size < MAX_PREFIXES) prefixes.set(prefix, { keys: 1, suffix });
      return;
    }
    known.keys += 1;
    if (known.suffix !== suffix) known.suffix = undefined;
  }

  /** Counts a key that is not a lock. */
  addOther(name: string): void {
    const prefix = prefixOf(name);
    const count = this.#others.get(prefix);
    if (count !== undefined || this.#others.size < MAX_PREFIXES) this.#others.set(prefix, (count ?? 0) + 1);
  }

  kinds(): readonly string[] {
    return [...this.#byKind.keys()];
  }

  /** The groups of a kind, the largest first. */
  groupsOf(kind: string): readonly KeyGroup[] {
    const groups = [...(this.#byKind.get(kind) ?? [])].map(([prefix, { keys, suffix }]): KeyGroup => {
      const others = this.#others.get(prefix) ?? 0;
      if (prefix === '' || suffix === '') return { pattern: [prefix], keys, others: 0 };
      // The suffix distinguishes locks such as user:17:lock from other keys of user:17.
      if (others > 0 && suffix !== undefined) return { pattern: [prefix, suffix], keys, others: 0 };
      return { pattern: [prefix, ''], keys, others };
    });
    return groups.sort((a, b) => b.keys - a.keys);
  }
}

/** The name up to its first separator or, without one, up to its first digit. */
function prefixOf(name: string): string {
  const separator = SEPARATORS.exec(name);
  if (separator) return name.slice(0, separator.index + 1);
  const digit = /\d/.exec(name);
  return digit && digit.index > 0 ? name.slice(0, digit.index) : name;
}

/** The last part of a name of three or more parts, with its separator. Empty when the prefix is the whole name. */
function suffixOf(name: string, prefix: string): string | undefined {
  if (name === prefix) return '';
  const [suffix] = /[:/|#][^:/|#]*$/.exec(name.slice(prefix.length)) ?? [];
  return suffix;
}
