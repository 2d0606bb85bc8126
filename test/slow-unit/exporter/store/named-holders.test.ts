import { describe, expect, it } from 'vitest';
import { lockId } from '../../../../contract/lock-id.js';
import { troubleLines } from '../../../../exporter/cli/trouble-lines.js';
import { partyText } from '../../../../exporter/text/names.js';
import { lockPage } from '../../../../exporter/web/lock-page.js';
import { overviewPage } from '../../../../exporter/web/overview.js';
import { searchPage } from '../../../../exporter/web/search.js';
import { MINUTE, SECOND } from '../../../simulation/clock.js';
import { busyShop } from '../../../unit/exporter/inference/busy-shop.js';

const KEY = 'lock:stock:1';
const LOCK = lockId('default', KEY);
const HOLDER = { app: 'shop', instance: '10.2.0.97' };
const NAME = 'shop 10.2.0.97';
const COMMANDS = { locks: () => 'locks', release: () => 'release' } as never;

describe.each([
  ['a central exporter', 'sidecar', []],
  ['a central exporter that hides keys', 'sidecar', ['--reveal-keys=false']],
  ['a central exporter with the trace', 'sidecar', ['--trace', 'auto']],
  ['the only exporter', 'here', []],
])('%s', (_, reportsTo, flags) => {
  async function shop() {
    const world = await busyShop(...flags);
    const to = reportsTo === 'sidecar' ? await world.sidecar('sidecar a') : world.exporter;
    const { answers } = world.exporter;
    const search = (text: string) => searchPage(answers, text, world.clock.wallMs());
    return { ...world, answers, search, take: world.pod('a', 'heard', to, { lossNotes: false }) };
  }

  it('names the holder of a lock, and finds the lock by that name', async () => {
    const { take, pass, answers, search } = await shop();
    take(KEY, MINUTE, { watchdog: true });
    await pass(30 * SECOND);
    expect(answers().locks({ limit: 10 }).locks).toMatchObject([{ holder: HOLDER, ownerInfo: null }]);
    expect(search(KEY)).toContain(NAME);
    expect(search(HOLDER.instance)).toContain(`/lock/${LOCK}`);
    expect(search('10.2.0.98')).not.toContain(`/lock/${LOCK}`);
  });

  it('names the holder of a stuck lock in the terminal and on every page', async () => {
    const { take, pass, answers, clock } = await shop();
    for (let run = 0; run < 4; run++) {
      take(KEY, 2 * SECOND, { watchdog: true });
      await pass(10 * SECOND);
    }
    take(KEY, 60 * MINUTE, { watchdog: true });
    await pass(4 * MINUTE);
    const { troubles } = answers().verdict();
    expect(troubles).toMatchObject([{ kind: 'stuck', held: HOLDER }]);
    expect(troubleLines(troubles, COMMANDS).join('\n')).toContain(`is held by ${NAME}`);
    for (const page of [
      overviewPage(answers(), {}, clock.wallMs()),
      lockPage(answers(), { lock: LOCK }, clock.wallMs()),
    ])
      expect(page).toContain(`is held by <b>${NAME}`);
  });

  it('names a holder whose lease ran out, and the next one', async () => {
    const { take, pass, answers } = await shop();
    take(KEY, 12 * SECOND);
    await pass(6 * SECOND);
    take(KEY, 2 * SECOND);
    await pass(20 * SECOND);
    const [finding] = answers().findings().findings;
    expect(finding).toMatchObject({ holder: HOLDER });
    expect(partyText(finding?.other ?? null)).toContain(NAME);
  });

  it('has each step of the very first hold once in its history', async () => {
    const { take, pass, answers } = await shop();
    take(KEY, SECOND);
    await pass(5 * SECOND);
    expect(answers().timeline(LOCK).entries).toMatchObject([
      { kind: 'acquire', ...HOLDER },
      { kind: 'release', ...HOLDER },
    ]);
  });
});
