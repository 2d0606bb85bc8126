import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ConnectionWatch } from '../../../../exporter/inference/connections/connection-watch.js';
import type { ConnectionEvidence } from '../../../../exporter/model/events.js';
import type { SampledNode } from '../../../../exporter/redis/deployment.js';
import { InfoReader } from '../../../../exporter/redis/info-reader.js';
import type { TimingNeed } from '../../../../exporter/store/watch/late-holders.js';
import { FakeClock } from '../../../support/clocks.js';
import { runs } from '../../../support/properties.js';

interface Client {
  host: string;
  openedMs: number;
  activeMs: number;
  name?: string;
  flags?: string;
  cmd?: string;
}

/** A watch of a server whose connections the test opens and closes. */
async function bench() {
  const clock = new FakeClock();
  const clients = new Map<number, Client>();
  const server = {
    received: 0,
    connects: 1,
    others: 0,
    lists: 0,
    refusal: undefined as Error | undefined,
    role: 'master',
    timeout: '0' as string | Error,
    dropped: 0,
    commands: 0,
    need: 'decisive' as TimingNeed,
  };
  const seconds = (sinceMs: number) => Math.floor(clock.monoMs() / 1000) - Math.floor(sinceMs / 1000);
  const line = ([id, { host, openedMs, activeMs, name = '', flags = 'N', cmd = 'set' }]: [number, Client]) =>
    `id=${id} addr=${host}:${id} laddr=10.0.0.9:6379 name=${name} age=${seconds(openedMs)} idle=${seconds(activeMs)} flags=${flags} cmd=${cmd}\n`;
  const answer = (what: unknown) => {
    const connected = [...clients.values()].filter(({ flags }) => flags !== 'S').length + server.others;
    if (what === 'clients') return `connected_clients:${connected}\r\n`;
    if (what === 'stats') return `total_connections_received:${server.received}\r\n`;
    if (what === 'replication') return `role:${server.role}\r\n`;
    if (what === 'GET') return server.timeout instanceof Error ? server.timeout : ['timeout', server.timeout];
    server.lists += 1;
    return server.refusal ?? Buffer.from([...clients].map(line).join(''));
  };
  const section = (name: unknown): string =>
    name === 'default'
      ? ['clients', 'stats'].map(section).join('')
      : `# ${name}\r\n${name === 'commandstats' ? '' : answer(name)}`;
  const redis = {
    connections: () => server.connects,
    batch: async (commands: readonly (readonly unknown[])[]) => {
      server.commands += commands.length;
      return commands.map(([name, ...words]) =>
        name === 'INFO' ? Buffer.from(words.map(section).join('')) : answer(words[0]),
      );
    },
  };
  const node = {
    redis,
    info: new InfoReader(redis, clock),
    ask: async (commands: unknown[][]) => ({ replies: commands.map(([, what]) => answer(what)), costUs: 0 }),
  } as unknown as SampledNode;
  const warnings: unknown[] = [];
  const watch = new ConnectionWatch({
    pages: true,
    clock,
    deployment: {
      knownNodes: async () => ({
        sweep: [node],
        masters: [node],
        masterOf: () => node,
        missing: async () => undefined,
      }),
    },
    log: { info: () => {}, warn: (_: string, fields: unknown) => warnings.push(fields) } as never,
    timingNeed: () => server.need,
    onTooMany: () => void server.dropped++,
    onInternalError: (error) => expect.unreachable(String(error)),
  });
  const connect = (host: string, more: Partial<Client> = {}) => {
    const id = ++server.received;
    const client = { host, openedMs: clock.monoMs(), activeMs: clock.monoMs(), ...more };
    clients.set(id, client);
    return {
      send: () => void Object.assign(client, { activeMs: clock.monoMs() }),
      close: () => void clients.delete(id),
    };
  };
  const lastWrite = () => ({ fromMs: clock.monoMs() - 1, untilMs: clock.monoMs() + 1 });
  const ask = (about: ReturnType<typeof lastWrite>) => {
    const answers: ConnectionEvidence[] = [];
    watch.ask(about, (evidence) => answers.push(evidence));
    return answers;
  };
  const holder = connect('10.0.0.1');
  watch.start();
  await clock.advance(3000);
  /** The holder takes a lock of 5 s, and releases it 3 s late. Returns the answers. */
  const overrun = async (meanwhile = () => {}, isAlive = true) => {
    holder.send();
    const granted = lastWrite();
    await clock.advance(2000);
    meanwhile();
    await clock.advance(3000);
    const answers = ask(granted);
    await clock.advance(3000);
    if (isAlive) holder.send();
    await clock.advance(3000);
    return answers;
  };
  return { clock, server, watch, warnings, holder, connect, lastWrite, ask, overrun };
}

