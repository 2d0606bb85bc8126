import type { EventKind } from './event.js';

/** Meaning of a kind of event, when it is emitted, and when it is not. The reference page and the JSON Schema come from it. */
export interface EventDoc {
  tells: string;
  emitted: string;
  notEmitted: string;
}

export const EVENT_DOCS: Record<EventKind, EventDoc> = {
  acquire: {
    tells: 'One call to acquire a lock, with all its attempts.',
    emitted:
      'Once per call, when its outcome is known. A call for several locks emits one for each key that it tried.',
    notEmitted: 'For a call with invalid arguments, or for the background release after an unknown outcome.',
  },
  renew: {
    tells: 'One attempt to extend a lease.',
    emitted:
      'For every attempt, even if it could not be sent (error) or got no reply (unknown) before the lease ended.',
    notEmitted: 'After a loss, a release or maxHoldMs, or for a reply that arrives after the hold ended.',
  },
  check: {
    tells: 'The holder asked Redis whether it still has the lock.',
    emitted: 'For each check, when its reply arrives.',
    notEmitted: 'For isValid(), which is local, or for a reply that arrives after the work ended.',
  },
  lost: {
    tells: 'The lease ended, or another owner got the key, while the work was running.',
    emitted:
      'Immediately, once per hold, before its release. If the work outlives the key after max_hold, a second event has isAfterMaxHold.',
    notEmitted: 'If the work ended first, or the process was killed.',
  },
  release: {
    tells: 'The work ended, and the lock was released or found gone.',
    emitted: 'Exactly once for each granted lock, even after a loss.',
    notEmitted: 'By a process that was killed, for a lease never released, or for a repeated release().',
  },
  commit: {
    tells: 'The caller has committed its write.',
    emitted: 'When the caller reports it.',
    notEmitted: 'Unless the caller reports it.',
  },
  fence: {
    tells: 'The application’s storage checked a fencing token, and accepted or refused a write.',
    emitted: 'When the caller reports it.',
    notEmitted: 'Unless the caller reports it.',
  },
  duplicate: {
    tells: 'A business action ran twice.',
    emitted: 'When the caller reports it.',
    notEmitted: 'Unless the caller reports it.',
  },
};
