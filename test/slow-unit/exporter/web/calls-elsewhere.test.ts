import { describe, expect, it } from 'vitest';
import { elsewhereLines } from '../../../../exporter/cli/elsewhere-lines.js';
import { countsText } from '../../../../exporter/text/counts.js';
import { overviewPage } from '../../../../exporter/web/overview.js';
import { searchPage } from '../../../../exporter/web/search.js';
import { textOf, webTable } from '../../../proofs/layouts/views.js';
import { MINUTE, SECOND } from '../../../simulation/clock.js';
import { busyShop, shopWith } from '../../../unit/exporter/inference/busy-shop.js';

const KEY = 'lock:event:final';
const WHERE = /dashboard.*sidecar in the pod/;

/** A central exporter, and two pods with a sidecar each. */
async function fleet(setup: Parameters<typeof shopWith>[0] = {}) {
  const world = await shopWith(setup);
  const withSidecar = async (name: string) => world.pod(name, 'heard', await world.sidecar(name));
  const [a, b] = [await withSidecar('a'), await withSidecar('b')];
  const { answers } = world.exporter;
  const page = (resource?: string) => overviewPage(answers(), { resource }, world.clock.wallMs());
  const box = (resource?: string) =>
    textOf(/<section class="verdict.*?<\/section>/s.exec(page(resource))?.[0] ?? '');
  return { ...world, a, b, answers, page, box };
}

describe('a central exporter beside sidecars', () => {
  it.each([[[]], [['--trace', 'always']], [['--watch-connections']]])(
    'with flags %j shows dashes for the calls of a healthy resource, and says where they are',
    async (flags) => {
      const { a, every, pass, answers, page, box } = await fleet({ flags });
      every(SECOND, (n) => a(`lock:order:${n}`, 100));
      await pass(2 * MINUTE);
      expect(answers().verdict()).toMatchObject({ answer: 'safe', elsewhere: [{ resource: 'order' }] });
      for (const text of [box(), box('order')]) {
        expect(text).toMatch(/No loss seen.*Not counted here: .* In order/);
        expect(text).toMatch(WHERE);
        expect(text).toMatch(/– refused at once not counted here – failed not counted here/);
      }
      for (const title of ['Failure rate', 'Unlock returned 0', 'Renewals a minute'])
        expect(webTable(page()).order?.[title]).toMatch(/^–\s*not counted here$/);
      expect(textOf(page())).toMatch(/Hot locks(?!.*--trace).*Contended attempts/);
      expect(countsText(answers().resources().resources)).toContain('failed: not counted here');
    },
  );

  it.each([
    [[], KEY],
    [['--reveal-keys=false'], '[0-9a-f]{16}'],
  ])('with flags %j names the lock of a sale that is nearly always held', async (flags, name) => {
    const { a, b, every, pass, answers, box, exporter } = await fleet({ flags });
    every(100, (n) => (n % 2 ? a : b)(KEY, 300, { waitMs: 1500 }));
    await pass(130 * SECOND);
    const named = new RegExp(`${name} was held \\d+ ?% of the last minute`);
    const verdict = answers().verdict('event');
    expect(box('event')).toMatch(named);
    expect(verdict).toMatchObject({ answer: 'trouble', troubles: [{ hot: { isInferred: true } }] });
    expect(box('event')).toMatch(WHERE);
    exporter.publishVerdict();
    expect(await exporter.scrape()).toMatch(/^redis_lock_verdict{.*reason="safe_since_start"/m);
    expect(await exporter.scrape()).not.toContain('reason="saturated"');
    expect(JSON.stringify(verdict).includes(KEY)).toBe(name === KEY);
  });

  it('sees no loss in a busy key of kind try, whose callers drop duplicates', async () => {
    const { a, b, every, pass, answers } = await fleet({
      flags: ['--config', 'locks.yml'],
      settingsFile: 'resources: { event: { kind: try } }',
    });
    every(100, (n) => (n % 2 ? a : b)(KEY, 480, { waitMs: 0 }));
    await pass(130 * SECOND);
    expect(answers().verdict('event')).toMatchObject({ answer: 'safe', elsewhere: [{ busy: {} }] });
  });

  it('sees no loss in a scheduled job that all pods try with holdAtLeastMs', async () => {
    const { a, b, every, pass, answers } = await fleet();
    every(10 * SECOND, (n) => {
      for (const pod of n % 2 ? [a, b] : [b, a])
        pod(KEY, 500, { leaseMs: MINUTE, holdAtLeastMs: 9 * SECOND });
    });
    await pass(3 * MINUTE);
    expect(answers().verdict()).toMatchObject({ answer: 'safe', troubles: [] });
  });

  it('sees no loss in a worker that takes its own key again and again, also after a deploy', async () => {
    const { a, b, every, pass, answers } = await fleet();
    every(SECOND, (n) => (n < 150 ? a : b)(KEY, 950));
    await pass(3 * MINUTE);
    expect(elsewhereLines(answers().verdict().elsewhere ?? []).join('\n')).toContain(`${KEY} was held`);
    expect(answers().verdict()).toMatchObject({ answer: 'safe', elsewhere: [{ busy: { key: KEY } }] });
  });

  it('does not call the key of one long job busy', async () => {
    const { a, pass, answers, box } = await fleet();
    a(KEY, 10 * MINUTE, { watchdog: true, leaseMs: 30 * SECOND });
    await pass(3 * MINUTE);
    expect(answers().verdict().answer).toBe('safe');
    expect(box()).toMatch(WHERE);
    expect(box()).toContain('– released in time');
    expect(box()).not.toContain('Nearly always held');
  });

  it('says that it has only some calls of a resource that a service without a sidecar shares', async () => {
    const { a, pod, every, pass, answers, box } = await fleet();
    const direct = pod('c', 'heard');
    every(SECOND, (n) => (n % 3 ? a : direct)(`lock:order:${n}`, 100));
    await pass(3 * MINUTE);
    expect(answers().verdict().answer).toBe('safe');
    expect(box('order')).toMatch(/only the calls of the lock clients that report to this exporter/);
    expect(box('order')).toContain('0 failed sidecars may have more');
  });

  it('says where to look for a resource whose keys it does not watch', async () => {
    const { a, every, pass, box } = await fleet({ flags: ['--ignore', 'checkout:*'] });
    every(SECOND, (n) => a(`checkout:${n}`, 100));
    await pass(MINUTE);
    expect(box('checkout')).toMatch(/Not known/);
    expect(box('checkout')).toMatch(WHERE);
  });

  it('says what to check if the events of a service reach no exporter', async () => {
    const { pod, every, pass, box } = await fleet();
    const unheard = pod('c', 'unheard');
    every(SECOND, (n) => unheard(`lock:order:${n}`, 100));
    await pass(2 * MINUTE);
    expect(box()).toMatch(/In order.*the events reach no exporter: check the url and token/);
  });

  it('does not suggest in its search that a key was never locked', async () => {
    const { a, pass, answers } = await fleet();
    a('lock:order:20', 100);
    await pass(SECOND);
    for (const text of ['lock:order:20', 'lock:order:21', 'checkout:1'])
      expect(textOf(searchPage(answers, text, 0))).toMatch(/may have been held all the same.*sidecar/);
  });
});

it('one exporter that gets all calls does not point elsewhere', async () => {
  const { pod, every, pass, exporter } = await busyShop();
  const take = pod('a', 'heard');
  every(SECOND, (n) => take(`lock:order:${n}`, 100));
  for (let seconds = 0; seconds < 120; seconds += 1) {
    await pass(SECOND);
    expect(exporter.answers().verdict()).not.toHaveProperty('elsewhere');
  }
  expect(overviewPage(exporter.answers(), {}, 0)).not.toMatch(/not counted here/i);
});
