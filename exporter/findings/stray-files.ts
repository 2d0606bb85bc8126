import { readdir, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { z } from 'zod';
import type { Clock, Timer } from '../../contract/clock.js';
import type { Settings } from '../config/settings.js';
import { codeOf } from '../model/basics.js';
import type { Log } from '../model/log.js';
import { isRevealedWhole, type Revealing } from '../model/revealed.js';
import { FileClaim } from './file-claim.js';
import { readFindings, replaceFile, writeFinding, writeHeader } from './state-format.js';
import { readWatchFile, watchFileOf, writeWatchFile } from './watch-file.js';

export type StraySettings = Pick<Settings, 'stateDir' | 'stateMaxAgeMs'> & Revealing;

type RunningStores = Pick<ReadonlySet<string>, 'has'>;

const FILE = /^(?:findings|watch)-(.+)\.jsonl$/;
const watchSchema = z.looseObject({
  finds: z.looseObject({ locks: z.array(z.looseObject({ usedAtMs: z.number() })) }).optional(),
  holds: z.array(z.looseObject({ key: z.string() })),
});
const PAUSE_MS = { shortest: 10_000, longest: 3_600_000 };

/**
 * Cleans up the files in `--state-dir` whose store (monitored database) was renamed or removed. It deletes saved
 * findings (incidents) that are older than `--state-max-age`, and removes or masks keys as `--reveal-keys` says. No
 * method rejects.
 */
export class StrayFiles {
  readonly #clock: Clock;
  readonly #log: Log;
  #running: Promise<void> = Promise.resolve();
  #timer: Timer | undefined;
  #isStopped = true;

  constructor({ clock, log }: { readonly clock: Clock; readonly log: Log }) {
    this.#clock = clock;
    this.#log = log;
  }

  /**
   * Cleans up now, and again whenever a saved finding becomes too old.
   * @param stores a live view of the running stores, whose files are skipped
   */
  start(settings: StraySettings, stores: RunningStores): void {
    const { stateDir } = settings;
    if (stateDir === undefined) return;
    this.#isStopped = false;
    this.#running = this.#tidyAll(stateDir, settings, stores).then((dueAtMs) => {
      const pauseMs = Math.min(PAUSE_MS.longest, Math.max(PAUSE_MS.shortest, dueAtMs - this.#clock.wallMs()));
      if (!this.#isStopped) this.#timer = this.#clock.setTimer(() => this.start(settings, stores), pauseMs);
    });
  }

  /** Stops cleaning up, and waits for a pass that is in progress. Call it before a store opens its file. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#timer?.cancel();
    await this.#running;
  }

  /**
   * Cleans up the files of all stores that are not running. Returns the wall time at which the next saved entry becomes
   * too old.
   */
  async #tidyAll(dir: string, settings: StraySettings, stores: RunningStores): Promise<number> {
    const names: string[] = await readdir(dir).catch(() => []);
    const strays = new Set(names.flatMap((name) => FILE.exec(name)?.[1] ?? []));
    let dueAtMs = Number.POSITIVE_INFINITY;
    for (const store of [...strays].filter((name) => !stores.has(name))) {
      const file = join(dir, `findings-${store}.jsonl`);
      const claim = new FileClaim(file, this.#clock);
      if (!(await claim.take())) continue;
      try {
        dueAtMs = Math.min(dueAtMs, await this.#tidyWatch(watchFileOf(dir, store), settings));
        if (names.includes(basename(file))) dueAtMs = Math.min(dueAtMs, await this.#tidy(file, settings));
      } catch (error) {
        this.#log.warn('the findings of a former store cannot be tidied', { file, error: codeOf(error) });
      }
      await claim.release();
    }
    return dueAtMs;
  }

  /**
   * Deletes a `watch-*.jsonl` file once all discovered locks in it have been unused for `--state-max-age`. Returns the
   * wall time at which that is due.
   */
  async #tidyWatch(file: string, settings: StraySettings): Promise<number> {
    const reading = await readWatchFile(file);
    if (reading.kind !== 'read') return Number.POSITIVE_INFINITY;
    const { data: content } = watchSchema.safeParse(reading.content);
    const dueAtMs =
      Math.max(0, ...(content?.finds?.locks.map(({ usedAtMs }) => usedAtMs) ?? [])) + settings.stateMaxAgeMs;
    if (content === undefined || dueAtMs <= this.#clock.wallMs()) {
      await rm(file);
      return Number.POSITIVE_INFINITY;
    }
    const holds = content.holds.filter(({ key }) => isRevealedWhole(key, settings));
    if (holds.length < content.holds.length) await writeWatchFile(file, { ...content, holds });
    return dueAtMs;
  }

  async #tidy(file: string, settings: StraySettings): Promise<number> {
    const sinceMs = this.#clock.wallMs() - settings.stateMaxAgeMs;
    let isOutdated = false;
    const saved = await readFindings(file, (finding) => {
      isOutdated ||=
        finding.foundAtMs < sinceMs || writeFinding(finding, settings) !== `${JSON.stringify(finding)}\n`;
    });
    if (typeof saved === 'string') return Number.POSITIVE_INFINITY;
    const findings = [...saved.findings.values()].filter(({ foundAtMs }) => foundAtMs >= sinceMs);
    if (findings.length === 0) await rm(file);
    else if (isOutdated || saved.damagedLines > 0)
      await replaceFile(file, [
        writeHeader(saved.evicted),
        ...findings.map((one) => writeFinding(one, settings)),
      ]);
    return findings.reduce((least, one) => Math.min(least, one.foundAtMs), Infinity) + settings.stateMaxAgeMs;
  }
}
