import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock, Timer } from '../../../contract/clock.js';
import { READY_MS } from '../../redis/connection.js';
import type { SweptKey } from '../client/held-keys.js';
import type { KnownKey } from '../keys/known-key.js';
import { NotableKeys, type SampledLock, sampledLock, sweptKey } from '../keys/sampled-lock.js';
import { SnapshotBuilder } from '../keys/snapshot.js';
import { RepeatedSample, type StartSchedule } from '../schedule.js';
import type {
  DownReason,
  SampleGaps,
  SampleOutcome,
  SamplePort,
  SampleSource,
  SkipReason,
} from './sample.js';
import type { SweepCounts } from './sweep.js';

export interface SamplerOptions {
  readonly store: string;
  readonly source: SampleSource;
  /** Calls back each time a connection works again. */
  readonly onReady: (callback: () => void) => void;
  readonly schedule: StartSchedule;
  readonly deadlineMs: number;
  readonly clock: Clock;
  readonly port: SamplePort;
  /** Called for an internal error. The affected sample counts as failed with reason `other`. */
  readonly onInternalError: (error: unknown) => void;
  /**
   * Called when sampling starts to fail or to work, or when the reasons why it misses keys change; not for each sample.
   * @param refusal why the server refused the failed sample, without keys
   */
  readonly onChange?: (state: SamplerState, before: SamplerState, refusal?: string) => void;
}

export interface LastSample extends SweepCounts, SampleGaps {
  readonly takenAtMs: number;
  readonly durationMs: number;
  /** Whether the sample missed keys. */
  readonly truncated: boolean;
  /** Number of known lock keys. If a full SCAN takes several samples, this includes the keys from the earlier ones. */
  readonly known: number;
}

/** State of the sampler. `stale`: the next sample is overdue, and the last one was withdrawn. */
export interface SamplerState {
  readonly status: 'starting' | 'ok' | 'failed' | 'stale' | 'stopped';
  /** Why there is no good sample; undefined when there is one. */
  readonly reason: DownReason | undefined;
  /** Addresses of servers that did not answer. Empty unless the reason is `cluster_down`; undefined while samples work. */
  readonly failedNodes?: readonly string[] | undefined;
  /** The last good sample, also while later ones fail. */
  readonly last: LastSample | undefined;
  /** Number of skipped samples. */
  readonly skippedTicks: number;
  /** Number of failed samples. */
  readonly failedLooks: number;
}

export interface SampledLocks {
  readonly matching: number;
  readonly locks: readonly SampledLock[];
}

/** Keys added up in one turn of the event loop, so that the turn stays short. */
const KEYS_PER_TURN = 10_000;
const SOON_MS = 50;

