import { systemClock } from '../../../../contract/clock.js';
import type { CommandClients } from '../../../../exporter/cli/command.js';
import { openInspection } from '../../../../exporter/cli/locks/inspector.js';
import type { CliTools } from '../../../../exporter/cli/run.js';
import { createAuditor } from '../../../../exporter/cli/trace/auditor.js';
import { createLog } from '../../../../exporter/model/log.js';
import { seededRandom } from '../../../support/ids.js';
import { runCli } from '../../../unit/exporter/cli/run-cli.js';

/** Runs a command of the exporter on a real Redis. */
export function runCommand(
  url: string,
  argv: readonly string[],
  tools: Partial<CliTools & CommandClients> = {},
) {
  const clock = systemClock();
  const around = {
    clock,
    random: seededRandom,
    log: createLog('error', () => {}, clock),
    readFile: () => '',
  };
  return runCli([...argv, '--redis-url', url], {
    clock,
    inspect: (settings) => openInspection(settings, around),
    audit: (settings) => createAuditor(settings, around),
    ...tools,
  });
}
