import { expiryMonoMs, isUnreadCollection, type KnownKey, troubleOf } from './known-key.js';

export interface SampledResource {
  readonly resource: string;
  readonly keys: number;
  readonly withoutExpiry: number;
  /** Keys by their trouble; left out when none has any. */
  readonly troubled?: Readonly<Record<string, number>>;
  /** Wall times in ms by this machine's clock; left out when no key expires. */
  readonly earliestExpiryMs?: number;
  readonly latestExpiryMs?: number;
  /** Age of the oldest hold, counted from its first reading: a lower bound. */
  readonly oldestHoldS?: number;
  /** Age of the oldest hold that was renewed; left out when there is none. */
  readonly oldestRenewedHoldS?: number;
  /** Waiting callers; left out when no library stores them. */
  readonly waiters?: number;
}

interface SnapshotTime {
  readonly wallMs: number;
  readonly monoMs: number;
}

interface Totals {
  keys: number;
  withoutExpiry: number;
  troubled: Record<string, number> | undefined;
  earliestMonoMs: number;
  latestMonoMs: number;
  oldestMonoMs: number;
  oldestRenewedMonoMs: number;
  waiters: number | undefined;
}

/** Adds up keys by resource, and by library. */
export class SnapshotBuilder {
  readonly libraries: Record<string, number> = {};
  readonly #totals = new Map<string, Totals>();

  add(key: KnownKey, nowMs: number): void {
    const totals = this.#totalsOf(key.resource);
    const expiresMonoMs = expiryMonoMs(key);
    totals.keys += 1;
    const { library = 'unknown' } = key.facts;
    this.libraries[library] = (this.libraries[library] ?? 0) + 1;
    const { monoMs } = key.heldSince;
    totals.oldestMonoMs = Math.min(totals.oldestMonoMs, monoMs);
    if (key.isRenewed) totals.oldestRenewedMonoMs = Math.min(totals.oldestRenewedMonoMs, monoMs);
    if (key.waiters !== undefined) totals.waiters = (totals.waiters ?? 0) + key.waiters;
    const trouble = troubleOf(key, nowMs);
    if (trouble) totals.troubled = { ...totals.troubled, [trouble]: (totals.troubled?.[trouble] ?? 0) + 1 };
    if (expiresMonoMs === null) totals.withoutExpiry += Number(!isUnreadCollection(key));
    else {
      totals.earliestMonoMs = Math.min(totals.earliestMonoMs, expiresMonoMs);
      totals.latestMonoMs = Math.max(totals.latestMonoMs, expiresMonoMs);
    }
  }

  /** One summary for each resource, with expiries as wall times. */
  finish({ wallMs, monoMs }: SnapshotTime): SampledResource[] {
    return [...this.#totals].map(([resource, totals]) => {
      const { keys, withoutExpiry, troubled, earliestMonoMs, latestMonoMs, oldestMonoMs, waiters } = totals;
      const expiries = {
        earliestExpiryMs: wallMs + earliestMonoMs - monoMs,
        latestExpiryMs: wallMs + latestMonoMs - monoMs,
      };
      const oldestHoldS = Math.max(0, monoMs - oldestMonoMs) / 1000;
      const renewed = totals.oldestRenewedMonoMs;
      return {
        resource,
        keys,
        withoutExpiry,
        oldestHoldS,
        ...(troubled && { troubled }),
        ...(Number.isFinite(earliestMonoMs) ? expiries : {}),
        ...(renewed <= monoMs ? { oldestRenewedHoldS: (monoMs - renewed) / 1000 } : {}),
        ...(waiters === undefined ? {} : { waiters }),
      };
    });
  }

  #totalsOf(resource: string): Totals {
    let totals = this.#totals.get(resource);
    if (totals === undefined) {
      const never = Number.POSITIVE_INFINITY;
      totals = {
        keys: 0,
        withoutExpiry: 0,
        troubled: undefined,
        earliestMonoMs: never,
        latestMonoMs: -never,
        oldestMonoMs: never,
        oldestRenewedMonoMs: never,
        waiters: undefined,
      };
      this.#totals.set(resource, totals);
    }
    return totals;
  }
}
