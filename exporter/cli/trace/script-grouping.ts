import { type ClientCommand, type Command, NO_CLIENT } from '../../inference/trace/events.js';
import { operationsOf, RUNS_SCRIPT } from '../../inference/trace/rules/operations.js';

export const IN_SCRIPT = 'lua';

/** One line of saved MONITOR output. */
export interface SavedLine extends Omit<ClientCommand, 'inner' | 'isPartial' | 'isExcerpt'> {
  /** An unreadable line follows, such as grep's `--` or an ellipsis. */
  isBeforeHole?: boolean;
}

/**
 * A client's command (`head`) and the commands that its script ran (`inner`). A missing call gets a placeholder head.
 */
interface Group {
  readonly head: SavedLine;
  readonly inner: SavedLine[];
}

/**
 * Longest pause after which a `lua` line still belongs to the preceding script. `named`: the script's call has the
 * line's key among its arguments. `unnamed`: it does not. `withoutCall`: the call is missing from the file.
 */
const PAUSE_US = { named: 1_000_000, unnamed: 50_000, withoutCall: 1000 } as const;
/**
 * Longest pause after which a `lua` line is assigned to an earlier, non-adjacent call that declares its key. Once the
 * file is known to mix several servers, `PAUSE_US.named` applies instead.
 */
const NON_ADJACENT_US = 2000;
const RECENT_CALLS = 64;
/**
 * A file counts as written by several servers if its timestamps go back at least `steps` times, each by less than
 * `withinUs`. A single server's clock seldom steps back.
 */
const APPENDED = { steps: 3, withinUs: 1_000_000 } as const;
/** A client that got NOSCRIPT is expected to send its call again within this many commands. */
const RETRY_WITHIN = 200;
const ALPHANUMERIC = /^[A-Za-z\d]{2}$/;

/**
 * Assigns each `lua` line of MONITOR, a command run by a script, to the call (such as EVAL) that started the script. In
 * a live stream the call is next to its lines. In a saved file the call may be missing, or lines of another server may
 * come between, so they are matched by timestamp and key.
 */
export class ScriptGrouping {
  #isMerged = false;
  /**
   * Number of scripts whose call came before their lines, minus the number whose call came after them. Negative means
   * that calls come last, as in Redis 6.
   */
  #order = 0;

  callsComeLast(lines: readonly SavedLine[]): boolean {
    return this.#order + orderOf(lines) < 0;
  }

