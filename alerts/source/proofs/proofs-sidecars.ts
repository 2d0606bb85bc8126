import { AT_RESOURCE, counter, type Line, ONSET, once, withoutLabel } from './lines.js';
import { policyLine } from './policy-line.js';
import type { Proof } from './proof.js';
import { atSidecar, sourceLine } from './sidecar-lines.js';

/** More proofs of the alerts on a single loss, made from those with one exporter. */
export function sidecarProofs(proofs: readonly Proof[]): Proof[] {
  const losses = proofs.filter(({ alert }) => alert === 'Lost' || alert === 'Overrun');
  const pages = losses.filter(({ alert, labels }) => alert === 'Lost' && labels.page === 'true');
  return [...losses.map(unreported), ...pages.flatMap(reported)];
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

const FINDINGS = "redis-lock-exporter findings --store='main' --resource='stock'";

function reported(proof: Proof): Proof[] {
  const givenUp = counter('redis_lock_lost_total', { ...AT_RESOURCE, detected_by: 'max_hold' }, once());
  const lines = [
    ...proof.lines,
    policyLine({}),
    sourceLine('trace'),
    ...atSidecar(1, givenUp),
    ...[2, 3].flatMap((pod) => atSidecar(pod, ...proof.lines)),
  ];
  const naming = (variant: string, all: readonly Line[], seenBy: string, sidecarCommand: string): Proof => ({
    ...proof,
    variant,
    why: 'The page names the two sidecars that counted a loss, and neither the third nor the exporter beside Redis.',
    lines: all,
    says: `${proof.says} Seen by: ${seenBy}.`,
    seenBy,
    sidecarCommand,
    alsoFires: {},
    silent: {},
  });
  return [
    naming(
      'pods',
      lines,
      'exporter 10.0.2.2:9722 in pod shop-2, exporter 10.0.2.3:9722 in pod shop-3',
      `kubectl exec --namespace='shop' 'shop-2' -c redis-lock-exporter -- ${FINDINGS}`,
    ),
    naming(
      'hosts',
      lines.map((line) => withoutLabel(line, 'pod')),
      'exporter 10.0.2.2:9722, exporter 10.0.2.3:9722',
      `${FINDINGS} --exporter='10.0.2.2:9722'`,
    ),
  ];
}
