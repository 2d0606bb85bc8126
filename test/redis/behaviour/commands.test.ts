import { readdirSync, readFileSync } from 'node:fs';
import { it } from 'vitest';
import { recordCommands, runCommand } from './program.js';
import { Recording } from './recording.js';

const CAPTURES = new URL('../../captures/', import.meta.url);
const COMMANDS = ['locks', 'who', 'release', 'findings', 'timeline', 'hot', 'report', 'discover', 'trace'];

it.concurrent('the output of trace --file for the saved MONITOR captures matches the recording', async () => {
  const recording = new Recording('trace-file');
  // The libraries use different keys, so one stream in the order of time holds them all.
  const input = readdirSync(CAPTURES)
    .flatMap((name) => readFileSync(new URL(name, CAPTURES), 'utf8').match(/^\d.*\n/gm) ?? [])
    .sort((one, other) => Number.parseFloat(one) - Number.parseFloat(other))
    .join('');
  await recordCommands(recording, ['trace --file - --limit 100', 'trace --file - --json'], { input });
  await recordCommands(recording, ['trace --file test/captures/redisson-write.txt --key-pattern catalog:*']);
  recording.compare();
});

it.concurrent('the flags, variables and commands in each --help text match the recording', async () => {
  const recording = new Recording('help');
  for (const args of [['--help'], ...COMMANDS.map((command) => [command, '--help'])]) {
    const { code, stdout } = await runCommand(args);
    const names = new Set(stdout.match(/(?<![\w-])--[a-z][a-z\d.-]*[a-z\d]|\bREDIS_[A-Z_]+/g));
    const commands =
      args.length > 1 ? [] : COMMANDS.filter((name) => new RegExp(`^ +${name} `, 'm').test(stdout));
    recording.text(`$ ${args.join(' ')} (exit ${code})`, [...commands, ...[...names].sort()].join('\n'));
  }
  recording.compare();
});

it.concurrent('the errors for invalid command lines match the recording', async () => {
  const recording = new Recording('errors');
  await recordCommands(recording, [
    '--check-config --key-prefx a --trace sometimes --trace-window 5 --reveal-keys=maybe --store',
    'lokcs',
    'locks --jsno',
    'locks --limit many',
    'who',
    'release lock:a --yes',
    'findings',
    'timeline lock:a --last 0',
    'report --days x',
    'discover --for soon',
    'trace --file /nonexistent/monitor.txt',
  ]);
  recording.compare();
});
