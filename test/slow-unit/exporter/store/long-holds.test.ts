import { describe, expect, it, vi } from 'vitest';
import { ownerDigest } from '../../../../contract/lock-id.js';
import { troubleLines } from '../../../../exporter/cli/trouble-lines.js';
import { judgeFinding } from '../../../../exporter/findings/kinds.js';
import { freedByPerson } from '../../../../exporter/store/losses/freed-by-person.js';
import { Uses } from '../../../../exporter/store/usage/uses.js';
import { overviewPage } from '../../../../exporter/web/overview.js';
import { simulatedStore } from '../../../unit/exporter/store/simulated-store.js';

const HOUR_MS = 3_600_000;
const KEY = 'lock:stock:77';
const TOKEN = 'f'.repeat(32);

async function start(config = '', earlier?: Parameters<typeof simulatedStore>[1]) {
  const world = simulatedStore(`reveal-keys: true\n${config}`, earlier);
  const { clock, server } = world;
  await clock.advance(2000);
  let count = 0;
  const hold = async (holdMs: number, leaseMs = HOUR_MS) => {
    const token = String(count++).padStart(32, 'a');
    server.take('lock:stock:1', token, leaseMs);
    await clock.advance(holdMs);
    server.release('lock:stock:1', token);
    await clock.advance(100);
  };
  return {
    ...world,
    hold,
    usual: async (times = 20, holdMs = 200, leaseMs = HOUR_MS) => {
      for (let n = 0; n < times; n += 1) await hold(holdMs, leaseMs);
    },
    hang: async (forMs: number, leaseMs = HOUR_MS) => {
      server.take(KEY, TOKEN, leaseMs);
      await clock.advance(forMs);
    },
    kinds: () =>
      world
        .answers()
        .verdict()
        .troubles.map(({ kind }) => kind),
  };
}

