import { saysLock, shapeOf } from '../../libraries/key-shape.js';
import type { SampledNode } from '../../redis/deployment.js';
import { isLastingRefusal } from '../../redis/errors.js';
import {
  DATA_KEYS_PER_FAMILY,
  firstSegmentOf,
  hasLibraryName,
  KEYS_PER_FAMILY,
  MAX_FAMILIES,
  type SeenKeys,
} from './seen-keys.js';

// Reading a value counts as a use of its key, and Redis evicts the keys that were not used. A scan that read every value
// would make old cache entries look as fresh as the sessions, so that Redis evicts sessions too.

/** For each node, the connection that has CLIENT NO-TOUCH. A refusal is final, because each is an entry in ACL LOG. */
const noTouch = new WeakMap<SampledNode, number | 'refused'>();

/**
 * Asks Redis not to count this connection's reads as uses, which it can from version 7.2 on. Returns whether it agrees.
 * @throws StepFailure
 */
export async function readsUnnoticed(node: SampledNode): Promise<boolean> {
  const [known, connection] = [noTouch.get(node), node.redis.connections()];
  if (known === 'refused' || known === connection) return known === connection;
  const [reply] = (await node.ask([['CLIENT', 'NO-TOUCH', 'ON']])).replies;
  if (!(reply instanceof Error)) noTouch.set(node, connection);
  else if (isLastingRefusal(reply)) noTouch.set(node, 'refused');
  return !(reply instanceof Error);
}

/** A key that is at most this old may be read, which makes it look that much younger. */
const NEW_KEY_MS = 300_000;

/**
 * Chooses the keys whose values a scan reads: the new ones, and as many of the others as the
 * sample can keep.
 */
export class ValueChoice {
  readonly #seen: SeenKeys;
  /** The chosen keys of each shape. */
  readonly #chosen = new Map<string, Set<string>>();
  readonly #shapesByGroup = new Map<string, number>();
  #pass: ScanPass | undefined;
  #passBefore: ScanPass | undefined;

  constructor(seen: SeenKeys) {
    this.#seen = seen;
  }

  /** Takes a name of the present pass. */
  listed(name: string, nowMs: number): void {
    this.#pass ??= new ScanPass(nowMs);
    this.#pass.add(name);
  }

  /**
   * Leaves out the held keys, which are polled.
   * @param names those of one SCAN step
   * @param admits whether to read a key that is new, or has returned
   */
  choose(names: readonly string[], nowMs: number, admits: (name: string) => boolean): string[] {
    this.#pass ??= new ScanPass(nowMs);
    const before = this.#passBefore;
    const isNew = (name: string) => before && nowMs - before.startMs <= NEW_KEY_MS && !before.mayHave(name);
    for (const name of names) this.#pass.add(name);
    return names.filter((name) =>
      this.#seen.isFollowed(name)
        ? !this.#seen.isHeld(name) && admits(name)
        : this.#takeAsExample(name) || (isNew(name) && admits(name)),
    );
  }

  /** A chosen key was gone when it was read, so another may be the example of its shape. */
  forget(name: string): void {
    this.#chosen.get(shapeOf(name))?.delete(name);
  }

  /** Returns the held keys that the pass before has listed, and this one has not. */
  endPass(nowMs: number): string[] {
    const [before, pass] = [this.#passBefore, this.#pass ?? new ScanPass(nowMs)];
    this.#passBefore = pass;
    this.#pass = undefined;
    return this.#seen
      .held()
      .flatMap(({ name }) => (before?.mayHave(name) && !pass.mayHave(name) ? name : []));
  }

  #takeAsExample(name: string): boolean {
    const shape = shapeOf(name);
    const chosen = this.#chosen.get(shape) ?? this.#addShape(shape, name);
    // One more than the sample keeps, which shows that there are more.
    const limit = this.#seen.hasPossibleLock(shape) ? KEYS_PER_FAMILY + 1 : DATA_KEYS_PER_FAMILY;
    if (chosen === undefined || chosen.size >= limit || chosen.has(name)) return false;
    chosen.add(name);
    return true;
  }

  /** Names whose ids are not recognised have a shape each, so the number of shapes is limited too. */
  #addShape(shape: string, name: string): Set<string> | undefined {
    const kind = saysLock(shape) || hasLibraryName(name) ? 'lock' : 'other';
    const { segment, maxFamilies } = firstSegmentOf(shape);
    const group = `${kind} ${this.#seen.lockPrefixOf(shape) ?? segment}`;
    const [ofKind = 0, ofGroup = 0] = [kind, group].map((one) => this.#shapesByGroup.get(one));
    // One more than the sample keeps, so that it can report that it is full.
    if (ofKind > MAX_FAMILIES || ofGroup > maxFamilies) return undefined;
    this.#shapesByGroup.set(kind, ofKind + 1).set(group, ofGroup + 1);
    const chosen = new Set<string>();
    this.#chosen.set(shape, chosen);
    return chosen;
  }
}

const PASS_BITS = 2 ** 21;

/** The names of one full scan, as one bit each. Two names may share a bit, which only hides a new key from the scan. */
class ScanPass {
  readonly startMs: number;
  #bits: Uint8Array | undefined;

  constructor(startMs: number) {
    this.startMs = startMs;
  }

  add(name: string): void {
    const bit = bitOf(name);
    this.#bits ??= new Uint8Array(PASS_BITS / 8);
    this.#bits[bit >>> 3] = (this.#bits[bit >>> 3] ?? 0) | (1 << (bit & 7));
  }

  mayHave(name: string): boolean {
    const bit = bitOf(name);
    return ((this.#bits?.[bit >>> 3] ?? 0) & (1 << (bit & 7))) !== 0;
  }
}

/** FNV-1a. */
function bitOf(name: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < name.length; at += 1) hash = Math.imul(hash ^ name.charCodeAt(at), 0x01000193);
  return (hash >>> 0) % PASS_BITS;
}
