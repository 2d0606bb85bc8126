import type { Application } from './apps/application.js';
import type { Hold } from './apps/truth.js';
import { MINUTE } from './clock.js';
import type { World } from './scenario.js';
import type { Scrapes } from './scrapes.js';

/** A loss must page within this time after its work has ended. A new counter shows 0 for the first minute. */
export const PAGE_DUE_MS = 2 * MINUTE;

/** What the exporter's API said about one lost lock. */
export interface Account {
  /** Its findings when the page was due. Undefined if the world ended before. */
  findings?: readonly { readonly kind: string; readonly pages: boolean; readonly why: string }[];
  /** The first time at which the verdict was "Safe" for a period with this loss. */
  calledSafeMs?: number;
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
