import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { ClientCommand, Command } from '../../../../../exporter/inference/trace/events.js';
import {
  CommandReader,
  escaped,
  MAX_ARGUMENT,
  MAX_INNER_LINES,
  MAX_LINE,
} from '../../../../../exporter/inference/trace/parser.js';
import { loadSamplingScripts } from '../../../../../lua/exporter/sampling-scripts.js';
import { TEXTS } from '../../../../../lua/texts.js';
import { QUERY_SHAS, STEP_SHAS } from '../../../../compatibility/script-shas.js';

const AT_US = 1_798_223_133_000_042;
const CLIENT = '10.0.0.1:5000';

function line(client: string, ...words: string[]): string {
  return `1798223133.000042 [0 ${client}] ${words.map((word) => `"${escaped(word)}"`).join(' ')}\n`;
}

function read(text: string, { sizes = [text.length], mustContain = [] as string[] } = {}) {
  const units: ClientCommand[] = [];
  const reader = new CommandReader({ onCommand: (unit) => units.push(unit), mustContain: () => mustContain });
  const bytes = Buffer.from(text, 'latin1');
  for (let at = 0, turn = 0; at < bytes.length; turn += 1) {
    const size = sizes[turn % sizes.length] as number;
    reader.push(bytes.subarray(at, at + size));
    at += size;
  }
  // A script is held back until the line after it.
  reader.push(Buffer.from('\nOK\n'));
  return { units, ...reader.counts };
}

/** Each unit as its name, and the names of its inner commands. */
const outline = (text: string) =>
  read(text).units.map((unit) => [unit, ...unit.inner].map(({ name }) => name).join(' '));

const PING = line(CLIENT, 'PING');
const EVAL = line(CLIENT, 'EVAL', 'script', '1', 'lock:a');
const FCALL = line(CLIENT, 'FCALL', 'name', '1', 'lock:a');
const SET = line('lua', 'set', 'lock:a', 'token');
const DEL = line('lua', 'del', 'lock:a');

const anyText = fc.oneof(
  fc.uint8Array().map((bytes) => Buffer.from(bytes).toString('latin1')),
  fc.string({ unit: fc.constantFrom(...'\\"x0 ]\r\n') }),
);
const anyArgs = fc.array(anyText, { maxLength: 4 });
const anyCommand = fc.record({ name: fc.constantFrom('set', 'del'), args: anyArgs });
const anyUnit = fc
  .tuple(
    fc.constantFrom(CLIENT, '[::1]:5000', 'unix:/run/my redis.sock'),
    fc.oneof(
      anyCommand.map((command) => ({ ...command, inner: [] as Command[] })),
      fc.record({ name: fc.constantFrom('evalsha', 'fcall_ro'), args: anyArgs, inner: fc.array(anyCommand) }),
    ),
  )
  .map(([client, rest]): ClientCommand => ({ ...rest, client, atUs: AT_US, db: 0 }));
const anySizes = fc.array(fc.integer({ min: 1, max: 200 }), { minLength: 1 });

function print({ client, name, args, inner }: ClientCommand): string {
  return (
    line(client, name.toUpperCase(), ...args) +
    inner.map((one) => line('lua', one.name, ...one.args)).join('')
  );
}

it('the MONITOR parser recovers every command, for any chunk sizes and line endings', async () => {
  const forms = fc.constantFrom('$1\n', '$1\r\n', '+$1\r\n');
  await fc.assert(
    fc.property(fc.array(anyUnit), anySizes, forms, (units, sizes, form) => {
      const text = `OK\n${units.map(print).join('')}`.replace(/(.*)\n/g, form);
      expect(read(text, { sizes })).toMatchObject({ units, unreadable: 0 });
    }),
  );
});

it('the MONITOR parser gives the same result for a corrupt stream, whatever the chunk sizes', async () => {
  const piece = fc.oneof(
    anyUnit.map(print),
    anyText,
    fc.tuple(anyUnit, fc.nat(80)).map(([unit, at]) => print(unit).slice(0, at)),
  );
  await fc.assert(
    fc.property(fc.array(piece), anySizes, (pieces, sizes) => {
      expect(read(pieces.join(''), { sizes })).toEqual(read(pieces.join('')));
    }),
  );
});

it('the MONITOR parser never filters out a command or script that has the filter text in any argument', async () => {
  await fc.assert(
    fc.property(anyUnit, fc.nat(), (unit, pick) => {
      const words = [unit, ...unit.inner].flatMap(({ args }) => args);
      fc.pre(words.length > 0);
      const mustContain = ['absent', words[pick % words.length] as string];
      expect(read(print(unit), { mustContain }).units).toEqual([unit]);
    }),
  );
});

