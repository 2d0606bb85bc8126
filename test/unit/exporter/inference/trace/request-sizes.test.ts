import { expect, it } from 'vitest';
import { CommandReader } from '../../../../../exporter/inference/trace/parser.js';

const [APP, OTHER] = ['10.0.0.1:5000', '10.0.0.2:5000'];
const line = (client: string, words: string[], atMs = 0, db = 0) =>
  `+${(1_700_000_000 + atMs / 1000).toFixed(6)} [${db} ${client}] "${words.join('" "')}"\r\n`;
const set = (client: string, kb: number, atMs = 0, db = 0) =>
  line(client, ['set', 'k', '\\x00'.repeat(kb * 1000)], atMs, db);
const times = (count: number, lineAt: (at: number) => string) =>
  Array.from({ length: count }, (_, at) => lineAt(at)).join('');
const [MULTI, EXEC] = [line(APP, ['MULTI']), line(APP, ['exec'])];

it.each([
  ['one binary value', set(APP, 10), 10],
  ['a command with many arguments', line(APP, ['mset', ...Array(20).fill('\\x00'.repeat(50_000))]), 1000],
  ['a transaction', MULTI + times(20, () => set(APP, 10)) + EXEC, 200],
  [
    'a transaction with another client after its MULTI',
    MULTI + set(OTHER, 5) + times(3, () => set(APP, 10)),
    30,
  ],
  ['a transaction across databases', MULTI + times(3, (db) => set(APP, 10, 0, db)) + EXEC, 30],
  ['two transactions', times(2, () => MULTI + times(3, () => set(APP, 10)) + EXEC), 30],
  ['commands after DISCARD', MULTI + line(APP, ['discard']) + times(3, () => set(APP, 10)), 10],
  ['commands beside an open transaction', MULTI + times(3, () => set(OTHER, 10)), 10],
  ['two scripts', times(2, () => line(APP, ['eval', '', '0']) + times(4, () => set('lua', 10))), 40],
  [
    'scripts in a transaction',
    MULTI + times(3, () => line(APP, ['eval', '', '0']) + set('lua', 10)) + EXEC,
    30,
  ],
  ['a pipeline of small commands', times(300, () => set(APP, 10)), 10],
  ['a pipeline of large commands', times(6, (at) => set(APP, 500, 40 * at)), 3000],
  ['a short pipeline of large commands', times(3, (at) => set(APP, 500, 40 * at)), 500],
  ['large commands with pauses', times(6, (at) => set(APP, 500, 1000 * at)), 500],
])('measures the largest request of %s, also if the filter skips it', (_, text, kb) => {
  const stream = Buffer.from(text);
  for (const chunkBytes of [7001, stream.length]) {
    const reader = new CommandReader({ onCommand() {}, mustContain: () => ['lock:'], isAtStart: true });
    for (let at = 0; at < stream.length; at += chunkBytes) reader.push(stream.subarray(at, at + chunkBytes));
    expect(Math.round(reader.takeLargestBytes() / 1000)).toBe(kb);
    expect(reader.takeLargestBytes()).toBe(0);
  }
});
