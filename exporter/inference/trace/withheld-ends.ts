import type { Conclusion, KnownHold, TracedHold } from './events.js';
import type { KeyHolders } from './seeding.js';

export interface WithheldEndsOptions {
  readonly pass: (event: Conclusion) => void;
  /** Asks for the key's current holders to be read. The result arrives through `reached`. */
  readonly read: (key: string) => void;
  readonly reinstate: (hold: KnownHold) => void;
  /** Whether keys can move to another master. */
  readonly isCluster: () => boolean;
  /** Called in place of `pass`, with the hold's last event, if another master has its key. */
  readonly onMoved: (event: HoldEvent) => void;
}

type HoldEvent = Conclusion & { readonly hold: TracedHold };

/**
 * Holds back two kinds of events until a read of the key has verified them, because the tracer infers them only from
 * commands that are absent from the MONITOR stream:
 *
 * - A lock `vanished` before its expiry, inferred from a script of its holder that wrote nothing. But MONITOR also
 *   leaves out a write that Redis refuses, as with `min-replicas-to-write`, and the holder then still has the lock.
 * - In a cluster, a lock expired, or its holder sent no release afterwards (`silent`). But the slot may have moved, so
 *   that the holder's commands go to another master.
 */
export class WithheldEnds {
  readonly #options: WithheldEndsOptions;
  /**
   * The withheld events by key, then by owner. The first of each list needs verifying, and the others wait behind it.
   */
  readonly #withheld = new Map<string, Map<string, HoldEvent[]>>();

  constructor(options: WithheldEndsOptions) {
    this.#options = options;
  }

  /** Takes each event of the tracer. */
  take(event: Conclusion): void {
    if (!('hold' in event && this.#withhold(event))) this.#options.pass(event);
  }

  /**
   * Passes on or discards the withheld events of a key, once the stream has reached the time at which it was read.
   * @param reading undefined if the read has failed
   */
  reached(key: string, reading: KeyHolders | undefined): void {
    const { pass, reinstate, onMoved } = this.#options;
    const ofKey = this.#withheld.get(key);
    this.#withheld.delete(key);
    for (const [owner, events] of ofKey ?? []) {
      const [first] = events;
      if (first === undefined) continue;
      const held = reading?.holds.find((hold) => hold.owner === owner);
      const lapse = first.kind === 'silent' ? first.lapse : undefined;
      const last = { kind: 'unfollowed', atUs: first.atUs, hold: first.hold, lapse } as const;
      if (!hasVanished(first)) {
        // The events are valid if the slot has not moved. They are also valid after `lost`, because this server ran the
        // holder's late command, and so still had the slot then.
        if (!reading?.isElsewhere || events.some(({ kind }) => kind === 'lost')) events.forEach(pass);
        else onMoved(last);
      } else if (held) reinstate(held);
      else if (reading?.isElsewhere) onMoved(last);
      else if (reading) events.forEach(pass);
      else pass(last);
    }
  }

  /** Treats all outstanding reads as failed. Call it when the stream has ended. */
  end(): void {
    for (const key of [...this.#withheld.keys()]) this.reached(key, undefined);
  }

  #withhold(event: HoldEvent): boolean {
    const { pass, read, isCluster } = this.#options;
    const { key, owner } = event.hold;
    const ofKey = this.#withheld.get(key);
    const withheld = ofKey?.get(owner);
    if (withheld && 'lapse' in event) {
      withheld.push(event);
      return true;
    }
    ofKey?.delete(owner);
    // A successful renewal or release shows that the lock was still held, so the withheld events are discarded. They
    // are passed on after a new grant, which shows that the lock was free, or if they begin with `silent`.
    if (event.kind === 'granted' || withheld?.[0]?.kind === 'silent') withheld?.forEach(pass);
    const isByTime = event.kind === 'silent' || (event.kind === 'lapsed' && event.lapse.by === 'expired');
    if (!hasVanished(event) && !(isByTime && isCluster())) return false;
    this.#withheld.set(key, (ofKey ?? new Map()).set(owner, [event]));
    read(key);
    return true;
  }
}

function hasVanished(event: Conclusion): boolean {
  return event.kind === 'lapsed' && event.lapse.by === 'vanished';
}
