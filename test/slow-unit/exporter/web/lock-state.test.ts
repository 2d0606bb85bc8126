import { describe, expect, it } from 'vitest';
import { lockId } from '../../../../contract/lock-id.js';
import { createMatcher } from '../../../../exporter/store/queries/search.js';
import { lockPage } from '../../../../exporter/web/lock-page.js';
import { overviewPage } from '../../../../exporter/web/overview.js';
import { searchPage } from '../../../../exporter/web/search.js';
import { MINUTE, SECOND } from '../../../simulation/clock.js';
import type { SimulatedExporter } from '../../../simulation/exporter.js';
import { sumOf } from '../../../support/exporter-process.js';
import { busyShop } from '../../../unit/exporter/inference/busy-shop.js';

const KEY = 'lock:order:777';
const LONG = { leaseMs: 10 * MINUTE };
const HIDING = '--reveal-keys=false';

const stateIn = (page: string) => /<p><b>([\w ,]+)\.<\/b>/.exec(page)?.[1];
const pageOf = ({ answers }: SimulatedExporter, key = KEY) =>
  lockPage(answers(), { lock: lockId('default', key) }, 0);
const search = ({ answers }: SimulatedExporter, text: string) => searchPage(answers, text, 0);

/** The age of the oldest running hold in each view, in ms. */
async function shownAges(exporter: SimulatedExporter): Promise<number[]> {
  const [answers, metrics] = [exporter.answers(), await exporter.scrape()];
  return [
    ...answers.locks({ limit: 10 }).locks.flatMap((one) => (one.mayBeReleased ? [] : one.heldMs)),
    ...answers.resources().resources.flatMap((one) => [one.oldestHoldMs, one.longestHold?.holdMs]),
    ...answers.hot(10).locks.map(({ longestHoldMs }) => longestHoldMs),
    ...['hold', 'mutex_hold'].map(
      (name) => SECOND * (sumOf(metrics, `redis_lock_oldest_${name}_seconds`) ?? 0),
    ),
  ].map((ms) => ms ?? 0);
}

describe('a lock’s page', () => {
  it.each([[[]], [[HIDING]]])('finds each of 150 holds after a restart, with flags %j', async (flags) => {
    const { hold, pass, another } = await busyShop();
    const keys = Array.from({ length: 150 }, (_, n) => `lock:order:${n}`);
    for (const key of keys) hold(key, MINUTE, LONG);
    const exporter = await another(...flags);
    expect(stateIn(pageOf(exporter, 'lock:order:7'))).toBe('Cannot tell');
    await pass(20 * SECOND);
    expect(new Set(keys.map((key) => stateIn(pageOf(exporter, key))))).toEqual(new Set(['Held now']));
    expect(stateIn(search(exporter, 'lock:order:149'))).toBe('Held now');
    expect(search(exporter, 'lock:order:149').includes('>lock:order:149</a>')).toBe(flags.length === 0);
    await pass(MINUTE);
    expect(search(exporter, 'lock:order:149')).toMatch(/Free\.|the lock is free/);
  });

  it('says held, then free, and cannot tell while Redis does not answer', async () => {
    const { pod, pass, exporter, network } = await busyShop(HIDING);
    const take = pod('a', 'heard');
    take(KEY, 20 * SECOND, LONG);
    await pass(18 * SECOND);
    expect(stateIn(pageOf(exporter))).toBe('Held now');
    await pass(5 * SECOND);
    const commands = network.commands;
    expect(stateIn(pageOf(exporter))).toBe('Free');
    expect(network.commands).toBe(commands);
    network.stall(2 * MINUTE);
    for (let look = 0; look < 20; look += 1) {
      await pass(3 * SECOND);
      expect(stateIn(pageOf(exporter))).toBe('Cannot tell');
    }
    expect(search(exporter, 'order:7')).toContain('Redis cannot be read');
  });

  it('calls an unknown key free only in a database that has had locks of its resource', async () => {
    const { hold, pass, exporter } = await busyShop();
    await pass(20 * SECOND);
    expect(search(exporter, KEY)).toContain('No lock of its resource has been seen in database 0.');
    hold('lock:order:1', SECOND, LONG);
    await pass(20 * SECOND);
    expect(search(exporter, KEY)).toContain('the lock is free in database 0.');
  });

  it('gives as the next step to stop running work, even if a loss of another resource leads', async () => {
    const { pod, pass, exporter, clock } = await busyShop();
    const take = pod('a', 'heard');
    take('lock:seat:1', 10 * MINUTE, { leaseMs: SECOND });
    await pass(20 * SECOND);
    take(KEY, 2 * SECOND, { leaseMs: SECOND });
    await pass(20 * SECOND);
    const page = overviewPage(exporter.answers(), {}, clock.wallMs());
    expect(page).toMatch(/resource=order.*Next step:<.b> Stop the process of any lost work/s);
  });

  it.each([
    ['a sidecar', ['--sample-mode', 'held']],
    ['an exporter that only samples', ['--sample-mode', 'sweep']],
    ['an exporter that does not select the key', ['--ignore', 'lock:order:*']],
  ])('in %s shows a reported hold, and never says free', async (_, flags) => {
    const { pod, pass, exporter } = await busyShop(...flags);
    pod('a', 'heard')(KEY, 10 * SECOND, LONG);
    await pass(2 * SECOND);
    expect(stateIn(pageOf(exporter))).toBe('Held now');
    await pass(10 * SECOND);
    expect(stateIn(pageOf(exporter))).toBe('Cannot tell');
    expect(search(exporter, 'lock:order:778')).not.toMatch(/not monitored|is free/);
  });
});

