import type { FollowedLock, FollowPort } from '../ports.js';

/** Far above the cardinality limit of the metrics. */
const MAX_RESOURCES = 10_000;

/**
 * Keeps short holds of reporting clients from being counted twice. A lock that was gone before it could be read has no
 * token, so its client is assumed to report events if other locks of its resource are reported.
 */
export class ReportingResources {
  readonly #resources = new Set<string>();

  /** A client reports locks of this resource. */
  add(resource: string): void {
    if (this.#resources.size < MAX_RESOURCES) this.#resources.add(resource);
  }

  /** Wraps `port`, and marks unread locks of these resources as reporting. */
  marking(port: FollowPort): FollowPort {
    return {
      granted: (lock) => port.granted(this.#mark(lock)),
      renewed: (lock, leftMs) => port.renewed(this.#mark(lock), leftMs),
      ended: (lock, end) => port.ended(this.#mark(lock), end),
    };
  }

  #mark(lock: FollowedLock): FollowedLock {
    if (lock.reports === 'yes') this.add(lock.resource);
    const isUnread = lock.owner === null && lock.reports === 'unknown';
    return isUnread && this.#resources.has(lock.resource) ? { ...lock, reports: 'yes' } : lock;
  }
}
