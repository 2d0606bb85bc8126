// Each store (monitored Redis database) has two files in `--state-dir`. One has its findings, which are detected
// incidents such as lost locks. The other, the "watch file", has its monitoring state: discovered locks, usage
// statistics and open holds.

import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock } from '../../contract/clock.js';
import { codeOf, groupBy } from '../model/basics.js';
import { type Log, logThrottle } from '../model/log.js';
import type { Revealing } from '../model/revealed.js';
import { FileClaim } from './file-claim.js';
import type { Findings } from './findings.js';
import { kindRow, SEVERITIES } from './kinds.js';
import { type KeptFinding, wholeFinding } from './list.js';
import type { ShownFinding } from './shown-finding.js';
import { readFindings, replaceFile, writeDurably, writeFinding, writeHeader } from './state-format.js';
import { readWatchFile, watchFileOf, writeWatchFile } from './watch-file.js';

/** `ok`, or why findings are not saved. */
type SavingState = keyof typeof HINTS | 'ok';

const HINTS = {
  disk_full: 'make space in --state-dir; saving resumes by itself',
  not_writable:
    '--state-dir is read-only, or the exporter’s user may not write to it; saving resumes by itself once it can',
  not_readable: 'the file is left alone: make it readable, or move it away, and restart the exporter',
  in_use: 'another exporter has the file; saving begins when it has ended, or give each its own --state-dir',
  newer_format:
    'the file is left alone: run the newer exporter that wrote it, or give this one another --state-dir',
} as const;

/** Provides and restores the content of the watch file. */
export interface SavedWatchPort {
  save(): object;
  /**
   * Restores the saved content, and returns false if it is damaged.
   * @param isStillWatched the exporter that saved the content is still running
   */
  restore(content: unknown, how: { readonly isStillWatched: boolean }): boolean;
}

interface StateFileOptions extends Revealing {
  readonly dir: string;
  readonly store: string;
  readonly maxAgeMs: number;
  readonly findings: Pick<Findings, 'list' | 'restore'>;
  /** Source of the watch file's content. Without it, only findings are saved. */
  readonly watch?: SavedWatchPort;
  readonly clock: Clock;
  readonly log: Log;
  readonly onState: (state: SavingState) => void;
  /** Called for each finding that was evicted before it was saved. */
  readonly onUnsaved: () => void;
  readonly limits?: Partial<typeof DEFAULT_STATE_LIMITS>;
}

export const DEFAULT_STATE_LIMITS = {
  /** Size limit of the findings file. A full list with all its timelines fits into three quarters of it. */
  maxBytes: 64_000_000,
  /** The file is rewritten before it has grown by more than this. */
  growthBytes: 16_000_000,
  /** Limit on the bytes that one call of `save` appends. `save` is called every second. */
  bytesPerSave: 250_000,
};

/**
 * Pause after a failed write. Also the minimum interval between two rewrites that remove findings which are too old.
 */
const PAUSE_MS = 10_000;
/**
 * Interval at which the watch file is written, if its content has changed. A crash loses the changes since the last
 * write.
 */
const WATCH_MS = 2000;
/**
 * Two findings of the same hold and kind are duplicates if they were found within this time, as happens when two
 * exporters run side by side.
 */
const SAME_FINDING_MS = 10_000;
const FINDINGS_PER_TURN = 20;
const NO_TIMELINE = { entries: [], isTimelineCut: true } as const;

/** The version of a finding that the file has. */
interface Saved {
  readonly shown: ShownFinding;
  readonly entries: number;
}

interface FileLine {
  readonly kept: KeptFinding;
  readonly text: string;
  readonly bytes: number;
  readonly saved: Saved;
}

/**
 * Saves and restores the two files of one store, so that their content survives a restart. A file error only loses
 * history: no method rejects.
 *
 * New and changed findings are appended, and so are evictions, so that a restart lists the same findings. The findings file is rewritten atomically from memory at the start, when it is
 * full, when a finding in it is too old, and after a failed write, which may have left half a line. A file that cannot
 * be read is never written. A file that another exporter is using is taken over once that exporter has exited.
 */