it('the connection watch judges a holder alive once its host sends a command after the expiry', async () => {
  const { overrun, connect } = await bench();
  expect(await overrun()).toEqual(['silent', 'open']);
  expect(await overrun(() => connect('10.0.0.2').close())).toEqual(['silent', 'open']);
});

it('the connection watch judges a holder alive without waiting for a host that was already idle during the hold', async () => {
  const { overrun, connect, clock } = await bench();
  connect('10.0.0.2');
  await clock.advance(5000);
  expect((await overrun()).at(-1)).toBe('open');
});

it('the connection watch judges a holder alive without waiting for a host that only subscribes to a channel', async () => {
  const { overrun, connect, clock } = await bench();
  const subscriber = connect('10.0.0.2', { flags: 'P', cmd: 'subscribe' });
  await clock.advance(5000);
  expect((await overrun(subscriber.send)).at(-1)).toBe('open');
});

it.each([
  ['an exporter', { name: 'redis-lock-exporter-trace' }, 'open'],
  ['a replica', { flags: 'S' }, 'open'],
  ['any other process', {}, 'closed'],
])(
  'the connection watch suspects that a holder died only if an application’s connection closes (here, %s disconnects)',
  async (_, more, evidence) => {
    const { overrun, connect, clock } = await bench();
    const other = connect('10.0.0.2', more);
    await clock.advance(2000);
    expect((await overrun(other.close)).at(-1)).toBe(evidence);
  },
);

it.each([
  ['a subscriber', { flags: 'P' }],
  ['a call of BLPOP that has timed out', { cmd: 'blpop' }],
  ['the exporter', { name: 'redis-lock-exporter' }],
])(
  'the connection watch does not take activity of %s as proof that the holder’s host is alive',
  async (_, more) => {
    const { overrun, connect, clock } = await bench();
    const other = connect('10.0.0.1', more);
    await clock.advance(2000);
    const answers = await overrun(undefined, false);
    other.send();
    await clock.advance(3000);
    expect(answers).toEqual(['silent']);
  },
);

it('the connection watch ignores a new connection from the holder’s address, and stops waiting after three minutes', async () => {
  const { overrun, connect, clock, holder, server } = await bench();
  const answers = await overrun(undefined, false);
  connect('10.0.0.1');
  await clock.advance(180_000);
  const { lists } = server;
  holder.send();
  await clock.advance(5000);
  expect([answers, server.lists]).toEqual([['silent'], lists]);
});

it.each([
  ['a reconnect', 'connects', 2, 'ok'],
  ['a reset of the statistics', 'received', 0, 'ok'],
  ['too many clients', 'others', 2000, 'too_many_clients'],
] as const)(
  'the connection watch cannot tell whether a holder stayed connected, and reports "unseen", after %s',
  async (_, field, value, state) => {
    const { overrun, server, watch } = await bench();
    expect(await overrun(() => void Object.assign(server, { [field]: value }))).toEqual(['unseen']);
    expect(watch.state).toBe(state);
  },
);

