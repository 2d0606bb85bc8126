import type { RedisReason } from '../../../../contract/wire/outcomes.js';
import type { HeldKeyReading } from '../../../../exporter/ledger/ports.js';
import type { ObservedChanges } from '../../../../exporter/sampler/known-keys/observed-changes.js';
import type {
  DownReason,
  HeldSamplePort,
  SampledResource,
  SamplePort,
  SampleReport,
  SkipReason,
} from '../../../../exporter/sampler/ports.js';

/** A sample as tests compare it. */
export interface RecordedSample extends Omit<SampleReport, 'resources' | 'changes'> {
  resources: Map<string, SampledResource>;
}

const NO_CHANGES = {
  renewals: 0,
  handovers: 0,
  reportingHandovers: 0,
  released: 0,
  expired: 0,
  unreportedExpiries: 0,
};

/** What a sampler published, in order. */
export class RecordedSamples implements SamplePort, HeldSamplePort {
  readonly samples: RecordedSample[] = [];
  readonly withdrawn: DownReason[] = [];
  readonly errors: RedisReason[] = [];
  readonly skipped: SkipReason[] = [];
  /** Complete samples of the held keys. */
  readonly heldSamples: (readonly HeldKeyReading[])[] = [];
  #heldReadings: HeldKeyReading[] = [];
  /** Owners whose key was gone before its expiry. */
  readonly freedOwners: string[] = [];
  /** All changes so far, by resource. */
  readonly changes = new Map<string, Omit<ObservedChanges, 'resource'>>();
  /** `ok`, or the reason of the last withdrawal. */
  up: DownReason | 'ok' | undefined;

  publishSample(report: SampleReport): void {
    const resources = new Map([...report.resources].map((summary) => [summary.resource, summary]));
    for (const { resource, ...change } of report.changes ?? []) this.#add(resource, change);
    this.samples.push({ ...report, resources });
    this.up = 'ok';
  }

  withdrawSample(reason: DownReason): void {
    this.withdrawn.push(reason);
    this.up = reason;
  }

  freed(owner: string): void {
    this.freedOwners.push(owner);
  }

  hasReturned(): boolean {
    return false;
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

  #add(resource: string, more: Omit<ObservedChanges, 'resource'>): void {
    const sofar = this.changes.get(resource) ?? NO_CHANGES;
    this.changes.set(resource, {
      renewals: sofar.renewals + more.renewals,
      handovers: sofar.handovers + more.handovers,
      reportingHandovers: sofar.reportingHandovers + more.reportingHandovers,
      released: sofar.released + more.released,
      expired: sofar.expired + more.expired,
      unreportedExpiries: sofar.unreportedExpiries + more.unreportedExpiries,
    });
  }
}
