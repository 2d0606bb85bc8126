import { describe, expect, it } from 'vitest';
import { overviewPage } from '../../../../exporter/web/overview.js';
import { MINUTE, SECOND } from '../../../simulation/clock.js';
import { busyShop, LEASE_MS } from '../../../unit/exporter/inference/busy-shop.js';

const TOKEN = '8f14e45f-ceea-467f-a8d5-1f0b0c9d7e21';
const SELECTED = ['--key-prefix', 'lock:', '--discover'];

const lastGrants = (page: string) => page.match(/(?<=data-title="Last grant"><span class="">)[^<]+/g);

async function start(...flags: string[]) {
  const shop = await busyShop(...flags);
  const connection = shop.server.connect('10.1.0.2');
  const page = () => overviewPage(shop.exporter.answers(), {}, shop.clock.wallMs());
  return {
    ...shop,
    page,
    box: () =>
      /<section class="verdict.*?<\/section>/s
        .exec(page())?.[0]
        .replace(/<[^>]+>/g, '')
        .replace(/\s+/g, ' '),
    send: (...words: string[]) => shop.server.execute(connection, words),
  };
}

describe.each(['auto', 'off'])('the verdict box of the web UI with --trace %s', (trace) => {
  it.each([0, 300])(
    'leaves to the table the age of the last grant of a resource whose %d ms holds have stopped, while another stays busy',
    async (holdMs) => {
      const { every, hold, pass, box, page } = await start(...SELECTED, '--trace', trace);
      every(SECOND, (n) => hold(`lock:order:${n}`, 300));
      hold('lock:tag:0', 300);
      const stop = every(SECOND, (n) => hold(`lock:tag:${n}`, holdMs));
      await pass(MINUTE);
      stop();
      await pass(150_500);
      expect(box()).toContain('No loss seen');
      expect(lastGrants(page())).toEqual(['&lt;1s', expect.stringMatching(/^2m\d+s$/)]);
    },
  );

  it('says since when no lock at all has been taken, but not while locks are in use', async () => {
    const { every, hold, pass, box } = await start(...SELECTED, '--trace', trace);
    const stop = every(SECOND, (n) => hold(`lock:order:${n}`, 300));
    await pass(MINUTE);
    expect(box()).not.toContain('last saw');
    stop();
    await pass(150_500);
    expect(box()).toMatch(/No loss seen.*last saw a lock being taken 2m\d+s ago/);
  });

  it('counts a release after the lease as expired, not as released in time', async () => {
    const { hold, pass, box } = await start(...SELECTED, '--trace', trace);
    for (const holdMs of [300, 400, LEASE_MS + 2000]) hold(`lock:order:${holdMs}`, holdMs);
    hold('lock:order:1', MINUTE, { leaseMs: 2 * MINUTE });
    await pass(20_500);
    const calls = trace === 'auto' ? '0 refused at once 0 failed ' : '';
    expect(box()).toContain(`2 released in time 1 expired ${calls}Oldest hold now 20s`);
  });

  it('counts expiries and no releases for a holder that acquires its lock again after each expiry', async () => {
    const { every, send, pass, box } = await start(...SELECTED, '--trace', trace);
    every(LEASE_MS + SECOND, () => {
      send('HEXISTS', 'lock:scheduler:1', `${TOKEN}:1`);
      send('HINCRBY', 'lock:scheduler:1', `${TOKEN}:1`, '1');
      send('PEXPIRE', 'lock:scheduler:1', `${LEASE_MS}`);
    });
    await pass(3 * MINUTE);
    expect(box()).toMatch(/\D0 released in time [1-9]\d* expired/);
  });

  it('counts expiries that look intentional, and still shows "No loss seen"', async () => {
    const { every, hold, send, pass, box } = await start(...SELECTED, '--trace', trace);
    every(2 * SECOND, (n) => hold(`lock:order:${n}`, 300));
    every(30 * SECOND, () => send('SET', 'lock:order:done-for-now', TOKEN, 'NX', 'PX', `${LEASE_MS}`));
    await pass(20 * MINUTE + 15 * SECOND);
    expect(box()).toMatch(/No loss seen.* 30 expired/s);
  });
});