it('the connection watch warns once that CLIENT LIST is denied, and does not retry it', async () => {
  const { overrun, server, warnings } = await bench();
  Object.assign(server, { refusal: new Error('NOPERM no permissions to run the command'), lists: 0 });
  expect([await overrun(), await overrun()]).toEqual([['unseen'], ['unseen']]);
  expect(server.lists).toBe(1);
  expect(warnings).toEqual([{ reason: 'refused', hint: expect.stringContaining('+client|list') }]);
});

it('the connection watch measures the share of time without connection churn', async () => {
  const { connect, clock, watch } = await bench();
  const other = connect('10.0.0.2');
  await clock.advance(60_000);
  expect(watch.stableShare(9000, 60_000)).toBe(1);
  other.close();
  await clock.advance(5000);
  // The list before the close was a minute old, and the counts since then show when it happened.
  expect(watch.stableShare(9000, 50_000)).toBeCloseTo(0.8, 1);
  for (let checks = 0; checks < 120; checks += 1) {
    connect('10.0.0.3').close();
    await clock.advance(1003);
  }
  expect(watch.stableShare(9000, 60_000)).toBeGreaterThan(0.9);
});

const between = (min: number, max: number) => fc.integer({ min, max });
const VISIT = fc.record({ atMs: between(0, 6000), forMs: fc.oneof(between(0, 300), between(0, 9000)) });

it('the connection watch never judges a holder alive that has exited, or whose host has died', async () => {
  const story = fc.record({
    visits: fc.array(VISIT, { maxLength: 8 }),
    connectMs: between(0, 2000),
    grantAfterMs: fc.oneof(between(0, 20), between(0, 2000)),
    dieAfterMs: fc.oneof(between(0, 20), between(0, 2999)),
    hostDies: fc.boolean(),
  });
  await fc.assert(
    fc.property(story, async ({ visits, connectMs, grantAfterMs, dieAfterMs, hostDies }) => {
      const { clock, connect, holder: neighbour, lastWrite, ask, watch } = await bench();
      const after = (ms: number, act: () => void) => clock.setTimer(act, ms);
      let answers: ConnectionEvidence[] = [];
      for (let atMs = 0; atMs < 12_000; atMs += 500) after(atMs, neighbour.send);
      for (const { atMs, forMs } of visits) after(atMs, () => after(forMs, connect('10.0.0.1').close));
      after(connectMs, () => {
        const victim = connect(hostDies ? '10.0.0.2' : '10.0.0.1');
        after(grantAfterMs, () => {
          const granted = lastWrite();
          victim.send();
          after(dieAfterMs, hostDies ? victim.send : victim.close);
          after(3000, () => {
            answers = ask(granted);
          });
        });
      });
      await clock.advance(12_000);
      watch.stop();
      expect(answers).toEqual([expect.stringMatching(/closed|silent/)]);
    }),
    { numRuns: runs(60) },
  );
});

it('the connection watch reports "closed" for a holder that disconnects just after the expiry, although its host is active', async () => {
  const { clock, holder, connect, lastWrite, ask } = await bench();
  const neighbour = connect('10.0.0.1');
  await clock.advance(3000);
  holder.send();
  const granted = lastWrite();
  await clock.advance(5000);
  const answers = ask(granted);
  for (let atMs = 0; atMs < 5000; atMs += 100) {
    if (atMs === 900) holder.close();
    neighbour.send();
    await clock.advance(100);
  }
  expect(answers).toEqual(['closed']);
});

it.each([
  ['replica', { role: 'slave' }],
  ['incomplete_list', { others: 1 }],
])(
  'the connection watch warns and cannot judge a holder while CLIENT LIST is unusable (reason: %s), and recovers afterwards',
  async (state, change) => {
    const { overrun, server, watch, warnings, clock } = await bench();
    Object.assign(server, change);
    expect(await overrun()).toEqual(['unseen']);
    expect([watch.state, warnings]).toEqual([state, [expect.objectContaining({ reason: state })]]);
    Object.assign(server, { role: 'master', others: 0 });
    await clock.advance(65_000);
    expect((await overrun()).at(-1)).toBe('open');
  },
);

