import { parsePromql } from '../../../support/promql.js';
import { familyOf } from '../known-families.js';
import { type Lint, type Pack, withRecorded } from './lint.js';

/** A seed would show 0 losses where only the watch runs. Such a series begins at 0 by `--first-increment-hold`. */
export const WITH_FIRST_LOSS = ['failover'];

/** A counter that an event alert picks by a label's value is shown as 0 from its creation on, or the first one is not seen. */
export const seededWords: Lint = {
  name: 'seeded-words',
  check: (pack) =>
    pack.alerts
      .filter(({ labels }) => labels.signal === 'event')
      .flatMap(({ alert, expr }) =>
        withRecorded(expr, pack)
          .flatMap((one) => unseeded(one, pack))
          .map((fault) => `${alert}: ${fault}`),
      ),
  broken: (pack) => ({
    ...pack,
    families: pack.families.map((family) =>
      family.name === 'redis_lock_lost_total' ? { ...family, seeds: [] } : family,
    ),
  }),
};

function unseeded(expr: string, { families }: Pack): string[] {
  return parsePromql(expr)
    .selectors()
    .flatMap(({ name, matchers }) => {
      const family = familyOf(name, families);
      const words = family?.labels.filter((label) => label !== 'store' && label !== 'resource') ?? [];
      if (family?.type !== 'counter' || words.length === 0) return [];
      if (family.seeds.length === 0) return [`${name} has no seeds`];
      const seeds = new Set([...family.seeds.flat(), ...WITH_FIRST_LOSS]);
      const asked = matchers.filter(({ op, label }) => op === '=' && words.includes(label));
      return asked
        .filter(({ value }) => !seeds.has(value))
        .map(({ value }) => `${name}: ${value} is not seeded`);
    });
}
