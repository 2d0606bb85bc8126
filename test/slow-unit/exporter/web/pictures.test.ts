import { describe, expect, it } from 'vitest';
import { NOBODY } from '../../../../exporter/findings/finding.js';
import { showFinding } from '../../../../exporter/findings/shown-finding.js';
import type { TimelineEntry } from '../../../../exporter/findings/timeline.js';
import { evidenceOf } from '../../../../exporter/text/hold-bars.js';
import { entriesText, timelineText } from '../../../../exporter/text/timeline.js';
import { findingPage, lockPage } from '../../../../exporter/web/lock-page.js';
import { overviewPage } from '../../../../exporter/web/overview.js';
import { holdsFigure } from '../../../../exporter/web/picture.js';
import { MINUTE, SECOND } from '../../../simulation/clock.js';
import { busyShop, LEASE_MS } from '../../../unit/exporter/inference/busy-shop.js';

/** The texts and shapes of each hold in a page's picture, without their positions. */
function holdsIn(page: string) {
  return [...page.matchAll(/<g>\n<title>.*?<\/g>/gs)].map(([hold]) => ({
    texts: hold.replace(/<[^>]*>/g, ' ').replace(/\s+/g, ' '),
    shapes: hold.match(/(?<=<rect class=")[^"]*/g),
    commits: hold.match(/[◆◇◈]/g),
  }));
}

/** The sequence of marks in each bar of the terminal, whatever its scale. */
const phasesIn = (text: string) =>
  [...text.matchAll(/\|(.*)\|/g)].map(([, bar = '']) => bar.trim().replace(/(.)\1+/g, '$1'));

describe.each(['this exporter', 'a sidecar'])('two lost holds in a row whose clients report to %s', (to) => {
  async function lostTwice(secondHoldMs: number) {
    const { pod, sidecar, every, pass, exporter, clock } = await busyShop('--reveal-keys');
    const receiver = to === 'a sidecar' ? await sidecar('sidecar') : exporter;
    const [a, b] = [pod('a', 'heard', receiver), pod('b', 'heard', receiver)];
    const stop = every(SECOND, () => a('lock:stock:0', 300));
    await pass(MINUTE);
    a('lock:stock:1', LEASE_MS + 2000, {}, [LEASE_MS + 1000]);
    await pass(SECOND);
    b('lock:stock:1', secondHoldMs, { waitMs: 2 * LEASE_MS });
    await pass(30 * SECOND);
    stop();
    const answers = exporter.answers();
    const [second, first] = answers.findings().findings.map(({ id }) => answers.finding(id));
    if (!first || !second) throw new Error('two findings were expected');
    return { answers, first, second, nowMs: clock.wallMs() };
  }

  it.each([LEASE_MS + 2000, 10 * MINUTE])(
    'look the same in every picture if the second works %d ms',
    async (ms) => {
      const { answers, first, second, nowMs } = await lostTwice(ms);
      const holds = holdsIn(findingPage(first, nowMs));
      expect(holds.map(({ commits }) => commits)).toEqual([['◈'], null]);
      expect(holds[1]?.texts.includes('end of the work not known')).toBe(ms > MINUTE);
      expect(holdsIn(findingPage(second, nowMs))).toEqual(holds);
      expect(holdsIn(lockPage(answers, first, nowMs))).toEqual(holds);
      expect(holdsIn(overviewPage(answers, {}, nowMs))).toEqual(holds);

      const phases = phasesIn(timelineText(answers.timeline(first.lock)));
      expect(phases).toHaveLength(2);
      for (const finding of [first, second]) {
        const bars = phasesIn(entriesText(finding.entries, evidenceOf(finding)));
        expect(bars.map((bar) => bar.replace('>', ''))).toEqual(phases.map((bar) => bar.replace('>', '')));
      }
    },
  );

  it('keep their commits in a finding whose own entries lack them', async () => {
    const { second, nowMs } = await lostTwice(LEASE_MS + 2000);
    const entries = second.entries.filter(({ kind }) => kind !== 'commit');
    expect(holdsIn(findingPage({ ...second, entries }, nowMs))[0]?.commits).toEqual(['◈']);
  });
});

it.each([
  ['ended before its grant', -2000, 1],
  ['overlapped it', 500, 2],
  ['began after its work', 3000, 1],
])(
  'a finding beside a hold on another server that %s has as many time axes as related servers',
  (_, fromMs, axes) => {
    const hold = (owner: string, serverId: string, grantMs: number): TimelineEntry[] => {
      const at = (ms: number) => ({ owner, serverId, atMs: 1e12 + ms, serverUs: (1e12 + ms) * 1000 });
      return [
        { ...at(grantMs), kind: 'acquire', outcome: 'acquired', leaseMs: 900 },
        { ...at(grantMs + 1000), kind: 'release', outcome: 'expired' },
      ];
    };
    const entries = [...hold('aaaa', 'old', 0), ...hold('bbbb', 'new', fromMs)];
    const place = { store: 'orders', resource: 'stock', lock: '0123456789abcdef' };
    const holder = { ...NOBODY, owner: 'aaaa' };
    const finding = showFinding(
      { ...place, kind: 'zombie_renewal', holder },
      { ...place, id: '1', foundAtMs: 0 },
    );
    expect(holdsFigure({ entries }, { finding })?.text.match(/<svg/g)).toHaveLength(axes);
    expect(holdsFigure({ entries }, { finding })?.text.match(/Server \w+(?=, with its own clock)/g)).toEqual(
      axes > 1 ? ['Server old', 'Server new'] : null,
    );
  },
);

