import { expect, it } from 'vitest';
import type { LastSample } from '../../../../exporter/sources/sweep/sampler.js';
import { Outages } from '../../../../exporter/store/outages.js';

// One letter for each second: a good sample, a sample without one node, a failed one, a refused connection, or nothing.
it.each([
  ['g...g', undefined],
  ['gf...g..', 'for at least 3s, most recently 4s ago'],
  ['gc..f.g', 'for at least 4s, most recently 2s ago'],
  ['gc.g', '3s ago'],
  ['gn.n.g', 'for at least 3s, most recently 2s ago'],
  ['f.gf..', '2 times, for at least 3s in all, and still cannot'],
  [`gf.g${'.'.repeat(900)}`, undefined],
])('describes the outages of the last 15 minutes (case %#)', (seconds, expected) => {
  const outages = new Outages();
  let sampling: NonNullable<Parameters<Outages['tick']>[1]> = { status: 'starting', last: undefined };
  for (const [at, letter] of [...seconds].entries()) {
    const last = { failedNodes: letter === 'n' ? ['node'] : [] } as unknown as LastSample;
    if (letter === 'g' || letter === 'n') sampling = { status: 'ok', last };
    if (letter === 'f') sampling = { ...sampling, status: 'failed' };
    if (letter === 'c') outages.note(at * 1000, sampling.last);
    outages.tick(at * 1000, sampling);
  }
  const { statement } = outages.describe(seconds.length * 1000) ?? {};
  expect(statement).toBe(expected && `Redis could not be read ${expected}`);
});

// `i` is an interruption, and `s` a second in which pings get no reply. The result has a letter for each second too:
// `u` for unread, and `s` for settling.
it.each([
  ['g..g', '....'],
  ['gc..g.', '.uuuss'],
  ['gi.g', '.uus'],
  ['gss.g', '.uuus'],
  ['gfgig', '.usus'],
  ['gnng', '.uus'],
  ['fg', '..'],
  [`gcg${'.'.repeat(15)}`, `.u${'s'.repeat(15)}.`],
])('doubts Redis until a while after the next good sample: %s', (seconds, expected) => {
  const outages = new Outages();
  let sampling: NonNullable<Parameters<Outages['tick']>[1]> = { status: 'starting', last: undefined };
  const states = [...seconds].map((letter, at) => {
    const last = { failedNodes: letter === 'n' ? ['node'] : [] } as unknown as LastSample;
    if (letter === 'g' || letter === 'n') sampling = { status: 'ok', last };
    if (letter === 'f') sampling = { ...sampling, status: 'failed' };
    if (letter === 'c') outages.note(at * 1000, sampling.last);
    if (letter === 'i') outages.interrupted(sampling.last);
    outages.tick(at * 1000, sampling, letter === 's' ? at * 1000 : undefined);
    return outages.recovery?.[0] ?? '.';
  });
  expect(states.join('')).toBe(expected);
});
