import type { Conclusion, KnownHold, TracedHold } from './events.js';
import type { KeyHolders } from './seeding.js';

export interface WithheldEndsOptions {
  readonly pass: (event: Conclusion) => void;
  /** Asks for a reading within the stream. */
  readonly read: (key: string) => void;
  readonly reinstate: (hold: KnownHold) => void;
  /** Whether keys can move to another master. */
  readonly isCluster: () => boolean;
  /** Called in place of `pass`, with the hold's last event, if another master has its key. */
  readonly onMoved: (event: HoldEvent) => void;
}

type HoldEvent = Conclusion & { readonly hold: TracedHold };

/**
 * Withholds these conclusions from absent commands until the key was read:
 *
 * - A lock `vanished` within its lease, because a script of its holder wrote nothing. MONITOR also leaves out a write
 *   that Redis refuses, as with `min-replicas-to-write`, and the holder then still has the lock.
 * - In a cluster, a lock expired or its holder was `silent`. The slot may have moved, and the holder with it.
 */
export class WithheldEnds {
  readonly #options: WithheldEndsOptions;
  /** By key, then by owner. The first event is the one in doubt. */
  readonly #withheld = new Map<string, Map<string, HoldEvent[]>>();

  constructor(options: WithheldEndsOptions) {
    this.#options = options;
  }

  /** Takes each event of the tracer. */
  take(event: Conclusion): void {
    if (!('hold' in event && this.#withhold(event))) this.#options.pass(event);
  }

  /** The stream has reached a reading of the key. @param reading undefined if it has failed */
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
        // This server has run the late command, so it still had the slot then.
        if (!reading?.isElsewhere || events.some(({ kind }) => kind === 'lost')) events.forEach(pass);
        else onMoved(last);
      } else if (held) reinstate(held);
      else if (reading?.isElsewhere) onMoved(last);
      else if (reading) events.forEach(pass);
      else pass(last);
    }
  }

  /** The stream has ended, so no reading will come. */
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
    // A renewal or release that succeeds disproves the loss. A new grant shows that the lock was free.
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
