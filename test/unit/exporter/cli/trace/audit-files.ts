import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createAuditor } from '../../../../../exporter/cli/trace/auditor.js';
import type { AuditReport } from '../../../../../exporter/cli/trace/report.js';
import { escaped } from '../../../../../exporter/inference/trace/parser.js';
import { createLog } from '../../../../../exporter/model/log.js';
import { FakeClock } from '../../../../support/clocks.js';
import { seededRandom } from '../../../../support/ids.js';
import { makeTempDir } from '../../../../support/temp-dir.js';
import { unitOf } from '../../inference/trace/rules/stream.js';
import { runCli } from '../run-cli.js';

/** Prints commands in the short form of {@link unitOf} as the lines of MONITOR. */
export function monitorLines(...commands: readonly string[]): string[] {
  return commands.map(unitOf).flatMap(({ atUs, client, inner, ...call }) =>
    [call, ...inner].map(({ name, args }, at) => {
      const words = [name, ...args].map((word) => `"${escaped(word)}"`).join(' ');
      return `${((atUs + at * 10) / 1e6).toFixed(6)} [0 ${at === 0 ? client : 'lua'}] ${words}`;
    }),
  );
}

/** Runs `trace` with one `--file` for each list of lines. */
export async function auditFiles(
  files: readonly (readonly string[])[],
  argv: readonly string[] = [],
  settings = '',
) {
  const folder = makeTempDir('audit');
  const flags = files.flatMap((lines, at) => {
    const path = join(folder.path, `${at},monitor.txt`);
    writeFileSync(path, lines.map((line) => `${line}\n`).join(''), 'latin1');
    return ['--file', path];
  });
  const clock = new FakeClock();
  const context = {
    clock,
    random: seededRandom,
    log: createLog('error', () => {}, clock),
    readFile: () => '',
  };
  return await runCli(['trace', ...flags, ...argv], {
    audit: (given) => createAuditor(given, context),
    readFile: () => settings,
    untilAsked: () => new Promise(() => {}),
  }).finally(folder.remove);
}

export async function auditJson(lines: readonly string[], ...argv: string[]): Promise<AuditReport> {
  const { out, error } = await auditFiles([lines], ['--json', ...argv]);
  if (out === '') throw new Error(error);
  return JSON.parse(out);
}
