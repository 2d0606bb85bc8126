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
  ['empty', '', /has no settings/],
  ['only comments', '---\r\n# Settings\r\n', /has no settings/],
  ['cut in a value', upTo('- ord'), /half written/],
  ['cut after the name of a section', upTo('resources:\n'), /half written/],
  ['without its last line end', SETTINGS.trimEnd(), /^ok$/],
  ['without its last section and a comment', upTo('order:*'), /^ok$/],
  ['an empty map', '{}', /^ok$/],
])('a reload of a file that is %s', async (_, text, result) => {
  expect(await bench().reload(text)).toMatch(result);
});

it('a file that was empty at the start may stay so, until it has had settings', async () => {
  const { reload } = bench('');
  expect([await reload('# none\n'), await reload(SETTINGS), await reload(''), await reload('')]).toEqual([
    ...['ok', 'ok'],
    ...Array(2).fill(expect.stringContaining('has no settings')),
  ]);
});

it('many signals are one reload, of the file as its writer leaves it', async () => {
  const { clock, file, readings, reloads } = bench();
  for (let signals = 0; signals < 50; signals += 1) void reloads.ask();
  for (const end of ['[redisson]\n', 'keys\n', 'mutex }\n']) {
    file.text = upTo(end);
    await clock.advance(150);
  }
  await clock.advance(5000);
  expect(readings).toMatchObject([{ ok: true, config: { settings: { policies: { size: 1 } } } }]);
});
