import { describe, expect, it } from 'vitest';
import {
  anyText,
  flagsHelp,
  orEmpty,
  readCommandLine,
  switchFlag,
  valueFlag,
} from '../../../../exporter/cli/command-line.js';
import { count, duration } from '../../../../exporter/config/values.js';

const FLAGS = {
  forMs: valueFlag('--for TIME', duration(1000, 60_000), {
    count: 'one',
    default: '30s',
    description: 'how long',
  }),
  last: valueFlag('--last N', orEmpty(count(1, 9)), { description: 'the last ones' }),
  jobs: valueFlag('--job-of-the-cluster NAME', anyText('name'), {
    count: 'many',
    description: 'only this job',
  }),
  json: switchFlag('--json', 'for programs'),
};

describe('command-line flag parsing', () => {
  it.each([
    [[], { forMs: 30_000, last: undefined, jobs: [], json: undefined }],
    [['--for', 'soon', '--for=2s', '--json'], { forMs: 2000, json: true }],
    [['--job-of-the-cluster', 'a, b', '--job-of-the-cluster=c'], { jobs: ['a', 'b', 'c'] }],
    [['--last='], { last: undefined }],
  ])('parses %j as %j', (argv, flags) => {
    expect(readCommandLine(argv, FLAGS)).toMatchObject({ flags, problems: [] });
  });

  it.each([
    [['--for', '--json'], '--for needs a value: 1s to 1m'],
    [['--json=s3cret'], '--json takes no value'],
    [['--last', '-1'], '--last must be a whole number in digits, such as 5000'],
    [['--last', 's3cret'], '--last must be a whole number in digits, such as 5000'],
    [['--jsno', 's3cret'], '--jsno is not an option (did you mean --json?)'],
    [['--json', 's3cret'], 'word 1 belongs to no option'],
  ])('reports exactly one error for %j, without echoing the value', (argv, problem) => {
    expect(readCommandLine(argv, FLAGS).problems).toEqual([problem]);
  });

  it('records in isGiven that a flag was passed even if its value is invalid, but not a flag left at its default', () => {
    expect(readCommandLine(['--last', '0'], FLAGS).isGiven).toMatchObject({ last: true, forMs: false });
  });

  it('separates the exporter’s options from the command’s own flags', () => {
    expect(readCommandLine(['--store', 'a', '--json', '--reveal-keys', 'true'], FLAGS, 'key')).toMatchObject({
      options: { store: { texts: ['a'] }, revealKeys: { texts: ['true'] } },
      typedOptions: ['--store', 'a', '--reveal-keys'],
      words: ['true'],
    });
  });

  it('treats everything after -- as positional, and allows a leading dash only in a key argument', () => {
    expect(readCommandLine(['--', '--json'], FLAGS, 'words').words).toEqual(['--json']);
    expect(readCommandLine(['-x'], FLAGS, 'key')).toMatchObject({ words: ['-x'], problems: [] });
    expect(readCommandLine(['-x'], FLAGS, 'words').problems).toEqual(['-x is not an option']);
  });

  it('lists the flags with their defaults in the help text', () => {
    expect(flagsHelp(FLAGS).split('\n')).toEqual([
      '  --for TIME          how long; 30s by default',
      '  --last N            the last ones',
      '  --job-of-the-cluster NAME',
      '                      only this job; may be repeated',
      '  --json              for programs',
    ]);
  });
});