it('the MONITOR parser skips commands that do not match the filter, and still counts their lines', () => {
  expect(read(PING + EVAL + SET, { mustContain: ['job:'] })).toEqual({ units: [], lines: 3, unreadable: 0 });
});

it('the MONITOR parser applies a filter that changes mid-stream', () => {
  const names: string[] = [];
  let parts = ['job:'];
  const reader = new CommandReader({ onCommand: ({ name }) => names.push(name), mustContain: () => parts });
  reader.push(Buffer.from(line(CLIENT, 'SET', 'a.b:1', 'token')));
  parts = ['job:', 'a.b:'];
  reader.push(Buffer.from(line(CLIENT, 'GET', 'axb:1') + line(CLIENT, 'DEL', 'a.b:1')));
  expect(names).toEqual(['del']);
});

it('the MONITOR parser keeps MULTI, EXEC and FLUSHALL although they name no lock key', () => {
  const lines = ['PING', 'multi', 'EXEC', 'FLUSHALL'].map((name) => `1798223133.000042 [0 a:1] "${name}"\n`);
  const { units } = read(lines.join(''), { mustContain: ['job:'] });
  expect(units.map(({ name }) => name)).toEqual(['multi', 'exec', 'flushall']);
});

it.each([
  [
    'the call is printed first',
    [EVAL, SET, FCALL, DEL, EVAL, PING],
    ['eval set', 'fcall del', 'eval', 'ping'],
  ],
  [
    'the call is printed last',
    [PING, SET, EVAL, DEL, FCALL, EVAL],
    ['ping', 'eval set', 'fcall del', 'eval'],
  ],
  [
    'the call is printed last from the start of the stream',
    ['OK\n', SET, EVAL, DEL, FCALL],
    ['eval set', 'fcall del'],
  ],
  ['FCALL is hidden', [EVAL, SET, PING, DEL, EVAL, SET], ['eval set', 'ping', 'fcall del', 'eval set']],
  ['the stream begins inside a script', [DEL, EVAL, SET, PING], ['eval set', 'ping']],
  ['lines end with spaces', [EVAL, SET].map((line) => line.replace('\n', ' \r\n')), ['eval set']],
  ['a line of a script is broken', [EVAL, `${SET.slice(0, -3)}\n`, PING], ['ping']],
])('the MONITOR parser groups a script’s commands with its call when %s', (_, lines, expected) => {
  expect(outline(lines.join(''))).toEqual(expected);
});

it('the MONITOR parser counts malformed lines as unreadable, and ignores empty lines', () => {
  expect(read(`OK\n\nError: closed\n${PING}${PING.slice(0, 9)}`)).toMatchObject({ lines: 3, unreadable: 2 });
});

it('the MONITOR parser does not report progress beyond a script that it is still buffering', () => {
  const reader = new CommandReader({ onCommand: () => {} });
  reader.push(Buffer.from(EVAL + SET.replace('042', '050')));
  expect([reader.deliveredUntilUs, reader.lastUs]).toEqual([AT_US, AT_US + 8]);
});

it.each([1000, Number.POSITIVE_INFINITY])(
  'the MONITOR parser truncates a long value and keeps the later arguments and commands (chunk size limit: %d)',
  (size) => {
    const text = line(CLIENT, 'SET', 'lock:a', `a${'\xff'.repeat(MAX_ARGUMENT)}`, 'NX') + PING;
    const { units } = read(text, { sizes: [size] });
    expect(units.map(({ args }) => args)).toEqual([
      ['lock:a', `a${'\xff'.repeat(MAX_ARGUMENT / 4)}`, 'NX'],
      [],
    ]);
  },
);

it('the MONITOR parser limits the size of a line with many arguments, a line of garbage and a long script', () => {
  const many = `${line(CLIENT, 'DEL').trim()}${' "1234567"'.repeat(MAX_LINE / 5)}\n`;
  const script = EVAL + DEL.repeat(MAX_INNER_LINES + 1);
  const { units, unreadable } = read(`${many}${'x'.repeat(2 * MAX_LINE)}\n${script}`);
  expect(units[0]?.args.length).toBeLessThan(MAX_LINE / 9);
  expect([units.length, units[1]?.inner.length, unreadable]).toEqual([2, MAX_INNER_LINES, 2]);
});

