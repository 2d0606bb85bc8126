import { knownFamilies } from './known-families.js';
import type { Pack } from './lints/lint.js';
import { RULE_TESTS } from './rule-tests.js';
import { readAlertsFolder, shippedAlerts, shippedMemory, shippedRecordings } from './shipped.js';

/** What is shipped, as the lints judge it. */
export function shippedPack(): Pack {
  return {
    alerts: shippedAlerts(),
    recordings: shippedRecordings(),
    memory: shippedMemory(),
    families: knownFamilies(),
    runbooks: readAlertsFolder('runbooks'),
    tests: RULE_TESTS,
  };
}
