import { alertSpecs } from '../../../alerts/source/alert-rules.js';
import { proofFiles } from '../../../alerts/source/proofs/proofs.js';
import { DEFAULT_OPTIONS } from '../../../alerts/source/rule.js';
import { THRESHOLDS } from '../../../alerts/source/thresholds.js';
import { ROLLING_DEPLOY } from './rolling-deploy.js';
import { readAlertsFolder } from './shipped.js';

const PROOFS = proofFiles(alertSpecs(THRESHOLDS, DEFAULT_OPTIONS));

/**
 * The text of every test file for promtool, sorted by file name. The proofs of each alert are generated here, for the
 * shipped thresholds. The cases in `alerts/tests/`, which load all rules at once, are written by hand.
 */
export const RULE_TESTS: ReadonlyMap<string, string> = new Map(
  [...readAlertsFolder('tests'), ...PROOFS, ['near-miss-rolling-deploy.yml', ROLLING_DEPLOY] as const].sort(
    ([one], [other]) => (one < other ? -1 : 1),
  ),
);
