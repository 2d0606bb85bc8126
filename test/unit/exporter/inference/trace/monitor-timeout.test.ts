import { expect, it } from 'vitest';
import { Seams } from '../../../../../exporter/inference/trace/monitor-timeout.js';

const line = (command: string) => `+1798223133.000042 [0 10.0.0.1:5000] "${command}"\r`;
const info = (count: number) => ['$60\r', '# Stats\r', `total_commands_processed:${count}\r`, '\r'];

function read(lines: readonly string[]) {
  const causes: string[] = [];
  const seams = new Seams({ logsIn: true, setsName: true, skipsReply: false }, (_, cause) =>
    causes.push(cause),
  );
  return { passed: lines.filter((one) => !seams.take(one)), causes };
}

/** Two steps, with five commands of our own between their counts. */
const steps = (countAfterSeam: number, atSeam: string[] = []) => [
  ...[...info(1), line('a'), ':0\r', ...info(10), line('info'), '+RESET\r', '+OK\r', '+OK\r', '+OK\r'],
  ...[...atSeam, ...info(countAfterSeam), line('b')],
];

it('when MONITOR is renewed with RESET and misses no command, traced commands are passed on and the renewal’s replies are dropped', () => {
  expect(read(steps(15))).toEqual({ passed: [line('a'), line('b')], causes: [] });
});

it('the MONITOR lease filter reports a gap and stops if another client’s command ran during a renewal', () => {
  for (const atSeam of [[], [line('other')]])
    expect(read(steps(16, atSeam))).toEqual({ passed: [line('a')], causes: ['gap'] });
});

it('the MONITOR lease filter stops at an error reply', () => {
  expect(read([line('a'), '-UNBLOCKED\r', line('b')])).toEqual({ passed: [line('a')], causes: ['error'] });
});

it('the MONITOR lease filter does not mistake a traced value for an INFO or error reply', () => {
  const value = line('total_commands_processed:1\\r\\n-ERR');
  expect(read([...info(1), value, line('b')])).toEqual({ passed: [value, line('b')], causes: [] });
});