  /**
   * Groups the lines into client commands.
   * @param end `cut` if the last script may continue after the last line
   */
  group(lines: SavedLine[], end: 'cut' | 'whole'): ClientCommand[] {
    this.#isMerged ||= isAppended(lines);
    if (this.#isMerged) lines.sort((a, b) => a.atUs - b.atUs);
    this.#order += orderOf(lines);
    const wasMerged = this.#isMerged;
    let groups = this.#join(lines);
    if (this.#isMerged && !wasMerged) groups = this.#join(lines.sort((a, b) => a.atUs - b.atUs));
    const cut = end === 'whole' ? undefined : groups.at(this.#order < 0 ? 0 : -1);
    const hasInner = groups.some(({ inner }) => inner.length > 0);
    return groups.map((group, at) => {
      const { head, inner } = group;
      const { name, args, atUs, db, client } = head;
      if (!isCall(head)) return { name, args, atUs, db, client, inner };
      const hasHole = group === cut || head.isBeforeHole || inner.some((line) => line.isBeforeHole);
      const isPartial =
        inner.length === 0
          ? !(hasInner && isRetried(groups, at))
          : hasHole === true || this.#isMerged || client === NO_CLIENT;
      return { name, args, atUs, db, client, inner, isPartial };
    });
  }

  #join(lines: readonly SavedLine[]): Group[] {
    const isReversed = this.#order < 0;
    const groups: Group[] = [];
    const calls: Group[] = [];
    for (const line of isReversed ? lines.toReversed() : lines) {
      const owner = line.client === IN_SCRIPT ? this.#ownerOf(line, groups.at(-1), calls) : undefined;
      if (owner) owner.inner.push(line);
      else if (line.client === IN_SCRIPT) groups.push({ head: missingCall(line), inner: [line] });
      else {
        const group = { head: line, inner: [] };
        groups.push(group);
        if (isCall(line) && calls.push(group) > RECENT_CALLS) calls.shift();
      }
    }
    if (isReversed) for (const { inner } of groups.reverse()) inner.reverse();
    return groups;
  }

  #ownerOf(line: SavedLine, last: Group | undefined, calls: readonly Group[]): Group | undefined {
    const [key = ''] = line.args;
    const isWithin = ({ head, inner }: Group, us: number) =>
      Math.abs(line.atUs - (inner.at(-1) ?? head).atUs) <= us;
    const open = last && isCall(last.head) ? last : undefined;
    if (open && names(open.head, key) && isWithin(open, PAUSE_US.named)) return open;
    const other = this.#isMerged
      ? calls.findLast((call) => isWithin(call, PAUSE_US.named) && names(call.head, key))
      : calls.findLast((call) => isWithin(call, NON_ADJACENT_US) && declares(call.head, key));
    this.#isMerged ||= other !== undefined;
    if (other || open === undefined) return other;
    if (open.head.client !== NO_CLIENT) return isWithin(open, PAUSE_US.unnamed) ? open : undefined;
    return isWithin(open, PAUSE_US.withoutCall) && (this.#order < 0 || !startsScript(line, open))
      ? open
      : undefined;
  }
}

export function isCall({ name }: Command): boolean {
  return RUNS_SCRIPT.test(name);
}

function missingCall({ atUs, db }: SavedLine): SavedLine {
  return { name: 'fcall', args: [], atUs, db, client: NO_CLIENT };
}

function declares({ args }: Command, key: string): boolean {
  const at = args.indexOf(key, 2);
  return at >= 0 && at < 2 + Number(args[1]);
}

/** Whether a call has the key, or a prefix from which its script may build the key. */
function names({ args }: Command, key: string): boolean {
  return args.some(
    (arg, at) =>
      at > 1 &&
      arg !== '' &&
      key.startsWith(arg) &&
      !ALPHANUMERIC.test(key.slice(arg.length - 1, arg.length + 1)),
  );
}

/**
 * Guesses whether a line begins a new script, where calls are missing. A script reads a key before it writes the key or
 * asks for its TTL, so a read after either of these, or a repeated read, begins the next script.
 */
function startsScript(line: SavedLine, { inner }: Group): boolean {
  const isCheck = (one: SavedLine) => !one.name.endsWith('ttl') && operationsOf(one, 0)[0]?.does === 'read';
  const before = inner.slice(-RECENT_CALLS).findLast(({ args }) => args[0] === line.args[0]);
  return before !== undefined && isCheck(line) && (!isCheck(before) || before.name === line.name);
}

/**
 * Votes on whether calls come before or after their `lua` lines. Each run of `lua` lines adds 1 if only the call before
 * it declares one of its keys, and subtracts 1 if only the call after it does.
 */
function orderOf(lines: readonly SavedLine[]): number {
  let order = 0;
  let from = 0;
  for (const [at, line] of [...lines, undefined].entries()) {
    if (line?.client === IN_SCRIPT) continue;
    const run = lines.slice(from, at);
    const fits = (call: SavedLine | undefined) =>
      Number(
        call !== undefined &&
          isCall(call) &&
          run.some(
            ({ args: [key = ''], atUs }) =>
              Math.abs(atUs - call.atUs) <= PAUSE_US.unnamed && declares(call, key),
          ),
      );
    // Skip the runs at the start and end of the input, which may be cut off from their calls.
    if (from > 0 && line !== undefined) order += fits(lines[from - 1]) - fits(line);
    from = at + 1;
  }
  return order;
}

function isAppended(lines: readonly SavedLine[]): boolean {
  const stepsBack = lines.filter(({ atUs }, at) => {
    const backUs = (lines[at - 1]?.atUs ?? 0) - atUs;
    return backUs > 0 && backUs < APPENDED.withinUs;
  });
  return stepsBack.length >= APPENDED.steps;
}

/** Whether a call ran nothing because Redis did not have its script. */
function isRetried(groups: readonly Group[], at: number): boolean {
  const call = groups[at]?.head;
  if (!call?.name.startsWith('evalsha')) return false;
  return groups.slice(at + 1, at + RETRY_WITHIN).some(({ head: { name, args, client }, inner }) => {
    const isSame =
      inner.length > 0 &&
      args.length === call.args.length &&
      args.every((arg, index) => index === 0 || arg === call.args[index]);
    return isSame || (name === 'script' && client === call.client);
  });
}
