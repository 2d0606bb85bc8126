import type { ReleaseEvent } from '../../../contract/wire/event.js';
import { BoundedMap } from '../../model/bounded-map.js';
import { type Longest, longestOf, usualMsOf, withDuration } from './longest.js';

const MAX_RESOURCES = 300;
const MAX_KEYS = 100;

interface ReportedName {
  readonly holds: Longest;
  readonly usedAtMs: number;
}

/**
 * Remembers, by resource, the fixed keys (those without an id, such as `lock:backup`) whose releases lock clients have
 * reported. A sidecar exporter does not scan Redis, so it learns of these keys only in this way.
 */
export class ReportedNames {
  readonly #byResource = new BoundedMap<string, BoundedMap<string, ReportedName>>(MAX_RESOURCES);

  /** Records a reported release and its hold time. @param key one character for each byte */
  released(key: string, { resource, holdMs }: ReleaseEvent, wallMs: number): void {
    const names = this.#byResource.get(resource) ?? new BoundedMap<string, ReportedName>(MAX_KEYS);
    const holds = withDuration(names.get(key)?.holds ?? longestOf(), holdMs, wallMs);
    this.#byResource.set(resource, names.set(key, { holds, usedAtMs: wallMs }));
  }

  of(resource: string) {
    return [...(this.#byResource.get(resource) ?? [])].map(([key, { holds, usedAtMs }]) => ({
      key,
      use: null,
      usualHoldMs: usualMsOf(holds) || null,
      usedAtMs,
    }));
  }
}
