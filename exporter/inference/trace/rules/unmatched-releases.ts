// Detects releases that free nothing although no lock was lost, such as a release with the wrong token, or by a caller
// that never got the lock. They are bugs of the application.
import { LIBRARIES } from '../../../libraries/all.js';
import { LockRecognizer } from '../../../libraries/recognizer.js';
import { copyOf } from '../../../model/cached.js';
import type { UnmatchedCause } from '../../../model/traced-events.js';
import { applyAfterRelease } from './early-releases.js';
import { learn } from './habits.js';
import { bareCommandOf, noteUnexplained } from './release-styles.js';
import { hostOf, type InferredHold, keyOf, type OpenCall } from './state.js';
import type { Step } from './step.js';
import { isRandom } from './tokens.js';

/**
 * Maximum number of bytes that a serializer adds around a token. A longer value that contains the token may be a packed
 * argument list.
 */
const MAX_WRAPPING = 16;
/** A library that releases after a refusal tries again within this time. */
const RETRY_US = 1_000_000;
/**
 * Recognises the libraries that send a release after each refusal. It goes by their tokens, so it works before
 * discovery has identified the library.
 */
const CLEAN_UP_RECOGNIZER = new LockRecognizer(
  LIBRARIES.filter(({ trace, keys }) => trace?.cleansUp && keys.length === 0).map(({ id }) => id),
);

type LockContext = Pick<Step, 'lock' | 'holds' | 'groups'>;

/**
 * Returns the holder whose stored token differs from `sent` only by a serializer's wrapping of either one, such as JSON
 * quotes.
 */
export function holderOfWrapped({ lock }: Step, sent: string): InferredHold | undefined {
  return lock.live.find(({ token = sent, type }) => {
    const [inner, outer] = token.length < sent.length ? [token, sent] : [sent, token];
    const isWrapped = inner !== outer && outer.length - inner.length <= MAX_WRAPPING && outer.includes(inner);
    return type === 'string' && isWrapped && isRandom(inner);
  });
}

/** Handles a release that freed nothing, because its token belongs to no tracked holder. */
export function applyUnmatched(step: Step, token: string): void {
  const { lock, calls, client } = step;
  const { group, live } = lock;
  const command = bareCommandOf(step, 'script');
  const ended = group.endedTokens.get(token);
  const refused = lock.calls?.get(isRandom(token) ? token : client) ?? ended?.call;
  // Ignore the repeat of a release that came too late, which some libraries send. The token is searched as a substring,
  // because BullMQ packs it into one argument with other values.
  const isRepeat = ended?.wasLate || (lock.lateToken !== undefined && token.includes(lock.lateToken));
  if (calls.isMarked(token) || (isRepeat && !refused)) return;
  if (!isRandom(token)) noteUnexplained(group, command);
  if (refused) {
    if (!isCleanUp(step, refused)) addPendingUnlock(step);
  } else if (applyAfterRelease(step, token, 'release') || ended) emitUnmatched(step, 'not_holder');
  else if (command.isSettled && !lock.lapsed.some(({ token }) => token === undefined)) {
    // Suspect a holder on the same host of sending the wrong token. If that holder releases properly later, this
    // release was somebody else's, and the suspicion ends.
    const holder = live.find((hold) => !hold.isShared && hostOf(hold.client ?? '') === hostOf(client));
    emitUnmatched(step, holder ? 'wrong_token' : 'not_holder', { holder });
  }
}

function addPendingUnlock({ lock, client, atUs }: Step): void {
  lock.pendingUnlocks ??= new Map();
  const pending = lock.pendingUnlocks.get(client);
  if (pending) pending.count += 1;
  else lock.pendingUnlocks.set(copyOf(client), { atUs, count: 1 });
}

/**
 * Reports the releases of refused callers that have not retried within `RETRY_US`. Returns when the next one is due.
 */
export function judgePendingUnlocks(context: LockContext, nowUs: number): number {
  const { pendingUnlocks } = context.lock;
  for (const [client, { atUs, count }] of pendingUnlocks ?? []) {
    if (atUs + RETRY_US > nowUs) return atUs + RETRY_US;
    pendingUnlocks?.delete(client);
    for (let left = count; left > 0; left -= 1) emitUnmatched({ ...context, atUs }, 'not_holder');
  }
  return Infinity;
}

/** @param holder the hold that the release was probably meant for */
export function emitUnmatched(
  step: LockContext & Pick<Step, 'atUs'>,
  cause: UnmatchedCause,
  {
    holder,
    isPlainDelete = false,
  }: { readonly holder?: InferredHold | undefined; readonly isPlainDelete?: boolean } = {},
): void {
  const { lock, holds, groups, atUs } = step;
  if (holder?.isMarked) return;
  if (holder) holds.announce(lock, holder);
  groups.emit(lock, {
    ...keyOf(lock, holder?.library),
    kind: 'unmatched_release',
    atUs,
    cause,
    isPlainDelete,
    owner: holder?.owner,
  });
}

/**
 * Whether a refused caller's release is its library's normal cleanup. Redlock libraries release after each refusal, in
 * case some of their servers have granted the lock.
 */
function isCleanUp({ lock, atUs }: Step, call: OpenCall): boolean {
  if (
    call.cleanedUpUs !== undefined &&
    call.cleanedUpUs < call.lastUs &&
    call.isRandom &&
    !call.library?.isTokenReused
  )
    learn(lock.group, 'retriesAfterCleanUp', true, atUs);
  call.cleanedUpUs = atUs;
  if (lock.group.retriesAfterCleanUp || call.isLikeRedlock) return true;
  const content = { type: 'string', reply: Buffer.from(call.token, 'latin1') };
  return (
    (call.library ?? CLEAN_UP_RECOGNIZER.recognise(lock.key, content)?.library)?.trace?.cleansUp === true
  );
}
