import { expect, onTestFinished, test } from 'vitest';
import { MAX_NOTES, NOTE_FIELD, NOTES_KEY } from '../../../../contract/loss-notes.js';
import type { Deployment } from '../../../../exporter/redis/deployment.js';
import { NoteStream } from '../../../../exporter/sources/notes/note-stream.js';
import { FakeClock } from '../../../support/clocks.js';
import { startRedis } from '../../../support/redis-server.js';

/** A full stream of numbers. All but its latest 300 entries are an hour old. */
async function fullStream() {
  const server = await startRedis();
  onTestFinished(() => server.stop());
  const admin = server.client();
  const numbers = Array.from({ length: MAX_NOTES }, (_, at) => at);
  const oldMs = Date.now() - 3_600_000;
  const idOf = (at: number) => (at < MAX_NOTES - 300 ? `${oldMs}-${at}` : '*');
  await Promise.all(numbers.map((at) => admin.xadd(NOTES_KEY, idOf(at), NOTE_FIELD, at)));
  const batch = (commands: [string, ...string[]][]) =>
    Promise.all(commands.map(([name, ...words]) => admin.callBuffer(name, ...words)));
  const node = { redis: { batch, errorReason() {}, connections: () => 1 } };
  const nodes = async () => ({ masterOf: () => node });
  const stream = new NoteStream({ nodes, knownNodes: nodes } as unknown as Deployment, new FakeClock());
  const read = async (maxAgeMs?: number) => (await stream.read(maxAgeMs)).map(({ json }) => Number(json));
  return { admin, numbers, read };
}

test('a full stream of loss notes is read in pages, each entry once and in order', async () => {
  const { admin, numbers, read } = await fullStream();
  expect(await read()).toEqual(numbers);
  expect(await read()).toEqual([]);
  await Promise.all(numbers.slice(0, 500).map((at) => admin.xadd(NOTES_KEY, '*', NOTE_FIELD, at)));
  expect(await read()).toEqual(numbers.slice(0, 500));
});

test('a reader of recent loss notes stops at the first page that reaches older ones', async () => {
  const { numbers, read } = await fullStream();
  const recent = await read(1_800_000);
  expect(recent.slice(-300)).toEqual(numbers.slice(-300));
  expect(recent.length).toBeLessThanOrEqual(500);
});
