import { US_PER_MS } from '../../model/basics.js';
import { BoundedMap } from '../../model/bounded-map.js';
import type { ExpiredEvent, ObservedEvent } from '../../model/events.js';
import type { StoreState } from '../../store/state.js';
import type { UnreleasedHold } from '../../store/unreleased/hold.js';
import { isDropped } from '../../store/unreleased/outcome.js';
import type { UnreleasedHolds } from '../../store/unreleased/unreleased-holds.js';
import { CLOSING_MS, type ConnectionWatch } from '../connections/connection-watch.js';
import { LiveRuns, type RunLimits, runOf } from './live-runs.js';

/** Expired holds that wait for a sign of life. If the process is dead, its hold waits until it is evicted. */
const MAX_WAITING = 5000;

export type LiveHolderLimits = Partial<RunLimits & { readonly waiting: number }>;

interface Sources {
  /** Undefined where Redis's connections show nothing about this holder. */
  readonly connections?: Pick<ConnectionWatch, 'ask'> | undefined;
  /** Whether the trace looks for this holder, and would know it by its token. */
  readonly awaitsToken: () => boolean;
}

/** A sign of life that does not count while `isWeak`. */
interface Sign {
  readonly aliveUs: number;
  readonly isWeak: () => boolean;
}

/**
 * Looks for proof that the holder of an expired lock is alive: its process uses a lock again, or no connection closes.
 * Where the trace awaits the holder's token, two signs are too weak alone: open connections, which a proxy keeps for a
 * killed holder, and a living process whose grant was never seen, because a failover can bring back a released lock.
 */
export class LiveHolders {
  readonly runs: LiveRuns;
  readonly #state: Pick<StoreState, 'metrics' | 'clock'>;
  readonly #unreleased: UnreleasedHolds;
  /** The id of each waiting hold's process. */
  readonly #waiting: BoundedMap<UnreleasedHold, { readonly run: string } & Pick<Sign, 'isWeak'>>;
  /** Signs that count if, within the trace's wait, their holder comes back or turns out to send no token, or the trace is off. */
  readonly #weakSigns: BoundedMap<UnreleasedHold, Sign>;
  readonly #waitingByRun = new Map<string, Set<UnreleasedHold>>();

  constructor(
    state: Pick<StoreState, 'metrics' | 'clock'>,
    unreleased: UnreleasedHolds,
    limits: LiveHolderLimits = {},
  ) {
    const onEvicted = () => state.metrics.count('exporter_ledger_evicted_total', 1, 'overruns');
    this.#state = state;
    this.#unreleased = unreleased;
    this.runs = new LiveRuns({ limits, onAlive: (run, aliveUs) => this.#runAlive(run, aliveUs), onEvicted });
    this.#weakSigns = new BoundedMap(MAX_WAITING, onEvicted);
    this.#waiting = new BoundedMap(limits.waiting ?? MAX_WAITING, ({ run }, hold) => {
      this.#stopWaiting(hold, run);
      onEvicted();
    });
  }

  /** Takes any change of a lock as a possible sign of life. */
  changeRead(event: ObservedEvent): void {
    const run = runOf(event);
    if (run === undefined) return;
    this.#state.metrics.countOverruns(event.resource, 0);
    this.runs.observed(run, event, this.#state.clock.monoMs());
  }

  /** Call it every second. */
  tick(nowMs: number): void {
    this.runs.tick(nowMs);
    for (const [hold, sign] of [...this.#weakSigns]) this.#seenAlive(hold, sign);
  }

  check(hold: UnreleasedHold, expiry: ExpiredEvent, { connections, awaitsToken }: Sources): void {
    const { facts } = hold;
    // A live holder is normal if the key may be meant to expire, or if Redis stalled or failed over.
    if (facts.meaning !== 'unreleased' || facts.mayBeRelease || expiry.disturbedBy || isDropped(facts))
      return;
    const run = runOf(expiry);
    if (run !== undefined) this.#awaitRun(hold, run, expiry.holdMs === undefined ? awaitsToken : () => false);
    connections?.ask(expiry.lastWrite, (evidence) => {
      if (hold.facts.aliveUs !== undefined) return;
      this.#unreleased.add(hold, { details: { connections: evidence } });
      if (evidence === 'open')
        this.#seenAlive(hold, { aliveUs: hold.endUs + CLOSING_MS * US_PER_MS, isWeak: awaitsToken });
    });
  }

  #awaitRun(hold: UnreleasedHold, run: string, isWeak: Sign['isWeak']): void {
    const aliveUs = this.runs.aliveUs(run);
    if (aliveUs > hold.endUs) {
      this.#seenAlive(hold, { aliveUs, isWeak });
      return;
    }
    this.#waitingByRun.set(run, (this.#waitingByRun.get(run) ?? new Set()).add(hold));
    this.#waiting.set(hold, { run, isWeak });
  }

  #runAlive(run: string, aliveUs: number): void {
    for (const hold of this.#waitingByRun.get(run) ?? []) {
      const waiting = this.#waiting.get(hold);
      if (waiting === undefined || aliveUs <= hold.endUs) continue;
      this.#stopWaiting(hold, run);
      this.#seenAlive(hold, { aliveUs, isWeak: waiting.isWeak });
    }
  }

  #stopWaiting(hold: UnreleasedHold, run: string): void {
    const ofRun = this.#waitingByRun.get(run);
    this.#waiting.delete(hold);
    ofRun?.delete(hold);
    if (ofRun?.size === 0) this.#waitingByRun.delete(run);
  }

  #seenAlive(hold: UnreleasedHold, sign: Sign): void {
    const { aliveUs, isWeak } = sign;
    this.#weakSigns.delete(hold);
    if (hold.facts.aliveUs !== undefined) return;
    if (hold.facts.hasLateCommand || !isWeak()) this.#unreleased.add(hold, { facts: { aliveUs } });
    else if (hold.length === undefined) this.#weakSigns.set(hold, sign);
  }
}
