import { saysLock, shapeOf } from '../../libraries/key-shape.js';
import { BoundedMap } from '../../model/bounded-map.js';
import type { DeletedHold, KeyWrite, ProvenHold } from '../trace/events.js';
import { Deletions } from './deletions.js';
import { judge } from './judge.js';
import type { TraceKnowledge } from './novelty.js';
import { familyOfRelease, hasDataContent, type KeyFamily } from './seen-keys.js';

const MAX_SHAPES = { written: 5000, proven: 500 };
/** A lock that only MONITOR has shown is added to discovery's sample of keys for this long after its last release. */
const SAMPLED_MS = 86_400_000;
/**
 * Once MONITOR has proven that a key is a lock, similarly named keys are not checked for this long. The next proof
 * after that shows that the locks are still in use.
 */
const FRESH_MS = 60_000;
/**
 * A lock-like write counts as new (`noveltyMs`) if similarly named keys had none for this long, because discovery's
 * scans may have missed such rare keys.
 */
const RARE_MS = 120_000;

/**
 * Evidence from MONITOR about the keys of each shape (a key name with `*` for each id). It is kept when discovery
 * starts a new sample of keys.
 */
export class TracedShapes implements TraceKnowledge {
  noveltyMs = Number.NEGATIVE_INFINITY;
  readonly #lockLikeMs = new BoundedMap<string, number>(MAX_SHAPES.written);
  /**
   * How clients write the keys of each name pattern. One conditional write, such as SET NX, outweighs all unconditional
   * ones, because a lock's holder may renew with a plain SET.
   */
  readonly #conditional = new BoundedMap<string, Deletions>(MAX_SHAPES.written);
  readonly #unconditional = new BoundedMap<string, true>(MAX_SHAPES.written);
  readonly #counted = new BoundedMap<string, true>(MAX_SHAPES.written);
  readonly #proven = new BoundedMap<string, { readonly family: KeyFamily; readonly untilMs: number }>(
    MAX_SHAPES.proven,
  );

  knows(shape: string): boolean {
    return this.#proven.has(shape) || this.#unconditional.has(shape);
  }

  hasProven(shape: string): boolean {
    return this.#proven.has(shape);
  }

  /** Whether MONITOR has proven within `FRESH_MS` that keys of this key's shape are locks. */
  isProven(key: string, nowMs: number): boolean {
    const { untilMs = Number.NEGATIVE_INFINITY } = this.#proven.get(shapeOf(key)) ?? {};
    return nowMs < untilMs - SAMPLED_MS + FRESH_MS;
  }

  mayBeLock(key: string, nowMs: number): void {
    const shape = shapeOf(key);
    if (this.#proven.has(shape)) return;
    if (nowMs - (this.#lockLikeMs.get(shape) ?? -Infinity) > RARE_MS) this.noveltyMs = nowMs;
    this.#lockLikeMs.setNewest(shape, nowMs);
  }

  written(key: string, how: KeyWrite): void {
    const shape = shapeOf(key);
    const deletions = this.#conditional.get(shape) ?? (how === 'if_missing' ? new Deletions() : undefined);
    if (how === 'counted') this.#counted.setNewest(shape, true);
    else if (deletions) {
      deletions.countWrite();
      this.#unconditional.delete(shape);
      this.#conditional.setNewest(shape, deletions);
    } else this.#unconditional.setNewest(shape, true);
  }

  deleted(hold: DeletedHold, nowMs: number): void {
    this.#conditional.get(shapeOf(hold.key))?.add(hold, nowMs);
  }

  /**
   * Records that MONITOR showed a key being used as a lock. Returns true unless a key of its name pattern was recently
   * recorded.
   */
  proven(hold: ProvenHold, nowMs: number): boolean {
    const shape = shapeOf(hold.key);
    const known = this.#proven.get(shape);
    const family = known?.family ?? familyOfRelease(hold);
    if (family === undefined) return false;
    // This may evict the oldest entry of `#proven`. That is safe, because `DiscoveredLocks` keeps a lock while it is in
    // use.
    this.#proven.setNewest(shape, { family, untilMs: nowMs + SAMPLED_MS });
    return known === undefined || known.untilMs <= nowMs;
  }

  /** Marks groups of sampled keys with the evidence from MONITOR, and adds the locks that only MONITOR has shown. */
  addTo(seen: readonly KeyFamily[], nowMs: number): readonly KeyFamily[] {
    return this.#withDeleted(this.#withProven(seen, nowMs), nowMs).map((family) => {
      // Counting outweighs NX, deletions and a compared value, because rate limiters use those too.
      const { shape, category, release } = family;
      const mayBeNumber = (category === 'flag' || category === 'brief') && release !== 'compared';
      const isCounter = mayBeNumber && this.#counted.has(shape) && !saysLock(shape);
      return isCounter ? { ...family, traced: 'overwritten', release: undefined } : family;
    });
  }

  /**
   * Adds the groups of keys that look like locks because the client that sets a key with NX also deletes it. A group
   * that other evidence already shows to be locks only gets its `release` field set.
   */
  #withDeleted(seen: readonly KeyFamily[], nowMs: number): readonly KeyFamily[] {
    const added = new Map<string, KeyFamily>();
    for (const [shape, deletions] of this.#conditional) {
      const family = nowMs - deletions.lastMs < SAMPLED_MS && deletions.familyOf(shape);
      if (family) added.set(shape, family);
    }
    const marked = seen.map((family) => {
      const release = this.#conditional.get(family.shape)?.release;
      if (release === undefined || judge(family).is !== 'lock') return family;
      added.delete(family.shape);
      return { ...family, release };
    });
    const isOther = ({ shape, category, hasKeyWithoutExpiry }: KeyFamily) =>
      !added.has(shape) || (category === 'data' && hasKeyWithoutExpiry);
    return [...marked.filter(isOther), ...added.values()];
  }

  #withProven(seen: readonly KeyFamily[], nowMs: number): readonly KeyFamily[] {
    const missing = new Map(this.#proven);
    const marked = seen.flatMap((family): KeyFamily[] => {
      const { shape, category } = family;
      const proven = this.#proven.get(shape)?.family;
      if (proven === undefined) {
        // MONITOR outranks the sample, to which a lock that stores a small process id looks like a counter.
        if (this.#conditional.has(shape)) return [{ ...family, traced: undefined }];
        return [this.#unconditional.has(shape) ? { ...family, traced: 'overwritten' } : family];
      }
      if (category === 'brief') return [];
      if (hasDataContent(family) && !hasDataContent(proven)) return [family];
      missing.delete(shape);
      return [{ ...family, traced: 'lock' }];
    });
    const recent = [...missing.values()].filter(({ untilMs }) => nowMs < untilMs);
    return [...marked, ...recent.map(({ family }): KeyFamily => ({ ...family, traced: 'lock' }))];
  }
}
