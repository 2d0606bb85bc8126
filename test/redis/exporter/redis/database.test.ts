// Runs again with other versions of Redis.
import { describe, expect, it, onTestFinished } from 'vitest';
import { ownerDigest } from '../../../../contract/lock-id.js';
import { isCommand } from '../../../support/proxy-rules.js';
import { startRedis } from '../../../support/redis-server.js';
import { BUSY_AT_ONCE, duringSlowScript } from '../../../support/slow-script.js';
import { startTcpProxy } from '../../../support/tcp-proxy.js';
import { waitFor } from '../../../support/wait-for.js';
import { runCommand } from '../cli/run-command.js';
import { makeSampler } from '../sources/sweep/start-sampler.js';

const TOKEN = '3f2b8c1d9e4a47f0b6c5d8e7a1f20934';

/** A server with the lock `lock:zero` in database 0, and `lock:two` in database 2. */
async function setUp() {
  const server = await startRedis({ args: BUSY_AT_ONCE, acl: ['app on >secret ~* &* +@all -select'] });
  onTestFinished(() => server.stop());
  const [zero, two] = [server.client(), server.client({ db: 2 })];
  await zero.set('lock:zero', TOKEN, 'PX', 600_000);
  await two.set('lock:two', TOKEN, 'PX', 600_000);
  return { server, zero };
}

function sampleTwo(port: number, connection: object = {}) {
  const made = makeSampler(port, { connection: { db: 2, ...connection } });
  onTestFinished(() => made.stop());
  const until = (up: string) =>
    waitFor(() => made.sampler.tick().then(() => made.records.up === up), { what: up });
  return { until, keys: () => made.keys() };
}

describe.each([
  ['who', 'lock:zero'],
  ['release', 'lock:zero', '--owner', ownerDigest(TOKEN), '--yes'],
  ['locks'],
  ['trace'],
])('the command %s', (...argv) => {
  it.each([
    { login: 'app:secret@', db: 2, refusal: /no_permission; NOPERM.*'select'/ },
    { login: '', db: 99, refusal: /DB index is out of range/ },
  ])('fails and names the refusal if Redis refuses database $db', async ({ login, db, refusal }) => {
    const { server, zero } = await setUp();
    const { status, out, error } = await runCommand(`redis://${login}127.0.0.1:${server.port}/${db}`, argv);
    expect({ status, out, error }).toEqual({ status: 1, out: '', error: expect.stringMatching(refusal) });
    expect(await zero.exists('lock:zero')).toBe(1);
  });
});

describe('the sampler of database 2', () => {
  it('reports busy if it connects during a slow script, and then reads its own database', async () => {
    const { server } = await setUp();
    const { until, keys } = await duringSlowScript(server, async () => {
      const sampler = sampleTwo(server.port);
      await sampler.until('busy');
      return sampler;
    });
    await until('ok');
    expect(keys()).toEqual(['lock:two']);
  });

  it('does not read database 0 if its SELECT times out and is refused later', async () => {
    const { server, zero } = await setUp();
    const proxy = await startTcpProxy({ target: server });
    onTestFinished(() => proxy.stop());
    proxy.holdRequests();
    // The default user needs no AUTH, whose timeout would close the connection.
    await zero.acl('SETUSER', 'default', '-select');
    const next = proxy.request({ matches: isCommand('select', 'client'), nth: 2 });
    const { until, keys } = sampleTwo(proxy.port, { commandTimeoutMs: 500 });
    await next;
    proxy.releaseRequests();
    await until('no_permission');
    expect(keys()).toEqual([]);
    await zero.acl('SETUSER', 'default', '+select');
    await until('ok');
    expect(keys()).toEqual(['lock:two']);
  });
});
