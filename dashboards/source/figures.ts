import { FAILED } from './common-queries.js';
import { type By, groupBy, increaseShown, maxBy, rate, sampledOnce, share, sumBy } from './expressions.js';
import type { Words } from './meaning.js';
import { type FamilyName, family } from './metrics.js';
import { expired, holdAgainstLease, losses, overlaps, returnedZero, some } from './safety-queries.js';
import { except, KNOWS, ONE_RESOURCE, resourcesWith, seenResources, within } from './sources.js';

/** A number of the chosen resources, or of each one. Where it is not measured, words say why. */
export interface Figure {
  readonly expr: (by: By) => string;
  readonly words: Words;
}

/** No figure is negative, so these numbers can stand for words. */
const NO_SOURCE = -1;
const IDLE = -2;
const PARTLY_ZERO = -3;
const NO_TOKEN = -4;

function coded(code: number, by: By, resources: string): string {
  return `0 * ${groupBy(by, resources)} - ${-code}`;
}

/** Resources with a source for a counter. A trace withdraws the counters that it cannot know. */
function counting(sources: Parameters<typeof resourcesWith>[0], name: FamilyName): string {
  return within(resourcesWith(sources), ONE_RESOURCE, increaseShown(family(name)));
}

/** Events that should not happen. Those that did are always shown, but 0 needs a source for every resource. */
function count(events: (by: By) => string, measured: string, needs: string): Figure {
  const unmeasured = except(seenResources(), ONE_RESOURCE, measured);
  return {
    expr: (by) =>
      [
        some(events(by)),
        coded(PARTLY_ZERO, by, within(unmeasured, by, measured)),
        `0 * ${groupBy(by, measured)}`,
        coded(NO_SOURCE, by, seenResources()),
      ].join(' or '),
    words: { [NO_SOURCE]: [needs, 'unknown'], [PARTLY_ZERO]: ['0 where measured', 'unknown'] },
  };
}

/** A ratio or a rate. Without a source now, only a value above `harmless` is still shown. */
function level(
  value: (by: By) => string,
  measured: string,
  { harmless, needs, idle }: { readonly harmless: number; readonly needs: string; readonly idle: string },
): Figure {
  return {
    expr: (by) =>
      [
        `(${value(by)}) > ${harmless}`,
        within(value(by), by, measured),
        coded(IDLE, by, measured),
        coded(NO_SOURCE, by, seenResources()),
      ].join(' or '),
    words: { [NO_SOURCE]: [needs, 'unknown'], [IDLE]: [idle, 'unknown'] },
  };
}

/** A count of losses. A resource that is traced, and still has no source for them, releases its locks without a token. */
function lossCount(events: (by: By) => string): Figure {
  const { expr, words } = count(events, resourcesWith(KNOWS.losses), 'Needs --trace');
  const tokenless = (by: By) => except(resourcesWith(['trace_always']), by, resourcesWith(KNOWS.losses));
  return {
    expr: (by) => `${some(events(by))} or ${coded(NO_TOKEN, by, tokenless(by))} or ${expr(by)}`,
    words: { ...words, [NO_TOKEN]: ['Needs a token', 'unknown'] },
  };
}

function failureRatio(by: By): string {
  return share(
    sumBy(by, increaseShown(family('acquire_failures_total', FAILED))),
    sumBy(by, increaseShown(family('acquire_total'))),
  );
}

function worstHold(by: By): string {
  return maxBy(by, holdAgainstLease(['store', 'resource']));
}

/** The counter of a resource is created by its first renewal. Until then, the one of the sampler stands in. */
function renewalRate(by: By): string {
  const counted = sumBy(ONE_RESOURCE, rate(family('renewals_total')));
  const seen = maxBy(ONE_RESOURCE, sampledOnce(rate(family('observed_renewals_total'))));
  return sumBy(by, `${counted} or ${seen}`);
}

const NEEDS_WATCH = 'Only scanned';

/** The numbers of tiles and of the table of resources. */
export const FIGURES = {
  overlaps: count(overlaps, resourcesWith(KNOWS.overlaps), 'Needs the lock client'),
  losses: lossCount(losses),
  notOwned: lossCount(returnedZero),
  expired: count(expired, resourcesWith(KNOWS.holds), NEEDS_WATCH),
  failures: level(failureRatio, counting(KNOWS.calls, 'acquire_total'), {
    harmless: 0.01,
    needs: 'Needs the full trace',
    idle: 'No calls',
  }),
  hold: level(worstHold, resourcesWith(KNOWS.holds), {
    harmless: 0.8,
    needs: NEEDS_WATCH,
    idle: 'No hold ended',
  }),
  renewals: level(renewalRate, resourcesWith(KNOWS.holds), {
    harmless: 0,
    needs: NEEDS_WATCH,
    idle: 'No renewals',
  }),
} as const;
