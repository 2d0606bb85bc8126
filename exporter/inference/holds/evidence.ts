import { shortTime } from '../../model/durations.js';
import { type Evidence, FEW_RELEASES, no, yes } from '../../store/resources/paging.js';
import type { ResourceRecord } from '../../store/resources/record.js';
import { CLOSING_MS, type InferredEvidence, sendsToken } from '../../store/watch/late-holders.js';
import { CONNECTION_HINTS, type ConnectionWatch } from '../connections/connection-watch.js';
import type { WindowReach } from '../trace/events.js';

type Connections = Pick<
  ConnectionWatch,
  'state' | 'pages' | 'stableShare' | 'idleTimeoutMs' | 'hasOneAddress' | 'hasSilentHost'
>;

/** Settings and Redis state that decide how the exporter can notice a holder that outlives its lock. */
export interface StoreFacts {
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
  readonly connections: Connections | undefined;
}

/**
 * Open connections prove that a holder is alive only if no client connection closes during its lease. If connections
 * were that stable for less than this share of the time, the exporter reports that a lost lock pages only sometimes.
 */
const MIN_STABLE_SHARE = 0.9;

export function inferredEvidence(record: ResourceRecord, facts: StoreFacts): InferredEvidence {
  const { connections } = facts;
  return {
    byCommand: tokenEvidence(record, facts),
    byConnections:
      connections && ((canTrace) => connectionEvidence(record, { ...facts, connections }, canTrace)),
  };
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

function connectionEvidence(
  { leaseMs = 0 }: ResourceRecord,
  { connections, periodMs, isNormallyReleased }: StoreFacts & { readonly connections: Connections },
  canTrace: boolean,
): Evidence {
  const orTrace = canTrace ? ', or add --trace auto' : '';
  const addTrace = canTrace ? '; add --trace auto' : '';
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
    const pages = connections.pages && stableShare > 0 ? 'at_times' : 'no';
    return { pages, reason: 'churn', text, calmShare: stableShare };
  }
  if (!connections.pages) {
    const text = `it opens a ticket if all connections stay open, as they did ${shareText}; for a page, add --watch-connections unless a proxy shares them${orTrace}`;
    return { ...no('settings', text), calmShare: stableShare };
  }
  const proxy = connections.hasOneAddress ? '; all clients have one address, which may be a proxy’s' : '';
  return {
    ...yes(`after an expiry, if all connections stay open, as they did ${shareText}${proxy}`),
    calmShare: stableShare,
  };
}
