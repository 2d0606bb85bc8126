/** Changes to the locks of one resource that samples observed since the last report. */
export interface ObservedChanges {
  readonly resource: string;
  readonly renewals: number;
  readonly handovers: number;
  /** Handovers to an owner whose token shows that it reports events, or that it may. */
  readonly reportingHandovers: number;
  readonly released: number;
  readonly expired: number;
  /** Expiries of locks whose clients report no events. */
  readonly unreportedExpiries: number;
}

export type ObservedKind = Exclude<keyof ObservedChanges, 'resource'>;

/** Adds up changes by resource until they are taken. */
export class ChangeCounts {
  #byResource = new Map<string, { resource: string } & Record<ObservedKind, number>>();

  add(resource: string, kind: ObservedKind): void {
    let counts = this.#byResource.get(resource);
    if (counts === undefined) {
      counts = {
        resource,
        renewals: 0,
        handovers: 0,
        reportingHandovers: 0,
        released: 0,
        expired: 0,
        unreportedExpiries: 0,
      };
      this.#byResource.set(resource, counts);
    }
    counts[kind] += 1;
  }

  /** Returns the counts and resets them. */
  take(): ObservedChanges[] {
    const taken = [...this.#byResource.values()];
    this.#byResource = new Map();
    return taken;
  }
}
