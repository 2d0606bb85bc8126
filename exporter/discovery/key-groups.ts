import type { KeyPattern } from '../layouts/key-pattern.js';

const DIVIDERS = /[:/|#]/;
/** Further prefixes are ignored. */
const MAX_BEGINNINGS = 10_000;

/** Keys of one kind with a common prefix. */
export interface KeyGroup {
  readonly pattern: KeyPattern;
  readonly keys: number;
  /** Other keys that match the pattern. */
  readonly others: number;
}

interface Beginning {
  keys: number;
  /** The suffix that all names share; undefined once two differ. */
  end: string | undefined;
}

/** Finds the patterns of keys from their names: `order:17` and `order:18` are `order:*`. */
export class KeyGroups {
  readonly #wanted = new Map<string, Map<string, Beginning>>();
  readonly #others = new Map<string, number>();

  /** @param name one character for each byte */
  add(kind: string, name: string): void {
    const beginnings = this.#wanted.get(kind) ?? new Map<string, Beginning>();
    this.#wanted.set(kind, beginnings);
    const beginning = beginningOf(name);
    const known = beginnings.get(beginning);
    const end = endOf(name, beginning);
    if (known === undefined) {
      if (beginnings.size < MAX_BEGINNINGS) beginnings.set(beginning, { keys: 1, end });
      return;
    }
    known.keys += 1;
    if (known.end !== end) known.end = undefined;
  }

  /** Counts a key that is not a lock. */
  addOther(name: string): void {
    const beginning = beginningOf(name);
    const count = this.#others.get(beginning);
    if (count !== undefined || this.#others.size < MAX_BEGINNINGS)
      this.#others.set(beginning, (count ?? 0) + 1);
  }

  kinds(): readonly string[] {
    return [...this.#wanted.keys()];
  }

  /** The groups of a kind, the largest first. */
  groupsOf(kind: string): readonly KeyGroup[] {
    const groups = [...(this.#wanted.get(kind) ?? [])].map(([beginning, { keys, end }]): KeyGroup => {
      const others = this.#others.get(beginning) ?? 0;
      if (beginning === '' || end === '') return { pattern: [beginning], keys, others: 0 };
      // The suffix distinguishes locks such as user:17:lock from other keys of user:17.
      if (others > 0 && end !== undefined) return { pattern: [beginning, end], keys, others: 0 };
      return { pattern: [beginning, ''], keys, others };
    });
    return groups.sort((a, b) => b.keys - a.keys);
  }
}

/** The name up to its first separator or, without one, up to its first digit. */
function beginningOf(name: string): string {
  const divider = DIVIDERS.exec(name);
  if (divider) return name.slice(0, divider.index + 1);
  const digit = /\d/.exec(name);
  return digit && digit.index > 0 ? name.slice(0, digit.index) : name;
}

/** The last part of a name of three or more parts, with its separator. Empty when the prefix is the whole name. */
function endOf(name: string, beginning: string): string | undefined {
  if (name === beginning) return '';
  const [end] = /[:/|#][^:/|#]*$/.exec(name.slice(beginning.length)) ?? [];
  return end;
}
