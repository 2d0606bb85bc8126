/** The messages about one key since its last reading. Times are monotonic. */
export interface Change {
  /** Up to this time the key had not changed. */
  readonly afterMs: number;
  /** See `ChangeTime.unaskedMs`. */
  readonly unaskedMs: number;
  readonly firstMs: number;
  /** Undefined: the key is read because it is due. */
  lastMs: number | undefined;
  writes: number;
  hasEnd: boolean;
  /** Set if its reading was postponed, which is no lag. */
  readonly postponed: Postponement | undefined;
}

export interface Postponement {
  readonly untilMs: number;
  /** Bounds of the replication offset just after the last write. Undefined where no reading gives one. */
  readonly leastOffset: number;
  readonly mostOffset: number | undefined;
}

/** Joins two changes of which no reading was applied. */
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
