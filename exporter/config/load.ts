import { readSettingsFile } from './file.js';
import { readArguments } from './flags.js';
import type { Given } from './given.js';
import { type ConfigReading, type ConfigSources, resolveConfig } from './resolve.js';
import { readWebConfig } from './web.js';

export type { ConfigReading, ConfigSources };

/**
 * Reads all settings. Precedence: flag, environment, file, default. Validates each setting and their combination, and
 * checks that named files are readable. Never throws for bad input.
 */
export function loadConfig(sources: ConfigSources): ConfigReading {
  const problems: string[] = [];
  return loadWithFlags(readArguments(sources.argv, problems).options, problems, sources);
}

/**
 * Like {@link loadConfig}, for a command line that is already parsed.
 * @param earlier problems found in the command line, which are listed first
 */
export function loadWithFlags(
  flags: Given,
  earlier: readonly string[],
  sources: Omit<ConfigSources, 'argv'>,
): ConfigReading {
  return resolveConfig(flags, earlier, sources, { readSettingsFile, readWebConfig });
}
