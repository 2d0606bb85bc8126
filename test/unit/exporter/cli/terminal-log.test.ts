import { expect, it } from 'vitest';
import { createTerminalLog } from '../../../../exporter/cli/terminal-log.js';
import { loadConfig } from '../../../../exporter/config/load.js';
import { MESSAGES } from '../../../../exporter/model/log.js';
import { FakeClock } from '../../../support/clocks.js';

const EXPIRED = 'expired: a lock ended without a release';
const OVERRUN = 'overrun: a lock expired while its holder was alive';
const LOST = 'lost: a lease was over or gone while the work went on';
const ORDER = { id: 'a1', resource: 'order' };

function terminal(...flags: string[]) {
  const reading = loadConfig({ argv: ['127.0.0.1:6379', ...flags], env: {}, readFile: () => '' });
  if (!reading.ok) throw new Error(reading.problems.join());
  const lines: string[] = [];
  const clock = new FakeClock();
  const log = createTerminalLog(reading.config, { clock, writeOut: (text) => void lines.push(text.trim()) });
  return { log, clock, lines, warnings: reading.warnings };
}

it('the terminal log announces a discovered resource only once for each store', () => {
  const { log, lines } = terminal();
  const found = { store: 'default', resource: 'order', library: 'redisson', kind: 'mutex' };
  log.info(MESSAGES.found, { ...found, page: false });
  log.info(MESSAGES.wouldPage, { ...found, condition: 'when its process uses a lock again' });
  log.info(MESSAGES.found, { ...found, page: true });
  log.info(MESSAGES.found, { ...found, store: 'db2' });
  expect(lines).toEqual(['Found order (Redisson).', 'Found order (Redisson) in the store db2.']);
});

it('the terminal log prints a single line for a lock that is reported as expired, then overrun, then lost', async () => {
  const { log, clock, lines } = terminal();
  log.info(EXPIRED, ORDER);
  await clock.advance(12_000);
  log.warn(OVERRUN, ORDER);
  expect(lines).toEqual(['00:00:12 UTC order: lost: a lock expired while its holder was alive. /finding/a1']);
  log.info(LOST, ORDER);
  await clock.advance(60_000);
  log.info('stopped');
  expect(lines).toHaveLength(1);
});

it('the terminal log prints an expiry whose holder does not return, and a second line if a loss is proven later', async () => {
  const { log, clock, lines } = terminal();
  log.info(`${EXPIRED}, probably`, { ...ORDER, certain: false });
  log.info(EXPIRED, ORDER);
  await clock.advance(30_000);
  log.info(LOST, ORDER);
  expect(lines).toEqual([
    `00:00:00 UTC order: ${EXPIRED}. /finding/a1`,
    `00:00:30 UTC order: ${LOST}. /finding/a1`,
  ]);
});

it('the terminal log prints its pending expiries when the exporter stops', () => {
  const { log, lines } = terminal();
  log.info(EXPIRED, ORDER);
  log.info(EXPIRED, { ...ORDER, id: 'b2' });
  log.info('stopped');
  expect(lines).toHaveLength(2);
});

it('for a sidecar on a unix socket, the terminal log prints each finding with its details and a command instead of a link', () => {
  const { log, lines, warnings } = terminal('--sample-mode', 'held');
  log.info(MESSAGES.listening, { local: 'unix:/run/a b.sock', metrics: 'http://0.0.0.0:9722' });
  log.info(LOST, { ...ORDER, lock: 'f0', holderInstance: 'shop-a' });
  log.warn('overlap: another was granted the lock', { ...ORDER, otherFence: 7 });
  const command = "Run: redis-lock-exporter findings a1 --exporter 'unix:/run/a b.sock'";
  expect(warnings).toEqual([]);
  expect(lines[0]).not.toMatch(/Open|--discover|--watch-connections/);
  expect(lines.slice(1)).toEqual([
    `00:00:00 UTC order: ${LOST} (lock: f0, holderInstance: shop-a). ${command}`,
    `00:00:00 UTC order: overlap: another was granted the lock (otherFence: 7). ${command}`,
  ]);
});

it('an explicit --discover with --sample-mode held causes a warning', () => {
  expect(terminal('--sample-mode', 'held', '--discover').warnings).toHaveLength(1);
});
