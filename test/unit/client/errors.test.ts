import { expect, test } from 'vitest';
import { acquireError } from '../../../client/errors.js';
import type { AcquireFailure } from '../../../client/results.js';

const LABEL = { resource: 'stock', lock: '0123456789abcdef' };
const SUBSCRIBED = new Error(
  "ERR Can't execute 'evalsha': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context",
);

test.each<[string, AcquireFailure, string]>([
  ['a full queue', { outcome: 'contended', leftMs: 5, isQueueFull: true }, 'raise queue.maxWaiters'],
  ['a key without expiry', { outcome: 'contended', leftMs: null }, 'who set the key'],
  [
    'a wait for a key without expiry',
    { outcome: 'timeout', reason: 'wait_limit', leftMs: null },
    'who set the key',
  ],
  [
    'a subscribed connection',
    { outcome: 'error', reason: 'other', cause: SUBSCRIBED },
    'a connection of its own',
  ],
])('the error for %s has its own advice, and does not ask for waitMs', (_, failure, advice) => {
  const { message } = acquireError(LABEL, failure);
  expect(message).toContain(advice);
  expect(message).not.toMatch(/(set|raise) waitMs|normal result/i);
});
