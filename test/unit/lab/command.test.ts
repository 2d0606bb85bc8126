import { afterEach, expect, it, vi } from 'vitest';
import { loadScenarios } from '../../../lab/command/catalogue.js';
import { main } from '../../../lab/command/main.js';
import { Progress } from '../../../lab/command/progress.js';

const names = (await loadScenarios()).map(({ name }) => name);
const refuseInstall = (needs: ReadonlySet<string>) => Promise.reject([...needs]);
afterEach(() => vi.restoreAllMocks());

it('lab --list prints every scenario with a unique name, and installs nothing', async () => {
  const log = vi.spyOn(console, 'log').mockReturnValue();
  expect(await main(['--list', '--json'], refuseInstall)).toBe(0);
  expect(JSON.parse(log.mock.calls[0]?.[0])).toEqual(
    [...new Set(names)].map((name) => ({ name, title: expect.any(String) })),
  );
});

it('the lab command installs only what the chosen scenarios need', async () => {
  await expect(main(['two-masters', 'clock-jump'], refuseInstall)).rejects.toEqual(['compiler']);
});

it.each([
  ['two-mastres', 'Did you mean two-masters?'],
  ['--jobs 0', '--jobs needs a whole number'],
  ['--jsn', '--jsn'],
  ['--write-docs two-masters', 'leave out the names'],
])('the lab command rejects the arguments "%s" with a hint', async (line, message) => {
  const error = vi.spyOn(console, 'error').mockReturnValue();
  expect(await main(line.split(' '), refuseInstall)).toBe(2);
  expect(error).toHaveBeenCalledWith(expect.stringContaining(message));
});

it.each([
  [false, '[1/2] long-name FAILED in 3 s\n'],
  [true, '\r\x1b[Krunning: long\r\x1b[K[1/2] long-name FAILED in 3 s\n'],
])(
  'the lab command draws a progress line, cut to the width, only on a terminal (isTTY: %s)',
  (isTTY, expected) => {
    const written: string[] = [];
    const progress = new Progress({ isTTY, columns: 14, write: (text) => written.push(text) }, 2);
    progress.started('long-name');
    progress.finished({ name: 'long-name', passed: false, seconds: 3 });
    expect(written.join('')).toBe(expected);
  },
);