it('the web UI counts a lock client’s releases, expiries and failed calls, and says "Yes" to whether a loss would page', async () => {
  const { pod, pass, box, page } = await start(...SELECTED, '--trace', 'auto');
  const [a, b] = [pod('a', 'heard'), pod('b', 'heard')];
  a('lock:stock:1', 3000);
  a('lock:stock:2', LEASE_MS + 2000);
  await pass(SECOND);
  b('lock:stock:1', 100, { waitMs: 0 });
  b('lock:stock:1', 100, { waitMs: 500 });
  await pass(30 * SECOND);
  expect(box()).toMatch(/1 released in time 1 expired 1 refused at once 1 failed/);
  expect(lastGrants(page())).toEqual([expect.stringMatching(/^3\ds$/)]);
  expect(page()).toContain('>Yes<');
});

it('releases that the exporter saw in Redis are not counted again when a lock client of that resource begins to send events', async () => {
  const { every, hold, pod, sidecar, pass, exporter, truth } = await start(...SELECTED);
  const elsewhere = pod('a', 'heard', await sidecar('a'));
  const stop = every(SECOND, (n) => {
    hold(`lock:stock:${n}`, 300);
    elsewhere(`lock:stock:${1000 + n}`, 300);
  });
  await pass(MINUTE);
  stop();
  await pass(MINUTE);
  pod('b', 'heard')('lock:stock:0', 300);
  await pass(5 * SECOND);
  const [stock] = exporter.answers().resources().resources;
  // Releases in the 30 s step of that first report may be missing.
  expect([truth.released - 1, truth.released]).toContain(stock?.releasedInTime);
});

it('the web UI says that a loss would "Usually" page when it can only be inferred from Redis', async () => {
  const { every, hold, pass, page, exporter } = await start('--trace', 'auto');
  every(SECOND, (n) => hold(`lock:order:${n}`, 300));
  await pass(MINUTE);
  expect(exporter.answers().resources().resources).toMatchObject([{ paging: { pages: 'yes' } }]);
  expect(page()).toContain('>Usually<');
});

it('the web UI’s verdict box lists discovered keys that are not monitored', async () => {
  const { every, send, pass, box, clock } = await start('--trace', 'auto');
  expect(box()).not.toMatch(/released in time|not measured|Counted over/);
  every(2 * SECOND, () => send('SET', 'scheduler_lock_report', `${clock.wallMs()}999999`));
  await pass(2 * MINUTE);
  expect(box()).toContain('Not monitored: scheduler_lock_report');
  expect(box()).not.toContain('Use your application');
});

it('the web UI’s verdict box does not list a selected key without expiry as "Not monitored"', async () => {
  const { send, pass, box } = await start('--trace', 'auto');
  send('SET', 'lock:order:1', '1');
  await pass(2 * MINUTE);
  expect(box()).toContain('expiry');
  expect(box()).not.toContain('Not monitored');
});

it('the verdict describes problems that have ended in the past tense', async () => {
  const { pod, pass, exporter } = await start(...SELECTED);
  const [a, b] = [pod('a', 'heard'), pod('b', 'heard')];
  a('lock:stock:1', 0.9 * LEASE_MS);
  await pass(SECOND);
  for (let call = 0; call < 30; call += 1) b('lock:stock:1', 100, { waitMs: 500 });
  await pass(9 * MINUTE);
  expect(exporter.answers().verdict().troubles).toMatchObject([
    { statement: expect.stringMatching(/^most calls to acquire a lock failed, .* was still held/) },
    { statement: 'holds used nearly all of their lease' },
  ]);
});
