/** Fields of an item that only its {@link LinkedList} changes. */
export interface Linked<Item extends Linked<Item>> {
  list: LinkedList<Item> | undefined;
  previous: Item | undefined;
  next: Item | undefined;
}

/**
 * An intrusive doubly linked list, in insertion order. An item is in one list at a time. Moving it to another list, or
 * to the end of its own, takes constant time and no hashing. That matters because nearly every lock event moves items.
 */
export class LinkedList<Item extends Linked<Item>> implements Iterable<Item> {
  #first: Item | undefined = undefined;
  #last: Item | undefined = undefined;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get first(): Item | undefined {
    return this.#first;
  }

  /** The oldest first. The item that is being visited may be removed, or added to a list again; others may not. */
  *[Symbol.iterator](): Iterator<Item> {
    for (let item = this.#first; item;) {
      const { next } = item;
      yield item;
      item = next;
    }
  }

  /** Adds an item as the last. It is removed from the list in which it was. */
  add(item: Item): void {
    if (item === this.#last) return;
    item.list?.remove(item);
    item.list = this;
    item.previous = this.#last;
    if (this.#last) this.#last.next = item;
    else this.#first = item;
    this.#last = item;
    this.#size += 1;
  }

  /** Removes an item; one that is not in this list is left alone. */
  remove(item: Item): void {
    if (item.list !== this) return;
    const { previous, next } = item;
    if (previous) previous.next = next;
    else this.#first = next;
    if (next) next.previous = previous;
    else this.#last = previous;
    this.#size -= 1;
    // A removed item that still referred to its neighbours would keep them in memory.
    item.list = undefined;
    item.previous = undefined;
    item.next = undefined;
  }
}
