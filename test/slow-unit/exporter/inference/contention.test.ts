import { expect, it } from 'vitest';
import { overviewPage } from '../../../../exporter/web/overview.js';
import { RELEASE, RENEW } from '../../../simulation/apps/string-recipes.js';
import { MINUTE } from '../../../simulation/clock.js';
import { busyShop } from '../../../unit/exporter/inference/busy-shop.js';

/** Four workers that ask for one key twice a second, each always with its own name. No trace can tell their calls apart. */
async function workers(work: (send: (...words: string[]) => unknown, name: string, later: Later) => void) {
  const world = await busyShop('--trace', 'auto');
  const { server, clock, every, pass } = world;
  for (const at of [1, 2, 3, 4]) {
    const connection = server.connect(`10.3.0.${at}`);
    const send = (...words: string[]) => server.execute(connection, words);
    let isWorking = false;
    const later: Later = (ms, step) =>
      void clock.setTimer(() => {
        isWorking = step();
      }, ms);
    every(500 + at, () => {
      if (isWorking || send('SET', 'lock:page:1', `worker-${at}`, 'NX', 'PX', '15000') === null) return;
      isWorking = true;
      work(send, `worker-${at}`, later);
    });
  }
  await pass(10 * MINUTE);
  return { ...world, answers: world.exporter.answers() };
}

/** Runs a step later. It returns whether the worker still works. */
type Later = (ms: number, step: () => boolean) => void;

it('reports a contended lock as saturated even if retries cannot be grouped into calls, and shows no failure rate', async () => {
  const { answers, total, clock } = await workers((send, name, later) =>
    later(2900, () => send('EVAL', RELEASE.source, '1', 'lock:page:1', name) === null),
  );
  expect(await total('acquire_total')).toBeUndefined();
  expect(await total('hot_contended_ratio')).toBeCloseTo(0.94, 1);
  expect(await total('hot_attempts')).toBeUndefined();
  expect(answers.verdict()).toMatchObject({
    answer: 'trouble',
    troubles: [{ kind: 'saturated', critical: false, hot: { key: 'lock:page:1', locks: 1 } }],
  });
  const page = overviewPage(answers, {}, clock.wallMs());
  expect(page).not.toContain('Failure rate');
  expect(page).toContain('Contended attempts');
  expect(page).toMatch(/9\d% of its attempts found it held/);
  // Only a call can be refused, and these callers retry.
  expect(page).not.toMatch(/attempts (were )?refused|refused attempts/i);
});

it('does not report a leader lock as saturated when standbys keep polling it', async () => {
  const { answers } = await workers((send, name, later) => {
    const renew = () => {
      send('EVAL', RENEW.source, '1', 'lock:page:1', name, '15000');
      later(5000, renew);
      return true;
    };
    later(5000, renew);
  });
  expect(answers.hot(10).locks).toMatchObject([{ isHeldByDesign: true, isSaturated: false }]);
  expect(answers.verdict().troubles).toEqual([]);
});
