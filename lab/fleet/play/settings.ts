import type { Variant } from '../day.js';

/** The argument of the process that plays. All paths are absolute. */
export interface Settings {
  readonly variant: Variant;
  /** The built checkout whose exporter, rules and routes are used. */
  readonly checkout: string;
  readonly buildDir: string;
  readonly dayDir: string;
}

/** The exporter's program, relative to a checkout. */
export const EXPORTER_PATH = 'dist/exporter/cli/bin.js';
