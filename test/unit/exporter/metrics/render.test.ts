import { describe, expect, it } from 'vitest';
import { METRIC_PREFIX } from '../../../../exporter/metrics/catalogue/spec.js';
import {
  type CounterFamily,
  createFamilies,
  type FamilySettings,
} from '../../../../exporter/metrics/families.js';
import { createProcessRegistry } from '../../../../exporter/metrics/process.js';
import { type PageFamily, PIECE_LENGTH, PIECE_MS, renderPage } from '../../../../exporter/metrics/render.js';
import type { Series } from '../../../../exporter/metrics/series.js';

const SETTINGS: FamilySettings = {
  clock: { monoMs: () => 0, wallMs: () => 0 },
  store: 's',
  firstIncrementHoldMs: 0,
  onRefused: () => {},
};
/** Time stands still: pieces end by their length alone. */
const STILL = { monoMs: () => 0 };
const ROW = {
  type: 'counter',
  help: 'Help with a \\ and a\nline break.',
  unit: 'count',
  labels: ['word'],
  sources: [],
  created: 'eager',
} as const;

function counters(name: string, count: number): CounterFamily {
  const { [name]: family } = createFamilies({ [name]: ROW }, SETTINGS);
  if (!family) throw new Error(`no ${name}`);
  for (let index = 0; index < count; index += 1) family.series(`w${index}`).inc(index);
  return family;
}

/** Enough metrics for several pieces, each much shorter than a piece. */
function manyCounters(): CounterFamily[] {
  return Array.from({ length: 200 }, (_, index) => counters(`f${index}_total`, 100));
}

/** A metric of which a test makes the series. */
function familyOf(name: string, all: () => readonly Series[]): PageFamily {
  return { spec: { ...ROW, name }, all };
}

async function collect(families: readonly PageFamily[], onRenderError: (name: string) => void = () => {}) {
  const pieces: string[] = [];
  for await (const piece of renderPage({ families, onRenderError }, STILL)) pieces.push(piece);
  return pieces.map((piece) => piece.replaceAll(METRIC_PREFIX, ''));
}

