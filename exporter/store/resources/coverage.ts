import type { StoreMetrics } from '../../metrics/recorder.js';
import type { Observation, Reports, Source } from '../../model/events.js';
import { followsHolds, RECENT_MS } from '../../model/figures.js';
import type { Watched } from '../watch/watched.js';
import { ResourceRecord } from './record.js';

/** Maximum number of resources with a record. It is far above the cardinality limit of the metrics. */
export const MAX_RESOURCES = 10_000;
/**
 * Interruptions of change notifications shorter than this, such as a reconnect, are ignored: no whole lease fits in
 * them, and the keys of held locks are read again afterwards.
 */
const MIN_GAP_MS = 1000;
/**
 * A resource counts as unmonitored once nothing (lock client, MONITOR, change notifications) has seen all of its holds
 * for this long. That is checked once a second, so one failed check may be only a very short gap.
 */
const MIN_UNLISTED_MS = 1500;

/** Which keys the periodic SCAN, change notifications and MONITOR currently cover. */
export interface Reading {
  readonly isSweeping: boolean;
  /** Whether this key, which was seen earlier, still matches the key patterns to monitor. */
  selects(key: string): boolean;
  /** The coverage by change notifications and MONITOR. Undefined if the settings use neither. */
  readonly watched: Pick<Watched, 'sourcesOf' | 'watchedSinceMs'> | undefined;
}

/** Keys that are certainly locks, but are not monitored because no key pattern can select them. */
export interface UnselectedLocks {
  /** The resource name that these locks would have. */
  readonly name: string;
  readonly why: string;
  /** Losing one would page if the keys were monitored, because they are proven to be locks or named like locks. */
  readonly mayPage: boolean;
}

interface CoverageContext {
  readonly metrics: Pick<StoreMetrics, 'count' | 'countUnwatched' | 'nameOf'>;
  readonly hasOwner: Reports['hasOwner'];
}

interface Gap {
  readonly sinceMs: number;
  readonly untilMs: number;
}

/**
 * Keeps a record of how each resource is monitored, also for groups of locks that were discovered but are not
 * monitored. Every lock event updates the records. They are read to decide the verdict, and whether a
 * lost lock would page.
 */
export class Coverage implements Reports {
  readonly hasOwner: Reports['hasOwner'];
  readonly #metrics: CoverageContext['metrics'];
  readonly #records = new Map<string, ResourceRecord>();
  /** Interruption of change notifications reported since the last {@link tick}. It may affect any resource. */
  #gap: Gap | undefined;

  constructor({ metrics, hasOwner }: CoverageContext) {
    this.#metrics = metrics;
    this.hasOwner = hasOwner;
  }

  get all(): ReadonlyMap<string, ResourceRecord> {
    return this.#records;
  }

