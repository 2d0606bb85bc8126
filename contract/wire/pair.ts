import { z } from 'zod';
import { MAX_DURATION_MS } from './constants.js';
import { field } from './event.js';
import { ACQUIRE_MODES } from './outcomes.js';
import { MAX_GRANT_US, MAX_OFFSET_MS, MAX_OFFSET_US, MIN_GRANT_US } from './pair-bounds.js';

const offsetUs = z.int().min(-MAX_OFFSET_US).max(MAX_OFFSET_US);
const offsetMs = z.int().min(-MAX_OFFSET_MS).max(MAX_OFFSET_MS);
const thousandths = z
  .int()
  .min(0)
  .max(MAX_DURATION_MS * 1000);

/** The values of a pair, in order. */
const columns = {
  resource: field.resource.describe('The lock’s group in the metrics'),
  lock: field.digest.describe('Lock id'),
  owner: field.digest.describe('Digest of the owner token'),
  fenceOffset: offsetUs.nullable().describe('fence minus grantUs, normally 0. Null without a fencing token'),
  mode: z.enum(ACQUIRE_MODES).describe('Whether the caller only tries once, or is willing to wait'),
  waitUs: thousandths.describe('waitMs of the acquire, in µs'),
  attempts: field.count.describe('Commands sent to get the lock'),
  leaseMs: field.leaseMs,
  watchdog: z.boolean().describe('Whether automatic renewal was on'),
  grantUs: z
    .int()
    .min(MIN_GRANT_US, 'must be microseconds since the epoch, after 2004')
    .max(MAX_GRANT_US)
    .describe('serverUs of the grant'),
  grantOffsetMs: offsetMs.describe('atMs of the grant minus grantUs in whole ms, rounded down'),
  holdUs: thousandths.describe('holdMs of the release, in µs'),
  peakUseThousandths: thousandths.describe('peakUse of the release, times 1000'),
  loopDelayUs: thousandths.describe('loopDelayMs of the release, in µs'),
  releaseOffsetMs: offsetMs.describe('atMs of the release minus that of the grant'),
  settledOffsetUs: offsetUs.describe('settledUs minus grantUs'),
  releasedOffsetUs: offsetUs.describe('serverUs of the release minus grantUs'),
} as const;

/** The columns of a pair, in their order. */
export const PAIR_COLUMNS = Object.keys(columns) as readonly (keyof typeof columns)[];

/**
 * A pair: one entry of a batch that stands for two events of one hold, its `acquire` with the outcome `acquired` and
 * its `release` with the outcome `released`. It is a list of unnamed values, a fifth of the size of the two events. All
 * times but one are offsets, and all are integers, because numbers of up to nine digits parse much faster than longer
 * ones.
 *
 * It covers only the usual hold, which is granted and soon released with no other event in between. So it has no
 * renewals, loss, trace id, lock type or key, and both replies come from the Redis server that the batch names. A
 * client sends pairs only after a response of the exporter has had `pairs: true`.
 */
export const pairSchema = z.tuple([
  columns.resource,
  columns.lock,
  columns.owner,
  columns.fenceOffset,
  columns.mode,
  columns.waitUs,
  columns.attempts,
  columns.leaseMs,
  columns.watchdog,
  columns.grantUs,
  columns.grantOffsetMs,
  columns.holdUs,
  columns.peakUseThousandths,
  columns.loopDelayUs,
  columns.releaseOffsetMs,
  columns.settledOffsetUs,
  columns.releasedOffsetUs,
]);
export type Pair = z.infer<typeof pairSchema>;
