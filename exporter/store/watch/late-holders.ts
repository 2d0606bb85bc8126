import { libraryById } from '../../libraries/all.js';
import { lateHolderSigns } from '../../libraries/late-holder.js';
import { type Evidence, type LateHolderEvidence, no, yes } from '../resources/paging.js';
import type { ResourceRecord } from '../resources/record.js';

/**
 * Delay between a lock's expiry and checking whether its holder is still connected. A process killed just before the
 * expiry may need this long to close its connections.
 */
export const CLOSING_MS = 1000;

/**
 * How much the alerts depend on knowing exactly when locks were granted and connections closed:
 * - `none`: no lock is known.
 * - `fallback`: continuous MONITOR would prove each loss by the holder's token, so the times matter only if MONITOR
 *   stops during a hold.
 * - `decisive`: these times may be the only evidence for a page.
 */
export type TimingNeed = 'none' | 'fallback' | 'decisive';

/** Whether the trace and the open connections would show a late holder. Each is undefined if it does not apply. */
export interface InferredEvidence {
  readonly byCommand?: Evidence | undefined;
  readonly byConnections?: ((canTrace: boolean) => Evidence) | undefined;
}

/**
 * Whether the exporter would see that the holder of an expired lock is still alive: by its command, because its process
 * uses another lock, or because its connections stay open.
 * @param facts `isTraceAsked`: `--trace` is already set, so the advice must not suggest it
 */
export function lateHolderEvidence(
  record: ResourceRecord,
  facts: InferredEvidence & { readonly isTraceAsked: boolean },
): LateHolderEvidence {
  const { byCommand, byConnections = withoutConnections, isTraceAsked } = facts;
  const bySignOfLife = (): Evidence => {
    const signs = lateHolderSigns(libraryById(record.library));
    const canTrace = signs.token && !isTraceAsked;
    // Open connections are not accepted as proof of life if MONITOR is expected to identify the holder by its token.
    const isAwaited = byCommand?.reason === 'unfollowed' && !record.trace?.isKnownByConnection;
    const connections = signs.connections && !isAwaited ? byConnections(canTrace) : undefined;
    if (signs.process) {
      const or = connections?.pages === 'yes' ? ', or if all connections stay open' : '';
      return yes(`after an expiry, when its process uses a lock again${or}`);
    }
    if (connections) return connections;
    if (canTrace) return no('needs_trace', 'add --trace auto');
    return signs.token && !record.sources?.includes('trace_always')
      ? no('needs_trace', 'only the trace can show its late holders, and it cannot now')
      : no('no_evidence', 'its library shows no late holder; count losses in the application');
  };
  return { byCommand, bySignOfLife };
}

function withoutConnections(canTrace: boolean): Evidence {
  return no('needs_trace', `add --watch-connections${canTrace ? ', or add --trace auto' : ''}`);
}

/**
 * Whether a resource's holders send their lock token when they release. Releases seen in MONITOR decide; until there is
 * one, the known behaviour of the lock library does.
 */
export function sendsToken({ library, trace }: Pick<ResourceRecord, 'library' | 'trace'>): boolean {
  return trace?.releasesByToken ?? lateHolderSigns(libraryById(library)).token;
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
