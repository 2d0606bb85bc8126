import type { EventKind } from './event.js';

/** Meaning of a kind of event, when it is emitted, and when it is not. The reference page and the JSON Schema come from it. */
export interface EventDoc {
  tells: string;
  emitted: string;
  notEmitted: string;
}

export const EVENT_DOCS: Record<EventKind, EventDoc> = {
  acquire: {
    tells: 'One call to acquire a lock, all its attempts together.',
    emitted:
      'Once per call, when its outcome is known. A call for several locks has one for each key that it asked for.',
    notEmitted: 'For a call refused for its arguments, and for the clean-up after an unknown outcome.',
  },
  renew: {
    tells: 'One attempt to extend a lease.',
    emitted:
      'For each attempt, whatever its outcome; also for one that could not be sent (error) or had no reply (unknown) until the lease ended.',
    notEmitted:
      'After a loss, a release or maxHoldMs, since no renewal is sent then; and for a reply that comes after the hold ended.',
  },
  check: {
    tells: 'One pre-commit check asked of Redis.',
    emitted: 'For each check, when its reply arrives.',
    notEmitted: 'For isValid(), which is a local check; and for a reply that comes after the work settled.',
  },
  lost: {
    tells: 'The lease ended, or another owner got the key, while the work was running.',
    emitted:
      'At once, once per hold, before the hold’s release. After max_hold once more, with isAfterMaxHold, if the work outlives the key.',
    notEmitted: 'When the work settled first; and by a process that was killed.',
  },
  release: {
    tells: 'The work settled, and the lock was released or found gone.',
    emitted: 'Exactly once per hold that began with an acquired, also after a loss.',
    notEmitted: 'By a process that was killed, for a lease never released, and for a repeated release().',
  },
  commit: {
    tells: 'The caller marked its business commit.',
    emitted: 'For each mark.',
    notEmitted: 'Unless the caller reports it.',
  },
  fence: {
    tells: 'A fenced store accepted or refused a write.',
    emitted: 'When the caller reports it.',
    notEmitted: 'Unless the caller reports it.',
  },
  duplicate: {
    tells: 'A business action ran twice.',
    emitted: 'When the caller reports it.',
    notEmitted: 'Unless the caller reports it.',
  },
};
