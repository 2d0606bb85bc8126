import { randomUUID } from 'node:crypto';
import { constants } from 'node:fs';
import { mkdir, open, rm, utimes, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Clock } from '../../contract/clock.js';
import { codeOf } from '../model/basics.js';
import { sleep } from '../model/sleep.js';

/** Identifies this process in the claim file. It is random, because containers reuse pids and host names. */
const PROCESS_ID = randomUUID();
/** An owner that has not touched its claim file for this long is considered dead. */
const SILENCE_MS = 3000;
const POLL_MS = 250;

/**
 * Reserves a file for this process with a claim file, `FILE.lock`, whose mtime the owner updates every second. Node.js
 * has no `flock`, and this also works across containers and machines. If the folder is not writable, claiming succeeds
 * without a claim file, because writing the reserved file fails there too. No method rejects.
 */
export class FileClaim {
  readonly #path: string;
  readonly #clock: Pick<Clock, 'setTimer' | 'monoMs'>;
  /** The mtime of another process's claim file, and the monotonic time at which this process first saw that mtime. */
  #lastSeen: { readonly touchedMs: number; readonly nowMs: number } | undefined;
  /**
   * The mtime of a claim file whose owner is dead. It is remembered, because the stale file cannot be removed while the
   * folder is not writable.
   */
  #endedMs: number | undefined;

  constructor(file: string, clock: Pick<Clock, 'setTimer' | 'monoMs'>) {
    this.#path = `${file}.lock`;
    this.#clock = clock;
  }

  /**
   * Like {@link take}, but does not wait to see whether the owner is alive. Call it every second until it returns true.
   */
  async takeIfFree(): Promise<boolean> {
    const claim = await this.#read();
    const nowMs = this.#clock.monoMs();
    if (claim === undefined) return await this.keep();
    if (claim.touchedMs !== this.#lastSeen?.touchedMs) this.#lastSeen = { touchedMs: claim.touchedMs, nowMs };
    if (nowMs - this.#lastSeen.nowMs < SILENCE_MS) return false;
    this.#endedMs = claim.touchedMs;
    return await this.keep();
  }

  /**
   * Claims the file, or returns false if a live process owns it. If the last owner crashed, this waits a few seconds to
   * be sure that it is dead.
   */
  async take(): Promise<boolean> {
    const first = await this.#read();
    for (let waitedMs = 0; first && first.id !== PROCESS_ID && waitedMs < SILENCE_MS; waitedMs += POLL_MS) {
      await sleep(this.#clock, POLL_MS);
      const now = await this.#read();
      if (now === undefined) break;
      if (now.touchedMs !== first.touchedMs) return false;
    }
    if (first?.id !== PROCESS_ID) this.#endedMs = first?.touchedMs;
    return await this.keep();
  }

  /**
   * Creates or refreshes the claim file. Call it every second. Returns false if another process has taken over, for
   * example after a long pause of this process.
   */
  async keep(): Promise<boolean> {
    const found = await this.#read();
    const hasEnded = found !== undefined && found.id !== PROCESS_ID && found.touchedMs === this.#endedMs;
    const known = hasEnded ? undefined : found;
    // An empty claim file has no owner: it is left over from a write to a full disk.
    if (known && known.id !== PROCESS_ID && known.id !== '') return false;
    try {
      if (hasEnded) await rm(this.#path, { force: true });
      await mkdir(dirname(this.#path), { recursive: true, mode: 0o700 });
      if (known?.id) await utimes(this.#path, new Date(), new Date());
      else await writeFile(this.#path, PROCESS_ID, { flag: known ? 'w' : 'wx', mode: 0o600 });
      return true;
    } catch (error) {
      // `EEXIST` means that another process may have created the claim file first. Other errors count as success.
      return codeOf(error) !== 'EEXIST' || ((await this.#read())?.id ?? PROCESS_ID) === PROCESS_ID;
    }
  }

  async release(): Promise<void> {
    if ((await this.#read())?.id === PROCESS_ID) await rm(this.#path, { force: true }).catch(() => {});
  }

  /**
   * Reads the claim file's owner and mtime. The file is opened before `stat`, because that makes a network file system
   * refresh its cached mtime.
   */
  async #read(): Promise<{ readonly id: string; readonly touchedMs: number } | undefined> {
    const file = await open(this.#path, constants.O_RDONLY | constants.O_NONBLOCK).catch(() => undefined);
    try {
      return file && { id: await file.readFile('latin1'), touchedMs: (await file.stat()).mtimeMs };
    } catch {
      return undefined;
    } finally {
      await file?.close().catch(() => {});
    }
  }
}
