import type { Clock } from '../../../contract/clock.js';
import { cleanResourceName, DEFAULT_KEY_PREFIX, DEFAULT_RESOURCE } from '../../../contract/resource.js';
import type { LiveKey } from '../../../lua/exporter/sampling-scripts.js';
import { type Settings, selectionOf } from '../../config/settings.js';
import { withoutPersonalData, withoutRandomIds } from '../../libraries/key-shape.js';
import { NOTHING_FOUND } from '../../libraries/live-selection.js';
import { ANY_KEY, type LockKeys, lockKeys } from '../../libraries/patterns.js';
import { LockRecognizer } from '../../libraries/recognizer.js';
import { createLockClassifier, selectedPatterns } from '../../libraries/selection.js';
import { unmaskingSelection } from '../../libraries/whole-keys.js';
import { hasMaskOf, MASK, maskedKeyOf } from '../../model/masks.js';
import { unwrapped } from '../../model/serialized.js';
import { type ConnectionContext, connectRedis } from '../../redis/connect.js';
import { READY_MS } from '../../redis/connection.js';
import type { Deployment, SampledNode } from '../../redis/deployment.js';
import { StepFailure } from '../../redis/errors.js';
import { Info } from '../../redis/info.js';
import type { KeysRead } from '../../redis/scan.js';
import { CompanionReader } from '../../sources/keys/companions.js';
import { type FoundHolder, type FoundLock, isListed, readFoundLock, suspectPatterns } from './found-lock.js';
import { HoldToFree } from './hold-to-free.js';
import { readAllKeys } from './read-all-keys.js';

interface InspectorOptions {
  readonly deployment: Deployment;
  readonly clock: Clock;
  readonly recognizer: LockRecognizer;
  /** Names the resource of a key, as Redis stores it. */
  readonly classify: (key: Buffer) => string;
  /** Keys that are read. */
  readonly searched: LockKeys;
  /** Whether a key counts as a lock even if no library is recognised. */
  readonly isSelected: (name: string) => boolean;
  readonly showsSecrets: boolean;
}

/** The outcome of one pass through Redis. */
export interface InspectedLocks extends KeysRead {
  /** Number of keys that the user may not read. */
  readonly unreadable: number;
  /** Number of other hashes and sets that were too large to read, so that a lock in them would be missed. */
  readonly tooLarge: number;
  /** The time was up before all keys were read. */
  readonly isCut: boolean;
}

interface LockSearch {
  readonly deadlineMs: number;
  readonly onProgress: (read: KeysRead) => void;
  /** Receives each lock once, in batches, so that they need not all be in memory. */
  readonly onLocks: (locks: readonly FoundLock[]) => Promise<void> | void;
}

const BATCH_LOCKS = 500;

/** A connected inspector, with messages for its failures. */
export interface Inspection {
  readonly inspector: Pick<
    Inspector,
    'findAll' | 'find' | 'findMasked' | 'typeOf' | 'databasesWithKeys' | 'holdToFree' | 'close'
  >;
  /** The address without its password. */
  readonly redis: string;
  /** Describes a failure of Redis for the user. Rethrows any other error. */
  readonly explain: (error: unknown) => string;
}

/**
 * Connects to the configured Redis, to read its locks once. Unless the user selected keys, it scans all keys and finds
 * those that are certainly locks.
 * @param found the locks that a running exporter has discovered. These keys count as locks too, under the exporter's
 *   resource names
 */
