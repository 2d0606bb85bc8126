/** At this busy share, a newcomer waits five times the hold time on average (1 ÷ (1 − busy)). */
export const SATURATED_BUSY = 0.8;

/** The numbers by which a lock can be hot. */
interface HotNumbers {
  readonly busyRatio: number;
  /** Over a longer period. Where it is known, it ranks the lock. */
  readonly meanBusyRatio?: number | undefined;
  readonly attempts: number | null;
  readonly holds?: number | null | undefined;
  readonly refusedAttempts?: number | null | undefined;
  /** Default false. */
  readonly isHeldByDesign?: boolean | undefined;
}

const busyOf = ({ busyRatio, meanBusyRatio = busyRatio, isHeldByDesign }: HotNumbers) =>
  isHeldByDesign ? 0 : meanBusyRatio;
const useOf = ({ attempts, holds }: HotNumbers) => attempts ?? holds ?? 0;
const refusedOf = ({ refusedAttempts }: HotNumbers) => refusedAttempts ?? 0;

/** Chooses in turn the next lock by held time, by use and by refused attempts. Returns them with the busiest first. */
export function chooseHot<Lock extends HotNumbers>(locks: readonly Lock[], limit: number): Lock[] {
  const byBusy = (a: Lock, b: Lock) => busyOf(b) - busyOf(a) || useOf(b) - useOf(a);
  const rankings = [
    locks.toSorted(byBusy),
    locks.toSorted((a, b) => useOf(b) - useOf(a)),
    locks.filter(refusedOf).sort((a, b) => refusedOf(b) - refusedOf(a)),
  ];
  const inTurn = locks.flatMap((_, at) => rankings.flatMap((ranking) => ranking[at] ?? []));
  return [...new Set(inTurn)].slice(0, limit).sort(byBusy);
}
