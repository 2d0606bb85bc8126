import { cleanResourceName, DEFAULT_RESOURCE } from '../../contract/resource.js';
import type { Settings } from '../config/settings.js';
import { writeRedisAddress } from '../config/values/redis-url.js';
import { type Inspection, Inspector } from '../inspection/inspector.js';
import { LockRecognizer } from '../layouts/recognizer.js';
import { createLockClassifier, selectedPatterns } from '../layouts/selection.js';
import { lockKeys } from '../sampler/queries/lock-keys.js';
import { readFailure } from '../sampler/queries/queries.js';
import { type ConnectionContext, connectDeployment, describeRedisError } from './connect-deployment.js';
import { samplingHint } from './sampling-hint.js';

/**
 * Connects to the configured Redis, to read its locks once. Unless the user selected keys, it scans all keys and finds
 * those that are certainly locks.
 */
export function openInspection(settings: Settings, context: ConnectionContext): Inspection {
  let lastError: string | undefined;
  const deployment = connectDeployment(settings, context, (error) => {
    lastError = describeRedisError(error);
  });
  const selected = lockKeys(selectedPatterns(settings));
  const searched = hasSelection(settings) ? selected : lockKeys([['', '']]);
  const recognizer = new LockRecognizer(settings.locksOf);
  const classify = createLockClassifier({ ...settings, resources: [...settings.policies.keys()] });
  const redis = writeRedisAddress(settings.redisUrl);
  return {
    inspector: new Inspector({
      ...{ deployment, clock: context.clock, recognizer, searched, selected },
      classify: (key) => {
        const resource = classify(key);
        return resource === DEFAULT_RESOURCE ? firstPart(key) : resource;
      },
    }),
    redis,
    explain: (error) => {
      const { reason } = readFailure(error);
      const hint = samplingHint(reason, settings, lastError);
      return [`${redis} cannot be read: ${reason}`, lastError, hint].filter(Boolean).join('; ');
    },
  };
}

function hasSelection({ keyPrefixes, keyPatterns, locksOf }: Settings): boolean {
  return keyPatterns.length + locksOf.length > 0 || keyPrefixes.join() !== 'lock:';
}

/** Resource of a key that no rule covers: `order` for `order:4711`. */
function firstPart(key: Buffer): string {
  const [first, ...others] = key.toString().split(':');
  return first && others.length > 0 ? cleanResourceName(first) : DEFAULT_RESOURCE;
}
