import { mayHaveSecret } from '../../../contract/key-ids.js';
import type { ClientCommand } from '../../inference/trace/events.js';
import { operationsOf } from '../../inference/trace/rules/operations.js';
import { isRandom } from '../../inference/trace/rules/tokens.js';
import { dataWordOf, saysLock, shapeOf } from '../../libraries/key-shape.js';
import { copyOf } from '../../model/cached.js';
import { maskedKeyOf } from '../../model/masks.js';
import { isCall } from './script-grouping.js';

const MAX_KEYS = 2000;
const MAX_KEY_BYTES = 1024;
const MAX_SHOWN = 5;
const TYPABLE = /^(?!--)[ -~]+$/;
const LOCK_WORD = /lock|mutex|semaphore/i;

/** A group of keys that share a pattern, such as `order:*`, and may be locks. */
export interface LikelyKey {
  readonly pattern: string;
  /** One key of the group. Null if its name may be a secret, or cannot be typed on a command line. */
  readonly example: string | null;
  readonly commands: number;
}

/** Collects keys that look like locks by their name or use. They are suggested when an audit finds no definite lock. */
export class LikelyKeys {
  readonly #commands = new Map<string, number>();

  add(command: ClientCommand): void {
    if (this.#commands.size >= MAX_KEYS) return;
    for (const key of new Set(candidatesOf(command))) {
      const count = this.#commands.get(key);
      if (key.length <= MAX_KEY_BYTES) this.#commands.set(count ? key : copyOf(key), (count ?? 0) + 1);
    }
  }

  /** Groups the keys by pattern, and returns the groups that are most likely locks, the likeliest first. */
  list(): LikelyKey[] {
    const byShape = new Map<string, LikelyKey>();
    for (const [key, count] of this.#commands) {
      const pattern = shapeOf(key);
      const isLock = saysLock(pattern);
      if (!isLock && dataWordOf(pattern) !== undefined) continue;
      const example = TYPABLE.test(key) && !maskedKeyOf(key) && (isLock || !mayHaveSecret(key)) ? key : null;
      const seen = byShape.get(pattern) ?? { pattern, example, commands: 0 };
      byShape.set(pattern, { ...seen, commands: seen.commands + count });
    }
    const isNamed = ({ pattern }: LikelyKey) => Number(saysLock(pattern));
    return [...byShape.values()]
      .sort((a, b) => isNamed(b) - isNamed(a) || b.commands - a.commands)
      .slice(0, MAX_SHOWN);
  }
}

function candidatesOf(command: ClientCommand): string[] {
  const { args, inner } = command;
  const keysEnd = 2 + Number(args[1]);
  const isLikeUnlock = isCall(command) && keysEnd > 2 && args.slice(keysEnd).some(isRandom);
  const used = [command, ...inner]
    .flatMap((one) => operationsOf(one, 0))
    .filter(
      ({ key, does }) => does === 'take' || (does !== 'unknown' && LOCK_WORD.test(key) && saysLock(key)),
    )
    .map(({ key }) => key);
  return isLikeUnlock ? [...used, args[2] ?? ''] : used;
}
