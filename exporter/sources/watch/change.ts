/** Summary of the change notifications for one key since the key was last read. Times are monotonic. */
export interface Change {
  /** Up to this time the key had not changed. */
  readonly afterMs: number;
  /**
   * Time after `afterMs` in which the exporter deliberately sent no ping, and which therefore does not count as lag.
   * See `ChangeTime.unaskedMs`.
   */
  readonly unaskedMs: number;
  readonly firstMs: number;
  /**
   * Arrival time of the last notification. Undefined if there was none, as when the key is read because its expiry is
   * due.
   */
  lastMs: number | undefined;
  writes: number;
  hasEnd: boolean;
  /** Set if the read of the key was deliberately postponed. That delay does not count as lag. */
  readonly postponed: Postponement | undefined;
}

export interface Postponement {
  readonly untilMs: number;
  /**
   * Lower and upper bound of the replication offset just after the key's last write. They are 0 and undefined if no
   * offset was read before or after the write, respectively.
   */
  readonly leastOffset: number;
  readonly mostOffset: number | undefined;
}

/** Merges two changes of one key, neither of which has been read and applied yet. */
export function addChange(first: Change | undefined, second: Change): Change {
  return first ? joinChanges(first, second, { hasEnd: first.hasEnd || second.hasEnd }) : second;
}

export function joinChanges(
  first: Change,
  second: Change,
  { hasEnd }: Pick<Change, 'hasEnd'> = second,
): Change {
  const { afterMs, unaskedMs, firstMs, postponed } = first;
  const [lastMs, writes] = [second.lastMs ?? first.lastMs, first.writes + second.writes];
  return { afterMs, unaskedMs, firstMs, lastMs, writes, hasEnd, postponed };
}
