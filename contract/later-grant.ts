/** Fences and times from a hold and from its not-owned answer. */
export interface LaterGrantFacts {
  readonly fence: number | undefined;
  readonly latestFence: number | undefined;
  readonly latestGrantUs: number | undefined;
  /** Lower bound of the answering server's clock when the work settled. Undefined if not settled or not known. */
  readonly settledUs: number | undefined;
}

/**
 * Whether another owner was granted the lock before this hold's work settled, for an answer that came *after* it settled.
 * Both times must come from one server's clock. Client and exporter share this rule. If an emitter reports neither time,
 * the fences decide. A single time proves nothing.
 */
export function wasGrantedBeforeEnd(facts: LaterGrantFacts): boolean {
  const { fence, latestFence, latestGrantUs, settledUs } = facts;
  if (fence === undefined || latestFence === undefined || latestFence <= fence) return false;
  if (latestGrantUs === undefined && settledUs === undefined) return true;
  if (latestGrantUs === undefined || settledUs === undefined) return false;
  return latestGrantUs < settledUs;
}
