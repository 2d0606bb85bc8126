import { isGivenUp, judgeFinding } from '../../findings/kinds.js';
import type { ShownFinding } from '../../findings/shown-finding.js';
import { type LongestHold, STEP_MS, STEPS } from '../../model/figures.js';

const CHART_STEPS = 120;
/** Period of the web UI's lease-use chart. */
export const CHART_MS = CHART_STEPS * STEP_MS;
/**
 * Holds are bucketed by the share of their lease that they used, into this many equal bands. One extra band is for
 * holds that used the whole lease.
 */
export const BANDS = 20;
const CELLS = BANDS + 1;
/** Shares of a lease are stored as integers, in thousandths. */
const SCALE = 1000;
const MAX_STORED = 0xffff;

/** The holds of one resource in the last hour. Times are wall times. */
export interface LeaseUse {
  readonly store: string;
  readonly resource: string;
  /**
   * Calls `visit` for each stored hold. Building an array instead would block the event loop when there are many
   * resources.
   */
  visitHolds(visit: VisitHold): void;
  /**
   * By time step, the number of findings (incidents such as lost locks) that were evicted from their list. The chart
   * still marks them.
   */
  readonly evicted: readonly Evicted[];
}

/** @param share the largest fraction of the lease that passed before the hold was renewed or ended */
type VisitHold = (atMs: number, share: number) => void;

interface Evicted {
  readonly atMs: number;
  readonly answer: 'unsafe' | 'unknown';
  count: number;
}

/** The end of a hold, as reported by a lock client or read from Redis. Fields that were not measured are undefined. */
interface HoldEnd {
  readonly kind?: string;
  readonly resource: string;
  readonly holdMs?: number | undefined;
  readonly leaseMs?: number | undefined;
  readonly peakUse?: number | undefined;
}

interface Step {
  /** Start of the step, counted in steps since the Unix epoch. */
  readonly number: number;
  longest: LongestHold | undefined;
  evicted: Partial<Record<Evicted['answer'], Evicted>> | undefined;
}

/**
 * Records how much of their leases the holds of the last hour used. For each resource and 30 s step, it keeps the
 * longest hold, and in each band of lease use (see {@link BANDS}) the hold with the highest use. So memory is fixed,
 * and only holds similar to a kept one are dropped.
 */
export class LeaseUseLog {
  readonly #store: string;
  readonly #nameOf: (resource: string) => string;
  readonly #rings = new Map<string, Ring>();

  /** @param nameOf maps all resources beyond the cardinality limit to one name, which bounds the memory */
  constructor(store: string, nameOf: (resource: string) => string) {
    this.#store = store;
    this.#nameOf = nameOf;
  }

  add(end: HoldEnd, wallMs: number): void {
    const { kind, resource, holdMs, leaseMs, peakUse } = end;
    if (holdMs === undefined) return;
    const ring = this.#ringOf(resource);
    const step = ring.stepAt(wallMs);
    if (step === undefined) return;
    if (holdMs > (step.longest?.holdMs ?? -1))
      step.longest = { holdMs, leaseMs: leaseMs ?? null, hasExpired: kind === 'expired' };
    // Do not plot expired holds: the chart already marks their findings, and this method gets only those whose holder
    // was seen alive afterwards.
    if (peakUse !== undefined && kind !== 'expired') ring.keep(step, wallMs, peakUse);
  }

  /** Counts a finding that was evicted from the list of findings, so that the chart can still mark it. */
  evicted(finding: ShownFinding): void {
    const step = this.#ringOf(finding.resource).stepAt(finding.foundAtMs);
    if (step === undefined || isGivenUp(finding)) return;
    const { answer } = judgeFinding(finding);
    step.evicted ??= {};
    step.evicted[answer] ??= { atMs: finding.foundAtMs, answer, count: 0 };
    step.evicted[answer].count += 1;
  }

  remove(resource: string): void {
    this.#rings.delete(resource);
  }

  /** The longest hold of the last 15 minutes. */
  longest(resource: string, wallMs: number): LongestHold | null {
    const holds = this.#rings
      .get(resource)
      ?.last(STEPS, wallMs)
      .flatMap(({ longest }) => longest ?? []);
    return holds?.sort((a, b) => b.holdMs - a.holdMs)[0] ?? null;
  }

  /** Lease use of all resources, or only of `chosen`. */
  read(wallMs: number, chosen?: string): LeaseUse[] {
    const rings = [...this.#rings].filter(([resource]) => (chosen ?? resource) === resource);
    return rings.map(([resource, ring]) => {
      const steps = ring.last(CHART_STEPS, wallMs);
      return {
        store: this.#store,
        resource,
        visitHolds: (visit) => {
          for (const step of steps) ring.visit(step, visit);
        },
        evicted: steps.flatMap(({ evicted }) => (evicted ? Object.values(evicted) : [])),
      };
    });
  }

  #ringOf(resource: string): Ring {
    const known = this.#rings.get(resource);
    if (known) return known;
    const name = this.#nameOf(resource);
    const ring = this.#rings.get(name) ?? new Ring();
    this.#rings.set(name, ring);
    return ring;
  }
}

/**
 * Ring buffer of one resource's time steps. Holds are packed into typed arrays, because objects would take ten times
 * the memory.
 */
class Ring {
  readonly #steps = new Array<Step | undefined>(CHART_STEPS);
  /** Share of the lease used, in thousandths, for each time step and band; 0 means no hold. */
  readonly #shares = new Uint16Array(CHART_STEPS * CELLS);
  readonly #offsetsMs = new Uint16Array(CHART_STEPS * CELLS);

  /** The step that contains this time, created if needed. Undefined if a later step has already taken its slot. */
  stepAt(wallMs: number): Step | undefined {
    const number = Math.floor(wallMs / STEP_MS);
    const slot = number % CHART_STEPS;
    const known = this.#steps[slot];
    if (known && known.number >= number) return known.number === number ? known : undefined;
    this.#shares.fill(0, slot * CELLS, (slot + 1) * CELLS);
    this.#steps[slot] = { number, longest: undefined, evicted: undefined };
    return this.#steps[slot];
  }

  keep({ number }: Step, wallMs: number, share: number): void {
    const cell = (number % CHART_STEPS) * CELLS + bandOf(share);
    const stored = Math.min(MAX_STORED, Math.max(1, Math.round(share * SCALE)));
    if (stored <= (this.#shares[cell] ?? 0)) return;
    this.#shares[cell] = stored;
    this.#offsetsMs[cell] = wallMs - number * STEP_MS;
  }

  last(count: number, wallMs: number): Step[] {
    const now = Math.floor(wallMs / STEP_MS);
    return this.#steps
      .filter((step) => step !== undefined)
      .filter(({ number }) => number > now - count && number <= now);
  }

  visit({ number }: Step, visit: VisitHold): void {
    const first = (number % CHART_STEPS) * CELLS;
    for (let cell = first; cell < first + CELLS; cell += 1) {
      const stored = this.#shares[cell];
      if (stored) visit(number * STEP_MS + (this.#offsetsMs[cell] ?? 0), stored / SCALE);
    }
  }
}

export function bandOf(share: number): number {
  return Math.max(0, Math.min(BANDS, Math.floor(share * BANDS)));
}
