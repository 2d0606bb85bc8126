import { setImmediate as answered } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { systemClock } from '../../../../contract/clock.js';
import type { Observation } from '../../../../exporter/model/events.js';
import { createLog } from '../../../../exporter/model/log.js';
import type { BatchCommand } from '../../../../exporter/redis/connection.js';
import { CONNECTION_NAME } from '../../../../exporter/redis/connection-options.js';
import type { NodeSet } from '../../../../exporter/redis/deployment.js';
import { HolderNames } from '../../../../exporter/sources/holder-names.js';

const WORKER = '3dbe5863-2d92-4687-bcf6-8bce93ca9eba';
const JOB = { kind: 'acquire', key: 'bull:mail:7:lock', library: 'bullmq', ownerInfo: { process: WORKER } };
const LIST = 'id=5 addr=10.0.0.7:5100 name=shop-pod-1 age=9 idle=0 flags=N cmd=get\n';

/** A server with these replies, by the name of the command. */
function makeNames(replies: Record<string, string | Error | null>) {
  const lines: string[] = [];
  const sent: string[] = [];
  const clock = { nowMs: 0, monoMs: () => clock.nowMs };
  const ask = async (commands: readonly BatchCommand[]) => {
    sent.push(...commands.map((command) => command.join(' ')));
    const all = commands.map(([name]) => replies[String(name)]);
    return { replies: all.map((reply) => (typeof reply === 'string' ? Buffer.from(reply) : reply)) };
  };
  const names = new HolderNames({
    clock,
    log: createLog('warn', (line) => lines.push(line), systemClock()),
    isTraced: true,
    onInternalError: (error) => expect.unreachable(String(error)),
    deployment: { knownNodes: async () => ({ masterOf: () => ({ ask }) }) as unknown as NodeSet },
  });
  const see = async (event: Partial<Observation> & { kind: string; key: string }) => {
    const { ownerInfo } = names.named(event);
    await answered();
    clock.nowMs += 2000;
    return ownerInfo?.name;
  };
  return { see, sent, names, clock, lines };
}

describe('the name of a BullMQ worker', () => {
  it('is read from its first job, and cached for its later jobs', async () => {
    const { see, sent } = makeNames({ HGET: 'mailer-1', GETRANGE: WORKER });
    await see(JOB);
    expect(await see({ ...JOB, key: 'bull:mail:8:lock' })).toBe('mailer-1');
    expect(sent).toEqual(['HGET bull:mail:7 pb', 'GETRANGE bull:mail:7:lock 0 35']);
  });

  it('is not taken from a job that another worker has locked in the meantime', async () => {
    const { see } = makeNames({ HGET: 'mailer-2', GETRANGE: WORKER.replace('3', '4') });
    await see(JOB);
    expect(await see(JOB)).toBeUndefined();
  });

  it.each([null, new Error('NOPERM no permissions')])(
    'is requested only once if the reply is %s',
    async (reply) => {
      const { see, sent } = makeNames({ HGET: reply, GETRANGE: WORKER });
      for (let round = 0; round < 3; round += 1) expect(await see(JOB)).toBeUndefined();
      expect(sent).toHaveLength(2);
    },
  );
});

describe('the client name of a connection seen in MONITOR', () => {
  const [expiry, late] = [
    { kind: 'expired', key: 'report:1' },
    { kind: 'lost', key: 'report:1', address: '10.0.0.7:5100' },
  ];

  it('is added to the loss when the holder sends a command after its lock has expired', async () => {
    const { see, names } = makeNames({ INFO: 'connected_clients:3\r\n', CLIENT: LIST });
    await see(expiry);
    const named = { ownerInfo: { name: 'shop-pod-1' } };
    expect(names.named({ ...late, end: late, next: late })).toMatchObject({
      ...named,
      end: named,
      next: named,
    });
    expect(await see({ ...late, address: '10.0.0.8:5100' })).toBeUndefined();
  });

  it('is kept for the hold of a killed process, and not given to a new connection with the same address', async () => {
    const replies = { INFO: 'connected_clients:3\r\n', CLIENT: LIST };
    const { see, names } = makeNames(replies);
    await see(expiry);
    replies.CLIENT = LIST.replace('5100', '5200');
    for (let round = 0; round < 3; round += 1) await see(expiry);
    expect(names.named({ ...late, end: late })).toMatchObject({ end: { ownerInfo: { name: 'shop-pod-1' } } });
    expect(await see({ ...late, kind: 'acquire' })).toBeUndefined();
  });

  it('costs at most one CLIENT LIST in five seconds, and none on a server with many clients', async () => {
    for (const [clients, lists] of [
      [3, 2],
      [5000, 0],
    ]) {
      const { see, sent } = makeNames({ INFO: `connected_clients:${clients}\r\n`, CLIENT: LIST });
      for (let round = 0; round < 5; round += 1) await see(expiry);
      expect(sent.filter((command) => command === 'CLIENT LIST')).toHaveLength(lists ?? -1);
    }
  });
});

it('logs once that sidecars cannot be seen if Redis denies CLIENT LIST', async () => {
  const { names, clock, lines } = makeNames({
    INFO: 'connected_clients:3\r\n',
    CLIENT: new Error('NOPERM no permissions'),
  });
  for (let hour = 0; hour < 3; hour += 1) {
    names.searchExporters('lock:stock:1');
    await answered();
    clock.nowMs += 3_600_000;
  }
  expect(lines).toEqual([expect.stringContaining('+client|list')]);
});

it('does not take a sidecar for gone while it may still reconnect after a restart of Redis', async () => {
  const replies = {
    INFO: 'connected_clients:3\r\n',
    CLIENT: LIST.replace('shop-pod-1', `${CONNECTION_NAME}:a1`),
  };
  const { names, clock } = makeNames(replies);
  const search = async () => {
    names.searchExporters('lock:stock:1');
    await answered();
    clock.nowMs += 60_000;
    return names.otherExporters;
  };
  expect(await search()).toBe('some');
  replies.CLIENT = LIST;
  names.connected();
  expect([await search(), await search()]).toEqual(['some', 'none']);
});