export function openInspection(
  settings: Settings,
  context: ConnectionContext,
  found = NOTHING_FOUND,
): Inspection {
  const { deployment, address, explain } = connectRedis(settings, context);
  const patterns = selectedPatterns(settings);
  const selectionFor = unmaskingSelection(
    { ...selectionOf(settings), discover: found !== NOTHING_FOUND },
    found,
  );
  const isSelected = (name: string) => selectionFor(name).lockKeys.matches(name);
  const searched = lockKeys(
    hasSelection(settings) && !settings.discover
      ? [...patterns, ...suspectPatterns(settings.locksOf)]
      : [ANY_KEY],
    settings.ignore,
  );
  const recognizer = new LockRecognizer(settings.locksOf, found.locksOf);
  const classify = createLockClassifier({ ...settings, resources: [...settings.policies.keys()] });
  return {
    inspector: new Inspector({
      deployment,
      clock: context.clock,
      recognizer,
      searched,
      isSelected,
      showsSecrets: settings.showsSecrets,
      classify: (key) => {
        const name = key.toString('latin1');
        const resource = isSelected(name) ? selectionFor(name).classify(key) : classify(key);
        const beginsWithSecret = () => MASK.test(maskedKeyOf(name)?.split(':')[0] ?? '');
        return resource !== DEFAULT_RESOURCE || beginsWithSecret() ? resource : firstPart(key);
      },
    }),
    redis: address,
    explain,
  };
}

/** Reads and frees the locks of a Redis for the command line. All methods reject with {@link StepFailure}. */
class Inspector {
  readonly #options: InspectorOptions;

  constructor(options: InspectorOptions) {
    this.#options = options;
  }

