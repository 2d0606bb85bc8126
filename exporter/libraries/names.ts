import type { HelperKeys, Library } from './library.js';
import { type KeyPattern, prefixOf, readPattern, toRegExp } from './patterns.js';

/** A namespace is any text that ends in a separator: `shop:`, `{shop}`, `shop_`, or Django's `:1:`. */
const AFTER_NAMESPACE = '(?<![A-Za-z0-9])';
/**
 * Shortest library prefix that is also recognised after a namespace. Shorter ones, such as `l:`, occur in too many
 * keys.
 */
const MIN_NAMESPACED_PREFIX = 3;
/**
 * A key is not a library's helper key if its namespace contains one of these words. For example, `lock:rq:job:7` is an
 * application's lock on a job, and not RQ's job data in the namespace `lock:`.
 */
const LOCK_WORD = /(?<![a-z])locks?(?![a-z])|mutex/i;

/** Matches the key names of one library's locks, both with the default prefix and with a namespace or custom prefix. */
export class LibraryNames {
  readonly library: Library;
  readonly #defaults: readonly RegExp[];
  readonly #namespaced: readonly { readonly pattern: KeyPattern; readonly names: RegExp }[];

  constructor(library: Library) {
    const patterns = library.keys.map(readPattern);
    this.library = library;
    this.#defaults = patterns.map(toRegExp);
    this.#namespaced = patterns
      .filter((pattern) => !library.hasCommonNames && prefixOf(pattern).length >= MIN_NAMESPACED_PREFIX)
      .map((pattern) => ({ pattern, names: afterNamespace(toRegExp(pattern), { mayBeTag: true }) }));
  }

  /** Every name that the other methods accept matches one of these. */
  get expressions(): readonly RegExp[] {
    const { shape } = this.library;
    return [...this.#defaults, ...this.#namespaced.map(({ names }) => names), ...(shape ? [shape] : [])];
  }

  /** Whether the key matches one of the library's default patterns, so that `--locks-of` alone selects it. */
  isDefault(name: string): boolean {
    return this.#defaults.some((names) => names.test(name));
  }

  /** Whether the key name alone identifies the library, whatever the key's content. */
  isOwn(name: string): boolean {
    return this.isDefault(name) || (this.library.hasUniqueNames === true && this.#isNamespaced(name));
  }

  /** Whether the key name resembles the library's names. The key's content must then confirm the library. */
  isAlike(name: string): boolean {
    return this.#isNamespaced(name) || (this.library.shape?.test(name) ?? false);
  }

  /** The resource by the library's naming scheme, one character for each byte; undefined if the name has none. */
  resourceOf(name: string): string | undefined {
    const at = this.isDefault(name) ? undefined : this.#findNamespace(name)?.length;
    const plain = at === undefined ? name : name.slice(at).replace(/^([^:]*)\}:/, '$1:');
    return this.library.name?.exec(plain)?.groups?.resource;
  }

  /** The library's pattern with the namespace of this key: `shop:qo_*`. Undefined without a namespace. */
  patternOf(name: string): KeyPattern | undefined {
    const found = this.isDefault(name) ? undefined : this.#findNamespace(name);
    if (found === undefined) return undefined;
    const [prefix = '', ...rest] = found.pattern;
    const tagEnd = name.startsWith(prefix, found.length) ? 0 : '}'.length;
    return [name.slice(0, found.length + prefix.length + tagEnd), ...rest];
  }

  #isNamespaced(name: string): boolean {
    return this.#namespaced.some(({ names }) => names.test(name));
  }

  #findNamespace(name: string): { readonly pattern: KeyPattern; readonly length: number } | undefined {
    for (const { pattern, names } of this.#namespaced) {
      const length = name.search(names);
      if (length >= 0) return { pattern, length };
    }
    return undefined;
  }
}

/**
 * Matches one kind of helper key under any namespace. A helper key belongs to a library but is not a lock.
 */
export class HelperNames {
  readonly library: Library;
  readonly helper: HelperKeys;
  readonly expression: RegExp;

  constructor(library: Library, helper: HelperKeys) {
    this.library = library;
    this.helper = helper;
    this.expression = afterNamespace(helper.name, { mayBeTag: false });
  }

  /** @param value the key's value if it is a string key, otherwise empty */
  matches(name: string, value: string): boolean {
    const at = name.search(this.expression);
    if (at < 0 || !(this.helper.value?.test(value) ?? true)) return false;
    return this.helper.name.test(name) || !LOCK_WORD.test(name.slice(0, at));
  }
}

/** Combines the expressions into one that matches if any of them does, so that a single test rules out most keys. */
export function anyOf(expressions: readonly RegExp[]): RegExp {
  return new RegExp(expressions.map(({ source }) => `(?:${source})`).join('|'), 's');
}

/** Lets a leading `^` match after a namespace too. `mayBeTag`: the first segment may be in braces, as in `{rq}:`. */
function afterNamespace({ source }: RegExp, { mayBeTag }: { readonly mayBeTag: boolean }): RegExp {
  const tagged = mayBeTag ? source.replace(':', '\\}?:') : source;
  return new RegExp(tagged.replace(/^\^/, AFTER_NAMESPACE), 's');
}
