import { worksWithoutExpiry } from '../../libraries/all.js';
import { groupBy } from '../../model/basics.js';
import { RECENT_MS } from '../../model/figures.js';
import { TROUBLES } from '../../model/verdict.js';
import type { KnownKey } from '../../sources/keys/known-key.js';
import { TWIN } from '../../sources/other-exporters.js';
import type { Warning } from '../queries/verdict.js';
import { type SampledStore, showLock } from './troubles.js';

const OLD_MARKER = {
  statement: 'a job’s lock is far older than usual, and refuses the same job',
  advice:
    'That is as intended if the job is scheduled, retried or still in its queue. If the job is gone, release the lock. With a hold-limit for its resource, such a lock opens a ticket.',
};
const WITHOUT_EXPIRY = {
  statement: 'locks are taken without an expiry, so one would stay forever if its holder died',
  advice: TROUBLES.no_expiry.advice,
};
const UNMATCHED = {
  statement: 'unlocks returned 0 because their caller did not have the lock, or sent another token',
  advice:
    'That is a bug of the application. Without a token, such an unlock can also free another’s lock. Unlock only once, with the token of the lock, and only after a successful acquire: take the lock before the `try` whose `finally` releases it.',
};

/**
 * Warnings about risky ways of using locks. The usage may be intended, so they do not affect whether a resource is
 * shown as safe, and raise no alert.
 */
export function lockWarnings(sampled: SampledStore): Warning[] {
  return [...oldMarkers(sampled), ...withoutExpiry(sampled), ...unmatched(sampled), ...twins(sampled)];
}

function twins({ store, hasTwin }: SampledStore): Warning[] {
  return hasTwin ? [{ store, ...TWIN }] : [];
}

function oldMarkers(sampled: SampledStore): Warning[] {
  const old = [...sampled.sources.view.values()]
    .filter((key) => isOldMarker(key, sampled))
    .sort((a, b) => a.heldSince.monoMs - b.heldSince.monoMs);
  return [...groupBy(old, ({ resource }) => resource)].map(([resource, keys]) => ({
    store: sampled.store,
    resource,
    ...OLD_MARKER,
    held: { ...showLock(keys[0], sampled), locks: keys.length },
  }));
}

/**
 * Whether a marker (a key that keeps a job from being queued twice) is far older than usual and has refused a caller.
 * If the exporter cannot see refused calls, the age alone decides.
 */
function isOldMarker(key: KnownKey, { uses, refused, knowsCalls, monoMs }: SampledStore): boolean {
  const { use, habit } = uses.ofKey(key);
  if (use !== 'marker' || monoMs - key.heldSince.monoMs <= habit.longMs) return false;
  return refused.of(key.name) !== undefined || !knowsCalls(key.resource);
}

function withoutExpiry({ store, records, policyOf }: SampledStore): Warning[] {
  return [...records].flatMap(([resource, { habits, library }]) => {
    const isExcused = policyOf(resource).expiry !== 'optional' || worksWithoutExpiry(library);
    return !isExcused && habits.all.some(({ isEndless }) => isEndless)
      ? [{ store, resource, ...WITHOUT_EXPIRY }]
      : [];
  });
}

function unmatched({ store, records, wrongTokens, monoMs }: SampledStore): Warning[] {
  const troubled = new Set(wrongTokens.recent(monoMs));
  return [...records]
    .filter(([resource, { unmatchedMs }]) => monoMs - unmatchedMs < RECENT_MS && !troubled.has(resource))
    .map(([resource]) => ({ store, resource, ...UNMATCHED }));
}
