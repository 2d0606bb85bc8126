export type Service = 'java' | 'python' | 'go' | 'node' | 'bull' | 'cron' | 'loop' | 'leader' | 'scheduler';

/** One resource of the fleet. */
export interface Lock {
  readonly service: Service;
  readonly library: string;
  readonly leaseMs: number;
  /** Start of each key. For the leader and the job it is the whole key. */
  readonly prefix: string;
  /** A `busy` mutex is used all day, and a `rare` one only by the script. The others are the healthy uses. */
  readonly use: 'busy' | 'rare' | 'leader' | 'job' | 'throttle';
}

/** Each scripted loss has its own resource, because a second loss of a resource joins the first page. */
export const LOCKS = {
  order: { service: 'java', library: 'redisson', leaseMs: 10_000, prefix: 'order:', use: 'busy' },
  coupon: { service: 'java', library: 'redisson', leaseMs: 15_000, prefix: 'coupon:', use: 'busy' },
  seat: { service: 'java', library: 'redisson', leaseMs: 10_000, prefix: 'seat:', use: 'busy' },
  settle: { service: 'java', library: 'redisson', leaseMs: 20_000, prefix: 'settle:', use: 'rare' },
  invoice: {
    service: 'java',
    library: 'redisson-watchdog',
    leaseMs: 30_000,
    prefix: 'invoice:',
    use: 'busy',
  },
  basket: { service: 'java', library: 'redisson-watchdog', leaseMs: 30_000, prefix: 'basket:', use: 'busy' },
  report: { service: 'python', library: 'redis-py', leaseMs: 10_000, prefix: 'report:', use: 'busy' },
  export: { service: 'python', library: 'redis-py', leaseMs: 30_000, prefix: 'export:', use: 'busy' },
  thumb: { service: 'python', library: 'redis-py', leaseMs: 10_000, prefix: 'thumb:', use: 'busy' },
  ledger: { service: 'python', library: 'redis-py', leaseMs: 30_000, prefix: 'ledger:', use: 'busy' },
  payout: { service: 'python', library: 'redis-py', leaseMs: 30_000, prefix: 'payout:', use: 'busy' },
  import: { service: 'python', library: 'redis-py', leaseMs: 15_000, prefix: 'import:', use: 'busy' },
  sync: { service: 'python', library: 'redis-py', leaseMs: 15_000, prefix: 'sync:', use: 'busy' },
  digest: { service: 'cron', library: 'redis-py', leaseMs: 20_000, prefix: 'digest:', use: 'rare' },
  feed: { service: 'loop', library: 'redis-py', leaseMs: 15_000, prefix: 'feed:', use: 'rare' },
  stock: { service: 'go', library: 'redsync', leaseMs: 10_000, prefix: 'stock:', use: 'busy' },
  quota: { service: 'go', library: 'redsync', leaseMs: 20_000, prefix: 'quota:', use: 'busy' },
  route: { service: 'go', library: 'redsync', leaseMs: 30_000, prefix: 'route:', use: 'busy' },
  shelf: { service: 'go', library: 'bsm', leaseMs: 15_000, prefix: 'shelf:', use: 'busy' },
  slot: { service: 'go', library: 'bsm', leaseMs: 10_000, prefix: 'slot:', use: 'busy' },
  batch: { service: 'go', library: 'bsm', leaseMs: 15_000, prefix: 'batch:', use: 'busy' },
  cart: { service: 'node', library: 'redlock', leaseMs: 10_000, prefix: 'lock:cart:', use: 'busy' },
  wallet: { service: 'node', library: 'redlock', leaseMs: 10_000, prefix: 'lock:wallet:', use: 'busy' },
  promo: { service: 'node', library: 'redlock', leaseMs: 20_000, prefix: 'lock:promo:', use: 'busy' },
  price: {
    service: 'node',
    library: 'redis-semaphore',
    leaseMs: 10_000,
    prefix: 'mutex:price:',
    use: 'busy',
  },
  mail: { service: 'bull', library: 'bullmq', leaseMs: 30_000, prefix: 'bull:mail:', use: 'busy' },
  leader: { service: 'leader', library: 'redsync', leaseMs: 60_000, prefix: 'leader-lock', use: 'leader' },
  cleanup: { service: 'scheduler', library: 'redis-py', leaseMs: 15_000, prefix: 'cleanup-lock', use: 'job' },
  resend: { service: 'scheduler', library: 'redis-py', leaseMs: 10_000, prefix: 'resend:', use: 'throttle' },
} as const satisfies Record<string, Lock>;

export type Resource = keyof typeof LOCKS;

export const RESOURCES = Object.keys(LOCKS) as Resource[];

/** Whether the resource has no incident all day, so that every alert about it is false. */
export function isHealthyUse(resource: Resource): boolean {
  return ['leader', 'job', 'throttle'].includes(LOCKS[resource].use);
}

/** The resource that a name chosen by the exporter refers to, such as `mail` for `bull:mail`. */
export function resourceNamed(name: string): Resource | undefined {
  const words = name.split(/[^a-z]+/);
  return RESOURCES.find((resource) => words.includes(resource));
}
