import type { Words } from './protocol.js';

/** What Redis sends without being asked. */
export interface Pushes {
  /** `null` after a flush. */
  invalidate?(names: readonly string[] | null): void;
  message?(channel: string, text: string, pattern?: string): void;
  monitor?(line: string): void;
  /** The server has closed the connection. */
  closed?(): void;
}

/** The state of one connection in the server. Times are monotonic. */
export class Client {
  readonly id: number;
  readonly address: string;
  readonly sinceMs: number;
  readonly pushes: Pushes;
  name = '';
  activeMs: number;
  command = 'NULL';
  isBlocked = false;
  readonly channels = new Set<string>();
  readonly patterns = new Map<string, RegExp>();
  /** CLIENT TRACKING with BCAST. */
  tracking: { readonly redirect: number; readonly prefixes: readonly string[] } | undefined;
  readonly watched = new Set<string>();
  hasWatchedChanged = false;
  /** The commands since MULTI. */
  queued: Words[] | undefined;

  constructor(id: number, host: string, nowMs: number, pushes: Pushes) {
    this.id = id;
    this.address = `${host}:${32_768 + (id % 28_000)}`;
    this.sinceMs = nowMs;
    this.activeMs = nowMs;
    this.pushes = pushes;
  }

  get subscriptions(): number {
    return this.channels.size + this.patterns.size;
  }
}
