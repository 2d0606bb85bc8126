import { AT_RESOURCE, counter, ONSET, once } from './lines.js';
import { policyLine } from './policy-line.js';
import type { Proof } from './proof.js';
import { atSidecar, sourceLine } from './sidecar-lines.js';

/** More proofs of the alerts on a single loss, made from those with one exporter. */
export function sidecarProofs(proofs: readonly Proof[]): Proof[] {
  return proofs.filter(({ alert }) => alert === 'Lost' || alert === 'Overrun').map(unreported);
}

function unreported({ stillAt: _, goneAt: _gone, ...proof }: Proof): Proof {
  const page = proof.labels.page ?? '';
  const lines = proof.lines.filter(({ metric }) => metric !== 'redis_lock_resource_info');
  const beside = [...lines, policyLine({ page }), sourceLine('watch')];
  const lost = counter(
    'redis_lock_lost_total',
    { ...AT_RESOURCE, detected_by: 'deadline' },
    once(1, ONSET + 1),
  );
  return {
    ...proof,
    variant: `unreported${page === 'true' ? '' : '-no-page'}`,
    why: 'Only the exporter beside the sidecars has counted the loss. It waits for them, and then fires.',
    lines: [...beside, ...atSidecar(1)],
    notYet: ONSET + 1,
    firesAt: ONSET + 2,
    ...(proof.seenBy !== undefined && { seenBy: '' }),
    alsoFires: {},
    silent:
      proof.alert === 'Overrun'
        ? { 'a sidecar counts it a minute later': [...beside, ...atSidecar(1, lost)] }
        : {},
    skip: { gap: 'the wait comes on top of the outage', restart: 'the proof with one exporter has it' },
  };
}
