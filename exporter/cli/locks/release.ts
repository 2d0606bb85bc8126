import type { Clock } from '../../../contract/clock.js';
import { duration } from '../../config/values.js';
import { UnlockRefused } from '../../libraries/unlock.js';
import { shortTime } from '../../model/durations.js';
import { sleep } from '../../model/sleep.js';
import { plainText } from '../../text/plain.js';
import { type Command, CommandError, type CommandTools } from '../command.js';
import { anyText, flagsHelp, helpEntry, readCommandLine, switchFlag, valueFlag } from '../command-line.js';
import type { FoundHolder, FoundLock } from './found-lock.js';
import type { Freed, HoldToFree } from './hold-to-free.js';
import type { Inspection } from './inspector.js';
import { askAbout, clientOf, type KnownClient, lockContext } from './known-locks.js';
import { KEY_FLAGS, type NamedLock, readKey, withNamedLock } from './named-lock.js';
import { describeHolder, lockDetails, lockName } from './rows.js';

/** Shortest time to watch for a renewal. Most libraries renew more often: Redisson every 10 s, BullMQ every 15 s. */
const MIN_OBSERVE_MS = 16_000;
const DEFAULT_OBSERVE = `${MIN_OBSERVE_MS / 1000}s`;
/** Shortest prefix of an owner digest that `--owner` accepts. A shorter one could match two holders. */
const MIN_OWNER_DIGITS = 8;
/**
 * Maximum number of attempts with `--force --yes`. An attempt fails if the live holder renews between the read and the
 * unlock.
 */
const FORCED_ATTEMPTS = 3;

const REPORTS_ELSEWHERE = `This holder may report to an exporter that was not asked, such as its sidecar. So it may be alive, even if it does
not renew. If it is alive, a page for a lost lock may follow.

`;

const FLAGS = {
  owner: valueFlag('--owner DIGEST', anyText('the digest of an owner'), {
    description: 'the digits after "owner" in `who`; needed with --yes, and where several hold the lock',
  }),
  yes: switchFlag('--yes', 'does not ask, for scripts'),
  force: switchFlag('--force', 'frees it although the holder seems alive'),
  observeMs: valueFlag('--observe TIME', duration(MIN_OBSERVE_MS, 3_600_000), {
    count: 'one',
    default: DEFAULT_OBSERVE,
    description: 'watches for longer, because some watchdogs renew only every few minutes',
  }),
};

interface Request {
  readonly owner: string | undefined;
  readonly isConfirmed: boolean;
  readonly isForced: boolean;
  readonly observeMs: number;
}

/** Frees the lock of a dead holder. */
export const RELEASE: Command = {
  name: 'release',
  usage: 'KEY [--owner DIGEST --yes] [--force] [--observe TIME] [options]',
  purpose: 'frees the lock of a dead holder, unless it renews or reports',
  help: `Says who holds the lock, and whether it ends by itself. Then watches for ${DEFAULT_OBSERVE} whether somebody
renews it, and refuses if so, or if its client still reports to the exporter. Then asks you, and frees the lock as
its library does, unless it was renewed or granted again meanwhile. The login needs the application's permissions.

${flagsHelp({ ...FLAGS, ...KEY_FLAGS })}
${helpEntry('--store NAME', 'needed where several stores have the key')}

A live holder does not notice that its lock is gone: it works on, beside the next holder. Stop it first.
`,
  run: async (argv, tools) => {
    const line = readCommandLine(argv, { ...KEY_FLAGS, ...FLAGS }, 'key');
    const { owner, yes, force, observeMs } = line.flags;
    const name = readKey(line);
    if (yes && !owner)
      line.problems.push('--yes needs --owner DIGEST, so that no other holder loses the lock');
    if (owner !== undefined && owner.length < MIN_OWNER_DIGITS)
      line.problems.push(`--owner needs at least ${MIN_OWNER_DIGITS} digits`);
    if (!yes && !tools.question)
      line.problems.push('there is no terminal to confirm in: give --owner DIGEST --yes');
    const request = { owner, isConfirmed: Boolean(yes), isForced: Boolean(force), observeMs };
    await withNamedLock(name, line, tools, (named) =>
      release(named, request, tools).catch((error: unknown) => {
        throw commandErrorOf(error, named.inspection, 'Nothing was freed');
      }),
    );
  },
};

