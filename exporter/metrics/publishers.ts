import { MS_PER_SECOND } from '../model/basics.js';
import type { Refusal } from '../model/refusals.js';
import type { WatchPort } from '../model/source-states.js';
import type { HolderCount } from '../sources/client/ledger.js';
import type { SamplePort } from '../sources/sweep/sample.js';
import type { SAMPLE_FAMILIES } from './catalogue/sample.js';
import type { BlockedLocks, GaugeValue, HotLockValues, KeyStandings, ValueInputs } from './catalogue/spec.js';
import type { FamiliesOf, GaugeFamily, GaugeRow, ResourceNames } from './families.js';

type Input = keyof ValueInputs;
/** A report about one resource, paired with the value of its label `resource`. */
type Named<K extends Input> = readonly [resource: string, input: ValueInputs[K]];

/**
 * Creates the functions that turn periodic reports, such as a sample of Redis, into gauges. The `value` function in
 * each gauge's definition picks its number from the report. Each report replaces all series of the previous one.
 * @param gauges all gauges that have `value` functions
 * @param onSampled called for each resource of a sample
 */
export function createPublishers(
  samples: FamiliesOf<typeof SAMPLE_FAMILIES>,
  gauges: readonly GaugeFamily[],
  names: ResourceNames,
  onSampled: (resource: string) => void,
) {
  const name = <K extends Input>(inputs: Iterable<ValueInputs[K]>): Named<K>[] =>
    Array.from(inputs, (input) => [names.admit(input.resource), input]);
  const replace = <K extends Input>(kind: K, inputs: readonly Named<K>[]) => {
    for (const family of gauges) {
      const pick = family.spec.value?.[kind] as
        | ((input: ValueInputs[K]) => GaugeValue | undefined)
        | undefined;
      if (pick) family.publish(mergeRows(inputs, pick, family.spec.merge));
    }
  };
  /** Creates the counters of failed and skipped samples at 0. Called after any sample, whatever its outcome. */
  const seed = () => {
    samples.sample_errors_total.seed();
    samples.sample_skipped_total.seed();
  };
  const ports: SamplePort & Pick<WatchPort, 'watchChanged'> = {
    publishSample: (sample) => {
      // Iterating over the resources may throw, so collect them all before any gauge is changed.
      const resources = name<'resource'>(sample.resources);
      seed();
      replace('resource', resources);
      for (const [resource] of resources) onSampled(resource);
      for (const family of gauges) {
        const value = family.spec.value?.sample?.(sample);
        if (value !== undefined) family.publish(rowsOf(value));
      }
    },
    // Removes all gauges of the last sample except its timestamp, and sets `up` to 0.
    withdrawSample: (reason) => {
      seed();
      replace('resource', []);
      for (const family of gauges)
        if (family.spec.value?.sample && family !== samples.sample_timestamp_seconds) family.publish([]);
      samples.up.publish(rowsOf({ [reason]: 0 }));
    },
    sampleError: (reason) => {
      seed();
      samples.sample_errors_total.series(reason).inc();
    },
    sampleSkipped: (reason) => {
      seed();
      samples.sample_skipped_total.series(reason).inc();
    },
    watchChanged: (reason, sinceMs) => {
      samples.watching.publish(rowsOf({ [reason]: reason === 'ok' ? 1 : 0 }));
      samples.watching_since_timestamp_seconds.publish(sinceMs === undefined ? [] : rowsOf(sinceMs / 1000));
    },
  };
  return {
    ...ports,
    publishHolders: (counts: readonly HolderCount[]) => replace('holders', name<'holders'>(counts)),
    publishStandings: (rows: readonly KeyStandings[]) => replace('standings', name<'standings'>(rows)),
    publishBlocked: (rows: readonly BlockedLocks[]) => replace('blocked', name<'blocked'>(rows)),
    publishRefusals: (refusals: readonly Refusal[]) =>
      samples.refusing_seconds.publish(
        refusals.map(({ cause, risingMs }) => ({ values: [cause], value: risingMs / MS_PER_SECOND })),
      ),
    publishHotLocks: (locks: readonly HotLockValues[]) => replace('hotLock', name<'hotLock'>(locks)),
  };
}

/** Builds the rows of one gauge. Resources beyond the cardinality limit share a series, so `merge` combines them. */
function mergeRows<K extends Input>(
  inputs: readonly Named<K>[],
  pick: (input: ValueInputs[K]) => GaugeValue | undefined,
  merge = (a: number, b: number) => a + b,
): GaugeRow[] {
  const rows = new Map<string, GaugeRow>();
  for (const [resource, input] of inputs) {
    for (const { values: own, value } of rowsOf(pick(input) ?? {})) {
      const values = 'lock' in input ? [resource, input.lock] : [resource, ...own];
      const key = values.join('\0');
      const sofar = rows.get(key);
      rows.set(key, { values, value: sofar ? merge(sofar.value, value) : value });
    }
  }
  return [...rows.values()];
}

function rowsOf(value: GaugeValue): GaugeRow[] {
  if (typeof value === 'number') return [{ values: [], value }];
  return Object.entries(value).map(([label, one]) => ({ values: [label], value: one }));
}