export class StateFile {
  #options: StateFileOptions;
  readonly #limits: typeof DEFAULT_STATE_LIMITS;
  readonly #path: string;
  readonly #claim: FileClaim;
  /** Path of the watch file. Undefined if the existing file could not be read, and so must not be overwritten. */
  #watchPath: string | undefined;
  #watch = { text: '', dueMs: Number.NEGATIVE_INFINITY };
  readonly #saved = new WeakMap<KeptFinding, Saved>();
  #state: SavingState | undefined;
  /** Expected size of the findings file. Undefined forces the next write to rewrite the whole file. */
  #bytes: number | undefined;
  #fullBytes = 0;
  /** Ids of the findings that were evicted since the last write. */
  #removed: string[] = [];
  #oldestMs = Number.POSITIVE_INFINITY;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;
  #saving: Promise<void> | undefined;
  #unsaved = 0;
  #mayLogUnsaved = logThrottle();

  constructor(options: StateFileOptions) {
    this.#options = options;
    this.#limits = { ...DEFAULT_STATE_LIMITS, ...options.limits };
    this.#path = join(options.dir, `findings-${options.store}.jsonl`);
    this.#watchPath = watchFileOf(options.dir, options.store);
    this.#claim = new FileClaim(this.#path, options.clock);
  }

  /** Undefined until {@link restore} has ended. */
  get state(): SavingState | undefined {
    return this.#state;
  }

  /** Loads the saved findings and the watch file. Call it once, before the store starts. */
  async restore(): Promise<void> {
    if (await this.#claim.take()) await this.#read();
    else this.#setState('in_use');
    await this.#readWatch();
    for (const kept of this.#options.findings.list.all()) this.#markSaved(kept);
    await this.save();
  }

  /** Writes new and changed findings, the gravest first. Call it every second. */
  save(): Promise<void> {
    this.#saving ??= this.#write(this.#limits.bytesPerSave).finally(() => {
      this.#saving = undefined;
    });
    return this.#saving;
  }

