import { mayOutlastWork } from './expired-or-released.js';
import { expiryMonoMs, isUnreadCollection, type KnownKey } from './known-key.js';

export interface SampledResource {
  readonly resource: string;
  readonly keys: number;
  readonly withoutExpiry: number;
  /** First and last expiry, as wall times by this machine's clock. Absent when no key has a TTL. */
  readonly earliestExpiryMs?: number;
  readonly latestExpiryMs?: number;
  /** How long the oldest of these locks has been held, counted from when the exporter first saw it: a lower bound. */
  readonly oldestHoldS?: number;
  /** Age of the oldest hold that was renewed; left out when there is none. */
  readonly oldestRenewedHoldS?: number;
}

interface SnapshotTime {
  readonly wallMs: number;
  readonly monoMs: number;
}

interface Totals {
  keys: number;
  withoutExpiry: number;
  earliestMonoMs: number;
  latestMonoMs: number;
  oldestMonoMs: number;
  oldestRenewedMonoMs: number;
}

/** Adds up keys by resource, and by library. */
export class SnapshotBuilder {
  readonly libraries: Record<string, number> = {};
  readonly #totals = new Map<string, Totals>();

  /** @param isHeld whether a key stands for a running hold. Called only for a key that may be the oldest */
  add(key: KnownKey, isHeld = (one: KnownKey) => !mayOutlastWork(one)): void {
    const totals = this.#totalsOf(key.resource);
    const expiresMonoMs = expiryMonoMs(key);
    totals.keys += 1;
    const { library = 'unknown' } = key.facts;
    this.libraries[library] = (this.libraries[library] ?? 0) + 1;
    const { monoMs } = key.heldSince;
    if (monoMs < totals.oldestMonoMs && isHeld(key)) totals.oldestMonoMs = monoMs;
    if (key.isRenewed && monoMs < totals.oldestRenewedMonoMs && isHeld(key))
      totals.oldestRenewedMonoMs = monoMs;
    if (expiresMonoMs === null) totals.withoutExpiry += Number(!isUnreadCollection(key));
    else {
      totals.earliestMonoMs = Math.min(totals.earliestMonoMs, expiresMonoMs);
      totals.latestMonoMs = Math.max(totals.latestMonoMs, expiresMonoMs);
    }
  }

  /** One summary for each resource, with expiries as wall times. */
  finish({ wallMs, monoMs }: SnapshotTime): SampledResource[] {
    return [...this.#totals].map(([resource, totals]) => {
      const { keys, withoutExpiry, earliestMonoMs, latestMonoMs, oldestMonoMs } = totals;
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
        ...(Number.isFinite(earliestMonoMs) ? expiries : {}),
        ...(renewed <= monoMs ? { oldestRenewedHoldS: (monoMs - renewed) / 1000 } : {}),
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
        earliestMonoMs: never,
        latestMonoMs: -never,
        oldestMonoMs: never,
        oldestRenewedMonoMs: never,
      };
      this.#totals.set(resource, totals);
    }
    return totals;
  }
}
