import { LOCKS, type Resource } from '../../../../lab/fleet/locks.js';
import type { Report, Result } from '../../../../lab/fleet/services/protocol.js';

export type Call = [call: Report['call'], second: number, result?: Result];

/** A worker that made these calls for the first key of a resource. */
export function worker(resource: Resource, ...calls: Call[]): { reports: Report[] } {
  const task = { resource, key: `${LOCKS[resource].prefix}1`, label: 'scripted' };
  return {
    reports: calls.map(([call, second, result = 'ok']) => ({
      ...task,
      call,
      result,
      fromMs: second * 1000,
      atMs: second * 1000,
    })),
  };
}
