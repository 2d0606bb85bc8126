import { createHash } from 'node:crypto';
import { loadConfig } from '../../../../../exporter/config/load.js';
import { planSettings } from '../../../../../exporter/inference/discovery/plan.js';
import { SeenKeys } from '../../../../../exporter/inference/discovery/seen-keys.js';
import { settingsText } from '../../../../../exporter/inference/discovery/settings-text.js';
import { createLockClassifier } from '../../../../../exporter/libraries/selection.js';

export const UUID = '285475da-9152-4c83-822a-67ee2f116a79';
export const range = (length: number) => Array.from({ length }, (_, at) => at);
export const bytes = (text: string) => Buffer.from(text).toString('latin1');

export function settingsOf(yaml: string, ...argv: string[]) {
  const reading = loadConfig({ argv: ['--config=c', ...argv], env: {}, readFile: () => yaml });
  if (!reading.ok) throw new Error(reading.problems.join());
  return reading.config.settings;
}

/** Feeds readings to the discovery, one after the other. */
export class Story {
  readonly seen = new SeenKeys();
  #nowMs = 0;
  #draws = 0;

  token(encoding: 'hex' | 'base64url' = 'hex'): string {
    this.#draws += 1;
    return createHash('md5').update(String(this.#draws)).digest(encoding);
  }

  set(key: string, value: string, leftMs: number | null, source: 'scan' | 'change' = 'change'): void {
    this.#nowMs += 200;
    const reply = Buffer.from(value);
    this.seen.add(
      bytes(key),
      { state: 'there', type: 'string', owner: null, reply, leftMs },
      this.#nowMs,
      source,
    );
  }

  setHash(key: string, fields: Readonly<Record<string, string>>, leftMs: number | null): void {
    this.#nowMs += 200;
    const reply = Object.entries(fields).flatMap((pair) => pair.map((text) => Buffer.from(text)));
    this.seen.add(key, { state: 'there', type: 'hash', owner: null, reply, leftMs }, this.#nowMs, 'change');
  }

  gone(key: string, afterMs = 100): void {
    this.#nowMs += afterMs;
    this.seen.add(bytes(key), { state: 'gone' }, this.#nowMs, 'change');
  }

  /** Takes and releases each key three times. */
  use(keys: readonly string[], value = () => this.token(), leftMs: number | null = 30_000): void {
    for (const key of range(3).flatMap(() => keys)) {
      this.set(key, value(), leftMs);
      this.gone(key);
    }
  }

  /** The printed file, and the settings that the exporter reads from it. */
  file() {
    const databases = [{ db: 0, plan: planSettings(this.seen.families()) }];
    const text = settingsText({ databases, gaps: [], unread: [] }, settingsOf(''));
    const settings = settingsOf(text);
    const classify = createLockClassifier({ ...settings, resources: [...settings.policies.keys()] });
    return { ...settings, text, resourceOf: (key: string) => classify(Buffer.from(key)) };
  }
}
