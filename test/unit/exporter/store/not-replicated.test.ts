import { expect, it } from 'vitest';
import type { ObservedEvent } from '../../../../exporter/model/events.js';
import { applySeen, makeStore, START_MS } from './make-store.js';

const CONFIG = 'resources:\n  order:\n    kind: mutex\n';

interface Case {
  /** Lengths of the released holds before. Undefined: it was not measured. */
  readonly releasedMs: readonly (number | undefined)[];
  readonly ageMs: number;
  readonly outageMs: number | undefined;
  readonly isTraced?: boolean;
}

const ESTIMATED_MS = 7000;
const SHORT = [500, 1000, 2000];
const LONG = [50_000, 60_000, 70_000];

it.each<[string, string, Case]>([
  [
    'likely_lost',
    'typical holds would have ended during the outage',
    { releasedMs: SHORT, ageMs: 300, outageMs: 6000 },
  ],
  [
    'likely_lost',
    'some earlier holds would have ended during the outage',
    { releasedMs: [...SHORT, ...LONG], ageMs: 300, outageMs: 6000 },
  ],
  [
    'likely_lost',
    'the hold was close to its typical length',
    { releasedMs: LONG, ageMs: 45_000, outageMs: 6000 },
  ],
  [
    'likely_lost',
    'no hold was measured',
    { releasedMs: Array(3).fill(undefined), ageMs: 300, outageMs: 6000 },
  ],
  [
    'likely_lost',
    'the trace can still prove the outcome',
    { releasedMs: LONG, ageMs: 300, outageMs: 6000, isTraced: true },
  ],
  ['lost', 'every hold outlasts the outage', { releasedMs: LONG, ageMs: 300, outageMs: 6000 }],
  [
    'lost',
    'it was already held longer than every earlier hold',
    { releasedMs: SHORT, ageMs: 2500, outageMs: 6000 },
  ],
  [
    'lost',
    'it had outlasted every hold but one, whose length is estimated across the outage',
    { releasedMs: [...SHORT, undefined], ageMs: 2500, outageMs: 6000 },
  ],
  ['lost', 'there was no outage', { releasedMs: SHORT, ageMs: 300, outageMs: undefined }],
  [
    'lost',
    'it is traced and there was no outage',
    { releasedMs: SHORT, ageMs: 300, outageMs: undefined, isTraced: true },
  ],
])(
  'a lock that was not replicated before a failover is listed as %s if %s',
  (kind, _, { releasedMs, ageMs, outageMs, isTraced = false }) => {
    const { store, trace, answers } = makeStore({ config: CONFIG });
    const end = (owner: string, holdMs: number | undefined, fields: object) =>
      applySeen(store, {
        source: 'watch',
        reports: 'no',
        key: 'order:1',
        resource: 'order',
        leaseMs: 90_000,
        owner,
        holdMs,
        serverUs: START_MS * 1000,
        sinceUs: (START_MS - (holdMs ?? ESTIMATED_MS)) * 1000,
        ...fields,
      } as ObservedEvent);
    for (const holdMs of releasedMs) end('ann', holdMs, { kind: 'release', outcome: 'released' });
    trace.follows = isTraced;
    end('bob', ageMs, { kind: 'dropped', cause: 'failover', failover: 'not_replicated', outageMs });
    expect(answers.findings().findings).toMatchObject([{ kind, cause: 'failover' }]);
  },
);