async function release(named: NamedLock, request: Request, tools: CommandTools, attempt = 1): Promise<void> {
  const { inspection, exporter, store } = named;
  const { owner, isConfirmed, isForced, observeMs } = request;
  const holder = chooseHolder(named.lock, owner);
  const grant = await inspection.inspector.holdToFree(named.lock, holder);
  // Read again, so that the grant that is freed cannot be newer than the one that is shown.
  const lock = (await inspection.inspector.find(named.lock.name)) ?? named.lock;
  const knowledge = await exporter.ask((client) => askAbout(client, [lock]));
  const context = lockContext(lock, knowledge, tools.clock);
  if (store !== undefined) tools.writeError(`In store ${store}:\n`);
  tools.writeError(`${lockDetails(lock, context).join('\n')}\n\n`);
  const client = clientOf(context.known, holder.owner);
  if (lock.isReporting && client === undefined) tools.writeError(REPORTS_ELSEWHERE);
  if (!isForced) {
    refuseLiveClient(client);
    if (await hasEnded({ lock, holder, grant, inspection, observeMs }, tools)) return;
  }
  if (!isConfirmed) await confirm(lock, holder, tools);
  const freed = await grant.free().catch((error: unknown) => {
    // The unlock may have run although its reply was lost.
    throw commandErrorOf(error, inspection, '`who` shows whether the lock is still held');
  });
  if (freed === 'renewed' && isForced && isConfirmed && attempt < FORCED_ATTEMPTS) {
    const now = await inspection.inspector.find(lock.name);
    // Retry only until the lease that was shown would have ended. Later, the same token may belong to a restarted
    // holder.
    if (now && now.lastSeen.serverUs < named.lock.lastSeen.serverUs + (grant.leftMs ?? 0) * 1000)
      return release({ ...named, lock: now }, request, tools, attempt + 1);
  }
  report(freed, lock, grant, tools);
  await notifyExporter(named, holder);
}

/** Notifies the exporter of the manual release, so that it does not page when the holder finds its lock gone. */
async function notifyExporter({ exporter }: NamedLock, { owner }: FoundHolder): Promise<void> {
  try {
    await exporter.ask((client) => client.ask('/api/v1/releases', { owner }));
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    throw new CommandError(
      `the hold was freed, but the exporter was not notified, so it may page for it: ${error.message}`,
    );
  }
}

/**
 * Converts an error to a message for the user.
 * @param outcome sentence about the lock's state, appended if Redis failed
 */
function commandErrorOf(error: unknown, { explain }: Inspection, outcome: string): CommandError {
  if (error instanceof CommandError) return error;
  if (!(error instanceof UnlockRefused)) return new CommandError(`${explain(error)}. ${outcome}`);
  return new CommandError(`${plainText(Buffer.from(error.message, 'latin1').toString())}. Nothing was freed`);
}

const FORCE_HINT = 'Nothing was freed. Stop the holder first; --force frees the lock anyway';

function refuseLiveClient(client: KnownClient | undefined): void {
  if (client === undefined || client.silentInMs === 0) return;
  const later = client.silentInMs
    ? ` (if it has just died, try again in ${shortTime(client.silentInMs)})`
    : '';
  throw new CommandError(`its client still reports this hold to the exporter${later}. ${FORCE_HINT}`);
}

function chooseHolder({ holders, isTooLarge, helper }: FoundLock, owner: string | undefined): FoundHolder {
  if (helper)
    throw new CommandError(
      `only a helper key of ${helper.library.title} was found, which has no holder. Nothing was freed; \`who\` explains it`,
    );
  if (isTooLarge)
    throw new CommandError('the key is too large to read, so its holder is not known. Nothing was freed');
  const matching = holders.filter(
    (holder) => owner === undefined || holder.owner.startsWith(owner.toLowerCase()),
  );
  const [holder, ...others] = matching;
  // Several matches with the same digest are accepted. They occur if the library stores only a count of its holders.
  if (holder !== undefined && others.every((other) => other.owner === holder.owner)) return holder;
  const list = holders.map((one) => `\n  ${describeHolder(one)}`).join('');
  if (holders.length === 0)
    throw new CommandError('the key names no holder, so that nothing can be compared');
  if (holder === undefined)
    throw new CommandError(`no present holder has this owner digest. Nothing was freed:${list}`);
  throw new CommandError(`several hold it: choose one with --owner:${list}`);
}

