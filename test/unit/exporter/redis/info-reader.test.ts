import { expect, it } from 'vitest';
import type { BatchCommand } from '../../../../exporter/redis/connection.js';
import { InfoReader, LatestInfos } from '../../../../exporter/redis/info-reader.js';
import { FakeClock } from '../../../support/clocks.js';

const sectionOf = (name: unknown = 'default', run = 'a') =>
  name === 'default' ? `# Server\r\nrun_id:${run}\r\n` : '# Commandstats\r\ncmdstat_set:calls=3\r\n';
const joining = (run: string) => (names: unknown[]) => names.map((name) => sectionOf(name, run)).join('');

function bench() {
  const [clock, latest] = [new FakeClock(), new LatestInfos()];
  const sent: string[] = [];
  const connect = (answer: (sections: unknown[]) => string | Error = joining('a'), address = 'one') => {
    const state = { answer, connections: 1 };
    const batch = async (commands: readonly BatchCommand[]) => {
      sent.push(...commands.map((words) => words.join(' ')));
      return commands.map(([, ...sections]) => state.answer(sections));
    };
    const reader = new InfoReader({ batch, connections: () => state.connections }, clock, {
      latest,
      address,
    });
    return Object.assign(state, { read: (maxAgeMs?: number) => reader.read(maxAgeMs) });
  };
  /** Returns the number of commands that these connections send for one reading each. */
  const readAll = async (...all: ReturnType<typeof connect>[]) => {
    await clock.advance(1000);
    sent.length = 0;
    await Promise.all(all.map((one) => one.read(150)));
    return sent.length;
  };
  return { sent, connect, readAll };
}

it('connections to one server share one INFO command, once each has read INFO itself since it connected', async () => {
  const { connect, readAll, sent } = bench();
  const [first, second] = [connect(), connect()];
  expect([await readAll(first, second), await readAll(first, second)]).toEqual([2, 1]);
  await first.read();
  expect(sent).toHaveLength(2);
  second.connections += 1;
  expect(await readAll(first, second)).toBe(2);
});

it('INFO results are not shared between two servers behind one address, or two addresses with one run id', async () => {
  const { connect, readAll } = bench();
  const all = [connect(), connect(joining('b')), connect(joining('a'), 'other')];
  expect([await readAll(...all), await readAll(...all)]).toEqual([3, 3]);
});

it('one connection’s failed INFO does not fail the reading of another connection', async () => {
  const { connect, readAll } = bench();
  const [broken, sound] = [connect(), connect()];
  await readAll(broken, sound);
  broken.answer = () => new Error('Connection is closed.');
  const readings = await Promise.all([broken.read(150), sound.read(150)]);
  expect(readings.map(({ info }) => info?.runId)).toEqual([undefined, 'a']);
});

it.each([
  ['refuses', (names: unknown[]) => (names.length > 1 ? new Error('ERR syntax error') : sectionOf(names[0]))],
  ['ignores', (names: unknown[]) => sectionOf(names[0])],
])(
  'INFO sections are requested one at a time when the server %s a second section argument',
  async (_, answer) => {
    const { connect, sent } = bench();
    const server = connect(answer);
    await server.read();
    const { info } = await server.read();
    expect([info?.runId, info?.calls('set')]).toEqual(['a', 3]);
    expect(sent.slice(1)).toEqual(['INFO', 'INFO commandstats', 'INFO', 'INFO commandstats']);
  },
);

it('INFO is not retried section by section after a NOPERM error', async () => {
  const { connect, readAll } = bench();
  expect(
    await readAll(connect(() => new Error("NOPERM this user has no permissions to run the 'info' command"))),
  ).toBe(1);
});
