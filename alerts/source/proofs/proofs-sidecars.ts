import {
  APPLICATION,
  AT_RESOURCE,
  AT_STORE,
  counter,
  during,
  gauge,
  type Line,
  ONSET,
  once,
  withoutLabel,
} from './lines.js';
import { policyLine } from './policy-line.js';
import type { Proof } from './proof.js';
import { atSidecar, sourceLine } from './sidecar-lines.js';
import { eventTime, scrapedOnce } from './time-lines.js';

const FINDINGS = "redis-lock-exporter findings --store='main' --resource='stock'";
const inPod = (pod: string, namespace = 'shop') =>
  `kubectl exec -n '${namespace}' '${pod}' -c redis-lock-exporter -- ${FINDINGS}`;
const besideRedis = (store: string) =>
  gauge('redis_lock_store_info', { ...AT_STORE, store, mode: 'sweep', pod: `beside-${store}` }, () => 1);
const withLabels = (line: Line, more: Line['labels']): Line => ({
  ...line,
  labels: { ...line.labels, ...more },
});

/**
 * Tests which exporters the alert on a lost lock lists in `seen_by`, and which ones its suggested command queries. The
 * cases are derived from `proof`, the alert's test with a single exporter.
 */
export function sidecarProofs(proof: Proof): Proof[] {
  const givenUp = counter('redis_lock_lost_total', { ...AT_RESOURCE, detected_by: 'max_hold' }, once());
  const lines = [
    ...proof.lines,
    policyLine({}),
    sourceLine('trace'),
    ...atSidecar(1, givenUp),
    ...atSidecar(2, ...proof.lines, eventTime('lost', ONSET + 0.1)),
    ...atSidecar(3, ...proof.lines),
  ];
  const naming = (variant: string, all: readonly Line[], seenBy: string, sidecarCommand: string): Proof => ({
    ...proof,
    variant,
    why: 'The page names the two sidecars that counted a loss, and neither the third nor the central exporter.',
    lines: all,
    seenBy,
    sidecarCommand,
    alsoFires: {},
    silent: {},
    skip: { traffic: 'a time does not depend on traffic' },
  });
  const noted = [
    eventTime('lost'),
    policyLine({}),
    sourceLine('watch'),
    besideRedis('jobs'),
    besideRedis('main'),
  ];
  return [
    {
      ...naming(
        'ended-pod',
        [...noted, ...atSidecar(1, eventTime('lost')).map(scrapedOnce)],
        'exporter 10.0.2.1:9722 in pod shop-1',
        `${inPod('beside-main')}; ${inPod('shop-1')}`,
      ),
      why: 'The page names a pod that was scraped once, and its command also asks the central exporter.',
      firesAt: proof.firesAt + 1,
    },
    {
      ...naming(
        'replaced-exporter',
        [
          during(
            withLabels(besideRedis('main'), { pod: 'locks-7d9f8b6c54-x2k7p' }),
            (now) => now < ONSET - 1,
          ),
          ...atSidecar(1, eventTime('lost')).map((line) => withLabels(line, { pod_namespace: 'web' })),
          gauge(
            'redis_lock_resource_library_info',
            { ...AT_RESOURCE, library: 'redis-lock-exporter' },
            () => 1,
          ),
        ],
        'exporter 10.0.2.1:9722 in pod shop-1',
        `${inPod('deploy/locks')}; ${inPod('shop-1', 'web')}`,
      ),
      why: 'The command names the Deployment of an exporter that is being replaced, and the own namespace of a sidecar.',
    },
    {
      ...naming('unreported', [...noted, ...atSidecar(1)], '', inPod('beside-main')),
      why: 'Only the central exporter knows of the loss. The page waits for no sidecar.',
    },
    {
      ...naming(
        'application',
        proof.lines.map((line) => ({ ...line, labels: { ...line.labels, ...APPLICATION } })),
        'application 10.0.1.7:8080',
        FINDINGS,
      ),
      why: 'The page names the application that has counted the loss.',
    },
    naming(
      'pods',
      lines,
      'exporter 10.0.2.2:9722 in pod shop-2, exporter 10.0.2.3:9722 in pod shop-3',
      `${inPod('shop-2')}; ${inPod('shop-3')}`,
    ),
    naming(
      'hosts',
      [...lines, besideRedis('main')].map((line) => withoutLabel(line, 'pod')),
      'exporter 10.0.2.2:9722, exporter 10.0.2.3:9722',
      `${FINDINGS}; ${FINDINGS} --exporter='10.0.2.2:9722'; ${FINDINGS} --exporter='10.0.2.3:9722'`,
    ),
  ];
}
