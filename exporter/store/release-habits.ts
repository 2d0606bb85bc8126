import { MAX_RESOURCES } from './resource-sources.js';

const MIN_RELEASES = 3;
/** Both counts are halved at this sum, so that the latest ends decide. */
const MAX_ENDS = 1000;

/** Knows for each resource whether its holds normally end by a release. If not, its keys may be meant to expire, or be no locks. */
export class ReleaseHabits {
  readonly #ends = new Map<string, { release: number; expired: number }>();

  ended(resource: string, how: 'release' | 'expired'): void {
    let ends = this.#ends.get(resource);
    if (ends === undefined) {
      ends = { release: 0, expired: 0 };
      if (this.#ends.size < MAX_RESOURCES) this.#ends.set(resource, ends);
    }
    ends[how] += 1;
    if (ends.release + ends.expired >= MAX_ENDS)
      Object.assign(ends, { release: ends.release / 2, expired: ends.expired / 2 });
  }

  isNormallyReleased(resource: string): boolean {
    const { release = 0, expired = 0 } = this.#ends.get(resource) ?? {};
    return release >= MIN_RELEASES && release > expired;
  }
}
