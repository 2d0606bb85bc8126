import { describe, expect, it } from 'vitest';
import { HttpChannel } from '../../../../../client/emitter/http/http-channel.js';
import { judgeAnswer, retry } from '../../../../../client/emitter/http/response.js';
import { Warnings } from '../../../../../client/warnings.js';
import type { Batch, Hold } from '../../../../../contract/wire/batch.js';
import { MAX_BATCH_HOLDS } from '../../../../../contract/wire/constants.js';
import type { LockEvent } from '../../../../../contract/wire/event.js';
import type { Finding } from '../../../../../exporter/findings/finding.js';
import type { Ingest } from '../../../../../exporter/sources/client/ingest.js';
import { Ledger } from '../../../../../exporter/sources/client/ledger.js';
import type { FakeClock } from '../../../../support/clocks.js';
import { LiveSource } from '../../../client/emitter/test-events.js';
import { acquired, HOLD, release } from './events.js';
import { makeIngest } from './ingest-bench.js';

/** Redis's clock at the start, in µs. */
const START_US = 1_796_000_000_000_000;

/** What the channel of one client really sends, through ingest into a ledger: without a network, and by one clock. */
class ReportingClient {
  readonly found: Finding[] = [];
  isReachable = true;
  /** Changes a batch on its way. */
  spoil: (batch: Batch) => unknown = (batch) => batch;
  readonly #clock: FakeClock;
  readonly #source = new LiveSource('orders');
  readonly #channel: HttpChannel;
  readonly #ingest: Ingest;
  readonly #ledger = new Ledger();

  constructor(queueLimit = 1000) {
    const ledger = this.#ledger;
    const { ingest, clock } = makeIngest(
      {},
      {
        applyEvents: (events, batch) =>
          this.#keep(events.flatMap((event) => ledger.applyEvent(event, batch))),
        applyHolds: (part, batch) => this.#keep(ledger.applyHolds(part, batch)),
        heartbeat: (batch) => this.#keep(ledger.heartbeat(batch)),
        wishes: (batch) => ledger.wishes(batch),
      },
    );
    this.#ingest = ingest;
    this.#clock = clock;
    this.#source.current = { id: 's1' };
    this.#channel = new HttpChannel({
      identity: { producer: 'producer-1', startedAtMs: clock.wallMs(), app: 'shop', instance: 'shop-1' },
      port: { post: async (body) => this.#post(body), close: () => {} },
      warnings: new Warnings<string>(() => {}, clock),
      address: 'the exporter',
      onClosed: () => {},
      random: () => 0.5,
      source: this.#source,
      queueLimit,
      clock,
    });
  }

  get holders() {
    const [count] = this.#ledger.holders();
    return { holders: count?.holders ?? 0, unsure: count?.unsure ?? 0 };
  }

  acquire(number = 0): void {
    const leaseMs = 60_000;
    const names = namesOf(number);
    const hold: Hold = {
      ...names,
      resource: 'stock',
      grantUs: this.#us,
      leaseMs,
      leftMs: leaseMs,
      renewals: 0,
    };
    this.#source.held.push(hold);
    this.#emit(acquired({ ...names, leaseMs, fence: this.#us, serverUs: this.#us }));
    this.#channel.holdsChanged();
  }

  release(number = 0): void {
    const names = namesOf(number);
    this.#source.held = this.#source.held.filter(({ owner }) => owner !== names.owner);
    const times = { serverUs: this.#us, settledUs: this.#us };
    this.#emit(release({ ...names, ...times, fence: undefined, outcome: 'released', lost: false }));
  }

  /** The connection to the same Redis is made anew: another object, and the same server. */
  reconnect(): void {
    this.#source.current = { id: 's1' };
  }

  /** A sample finds the key of the first lock gone. */
  findGone(): void {
    const seen = { serverUs: this.#us, serverId: 's1' };
    const reading = { lock: HOLD.lock, resource: 'stock', ...seen, state: 'gone' } as const;
    this.#keep(this.#ledger.heldKeysRead([reading], this.#clock.monoMs()));
    this.#ledger.heldSampleEnded(this.#clock.monoMs());
  }

  async wait(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second += 1) {
      await this.#clock.advance(1000);
      this.#keep(this.#ledger.tick(this.#clock.monoMs()));
    }
  }

  /** From now on nothing is sent: the process was killed. */
  die(): void {
    this.#source.held = [];
    void this.#channel.close(0);
  }

  get #us(): number {
    return START_US + Math.round(this.#clock.monoMs() * 1000);
  }

  #keep(findings: readonly Finding[]): void {
    this.found.push(...findings);
  }

  #emit(event: LockEvent): void {
    this.#channel.emit({ urgent: false, encode: () => event });
  }

  #post(body: Buffer) {
    if (!this.isReachable) return retry('unreachable', 'transient');
    const result = this.#ingest.receive(this.spoil(JSON.parse(body.toString())));
    const text = JSON.stringify(result.status === 200 ? result.answer : result.refusal);
    return judgeAnswer(result.status, text);
  }
}

