/** A holder's own fencing token, and the lock's latest grant as Redis reported it in an `expired` or `stolen` reply. */
export interface LaterGrantFacts {
  readonly fence: number | undefined;
  readonly latestFence: number | undefined;
  readonly latestGrantUs: number | undefined;
  /**
   * Lower bound of the replying server's clock when the holder's work finished. Undefined if it still runs, or if
   * unknown.
   */
  readonly settledUs: number | undefined;
}

/**
 * Decides whether another owner was granted the lock while the holder was still working. Client and exporter both use
 * it, for a reply that arrived *after* the work finished.
 *
 * That needs a higher fencing token, granted before `settledUs`. Both times must come from one server's clock. If the
 * client reported neither time, the higher token is enough. If it reported only one of them, the result is false.
 */
export function wasGrantedBeforeEnd(facts: LaterGrantFacts): boolean {
  const { fence, latestFence, latestGrantUs, settledUs } = facts;
  if (fence === undefined || latestFence === undefined || latestFence <= fence) return false;
  if (latestGrantUs === undefined && settledUs === undefined) return true;
  if (latestGrantUs === undefined || settledUs === undefined) return false;
  return latestGrantUs < settledUs;
}
