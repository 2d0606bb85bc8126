import { libraryById } from '../../libraries/all.js';
import { lateHolderSigns } from '../../libraries/late-holder.js';
import { shortTime } from '../../model/durations.js';
import {
  type Evidence,
  FEW_RELEASES,
  type LateHolderEvidence,
  no,
  yes,
} from '../../store/resources/paging.js';
import type { ResourceRecord } from '../../store/resources/record.js';
import { CLOSING_MS, CONNECTION_HINTS, type ConnectionWatch } from '../connections/connection-watch.js';
import type { TimingNeed } from '../connections/node-connections.js';
import type { WindowReach } from '../trace/events.js';
import { sendsToken } from './trace-reach.js';

/** Settings and Redis state that decide how the exporter can notice a holder that outlives its lock. */
export interface StoreFacts {
  /** `--trace` is already set, so the advice must not suggest it. */
  readonly isTraceAsked: boolean;
  readonly hasUnfollowed: boolean;
  readonly isReplica: boolean;
  /** Whether the holders of any of the resource's keys normally release them. */
  readonly isNormallyReleased: boolean;
  /**
   * How long the budgets would let MONITOR wait for the holder of a lock that expires now. Default `whole`: all of
   * `--trace-window`.
   */
  readonly windowReach?: WindowReach | undefined;
  /** How far back to look when measuring how often Redis's client connections close. */
  readonly periodMs: number;
  /** State of Redis's client connections, from CLIENT LIST. Undefined without `--watch-connections`. */
  readonly connections:
    | Pick<ConnectionWatch, 'state' | 'stableShare' | 'idleTimeoutMs' | 'hasOneAddress' | 'hasSilentHost'>
    | undefined;
}

/**
 * Open connections prove that a holder is alive only if no client connection closes during its lease. If connections
 * were that stable for less than this share of the time, the exporter reports that a lost lock pages only sometimes.
 */
const MIN_STABLE_SHARE = 0.9;

export function lateHolderEvidence(record: ResourceRecord, facts: StoreFacts): LateHolderEvidence {
  const byCommand = tokenEvidence(record, facts);
  return { byCommand, bySignOfLife: () => livenessEvidence(record, facts, byCommand) };
}

/**
 * Whether MONITOR would prove a lock lost, by showing a command of its holder after the expiry. Undefined if MONITOR
 * does not cover the resource, or would not recognise the holder.
 */
function tokenEvidence(
  { sources = [], library, trace }: ResourceRecord,
  { isReplica, windowReach, hasUnfollowed }: StoreFacts,
): Evidence | undefined {
  const isByConnection = trace?.isKnownByConnection && sources.includes('trace_always');
  if (!sources.includes('trace') || !(isByConnection || sendsToken({ library, trace }))) return undefined;
  if (isReplica) return no('replica', 'a replica does not get the commands of a late holder; use the master');
  if (windowReach === 'no_cpu')
    return no('budget_spent', 'the trace has spent its budget of Redis’s CPU time on other expiries');
  if (windowReach === 'no_time')
    return no('budget_spent', 'the trace has spent --trace-share on other expiries; raise it');
  const within = windowReach === 'first' ? ' within 30 s; the trace has no budget for longer waits now' : '';
  const how = isByConnection
    ? 'still releases it, on the connection of its grant'
    : 'comes back with its token';
  const after = sources.includes('trace_always') ? '' : ' after an expiry';
  if (!hasUnfollowed) return yes(`when its holder ${how}${after}${within}`);
  const text = 'the trace did not wait for every holder; the log or the ticket says why';
  return { ...no('unfollowed', text), pages: 'at_times' };
}

/**
 * Whether the exporter would see that the holder of an expired lock is still alive: because its process uses another
 * lock, or because its connections stay open.
 */
function livenessEvidence(
  record: ResourceRecord,
  facts: StoreFacts,
  byCommand: Evidence | undefined,
): Evidence {
  const signs = lateHolderSigns(libraryById(record.library));
  const canTrace = signs.token && !facts.isTraceAsked;
  // Open connections are not accepted as proof of life if MONITOR is expected to identify the holder by its token.
  const isAwaited = byCommand?.reason === 'unfollowed' && !record.trace?.isKnownByConnection;
  const byConnections =
    signs.connections && !isAwaited ? connectionEvidence(record, facts, canTrace) : undefined;
  if (signs.process) {
    const or = byConnections?.pages === 'yes' ? ', or if all connections stay open' : '';
    return yes(`after an expiry, when its process uses a lock again${or}`);
  }
  if (byConnections) return byConnections;
  if (canTrace) return no('needs_trace', 'add --trace auto');
  return signs.token && !record.sources?.includes('trace_always')
    ? no('needs_trace', 'only the trace can show its late holders, and it cannot now')
    : no('no_evidence', 'its library shows no late holder; count losses in the application');
}

/**
 * Decides how much the paging alerts of these resources depend on knowing exactly when locks were granted and
 * connections closed. They depend on it less if continuous MONITOR would prove every loss.
 */
export function timingNeedOf(records: Iterable<ResourceRecord>): TimingNeed {
  const watched = [...records].filter(({ key, sources }) => key !== undefined && sources?.includes('watch'));
  if (watched.length === 0) return 'none';
  return watched.every(isProvenByToken) ? 'fallback' : 'decisive';
}

function isProvenByToken({ sources = [], library, trace }: ResourceRecord): boolean {
  const isTraced = sources.includes('trace_always') && sources.includes('trace');
  return isTraced && !trace?.isKnownByConnection && sendsToken({ library, trace });
}

function connectionEvidence(
  { leaseMs = 0 }: ResourceRecord,
  { connections, periodMs, isNormallyReleased }: StoreFacts,
  canTrace: boolean,
): Evidence {
  const orTrace = canTrace ? ', or add --trace auto' : '';
  const addTrace = canTrace ? '; add --trace auto' : '';
  if (connections === undefined) return no('needs_trace', `add --watch-connections${orTrace}`);
  const { state, idleTimeoutMs = Number.POSITIVE_INFINITY } = connections;
  if (state !== 'ok') return no(state, CONNECTION_HINTS[state]);
  // A holder that lets its lock expire sends nothing for the whole lease. With a short idle `timeout`, Redis then
  // closes its connection, and the holder looks dead.
  if (idleTimeoutMs <= leaseMs + 2 * CLOSING_MS)
    return no(
      'idle_timeout',
      `Redis closes a connection that is idle for ${shortTime(idleTimeoutMs)}, as that of a late holder is; raise its timeout${orTrace}`,
    );
  if (connections.hasSilentHost(periodMs))
    return no(
      'silent_host',
      `a host has only connections that track keys or subscribe, so it cannot show that it is alive${addTrace}`,
    );
  if (!isNormallyReleased) return FEW_RELEASES;
  const stableShare = connections.stableShare(leaseMs, periodMs);
  const shareText = `${Math.floor(stableShare * 100)}% of the time`;
  if (stableShare < MIN_STABLE_SHARE) {
    const text = `connections come and go: all stayed open ${shareText}${addTrace}`;
    return { pages: stableShare > 0 ? 'at_times' : 'no', reason: 'churn', text, calmShare: stableShare };
  }
  const proxy = connections.hasOneAddress ? '; all clients have one address, which may be a proxy’s' : '';
  return {
    ...yes(`after an expiry, if all connections stay open, as they did ${shareText}${proxy}`),
    calmShare: stableShare,
  };
}
