import type { RedisReason } from '../../../../../contract/wire/outcomes.js';
import type { HeldKeyReading } from '../../../../../exporter/sources/client/held-keys.js';
import type { HeldSamplePort } from '../../../../../exporter/sources/held/held-sampler.js';
import type { SampledResource } from '../../../../../exporter/sources/keys/snapshot.js';
import type {
  DownReason,
  SamplePort,
  SampleReport,
  SkipReason,
} from '../../../../../exporter/sources/sweep/sample.js';
import { ObservedEvents } from '../../../../support/observed-events.js';

/** A sample as tests compare it. */
export interface RecordedSample extends Omit<SampleReport, 'resources'> {
  resources: Map<string, SampledResource>;
}

/** What a sampler published, in order. */
export class RecordedSamples implements SamplePort, HeldSamplePort {
  readonly samples: RecordedSample[] = [];
  readonly withdrawn: DownReason[] = [];
  readonly errors: RedisReason[] = [];
  readonly skipped: SkipReason[] = [];
  /** Complete samples of the held keys. */
  readonly heldSamples: (readonly HeldKeyReading[])[] = [];
  #heldReadings: HeldKeyReading[] = [];
  readonly events = new ObservedEvents();
  /** `ok`, or the reason of the last withdrawal. */
  up: DownReason | 'ok' | undefined;

  publishSample(report: SampleReport): void {
    const resources = new Map([...report.resources].map((summary) => [summary.resource, summary]));
    this.samples.push({ ...report, resources });
    this.up = 'ok';
  }

  withdrawSample(reason: DownReason): void {
    this.withdrawn.push(reason);
    this.up = reason;
  }

  sampleError(reason: RedisReason): void {
    this.errors.push(reason);
  }

  sampleSkipped(reason: SkipReason): void {
    this.skipped.push(reason);
  }

  heldKeysRead(readings: readonly HeldKeyReading[]): void {
    this.#heldReadings.push(...readings);
  }

  heldSampleEnded(): void {
    this.heldSamples.push(this.#heldReadings);
    this.#heldReadings = [];
  }

  get last(): RecordedSample {
    const last = this.samples.at(-1);
    if (last === undefined) throw new Error('no sample was published');
    return last;
  }

  /** All changes so far, by resource. */
  get changes() {
    return this.events.byResource();
  }
}