/** Samples the lock keys of one Redis on a schedule. Nothing is sent before `start()`. */
export class Sampler {
  readonly #options: SamplerOptions;
  #state: SamplerState = {
    status: 'starting',
    reason: 'starting',
    last: undefined,
    skippedTicks: 0,
    failedLooks: 0,
  };
  readonly #samples: RepeatedSample;
  #staleTimer: Timer | undefined;
  #extraSampleTimer: Timer | undefined;
  readonly #stopping = new AbortController();

  constructor(options: SamplerOptions) {
    this.#options = options;
    this.#samples = new RepeatedSample(
      {
        schedule: options.schedule,
        onBusy: () => this.#skip('busy'),
        onInternalError: (error) => this.#failOnInternalError(error),
      },
      () => this.#sample(),
    );
  }

  /** Starts the schedule and takes the first sample at once. */
  start(): void {
    const { port, onReady } = this.#options;
    port.withdrawSample('starting');
    this.#samples.start();
    // After a reconnect, do not wait for the next tick.
    onReady(() => {
      if (this.#state.status === 'failed') void this.#samples.run();
    });
    void this.#samples.run();
  }

  /** Ends the schedule and waits for the running sample, which ends within one command's time limit. Never rejects. */
  async stop(): Promise<void> {
    this.#staleTimer?.cancel();
    this.#extraSampleTimer?.cancel();
    this.#stopping.abort();
    this.#state = { ...this.#state, status: 'stopped' };
    await this.#samples.stop();
  }

  /** Runs a sample, unless one is running or the budget of server time is used up. Never rejects. */
  tick(): Promise<void> {
    return this.#samples.tick();
  }

  /** Runs an extra sample as soon as the budget of server time allows. */
  sampleSoon(): void {
    const { clock, source } = this.#options;
    if (this.#stopping.signal.aborted) return;
    this.#extraSampleTimer ??= clock.setTimer(
      () => {
        this.#extraSampleTimer = undefined;
        if (this.#samples.isRunning || source.waitMs() > 0) this.sampleSoon();
        else void this.#samples.run();
      },
      Math.max(SOON_MS, source.waitMs()),
    );
  }

  state(): SamplerState {
    return this.#state;
  }

  /**
   * The locks of the current sample, for comparison with what lock clients report. Empty while there is no good sample.
   */
  *sweptKeys(): Iterable<SweptKey> {
    if (this.#state.status !== 'ok') return;
    const { source, clock } = this.#options;
    for (const key of source.view.values()) yield sweptKey(key, clock.monoMs());
  }

  /**
   * Lists up to `limit` held locks of the current sample, of one resource or of all: first those without expiry, then the
   * longest held. `matching` also counts the locks beyond the limit.
   */
  find(resource: string | undefined, limit: number): SampledLocks {
    const { store, clock, source } = this.#options;
    if (this.#state.status !== 'ok') return { matching: 0, locks: [] };
    const notable = new NotableKeys(limit);
    let matching = 0;
    for (const key of source.view.values()) {
      if (resource !== undefined && key.resource !== resource) continue;
      if (source.view.holdStateOf(key) === 'released') continue;
      matching += 1;
      notable.add(key);
    }
    return { matching, locks: notable.list().map((key) => sampledLock(key, store, clock.monoMs())) };
  }

  /** Looks up held locks in the current sample. @param keys as Redis stores them */
  findKeys(keys: readonly Buffer[]): SampledLocks {
    const { store, clock, source } = this.#options;
    if (this.#state.status !== 'ok') return { matching: 0, locks: [] };
    const locks = keys
      .map((key) => source.view.find(key.toString('latin1')))
      .filter((key) => key !== undefined)
      .filter((key) => source.view.holdStateOf(key) !== 'released')
      .map((key) => sampledLock(key, store, clock.monoMs()));
    return { matching: locks.length, locks };
  }

  async #sample(): Promise<void> {
    const { clock, source } = this.#options;
    if (this.#stopping.signal.aborted) return;
    if (source.waitMs() > 0) {
      this.#skip('duty');
      return;
    }
    const startMs = clock.monoMs();
    const outcome = await source.sample(this.#stopping.signal);
    // During shutdown nothing is published or withdrawn, because the last sample is still valid.
    if (this.#state.status === 'stopped' || outcome.kind === 'stopped') return;
    if (outcome.kind === 'failed') this.#fail(outcome);
    else await this.#succeed(outcome, startMs);
  }

  #skip(reason: SkipReason): void {
    if (this.#state.status === 'stopped') return;
    this.#state = { ...this.#state, skippedTicks: this.#state.skippedTicks + 1 };
    this.#options.port.sampleSkipped(reason);
  }

  /** An internal error fails one sample, but neither the process nor later samples. */
  #failOnInternalError(error: unknown): void {
    const { onInternalError, source } = this.#options;
    onInternalError(error);
    try {
      source.forget();
      if (this.#state.status !== 'stopped') this.#fail({ kind: 'failed', reason: 'other' });
    } catch (another) {
      onInternalError(another);
    }
  }

  #fail({ reason, refusal, failedNodes = [] }: SampleOutcome & { kind: 'failed' }): void {
    const { port } = this.#options;
    this.#staleTimer?.cancel();
    const failedLooks = this.#state.failedLooks + 1;
    // Update the state first, so that it is correct even if the port or a listener throws.
    const announce = this.#setState({ status: 'failed', reason, failedNodes, failedLooks }, refusal);
    port.sampleError(reason);
    port.withdrawSample(reason);
    announce();
  }

  async #succeed(outcome: SampleOutcome & { kind: 'good' }, startMs: number): Promise<void> {
    const { clock, port, source } = this.#options;
    const summaries = new SnapshotBuilder();
    const isHeld = (key: KnownKey) => source.view.holdStateOf(key) === 'held';
    let known = 0;
    for (const key of source.view.values()) {
      summaries.add(key, isHeld);
      known += 1;
      if (known % KEYS_PER_TURN === 0) await nextTurn();
    }
    if (this.#state.status === 'stopped') return;
    const { counts, incomplete, faults, failedNodes, evictionPolicy } = outcome;
    const truncated = incomplete.length > 0;
    const takenAtMs = clock.wallMs();
    const monoMs = clock.monoMs();
    const durationMs = monoMs - startMs;
    const resources = summaries.finish({ wallMs: takenAtMs, monoMs });
    port.publishSample({
      takenAtMs,
      durationMs,
      truncated,
      incomplete,
      failedNodes: failedNodes.length,
      unreadableKeys: counts.unreadable,
      ignoredKeys: counts.ignored,
      libraries: summaries.libraries,
      resources,
    });
    for (const reason of faults) port.sampleError(reason);
    if (counts.unreadable > 0) port.sampleError('no_permission');
    const gaps = { incomplete, faults, failedNodes, ...(evictionPolicy && { evictionPolicy }) };
    const last = { ...counts, takenAtMs, durationMs, truncated, ...gaps, known };
    this.#restartStaleTimer();
    this.#setState({ status: 'ok', reason: undefined, failedNodes: undefined, last })();
  }

  /**
   * Restarts the timer that marks the sample as stale if no new one arrives. The timeout allows for the wait for the
   * budget of server time, the wait for the next tick, and the duration of the next sample.
   */
  #restartStaleTimer(): void {
    const { clock, source, deadlineMs } = this.#options;
    const gapMs = this.#samples.msToNext();
    const dueMs = source.waitMs() + 2 * gapMs + READY_MS + 2 * deadlineMs;
    this.#staleTimer?.cancel();
    this.#staleTimer = clock.setTimer(() => this.#markStale(), dueMs);
  }

  #markStale(): void {
    this.#options.port.withdrawSample('stale');
    this.#setState({ status: 'stale', reason: 'stale' })();
  }

  /**
   * Changes the state. Returns a function that calls `onChange` if needed, so that the caller decides when to notify.
   */
  #setState(to: Partial<SamplerState>, refusal?: string): () => void {
    const before = this.#state;
    this.#state = { ...before, ...to };
    const { status, reason, last } = this.#state;
    const isSame =
      status === before.status && reason === before.reason && gapsOf(last) === gapsOf(before.last);
    return isSame ? () => {} : () => this.#options.onChange?.(this.#state, before, refusal);
  }
}

/**
 * Summarises why a sample may have missed keys, as a string to compare with the previous sample's. It leaves out
 * `time_limit`, which can come and go from one sample to the next.
 */
function gapsOf(last: LastSample | undefined): string {
  const lasting = last?.incomplete.filter((reason) => reason !== 'time_limit') ?? [];
  return [...lasting, ...(last?.failedNodes ?? []), last?.evictionPolicy].join();
}
