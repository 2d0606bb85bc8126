import { expect, it } from 'vitest';
import { Connections } from '../../../../exporter/http/connections.js';
import { createLog } from '../../../../exporter/model/log.js';
import { FakeClock } from '../../../support/clocks.js';

function make(maxConnections: number, maxFiles?: number) {
  const clock = new FakeClock();
  const lines: Record<string, unknown>[] = [];
  const log = createLog('info', (line) => lines.push(JSON.parse(line)), clock);
  const readFile = () => {
    if (maxFiles === undefined) throw new Error('no such file');
    return `Max processes             63448  63448  processes\nMax open files            ${maxFiles}  ${maxFiles}  files\n`;
  };
  return { clock, lines, connections: new Connections(maxConnections, { clock, log, readFile }) };
}

it.each([
  ['unknown', undefined, { metrics: 10_000, local: 10_000 }],
  ['ample', 1_048_576, { metrics: 10_000, local: 10_000 }],
  ['just above --max-connections', 12_000, { metrics: 1900, local: 10_000 }],
  ['far below --max-connections', 1024, { metrics: 93, local: 831 }],
])(
  'the metrics and local listeners get connection limits that fit the open-file limit, when the open-file limit is %s',
  (_, maxFiles, limits) => {
    expect(make(10_000, maxFiles).connections.limits).toEqual(limits);
  },
);

it('refused connections are logged at most once a minute, with their count and the limit to raise', async () => {
  const { clock, lines, connections } = make(10_000);
  for (let count = 0; count < 5; count += 1) connections.refused('local');
  expect(lines).toMatchObject([
    { level: 'warn', listener: 'local', limit: 10_000, refused: 1, raise: '--max-connections' },
  ]);
  await clock.advance(60_000);
  connections.refused('local');
  expect(lines[1]).toMatchObject({ refused: 5 });
  const short = make(10_000, 1024);
  short.connections.refused('local');
  expect(short.lines).toMatchObject([
    { limit: 831, maxFiles: 1024, raise: expect.stringContaining('LimitNOFILE') },
  ]);
});
