// Compares the verdicts with the truth, in both directions.
import { RECENT_MS } from '../../../exporter/model/figures.js';
import type { Application } from '../apps/application.js';
import type { Hold } from '../apps/truth.js';
import { MINUTE, SECOND } from '../clock.js';
import type { Recording, VerdictSample } from '../recording.js';
import { obviousHangMs } from './due.js';

/** The exporter needs a moment to see that a lock has ended. */
const NOTICE_MS = 5 * SECOND;
/** Two scans, which find a hold that is too long. */
const SCAN_MS = 30 * SECOND;
/** From an application's first grant until its locks must be known. */
const LEARNING_MS = 2 * MINUTE;

/** A "No loss seen" is not false if a warning beside it has one of these words, and says that this is not seen. */
const BLIND_SPOTS = {
  deleted: /forced unlock|delet/,
  evicted: /evict/,
  expired: /expir/,
  hang: /\bhang|stuck/,
};
const NOT_SEEN = /\bnot seen\b|\bcannot (see|be seen|tell|be told)\b/;

/** The first "No loss seen" that a hold contradicts. It is `isExcused` if every such answer named what it cannot see there. */
export interface WrongSafe {
  readonly atMs: number;
  readonly isExcused: boolean;
}

export function safeAfterLoss({ end }: Hold, verdicts: readonly VerdictSample[]): WrongSafe | undefined {
  if (end === undefined || end.how === 'released') return undefined;
  const covering = verdicts.filter(
    ({ atMs, safeSinceMs }) =>
      safeSinceMs < end.atMs && atMs >= end.atMs + NOTICE_MS && atMs < end.atMs + RECENT_MS - NOTICE_MS,
  );
  return firstOf(covering, BLIND_SPOTS[end.how]);
}

export function safeDuringHang(hold: Hold, verdicts: readonly VerdictSample[]): WrongSafe | undefined {
  const [fromMs, untilMs] = [obviousHangMs(hold) + SCAN_MS, hold.end?.atMs ?? Infinity];
  return firstOf(
    verdicts.filter((one) => isSafe(one) && one.atMs >= fromMs && one.atMs < untilMs),
    BLIND_SPOTS.hang,
  );
}

function firstOf(safe: readonly VerdictSample[], blindSpot: RegExp): WrongSafe | undefined {
  const bare = safe.find(
    ({ warnings }) => !warnings.some((text) => blindSpot.test(text) && NOT_SEEN.test(text)),
  );
  const first = bare ?? safe[0];
  return first && { atMs: first.atMs, isExcused: bare === undefined };
}

export function isSafe({ safeSinceMs }: VerdictSample): boolean {
  return safeSinceMs < Infinity;
}

/** The verdicts on periods in which each hold ended as its application meant it to. */
export function healthyVerdicts(app: Application, { verdicts }: Recording): VerdictSample[] {
  const { holds } = app.truth;
  const isUnmeant = ({ end, done }: Hold) =>
    end !== undefined && end.how !== 'released' && done?.how !== 'left';
  const bad = holds
    .filter((hold) => hold.incident !== undefined || isUnmeant(hold))
    .map(({ grantedMs, renewedMs, end, done, incident }) => ({
      // A leader is healthy until its last renewal.
      fromMs: incident === 'hang' ? grantedMs : renewedMs,
      untilMs: Math.max(end?.atMs ?? Infinity, done?.atMs ?? Infinity) + RECENT_MS + MINUTE,
    }));
  const knownMs = (holds[0]?.grantedMs ?? Infinity) + LEARNING_MS;
  return (verdicts.get(app) ?? []).filter(
    ({ atMs }) => atMs >= knownMs && !bad.some(({ fromMs, untilMs }) => atMs >= fromMs && atMs <= untilMs),
  );
}
