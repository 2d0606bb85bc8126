import { ownerDigest } from '../../../contract/lock-id.js';
import { LIBRARIES } from '../../libraries/all.js';
import { saysLeader, shapeOf } from '../../libraries/key-shape.js';
import type { Library } from '../../libraries/library.js';
import { anyOf } from '../../libraries/names.js';
import { cached } from '../../model/cached.js';

/** The keys of a resource that differ only in their ids, and so are used alike. */
export interface KeyGroup {
  /** A digest, because it is saved and may stand for a whole key. */
  readonly id: string;
  /** Set if the library's names show the use. */
  readonly use: 'marker' | 'expiring' | undefined;
  /** The name has no id, or says that it elects a leader. */
  readonly isFixed: boolean;
  /** The other keys of its resource say nothing about it. */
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
