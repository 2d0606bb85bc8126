import { AT_EXPORTER, PARTIAL } from '../../exporter/model/across-exporters.js';
import {
  LEVELS,
  LOCAL_REASONS,
  PROMETHEUS_REASONS,
  REASONS,
  type ReasonRow,
  SHARE_REASONS,
  VERDICT_RULE,
} from '../../exporter/model/reasons.js';
import { anyOf, type By, groupBy, maxBy, ONE_RESOURCE } from './expressions.js';
import { type Meaning, NOTHING, type Words } from './meaning.js';
import { family, lookup, recorded } from './metrics.js';
import { unlessOtherTeam } from './teams.js';

const ROWS: readonly ReasonRow[] = [...Object.values(REASONS), ...Object.values(PROMETHEUS_REASONS)];

const ON_RULE = 'on (cluster, namespace, job, store, resource)';

export const NO_VERDICT = `Not known: ${NOTHING.exporter.toLowerCase()} for these filters`;

/** The words for each rank. A rank that a newer exporter adds is shown as a grey number. */
export const VERDICTS: Words = Object.fromEntries(
  ROWS.map(({ rank, text }) => [rank, [text, meaningOf(rank)]]),
);
/** Beside the verdict, the most common reasons have other words, which say what was seen. */
export const CAUSES: Words = {
  ...VERDICTS,
  [REASONS.lost.rank]: ['Lost: work went on without its lock', 'bad'],
  [REASONS.stuck.rank]: ['Stuck: a holder renews for far too long', 'warn'],
  [REASONS.saturated.rank]: ['Saturated: callers queue for one key', 'warn'],
};
export const NEXT_STEPS: Words = Object.fromEntries(
  ROWS.map(({ rank, advice }) => [rank, [advice, 'plain']]),
);

function meaningOf(rank: number): Meaning {
  if (rank >= LEVELS.unsafe || rank === PROMETHEUS_REASONS.unsafe_earlier.rank) return 'bad';
  if (rank >= LEVELS.blocked || (rank >= LEVELS.risk && rank < LEVELS.unknown)) return 'warn';
  return rank === REASONS.safe.rank || rank === REASONS.safe_since_start.rank ? 'plain' : 'unknown';
}

/**
 * The rank of the most urgent reason. The gauge is fresher than the rule, and only the gauge can say "No loss seen",
 * so that this answer ends with the last scrape. Where a sidecar has judged only its part, the rule decides.
 * @param by no labels for the verdict on everything, which includes reasons that name no resource
 */
export function verdict(by: By): string {
  const { unsafe_earlier: earlier, no_rules: noRules } = PROMETHEUS_REASONS;
  const ofResources = by.length > 0 ? ['resource!=""'] : [];
  const chosen = recorded(VERDICT_RULE, ...ofResources);
  const rule = by.length > 0 ? chosen : chosen.replace(/\$(store|resource)/g, '$&|');
  const withoutRule = `${family('verdict', ...ofResources)} unless on (cluster, namespace, job) ${VERDICT_RULE}`;
  const ofParts = `(${lookup('verdict', `reason=~"${SHARE_REASONS}"`)} and on (${AT_EXPORTER}) ${PARTIAL} and ${ON_RULE} ${VERDICT_RULE})`;
  const reasons = anyOf(
    `${family('verdict', ...ofResources, `reason!~"${LOCAL_REASONS}"`)} unless ${ofParts}`,
    `${rule} >= ${LEVELS.risk}`,
    `${chosen} and ${ON_RULE} ${ofParts}`,
    `${earlier.rank} * ${groupBy(ONE_RESOURCE, `max_over_time(${chosen}[$__range]) >= ${LEVELS.unsafe}`)}`,
    `${noRules.rank} * ${groupBy(ONE_RESOURCE, withoutRule)}`,
  );
  return maxBy(by, unlessOtherTeam(`(${reasons})`));
}
