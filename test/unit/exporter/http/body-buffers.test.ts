import { expect, it } from 'vitest';
import { BodyBuffers } from '../../../../exporter/http/body.js';

const MAX_BYTES = 1_000_000;

it('a large request body’s buffer is reused after it is returned, and never handed out twice at once', () => {
  const buffers = new BodyBuffers(MAX_BYTES);
  const [first, second] = [buffers.take(500_000), buffers.take(undefined)];
  expect([first.length, second.length]).toEqual([MAX_BYTES, MAX_BYTES]);
  // As truth values: a matcher compares the contents as well, byte by byte.
  expect(second === first).toBe(false);
  buffers.giveBack(first);
  expect(buffers.take(70_000) === first).toBe(true);
  expect(buffers.take(70_000) === first).toBe(false);
});

it('a small request body gets a buffer of its own size, which is not pooled', () => {
  const buffers = new BodyBuffers(MAX_BYTES);
  const small = buffers.take(10);
  expect(small).toHaveLength(10);
  buffers.giveBack(small);
  expect(buffers.take(undefined)).toHaveLength(MAX_BYTES);
});

it('the request body pool keeps only 4 buffers after a burst of 64', () => {
  const buffers = new BodyBuffers(MAX_BYTES);
  const burst = Array.from({ length: 64 }, () => buffers.take(undefined));
  for (const buffer of burst) buffers.giveBack(buffer);
  const next = burst.map(() => buffers.take(undefined));
  expect(next.filter((buffer) => burst.includes(buffer))).toHaveLength(4);
});