describe('a released hold', () => {
  it.each(['held', 'sweep', 'watch'])('of a busy lock is not shown with --sample-mode %s', async (mode) => {
    const { pod, pass, every, exporter } = await busyShop('--sample-mode', mode);
    const pods = [pod('a', 'heard'), pod('b', 'heard')];
    every(110, (n) => pods[n % 2]?.(KEY, 100));
    for (let look = 0; look < 140; look += 1) {
      await pass(500);
      expect(Math.max(...(await shownAges(exporter)))).toBeLessThan(1500);
    }
  });

  it('of another pod is not shown by a sidecar that has read it', async () => {
    const { pod, pass, every, exporter, sidecar } = await busyShop('--sample-mode', 'held');
    const pods = [pod('a', 'heard'), pod('b', 'heard', await sidecar('b'))];
    every(310, (n) => pods[Math.min(1, n % 4)]?.(KEY, 300));
    for (let look = 0; look < 200; look += 1) {
      await pass(500);
      expect(Math.max(...(await shownAges(exporter)))).toBeLessThan(2000);
    }
  });

  it.each([
    ['before', 'heard', 'Released, but not free yet'],
    ['after', 'heard', 'Released, but not free yet'],
    ['before', 'unheard', 'Cannot tell'],
    ['after', 'unheard', 'Released, but not free yet'],
  ] as const)(
    'with holdAtLeastMs, taken %s the watch began and %s, is no hold',
    async (when, reports, state) => {
      const { pod, pass, another, network } = await busyShop();
      // The exporter receives reports, but its connections to Redis come later.
      if (when === 'before') network.cut(3 * SECOND);
      const exporter = await another();
      await pass(when === 'before' ? 1 : 5 * SECOND);
      pod('a', reports, exporter)(KEY, 200, { ...LONG, holdAtLeastMs: 5 * MINUTE });
      await pass(2 * MINUTE);
      expect(Math.max(...(await shownAges(exporter)))).toBeLessThan(SECOND);
      expect(stateIn(pageOf(exporter))).toBe(state);
    },
  );

  it('with holdAtLeastMs is a hold while its work runs', async () => {
    const { pod, pass, exporter } = await busyShop();
    pod('a', 'heard')(KEY, 2 * MINUTE, { ...LONG, holdAtLeastMs: 5 * MINUTE });
    await pass(MINUTE);
    expect(stateIn(pageOf(exporter))).toBe('Held now');
    expect(sumOf(await exporter.scrape(), 'redis_lock_oldest_hold_seconds')).toBeGreaterThan(30);
  });
});

it('a sidecar that shows no hold says that it misses short ones', async () => {
  const { pod, pass, exporter } = await busyShop('--sample-mode', 'held');
  pod('a', 'heard')(KEY, 100);
  await pass(10 * SECOND);
  expect(overviewPage(exporter.answers(), {}, 0)).toMatch(/No lock seen held <small>without short holds/);
  expect(search(exporter, 'lock:order:1')).toMatch(/remembers nothing of.*misses short holds/s);
});

