import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from 'vitest';

/** Replaces the parts of an output that differ from run to run. */
export interface Mask {
  text?(text: string): string;
  /** Returns the value to record for a JSON field. */
  field?(name: string, value: unknown): unknown;
  /** Returns the value to record for a series of /metrics, or undefined to leave the series out. */
  series?(name: string, value: string): string | undefined;
  /** Replaces the labels of each picture in the web UI. */
  readonly picture?: string;
}

const LINE_WIDTH = 140;

/**
 * The outputs of one scenario, compared with a file in `recordings/`. After an intended change, run the test with
 * `RECORD=1` and read the difference in git. Nothing else writes a recording.
 */
export class Recording {
  readonly #file: URL;
  readonly #mask: Mask;
  readonly #sections: string[] = [];

  constructor(name: string, mask: Mask = {}) {
    this.#file = new URL(`recordings/${name}.txt`, import.meta.url);
    this.#mask = mask;
  }

  text(title: string, text: string): void {
    const section = `### ${title}\n${text.trimEnd()}\n`;
    this.#sections.push(this.#mask.text?.(section) ?? section);
  }

  json(title: string, json: string): void {
    const { field = (_name, value) => value } = this.#mask;
    const masked = JSON.parse(json, (name, value) => {
      const shown = field(name, value);
      return typeof shown === 'string' ? (this.#mask.text?.(shown) ?? shown) : shown;
    });
    this.text(title, outline(masked, ''));
  }

  /** Records the exporter's own series in sorted order, with one line for the buckets at which a histogram rises. */
  metrics(title: string, page: string): void {
    const { series = (_name, value) => value } = this.#mask;
    const lines = new Map<string, string>();
    const lastCounts = new Map<string, string>();
    for (const [, name = '', raw = ''] of page.matchAll(/^(redis_lock_.*) (\S+)$/gm)) {
      const value = name.includes('_build_info') ? undefined : series(name, raw);
      if (value === undefined) continue;
      const [label = '', bound] = /\ble="([^"]*)",?/.exec(name) ?? [];
      const histogram = name.replace(label, '');
      if (bound === undefined) lines.set(name, ` ${value}`);
      else if (value !== lastCounts.get(histogram)) {
        lines.set(histogram, `${lines.get(histogram) ?? ''} ≤${bound}:${value}`);
        lastCounts.set(histogram, value);
      }
    }
    const sorted = [...lines].map(([name, value]) => name + value).sort();
    this.text(title, sorted.join('\n'));
  }

  /** Records the words of a page and the targets of its links, with one line for each block or table row. */
  html(title: string, page: string): void {
    const text = page
      .replace(/<(style|head)\b.*?<\/\1>/gs, '')
      .replace(/\s+/g, ' ')
      .replace(/Version [\w.-]+,/, 'Version *,')
      .replace(/<h2>Holds against their lease.*?<\/figure>/, (chart) =>
        this.#mask.picture ? '<p>(chart)</p>' : chart,
      )
      .replace(/<svg\b.*?<\/svg>/g, (picture) => this.#mask.picture ?? picture)
      .replace(/<a\b[^>]*href="([^"]*)"[^>]*>(.*?)<\/a>/g, '[$2]($1)')
      .replace(/<\/(td|th|dt)>/g, ' | ')
      .replace(/<\/(p|h\d|tr|li|dd|div|summary|header|section|pre)>/g, '\n')
      .replace(/<[^>]*>/g, ' ');
    const lines = text.split('\n').map((line) => line.replace(/ +/g, ' ').trim());
    this.text(title, lines.filter((line) => line !== '').join('\n'));
  }

  compare(): void {
    const actual = numberFindings(this.#sections.join('\n'));
    if (process.env.RECORD === '1') writeFileSync(this.#file, actual);
    expect(actual, this.#file.pathname).toBe(readFileSync(this.#file, 'utf8'));
  }
}

/** Finding ids are random. Equal ids get equal numbers, so that references between outputs are compared too. */
function numberFindings(text: string): string {
  const numbers = new Map<string, number>();
  return text.replace(/(?<![\w.-])(?<!\d:)[0-9a-f]{12}(?![\w-])/g, (id) => {
    if (!numbers.has(id)) numbers.set(id, numbers.size + 1);
    return `<finding ${numbers.get(id)}>`;
  });
}

/** JSON for reading: fields are sorted, and share a line as far as they fit. */
function outline(value: unknown, indent: string): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const inner = `${indent}  `;
  const [open, close] = Array.isArray(value) ? '[]' : '{}';
  const parts = Array.isArray(value)
    ? value.map((item) => outline(item, inner))
    : Object.entries(value)
        .sort(([one], [other]) => (one < other ? -1 : 1))
        .map(([name, item]) => `${name}: ${outline(item, inner)}`);
  const lines: string[] = [];
  for (const part of parts) {
    const joined = `${lines.at(-1)}, ${part}`;
    const fits = lines.length > 0 && !joined.includes('\n') && inner.length + joined.length <= LINE_WIDTH;
    if (fits) lines[lines.length - 1] = joined;
    else lines.push(part);
  }
  const body = lines.join(`,\n${inner}`);
  return body.includes('\n') ? `${open}\n${inner}${body}\n${indent}${close}` : `${open}${body}${close}`;
}
