import type { FreedHold } from '../../sources/client/ledger.js';
import type { StoreState } from '../state.js';

/**
 * Records that an operator freed this owner's lock with the `release` command. Returns the hold if its lock client
 * reports to this exporter.
 */
export function freedByPerson(state: StoreState, owner: string): FreedHold | undefined {
  const { clock, coverage, ledger, watched, reports } = state;
  reports.freed.set(owner, { atMs: clock.wallMs() });
  watched?.freedByPerson(owner);
  for (const { habits } of coverage.all.values()) for (const habit of habits.all) habit.freedByPerson(owner);
  const freed = ledger.freedByPerson(owner, clock.monoMs());
  if (freed === undefined) return undefined;
  const { lock, leaseMs, holdMs: spanMs } = freed;
  state.note(lock, {
    kind: 'release',
    outcome: 'released',
    atMs: clock.wallMs(),
    owner,
    leaseMs,
    spanMs,
    app: 'a person',
  });
  return freed;
}
