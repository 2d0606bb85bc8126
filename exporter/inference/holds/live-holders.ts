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

/** Looks for proof that the holder of an expired lock is alive: its process uses a lock again, or no connection closes. */
export class LiveHolders {
  readonly runs: LiveRuns;
  readonly #state: Pick<StoreState, 'metrics' | 'clock'>;
  readonly #unreleased: UnreleasedHolds;
  /** The id of each waiting hold's process. */
  readonly #waiting: BoundedMap<UnreleasedHold, string>;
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
    this.#waiting = new BoundedMap(limits.waiting ?? MAX_WAITING, (run, hold) => {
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

  /** @param connections undefined where Redis's connections show nothing about this holder */
  check(hold: UnreleasedHold, expiry: ExpiredEvent, connections?: Pick<ConnectionWatch, 'ask'>): void {
    const { facts } = hold;
    // A live holder is normal if the key may be meant to expire, or if Redis stalled or failed over.
    if (facts.meaning !== 'unreleased' || facts.mayBeRelease || expiry.disturbedBy || isDropped(facts))
      return;
    const run = runOf(expiry);
    if (run !== undefined) this.#awaitRun(hold, run);
    connections?.ask(expiry.lastWrite, (evidence) => {
      if (hold.facts.aliveUs !== undefined) return;
      this.#unreleased.add(hold, { details: { connections: evidence } });
      if (evidence === 'open') this.#seenAlive(hold, hold.endUs + CLOSING_MS * US_PER_MS);
    });
  }

  #awaitRun(hold: UnreleasedHold, run: string): void {
    const aliveUs = this.runs.aliveUs(run);
    if (aliveUs > hold.endUs) {
      this.#seenAlive(hold, aliveUs);
      return;
    }
    this.#waitingByRun.set(run, (this.#waitingByRun.get(run) ?? new Set()).add(hold));
    this.#waiting.set(hold, run);
  }

  #runAlive(run: string, aliveUs: number): void {
    for (const hold of this.#waitingByRun.get(run) ?? []) {
      if (aliveUs <= hold.endUs) continue;
      this.#stopWaiting(hold, run);
      this.#seenAlive(hold, aliveUs);
    }
  }

  #stopWaiting(hold: UnreleasedHold, run: string): void {
    const ofRun = this.#waitingByRun.get(run);
    this.#waiting.delete(hold);
    ofRun?.delete(hold);
    if (ofRun?.size === 0) this.#waitingByRun.delete(run);
  }

  #seenAlive(hold: UnreleasedHold, aliveUs: number): void {
    if (hold.facts.aliveUs === undefined) this.#unreleased.add(hold, { facts: { aliveUs } });
  }
}
