/** Largest share of a server's time for the watch, averaged over at least a window. */
const SHARE = 0.2;
const BUDGET_WINDOW_MS = 5000;
/** Redis's time for naming one changed key, which cannot be measured from outside. */
const MESSAGE_US = 2;
/** A resource with fewer changes a second is not why the exporter lags. */
const NOISY_RATE = 1000;
/** A resource that stays as busy is tried again after this time, because the machine may have been the cause. */
const RETRY_MS = 120_000;
/** Far above the cardinality limit of the metrics. */
const MAX_RESOURCES = 10_000;

/** The state of the readers at a review. */
interface Load {
  readonly nowMs: number;
  /** All earlier changes were counted. A window ends only there, so that a backlog is spread over its time. */
  readonly heardMs: number;
  /** There are too many unread changes. */
  readonly isFull: boolean;
  /** They lag although the exporter has CPU to spare, as with a distant server. */
  readonly isLagging: boolean;
}

/** One store's part of a {@link WatchBudget}. */
export class WatchAccount {
  readonly aside = new Map<string, { readonly rate: number; readonly sinceMs: number }>();
  /** Changes of each resource in this window. */
  readonly changes = new Map<string, number>();
  /** Resources that only `--discover` has watched. They are set aside first. */
  readonly found = new Set<string>();
  readingsUs = 0;

  get isPartial(): boolean {
    return this.aside.size > 0;
  }

  isAside(resource: string): boolean {
    return this.aside.has(resource);
  }

  changed(resource: string): void {
    const before = this.changes.get(resource);
    if (before !== undefined || this.changes.size < MAX_RESOURCES)
      this.changes.set(resource, (before ?? 0) + 1);
  }

  read(costUs: number): void {
    this.readingsUs += costUs;
  }
}

interface Spender {
  readonly account: WatchAccount;
}

type Resources<S> = readonly { readonly spender: S; readonly resource: string }[];

/** `stop`: the messages alone cost too much, and only the end of the subscription stops them. */
type BudgetDecision<S> = 'stop' | { readonly setAside: Resources<S>; readonly returned: Resources<S> };

/**
 * Keeps the watches of one server within their share of its time, and within what the exporter can read. Beyond that it
 * sets aside the busiest resource of the store whose readings cost most. The resource's changes are then counted but not
 * read, until their rate has halved.
 */
export class WatchBudget {
  #startMs: number;
  #messagesUs = 0;
  #wasLagging = false;

  constructor(nowMs: number) {
    this.#startMs = nowMs;
  }

  /** Redis named this many keys, locks or not. */
  heard(keys: number): void {
    this.#messagesUs += keys * MESSAGE_US;
  }

  /** Undefined while the window lasts and is within the budget. */
  review<S extends Spender>(spenders: readonly S[], load: Load): BudgetDecision<S> | undefined {
    const { nowMs, heardMs, isFull, isLagging } = load;
    const elapsedMs = Math.max(1, nowMs - this.#startMs);
    const budgetUs = SHARE * Math.max(BUDGET_WINDOW_MS, elapsedMs) * 1000;
    if (this.#messagesUs > budgetUs) return 'stop';
    const spentUs = spenders.reduce((sum, { account }) => sum + account.readingsUs, this.#messagesUs);
    const isOver = spentUs > budgetUs || isFull;
    if (!isOver && heardMs - this.#startMs < BUDGET_WINDOW_MS) return undefined;
    const rateOf = ({ account }: S, resource: string) =>
      ((account.changes.get(resource) ?? 0) * 1000) / elapsedMs;
    const setAside = spenders
      .flatMap((spender) =>
        [...spender.account.changes.keys()]
          .filter((resource) => !spender.account.isAside(resource))
          .map((resource) => ({
            spender,
            resource,
            rate: rateOf(spender, resource),
            isFound: spender.account.found.has(resource),
          })),
      )
      .filter(({ rate }) => isOver || (isLagging && this.#wasLagging && rate >= NOISY_RATE))
      .sort(
        (a, b) =>
          Number(b.isFound) - Number(a.isFound) ||
          b.spender.account.readingsUs - a.spender.account.readingsUs ||
          b.rate - a.rate,
      )
      .slice(0, 1);
    const returned = spenders.flatMap((spender) =>
      [...spender.account.aside]
        .filter(([name, { rate, sinceMs }]) => rateOf(spender, name) < rate / 2 || nowMs - sinceMs > RETRY_MS)
        .map(([resource]) => ({ spender, resource })),
    );
    for (const { spender, resource } of returned) spender.account.aside.delete(resource);
    for (const { spender, resource, rate } of setAside)
      spender.account.aside.set(resource, { rate, sinceMs: nowMs });
    this.#wasLagging = isLagging && setAside.length === 0;
    this.#startMs = heardMs;
    this.#messagesUs = 0;
    for (const { account } of spenders) {
      account.readingsUs = 0;
      account.changes.clear();
    }
    return { setAside, returned };
  }
}

/** The rate is averaged over at least this time, so that short bursts are tolerated. */
const WINDOW_MS = 10_000;

/** Checks the rate of changes against a limit. */
export class ChangeRate {
  readonly #limit: number;
  #startMs: number;
  #changes = 0;

  /** @param limit changes per second */
  constructor(limit: number, nowMs: number) {
    this.#limit = limit;
    this.#startMs = nowMs;
  }

  add(changes: number): void {
    this.#changes += changes;
  }

  /** @param heardMs all earlier changes were added. A window ends only there, so that a backlog is spread over its time */
  isExceeded(nowMs: number, heardMs: number): boolean {
    const isExceeded = this.#changes > (this.#limit * Math.max(WINDOW_MS, nowMs - this.#startMs)) / 1000;
    if (heardMs - this.#startMs >= WINDOW_MS) [this.#startMs, this.#changes] = [heardMs, 0];
    return isExceeded;
  }
}
