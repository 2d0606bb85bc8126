/** One store's part of a {@link Quota}. */
interface Share {
  /** Number of entries that the store may keep now. It falls when other stores use more of their shares. */
  limit(): number;
  leave(): void;
}

/**
 * A limit on a table's entries, shared by the stores of a process. Each store may use an equal part, plus whatever the
 * others leave unused.
 */
export class Quota {
  readonly #members = new Set<{ readonly used: () => number }>();

  join(used: () => number, total: number): Share {
    const member = { used };
    this.#members.add(member);
    return {
      limit: () => {
        const others = [...this.#members].filter((one) => one !== member).map((one) => one.used());
        return fairShare(total, others);
      },
      leave: () => void this.#members.delete(member),
    };
  }
}

function fairShare(total: number, others: number[]): number {
  let left = total;
  let takers = others.length + 1;
  for (const used of others.sort((a, b) => a - b)) {
    if (used > left / takers) break;
    left -= used;
    takers -= 1;
  }
  return Math.max(1, Math.floor(left / takers));
}
