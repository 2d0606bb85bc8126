import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock } from '../../../contract/clock.js';
import type { Finding } from '../../findings/finding.js';
import type { KeyStandings } from '../../metrics/catalogue/spec.js';
import type { StoreMetrics } from '../../metrics/recorder.js';
import { countingSource } from '../../model/events.js';
import type { SweptKey } from '../../sources/client/held-keys.js';
import type { Ledger } from '../../sources/client/ledger.js';
import type { Coverage } from '../resources/coverage.js';

export interface KeyJoinOptions {
  readonly clock: Clock;
  readonly metrics: StoreMetrics;
  readonly onInternalError: (error: unknown) => void;
  readonly coverage: Coverage;
  /** The lock keys that the periodic SCAN has found; none while sampling Redis does not work. */
  readonly sampledKeys: () => Iterable<SweptKey>;
}

/** Keys processed before yielding to the event loop: a few milliseconds of work. */
const KEYS_PER_TURN = 1000;

type StandingCounts = { -readonly [K in keyof KeyStandings]: KeyStandings[K] };

/**
 * Compares the lock keys from each periodic SCAN with the holds that lock clients report. Finds keys that no client
 * reports, keys whose client has gone silent or shut down (orphans), and keys that are still renewed after their holder
 * released them or shut down.
 */
export class KeyJoin {
  readonly #options: KeyJoinOptions;
  readonly #ledger: Ledger;
  readonly #report: (findings: readonly Finding[]) => void;
  #joining: Promise<void> | undefined;
  #joinWanted = false;
  /**
   * Incremented when the SCAN result becomes invalid or the store stops. A comparison in progress then ends without
   * publishing.
   */
  #withdrawals = 0;

  constructor(options: KeyJoinOptions, ledger: Ledger, report: (findings: readonly Finding[]) => void) {
    this.#options = options;
    this.#ledger = ledger;
    this.#report = report;
  }

  /** Starts comparing a new SCAN result with the lock clients' holds, in chunks that yield to the event loop. */
  sampled(): void {
    this.#joinWanted = true;
    this.#joining ??= this.#joinAll()
      .catch(this.#options.onInternalError)
      .finally(() => {
        this.#joining = undefined;
      });
  }

  sampleWithdrawn(): void {
    this.#withdrawals += 1;
    this.#joinWanted = false;
    this.#options.metrics.publishStandings([]);
  }

  stop(): void {
    this.#withdrawals += 1;
  }

  async #joinAll(): Promise<void> {
    while (this.#joinWanted) {
      this.#joinWanted = false;
      await this.#joinKeys();
    }
  }

  async #joinKeys(): Promise<void> {
    const { metrics, sampledKeys } = this.#options;
    const withdrawals = this.#withdrawals;
    const standings = new Map<string, StandingCounts>();
    let joined = 0;
    for (const key of sampledKeys()) {
      this.#joinKey(key, standings);
      joined += 1;
      if (joined % KEYS_PER_TURN === 0) await nextTurn();
      if (withdrawals !== this.#withdrawals) return;
    }
    metrics.publishStandings([...standings.values()]);
  }

  #joinKey(key: SweptKey, standings: Map<string, StandingCounts>): void {
    const { clock, coverage } = this.#options;
    const { owner, leftMs, lastSeenUs: seenUs, expiresUs, resource, reports } = key;
    const seen = { owner, leftMs, seenUs, expiresUs };
    const { standing, finding } = this.#ledger.judgeKey(seen, clock.monoMs());
    if (finding) this.#report([finding]);
    let counts = standings.get(resource);
    if (!counts) {
      counts = {
        resource,
        unreported: 0,
        orphans: coverage.hasClient(resource) ? 0 : undefined,
        reportingWithoutExpiry: 0,
      };
      standings.set(resource, counts);
    }
    const source = countingSource(
      { source: 'sweep', owner: owner ?? undefined, reports, resource },
      coverage,
    );
    if (source !== 'client') counts.unreported += 1;
    else if (leftMs === null) counts.reportingWithoutExpiry += 1;
    if (standing === 'orphan') counts.orphans = (counts.orphans ?? 0) + 1;
  }
}