function namesOf(number: number) {
  const name = number.toString(16).padStart(16, '0');
  return number === 0 ? { lock: HOLD.lock, owner: HOLD.owner } : { lock: name, owner: name };
}

describe('a real client channel reporting to the ledger', () => {
  it('tracks a client again after an idle hour, and reports its hold as abandoned when it dies', async () => {
    const client = new ReportingClient();
    client.acquire(1);
    await client.wait(2);
    client.release(1);
    await client.wait(3700);
    client.acquire(2);
    await client.wait(15);
    expect(client.holders).toEqual({ holders: 1, unsure: 0 });
    client.die();
    await client.wait(120);
    expect(client.found).toMatchObject([{ kind: 'abandoned', holder: { owner: namesOf(2).owner } }]);
  });

  it('reports a ghost holder within seconds of its key disappearing, although a long lease means rare heartbeats', async () => {
    const client = new ReportingClient();
    client.acquire();
    await client.wait(2);
    client.findGone();
    await client.wait(4);
    expect(client.found).toEqual([]);
    await client.wait(3);
    expect(client.found).toMatchObject([{ kind: 'ghost_holder', holder: { owner: HOLD.owner } }]);
  });

  it('reports no ghost holder for a hold whose release event was rejected as invalid', async () => {
    const client = new ReportingClient();
    client.acquire();
    await client.wait(2);
    client.spoil = (batch) => ({ ...batch, events: batch.events.map((event) => ({ ...event, holdMs: -1 })) });
    client.release();
    await client.wait(1);
    client.spoil = (batch) => batch;
    client.findGone();
    client.acquire(1);
    await client.wait(30);
    expect(client.found).toEqual([]);
    expect(client.holders).toEqual({ holders: 1, unsure: 0 });
  });

  it('reports no ghost holder when a release was dropped during an exporter outage and the client reconnected to Redis', async () => {
    const client = new ReportingClient(50);
    client.acquire();
    await client.wait(2);
    client.isReachable = false;
    client.acquire(1);
    await client.wait(1);
    client.release();
    await client.wait(1);
    client.findGone();
    for (let number = 2; number < 90; number += 1) {
      client.acquire(number);
      if (number % 10 === 0) await client.wait(1);
    }
    client.reconnect();
    client.acquire(90);
    client.isReachable = true;
    await client.wait(30);
    expect(client.found).toEqual([]);
    expect(client.holders).toEqual({ holders: 90, unsure: 0 });
  });

  it('counts as holders all locks except those released while the client’s list of holds is being sent in several batches', async () => {
    const client = new ReportingClient(10_000);
    const holds = MAX_BATCH_HOLDS + 500;
    for (let number = 1; number <= holds; number += 1) client.acquire(number);
    const early = 7;
    const late = MAX_BATCH_HOLDS + 7;
    client.spoil = (batch) => {
      client.spoil = (next) => next;
      client.release(early);
      client.release(late);
      return batch;
    };
    await client.wait(20);
    expect(client.holders).toEqual({ holders: holds - 2, unsure: 0 });
    expect(client.found).toEqual([]);
  });

  it('marks the holder count as unsure while the first batch of the client’s list of holds is refused, until it is resent', async () => {
    const client = new ReportingClient(10_000);
    client.spoil = (batch) => (batch.holdsMore ? { ...batch, app: 7 } : batch);
    const holds = MAX_BATCH_HOLDS + 500;
    for (let number = 1; number <= holds; number += 1) client.acquire(number);
    await client.wait(20);
    const { holders, unsure } = client.holders;
    expect(unsure).toBe(holders);
    client.spoil = (batch) => batch;
    await client.wait(20);
    expect(client.holders).toEqual({ holders: holds, unsure: 0 });
  });
});
