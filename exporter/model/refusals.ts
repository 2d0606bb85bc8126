import type { Wording } from './verdict.js';

/** Why a Redis refuses writes, and so grants no lock. The keys are the values of the label `reason`. */
export const REFUSALS = {
  out_of_memory: {
    statement: 'Redis refuses locks, because it is full',
    brief: 'Redis is full',
    advice:
      'Raise `maxmemory` if the machine has memory to spare, or delete data. Do not turn eviction on, because it can remove held locks.',
  },
  readonly: {
    statement: 'Redis refuses locks, because it is a read-only replica',
    brief: 'Redis is read-only',
    advice: 'Point the application and the exporter at the master, or promote this server.',
  },
  no_replicas: {
    statement: 'Redis refuses locks, because it has too few replicas',
    brief: 'Redis lacks replicas',
    advice:
      'Bring the replicas back. Lowering `min-replicas-to-write` helps at once, and lets a failover lose locks.',
  },
  cannot_save: {
    statement: 'Redis refuses locks, because it cannot save its data',
    brief: 'Redis cannot save',
    advice: 'Read the log of Redis: its disk may be full, or its directory not writable.',
  },
} as const satisfies Readonly<Record<string, Wording>>;

export type RefusalCause = keyof typeof REFUSALS;

/** A master that refuses writes now. */
export interface Refusal {
  readonly cause: RefusalCause;
  /** For how long its count of refusals has risen while it granted no lock; 0 if it has not. */
  readonly risingMs: number;
}
