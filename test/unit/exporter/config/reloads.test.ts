import { expect, it } from 'vitest';
import { type ConfigReading, loadConfig } from '../../../../exporter/config/load.js';
import { Reloads } from '../../../../exporter/config/reloads.js';
import { FakeClock } from '../../../support/clocks.js';

const SETTINGS =
  '# Settings\nlocks-of: [redisson]\nkey-pattern:\n  - order:* # 3 keys\nresources:\n  order: { kind: mutex }\n';

function bench(text = SETTINGS) {
  const [clock, file, readings] = [new FakeClock(), { text }, [] as ConfigReading[]];
  const sources = { clock, argv: ['--config', 'locks.yml'], env: {}, readFile: () => file.text };
  const reloads = new Reloads(sources, loadConfig, async (reading) => void readings.push(reading));
  const reload = async (next: string) => {
    file.text = next;
    void reloads.ask();
    await clock.advance(1000);
    const last = readings.at(-1);
    return last?.ok ? 'ok' : last?.problems.join();
  };
  return { clock, file, readings, reloads, reload };
}

const upTo = (end: string) => SETTINGS.slice(0, SETTINGS.indexOf(end) + end.length);

it.each([
  ['rejects an empty file', '', /has no settings/],
  ['rejects a file with only comments', '---\r\n# Settings\r\n', /has no settings/],
  ['rejects a file that is truncated inside a value', upTo('- ord'), /half written/],
  ['rejects a file that is truncated after a section name', upTo('resources:\n'), /half written/],
  ['accepts a file without its final newline', SETTINGS.trimEnd(), /^ok$/],
  ['accepts a file whose last section and a comment were removed', upTo('order:*'), /^ok$/],
  ['accepts a file that is an empty map', '{}', /^ok$/],
])('a settings reload %s', async (_, text, result) => {
  expect(await bench().reload(text)).toMatch(result);
});

it('a settings reload accepts an empty file only if the file has had no settings since startup', async () => {
  const { reload } = bench('');
  expect([await reload('# none\n'), await reload(SETTINGS), await reload(''), await reload('')]).toEqual([
    ...['ok', 'ok'],
    ...Array(2).fill(expect.stringContaining('has no settings')),
  ]);
});

it('a burst of reload signals causes one reload, after the settings file has stopped changing', async () => {
  const { clock, file, readings, reloads } = bench();
  for (let signals = 0; signals < 50; signals += 1) void reloads.ask();
  for (const end of ['[redisson]\n', 'keys\n', 'mutex }\n']) {
    file.text = upTo(end);
    await clock.advance(150);
  }
  await clock.advance(5000);
  expect(readings).toMatchObject([{ ok: true, config: { settings: { policies: { size: 1 } } } }]);
});
