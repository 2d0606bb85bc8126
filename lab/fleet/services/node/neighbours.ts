// The services that take no lock, as plain sockets in one process. Each of their pods has its own address.
// The argument is the master's address, and each line of input is the address of a new master.
import { randomBytes, randomInt } from 'node:crypto';
import { connect, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

type StopPod = () => void;

interface Pool {
  readonly library: string;
  readonly min: number;
  readonly max: number;
  readonly lifetimeMs: number;
}

/** Connections beyond a pool's minimum are closed after this time without use. */
const IDLE_MS = 60_000;
const RATE_LIMITER =
  "local n = redis.call('incr', KEYS[1]) if n == 1 then redis.call('expire', KEYS[1], 5) end return n";

let master = process.argv[2] ?? '';
let startedPods = 0;
createInterface(process.stdin).on('line', (line) => {
  master = line;
});

const web = deployment(8, () => startPooled({ library: 'ioredis', min: 8, max: 8, lifetimeMs: Infinity }));
const search = deployment(5, () => startPooled({ library: 'jedis', min: 10, max: 20, lifetimeMs: 600_000 }));
const api = deployment(5, () =>
  startPooled({ library: 'go-redis(,go1.26)', min: 6, max: 16, lifetimeMs: 300_000 }),
);
const shop = deployment(4, startUnpooled);
setInterval(autoscale, 45_000);
void deployInTurn();
console.log('ready');

function deployment(count: number, start: () => StopPod) {
  return { start, pods: Array.from({ length: count }, start) };
}

function autoscale(): void {
  const { pods, start } = api;
  if (pods.length < 4 || (pods.length < 8 && randomInt(2) === 0)) pods.push(start());
  else pods.pop()?.();
}

async function deployInTurn(): Promise<never> {
  for (;;) {
    for (const { pods, start } of [web, shop, search]) {
      await sleep(60_000);
      for (const stopOld of pods.splice(0)) {
        pods.push(start());
        await sleep(10_000);
        stopOld();
      }
    }
  }
}

function startPooled({ library, min, max, lifetimeMs }: Pool): StopPod {
  const host = nextHost();
  let pool: { socket: Socket; master: string; usedMs: number; untilMs: number }[] = [];
  const serveRequest = () => {
    const nowMs = performance.now();
    for (const [index, entry] of pool.entries()) {
      const isSpare = index >= min && nowMs - entry.usedMs > IDLE_MS;
      if (isSpare || nowMs > entry.untilMs || entry.master !== master) entry.socket.destroy();
    }
    pool = pool.filter(({ socket }) => !socket.destroyed);
    const isBurst = randomInt(1000) === 0;
    while (pool.length < (isBurst ? max : min)) {
      const socket = connectFrom(host);
      socket.write(encode('CLIENT', 'SETINFO', 'LIB-NAME', library));
      pool.push({ socket, master, usedMs: nowMs, untilMs: nowMs + (lifetimeMs * randomInt(30, 100)) / 100 });
    }
    // A pool prefers its first connections.
    const chosen = Math.floor(Math.random() ** 3 * min);
    for (const entry of isBurst ? pool : pool.slice(chosen, chosen + 1)) {
      entry.socket.write(randomCommand());
      entry.usedMs = nowMs;
    }
  };
  const timer = setInterval(serveRequest, randomInt(80, 120));
  return () => {
    clearInterval(timer);
    for (const { socket } of pool) socket.destroy();
  };
}

/** Starts a pod that connects for each request. */
function startUnpooled(): StopPod {
  const host = nextHost();
  const serveRequest = () => {
    const socket = connectFrom(host);
    socket.write(randomCommand());
    setTimeout(() => socket.end(randomCommand()), randomInt(20, 250));
  };
  const timer = setInterval(serveRequest, randomInt(400, 600));
  return () => clearInterval(timer);
}

function nextHost(): string {
  startedPods += 1;
  return `10.77.8.${1 + (startedPods % 250)}`;
}

function connectFrom(localAddress: string): Socket {
  const [host = '', port] = master.split(':');
  return connect({ host, port: Number(port), localAddress, noDelay: true })
    .on('error', () => {})
    .resume();
}

function randomCommand(): string {
  const percent = randomInt(100);
  const product = `product:${randomInt(500)}`;
  if (percent < 70) return encode('GET', product);
  if (percent < 80) return encode('SET', product, JSON.stringify({ name: 'x'.repeat(200) }), 'EX', '60');
  if (percent < 90) return encode('EVAL', RATE_LIMITER, '1', `rate:${randomInt(20)}`);
  const session = `session:${randomBytes(8).toString('hex')}`;
  return encode('SET', session, JSON.stringify({ user: randomInt(1000) }), 'EX', '120');
}

function encode(...words: string[]): string {
  return `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
}
