import type { Application } from './apps/application.js';
import type { Hold } from './apps/truth.js';
import { MINUTE } from './clock.js';
import type { World } from './scenario.js';
import type { Scrapes } from './scrapes.js';

/** A loss must page within this time after its work has ended. A new counter shows 0 for the first minute. */
export const PAGE_DUE_MS = 2 * MINUTE;

/** The API's answer for a lost lock at the deadline of its page. */
export interface Account {
  readonly findings: readonly {
    readonly kind: string;
    readonly isLikely: boolean;
    readonly pages: boolean;
    readonly why: string;
  }[];
}

/** The verdict on one application at one scrape. */
export interface VerdictSample {
  readonly atMs: number;
  /** The beginning of the time that it calls safe; Infinity for any other answer. */
  readonly safeSinceMs: number;
  /** The statements of the warnings beside it. */
  readonly warnings: readonly string[];
}

export interface Span {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** The truth of a world, and what the exporter has shown of it. */
export interface Recording {
  readonly world: World;
  readonly apps: readonly Application[];
  readonly scrapes: Scrapes;
  readonly accounts: ReadonlyMap<Hold, Account>;
  readonly verdicts: ReadonlyMap<Application, readonly VerdictSample[]>;
  readonly downtimes: readonly Span[];
  /** The times at which a connection closed that was not the exporter's. */
  readonly closings: readonly number[];
  /** What the exporter has cost Redis. */
  readonly cost: { readonly commands: number; readonly monitorCpuMs: number };
}

/** Whether the exporter's name of a resource is that of this application's locks. */
export function isResourceOf(app: Application, resource: string | undefined): boolean {
  return resource?.includes(app.resource) === true;
}
