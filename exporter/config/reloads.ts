import type { Clock } from '../../contract/clock.js';
import { sleep } from '../model/sleep.js';
import { type ConfigReading, type ConfigSources, type LoadConfig, settingsPath } from './resolve.js';

/** Debounce time: a reload starts once there has been no new signal and no change to the file for this long. */
const QUIET_MS = 200;
const MAX_WAITS = 15;

/** Reloads the settings on a signal. A burst of signals causes one reload, and a half-written file is refused. */
export class Reloads {
  readonly #sources: ConfigSources & { readonly clock: Clock };
  readonly #loadConfig: LoadConfig;
  readonly #apply: (reading: ConfigReading) => Promise<void>;
  readonly #path: string | undefined;
  /** The content of the settings file when it was last loaded successfully. */
  #text: string | undefined;
  #isAsked = false;
  #isRunning = false;

  /** @param apply never rejects */
  constructor(
    sources: ConfigSources & { readonly clock: Clock },
    loadConfig: LoadConfig,
    apply: (reading: ConfigReading) => Promise<void>,
  ) {
    this.#sources = sources;
    this.#loadConfig = loadConfig;
    this.#apply = apply;
    this.#path = settingsPath(sources);
    this.#text = this.#read();
  }

  async ask(): Promise<void> {
    this.#isAsked = true;
    if (this.#isRunning) return;
    this.#isRunning = true;
    while (this.#isAsked) await this.#apply(await this.#load());
    this.#isRunning = false;
  }

  async #load(): Promise<ConfigReading> {
    const { clock, readFile } = this.#sources;
    let [text, isChanging] = [this.#read(), false];
    for (let waits = 0; waits < MAX_WAITS && (this.#isAsked || isChanging); waits += 1) {
      this.#isAsked = false;
      await sleep(clock, QUIET_MS);
      const before = text;
      text = this.#read();
      isChanging = text !== before;
    }
    const problem = isChanging ? 'is still being written' : whyIncomplete(text, this.#text);
    if (problem) return { ok: false, problems: [`--config ${this.#path} ${problem}`], warnings: [] };
    const reading = this.#loadConfig({
      ...this.#sources,
      readFile: (path) => (path === this.#path && text) || readFile(path),
    });
    if (reading.ok) this.#text = text;
    return reading;
  }

  #read(): string | undefined {
    try {
      return this.#path === undefined ? undefined : this.#sources.readFile(this.#path);
    } catch {
      return undefined;
    }
  }
}

/**
 * Returns why the file looks half written, or undefined. It cannot detect a file that is cut after a whole line, which
 * looks as if its last entries were removed on purpose.
 */
function whyIncomplete(text: string | undefined, before = ''): string | undefined {
  if (text === undefined || text === before) return undefined;
  const last = settingLines(text).at(-1);
  if (last === undefined)
    return settingLines(before).length > 0
      ? 'has no settings; write {} to reload with the defaults'
      : undefined;
  const isCut = before.startsWith(text) && /^[^\r\n][^\s#]/.test(before.slice(text.length - 1));
  const isOpen = last.endsWith(':') && last !== settingLines(before).at(-1);
  return isCut || isOpen ? 'ends in the middle of a setting, so it looks half written' : undefined;
}

function settingLines(text: string): string[] {
  const lines = text.split(/[\r\n]/).map((line) => line.replace(/(?:^|\s)#.*/, '').trim());
  return lines.filter((line) => line !== '' && line !== '---');
}
