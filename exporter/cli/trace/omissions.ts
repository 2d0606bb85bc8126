import { type ClientCommand, type Command, NO_CLIENT } from '../../inference/trace/events.js';
import { operationsOf } from '../../inference/trace/rules/operations.js';
import { isRandom } from '../../inference/trace/rules/tokens.js';
import { UUID } from '../../libraries/holder-names.js';
import { isCall } from './script-grouping.js';

const BY_KEY = 'Filter by the key alone, or not at all';

/**
 * The ways in which saved MONITOR output can differ from the complete stream of one server, for example after grep,
 * with advice for each. MONITOR shows a script as its call, such as EVAL, plus a `lua` line for each command it runs.
 */
export const OMISSIONS = {
  calls: `it has lines of scripts without their calls, which name the holder. ${BY_KEY}`,
  script_lines: `it has calls of scripts without their lines ("lua"), which show the result. ${BY_KEY}`,
  lines_without_token: `it has only lines with a token, so writes of scripts are missing. ${BY_KEY}`,
  expiries: `its scripts take locks with a lease, and it has no line that sets an expiry. ${BY_KEY}`,
  releases:
    'it has only attempts, and no release or renewal. MONITOR shows no replies, so each grant is inferred. Save all commands for longer than a lease',
  copies:
    'it has each attempt several times, as the masters of a Redlock get it. Give each master its own --file',
} as const;

export type Omission = keyof typeof OMISSIONS;

/**
 * Share of scripts that may look incomplete before the file counts as filtered. Even a complete stream has a few
 * scripts that run no command.
 */
const RARE_SHARE = 0.1;
/** A Redlock client sends the copies of one acquire attempt to all its masters within this time. */
const COPY_US = 5000;
/** Assumed duration of a script; most take less. A script this close to either end of the input may be cut off. */
const SCRIPT_US = 1000;
const ID = new RegExp(`${UUID}|[0-9a-f]{24,}`, 'g');
const WITHOUT_KEY = /^(?:ping|multi|exec|info|select|client|auth|hello|script)$/;
const LEASE = /^\d{1,13}$/;

/** Detects from a run of consecutive commands which of the {@link OMISSIONS} apply. */
export function omissionsOf(commands: readonly ClientCommand[]): Omission[] {
  const scripts = commands.filter(isCall);
  const attempts = commands.filter(
    (command) => !isCall(command) && operationsOf(command, 0)[0]?.does === 'take',
  );
  // Leave out scripts at the very start or end, whose lines may be missing because the input is cut there, not
  // filtered.
  const [firstUs = 0, lastUs = 0] = [commands[0]?.atUs, commands.at(-1)?.atUs];
  const inside = scripts.filter(({ atUs }) => atUs - firstUs > SCRIPT_US && lastUs - atUs > SCRIPT_US);
  const hasInner = scripts.some(({ inner }) => inner.length > 0);
  const isCommon = (applies: (script: ClientCommand) => boolean) =>
    inside.filter(applies).length > RARE_SHARE * scripts.length ||
    (commands.length > 0 && commands.every(applies));
  const signs: Record<Omission, boolean> = {
    calls: isCommon(({ client }) => client === NO_CLIENT),
    script_lines: hasInner ? isCommon(lacksLines) : scripts.some(lacksLines),
    lines_without_token: hasInner && hasCommonToken(commands),
    expiries:
      !commands.some(setsExpiry) &&
      scripts.some(
        (one) =>
          hasLease(one) &&
          one.inner.some(
            ({ name, args }) => name === 'hincrby' && args[2] === '1' && isRandom(args[1] ?? ''),
          ),
      ),
    releases: attempts.length > 0 && commands.every(({ name }) => name === 'set' || name === 'setnx'),
    copies:
      attempts.filter((attempt, at) => isCopy(attempt, attempts.slice(Math.max(0, at - 8), at))).length >
      attempts.length / 3,
  };
  return (Object.keys(signs) as Omission[]).filter((omission) => signs[omission]);
}

/**
 * Returns a test of whether the file may lack some writes of a script, although it has the call and some of its lines.
 */
export function mayLackWrites(
  commands: readonly ClientCommand[],
  omissions: readonly Omission[],
): (script: ClientCommand) => boolean {
  const isFiltered = omissions.includes('lines_without_token') || omissions.includes('copies');
  // A filter by the names of commands may have removed every PEXPIRE, and each renewal then seems to fail.
  const hasExpiries = commands.some(setsExpiry);
  return (script) => script.inner.length > 0 && (isFiltered || (!hasExpiries && hasLease(script)));
}

/**
 * Finds commands whose continuation may be cut off in an excerpt. An excerpt made of one grep per key ends separately
 * for each key, so this returns each key's last command if it is a script, SETNX or GET.
 */
export function lastOfEachKey(commands: readonly ClientCommand[]): Set<ClientCommand> {
  if (commands.some(({ name }) => WITHOUT_KEY.test(name))) return new Set();
  const byKey = new Map(commands.map((one) => [(one.inner[0] ?? one).args[0], one]));
  return new Set(
    [...byKey.values()].filter(({ name, inner }) => inner.length > 0 || name === 'setnx' || name === 'get'),
  );
}

function lacksLines({ inner, isPartial, args: [, keyCount] }: ClientCommand): boolean {
  return isPartial === true && inner.length === 0 && Number(keyCount) > 0;
}

function setsExpiry({ name, inner }: ClientCommand): boolean {
  return name.includes('expire') || inner.some((one) => one.name.includes('expire'));
}

function hasLease({ args }: Command): boolean {
  return args.slice(2).some((arg) => LEASE.test(arg));
}

/**
 * Whether all lines contain the same lock token, as after a grep for it. Text that is part of every key does not count.
 */
function hasCommonToken(commands: readonly ClientCommand[]): boolean {
  const inner = commands.flatMap((command) => command.inner);
  const tokens = (inner[0]?.args ?? []).flatMap((arg) => arg.match(ID) ?? arg).filter(isRandom);
  return tokens.some((token) => {
    const hasIt = ({ args }: Command) => args.some((arg) => arg.includes(token));
    const isInAll = inner.every(hasIt) && commands.every((one) => one.client === NO_CLIENT || hasIt(one));
    return isInAll && inner.some(({ args: [key = ''] }) => !key.includes(token));
  });
}

function isCopy(
  { args: [key, token = ''], atUs, client }: ClientCommand,
  earlier: readonly ClientCommand[],
): boolean {
  return (
    earlier.some(
      (one) =>
        one.args[0] === key && one.args[1] === token && one.client !== client && atUs - one.atUs < COPY_US,
    ) && isRandom(token)
  );
}
