import * as fc from 'fast-check';

const stepOf = (maxMs: number) =>
  fc.oneof(
    fc.record({ does: fc.constantFrom('work', 'work', 'pause'), ms: fc.integer({ min: 50, max: maxMs }) }),
    fc.record({ does: fc.constantFrom('commit', 'commit', 'renew', 'check'), ms: fc.constant(0) }),
  );
const step = stepOf(6000);
/** fast-check prefers the ends of a range in a short run, but the faults lie between them. */
const between = (min: number, max: number) => fc.noBias(fc.integer({ min, max }));

/** Both exporters know all about a loss this long after its work has ended. */
export const READ_MS = 8000;
export const MAX_STORM = 300;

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

/** Disturbs the time before the grant and after the work. */
const edges = fc.record({
  /** Begins with the call. In a stall or a cut, its request waits. In a pause, the reply does. */
  before: fc.record({
    kind: fc.constantFrom('stall', 'stall', 'cut', 'pause', 'nothing'),
    ms: between(200, 2800),
  }),
  after: fc.record({
    kind: fc.constantFrom('stall', 'cut', 'restart', 'nothing'),
    /** From the end of the work. At 0, it meets the release. */
    inMs: fc.oneof(fc.constant(0), between(5, 1500), between(READ_MS, 2 * READ_MS)),
    ms: between(200, 4000),
  }),
  /** From the end of the work until the second pod asks for the lock. */
  nextHolderMs: between(1, 700),
});

/** The first pod plays its story with many keys of one resource. */
const storm = fc.record({
  keys: between(30, MAX_STORM),
  /** Between the calls. */
  gapMs: fc.constantFrom(0, 3, 40),
  /** The others act on every nth key. */
  nth: between(2, 5),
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

const work = (min: number, max: number) =>
  fc.record({ does: fc.constant('work' as const), ms: between(min, max) });
const commit = fc.constant({ does: 'commit', ms: 0 } as const);

/** Their work takes about one lease, so that a late grant decides whether it is lost. */
export const storiesWithEdges = fc.record({
  ...hold,
  leaseMs: fc.constant(3000),
  watchdog: fc.constantFrom(false, false, false, true),
  steps: fc
    .tuple(work(300, 2000), fc.array(stepOf(1500), { maxLength: 3 }), work(300, 2000), commit)
    .map((steps) => steps.flat()),
  others: hold.others.map((others) => others.slice(1)),
  hasNotifications: fc.constant(false),
  edges,
});

/** Every hold outlasts its lease. */
export const storiesWithStorm = fc.record({
  ...hold,
  leaseMs: fc.constantFrom(1000, 3000),
  watchdog: fc.constant(false),
  stops: fc.constant(false),
  steps: fc.tuple(work(50, 2000), commit, work(3000, 6000), commit),
  others: hold.others.map((others) => [{ does: 'second holder', atMs: 500 } as const, ...others.slice(2)]),
  hasSidecars: fc.constant(true),
  storm,
});

/** A commit without a fence, or a fenced write that the storage accepts or refuses. */
const write = fc.record({
  does: fc.constantFrom('commit', 'accepted', 'accepted', 'refused'),
  ms: fc.constant(0),
});

/** Their work makes fenced writes too, and half of it never ends. Two writes are never taken for the same one. */
export const storiesWithWrites = fc.record({
  ...hold,
  steps: fc
    .array(fc.tuple(work(150, 500), step, work(150, 4000), write), { minLength: 1, maxLength: 3 })
    .map((steps) => steps.flat()),
  hangs: fc.boolean(),
});

/** Their work never ends, and meets a failover or a late grant. */
export const storiesThatHang = fc
  .oneof(storiesWithFailover, storiesWithEdges)
  .map((story) => ({ ...story, hangs: true }));

type ValueOf<Drawn> = Drawn extends fc.Arbitrary<infer Value> ? Value : never;
export type Failover = ValueOf<typeof failover>;
export type Edges = ValueOf<typeof edges>;
export type Story = Omit<ValueOf<typeof storiesWithWrites>, 'hangs'> & {
  /** After its steps, the work never ends. */
  readonly hangs?: boolean;
  readonly failover?: Failover;
  readonly edges?: Edges;
  readonly storm?: ValueOf<typeof storm>;
};
