import type { ResourcePolicy } from '../config/policy.js';
import { isGivenUp } from '../findings/kinds.js';
import type { FindingPaging, ShownFinding } from '../findings/shown-finding.js';
import type { Library } from '../libraries/library.js';
import type { Source } from '../model/events.js';
import type { Paging } from '../model/figures.js';
import { CONNECTION_HINTS, type ConnectionWatch } from '../sources/connections/connection-watch.js';

export interface PagingFacts {
  readonly policy: ResourcePolicy;
  readonly isListed: boolean;
  /** Its policy comes from `--discover`. Default false. */
  readonly isFound?: boolean;
  readonly sources: readonly Source[];
  readonly library: Library | undefined;
  readonly isNormallyReleased: boolean;
  /** The trace has lately given up on one of its holders. */
  readonly hasUnfollowed: boolean;
  /** `--trace` is not off, so it is no advice. Default false. */
  readonly isTraceAsked?: boolean;
  /** Undefined without `--watch-connections`. */
  readonly connections: { readonly state: ConnectionWatch['state']; readonly calmShare: number } | undefined;
}

/** Below this share of calm time, the inference is said to work only at times. */
const CALM_ENOUGH = 0.9;

const NEVER_RELEASED =
  'it has not been seen released, so it may be meant to expire; if not, list it with kind: mutex';

/** Whether a holder that outlives its lock would page now, by the shipped alerts. If not, what would change that. */
export function judgePaging(facts: PagingFacts): Paging {
  const { policy, sources, library, hasUnfollowed } = facts;
  if (!policy.page && facts.isFound)
    return no('it is of no known library, so it opens tickets until a settings file lists it');
  if (!policy.page) return no('its policy has page: false');
  if (sources.includes('client')) return yes('its lock client reports losses');
  if (policy.kind === 'cron') return no('set kind: mutex if its holders should release it');
  const isTraced = sources.includes('trace') && !library?.trace?.releasesByDelete;
  if (isTraced && !hasUnfollowed) return yes('when its holder comes back with its token');
  const overruns = judgeOverruns(facts);
  if (overruns.pages !== 'no') return overruns;
  if (isTraced)
    return {
      ...no('the trace did not wait for every holder; the log or the ticket says why'),
      pages: 'at_times',
    };
  return pagesOnExpiries(facts)
    ? { ...overruns, text: `only three expiries in 15 minutes do; ${overruns.text}` }
    : overruns;
}

/** Follows the rules of the alerts that page for a lost lock. */
export function judgeFindingPaging(
  finding: ShownFinding,
  facts: Pick<PagingFacts, 'policy' | 'isListed' | 'isFound' | 'sources'> & { readonly wasMutex?: boolean },
): FindingPaging {
  const { policy, isListed, isFound } = facts;
  const { kind, holderSeenAlive } = finding;
  // A found lock that was never released is no mutex after its first expiry, but the rules remember that it was.
  const isMutex = isListed && (policy.kind === 'mutex' || (policy.kind === 'unknown' && facts.wasMutex));
  const alert = alertOf(finding) ?? (holderSeenAlive && isMutex ? 'RedisLockOverrun' : undefined);
  if (!policy.page && alert !== 'RedisLockSplitBrain')
    return {
      pages: false,
      text: isFound
        ? 'its library is not known, and no settings file lists it'
        : 'its resource has page: false',
    };
  if (alert) return { pages: true, text: alert };
  if (holderSeenAlive) return { pages: false, text: 'its resource is not listed with kind: mutex' };
  if (kind !== 'expired') return { pages: false, text: 'no loss is proven' };
  if (policy.kind === 'unknown' && !isMutex) return { pages: false, text: NEVER_RELEASED };
  const text = pagesOnExpiries(facts)
    ? 'that takes three expiries in 15 minutes'
    : 'its holder was not seen alive, and may have been killed';
  return { pages: false, text };
}

function alertOf(finding: ShownFinding): string | undefined {
  const { kind, certain } = finding;
  if (kind === 'overlap') return 'RedisLockOverlap';
  if (kind === 'fence_regression') return 'RedisLockFenceRegression';
  if (kind === 'split_brain') return certain ? 'RedisLockSplitBrain' : undefined;
  return kind === 'ghost_holder' || (kind === 'lost' && !isGivenUp(finding)) ? 'RedisLockLost' : undefined;
}

function judgeOverruns({
  policy,
  isListed,
  isFound,
  sources,
  library,
  isNormallyReleased,
  connections,
  isTraceAsked = false,
}: PagingFacts): Paging {
  const hasToken = !library?.trace?.releasesByDelete;
  const canTrace = hasToken && !isTraceAsked;
  const orTrace = canTrace ? ', or add --trace auto' : '';
  if (!sources.includes('watch')) return no('its keys are not watched; the log says why');
  if (isFound && policy.kind === 'unknown') return no(NEVER_RELEASED);
  if (!isListed || policy.kind !== 'mutex') return no(`list it under resources: with kind: mutex${orTrace}`);
  if (library?.hasRunId) return yes('when its process uses a lock again');
  if (library?.hasNoOwnConnection && !hasToken)
    return no('its library shows no late holder; count losses in the application');
  if (library?.hasNoOwnConnection)
    return no(canTrace ? 'add --trace auto' : 'only the trace can show its late holders, and it cannot now');
  if (connections === undefined) return no(`add --watch-connections${orTrace}`);
  const { state, calmShare } = connections;
  if (state !== 'ok') return no(CONNECTION_HINTS[state]);
  if (!isNormallyReleased) return no('it needs three releases first, and more releases than expiries');
  const calm = `${Math.floor(calmShare * 100)}% of the time`;
  if (calmShare >= CALM_ENOUGH)
    return { ...yes(`if all connections stay open, as they did ${calm}`), calmShare };
  const text = `connections come and go: all stayed open ${calm}${canTrace ? '; add --trace auto' : ''}`;
  return { pages: calmShare > 0 ? 'at_times' : 'no', text, calmShare };
}

function pagesOnExpiries({
  policy: { kind, pageOn },
  isListed,
  sources,
}: Pick<PagingFacts, 'policy' | 'isListed' | 'sources'>): boolean {
  return (
    isListed && pageOn === 'expiries' && (kind === 'mutex' || kind === 'try') && !sources.includes('trace')
  );
}

function yes(text: string): Paging {
  return { pages: 'yes', text, calmShare: null };
}

function no(text: string): Paging {
  return { pages: 'no', text, calmShare: null };
}
