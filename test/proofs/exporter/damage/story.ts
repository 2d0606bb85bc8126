import fc from 'fast-check';

const step = fc.oneof(
  fc.record({ does: fc.constantFrom('work', 'work', 'pause'), ms: fc.integer({ min: 50, max: 6000 }) }),
  fc.record({ does: fc.constantFrom('commit', 'commit', 'renew', 'check'), ms: fc.constant(0) }),
);

/** One hold: the steps of its work, and what others do meanwhile. Times count from the call that takes the lock. */
const hold = {
  leaseMs: fc.constantFrom(1000, 3000, 8000),
  watchdog: fc.boolean(),
  /** The work ends as soon as its lease's signal aborts. */
  stops: fc.constantFrom(false, false, false, true),
  steps: fc.array(step, { minLength: 3, maxLength: 9, size: 'max' }),
  others: fc.array(
    fc.record({
      does: fc.constantFrom('deleted', 'evicted', 'second holder'),
      atMs: fc.integer({ min: 200, max: 9000 }),
    }),
    { maxLength: 3, size: 'max' },
  ),
  hasSidecars: fc.constantFrom(true, true, false),
  hasNotifications: fc.boolean(),
};

const failover = fc.record({
  /** In a partition, the holder's pod stays with the old master. Its reports may still reach the central exporter. */
  kind: fc.constantFrom('planned', 'partition from Redis', 'partition from everything'),
  /** The start of the planned failover or of the partition. The lock may be granted afterwards. */
  atMs: fc.integer({ min: -1000, max: 6000 }),
  /** The replica has every write until `atMs`. Otherwise it has none of this hold. */
  isReplicated: fc.boolean(),
  /** From the promotion until the partition heals, or until the old master of a planned failover is demoted. */
  lengthMs: fc.integer({ min: 2100, max: 20_000 }),
  /** Otherwise a partition still lasts when the findings are read. */
  heals: fc.constantFrom(true, true, true, false),
  /** From the promotion until the second pod asks for the lock. */
  secondHolderMs: fc.option(fc.integer({ min: 1200, max: 5000 }), { nil: undefined }),
  /** Draws the delays of the Sentinels. */
  seed: fc.nat(99),
});

export const storiesWithOneMaster = fc.record(hold);

/** Their work is longer and has fewer other problems, so that it meets the failover. */
export const storiesWithFailover = fc.record({
  ...hold,
  watchdog: fc.constantFrom(true, true, false),
  steps: fc.array(step, { minLength: 6, maxLength: 12, size: 'max' }),
  others: hold.others.map((others) => others.slice(2)),
  // The exporters' connections to a site deliver no keyspace notifications.
  hasNotifications: fc.constant(false),
  failover,
});

type ValueOf<Drawn> = Drawn extends fc.Arbitrary<infer Value> ? Value : never;
export type Failover = ValueOf<typeof failover>;
export type Story = ValueOf<typeof storiesWithOneMaster> & { readonly failover?: Failover };
