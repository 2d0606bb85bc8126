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

// Limits which values discovery reads while it scans for locks. A read counts as a use of the key for Redis's LRU and
// LFU eviction. Reading every value would make old cache entries look as fresh as sessions, so that Redis would evict
// sessions too.
//
// A "shape" is a key name with `*` for each id, as in `order:*`. A "pass" is one full SCAN.

/**
 * For each node, the number of the connection on which CLIENT NO-TOUCH is on. After a refusal the command is not
 * retried, because each refusal adds an entry to ACL LOG.
 */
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

/**
 * A key that was created within this time counts as new, and may be read. The read then distorts its idle time by at
 * most this much.
 */
const NEW_KEY_MS = 300_000;

/**
 * Chooses the keys whose values a scan reads: new keys, and as many examples of each shape as discovery's sample of
 * keys can hold.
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

  /** Records that the current pass has listed this key. */
  listed(name: string, nowMs: number): void {
    this.#pass ??= new ScanPass(nowMs);
    this.#pass.add(name);
  }

  /**
   * Returns the keys to read. Leaves out possible locks that are known to be held, because those are polled separately.
   * @param names the keys from one SCAN step
   * @param admits whether to read a key that is new, or exists again after it was gone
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

  /** Forgets a chosen key that was gone when it was read, so that another key can become an example of its shape. */
  forget(name: string): void {
    this.#chosen.get(shapeOf(name))?.delete(name);
  }

  /**
   * Ends the current pass. Returns the keys believed to be held that the previous pass listed and this pass did not.
   */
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
    // For possible locks, read one key more than the sample can hold, so that the sample notices that there are more.
    const limit = this.#seen.hasPossibleLock(shape) ? KEYS_PER_FAMILY + 1 : DATA_KEYS_PER_FAMILY;
    if (chosen === undefined || chosen.size >= limit || chosen.has(name)) return false;
    chosen.add(name);
    return true;
  }

  /**
   * Starts the set of examples for a new shape. Undefined if there are too many shapes, as when the ids in key names
   * are not recognised and each key has its own shape.
   */
  #addShape(shape: string, name: string): Set<string> | undefined {
    const kind = saysLock(shape) || hasLibraryName(name) ? 'lock' : 'other';
    const { segment, maxFamilies } = firstSegmentOf(shape);
    const group = `${kind} ${this.#seen.lockPrefixOf(shape) ?? segment}`;
    const [ofKind = 0, ofGroup = 0] = [kind, group].map((one) => this.#shapesByGroup.get(one));
    // Allow one shape more than the sample can hold, so that the sample can report that it is full.
    if (ofKind > MAX_FAMILIES || ofGroup > maxFamilies) return undefined;
    this.#shapesByGroup.set(kind, ofKind + 1).set(group, ofGroup + 1);
    const chosen = new Set<string>();
    this.#chosen.set(shape, chosen);
    return chosen;
  }
}

const PASS_BITS = 2 ** 21;

/**
 * The key names that one full SCAN has listed, as a bitmap of their hashes. A hash collision only makes a new key look
 * as if it had been listed before.
 */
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

/** Hashes a key name to its position in the bitmap, with FNV-1a. */
function bitOf(name: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < name.length; at += 1) hash = Math.imul(hash ^ name.charCodeAt(at), 0x01000193);
  return (hash >>> 0) % PASS_BITS;
}
