import { expect, it } from 'vitest';
import { ChunkQueue } from '../../../../../exporter/inference/trace/chunk-queue.js';

it('the MONITOR chunk queue delivers a backlog completely and in order, and yields to the event loop in between', async () => {
  const text = Array.from({ length: 5000 }, (_, n) => `line ${n} of the stream\n`).join('');
  const [time, pieces]: [{ ms: number }, string[]] = [{ ms: 0 }, []];
  const queue = new ChunkQueue({ monoMs: () => time.ms }, (piece) => {
    time.ms += 4;
    pieces.push(piece.toString());
  });
  queue.push(Buffer.from(text.slice(0, 70_000)));
  queue.push(Buffer.from(text.slice(70_000)));
  expect(pieces).toHaveLength(3);
  expect(queue.backlog).toEqual({ lagMs: 12, bytes: text.length - pieces.join('').length });
  await queue.whenEmpty();
  expect(pieces.join('')).toBe(text);
  expect(queue.backlog).toEqual({ lagMs: 0, bytes: 0 });
});

it('the MONITOR chunk queue delivers nothing after its backlog is dropped, because the next chunk may begin mid-line', async () => {
  const pieces: Buffer[] = [];
  const queue = new ChunkQueue({ monoMs: () => 10 * pieces.length }, (piece) => pieces.push(piece));
  queue.push(Buffer.from('line\n'.repeat(5000)));
  const empty = queue.whenEmpty();
  queue.drop();
  queue.push(Buffer.from('ne\n'));
  await empty;
  expect(pieces).toHaveLength(1);
});
