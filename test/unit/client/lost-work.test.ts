import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { LeaseLostError } from '../../../client/index.js';
import { makeBench } from './lock-bench.js';

const PAYMENT = { number: 'payment-77' };

async function loseDuringWork({ client, clock }: ReturnType<typeof makeBench>): Promise<LeaseLostError> {
  const error = await client
    .withLock('lock:order:1', { leaseMs: 1000 }, async () => {
      await clock.advance(1500);
      return PAYMENT;
    })
    .catch((reason: unknown) => reason);
  if (error instanceof LeaseLostError) return error;
  throw new Error(`not lost but ${inspect(error)}`);
}

test('the LeaseLostError of withLock carries the work’s result and the outcome of the release', async () => {
  const error = await loseDuringWork(makeBench());
  expect(error.result).toBe(PAYMENT);
  expect(await error.release).toEqual({ outcome: 'expired', latestFence: 41 });
});

test('LeaseLostError.release reports a release that failed after the loss', async () => {
  const bench = makeBench();
  bench.server.fates.push({ kind: 'answer' }, { kind: 'fail', error: new Error('Connection is closed.') });
  const error = await loseDuringWork(bench);
  expect(await error.release).toMatchObject({ outcome: 'unknown', reason: 'connection' });
});

test('the LeaseLostError of withLock carries the work’s result also when the release detects the loss', async () => {
  const { client, server } = makeBench();
  const work = client.withLock('lock:a', { leaseMs: 1000 }, () => {
    server.steal('lock:a');
    return 'done';
  });
  await expect(work).rejects.toMatchObject({ by: 'release', result: 'done' });
});

test('a logged LeaseLostError does not show the work’s result', async () => {
  const error = await loseDuringWork(makeBench());
  const shown = inspect(error, { showHidden: true, depth: 10 }) + JSON.stringify(error);
  expect(shown).not.toContain(PAYMENT.number);
});

test('the LeaseLostError of a lease from acquire() has no result and no release', async () => {
  const { grant, clock } = makeBench();
  const lease = await grant();
  await clock.advance(1000);
  expect(lease.loss).toBeInstanceOf(LeaseLostError);
  expect([lease.loss?.result, lease.loss?.release]).toEqual([undefined, undefined]);
});