/** Outcome of watching a lock. `still`: same holder, no renewal. `other`: the holder changed. */
type Observed = 'renewed' | 'still' | 'gone' | 'other';

export interface WatchedHolder {
  readonly lock: FoundLock;
  readonly holder: FoundHolder;
  readonly grant: HoldToFree;
  readonly inspection: Inspection;
  readonly observeMs: number;
}

const POLL_EVERY_MS = 250;

/**
 * Watches for renewals.
 * @returns whether the lock has ended by itself.
 * @throws CommandError when the holder is alive or has changed
 */
async function hasEnded(watched: WatchedHolder, tools: CommandTools): Promise<boolean> {
  const { lock, grant, observeMs } = watched;
  const { leftMs } = grant;
  if (leftMs === null) return false;
  tools.writeError(
    leftMs <= observeMs
      ? `It ends by itself in ${shortTime(leftMs)}, unless it is renewed. Waiting for that …\n`
      : `Watching for renewals for ${shortTime(observeMs)} …\n`,
  );
  const seen = await observeHolder(watched, tools.clock);
  // Several holders may share one lease, so any of them may have renewed it. Only in a sorted set does each holder
  // always have its own lease.
  if (seen === 'renewed' && lock.holders.length > 1 && lock.type !== 'zset')
    throw new CommandError(
      `its lease was just renewed, by this holder or by another that renews for all. ${FORCE_HINT}`,
    );
  if (seen === 'renewed')
    throw new CommandError(`its holder is alive: it has just renewed the lock. ${FORCE_HINT}`);
  if (seen === 'other') throw new CommandError('somebody else holds it now. Nothing was freed');
  if (seen === 'gone') tools.writeOut(`${lockName(lock)} has ended by itself.\n`);
  return seen === 'gone';
}

/** Reads a lock repeatedly until its holder renews it, it ends, or the time is up. @throws StepFailure, UnlockRefused */
async function observeHolder(
  { lock, holder, grant, inspection, observeMs }: WatchedHolder,
  clock: Clock,
): Promise<Observed> {
  const endMs = clock.monoMs() + observeMs;
  while (clock.monoMs() < endMs) {
    await sleep(clock, POLL_EVERY_MS);
    const now = await inspection.inspector.find(lock.name);
    if (now === undefined || (now.holders.length === 0 && !now.isTooLarge)) return 'gone';
    if (!now.holders.some(({ owner }) => owner === holder.owner)) return 'other';
    if ((await grant.state()) === 'renewed') return 'renewed';
  }
  return 'still';
}

async function confirm(lock: FoundLock, holder: FoundHolder, { question }: CommandTools): Promise<void> {
  const text = `Free ${lockName(lock)}, held by ${describeHolder(holder)}?\nIf that holder is alive, two will work at once. Type yes to free it: `;
  const answer = (await question?.(text)) ?? '';
  if (answer.trim().toLowerCase() !== 'yes')
    throw new CommandError('nothing was freed, because the answer was not "yes"');
}

/** Prints the result of the unlock. @throws CommandError if the hold was not freed completely */
function report(freed: Freed, lock: FoundLock, grant: HoldToFree, tools: CommandTools): void {
  if (freed === 'ended')
    throw new CommandError('the holder has changed meanwhile, or the lock has ended. Nothing was freed');
  if (freed === 'renewed')
    throw new CommandError(
      'the lock was written after it was shown, so this may be a new grant with the same token. Nothing was freed. Look again; --owner DIGEST --yes leaves less time for a change',
    );
  if (freed === 'in_part')
    throw new CommandError(
      'this key was deleted, but not all other keys of the lock. `locks` shows the rest',
    );
  const where = lock.library?.isOnManyMasters
    ? ' on this master. Run the command for the other masters too'
    : '';
  const state = freed === 'others' ? 'has lost this holder; others still hold it' : `is free${where}`;
  tools.writeOut(`${lockName(lock)} ${state}.\n`);
  if (grant.isOfUnknownLibrary)
    tools.writeError('No waiter was woken, because the library is not known. --locks-of names it.\n');
}
