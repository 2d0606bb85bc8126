import { AT_RESOURCE, AT_STORE, gauge, type Line } from './lines.js';

/**
 * Relabels series as coming from a pod's sidecar, and adds the two info series of a sidecar that gets client reports.
 */
export function atSidecar(pod: number, ...lines: Line[]): Line[] {
  return [
    ...lines,
    gauge('redis_lock_store_info', { ...AT_STORE, mode: 'held' }, () => 1),
    sourceLine('client'),
  ].map((line) => ({
    ...line,
    labels: { ...line.labels, instance: `10.0.2.${pod}:9722`, pod: `shop-${pod}` },
  }));
}

export function sourceLine(source: string): Line {
  return gauge('redis_lock_resource_source_info', { ...AT_RESOURCE, source }, () => 1);
}
