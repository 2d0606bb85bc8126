import { connect } from 'node:net';
import type { RedisServer } from '../support/redis-server.js';

/** Sends the same bytes to each server this many times a second. Returns the function that ends it. */
export function repeatRequest(servers: readonly RedisServer[], request: Buffer, perS: number): () => void {
  const sockets = servers.map(({ port, host }) => connect(port, host).setNoDelay().resume());
  const startMs = performance.now();
  let sent = 0;
  const timer = setInterval(() => {
    const due = Math.floor(((performance.now() - startMs) * perS) / 1000) - sent;
    sent += due;
    for (const socket of due > 0 ? sockets : []) socket.write(Buffer.alloc(due * request.length, request));
  }, 1);
  return () => {
    clearInterval(timer);
    for (const socket of sockets) socket.destroy();
  };
}
