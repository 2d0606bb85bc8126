// The words of the repair list, for the web UI, the terminal and the CSV file.

import type { Repair, WriteOutcome } from '../findings/damage.js';
import type { Party } from '../findings/finding.js';
import type { RepairRow } from '../findings/repair.js';
import { plainText } from './plain.js';

const OTHER_HOLDERS = { seen: 'yes', none_seen: 'none seen', unknown: 'not known' } as const;

const WRITES: Readonly<Record<WriteOutcome, string>> = {
  accepted: 'accepted by the fence',
  refused: 'refused by the fence',
  unfenced: 'committed without a fence',
};

export const ACTIONS_HINT =
  'Check: compare the data with the holder’s log. Repeat: the storage refused the write. Nothing: the fence accepted the reported writes, or Redis confirmed the lock after them.';

/** Such as `7 to repeat, 3 to check, 25 need nothing`. */
export function repairSummary(rows: readonly Repair[]): string {
  const count = (action: Repair['action']) => rows.filter((row) => row.action === action).length;
  const safe = count('nothing');
  return `${count('repeat')} to repeat, ${count('check')} to check, ${safe} ${safe === 1 ? 'needs' : 'need'} nothing`;
}

/** Whether somebody else had the lock. It begins with the answer, so that a search for `yes` lists just those rows. */
export function otherHolderText(repair: Repair, nameOf: (party: Partial<Party>) => string): string {
  const [answer, name] = [answerOf(repair), repair.other && nameOf(repair.other)];
  if (!name) return answer;
  return repair.otherHolder === 'seen' ? `${answer}: ${name}` : `${answer}; ${name} has had it since`;
}

/** A newer exporter may give an answer that this program does not know. */
function answerOf({ otherHolder }: Repair): string {
  return OTHER_HOLDERS[otherHolder] ?? OTHER_HOLDERS.unknown;
}

/** Describes the outcomes of the holder's writes, and any doubt about them. */
export function writesText({ writes, finding: { damage, loss } }: RepairRow): string {
  const outcomes = writes.map((write) => WRITES[write] ?? plainText(write)).join(', and ') || 'none reported';
  if (loss && damage?.endMs === undefined) return `${outcomes}; work may still run`;
  if (damage?.hasCommitAfterEnd) return `${outcomes}; wrote after its release`;
  if (damage?.isMasterInDoubt) return `${outcomes}; master may have changed`;
  if (damage?.mayLackWrites && writes.join() === 'accepted' && damage.commit !== 'under_lock')
    return `${outcomes}; earlier commits not known here`;
  return writes.join() === 'unfenced' && damage?.commit === 'under_lock'
    ? `${outcomes}, under the lock`
    : outcomes;
}
