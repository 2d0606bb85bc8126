import { ownerDigest } from '../../../contract/lock-id.js';
import { MAX_NOTES, NOTES_TTL_MS } from '../../../contract/loss-notes.js';
import { ResourceCap } from '../../../contract/resource.js';
import type { Note } from '../../../contract/wire/note.js';
import type { RejectReason } from '../../../contract/wire/refusals.js';
import { discovers } from '../../config/settings.js';
import type { Loss } from '../../findings/finding.js';
import { matcherOf } from '../../libraries/patterns.js';
import { BoundedMap } from '../../model/bounded-map.js';
import type { FailoverEffect } from '../../model/events.js';
import { RECENT_MS } from '../../model/figures.js';
import { describeNote } from '../../sources/client/detectors/losses.js';
import { INTERRUPTED_MS } from '../../sources/keys/interruption.js';
import { RECONNECT_MS, type StreamEntry } from '../../sources/notes/note-stream.js';
import { readNote } from '../../sources/notes/read-note.js';
import type { StoreState } from '../state.js';

/** The stream is read at every second tick, unless a note is expected. */
const IDLE_TICKS = 2;
/** Time that a client's post gets to come before its note. */
const POST_MS = 3000;
/** An id that is further ahead of Redis's clock does not date its note. */
const MAX_AHEAD_MS = 1000;
/**
 * Resources that only notes have named, so that a writer cannot use up the series of the others. Notes that are too old
 * to page have their own limit.
 */
const MAX_NEW_RESOURCES = { recent: 40, old: 10 };

interface DatedNote {
  readonly note: Note;
  /** Monotonic time at which Redis got it. */
  readonly writtenMs: number;
}

/** Reads the notes of one store, checks them, and hands each to `Losses` once better evidence has had time to arrive. */
export class NoteIntake {
  readonly #state: StoreState;
  readonly #startedMs: number;
  readonly #newResources = {
    recent: new ResourceCap(MAX_NEW_RESOURCES.recent),
    old: new ResourceCap(MAX_NEW_RESOURCES.old),
  };
  /** Entries that were read, because the stream repeats them after a reconnect or a reload. */
  readonly #seen = new BoundedMap<string, true>(2 * MAX_NOTES);
  /** Bounded by the entries of the few readings within the longest wait. */
  readonly #pending = new Set<DatedNote & { readonly dueMs: number }>();
  #ticks = 0;
  #isReading = false;
  #isStopped = false;

  /** @param startedMs monotonic time of the exporter's start. An earlier run may have counted the notes from before it */
  constructor(state: StoreState, startedMs: number) {
    this.#state = state;
    this.#startedMs = startedMs;
  }

  /** Call it every second. @param isExpected Redis has just shown a client's hold ending without a release */
  tick({ isExpected }: { readonly isExpected: boolean }): void {
    const { clock, onInternalError } = this.#state;
    this.#applyDue(clock.monoMs());
    this.#ticks -= 1;
    if (!this.#isReading && (isExpected || this.#ticks <= 0))
      this.#read().catch((error) => onInternalError(error, 'client'));
  }

  /** Applies the waiting notes, and takes no more. */
  stop(): void {
    this.#isStopped = true;
    this.#applyDue(Infinity);
  }

  async #read(): Promise<void> {
    const { sampling, clock, noteStatus, coverage, metrics } = this.#state;
    // While samples fail, Redis is not asked anything else.
    if (sampling?.notes === undefined || sampling.sampler.state().status !== 'ok') return;
    const { notes } = sampling;
    const before = notes.state;
    this.#ticks = IDLE_TICKS;
    this.#isReading = true;
    const entries = await notes.read().finally(() => {
      this.#isReading = false;
    });
    if (this.#isStopped) return;
    if (notes.state !== before && notes.state === 'wrong_type') this.#reject('wrong_type');
    if (notes.state !== before && notes.state === 'too_large') this.#reject('out_of_range');
    // Create the counters early, because `increase()` overstates a series that begins with its first loss.
    for (const [resource, { isMarked, hasClient }] of notes.state === 'ok' ? coverage.shown() : [])
      if (isMarked || hasClient) metrics.countLost(resource, 'note', 0);
    for (const entry of entries) this.#add(entry);
    this.#applyDue(clock.monoMs());
    noteStatus.log();
  }

  #add({ id, json, ageMs, isAfterReconnect }: StreamEntry): void {
    const { clock } = this.#state;
    const name = `${id} ${ownerDigest(json ?? '')}`;
    if (this.#seen.has(name)) return;
    this.#seen.set(name, true);
    const note = readNote(json);
    if (typeof note === 'string') {
      // Otherwise each start of the exporter would report missing events for as long as the entry exists.
      if (ageMs < RECENT_MS) this.#reject(note);
      return;
    }
    const agoMs = Math.max(
      0,
      ageMs < -MAX_AHEAD_MS ? clock.wallMs() - note.event.atMs - note.delayMs : ageMs,
    );
    if (agoMs + note.delayMs > NOTES_TTL_MS) return;
    const writtenMs = clock.monoMs() - agoMs;
    const earliestMs = clock.monoMs() + (isAfterReconnect ? RECONNECT_MS : 0);
    this.#pending.add({ note, writtenMs, dueMs: Math.max(earliestMs, writtenMs + this.#waitMs(note)) });
  }

  #waitMs(note: Note): number {
    const { ledger, settings } = this.#state;
    // A Redlock writes to all its masters, and the store that it names should take the note.
    if (note.event.form === 'redlock' && note.store !== settings.store) return 2 * POST_MS;
    // A client that posts here has reported the grant by now, unless that is young too.
    return ledger.hasSender(note) ? POST_MS : POST_MS / 2 - note.event.sinceGrantMs;
  }

  #applyDue(nowMs: number): void {
    for (const next of this.#pending) {
      if (next.dueMs > nowMs) continue;
      this.#pending.delete(next);
      this.#apply(next);
    }
  }

  #apply({ note, writtenMs }: DatedNote): void {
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

  /** Valid notes stay out of these counters, whose sums must match those of the clients' emitters. */
  #reject(reason: RejectReason): void {
    const { metrics } = this.#state;
    metrics.count('exporter_events_received_total', 1);
    metrics.count('exporter_events_rejected_total', 1, reason);
  }
}
