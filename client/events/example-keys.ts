/** Up to this many resources are taken for real kinds of lock. */
const FEW_RESOURCES = 50;
const MAX_EXAMPLES = 1000;
/** The part of a key that is probably its id: all from its first digit on, or its last segment. */
const ID = /\d.*|:[^:]*$/s;

/**
 * Chooses some keys of the form `lock:WORD:…` to send to the exporter, once a client has very many such words. They may
 * be tenants' names, and the exporter needs keys to propose a rule for them.
 */
export class ExampleKeys {
  readonly #resources = new Set<string>();
  readonly #sent = new Set<string>();

  /** True at most once for all keys that differ only in their id. */
  choose(key: string, resource: string): boolean {
    if (this.#resources.size < FEW_RESOURCES) this.#resources.add(resource);
    const { size } = this.#sent;
    if (size >= MAX_EXAMPLES || this.#resources.has(resource)) return false;
    return this.#sent.add(key.replace(ID, '')).size > size;
  }
}
