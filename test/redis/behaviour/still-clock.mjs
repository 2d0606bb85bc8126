// Loaded with `node --import` before the program. Time stands at STILL_CLOCK_MS until a line on standard input moves
// it on by that many milliseconds. Timers fire in order on the way, and a line on standard error confirms the move.
import { createInterface } from 'node:readline';
import { setImmediate as settle } from 'node:timers/promises';

const startMs = Number(process.env.STILL_CLOCK_MS);
const real = { setTimeout, clearTimeout };
const timers = new Set();
let elapsedMs = 0;

Date.now = () => startMs + elapsedMs;
performance.now = () => elapsedMs;
globalThis.setTimeout = (callback, delayMs, ...args) => {
  if (!(delayMs > 0)) return real.setTimeout(callback, 0, ...args);
  const timer = { dueMs: elapsedMs + delayMs, fire: () => callback(...args) };
  timer.ref = timer.unref = () => timer;
  timers.add(timer);
  return timer;
};
globalThis.clearTimeout = (timer) => timers.delete(timer) || real.clearTimeout(timer);

async function advance(ms) {
  const untilMs = elapsedMs + ms;
  for (;;) {
    const [next] = [...timers].sort((one, other) => one.dueMs - other.dueMs);
    if (next === undefined || next.dueMs > untilMs) break;
    timers.delete(next);
    elapsedMs = next.dueMs;
    next.fire();
    await settle();
  }
  elapsedMs = untilMs;
  process.stderr.write(`clock at ${Date.now()}\n`);
}

createInterface({ input: process.stdin }).on('line', (line) => void advance(Number(line)));
process.stdin.unref();
