// Decides whether one lock is held, from what the exporter already knows. It sends Redis no command.

import { lockId } from '../../../contract/lock-id.js';
import type { Party } from '../../findings/finding.js';
import { shortTime } from '../../model/durations.js';
import { revealedKey } from '../../model/revealed.js';
import { expiryMonoMs } from '../../sources/keys/known-key.js';
import type { RedisSources } from '../../sources/redis-sources.js';
import type { StoreState } from '../state.js';
import type { ShownLock } from './locks-answer.js';
import { lockShownAs } from './search.js';

/** A lock's id, or its whole key as the exporter shows it. */
export type LockName = { readonly lock: string } | { readonly key: Buffer };

export interface FoundLock {
  readonly lock: string;
  /** The key as a latin1 string, and its resource. Undefined if the exporter does not know them. */
  readonly key: string | undefined;
  readonly resource: string | undefined;
  /** The store has this lock's key, a hold of it, or its history. */
  readonly isKnown: boolean;
}

export interface LockState {
  /** `kept`: the holder has released the lock, but its key stays for a minimum hold time. */
  readonly state: 'held' | 'kept' | 'free' | 'unknown';
  /** Whole sentences, with code in backticks. */
  readonly why?: string;
  /** The holders that lock clients report, if no reading of the key names them. */
  readonly holders?: readonly Party[];
}

/** If the watch is further behind Redis than this, its keys are out of date. */
const MAX_LAG_MS = 2000;

export function findLock(store: StoreState, name: LockName): FoundLock {
  const { sampling, timelines, findings, ledger, settings } = store;
  const { lock, key: typed } =
    'lock' in name ? { lock: name.lock, key: undefined } : lockShownAs(store, name.key);
  const finding = findings.list.ofLock(lock).at(-1)?.shown;
  const isKey = (one: string | undefined) =>
    one !== undefined && lockId(settings.store, Buffer.from(one, 'latin1')) === lock;
  const key =
    [typed, store.keyOf(lock), revealedKey(finding ?? {})?.toString('latin1')].find(isKey) ??
    Array.from(sampling?.view.all() ?? [], (one) => one.name).find(isKey);
  const { entries } = timelines.read(lock);
  const isRead = key !== undefined && sampling?.view.get(key) !== undefined;
  const isHot = store.hotKeys.publish().locks.some((one) => one.lock === lock);
  return {
    lock,
    key,
    resource:
      key === undefined
        ? (ledger.resourceOf(entries.at(-1)?.owner ?? '') ?? finding?.resource)
        : sampling?.view.resourceOf(key),
    isKnown: isRead || isHot || finding !== undefined || entries.length + ledger.clientsOf(lock).length > 0,
  };
}

/** @param held the lock as the list of held locks has it */
export function lockStateOf(store: StoreState, found: FoundLock, held: ShownLock | undefined): LockState {
  const { sampling, ledger, settings, clock } = store;
  const holders = ledger.heldKeys.holdersOf(found.lock);
  const unknown = (why: string): LockState => ({ state: 'unknown', why, holders });
  if (settings.isNotesOnly) return unknown(notesOnlyText(settings));
  if (sampling === undefined)
    return holders.length > 0
      ? { state: 'held', holders }
      : unknown(
          'No client reports a hold here, and with `--sample-mode off` the exporter does not read Redis.',
        );
  const { status, reason } = sampling.sampler.state();
  if (status === 'starting') return unknown('The exporter has not read Redis yet.');
  if (status !== 'ok') return unknown(`Redis cannot be read (${reason ?? status}).`);
  const lagMs = sampling.watch?.lagMs ?? 0;
  if (lagMs > MAX_LAG_MS) return unknown(`The exporter’s view of Redis is ${shortTime(lagMs)} out of date.`);
  if (held?.mayBeReleased)
    return unknown('Its key keeps others out, but its holder uses `holdAtLeastMs` and may have released it.');
  const known = found.key === undefined ? undefined : sampling.view.find(found.key);
  if (known && held && !held.expired)
    return holders.length > 0 || sampling.watch?.watches(known.name)
      ? { state: 'held' }
      : {
          state: 'held',
          why: `Its key was last read ${shortTime(clock.monoMs() - known.lastSeen.monoMs)} ago.`,
        };
  if (holders.length > 0) return { state: 'held', holders };
  if (held) return unknown('Its lease has run out since the key was last read, unless it was renewed.');
  const leftMs = (known ? (expiryMonoMs(known) ?? 0) : 0) - clock.monoMs();
  const isKept = known && (known.facts.hasMinimumHold || known.hold?.state === 'released');
  if (isKept && leftMs > 0 && settings.sampleMode !== 'held')
    return { state: 'kept', why: `Its minimum hold time keeps others out for up to ${shortTime(leftMs)}.` };
  const doubt = whyMissed(store, sampling, found);
  return doubt === undefined ? { state: 'free' } : unknown(doubt);
}

export function notesOnlyText({ redisUrl }: StoreState['settings']): string {
  return `The exporter reads only the loss notes of database ${redisUrl.db}. To monitor its locks, list it under \`stores\`.`;
}

/** Why a lock may be held although the exporter knows of no hold. Undefined if it would know. */
function whyMissed(store: StoreState, sampling: RedisSources, { lock, key, resource, isKnown }: FoundLock) {
  const { settings, coverage, clock } = store;
  if (settings.sampleMode === 'held')
    return 'No client reports a hold here. This exporter misses short holds, and those of other exporters’ clients.';
  // Without the key, another key of the resource shows whether such keys are read.
  const like = key ?? coverage.all.get(resource ?? '')?.key;
  if (like === undefined) return 'No monitored key has this id. Search for the whole key to learn more.';
  if (!sampling.selects(like))
    return 'No client reports a hold here, and no setting selects its key in Redis.';
  if (!isKnown && !coverage.all.get(resource ?? '')?.key)
    return `No lock of its resource has been seen in database ${settings.redisUrl.db}. Its service may use another database.`;
  const { last } = sampling.sampler.state();
  // A large database is never read in one sample. That is no gap for a lock that the watch has seen change.
  const changedAgoMs = clock.wallMs() - (store.timelines.read(lock).entries.at(-1)?.atMs ?? -Infinity);
  const isFollowed = changedAgoMs < clock.monoMs() - (sampling.watch?.watchedSinceMs(like) ?? Infinity);
  if (last === undefined || last.incomplete.some((gap) => gap !== 'time_limit' || !isFollowed))
    return 'No hold was seen, but the last sample did not read every key.';
  if (!sampling.watch?.watches(like))
    return `The sample of ${shortTime(clock.wallMs() - last.takenAtMs)} ago found no hold, but samples miss short holds.`;
  return coverage.all.get(resource ?? '')?.hasUntimedHolds(clock.monoMs())
    ? 'It has no long hold. This exporter misses short holds, which only the sidecars count.'
    : undefined;
}

/** Whether the exporter misses short holds of this resource, or of any: it only samples them, or leaves them to sidecars. */
export function missesShortHolds(
  { coverage, clock, settings }: StoreState,
  resource: string | undefined,
): boolean {
  if (settings.sampleMode !== 'watch') return settings.sampleMode !== 'off';
  return [...coverage.all].some(([name, record]) => {
    const isOnlySampled = record.sources?.includes('sweep') && !record.sources.includes('watch');
    return (resource ?? name) === name && (isOnlySampled || record.hasUntimedHolds(clock.monoMs()));
  });
}
