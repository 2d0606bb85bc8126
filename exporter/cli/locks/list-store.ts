import type { Settings } from '../../config/settings.js';
import { expiryUs, isRenewal } from '../../model/events.js';
import type { Trouble } from '../../store/troubles/troubles.js';
import { CommandError, type CommandTools, type ProgressBar } from '../command.js';
import { exporterStore } from '../command-line.js';
import { findExporter, type OptionalExporter } from '../exporter-client.js';
import type { FoundLock } from './found-lock.js';
import type { FoundStore } from './found-stores.js';
import type { InspectedLocks, Inspection } from './inspector.js';
import { askForLocks, askTroubles, type KnownLock, lockContext } from './known-locks.js';
import { otherDatabases } from './named-lock.js';
import { type LockRow, lockRow } from './rows.js';

export interface StoreSearch {
  readonly deadlineMs: number;
  readonly bar: ProgressBar;
  /** Remember the locks, to know their ages at the next search. */
  readonly isRepeated: boolean;
  readonly onRows: (rows: readonly { readonly lock: FoundLock; readonly row: LockRow }[]) => void;
}

export type SearchedStore = InspectedLocks & {
  readonly otherDatabases: readonly number[];
  readonly troubles: readonly Trouble[];
};

/** Reads the locks of one store (Redis database) as table rows, and adds what a running exporter knows about them. */
export class ListStore {
  readonly settings: Settings;
  readonly inspection: Inspection;
  readonly top: Settings;
  readonly #tools: CommandTools;
  /** The store's name; undefined if the settings have no `stores:` list. */
  readonly #store: string | undefined;
  readonly #exporter: OptionalExporter;
  readonly #history = new LockHistory();

  constructor(
    { settings, found }: FoundStore,
    top: Settings,
    exporter: string | undefined,
    tools: CommandTools,
  ) {
    this.settings = settings;
    this.top = top;
    this.#tools = tools;
    this.#store = exporterStore(top, settings);
    this.#exporter = findExporter(exporter, top, tools, this.#store);
    this.inspection = tools.inspect(settings, found);
  }

  /** Resolves with a message if Redis fails. @throws CommandError if a named exporter fails */
  async search({ deadlineMs, bar, isRepeated, onRows }: StoreSearch): Promise<SearchedStore | string> {
    const { clock } = this.#tools;
    const store = this.#store;
    const troubles = (await this.#exporter.ask(askTroubles)) ?? [];
    let hasExporter = true;
    const onLocks = async (locks: readonly FoundLock[]) => {
      const seen = isRepeated ? this.#history.record(locks, clock.monoMs()) : undefined;
      const known = hasExporter
        ? await this.#exporter.ask((client) => askForLocks(client, locks))
        : undefined;
      hasExporter = known !== undefined;
      onRows(
        locks.map((lock) => {
          const context = lockContext(lock, known && { locks: known, troubles }, clock);
          const row = lockRow(lock, { ...context, known: context.known ?? seen?.get(lock.name) });
          return { lock, row: store === undefined ? row : { store, ...row } };
        }),
      );
    };
    try {
      const found = await this.inspection.inspector.findAll({
        deadlineMs,
        onLocks,
        onProgress: (read) => bar.show(read),
      });
      this.#history.endReading();
      return {
        ...found,
        troubles,
        otherDatabases: await otherDatabases(this.inspection, this.settings, this.top),
      };
    } catch (error) {
      if (error instanceof CommandError) throw error;
      return `${store ? `store ${store}: ` : ''}${this.inspection.explain(error)}`;
    }
  }
}

interface Seen {
  readonly owner: string | null;
  readonly sinceMs: number;
  readonly reading: FoundLock;
  readonly renewals: number;
  readonly longestLeftMs: number;
}

/** Derives each lock's minimum age and its renewal count from repeated readings of Redis. */
class LockHistory {
  #seen = new Map<string, Seen>();
  #next = new Map<string, Seen>();

  /**
   * Records one batch of the current scan. Returns the age and renewals of the locks that an earlier scan saw too.
   * @param nowMs monotonic time
   */
  record(locks: readonly FoundLock[], nowMs: number): ReadonlyMap<string, KnownLock> {
    const known = new Map<string, KnownLock>();
    for (const lock of locks) {
      const state = this.#nextState(lock, nowMs);
      const { owner, sinceMs, renewals, longestLeftMs } = state;
      this.#next.set(lock.name, state);
      if (nowMs > sinceMs)
        known.set(lock.name, { lock: '', owner, heldMs: nowMs - sinceMs, renewals, longestLeftMs });
    }
    return known;
  }

  /** Forgets the locks that this reading did not find. */
  endReading(): void {
    this.#seen = this.#next;
    this.#next = new Map();
  }

  #nextState(reading: FoundLock, nowMs: number): Seen {
    const { name, holders } = reading;
    const leftMs = reading.leftMs ?? 0;
    const before = this.#seen.get(name);
    const isSame = before !== undefined && holders.some(({ owner }) => owner === before.owner);
    if (!isSame)
      return {
        owner: holders[0]?.owner ?? null,
        sinceMs: nowMs,
        reading,
        renewals: 0,
        longestLeftMs: leftMs,
      };
    const renewals = before.renewals + (isRenewal(expiryUs(before.reading), expiryUs(reading)) ? 1 : 0);
    return { ...before, reading, renewals, longestLeftMs: Math.max(before.longestLeftMs, leftMs) };
  }
}
