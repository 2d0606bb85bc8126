const RATIO_BOUNDS = [0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 0.8, 1, 2, Number.POSITIVE_INFINITY];
const HEADER = /^\+(\d+\.\d+) \[\d+ \S+\] "/;

interface Hold {
  readonly token: string;
  readonly grantMs: number;
  readonly leaseMs: number;
  endMs: number;
}

interface Counts {
  calls: number;
  refused: number;
  renewals: number;
  late: number;
  /** Holds by their share of the lease. */
  readonly buckets: number[];
}

/**
 * Counts calls, refusals, renewals, late holders and holds from the lines of MONITOR, with as little work as possible.
 * It knows only locks that are one string with an expiry, and trusts its input.
 */
export class HoldCounter {
  readonly #holds = new Map<string, Hold>();
  readonly #resources = new Map<string, Counts>();

  /** @param line with its carriage return, without its line feed */
  read(line: string): void {
    const header = HEADER.exec(line);
    if (header === null) return;
    const atMs = Number(header[1]) * 1000;
    const words = line.slice(header[0].length, -2).split('" "');
    const [name = '', key = ''] = words;
    const command = name.toLowerCase();
    if (command === 'set') this.#set(key, words, atMs);
    else if (command === 'pexpire') this.#renew(key, atMs + Number(words[2]));
    else if (command === 'del') this.#release(key, atMs);
    else if (command === 'evalsha' || command === 'eval') this.#checkOwner(words[3] ?? '', words[4], atMs);
  }

  /** Forgets the holds that expired before this time of Redis. */
  evict(beforeMs: number): void {
    for (const [key, { endMs }] of this.#holds) if (endMs < beforeMs) this.#holds.delete(key);
  }

  /** The counts as a page of metrics. Holds have the exporter's name, so that a bench reads both pages alike. */
  page(): string {
    const lines = [...this.#resources].flatMap(([resource, { buckets, ...totals }]) => {
      const holds = buckets.reduce((sum, count) => sum + count, 0);
      return [
        ...Object.entries(totals).map(([name, count]) => `${name}_total{resource="${resource}"} ${count}`),
        ...buckets.map((count, at) => `holds{resource="${resource}",up_to="${RATIO_BOUNDS[at]}"} ${count}`),
        `redis_lock_hold_seconds_count{resource="${resource}"} ${holds}`,
      ];
    });
    return `${lines.join('\n')}\n`;
  }

  #set(key: string, words: readonly string[], atMs: number): void {
    const [token = '', px] = [words[2], words.indexOf('PX')];
    // Our client also sets a fence key, whose value is two numbers.
    if (px < 0 || token.includes(' ')) return;
    const [counts, leaseMs] = [this.#countsOf(key), Number(words[px + 1])];
    counts.calls += 1;
    if ((this.#holds.get(key)?.endMs ?? 0) > atMs) counts.refused += 1;
    else this.#holds.set(key, { token, grantMs: atMs, leaseMs, endMs: atMs + leaseMs });
  }

  #renew(key: string, endMs: number): void {
    const hold = this.#holds.get(key);
    if (hold === undefined) return;
    hold.endMs = endMs;
    this.#countsOf(key).renewals += 1;
  }

  #release(key: string, atMs: number): void {
    const hold = this.#holds.get(key);
    if (hold === undefined) return;
    const ratio = (atMs - hold.grantMs) / hold.leaseMs;
    const [{ buckets }, at] = [this.#countsOf(key), RATIO_BOUNDS.findIndex((bound) => ratio <= bound)];
    buckets[at] = (buckets[at] ?? 0) + 1;
    this.#holds.delete(key);
  }

  #checkOwner(key: string, token: string | undefined, atMs: number): void {
    const hold = this.#holds.get(key);
    if (hold === undefined || hold.token !== token || hold.endMs > atMs) return;
    this.#countsOf(key).late += 1;
    this.#holds.delete(key);
  }

  #countsOf(key: string): Counts {
    const resource = key.slice(0, key.lastIndexOf(':'));
    let counts = this.#resources.get(resource);
    if (counts === undefined) {
      counts = { calls: 0, refused: 0, renewals: 0, late: 0, buckets: RATIO_BOUNDS.map(() => 0) };
      this.#resources.set(resource, counts);
    }
    return counts;
  }
}
