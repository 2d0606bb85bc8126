import type { AlertSpec } from '../rule.js';
import type { Proof } from './proof.js';
import { proofFile, proofFileName } from './proof-files.js';
import { ACQUIRE_PROOFS } from './proofs-acquire.js';
import { BLOCKED_PROOFS } from './proofs-blocked.js';
import { EXPORTER_PROOFS } from './proofs-exporter.js';
import { HOT_LOCK_PROOFS } from './proofs-hot-locks.js';
import { incidentProofs } from './proofs-incidents.js';
import { LASTING_TICKET } from './proofs-lasting.js';
import { LATER_EVENT_FILES } from './proofs-later.js';
import { LEASE_PROOFS } from './proofs-lease.js';
import { NEAR_LEASE_PROOFS } from './proofs-near-lease.js';
import { OWNERSHIP_PROOFS } from './proofs-ownership.js';
import { REDIS_PROOFS } from './proofs-redis.js';
import { SCHEDULE_PROOFS } from './proofs-schedule.js';
import { sidecarProofs } from './proofs-sidecars.js';

const LOSSES = OWNERSHIP_PROOFS.filter(({ alert }) => alert === 'Lost');
const LOSS_PAGES = LOSSES.filter(({ labels }) => labels.page === 'true');

/** One proof or more for each alert rule. */
export const PROOFS: readonly Proof[] = [
  ...OWNERSHIP_PROOFS,
  ...ACQUIRE_PROOFS,
  ...BLOCKED_PROOFS,
  ...LEASE_PROOFS,
  ...NEAR_LEASE_PROOFS,
  ...SCHEDULE_PROOFS,
  ...REDIS_PROOFS,
  ...HOT_LOCK_PROOFS,
  ...EXPORTER_PROOFS,
  ...LOSS_PAGES.flatMap(sidecarProofs),
  ...LOSSES.flatMap(incidentProofs),
];

/** Generates a test file for promtool from each proof, and returns the texts by file name. */
export function proofFiles(specs: readonly AlertSpec[]): Map<string, string> {
  return new Map([
    ...PROOFS.map((proof) => [proofFileName(proof), proofFile(proof, specs)] as const),
    ['RedisLockLastHoldNearLease-lasting.yml', LASTING_TICKET],
    ...LATER_EVENT_FILES,
  ]);
}
