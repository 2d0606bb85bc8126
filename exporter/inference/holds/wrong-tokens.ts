import { BoundedMap } from '../../model/bounded-map.js';
import type { Observation } from '../../model/events.js';
import { RECENT_MS } from '../../model/figures.js';

const MAX_HOLDS = 10_000;

type Hold = Pick<Observation, 'resource' | 'key' | 'owner'>;

/**
 * Tracks the holds whose release came before the expiry, but failed because its token did not match. The holder had
 * finished its work, so the later expiry is not a lost lock. It is still a problem, because the next caller had to wait
 * for the expiry. Times are monotonic.
 */
export class WrongTokens {
  /** The tracked holds by owner and key, oldest first. */
  readonly #holds = new BoundedMap<string, { readonly resource: string; expiredMs: number | undefined }>(
    MAX_HOLDS,
  );

  add(hold: Hold): void {
    this.#holds.set(idOf(hold), {
      resource: hold.resource,
      expiredMs: this.#holds.get(idOf(hold))?.expiredMs,
    });
  }

  /**
   * Forgets a hold whose holder has renewed or released it since, because the wrong token then came from someone else.
   */
  usedAgain(hold: Hold): void {
    if (this.#holds.size > 0) this.#holds.delete(idOf(hold));
  }

  /** Records that a hold has expired. Returns whether it had a release with a wrong token. */
  expired(hold: Hold, nowMs: number): boolean {
    const known = this.#holds.get(idOf(hold));
    if (known) known.expiredMs = nowMs;
    return known !== undefined;
  }

  /**
   * Lists the resource of each tracked hold that expired within `RECENT_MS`, and forgets those that expired earlier.
   */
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