describe('a lost hold of one second', () => {
  const grant = (owner: string, serverId: string, ms: number, more = {}): TimelineEntry => {
    const time = { atMs: 1e12 + ms, serverUs: (1e12 + ms) * 1000 };
    return {
      kind: 'acquire',
      outcome: 'acquired',
      source: 'client',
      owner,
      serverId,
      leaseMs: 500,
      ...time,
      ...more,
    };
  };
  const holder = { ...NOBODY, owner: 'aaaa', serverId: 'old', grantUs: 1e15 };
  const losses = [{ holder, suspectFromUs: null, damage: { confirmedMs: 0, goneMs: 500, endMs: 1000 } }];
  const draw = (other: TimelineEntry) => {
    const entries = [grant('aaaa', 'old', 0), other];
    return { page: holdsFigure({ entries, losses }, {})?.text ?? '', bars: entriesText(entries, losses) };
  };

  it.each(['old', 'new'])('is drawn once if the watch sees its key later on the %s server', (server) => {
    const { page, bars } = draw(grant('aaaa', server, 700, { source: 'watch' }));
    expect([holdsIn(page).length, phasesIn(bars).length]).toEqual([1, 1]);
  });

  it('keeps most of the picture beside a second holder with a lease of an hour', () => {
    const { page, bars } = draw(grant('bbbb', 'old', 700, { leaseMs: 60 * MINUTE }));
    expect(Number(/class="beyond" [^>]*width="([\d.]+)/.exec(page)?.[1])).toBeGreaterThan(40);
    expect(page).toContain('goes on beyond the picture');
    expect(bars).toMatch(/!{24}.*\n.*#\|>/);
  });
});

it('the central exporter says that it knows only the last commit, and puts stopping unfinished work first', async () => {
  const { pod, sidecar, pass, exporter, clock } = await busyShop();
  const near = await sidecar('a');
  const take = pod('a', 'heard', near);
  take('lock:stock:1', LEASE_MS + 3000, {}, [1000, LEASE_MS + 1000, LEASE_MS + 2000]);
  take('lock:stock:2', 10 * MINUTE);
  await pass(30 * SECOND);
  for (const [one, commits] of [
    [exporter, 1],
    [near, 3],
  ] as const) {
    const answers = one.answers();
    const [ended, running] = [true, false].map((hasEnded) => {
      const finding = answers.finding(
        answers.findings().findings.find(({ work }) => !!work === hasEnded)?.id ?? '',
      );
      return finding ? findingPage(finding, clock.wallMs()) : '';
    });
    expect(holdsIn(ended ?? '')[0]?.commits).toHaveLength(commits);
    expect(ended?.includes('last commit is known here')).toBe(commits === 1);
    expect(ended).not.toContain('First:');
    expect(running).toMatch(/First:<\/b> If this work still runs, stop its process.*Why:/s);
    expect(overviewPage(answers, {}, clock.wallMs())).toMatch(/Next step:<\/b> Stop the process/);
  }
});

it('the central exporter shows no low lease use after many holds have outlived their leases', async () => {
  const { pod, sidecar, every, pass, exporter, clock } = await busyShop();
  const take = pod('a', 'heard', await sidecar('a'));
  every(SECOND, () => take('lock:stock:0', 300));
  await pass(MINUTE);
  for (let n = 1; n <= 20; n += 1) take(`lock:stock:${n}`, LEASE_MS + 2000);
  await pass(30 * SECOND);
  const page = overviewPage(exporter.answers(), {}, clock.wallMs());
  expect(page).toMatch(/data-title="Lease used, P99"><span class="bad">all of it/);
});

it('shortens a long name on a phone so that the length of its hold still fits, and keeps the end of the name', () => {
  const holder = {
    owner: 'a'.repeat(16),
    app: 'checkout-service',
    instance: 'checkout-service-7d9f8b6c5d-x2k4q',
  };
  const time = { atMs: 1000, serverUs: 1_000_000, leaseMs: 1000 };
  const figure = holdsFigure({ entries: [{ ...holder, ...time, kind: 'acquire', outcome: 'acquired' }] }, {});
  const label = /<text class="who narrow".*?<\/text>/.exec(figure?.text ?? '')?.[0].replace(/<[^>]*>/g, '');
  expect(label).toBe('checkout-serv…f8b6c5d-x2k4q · no end seen');
});
