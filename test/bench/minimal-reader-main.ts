// A process that reads MONITOR of the local Redis on the port in REDIS_PORT, and prints the port of its metrics.
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { HoldCounter } from './hold-counter.js';

/** Pause after a short read, so that a quiet stream does not wake the process for each line. */
const PAUSE_MS = 125;
const SHORT_READ_BYTES = 32_768;
const LATE_HOLDER_WAIT_MS = 150_000;

const counter = new HoldCounter();
const buffer = Buffer.allocUnsafe(2 ** 18);
let partialLine = '';

/** Returns false to pause the socket. */
function onRead(bytes: number): boolean {
  const lines = (partialLine + buffer.toString('latin1', 0, bytes)).split('\n');
  partialLine = lines.pop() ?? '';
  for (const line of lines) counter.read(line);
  if (bytes > SHORT_READ_BYTES) return true;
  setTimeout(() => socket.resume(), PAUSE_MS);
  return false;
}

const port = Number(process.env.REDIS_PORT);
const socket = connect({ host: '127.0.0.1', port, onread: { buffer, callback: onRead } });
socket.on('close', () => process.exit(1)).write('MONITOR\r\n');
setInterval(() => counter.evict(Date.now() - LATE_HOLDER_WAIT_MS), 10_000);

const server = createServer((_, response) => response.end(counter.page()));
server.listen(0, '127.0.0.1', () => process.stdout.write(`${(server.address() as AddressInfo).port}\n`));
