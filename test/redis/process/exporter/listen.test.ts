import { EventEmitter, once } from 'node:events';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { Agent, type RequestListener, request } from 'node:http';
import { createServer as createNetServer, type Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../../contract/clock.js';
import { RedisLockError } from '../../../../contract/errors.js';
import type { ListenAddress } from '../../../../contract/listen-address.js';
import { type Listener, listen } from '../../../../exporter/http/listen.js';
import { closeAfterEach, closeLater, openRaw } from '../../../quick/exporter/http/http-bench.js';
import { httpGet } from '../../../support/http.js';
import { itNeeds } from '../../../support/platform.js';
import { spawnChild } from '../../../support/processes.js';
import { makeTempDir, type TempDir } from '../../../support/temp-dir.js';

closeAfterEach();

let folder: TempDir;
beforeEach(() => {
  folder = makeTempDir('listen');
});
afterEach(() => folder.remove());

const faults: unknown[] = [];
const refusals: string[] = [];
const options = {
  clock: systemClock(),
  onInternalError: (error: unknown) => faults.push(error),
  countRefusal: (reason: string) => refusals.push(reason),
};
const hello = (_: unknown, response: { end(text: string): void }) => response.end('hello');

async function open(address: ListenAddress): Promise<Listener> {
  return closeLater(await listen(hello, address, options));
}

const tcp = (host: string, port = 0): ListenAddress => ({ kind: 'tcp', host, port });
const unix = (path: string): ListenAddress => ({ kind: 'unix', path });
const portOf = (listener: Listener) => Number(new URL(`http://${listener.address}`).port);

/** Why listening failed. */
async function failure(address: ListenAddress): Promise<RedisLockError> {
  const error: unknown = await open(address).catch((reason: unknown) => reason);
  if (!(error instanceof RedisLockError)) throw new Error('it listens');
  expect(error.id).toBe('listen_failed');
  expect(error.message).not.toContain('\n');
  return error;
}

describe('listening on a TCP address', () => {
  for (const [test, host, shown, reachedBy] of [
    [it, '127.0.0.1', '127.0.0.1', '127.0.0.1'],
    [it, 'localhost', '127.0.0.1', '127.0.0.1'],
    [itNeeds('IPv6'), '::1', '[::1]', '[::1]'],
    [itNeeds('IPv6'), '::', '[::]', '127.0.0.1'],
    [it, '0.0.0.0', '0.0.0.0', '127.0.0.1'],
  ] as const) {
    test(`serves requests on ${host} at a port that the system chooses, and reports its address as ${shown}`, async () => {
      const listener = await open(tcp(host));
      const port = portOf(listener);
      expect(listener.address).toBe(`${shown}:${port}`);
      expect((await httpGet(`http://${reachedBy}:${port}/`)).body).toBe('hello');
    });
  }

  it('fails with the address and the flag to change when the port is in use', async () => {
    const taken = await open(tcp('127.0.0.1'));
    const { message } = await failure(tcp('127.0.0.1', portOf(taken)));
    expect(message).toContain(`Cannot listen on ${taken.address}: another process listens there`);
    expect(message).toContain('--local-listen');
  });

  it.each([
    ['192.0.2.1', 'this machine has no such address'],
    ['no-such-host.invalid', 'this host name is not known'],
  ])('fails for the host %s with "%s"', async (host, words) => {
    expect((await failure(tcp(host))).message).toContain(words);
  });

  it('throws its failures without also reporting them as internal errors', async () => {
    await failure(tcp('127.0.0.1', portOf(await open(tcp('127.0.0.1')))));
    expect(faults).toEqual([]);
  });
});

describe('listening on a unix socket', () => {
  it('creates the socket with mode 0660 whatever the umask, and removes it on close', async () => {
    const path = `${folder.path}/s`;
    const before = process.umask(0);
    const listener = await open(unix(path));
    expect(process.umask(before)).toBe(0);
    expect(statSync(path).mode & 0o777).toBe(0o660);
    expect(listener.address).toBe(`unix:${path}`);
    expect((await httpGet('http://x/', { unixSocket: path })).body).toBe('hello');
    await listener.close(0);
    expect(existsSync(path)).toBe(false);
  });

  it('replaces a stale socket file of a killed process', async () => {
    const path = `${folder.path}/s`;
    const script = `require('net').createServer().listen(${JSON.stringify(path)},()=>console.log('up'))`;
    const child = await spawnChild(process.execPath, { args: ['-e', script] });
    await child.stdout.next(/up/);
    await child.kill('SIGKILL');
    expect(existsSync(path)).toBe(true);
    await open(unix(path));
    expect((await httpGet('http://x/', { unixSocket: path })).body).toBe('hello');
  });

  it('fails when another listener serves the socket, and leaves that listener working', async () => {
    const path = `${folder.path}/s`;
    await open(unix(path));
    expect((await failure(unix(path))).message).toContain('another process listens there');
    expect((await httpGet('http://x/', { unixSocket: path })).body).toBe('hello');
  });

  it('fails when a server that does not speak HTTP uses the socket', async () => {
    const path = `${folder.path}/s`;
    const silent = createNetServer();
    await new Promise<void>((resolve) => silent.listen(path, resolve));
    expect((await failure(unix(path))).message).toContain('another process listens there');
    await new Promise((resolve) => silent.close(resolve));
  });

  it('fails rather than overwrite a regular file', async () => {
    const path = `${folder.path}/s`;
    writeFileSync(path, 'precious');
    expect((await failure(unix(path))).message).toContain('not a socket');
    expect(readFileSync(path, 'utf8')).toBe('precious');
  });

  it.each([
    ['too long', () => `${folder.path}/${'x'.repeat(107)}`, 'more than 107 bytes'],
    ['in a folder that is missing', () => `${folder.path}/none/s`, 'there is no folder'],
  ])('fails with a one-line explanation when the path is %s', async (_, path, words) => {
    const { message } = await failure(unix(path()));
    expect(message).toContain(`unix:${path()}`);
    expect(message).toContain(words);
  });
});

describe('a listener that receives invalid HTTP', () => {
  it.each([
    ['another protocol', 'SSH-2.0-x\r\n\r\n', 400, 'bad_request'],
    ['a broken header', 'GET / HTTP/1.1\r\nHost : x\r\n\r\n', 400, 'bad_request'],
    [
      'headers that are too large',
      `GET / HTTP/1.1\r\nHost: x\r\nX: ${'x'.repeat(20_000)}\r\n\r\n`,
      431,
      'headers_too_large',
    ],
    [
      'an unparsable URL',
      'GET http://[ HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n',
      400,
      'bad_request',
    ],
    [
      'an unknown Expect header',
      'POST / HTTP/1.1\r\nHost: x\r\nExpect: x\r\nContent-Length: 5\r\n\r\n',
      400,
      'bad_request',
    ],
    ['a CONNECT request', 'CONNECT a:1 HTTP/1.1\r\nHost: x\r\n\r\n', 405, 'method_not_allowed'],
  ])('rejects %s with a JSON error, counts it, and closes the connection', async (_, text, status, id) => {
    refusals.length = 0;
    const { socket, closed } = openRaw(portOf(await open(tcp('127.0.0.1'))));
    socket.write(text);
    const answer = await closed;
    expect(answer).toMatch(new RegExp(`^HTTP/1.1 ${status} `));
    expect(JSON.parse(answer.split('\r\n\r\n')[1] ?? '')).toHaveProperty('error.id', id);
    expect(refusals).toEqual([id]);
  });
});

it('a listener closes and counts a connection beyond its limit, and keeps serving the existing one', async () => {
  refusals.length = 0;
  const listener = closeLater(await listen(hello, tcp('127.0.0.1'), { ...options, maxConnections: 1 }));
  const first = openRaw(portOf(listener));
  await once(first.socket, 'connect');
  expect(await openRaw(portOf(listener)).closed).toBe('');
  expect(refusals).toEqual(['too_many_connections']);
  first.socket.write('GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n');
  expect(await first.closed).toContain('hello');
});

describe('closing a listener', () => {
  it('lets an in-flight request finish, refuses new connections, and then closes its keep-alive connection', async () => {
    const arrivals = new EventEmitter();
    const slow: RequestListener = (_, response) => void arrivals.emit('one', () => response.end('late'));
    const listener = closeLater(await listen(slow, tcp('127.0.0.1'), options));
    const arrived = once(arrivals, 'one');
    const agent = new Agent({ keepAlive: true });
    const text = answerOf(portOf(listener), agent);
    const [finish] = (await arrived) as [() => void];
    const closed = listener.close(60_000);
    await expect(httpGet(`http://${listener.address}/`)).rejects.toThrow('ECONNREFUSED');
    finish();
    expect(await text).toBe('late');
    await closed;
    agent.destroy();
  });

  it('aborts a request that is still running after the grace period', async () => {
    const never = closeLater(await listen(() => {}, tcp('127.0.0.1'), options));
    const { socket, closed } = openRaw(portOf(never));
    await new Promise((resolve) => socket.write('GET / HTTP/1.1\r\nHost: x\r\n\r\n', resolve));
    await never.close(20);
    expect(await closed).toBe('');
  });

  it('closes idle connections at once, and can be called twice', async () => {
    const accepted: Socket[] = [];
    const remember: RequestListener = (request, response) => {
      accepted.push(request.socket);
      response.end('hello');
    };
    const listener = closeLater(await listen(remember, tcp('127.0.0.1'), options));
    await answerOf(portOf(listener));
    expect(accepted.map((socket) => socket.destroyed)).toEqual([false]);
    const closed = listener.close(60_000);
    expect(accepted.map((socket) => socket.destroyed)).toEqual([true]);
    await Promise.all([closed, listener.close(0)]);
  });

  it('a response sent before the close advertises a keep-alive timeout of 65 s', async () => {
    const listener = await open(tcp('127.0.0.1'));
    const { socket, closed } = openRaw(portOf(listener));
    socket.write('GET / HTTP/1.1\r\nHost: x\r\n\r\n');
    await new Promise((resolve) => socket.once('data', resolve));
    await listener.close(0);
    expect(await closed).toMatch(/keep-alive: timeout=65/i);
  });
});

function answerOf(port: number, agent?: Agent): Promise<string> {
  return new Promise((resolve, reject) => {
    const sent = request(
      { port, host: '127.0.0.1', agent: agent ?? new Agent({ keepAlive: true }) },
      (response) => {
        response.on('data', (chunk: Buffer) => resolve(chunk.toString()));
      },
    );
    sent.once('error', reject);
    sent.end();
  });
}
