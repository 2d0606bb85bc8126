import { US_PER_MS } from '../../model/basics.js';
import { BoundedMap } from '../../model/bounded-map.js';
import type { ExpiredEvent, ObservedEvent } from '../../model/events.js';
import type { OpenConnections } from '../inference-port.js';
import { isDropped } from '../losses/outcome.js';
import type { UnreleasedHold } from '../losses/unreleased-hold.js';
import type { UnreleasedHolds } from '../losses/unreleased-holds.js';
import type { StoreState } from '../state.js';
import { CLOSING_MS } from './late-holders.js';
import { LiveRuns, type RunLimits, runOf } from './live-runs.js';

/**
 * Maximum number of expired holds that wait for proof that their holder is alive. The hold of a dead process stays
 * until this limit evicts it.
 */
const MAX_WAITING = 5000;

export type LiveHolderLimits = Partial<RunLimits & { readonly waiting: number }>;

interface Sources {
  /**
   * Checks whether the holder is still connected to Redis. Undefined if connections can prove nothing about this
   * holder.
   */
  readonly connections?: Pick<OpenConnections, 'ask' | 'pages'> | undefined;
  /**
   * Whether the exporter is looking in MONITOR for a late command of this holder, and would recognise it by its lock
   * token.
   */
  readonly awaitsToken: () => boolean;
}

/** Evidence that a holder was alive at `aliveUs`. While `isWeak` returns true, it is not enough on its own. */
interface SignOfLife {
  readonly aliveUs: number;
  readonly isWeak: () => boolean;
  /** The sign is only enough for a ticket. */
  readonly isGuess?: boolean;
}

/**
 * Looks for proof that the holder of an expired lock is alive: its process uses a lock again, or no client connection
 * closes.
 *
 * While MONITOR could give better proof, by showing a command with the holder's token, two signs count as too weak on
 * their own:
 * - Open connections, because a proxy keeps them open after the holder was killed.
 * - A live process, if the lock's grant was never seen, because a failover can bring back a lock that the process had
 *   released.
 */
export class LiveHolders {
  readonly runs: LiveRuns;
  readonly #state: Pick<StoreState, 'metrics' | 'clock'>;
  readonly #unreleased: UnreleasedHolds;
  /** Expired holds that wait for their process to use a lock again, each with the id of that process (`run`). */
  readonly #waiting: BoundedMap<UnreleasedHold, { readonly run: string } & Pick<SignOfLife, 'isWeak'>>;
  /**
   * Signs of life that are too weak for now. A sign is accepted if, while MONITOR waits for the holder, the holder
   * sends a late command, or turns out not to use tokens, or MONITOR stops.
   */
  readonly #weakSigns: BoundedMap<UnreleasedHold, SignOfLife>;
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

  /** Records a change of any lock as possible proof that its holder's process is alive. */
  changeRead(event: ObservedEvent): void {
    const run = runOf(event);
    if (run === undefined) return;
    this.#state.metrics.countOverruns(event.resource, 0);
    this.runs.observed(run, event, this.#state.clock.monoMs());
  }

  /** Accepts the signs of life that have become valid since the last call. Call it every second. */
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
      // A sign from the holder's process that is already waiting is the better one.
      if (evidence !== 'open' || this.#weakSigns.has(hold)) return;
      const aliveUs = hold.endUs + CLOSING_MS * US_PER_MS;
      this.#seenAlive(hold, { aliveUs, isWeak: awaitsToken, isGuess: !connections.pages });
    });
  }

  #awaitRun(hold: UnreleasedHold, run: string, isWeak: SignOfLife['isWeak']): void {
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

  #seenAlive(hold: UnreleasedHold, sign: SignOfLife): void {
    const { aliveUs, isWeak, isGuess } = sign;
    this.#weakSigns.delete(hold);
    if (hold.facts.aliveUs !== undefined) return;
    const facts = isGuess ? { connectedUs: aliveUs } : { aliveUs };
    if (hold.facts.hasLateCommand || !isWeak()) this.#unreleased.add(hold, { facts });
    else if (hold.length === undefined) this.#weakSigns.set(hold, sign);
  }
}
