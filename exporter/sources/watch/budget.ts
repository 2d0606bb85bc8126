// Limits the cost of the watch, which receives a notification from Redis for each changed key and then reads that key.
// Costs are summed over windows of a few seconds. Several stores (monitored databases) may share one server.

/** Largest share of a Redis server's time that the watch may use, averaged over at least `BUDGET_WINDOW_MS`. */
const SHARE = 0.2;
const BUDGET_WINDOW_MS = 5000;
/** Estimated time that Redis needs to send the notification for one changed key. A client cannot measure it. */
const MESSAGE_US = 2;
/** When the exporter lags, only a resource with at least this many changes per second is blamed and paused. */
const NOISY_RATE = 1000;
/**
 * A paused resource is resumed after this time even if it is as busy as before, because a temporarily slow machine may
 * have caused the pause.
 */
const RETRY_MS = 120_000;
/** Maximum number of resources whose changes are counted. It is far above the cardinality limit of the metrics. */
const MAX_RESOURCES = 10_000;

/** How well the exporter keeps up with the notifications, at the time when the budget is checked. */
interface Load {
  readonly nowMs: number;
  /**
   * Time up to which all notifications have arrived and were counted. Windows end by this time instead of `nowMs`, so
   * that a backlog that arrives at once does not look like a spike.
   */
  readonly heardMs: number;
  /** There are too many unread changes. */
  readonly isFull: boolean;
  /** Changed keys are read late although the exporter has CPU to spare, for example because the server is far away. */
  readonly isLagging: boolean;
}

/** The costs and paused (`aside`) resources of one store, within its server's {@link WatchBudget}. */
export class WatchAccount {
  readonly aside = new Map<string, { readonly rate: number; readonly sinceMs: number }>();
  /** Changes of each resource in this window. */
  readonly changes = new Map<string, number>();
  /**
   * Resources that are watched only because `--discover` found them. They are paused before those that the user
   * selected.
   */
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

/**
 * The resources to pause (`setAside`) and to resume (`returned`). `stop` means to unsubscribe, because the
 * notifications alone exceed the budget, and pausing a resource does not stop them.
 */
type BudgetDecision<S> = 'stop' | { readonly setAside: Resources<S>; readonly returned: Resources<S> };

/**
 * Keeps the watches of one Redis server within their share of its time, and within what the exporter can read. If
 * either limit is exceeded, it pauses the busiest resource of the store whose reads cost most. Changes of a paused
 * resource are still counted, but its keys are not read until its change rate has halved or `RETRY_MS` has passed.
 */
export class WatchBudget {
  #startMs: number;
  #messagesUs = 0;
  #wasLagging = false;

  constructor(nowMs: number) {
    this.#startMs = nowMs;
  }

  /** Adds the cost of the notifications for this many keys, whether they are locks or not. */
  heard(keys: number): void {
    this.#messagesUs += keys * MESSAGE_US;
  }

  /**
   * Decides which resources to pause or resume, and starts a new window. Returns undefined if the current window is not
   * over yet and is within the budget.
   */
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

/** {@link ChangeRate} averages over at least this time, so that short bursts are tolerated. */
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

  /**
   * Whether the average rate in the current window is above the limit.
   * @param heardMs time up to which all changes were added. Windows end by this time instead of `nowMs`, so that a
   *   backlog that arrives at once does not look like a spike
   */
  isExceeded(nowMs: number, heardMs: number): boolean {
    const isExceeded = this.#changes > (this.#limit * Math.max(WINDOW_MS, nowMs - this.#startMs)) / 1000;
    if (heardMs - this.#startMs >= WINDOW_MS) [this.#startMs, this.#changes] = [heardMs, 0];
    return isExceeded;
  }
}
