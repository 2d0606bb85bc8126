import { NOTES_KEY } from '../../contract/loss-notes.js';
import type { KeyPattern } from '../libraries/patterns.js';

/** Commands that the exporter sends to Redis, by what they are for. */
export const COMMANDS = {
  keys: '+time +pttl +type +getrange',
  owners: '+hscan +sscan +zrange',
  sizes: '+memory|usage +hlen +scard +zcard',
  info: '+info',
  name: '+client|setname',
  database: '+select',
  scan: '+scan',
  notes: '+xrevrange',
  script: '+evalsha +eval',
  watch: '+client|id +client|tracking +subscribe +ping',
  connections: '+client|list',
  trace: '+monitor +client|id +client|list',
  traceLease: '+wait +reset +client|reply',
  traceLimit: '+config|get',
  cluster: '+cluster|slots',
  replica: '+readonly',
} as const;

export type Purpose = keyof typeof COMMANDS;

/** The ACL rules that `--discover` needs in addition to the rules for change notifications (`COMMANDS.watch`). */
export const DISCOVER_RIGHTS = '~* +select +dbsize';

/** The ACL rules for reading the stream in which lock clients record their lost locks. */
export const NOTE_RIGHTS = `~${NOTES_KEY} ${COMMANDS.notes}`;

/** The channel on which the exporter receives the invalidations of CLIENT TRACKING. */
export const TRACKING_CHANNEL = '__redis__:invalidate';

const ALWAYS = ['keys', 'owners', 'sizes', 'info', 'name'] as const;

/** The command that creates a user who may read these keys, with the commands that are always needed and those given. */
export function aclLine(needed: readonly Purpose[], patterns: readonly KeyPattern[]): string {
  const channel = needed.includes('watch') ? ` &${TRACKING_CHANNEL}` : '';
  // `NOTES_KEY` comes first, because Redis refuses any pattern after `~*`.
  const keys = [...new Set([`~${NOTES_KEY}`, ...patterns.map(keyRule)])].join(' ');
  const purposes: Purpose[] = [...ALWAYS, ...needed, 'notes'];
  const commands = purposes.map((purpose) => COMMANDS[purpose]).join(' ');
  return `ACL SETUSER exporter on >PASSWORD resetchannels${channel} -@all ${keys} ${commands}`;
}

/**
 * Writes a key pattern as an ACL rule. Spaces and quotes become the wildcard `?`, because a rule cannot contain a
 * space, and redis-cli would interpret a quote.
 */
function keyRule(pattern: KeyPattern): string {
  const parts = pattern.map((text) => text.replace(/[*?[\]\\]/g, '\\$&').replace(/[ "']/g, '?'));
  return `~${Buffer.from(parts.join('*'), 'latin1')}`;
}