/** The calls of the sampling scripts as a server prints them that does not know them yet: by name, then by text. */
async function ownCalls(): Promise<string[]> {
  const lines: string[] = [];
  const callBuffer = (...words: unknown[]) => {
    lines.push(line(CLIENT, ...words.map((word) => Buffer.from(String(word)).toString('latin1'))));
    return Promise.reject(new Error('NOSCRIPT'));
  };
  const { step, query } = loadSamplingScripts();
  const limits = { without: [], maxValueBytes: 100 };
  await Promise.allSettled([
    query({ callBuffer }, { ...limits, keys: [Buffer.from('lock:a')] }),
    step({ callBuffer }, { ...limits, cursor: '0', pattern: '*', count: 10, names: [] }),
  ]);
  return lines;
}

const OWN_CALLS = await ownCalls();
const [OWN = ''] = OWN_CALLS;
const PTTL = line('lua', 'PTTL', 'lock:a');
const READS = line('lua', 'TIME') + PTTL + line('lua', 'GETRANGE', 'lock:a', '0', '100');
const CALLS_COME_FIRST = EVAL + SET + PING;

it('the MONITOR parser drops the exporter’s own sampling scripts and nothing else, even on a shared connection', async () => {
  const own = fc.constantFrom(...OWN_CALLS.flatMap((call) => [call, call + READS]));
  await fc.assert(
    fc.property(fc.array(fc.oneof(anyUnit, own)), anySizes, (pieces, sizes) => {
      const text = pieces.map((one) => (typeof one === 'string' ? one : print(one))).join('');
      const units = pieces.filter((one) => typeof one !== 'string');
      expect(read(`OK\n${text}`, { sizes })).toEqual({
        units,
        lines: text.split('\n').length - 1,
        unreadable: 0,
      });
    }),
  );
});

it.each([...STEP_SHAS, ...QUERY_SHAS])(
  'the MONITOR parser drops the sampling script %s of a released exporter version',
  (sha) => {
    expect(outline(line(CLIENT, 'EVALSHA', sha, '0') + READS)).toEqual([]);
  },
);

it('the MONITOR parser recognises every command that the exporter’s sampling scripts use', () => {
  const source = TEXTS['exporter/readings'] + TEXTS['exporter/step'] + TEXTS['exporter/query'];
  const options = ['USAGE', 'SAMPLES', 'WITHSCORES', 'MATCH', 'COUNT', 'FIELDS'];
  const names = source.match(/(?<=')[A-Z]+(?=')/g)?.filter((word) => !options.includes(word));
  expect(names?.filter((name) => outline(OWN + line('lua', name)).length > 0)).toEqual([]);
});

it.each([
  ['the same reads in its script', [CALLS_COME_FIRST, OWN, READS, EVAL, PTTL], 'eval pttl'],
  ['the same read outside a script', [CALLS_COME_FIRST, OWN, READS, line(CLIENT, 'PTTL', 'lock:a')], 'pttl'],
  ['a hidden FCALL', [CALLS_COME_FIRST, OWN, READS, SET, PTTL], 'fcall set pttl'],
  ['a hidden FCALL, before the order is known', [OWN, READS, SET, PTTL], 'fcall set pttl'],
  ['a script whose call comes last', [PING, SET, EVAL, READS, OWN, PTTL, DEL, EVAL], 'eval pttl del'],
  ['a value that quotes the call', [CALLS_COME_FIRST, OWN, line(CLIENT, 'SET', 'a', OWN + PTTL)], 'set'],
  [
    'the release command',
    [OWN, line(CLIENT, 'EVAL', TEXTS['exporter/free'], '1', 'lock:a'), PTTL, DEL],
    'eval pttl del',
  ],
])(
  'the MONITOR parser keeps another client’s commands that follow a sampling script: %s',
  (_, lines, expected) => {
    expect(outline(lines.join('')).at(-1)).toBe(expected);
  },
);

it('the MONITOR parser skips a sampling script’s lines without parsing them, but advances its progress time', () => {
  const reader = new CommandReader({ onCommand: () => {} });
  const broken = `${PTTL.slice(0, -3).replace('042', '050')}\n`;
  reader.push(Buffer.from(CALLS_COME_FIRST + OWN + broken.repeat(MAX_INNER_LINES + 1)));
  expect(reader.deliveredUntilUs).toBe(AT_US + 8);
  reader.push(Buffer.from(PING));
  expect(reader.counts).toEqual({ lines: MAX_INNER_LINES + 6, unreadable: 0 });
});
