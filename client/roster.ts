/** A member of a {@link Roster}. It stores its own index, so that adding and deleting allocate nothing. */
export interface RosterMember {
  /** Maintained by the roster; initially `NOT_LISTED`. */
  rosterIndex: number;
}

/** Value of {@link RosterMember.rosterIndex} outside a roster. */
export const NOT_LISTED = -1;

/**
 * Unordered list with O(1) add and delete. It is used instead of a Set, because a Set that changes with every lock
 * keeps rehashing, and V8's old hash tables keep deleted members in memory until a full garbage collection.
 */
export class Roster<Member extends RosterMember> {
  readonly #members: Member[] = [];

  get size(): number {
    return this.#members.length;
  }

  has(member: Member): boolean {
    return this.#members[member.rosterIndex] === member;
  }

  /** To be called once for each member. */
  add(member: Member): void {
    member.rosterIndex = this.#members.push(member) - 1;
  }

  /** Safe for a member that is not listed. */
  delete(member: Member): void {
    const { rosterIndex } = member;
    if (rosterIndex === NOT_LISTED) return;
    member.rosterIndex = NOT_LISTED;
    const last = this.#members.pop();
    if (last === undefined || last === member) return;
    last.rosterIndex = rosterIndex;
    this.#members[rosterIndex] = last;
  }

  /** Returns a copy, so members may be deleted during iteration. */
  list(): Member[] {
    return [...this.#members];
  }

  /** Only for synchronous iteration during which no member is added or deleted. */
  [Symbol.iterator](): Iterator<Member> {
    return this.#members.values();
  }
}
