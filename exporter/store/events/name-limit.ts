import { OTHER_RESOURCE, ResourceCap } from '../../../contract/resource.js';
import { MAX_FOUND_RESOURCES } from '../../libraries/live-selection.js';
import type { NamedKey } from '../../libraries/rule-proposal.js';

/** How many first segments can become names when the limit of derived names is reached. */
const MAX_SHORT_NAMES = 20;
const MAX_EXAMPLES = { names: 400, keysOfName: 8 };

/**
 * Limits the resources that are derived from the keys of lock clients. Beyond the limit, a name is cut to its first
 * segment. So further tenants in `checkout:TENANT:ID` share one name, and `payout:17` still gets its own.
 */
export class NameLimit {
  /** Whether a name was cut or refused. */
  hasOverflowed = false;
  readonly #whole = new ResourceCap(MAX_FOUND_RESOURCES);
  readonly #short = new ResourceCap(MAX_SHORT_NAMES);
  readonly #examples = new Map<string, Set<string>>();
  readonly #spelledOut: ReadonlySet<string>;
  readonly #onOverflow: () => void;

  /** @param spelledOut the names that always have room */
  constructor(spelledOut: ReadonlySet<string>, onOverflow: () => void) {
    this.#spelledOut = spelledOut;
    this.#onOverflow = onOverflow;
  }

  /** Returns the name itself, its first segment, or `__other__`. */
  admit(resource: string, key: string): string {
    if (this.#hasRoom(resource)) return resource;
    const [first = resource] = resource.split(':');
    const name = this.#hasRoom(first) ? first : this.#short.admit(first);
    if (name === resource) return name;
    this.addExample(resource, key);
    this.hasOverflowed = true;
    this.#onOverflow();
    return name;
  }

  /** Keeps a few keys of each name, from which a rule can be proposed. */
  addExample(resource: string, key: string): void {
    const keys = this.#examples.get(resource);
    if (keys && keys.size < MAX_EXAMPLES.keysOfName) keys.add(key);
    else if (!keys && this.#examples.size < MAX_EXAMPLES.names) this.#examples.set(resource, new Set([key]));
  }

  examples(): NamedKey[] {
    return [...this.#examples].flatMap(([resource, keys]) =>
      [...keys].map((key): NamedKey => [resource, key]),
    );
  }

  #hasRoom(resource: string): boolean {
    return this.#spelledOut.has(resource) || this.#whole.admit(resource) !== OTHER_RESOURCE;
  }
}
