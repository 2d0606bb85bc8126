import { lockId } from '../../contract/lock-id.js';
import { createResourceClassifier, DEFAULT_RESOURCE } from '../../contract/resource.js';
import type { LockEvent } from '../../contract/wire/event.js';
import type { Settings } from '../config/settings.js';

type NamingSettings = Pick<Settings, 'store' | 'keyPrefixes' | 'resourceRules' | 'policies'>;

/**
 * Lets the policy of `nightly-report` cover events about `lock:nightly-report`. Clients do not know the exporter's
 * resources and report that lock as `default`, so it is recognised by its lock id. A resource that a client chose
 * itself is kept.
 */
export function createResourceNamer(settings: NamingSettings) {
  const byLock = listLocks(settings);
  return <T extends Pick<LockEvent, 'lock' | 'resource'>>(report: T): T => {
    const resource = report.resource === DEFAULT_RESOURCE ? byLock.get(report.lock) : undefined;
    return resource === undefined ? report : { ...report, resource };
  };
}

/** Resources by lock id, for every combination of a key prefix and a configured resource name. */
function listLocks(settings: NamingSettings): ReadonlyMap<string, string> {
  const { store, keyPrefixes, resourceRules, policies } = settings;
  const names = [...policies.keys(), ...resourceRules.map((rule) => rule.name)];
  const classify = createResourceClassifier(resourceRules, keyPrefixes, [...policies.keys()]);
  const byLock = new Map<string, string>();
  for (const key of keyPrefixes.flatMap((prefix) => names.map((name) => prefix + name))) {
    const resource = classify(key);
    if (resource !== DEFAULT_RESOURCE) byLock.set(lockId(store, key), resource);
  }
  return byLock;
}