  /** The record of a resource, created if it is new. Beyond `MAX_RESOURCES`, the new record is not stored. */
  of(resource: string): ResourceRecord {
    const known = this.#records.get(resource);
    if (known) return known;
    const record = new ResourceRecord();
    if (this.#records.size < MAX_RESOURCES) this.#records.set(resource, record);
    else this.#metrics.count('exporter_ledger_evicted_total', 1, 'resources');
    return record;
  }

  /** The resources that the web UI and the API list, each under the value of its `resource` label. */
  shown(): [resource: string, record: ResourceRecord][] {
    return [...this.#records].filter(([, { sources }]) => sources !== undefined);
  }

  hasClient(resource: string): boolean {
    return this.#records.get(resource)?.hasClient ?? false;
  }

  hasResource(resource: string): boolean {
    const record = this.#records.get(resource);
    return record !== undefined && (record.hasClient || (record.isMarked && !record.delivery.standsIn));
  }

  /**
   * Whether this exporter derives a hold's calls, hold time and renewals from Redis, rather than leaving them to the
   * reports of its lock client. False for the whole resource while only its long holds are read to save CPU, because
   * those alone would distort the hold times.
   */
  isMeasuredHere({ reports, resource }: Pick<Observation, 'reports' | 'resource'>): boolean {
    const record = this.#records.get(resource);
    return !record?.isUncounted && (reports !== 'yes' || record?.delivery.standsIn === true);
  }

  /**
   * Whether a hold is counted only for the web UI and the CLI, and not in the Prometheus metrics. That applies if its
   * lock client sends reports, but none for this resource has reached this exporter.
   */
  isUnpublished({ reports, resource }: Pick<Observation, 'reports' | 'resource'>): boolean {
    const record = this.#records.get(resource);
    return reports === 'yes' && record !== undefined && !record.hasClient && !record.isUncounted;
  }

  remove(resource: string): void {
    this.#records.delete(resource);
  }

  /** Deletes a resource's record, and adds its counts of releases and expiries to the resource that replaces it. */
  retire(resource: string, successor: string): void {
    const { key, library, ends, habits } = this.of(resource);
    const record = this.of(successor);
    this.#records.delete(resource);
    record.key ??= key;
    record.library ??= library;
    record.ends.released += ends.released;
    record.ends.expired += ends.expired;
    record.habits.inherit({ ...ends, longestMs: habits.whole.longestMs }, habits.groups);
  }

  /**
   * Resets the time since which a resource is monitored. Called when `--discover` adds key patterns to the resource,
   * because the past of the added keys is unknown.
   */
  widened(resource: string): void {
    Object.assign(this.of(resource), { watchedSinceMs: undefined, wasUnwatched: true });
  }

  /**
   * Records the locks that `--discover` found but cannot monitor, because no key pattern can select them. Each entry is
   * kept for 15 minutes, because the next scan may miss these locks.
   * @param isSettled whether the locks of this name have since been selected or ruled out
   */
  setUnselected(all: readonly UnselectedLocks[], nowMs: number, isSettled: (name: string) => boolean): void {
    for (const [name, record] of this.#records) if (isSettled(name)) record.unselected = undefined;
    for (const { name, ...facts } of all) this.of(name).unselected = { ...facts, untilMs: nowMs + RECENT_MS };
  }

  /** Records a period in which change notifications were interrupted, so changes of any lock may have been missed. */
  wasBlind(sinceMs: number, untilMs: number): void {
    if (untilMs - sinceMs >= MIN_GAP_MS)
      this.#gap = { sinceMs: Math.min(sinceMs, this.#gap?.sinceMs ?? sinceMs), untilMs };
  }

  /** Updates how each resource is monitored, and counts the time in which it was not. Call it every second. */
  tick(nowMs: number, reading: Reading): void {
    const byName = this.#sourcesByName(nowMs, reading);
    for (const name of byName.keys()) this.of(name);
    for (const [name, record] of this.#records) {
      const sources = [...(byName.get(name) ?? [])];
      // If the periodic SCAN works and nothing monitors a resource, its keys no longer match the key patterns, so hide
      // it. If SCAN is off or failing, keep showing it.
      const staysShown = record.sources !== undefined && !reading.isSweeping;
      const isUnselected = record.unselected !== undefined && byName.has(name);
      const wasShown = record.sources !== undefined;
      record.sources = sources.length > 0 || staysShown || isUnselected ? sources : undefined;
      if (record.sources || wasShown) updateWatchedSince(record, nowMs, reading);
      if (record.sources) this.#countGap(name, record, nowMs);
    }
    this.#gap = undefined;
  }

  /**
   * How each resource is monitored now, by its `resource` label. Resources beyond the cardinality limit share one label
   * value.
   */
  #sourcesByName(nowMs: number, reading: Reading): Map<string, Set<Source>> {
    const byName = new Map<string, Set<Source>>();
    for (const [resource, record] of this.#records) {
      const { hasClient, key, unselected } = record;
      if (unselected && nowMs >= unselected.untilMs) record.unselected = undefined;
      if (!hasClient && key === undefined && !record.unselected) continue;
      const name = this.#metrics.nameOf(resource);
      const sources = byName.get(name) ?? new Set();
      byName.set(name, sources);
      if (hasClient) sources.add('client');
      if (key === undefined || !reading.selects(key)) continue;
      for (const source of reading.watched?.sourcesOf(resource, key) ?? []) sources.add(source);
      if (reading.isSweeping) sources.add('sweep');
    }
    return byName;
  }

  /**
   * Adds to a resource's unmonitored time: the time in which no lock client, continuous MONITOR or change notifications
   * showed its holds. Counting begins only after one of the three has covered the resource once.
   */
  #countGap(name: string, record: ResourceRecord, nowMs: number): void {
    const { sources = [], followedMs: lastMs } = record;
    if (followsHolds(sources)) record.followedMs = nowMs;
    if (lastMs === undefined) return;
    if (!sources.includes('client') && !sources.includes('trace_always')) record.watchOnlyMs = nowMs;
    const isUnlisted = !followsHolds(sources) && nowMs - lastMs >= MIN_UNLISTED_MS;
    const gap = isUnlisted ? { sinceMs: lastMs, untilMs: nowMs } : this.#gap;
    if (gap === undefined || record.watchOnlyMs < gap.sinceMs || gap.untilMs <= record.countedMs) return;
    this.#metrics.countUnwatched(name, gap.untilMs - Math.max(gap.sinceMs, record.countedMs));
    record.countedMs = gap.untilMs;
  }
}

/**
 * Updates the time since which the exporter sees the end of every hold of a resource. For a newly seen resource, that
 * time is backdated: to when change notifications for its key began, or without limit if a lock client reports it.
 * After an interruption it starts at `nowMs`.
 */
function updateWatchedSince(record: ResourceRecord, nowMs: number, reading: Reading): void {
  const { sources = [], key, wasUnwatched } = record;
  if (!followsHolds(sources)) Object.assign(record, { watchedSinceMs: undefined, wasUnwatched: true });
  else if (wasUnwatched) record.watchedSinceMs ??= nowMs;
  else if (sources.includes('client')) record.watchedSinceMs ??= Number.NEGATIVE_INFINITY;
  else
    record.watchedSinceMs ??= (key === undefined ? undefined : reading.watched?.watchedSinceMs(key)) ?? nowMs;
}
