import { ResourceCap } from '../../../contract/resource.js';
import type { Note } from '../../../contract/wire/note.js';
import { discovers } from '../../config/settings.js';
import type { Loss } from '../../findings/finding.js';
import { matcherOf } from '../../libraries/patterns.js';
import type { FailoverEffect } from '../../model/events.js';
import { RECENT_MS } from '../../model/figures.js';
import { describeNote } from '../../sources/client/detectors/losses.js';
import { INTERRUPTED_MS } from '../../sources/keys/interruption.js';
import type { StoreState } from '../state.js';

/**
 * Resources that only notes have named, so that a writer cannot use up the series of the others. Notes that are too old
 * to page have their own limit.
 */
const MAX_NEW_RESOURCES = { recent: 40, old: 10 };

export interface DatedNote {
  readonly note: Note;
  /** Monotonic time at which Redis got it. */
  readonly writtenMs: number;
}

/** Selects, names and dates the losses that lock clients have noted in Redis, and hands them to `Losses`. */
export class NotedLosses {
  readonly #state: StoreState;
  readonly #startedMs: number;
  readonly #newResources = {
    recent: new ResourceCap(MAX_NEW_RESOURCES.recent),
    old: new ResourceCap(MAX_NEW_RESOURCES.old),
  };

  /** @param startedMs monotonic time of the exporter's start. An earlier run may have counted the notes from before it */
  constructor(state: StoreState, startedMs: number) {
    this.#state = state;
    this.#startedMs = startedMs;
  }

  /**
   * Creates the counter of each resource that lock clients use, because `increase()` overstates a series that begins
   * with its first loss. Call it only while notes can be read.
   */
  createSeries(): void {
    const { coverage, metrics } = this.#state;
    for (const [resource, { isMarked, hasClient }] of coverage.shown())
      if (isMarked || hasClient) metrics.countLost(resource, 'note', 0);
  }

  apply({ note, writtenMs }: DatedNote): void {
    const state = this.#state;
    const { clock, reports, losses } = state;
    const { lock, owner } = note.event;
    const key = note.keyBase64 ? Buffer.from(note.keyBase64, 'base64').toString('latin1') : state.keyOf(lock);
    const lostMs = writtenMs - note.delayMs;
    const age = clock.monoMs() - lostMs < RECENT_MS ? 'recent' : 'old';
    if (losses.isConfirmed(owner) || reports.freed.has(owner) || !this.#takes(note, key, age)) return;

    const loss = this.#lossOf(note, age);
    const atMs = Math.round(clock.wallMs() - clock.monoMs() + lostMs);
    const isNew = writtenMs >= this.#startedMs && clock.monoMs() - writtenMs < RECENT_MS;
    const failover = this.#failoverOf(note, key, lostMs);
    losses.addNote(note.event, loss, { key, atMs, isNew, isRecent: age === 'recent', failover });
    const record = key && state.coverage.all.get(state.sampling?.resourceOf(key) ?? '');
    if (record) record.hasNote = true;
  }

  /** Teams may share a Redis. `--discover` selects every lock of our client, also one that ended before it was found. */
  #takes(note: Note, key: string | undefined, age: 'recent' | 'old'): boolean {
    const { settings, sampling, ledger, noteStatus } = this.#state;
    if (ledger.hasSender(note) || (key !== undefined && sampling?.selects(key))) return true;
    const mayBeIgnored = key === undefined ? settings.ignore.length > 0 : matcherOf(settings.ignore)(key);
    if (discovers(settings) && !mayBeIgnored) return true;
    if (age === 'recent') noteStatus.skipped(key !== undefined && mayBeIgnored ? 'ignored' : 'unselected');
    return false;
  }

  /** The loss under the names that its post would get. */
  #lossOf(note: Note, age: 'recent' | 'old'): Loss {
    const { clientNames, coverage, policies } = this.#state;
    const loss = describeNote({ ...note, event: clientNames.ofNote(note, this.#state) });
    const isKnown = coverage.all.has(loss.resource) || policies.factsOf(loss.resource).isListed;
    return isKnown ? loss : { ...loss, resource: this.#newResources[age].admit(loss.resource) };
  }

  /** A loss belongs to a failover if its hold began before the failover's end, and got no new lease after it. */
  #failoverOf({ event }: Note, key: string | undefined, lostMs: number): FailoverEffect | undefined {
    const endedMs = key === undefined ? undefined : this.#state.inference?.reach.lastFailoverMs(key);
    if (endedMs === undefined || event.isAfterMaxHold || lostMs - event.sinceGrantMs > endedMs)
      return undefined;
    if (lostMs < endedMs - INTERRUPTED_MS || lostMs > endedMs + event.leaseMs) return undefined;
    return event.by === 'deadline' ? 'expired' : 'missing';
  }
}
