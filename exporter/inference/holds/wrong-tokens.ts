import { BoundedMap } from '../../model/bounded-map.js';
import type { Observation } from '../../model/events.js';
import { RECENT_MS } from '../../model/figures.js';

const MAX_HOLDS = 10_000;

type Hold = Pick<Observation, 'resource' | 'key' | 'owner'>;

/**
 * The holds whose release came in time, but with a token that did not match. Their work is over, so their expiry is no
 * loss. It is trouble all the same, because the next caller has had to wait for it. Times are monotonic.
 */
export class WrongTokens {
  /** The oldest first. */
  readonly #holds = new BoundedMap<string, { readonly resource: string; expiredMs: number | undefined }>(
    MAX_HOLDS,
  );

  add(hold: Hold): void {
    this.#holds.set(idOf(hold), {
      resource: hold.resource,
      expiredMs: this.#holds.get(idOf(hold))?.expiredMs,
    });
  }

  /** The holder has used its lock since, so the release was another's. */
  usedAgain(hold: Hold): void {
    if (this.#holds.size > 0) this.#holds.delete(idOf(hold));
  }

  /** Returns whether the hold is one of these. */
  expired(hold: Hold, nowMs: number): boolean {
    const known = this.#holds.get(idOf(hold));
    if (known) known.expiredMs = nowMs;
    return known !== undefined;
  }

  /** The resource of each hold that has recently stayed until it expired. */
  recent(nowMs: number): string[] {
    const resources: string[] = [];
    for (const [id, { resource, expiredMs }] of this.#holds) {
      if (expiredMs === undefined) continue;
      if (nowMs - expiredMs > RECENT_MS) this.#holds.delete(id);
      else resources.push(resource);
    }
    return resources;
  }
}

function idOf({ key, owner }: Hold): string {
  return `${owner} ${key}`;
}
