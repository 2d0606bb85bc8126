import { expect, it } from 'vitest';
import { DEFAULT_FINDING_LIMITS } from '../../../../exporter/findings/list.js';
import { SavedWatch } from '../../../../exporter/store/saved-watch.js';
import { range, Story, UUID } from '../../../unit/exporter/inference/discovery/story.js';
import { readPage } from '../../../unit/exporter/metrics/page-reader.js';
import { inferenceOf, makeStore, redisson } from '../../../unit/exporter/store/make-store.js';

const DAY_MS = 86_400_000;
const queue = (at: number) => `q${String(at).replace(/\d/g, (digit) => 'ghijmnpqrs'.charAt(Number(digit)))}`;
/** The first queue stays, because its entry keeps the library selected. */
const OLDEST = queue(1);

/** A store whose discovered job queues have taken all resource names. */
async function start() {
  const world = makeStore({ argv: ['--discover', '--redis-url=redis://redis/0'], resourceCap: 0 });
  const { store, clock, watch } = world;
  const discover = async (queues: string[], afterDays = 5) => {
    await clock.advance(afterDays * DAY_MS);
    const story = new Story();
    story.use(
      queues.map((name) => `bull:${name}:1:lock`),
      () => `${UUID}:7`,
    );
    inferenceOf(store).discovery.apply(
      { databases: [[0, story.seen.families()]], gaps: [], unread: [] },
      () => true,
    );
    for (const name of queues) {
      watch(`${name}:1`, redisson(`${UUID}:7`, 30_000));
      watch(`${name}:1`);
    }
    store.tick();
  };
  const hasSeries = async (name: string) => (await readPage(world.metrics)).includes(`resource="${name}"`);
  await discover([queue(0), OLDEST]);
  await world.expire(`${OLDEST}:2`);
  await discover(range(100).slice(2).map(queue), 1);
  return { ...world, discover, hasSeries };
}

it('evicting a resource frees its name, series and records for a new resource', async () => {
  const { discover, hasSeries, store, metrics, clock } = await start();
  const queues = ['mail', 'video', 'payout'];
  for (const name of queues) await discover([name]);
  expect(queues.map(metrics.nameOf)).toEqual(queues);
  expect([await hasSeries(OLDEST), await hasSeries('__other__')]).toEqual([false, false]);
  expect(store.state.coverage.all.size).toBe(100);
  expect(new SavedWatch(store.state).save().resources).toHaveLength(100);
  expect(store.state.leaseUse.read(clock.wallMs())).toHaveLength(100);
});

it('the finding of an evicted resource stays listed, and never brings the resource back', async () => {
  const { discover, expire, answers, metrics, store } = await start();
  await discover(['mail']);
  expect(answers.findings().findings).toMatchObject([{ resource: OLDEST }]);
  for (const at of range(2 * DEFAULT_FINDING_LIMITS.expiries)) await expire(`mail:${at}`);
  store.tick();
  expect([metrics.names.distinct, store.state.coverage.all.has(OLDEST)]).toEqual([100, false]);
});

it('an evicted resource that is used again counts from zero', async () => {
  const { discover, metrics } = await start();
  await discover(['mail']);
  await discover([OLDEST]);
  expect(metrics.readTotals().get(OLDEST)).toMatchObject({ holds: 1, expired: 0 });
});

it('a resource with a recent finding keeps its series at the resource limit, so that its alert fires', async () => {
  const { discover, expire, hasSeries, clock } = await start();
  await clock.advance(5 * DAY_MS);
  await expire(`${OLDEST}:2`);
  await discover(['mail'], 0);
  expect([await hasSeries(OLDEST), await hasSeries('mail')]).toEqual([true, true]);
});

it('a resource that a lock client reports keeps its series when discovery evicts it', async () => {
  const { discover, hasSeries, store } = await start();
  store.state.coverage.of(OLDEST).hasClient = true;
  await discover(['mail']);
  expect([inferenceOf(store).discovery.policies.has(OLDEST), await hasSeries(OLDEST)]).toEqual([false, true]);
});