it('the connection watch backs off from CLIENT LIST when the list is incomplete', async () => {
  const { server, clock } = await bench();
  Object.assign(server, { others: 1, lists: 0 });
  await clock.advance(50_000);
  expect(server.lists).toBe(2);
});

it('the connection watch warns once if all clients share one address, and keeps working', async () => {
  const { overrun, connect, watch, warnings, clock } = await bench();
  connect('10.0.0.1');
  await clock.advance(3000);
  expect([(await overrun()).at(-1), watch.hasOneAddress, warnings.length]).toEqual(['open', true, 1]);
  connect('10.0.0.2');
  await clock.advance(3000);
  expect(watch.hasOneAddress).toBe(false);
});

it.each([
  ['300', 300_000],
  ['0', undefined],
  [new Error('NOPERM no'), undefined],
])(
  'the connection watch takes Redis’s idle timeout from CONFIG GET, and assumes none for 0 or an error (reply: %s)',
  async (timeout, idleTimeoutMs) => {
    const { server, watch, clock } = await bench();
    server.timeout = timeout;
    await clock.advance(65_000);
    expect([watch.state, watch.idleTimeoutMs]).toEqual(['ok', idleTimeoutMs]);
  },
);

it.each([
  ['only tracks keys', [{ flags: 't' }], true],
  ['subscribes and commands on one connection', [{ flags: 'P', cmd: 'get' }], true],
  ['only listens', [{ flags: 'P', cmd: 'subscribe' }], false],
  ['has a plain connection too', [{ flags: 't' }, {}], false],
])(
  'the connection watch decides whether a host that %s can ever show that it is alive',
  async (_, connections, isSilent) => {
    const { connect, watch, clock } = await bench();
    for (const more of connections) connect('10.0.0.2', more);
    await clock.advance(3000);
    expect(watch.hasSilentHost(60_000)).toBe(isSilent);
  },
);

it('with 1,000 expiries already pending, the connection watch does not judge the holders of further ones, and counts them as dropped', async () => {
  const { ask, lastWrite, server } = await bench();
  const answers = Array.from({ length: 1002 }, () => ask(lastWrite()));
  expect([answers.flat(), server.dropped]).toEqual([['unseen', 'unseen'], 2]);
});

it('the connection watch polls less often while MONITOR runs, and still judges a holder if MONITOR stops during its hold', async () => {
  const { server, clock, overrun, holder } = await bench();
  Object.assign(server, { need: 'fallback', commands: 0 });
  await clock.advance(10_000);
  expect(server.commands).toBeLessThanOrEqual(21);
  const stopTrace = () => void Object.assign(server, { need: 'decisive' });
  expect(await overrun(stopTrace)).toEqual(['silent', 'open']);
  server.need = 'fallback';
  expect(await overrun(() => stopTrace() ?? holder.close(), false)).toEqual(['closed']);
});

it('the connection watch notices a connection that opens and closes between two infrequent polls', async () => {
  const { server, clock, connect, lastWrite, ask, holder } = await bench();
  server.need = 'fallback';
  await clock.advance(1100);
  const brief = connect('10.0.0.1');
  const granted = lastWrite();
  brief.close();
  await clock.advance(5000);
  const answers = ask(granted);
  holder.send();
  await clock.advance(5000);
  expect(answers).toEqual(['closed']);
});

it('while MONITOR runs, the connection watch polls often under moderate connection churn, but not under constant churn', async () => {
  const { server, clock, connect, watch } = await bench();
  server.need = 'fallback';
  const churn = async (everyMs: number, forMs: number) => {
    for (let ms = 0; ms < forMs; ms += everyMs) {
      connect('10.0.0.2').close();
      await clock.advance(everyMs);
    }
    return watch.countsClosely;
  };
  expect([await churn(300, 20_000), await churn(20, 20_000), await churn(300, 60_000)]).toEqual([
    true,
    false,
    true,
  ]);
});
