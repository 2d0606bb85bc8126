import type { Clock, Random } from '../../contract/clock.js';
import { createLog } from '../model/log.js';
import type { ReadFile } from '../model/read-file.js';
import { askExporter, fetchAnswer } from './ask.js';
import type { CommandClients } from './command.js';
import { discoverSettings } from './discover.js';
import { openInspection } from './locks/inspector.js';
import { createAuditor } from './trace/auditor.js';

/** Creates the clients that use the real network. They log nothing, because a command reports errors at its end. */
export function createClients(clock: Clock, random: Random, readFile: ReadFile): CommandClients {
  const context = { clock, random, log: createLog('error', () => {}, clock), readFile };
  return {
    ask: askExporter,
    fetchAnswer,
    discover: (settings, search) => discoverSettings(settings, { ...search, ...context }),
    inspect: (settings, found) => openInspection(settings, context, found),
    audit: (settings) => createAuditor(settings, context),
  };
}