describe('a long-running hold', () => {
  it('is reported as overdue after a minute when other holds are short, even with a lease of an hour', async () => {
    const { usual, hang, clock, kinds, answers } = await start();
    await usual();
    await hang(59_000);
    expect(answers().verdict().answer).toBe('safe');
    await clock.advance(2000);
    expect(kinds()).toEqual(['overdue']);
    expect(answers().verdict()).toMatchObject({
      answer: 'trouble',
      troubles: [{ held: { key: KEY, locks: 1 } }],
    });
    expect(answers().locks({ limit: 5 }).locks).toMatchObject([{ troubles: ['overdue'] }]);
    expect(answers().resources().resources).toMatchObject([
      { longestHold: { isRunning: true, holdMs: expect.closeTo(61_000, -2) } },
    ]);
  });

  it('is the only lock evaluated when the locks API is queried for its key', async () => {
    const { usual, hang, server, answers } = await start();
    await usual();
    for (let n = 0; n < 5; n += 1) server.take(`lock:cart:${n}`, TOKEN, HOUR_MS);
    await hang(61_000);
    const ofKey = vi.spyOn(Uses.prototype, 'ofKey');
    const { locks } = answers().locks({ keys: [Buffer.from(KEY)] });
    const judged = new Set(ofKey.mock.calls.map(([key]) => key.name));
    ofKey.mockRestore();
    expect(locks).toMatchObject([{ troubles: ['overdue'] }]);
    expect(judged).toEqual(new Set([KEY]));
  });

  it('is shown in the web UI and the CLI with the command that releases it', async () => {
    const { usual, hang, answers, clock } = await start();
    await usual();
    await hang(61_000);
    const page = overviewPage(answers(), {}, clock.wallMs());
    expect(page).toContain('class="verdict trouble"');
    expect(page).toContain(`redis-lock-exporter release ${KEY} --redis-url redis://127.0.0.1:6379`);
    const commands = {
      finding: '',
      locks: () => 'LOCKS',
      release: (_: string, key: Buffer) => `RELEASE ${key}`,
    };
    expect(troubleLines(answers().verdict().troubles, commands).join('\n')).toContain(`RELEASE ${KEY}`);
  });

  it('is reported as stuck after about a minute if it keeps being renewed', async () => {
    const { usual, hang, server, clock, kinds } = await start();
    await usual();
    await hang(0, 30_000);
    for (let n = 0; n < 7; n += 1) {
      await clock.advance(10_000);
      server.renew(KEY, TOKEN, 30_000);
    }
    expect(kinds()).toEqual(['stuck']);
  });

  it('is reported as blocking, not overdue, when only ten earlier holds have ended, too few to learn a hold-time limit', async () => {
    const { usual, hang, kinds } = await start();
    await usual(10);
    await hang(600_000);
    expect(kinds()).toEqual(['blocking']);
  });

  it('becomes overdue at ten times the longest released hold, even after a restart', async () => {
    const first = await start();
    await first.usual();
    await first.hold(50_000);
    const { hang, clock, kinds } = await start('', first.end());
    await hang(490_000);
    expect(kinds()).toEqual([]);
    await clock.advance(20_000);
    expect(kinds()).toEqual(['overdue']);
  });

  it.each(['before', 'after'])(
    'does not raise the learned hold-time limit if released manually, when the exporter is notified of that %s it sees the release',
    async (when) => {
      const { usual, hang, server, store, clock, kinds } = await start();
      await usual();
      await hang(300_000);
      server.release(KEY, TOKEN);
      if (when === 'after') await clock.advance(1000);
      freedByPerson(store.state, ownerDigest(TOKEN));
      await clock.advance(1000);
      await hang(61_000);
      expect(kinds()).toEqual(['overdue']);
    },
  );

  it.each([
    ['leader', []],
    ['cron', []],
    ['unknown', ['blocking']],
  ])('is not reported as overdue or stuck for a resource of kind %s', async (kind, expected) => {
    const { usual, hang, kinds } = await start(`resources: { stock: { kind: ${kind} } }`);
    await usual();
    await hang(600_000);
    expect(kinds()).toEqual(expected);
  });

  it('is not reported as overdue or blocking when many keys of its resource are left to expire', async () => {
    const { usual, hold, hang, kinds } = await start();
    await usual();
    for (let n = 0; n < 5; n += 1) await hold(2000, 1000);
    await hang(600_000);
    expect(kinds().filter((kind) => kind === 'overdue' || kind === 'blocking')).toEqual([]);
  });

  it('becomes overdue at the configured hold-limit, without any earlier holds', async () => {
    const { hang, clock, kinds } = await start('resources: { stock: { hold-limit: 20s } }');
    await hang(19_000);
    expect(kinds()).toEqual([]);
    await clock.advance(2000);
    expect(kinds()).toEqual(['overdue']);
  });

  it('cannot be given a hold-limit when its resource is of kind leader', () => {
    expect(() => simulatedStore('resources: { stock: { kind: leader, hold-limit: 1m } }')).toThrow(
      /not allowed/,
    );
  });
});

describe('the advice for an expired lock', () => {
  const adviceOf = ({ answers }: Awaited<ReturnType<typeof start>>) =>
    answers()
      .findings()
      .findings.map((finding) => judgeFinding(finding).advice)
      .join();

  it('begins with the missing unlock when other holds are far shorter than the lease', async () => {
    const world = await start();
    await world.usual(20, 500, 20_000);
    await world.hang(22_000, 20_000);
    expect(adviceOf(world)).toMatch(
      /^No unlock arrived in time, although holds that end in time take at most 50\dms, and the lease was 20s/,
    );
    expect(adviceOf(world)).not.toContain('lengthen the lease');
  });

  it('suggests a longer lease when other holds come close to the lease', async () => {
    const world = await start();
    await world.usual(20, 12_000, 20_000);
    await world.hang(22_000, 20_000);
    expect(adviceOf(world)).not.toContain('hung');
    expect(adviceOf(world)).toContain('lengthen the lease');
  });

  it('names a renewal that shortened the lease', async () => {
    const world = await start();
    await world.hang(1000, 30_000);
    world.server.renew(KEY, TOKEN, 3000);
    await world.clock.advance(5000);
    expect(adviceOf(world)).toContain('A renewal shortened the lease to 3s.');
  });
});