describe('rendering the /metrics response', () => {
  it('escapes help texts and shows metrics without series', async () => {
    const [text] = await collect([counters('a_total', 1), counters('b_total', 0)]);
    expect(text).toBe(
      [
        '# HELP a_total Help with a \\\\ and a\\nline break.',
        '# TYPE a_total counter',
        'a_total{word="w0"} 0',
        '# HELP b_total Help with a \\\\ and a\\nline break.',
        '# TYPE b_total counter',
        '',
      ].join('\n'),
    );
  });

  // Also fails if a new prom-client stops reading `sharedLabels`.
  it('escapes label values, omits empty labels, and puts the le label first', async () => {
    const row = { ...ROW, type: 'histogram', labels: ['store', 'empty', 'word'], buckets: [0.5] } as const;
    const { a } = createFamilies({ a: row }, SETTINGS);
    a.series('', '"\\\né').observe(2);
    const labels = 'store="s",word="\\"\\\\\\né"';
    expect((await collect([a])).join('').match(/^a_.*/gm)).toEqual([
      `a_bucket{le="0.5",${labels}} 0`,
      `a_bucket{le="+Inf",${labels}} 1`,
      `a_sum{${labels}} 2`,
      `a_count{${labels}} 1`,
    ]);
  });

  it('gives each concurrent scrape the values as of its own point in time', async () => {
    const row = { ...ROW, sources: ['client'] } as const;
    const { held } = createFamilies({ held: row }, { ...SETTINGS, firstIncrementHoldMs: 1000 });
    held.series('x').inc(3);
    const parts = { families: [...manyCounters(), held], onRenderError: () => {} };
    const scrape = async (asOfMs: number) => {
      const shown = new Map<string, number>();
      let text = '';
      for await (const piece of renderPage(parts, STILL, { asOfMs, shown })) text += piece;
      return { value: /held\{.* (\d+)/.exec(text)?.[1], shown: shown.get(held.spec.name) };
    };
    expect(await Promise.all([scrape(999), scrape(1000)])).toEqual([
      { value: '0', shown: 0 },
      { value: '3', shown: 3 },
    ]);
  });

  it('splits the output into bounded chunks, with no line lost or repeated', async () => {
    const pieces = await collect(manyCounters());
    expect(pieces.length).toBeGreaterThan(2);
    for (const piece of pieces) expect(piece.length).toBeLessThan(1.1 * PIECE_LENGTH);
    const lines = pieces.join('').trimEnd().split('\n');
    expect(lines.filter((line) => line.startsWith('#'))).toHaveLength(400);
    expect(lines.filter((line) => !line.startsWith('#'))).toEqual(
      Array.from(
        { length: 20_000 },
        (_, index) => `f${Math.floor(index / 100)}_total{word="w${index % 100}"} ${index % 100}`,
      ),
    );
  });

  it('yields to the event loop after each chunk', async () => {
    let turns = 0;
    let going = true;
    const turn = () => {
      turns += 1;
      if (going) setImmediate(turn);
    };
    setImmediate(turn);
    const seen: number[] = [];
    for await (const _ of renderPage({ families: manyCounters(), onRenderError: () => {} }, STILL)) {
      seen.push(turns);
    }
    going = false;
    expect(seen.length).toBeGreaterThan(2);
    for (const [index, count] of seen.slice(1).entries()) expect(count).toBeGreaterThan(seen[index] ?? 0);
  });

  it('ends a chunk when its time budget is used up, however short the chunk is', async () => {
    let nowMs = 0;
    const slow = { monoMs: () => (nowMs += PIECE_MS) };
    const parts = { families: manyCounters(), onRenderError: () => {} };
    const sizes: number[] = [];
    for await (const piece of renderPage(parts, slow)) sizes.push(piece.length);
    expect(sizes.length).toBeGreaterThanOrEqual(6);
    expect(Math.max(...sizes)).toBeLessThan(PIECE_LENGTH / 10);
  });

  it('combines small metrics into one chunk', async () => {
    const families = Array.from({ length: 40 }, (_, index) => counters(`f${index}_total`, 3));
    expect(await collect(families)).toHaveLength(1);
  });

  it('shows the gauges of one Redis sample throughout, even if the next sample is published meanwhile', async () => {
    const gauge = { ...ROW, type: 'gauge', labels: ['store'] } as const;
    const { first, second } = createFamilies({ first: gauge, second: gauge }, SETTINGS);
    const publish = (value: number) => {
      for (const family of [first, second]) family.publish([{ values: [], value }]);
    };
    publish(1);
    let text = '';
    const families = [first, counters('a_total', 20_000), second];
    for await (const piece of renderPage({ families, onRenderError: () => {} }, STILL)) {
      if (text === '') publish(2);
      text += piece;
    }
    expect(text.match(/(first|second)\{.*$/gm)).toEqual(['first{store="s"} 1', 'second{store="s"} 1']);
  });

  // element-hq/synapse#20214, prometheus/node_exporter#514.
  it('omits and reports a metric that throws, and renders all the others', async () => {
    const fail = () => {
      throw new Error('broken');
    };
    const failed: string[] = [];
    const families = [
      counters('a_total', 1),
      familyOf('broken_total', () => [{ countAt: () => 0, collect: fail }]),
      familyOf('unreadable', fail),
      counters('b_total', 1),
    ];
    const text = (await collect(families, (name) => failed.push(name))).join('');
    expect(text.match(/^[a-z_]+\{/gm)).toEqual(['a_total{', 'b_total{']);
    expect(text).not.toMatch(/broken|unreadable/);
    expect(failed.sort()).toEqual(['broken_total', 'unreadable']);
  });

  it('continues when a default process metric throws or rejects', async () => {
    const registry = createProcessRegistry();
    const names = ['process_open_fds', 'process_heap_bytes'];
    for (const [index, name] of names.entries()) {
      const metric = registry.getSingleMetric(name) as unknown as { get(): unknown };
      metric.get = () => {
        if (index === 0) throw new Error('no /proc');
        return Promise.reject(new Error('no /proc'));
      };
    }
    const failed: string[] = [];
    let text = '';
    const parts = {
      families: [],
      processRegistry: registry,
      onRenderError: (name: string) => failed.push(name),
    };
    for await (const piece of renderPage(parts, STILL)) text += piece;
    expect(failed.sort()).toEqual(names.sort());
    expect(text).toContain('\nnodejs_version_info{');
  });

  it('stops when the reader stops consuming the output', async () => {
    let read = 0;
    const series: Series = {
      countAt: () => 0,
      collect: () => {
        read += 1;
        return [{ sharedLabels: { word: 'x'.repeat(PIECE_LENGTH) }, value: 0 }];
      },
    };
    const families = [familyOf('a_total', () => [series]), familyOf('b_total', () => [series])];
    for await (const _ of renderPage({ families, onRenderError: () => {} }, STILL)) break;
    await new Promise((resolve) => setImmediate(resolve));
    expect(read).toBe(1);
  });

  // Two Prometheus servers, or a person beside one. The second page of prom-client's own has NaN.
  it('shows no NaN in the Node.js process metrics for back-to-back scrapes', async () => {
    const registry = createProcessRegistry();
    await registry.metrics();
    for (let page = 0; page < 3; page += 1) expect(await registry.metrics()).not.toMatch(/ nan$/im);
  });
});
