/**
 * A lock counts as saturated when it is held for this share of the time. A new caller then waits five times the hold
 * time on average (1 ÷ (1 − busy)).
 */
export const SATURATED_BUSY = 0.8;

/** The figures by which locks are ranked to find the hottest. */
interface HotNumbers {
  readonly busyRatio: number;
  /** The busy share over a longer period. If present, it is used for the ranking instead of `busyRatio`. */
  readonly meanBusyRatio?: number | undefined;
  readonly attempts: number | null;
  readonly holds?: number | null | undefined;
  readonly refusedAttempts?: number | null | undefined;
  readonly gaveUpCalls?: number | undefined;
  /** The lock is meant to stay held, as a leader's is, so its busy share ranks as 0. Default false. */
  readonly isHeldByDesign?: boolean | undefined;
}

const busyOf = ({ busyRatio, meanBusyRatio = busyRatio, isHeldByDesign }: HotNumbers) =>
  isHeldByDesign ? 0 : meanBusyRatio;
const useOf = ({ attempts, holds }: HotNumbers) => attempts ?? holds ?? 0;
const refusedOf = ({ refusedAttempts }: HotNumbers) => refusedAttempts ?? 0;
const gaveUpOf = ({ gaveUpCalls = 0, isHeldByDesign }: HotNumbers) => (isHeldByDesign ? 0 : gaveUpCalls);

/**
 * Picks the `limit` hottest locks, round-robin from four rankings: by time held, by attempts or holds, by refused
 * attempts, and by calls that gave up. Returns them with the busiest first.
 */
export function chooseHot<Lock extends HotNumbers>(locks: readonly Lock[], limit: number): Lock[] {
  const byBusy = (a: Lock, b: Lock) => busyOf(b) - busyOf(a) || useOf(b) - useOf(a);
  const rankings = [
    locks.toSorted(byBusy),
    locks.toSorted((a, b) => useOf(b) - useOf(a)),
    locks.filter(refusedOf).sort((a, b) => refusedOf(b) - refusedOf(a)),
    locks.filter(gaveUpOf).sort((a, b) => gaveUpOf(b) - gaveUpOf(a)),
  ];
  const inTurn = locks.flatMap((_, at) => rankings.flatMap((ranking) => ranking[at] ?? []));
  return [...new Set(inTurn)].slice(0, limit).sort(byBusy);
}
