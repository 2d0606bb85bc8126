// Decides which lost holds need repair. The API, the web UI, the terminal and the CSV file all show this one result.
// A needless check costs a minute, and a wrong all-clear leaves the damage in place, so every doubt ends in `check`.

import { hadOtherHolder, type Repair } from './damage.js';
import { isGivenUp, restsOnConnections } from './kinds.js';
import type { ShownFinding } from './shown-finding.js';

/** In the order of the list. */
const ACTIONS = ['check', 'repeat', 'nothing'] as const;

export interface RepairRow extends Repair {
  readonly finding: ShownFinding;
}

const LOST_KINDS: readonly string[] = ['overlap', 'split_brain', 'lost', 'ghost_holder', 'likely_lost'];
/** One finding of these lock types does not cover all keys or holders that share the work. */
const SPREAD_FORMS: readonly (string | undefined)[] = ['read', 'multi', 'redlock', 'reentrant'];

/** The two answers about a lost hold, and what follows from them. Undefined if the finding shows no lost hold. */
export function repairOf(finding: ShownFinding): Repair | undefined {
  if (!isLostHold(finding)) return undefined;
  const { kind, certain, failover, damage } = finding;
  const isSplit = (kind === 'split_brain' && certain) || (failover === 'granted_twice' && !damage);
  const otherHolder = isSplit || hadOtherHolder(finding) ? 'seen' : (damage?.otherHolder ?? 'unknown');
  const other = otherHolder !== 'none_seen' && (finding.other?.owner ? finding.other : damage?.nextHolder);
  return { action: actionOf(finding), otherHolder, ...(other && { other }), writes: damage?.writes ?? [] };
}

function isLostHold(finding: ShownFinding): boolean {
  if (isGivenUp(finding)) return finding.damage !== undefined;
  return LOST_KINDS.includes(finding.kind) || finding.holderSeenAlive === true || restsOnConnections(finding);
}

function actionOf({ damage, loss }: ShownFinding): Repair['action'] {
  // A client that leaves out `isScoped` does not report its last writes with the end of the work.
  if (damage?.endMs === undefined || loss?.isScoped === undefined) return 'check';
  if (damage.isMasterInDoubt || damage.hasCommitAfterEnd || SPREAD_FORMS.includes(loss.form)) return 'check';
  const [write, ...more] = damage.writes ?? [];
  if (write === undefined || more.length > 0) return 'check';
  if (write === 'refused') return 'repeat';
  if (damage.commit === 'under_lock') return 'nothing';
  // An earlier commit that is not known here may have had no fence.
  return write === 'accepted' && !damage.mayLackWrites ? 'nothing' : 'check';
}

/**
 * Splits findings into one row for each lost hold, and the rest. Rows to check come first, and among them those with a
 * second holder. Otherwise the order is kept.
 */
export function repairList(findings: readonly ShownFinding[]): { rows: RepairRow[]; rest: ShownFinding[] } {
  const rows = new Map<string, RepairRow>();
  const rest: ShownFinding[] = [];
  for (const finding of findings) {
    const repair = repairOf(finding);
    if (repair === undefined) {
      rest.push(finding);
      continue;
    }
    const [row, hold] = [{ finding, ...repair }, holdOf(finding)];
    const known = rows.get(hold);
    if (!known || (byUrgency(row, known) || known.writes.length - row.writes.length) < 0) rows.set(hold, row);
  }
  return { rows: [...rows.values()].sort(byUrgency), rest };
}

/** One hold of our lock client can have several findings. Other libraries may use one token for many holds. */
function holdOf({ id, lock, holder: { owner }, source, hasEmitter }: ShownFinding): string {
  return owner !== undefined && (source === 'client' || hasEmitter) ? `${lock} ${owner}` : id;
}

function byUrgency(a: Repair, b: Repair): number {
  const byOther = Number(b.otherHolder === 'seen') - Number(a.otherHolder === 'seen');
  return ACTIONS.indexOf(a.action) - ACTIONS.indexOf(b.action) || byOther;
}