  /**
   * Writes all unsaved changes, and frees the file for other exporters. Does nothing if {@link restore} has not run.
   */
  async close(): Promise<void> {
    if (this.#state === undefined) return;
    await this.#saving;
    this.#pausedUntilMs = Number.NEGATIVE_INFINITY;
    this.#mayLogUnsaved = logThrottle();
    this.#watch.dueMs = Number.NEGATIVE_INFINITY;
    await this.#write(Number.POSITIVE_INFINITY);
    if (this.#state !== 'in_use') await this.#claim.release();
  }

  /** Rewrites the file, so that keys are saved, masked or removed as the settings now say. */
  async setRevealing({ revealKeys, showsSecrets }: Revealing): Promise<void> {
    if (revealKeys === this.#options.revealKeys && showsSecrets === this.#options.showsSecrets) return;
    while (this.#saving) await this.#saving;
    this.#options = { ...this.#options, revealKeys, showsSecrets };
    this.#bytes = undefined;
    this.#pausedUntilMs = Number.NEGATIVE_INFINITY;
    this.#watch.dueMs = Number.NEGATIVE_INFINITY;
    await this.save();
  }

  /** Called when a finding is evicted from memory. Counts it if it was never saved. */
  evicted(kept: KeptFinding): void {
    // A file that is to be rewritten needs no ids.
    if (this.#bytes !== undefined) this.#removed.push(kept.shown.id);
    // The state is undefined while the file's own findings are being restored.
    if (this.#state === undefined || this.#saved.has(kept)) return;
    this.#unsaved += 1;
    this.#options.onUnsaved();
  }

  /** Adds the findings of the file to the list. Returns false if the file must be left alone. */
  async #read(): Promise<boolean> {
    const { findings, log } = this.#options;
    const own = groupBy(
      findings.list.all().map(({ shown }) => shown),
      ({ lock }) => lock,
    );
    try {
      const saved = await readFindings(this.#path);
      if (typeof saved === 'string') {
        this.#setState(saved);
        return false;
      }
      findings.list.restoreEvicted(
        saved.evicted.filter(({ lastFoundAtMs }) => !this.#isTooOld(lastFoundAtMs)),
      );
      for (const finding of saved.findings.values())
        if (
          !this.#isTooOld(finding.foundAtMs) &&
          !own.get(finding.lock)?.some((one) => isSameFinding(one, finding))
        )
          findings.restore(finding);
      const { damagedLines } = saved;
      if (damagedLines > 0)
        log.warn('damaged lines of saved findings were skipped', { file: this.#path, damagedLines });
    } catch (error) {
      // A missing file is no error, because there is no content that could be overwritten. The first write shows
      // whether the folder is usable.
      const isMissing = ['ENOENT', 'ENOTDIR'].includes(codeOf(error));
      if (!isMissing) this.#setState('not_readable', error);
      return isMissing;
    }
    log.info('findings were restored', { file: this.#path, findings: findings.list.all().length });
    return true;
  }

  async #readWatch(): Promise<void> {
    const { watch, log } = this.#options;
    const file = this.#watchPath;
    if (watch === undefined || file === undefined) return;
    const reading = await readWatchFile(file);
    if (reading.kind === 'foreign') {
      this.#watchPath = undefined;
      log.warn('finds and open holds are not saved', { file, hint: HINTS.not_readable });
    }
    if (
      reading.kind === 'read' &&
      !watch.restore(reading.content, { isStillWatched: this.#state === 'in_use' })
    )
      log.warn('saved finds and open holds are damaged, and were skipped', { file });
  }

  /** Tries to take over the file from another exporter, and loads its findings. Returns whether that succeeded. */
  async #takeOver(): Promise<boolean> {
    if (!(await this.#claim.takeIfFree())) return false;
    this.#bytes = undefined;
    this.#watch = { text: '', dueMs: Number.NEGATIVE_INFINITY };
    if (await this.#read()) return true;
    await this.#claim.release();
    return false;
  }

  async #write(budgetBytes: number): Promise<void> {
    const nowMs = this.#options.clock.monoMs();
    this.#logUnsaved(nowMs);
    if (this.#state === 'not_readable' || this.#state === 'newer_format') return;
    if (this.#state === 'in_use' && !(await this.#takeOver())) return;
    if (!(await this.#claim.keep())) {
      this.#bytes = undefined;
      return this.#setState('in_use');
    }
    const isPaused = nowMs < this.#pausedUntilMs;
    if (this.#bytes === undefined && isPaused) return;
    try {
      const isOutdated = !isPaused && this.#isTooOld(this.#oldestMs);
      if (isOutdated) this.#pausedUntilMs = nowMs + PAUSE_MS;
      if (isOutdated || !(await this.#append(budgetBytes))) await this.#rewrite();
      await this.#writeWatch(nowMs);
      this.#setState('ok');
    } catch (error) {
      this.#bytes = undefined;
      this.#pausedUntilMs = nowMs + PAUSE_MS;
      this.#setState(
        ['ENOSPC', 'EDQUOT', 'EFBIG'].includes(codeOf(error)) ? 'disk_full' : 'not_writable',
        error,
      );
    }
  }

  async #writeWatch(nowMs: number): Promise<void> {
    const { watch } = this.#options;
    if (watch === undefined || this.#watchPath === undefined || nowMs < this.#watch.dueMs) return;
    const content = watch.save();
    const text = JSON.stringify(content);
    if (text !== this.#watch.text) await writeWatchFile(this.#watchPath, content);
    this.#watch = { text, dueMs: nowMs + WATCH_MS };
  }

  /** Appends new and changed findings, up to `budgetBytes`. Returns false if the file must be rewritten instead. */
  async #append(budgetBytes: number): Promise<boolean> {
    if (this.#bytes === undefined) return false;
    const lines: FileLine[] = [];
    const removed = this.#removed.splice(0);
    const header = removed.length > 0 ? writeHeader(this.#options.findings.list.evicted(), removed) : '';
    let bytes = 0;
    for (const kept of this.#byImportance((one) => !this.#isSaved(one))) {
      if (bytes >= budgetBytes) break;
      const line = this.#lineOf(kept);
      lines.push(line);
      bytes += line.bytes;
    }
    bytes += Buffer.byteLength(header);
    if (bytes === 0) return true;
    if (this.#bytes + bytes > this.#fullBytes) return false;
    // Somebody else may have deleted, emptied or rotated the file.
    if ((await stat(this.#path).catch(() => undefined))?.size !== this.#bytes) return false;
    await writeDurably(this.#path, 'a', [header, ...textsOf(lines)]);
    this.#record(lines, this.#bytes + bytes);
    return true;
  }

  /**
   * Rewrites the whole file from memory. Findings that do not fit into three quarters of `maxBytes` are written
   * without their timelines.
   */
  async #rewrite(): Promise<void> {
    const { maxBytes, growthBytes } = this.#limits;
    const header = writeHeader(this.#options.findings.list.evicted());
    this.#removed = [];
    const lines: FileLine[] = [];
    let bytes = Buffer.byteLength(header);
    // Evictions during the rewrite are appended afterwards.
    this.#bytes = bytes;
    for (const kept of this.#byImportance()) {
      const whole = this.#lineOf(kept);
      const line = bytes + whole.bytes <= 0.75 * maxBytes ? whole : this.#lineOf(kept, NO_TIMELINE);
      bytes += line.bytes;
      if (lines.push(line) % FINDINGS_PER_TURN === 0) await nextTurn();
    }
    await replaceFile(this.#path, [header, ...textsOf(lines)]);
    this.#fullBytes = Math.min(maxBytes, bytes + growthBytes);
    this.#oldestMs = Number.POSITIVE_INFINITY;
    this.#record(lines, bytes);
  }

  #record(lines: readonly FileLine[], bytes: number): void {
    this.#bytes = bytes;
    for (const { kept, saved } of lines) {
      this.#saved.set(kept, saved);
      this.#oldestMs = Math.min(this.#oldestMs, saved.shown.foundAtMs);
    }
  }

  /** The findings that belong in the file: the gravest first, and among those the latest. */
  #byImportance(isWanted = (_: KeptFinding) => true): KeptFinding[] {
    const order = Object.keys(SEVERITIES);
    const rankOf = ({ shown }: KeptFinding) => order.indexOf(kindRow(shown.kind).severity);
    const young = this.#options.findings.list
      .all()
      .filter((kept) => isWanted(kept) && !this.#isTooOld(kept.shown.foundAtMs));
    return young.reverse().sort((a, b) => rankOf(a) - rankOf(b));
  }

  #lineOf(kept: KeptFinding, change?: typeof NO_TIMELINE): FileLine {
    const text = writeFinding({ ...wholeFinding(kept), ...change }, this.#options);
    return { kept, text, bytes: Buffer.byteLength(text), saved: versionOf(kept) };
  }

  #markSaved(kept: KeptFinding): void {
    this.#saved.set(kept, versionOf(kept));
  }

  #isSaved(kept: KeptFinding): boolean {
    const saved = this.#saved.get(kept);
    return saved?.shown === kept.shown && saved.entries === kept.evidence.entries.length;
  }

  #isTooOld(foundAtMs: number): boolean {
    return this.#options.clock.wallMs() - foundAtMs > this.#options.maxAgeMs;
  }

  #logUnsaved(nowMs: number): void {
    if (this.#unsaved === 0 || !this.#mayLogUnsaved(nowMs)) return;
    this.#options.log.warn('findings were evicted before they could be saved', { findings: this.#unsaved });
    this.#unsaved = 0;
  }

  #setState(state: SavingState, error?: unknown): void {
    if (state === this.#state) return;
    const { log, onState } = this.#options;
    if (state !== 'ok')
      log.warn('findings are not saved', {
        reason: state,
        file: this.#path,
        error: error === undefined ? undefined : codeOf(error),
        hint: HINTS[state],
      });
    else if (this.#state !== undefined) log.info('findings are saved again', { file: this.#path });
    this.#state = state;
    onState(state);
  }
}

function isSameFinding(one: ShownFinding, other: ShownFinding): boolean {
  const isSameHold = one.lock === other.lock && one.holder.owner === other.holder.owner;
  const isAtOnce = Math.abs(one.foundAtMs - other.foundAtMs) < SAME_FINDING_MS;
  return one.id === other.id || (isSameHold && isAtOnce && one.kind === other.kind);
}

function textsOf(lines: readonly FileLine[]): string[] {
  const inOrder = lines.toReversed().sort((a, b) => a.saved.shown.foundAtMs - b.saved.shown.foundAtMs);
  return inOrder.map(({ text }) => text);
}

function versionOf({ shown, evidence }: KeptFinding): Saved {
  return { shown, entries: evidence.entries.length };
}
