import { ownerDigest } from '../../../contract/lock-id.js';
import { LIBRARIES } from '../../libraries/all.js';
import { saysLeader, shapeOf } from '../../libraries/key-shape.js';
import type { Library } from '../../libraries/library.js';
import { anyOf } from '../../libraries/names.js';
import { cached } from '../../model/cached.js';

/**
 * The keys of a resource that differ only in their ids, such as `order:1` and `order:2`. They are assumed to be used in
 * the same way.
 */
export interface KeyGroup {
  /**
   * Digest of the group's key pattern. The pattern itself is not used, because the id is saved to disk and the pattern
   * may be a complete key.
   */
  readonly id: string;
  /**
   * Set if a lock library's naming scheme shows the keys' purpose: to mark a queued job (`marker`), or to be left to
   * expire (`expiring`).
   */
  readonly use: 'marker' | 'expiring' | undefined;
  /** The key contains no id, or its name suggests a leader election. */
  readonly isFixed: boolean;
  /** The group is judged only by its own statistics, because the resource's other keys may be used differently. */
  readonly isApart: boolean;
}

const namesOf = (hint: (library: Library) => RegExp | undefined) =>
  anyOf(LIBRARIES.flatMap((one) => hint(one) ?? []));
const EXPIRING = namesOf(({ discover }) => discover?.neverReleased);
const MARKERS = namesOf(({ markers }) => markers);
const FIXED = namesOf(({ fixedNames }) => fixedNames);
const MAX_CACHED = 5000;

export function groupOfKey(key: string): KeyGroup {
  if (FIXED.test(key)) return { id: ownerDigest(key), use: undefined, isFixed: true, isApart: true };
  const use = EXPIRING.test(key) ? 'expiring' : MARKERS.test(key) ? 'marker' : 'other';
  return GROUP_OF_SHAPE[use](shapeOf(key));
}

const GROUP_OF_SHAPE = {
  expiring: cached(MAX_CACHED, (shape) => groupOfShape(shape, 'expiring')),
  marker: cached(MAX_CACHED, (shape) => groupOfShape(shape, 'marker')),
  other: cached(MAX_CACHED, (shape) => groupOfShape(shape, undefined)),
};

function groupOfShape(shape: string, use: KeyGroup['use']): KeyGroup {
  const isLeader = saysLeader(shape);
  return {
    id: ownerDigest(`${use} ${shape}`),
    use,
    isFixed: isLeader || !shape.includes('*'),
    isApart: isLeader || use !== undefined,
  };
}
