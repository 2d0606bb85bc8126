import type { Lease } from '../../../../client/index.js';
import type { WriteOutcome } from '../../../../exporter/findings/damage.js';
import type { Change, Entry, Value } from '../../../simulation/redis/keyspace.js';
import type { Server } from '../../../simulation/site/server.js';
import type { Site } from '../../../simulation/site/site.js';

/** True history of the first pod's hold of one key, from its work and the servers' keys. Times are wall times. */
export class Truth {
  /** The master that counts. After a promotion it is the new one, whichever server a pod still uses. */
  master: Server;
  /** From this time on, writes were unprotected: the master did not have the key, or another holder had the lock. */
  goneMs = Infinity;
  /** The first grant to another holder, on any server. It may come after the work. */
  otherHolderMs = Infinity;
  /** The last renewal or `check()` that found the key while the work ran, on any server. */
  confirmedMs = -Infinity;
  /** The key was deleted or evicted during the work. */
  isRemoved = false;
  /** The key expired during the work, at `goneMs`. */
  isExpired = false;
  endMs = Infinity;
  /** From the call until the grant. */
  grantDelayMs = 0;
  /** The latest grant to another holder, as the reply to the release showed it. Undefined without a reply. */
  shownGrantMs: number | undefined;
  readonly key: string;
  readonly leaseEndsMs: number[] = [];
  readonly commitsMs: number[] = [];
  /** Every reported write. */
  readonly writes: { readonly outcome: WriteOutcome; readonly atMs: number }[] = [];
  readonly #site: Site;
  readonly #grantsMs: number[] = [];
  #hold: { readonly token: Value; readonly lease: Lease } | undefined;

  constructor(site: Site, key: string) {
    this.key = key;
    this.#site = site;
    this.master = site.first;
    for (const server of [site.first, site.second])
      server.keys.observe((name, change, entry) => {
        if (name === key) this.#onChange(server, change, entry);
      });
  }

  beginWork(lease: Lease, calledMs: number): void {
    const { first, second } = this.#site;
    const entry = first.keys.peek(this.key) ?? second.keys.peek(this.key);
    if (entry === undefined) throw new Error('No server has the key of a lock that was just granted');
    this.#hold = { token: entry.value, lease };
    this.grantDelayMs = (this.#grantsMs.at(-1) ?? calledMs) - calledMs;
    this.leaseEndsMs.push(entry.expiresMs);
    this.#readMaster();
  }

  endWork(): void {
    this.#readMaster();
    this.endMs = this.#site.clock.wallMs();
  }

  /** Call it after the release, whose result a further call shares. */
  async readRelease(): Promise<void> {
    const result = await this.#hold?.lease.release();
    if (result === undefined || result.outcome === 'error' || result.outcome === 'unknown') return;
    // In the model, a fencing token is the time of its grant in µs.
    const fence = ('latestFence' in result && result.latestFence) || 0;
    this.shownGrantMs = fence > (this.#hold?.lease.fence ?? 0) ? fence / 1000 : -Infinity;
  }

  promote(server: Server): void {
    this.#readMaster();
    this.master = server;
    this.#readMaster();
  }

  /** Also removes an expired key, which the model does only when somebody asks for it. */
  #readMaster(): void {
    if (this.#hold === undefined || this.endMs < Infinity) return;
    if (this.master.keys.peek(this.key)?.value !== this.#hold.token) this.#lose(this.#site.clock.wallMs());
  }

  #onChange(server: Server, change: Change, { value, expiresMs }: Entry): void {
    const nowMs = this.#site.clock.wallMs();
    if (change === 'created') this.#grantsMs.push(nowMs);
    if (this.#hold === undefined) return;
    const isOwn = value === this.#hold.token;
    if (!isOwn && change === 'created') this.otherHolderMs = Math.min(this.otherHolderMs, nowMs);
    if (this.endMs <= nowMs) return;
    if (!isOwn && change === 'created') this.#lose(nowMs);
    if (isOwn && change === 'renewed' && !this.#hold.lease.signal.aborted) this.confirmedMs = nowMs;
    if (!isOwn || server !== this.master) return;
    this.leaseEndsMs.push(expiresMs);
    if (change === 'expired') {
      this.isExpired = true;
      this.#lose(expiresMs);
    }
    if (change === 'deleted' || change === 'evicted') {
      this.isRemoved = true;
      this.#lose(nowMs);
    }
  }

  #lose(atMs: number): void {
    this.goneMs = Math.min(this.goneMs, atMs);
  }
}