  /** Finds all locks until the time is up. */
  async findAll({ deadlineMs, onProgress, onLocks }: LockSearch): Promise<InspectedLocks> {
    const { deployment, clock, searched, recognizer } = this.#options;
    const seen = new Set<string>();
    /**
     * For locks with several keys: a secondary key, by the lock's main key. It is listed only if the main key is not
     * found.
     */
    const secondaryKeys = new Map<string, FoundLock>();
    const batch: FoundLock[] = [];
    const tooLarge = new Set<string>();
    let unreadable = 0;
    /** The pending call of `onLocks`, which handles one batch while the next is read. */
    let passing: Promise<void> = Promise.resolve();
    const flush = async (least: number) => {
      while (batch.length >= least) {
        const locks = batch.splice(0, BATCH_LOCKS);
        await this.#readCompanions(locks);
        await passing;
        passing = Promise.resolve(onLocks(locks.filter(isListed)));
        // Prevent an unhandled rejection. The error is still thrown at the next `await passing`.
        passing.catch(() => {});
      }
    };
    const read = await readAllKeys({
      deployment,
      clock,
      deadlineMs,
      onProgress,
      lockKeys: searched,
      onUnreadable: () => {
        unreadable += 1;
      },
      afterStep: () => flush(BATCH_LOCKS),
      onKey: (name, live) => {
        const lock = readFoundLock(name, live, this.#readOptions(name, clock.wallMs() * 1000));
        const mainKey = recognizer.mainKeyOf(name);
        if (!lock && this.#mayHideLock(name, live)) tooLarge.add(name);
        if (!lock || seen.has(mainKey)) return;
        if (mainKey !== name) return void secondaryKeys.set(mainKey, secondaryKeys.get(mainKey) ?? lock);
        seen.add(name);
        secondaryKeys.delete(name);
        batch.push(lock);
      },
    });
    for (const lock of secondaryKeys.values()) batch.push(lock);
    await flush(1);
    await passing;
    return { ...read, unreadable, tooLarge: tooLarge.size };
  }

  /** The type of a key; undefined when it does not exist, or Redis does not say. */
  async typeOf(name: string): Promise<string | undefined> {
    const [reply] = (await (await this.#nodeOf(name)).ask([['TYPE', Buffer.from(name, 'latin1')]])).replies;
    return reply instanceof Error || String(reply) === 'none' ? undefined : String(reply);
  }

  /** The numbers of the server's databases that have keys. Empty if it refuses INFO. */
  async databasesWithKeys(): Promise<number[]> {
    const [node] = (await this.#options.deployment.knownNodes()).masters;
    const [reply] = (await node?.ask([['INFO', 'keyspace']]))?.replies ?? [];
    return [...(Info.of(reply)?.keysByDatabase().keys() ?? [])];
  }

  /** Reads one key; undefined when it does not exist or is not a lock. @param name one character for each byte */
  async find(name: string): Promise<FoundLock | undefined> {
    const node = await this.#nodeOf(name);
    const { readings, serverUs } = await node.query([Buffer.from(name, 'latin1')]);
    const [reading] = readings;
    if (reading?.state === 'unreadable') throw new StepFailure('no_permission');
    if (reading?.state === 'elsewhere') throw new StepFailure('moved');
    if (reading?.state !== 'there') return undefined;
    const lock = readFoundLock(name, reading, { ...this.#readOptions(name, serverUs), isSelected: true });
    if (lock) await this.#readCompanions([lock]);
    return lock;
  }

  /** Searches for the lock whose key is shown as this text, with a mask in place of a secret. */
  async findMasked(text: string, deadlineMs: number): Promise<FoundLock | 'cut' | undefined> {
    const { deployment, clock } = this.#options;
    let found: string | undefined;
    const { isCut } = await readAllKeys({
      deployment,
      clock,
      deadlineMs,
      onProgress: () => {},
      // Build the scan pattern only from parts with plain characters, because others may have been escaped for
      // printing.
      lockKeys: lockKeys([['', ...text.split(MASK).filter((part) => /^[\w:.{}/-]+$/.test(part)), '']]),
      onKey: (name) => {
        if (hasMaskOf(text, name)) found = name;
      },
    });
    if (found !== undefined) return await this.find(found);
    return isCut ? 'cut' : undefined;
  }

  /** Records the holder's current hold, so that exactly this hold can be freed. May also reject with UnlockRefused. */
  holdToFree(lock: FoundLock, holder: FoundHolder): Promise<HoldToFree> {
    return HoldToFree.of(lock, holder, { nodeOf: (key) => this.#nodeOf(key), find: (key) => this.find(key) });
  }

  close(): void {
    this.#options.deployment.close();
  }

  /**
   * Whether a key that was not fully read might contain a lock. Strings are excluded, because no known lock is that
   * long.
   */
  #mayHideLock(name: string, { type, unread }: LiveKey): boolean {
    return unread !== undefined && type !== 'string' && !this.#options.recognizer.isHelper(name);
  }

  #readOptions(name: string, serverUs: number) {
    const { recognizer, isSelected, classify, showsSecrets } = this.#options;
    const maskedKey = showsSecrets ? undefined : maskedKeyOf(name);
    return { maskedKey, recognizer, classify, serverUs, isSelected: isSelected(name) };
  }

  async #nodeOf(name: string): Promise<SampledNode> {
    const node = (await this.#options.deployment.knownNodes()).masterOf(name);
    if (node === undefined) throw new StepFailure('cluster_down');
    await node.redis.untilReady(READY_MS);
    return node;
  }

  async #readCompanions(locks: readonly FoundLock[]): Promise<void> {
    const { masterOf } = await this.#options.deployment.knownNodes();
    const byNode = new Map<SampledNode, FoundLock[]>();
    for (const lock of locks) {
      const node =
        lock.facts.companions.length > 0 || lock.library?.channelsOf ? masterOf(lock.name) : undefined;
      if (node === undefined) continue;
      const some = byNode.get(node);
      if (some) some.push(lock);
      else byNode.set(node, [lock]);
    }
    for (const [node, some] of byNode) await new CompanionReader().read(node, some);
  }
}

function hasSelection({ keyPrefixes, keyPatterns, locksOf }: Settings): boolean {
  return keyPatterns.length + locksOf.length > 0 || keyPrefixes.join() !== DEFAULT_KEY_PREFIX;
}

/** Resource of a key that no rule covers: `order` for `order:4711`. */
function firstPart(key: Buffer): string {
  const [first, ...others] = Buffer.from(unwrapped(key.toString('latin1')), 'latin1')
    .toString()
    .split(':');
  return first && others.length > 0
    ? cleanResourceName(withoutRandomIds(withoutPersonalData(first)))
    : DEFAULT_RESOURCE;
}