describe('the overview’s list of held locks', () => {
  const titleOf = ({ answers }: SimulatedExporter, resource?: string) =>
    /<h2>([^<]* held[^<]*)/.exec(overviewPage(answers(), { resource }, 0))?.[1];

  it.each([[[]], [[HIDING]]])('has a lock with short holds once, with flags %j', async (flags) => {
    const { pod, pass, every, exporter } = await busyShop(...flags);
    const pods = [pod('a', 'heard'), pod('b', 'heard')];
    const stop = every(302, (n) => pods[n % 2]?.(KEY, 299, { leaseMs: 30 * SECOND }));
    pod('c', 'heard')('lock:seat:1', 2 * MINUTE, LONG);
    await pass(15 * SECOND);
    const titles = [];
    for (let look = 0; look < 60; look += 1) {
      await pass(213);
      titles.push(titleOf(exporter));
      expect(titleOf(exporter, 'seat')).toBe('1 lock held now');
    }
    // Between one pod's report of its release and the other's report of its grant, no hold is known.
    expect(titles.filter((title) => title === '2 locks held now').length).toBeGreaterThan(40);
    expect(titles).not.toContain('3 locks held now');
    stop();
    await pass(SECOND);
    expect(titleOf(exporter, 'order')).toBe('No lock seen held ');
    await pass(3 * SECOND);
    expect(titleOf(exporter, 'order')).toBe('0 locks held now');
  });

  it('counts each of 150 reported locks once, and none after Redis has lost them', async () => {
    const { pod, pass, exporter, restartRedis } = await busyShop();
    const take = pod('a', 'heard');
    for (let n = 0; n < 150; n += 1) take(`lock:order:${n}`, 5 * MINUTE, LONG);
    await pass(20 * SECOND);
    expect(titleOf(exporter)).toBe('150 locks held now');
    restartRedis();
    await pass(20 * SECOND);
    expect(titleOf(exporter)).toBe('0 locks held now');
  });
});

describe('the search', () => {
  it.each([`${KEY}.`, `"${KEY}",`, `(\`${KEY}\`)`, `${KEY}:`])('for %s finds the held key', async (text) => {
    const { hold, pass, exporter } = await busyShop(HIDING);
    hold(KEY, MINUTE, LONG);
    await pass(20 * SECOND);
    expect(stateIn(search(exporter, text))).toBe('Held now');
  });

  it('keeps the full stop of a key that has one', async () => {
    const { hold, pass, exporter } = await busyShop();
    for (const key of [KEY, `${KEY}.`]) hold(key, MINUTE, LONG);
    await pass(20 * SECOND);
    expect(/href="\/lock\/(\w+)/.exec(search(exporter, `${KEY}.`))?.[1]).toBe(lockId('default', `${KEY}.`));
  });

  it.each(['lock:order:*', 'lock:order:', 'lock:*:777'])('never calls the pattern %s free', async (text) => {
    const { hold, pass, exporter, another } = await busyShop();
    const hiding = await another(HIDING);
    hold(KEY, MINUTE, LONG);
    await pass(20 * SECOND);
    expect(search(exporter, text)).toContain('1 lock held now');
    expect(search(exporter, text) + search(hiding, text)).not.toContain('is free');
  });

  it('lists all 25 losses of a key, and does not advise to select a key that it found', async () => {
    const { pod, pass, exporter } = await busyShop();
    const take = pod('a', 'heard');
    for (let n = 0; n < 25; n += 1) {
      take(KEY, 1500, { leaseMs: SECOND });
      await pass(2 * SECOND);
    }
    await pass(5 * SECOND);
    for (const text of [KEY, 'order:777']) {
      const page = search(exporter, text);
      expect(new Set(page.match(/\/finding\/\w+/g)).size).toBe(25);
      expect(page).not.toMatch(/add a word|--key-pattern/);
    }
  });

  it('matches each of several other holders', () => {
    const others = [{ instance: 'pod-b' }, { instance: 'pod-c', owner: 'abc999def0123456' }];
    const item = { resource: 'order', holder: { instance: 'pod-a' }, others };
    const texts = ['pod-c', 'abc999de', 'pod-d'];
    expect(texts.map((text) => createMatcher(text)(item))).toEqual([true, true, false]);
  });

  it.each([KEY, '777'])(
    'for %s lists that lock before 120 longer keys, and says that it is cut',
    async (text) => {
      const { hold, pass, exporter } = await busyShop('--key-prefix', 'lock:');
      for (let n = 0; n < 120; n += 1) hold(`${KEY}${n}`, MINUTE, LONG);
      hold(KEY, MINUTE, LONG);
      await pass(5 * SECOND);
      const page = search(exporter, text);
      expect(/href="\/lock\/(\w+)/.exec(page)?.[1]).toBe(lockId('default', KEY));
      expect(page).toMatch(/121 locks held now.*This list has only 20/s);
    },
  );

  it('matches a digest or a mask only from its beginning', () => {
    const key = 'lock:session:[masked-5d1c0a777274]';
    const item = {
      resource: 'session',
      key,
      lock: '888a0123456789ab',
      holder: { owner: 'abc999def0123456' },
    };
    const texts = ['888', '999', '777', '0123456789ab', '888a0123', 'abc999de', key];
    expect(texts.filter((text) => createMatcher(text)(item))).toEqual(texts.slice(4));
  });
});
