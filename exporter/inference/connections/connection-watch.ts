import type { Clock, Timer } from '../../../contract/clock.js';
import { groupBy } from '../../model/basics.js';
import type { ConnectionEvidence, TimeSpan } from '../../model/events.js';
import type { Log } from '../../model/log.js';
import { MAX_CLIENTS } from '../../redis/client-list.js';
import type { Deployment } from '../../redis/deployment.js';
import { readFailure } from '../../redis/errors.js';
import { MASTERS_REFRESH_MS, PerMaster } from '../../redis/per-master.js';
import { COMMANDS } from '../../redis/rights.js';
import { OTHER_EXPORTERS, type OtherExporters, TWIN } from '../../sources/other-exporters.js';
import { msToMultiple } from '../../sources/schedule.js';
import { CLOSING_MS, type TimingNeed } from '../../store/watch/late-holders.js';
import type { Connection, ConnectionLog } from './connection-log.js';
import { type ConnectionsState, NodeConnections } from './node-connections.js';

export interface ConnectionWatchOptions {
  readonly deployment: Pick<Deployment, 'knownNodes'>;
  /**
   * Client name of the exporter's own connections for this database, used to recognise other exporters in CLIENT LIST.
   */
  readonly connectionName?: string | undefined;
  readonly clock: Clock;
  readonly log: Log;
  /** Whether open connections alone page. Otherwise they open a ticket. */
  readonly pages: boolean;
  /**
   * How much the alerts depend on exact connection times, which sets how often INFO is polled. Default `decisive`, the
   * highest need.
   */
  readonly timingNeed?: () => TimingNeed;
  /** Called for each expired lock whose holder is not checked, because `MAX_PENDING` checks are already waiting. */
  readonly onTooMany: () => void;
  readonly onInternalError: (error: unknown) => void;
}

interface PendingExpiry {
  /** When the holder was granted the lock, or last renewed it. */
  readonly lastWrite: TimeSpan;
  /** The lock had expired by this time. */
  readonly expiredMs: number;
  readonly answer: (evidence: ConnectionEvidence) => void;
  /**
   * Connections by host, for the hosts on which the holder may run and that have sent nothing since the lock expired.
   * Undefined before `answer` is first called.
   */
  silentHosts: (readonly Connection[])[] | undefined;
}

/**
 * How long after a lock's expiry to wait for the hosts on which its holder may run to send a command, which proves them
 * alive. Later commands are not used as evidence.
 */
const SILENCE_MS = 180_000;
const MAX_PENDING = 1000;

export const CONNECTION_HINTS: Readonly<Record<Exclude<ConnectionsState, 'ok'>, string>> = {
  starting: 'wait until Redis replies',
  refused: `give the Redis user ${COMMANDS.info} ${COMMANDS.connections}, or use --trace auto`,
  too_many_clients: `Redis has more than ${MAX_CLIENTS} clients, so use --trace auto`,
  replica: 'this Redis is a replica, and the holders connect to its master; use the address of the master',
  incomplete_list:
    'CLIENT LIST shows only some of the clients, as behind several proxies, so use --trace auto',
};

/**
 * Infers whether the holder of an expired lock was alive. A process that exits closes its connections. So if every
 * connection that was open when the lock was last taken or renewed is still open after the expiry, the holder has not
 * exited.
 *
 * A host that crashes closes nothing. So each host that was active since the lock was last written must also send
 * something after the expiry. It must do so on a connection that it already had, because another host may take over its
 * address.
 *
 * The connections of all masters count, because a lock may have moved with its cluster slot.
 */
export class ConnectionWatch {
  readonly #options: ConnectionWatchOptions;
  readonly #nodes = new PerMaster<NodeConnections>();
  readonly #pending = new Set<PendingExpiry>();
  #timer: Timer | undefined;
  #logged: ConnectionsState | undefined;
  #hasWarnedOfAddress = false;
  #hadTwin = false;

  constructor(options: ConnectionWatchOptions) {
    this.#options = options;
  }

  get pages(): boolean {
    return this.#options.pages;
  }

  get state(): ConnectionsState {
    const states = [...this.#nodes.values()].map(({ state }) => state);
    return states.length === 0 ? 'starting' : (states.find((state) => state !== 'ok') ?? 'ok');
  }

  get countsClosely(): boolean {
    return [...this.#nodes.values()].some(({ pace }) => pace !== 'coarse');
  }

  /** Which kind of other exporter, if any, is connected to the same Redis. Undefined until CLIENT LIST was read. */
  get others(): OtherExporters | undefined {
    const found = [...this.#nodes.values()].map(({ others }) => others);
    return OTHER_EXPORTERS.find((one) => found.includes(one));
  }

  /** The shortest known idle `timeout` among the masters. */
  get idleTimeoutMs(): number | undefined {
    const known = [...this.#nodes.values()].flatMap(({ idleTimeoutMs }) => idleTimeoutMs ?? []);
    return known.length > 0 ? Math.min(...known) : undefined;
  }

  /** Whether several application connections are open and all come from one host, which may be a proxy. */
  get hasOneAddress(): boolean {
    const [only, ...others] = applicationHosts(this.#logs());
    return only !== undefined && only.length > this.#logs().length && others.length === 0;
  }

  /**
   * Whether some host may have taken a lock in the last `periodMs`, but cannot be proven alive: Redis pushes messages
   * to all of its connections, so their idle times mean nothing.
   */
  hasSilentHost(periodMs: number): boolean {
    const sinceMs = this.#options.clock.monoMs() - periodMs;
    return applicationHosts(this.#logs()).some(
      (own) =>
        own.every(({ canProveLiveness }) => !canProveLiveness) &&
        own.some(({ isListener, silentMs }) => !isListener && silentMs >= sinceMs),
    );
  }

  start(): void {
    void this.#refresh().catch(this.#options.onInternalError);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    for (const node of this.#nodes.values()) node.close();
    this.#nodes.clear();
    this.#answerAll();
  }

  /**
   * Checks whether the holder of a lock that has just expired is alive, and calls `answer` with the result. After
   * `silent` (a host has sent nothing since the expiry), a second call with `open` (alive) may follow. Any other result
   * is final.
   */
  ask(lastWrite: TimeSpan | undefined, answer: PendingExpiry['answer']): void {
    const isFull = this.#pending.size >= MAX_PENDING;
    if (isFull) this.#options.onTooMany();
    if (lastWrite === undefined || isFull) answer('unseen');
    else
      this.#pending.add({
        lastWrite,
        answer,
        expiredMs: this.#options.clock.monoMs(),
        silentHosts: undefined,
      });
  }

  /**
   * Share of the last `periodMs` in which the holder of a lock with this lease could have been proven alive at its
   * expiry. That requires that no connection that was open when the lock was taken closes during the lease.
   */
  stableShare(leaseMs: number, periodMs: number): number {
    const nowMs = this.#options.clock.monoMs();
    const spans = this.#logs()
      .flatMap(({ gaps }) => gaps)
      .map(
        ({ fromMs, goneMs, untilMs }) => [Math.max(fromMs, goneMs - leaseMs - CLOSING_MS), untilMs] as const,
      )
      .filter(([, untilMs]) => untilMs > nowMs - periodMs)
      .sort(([a], [b]) => a - b);
    let [stableMs, atMs] = [0, nowMs - periodMs];
    for (const [fromMs, untilMs] of [...spans, [nowMs, nowMs] as const]) {
      stableMs += Math.max(0, fromMs - atMs);
      atMs = Math.max(atMs, Math.min(untilMs, nowMs));
    }
    return periodMs > 0 && this.state === 'ok' ? stableMs / periodMs : 0;
  }

  async #refresh(): Promise<void> {
    const { clock, deployment, onInternalError, connectionName, timingNeed } = this.#options;
    this.#timer = clock.setTimer(() => this.start(), msToMultiple(clock.monoMs(), MASTERS_REFRESH_MS));
    this.#logState();
    this.#warnOfAddress();
    this.#warnOfTwin();
    this.#answerAll();
    const set = await deployment.knownNodes().catch(readFailure);
    if (!('masters' in set) || this.#timer === undefined) return;
    const hooks = { needsList: () => this.#pending.size > 0, onListed: () => this.#answerAll() };
    this.#nodes.update(set, (node) => node.close());
    this.#nodes.fill(
      (master) =>
        new NodeConnections(master, { clock, onInternalError, connectionName, timingNeed, ...hooks }),
    );
  }

  #logs(): ConnectionLog[] {
    return [...this.#nodes.values()].map(({ log }) => log);
  }

  #answerAll(): void {
    const logs = this.#logs();
    // Check an expired lock only once every master's last CLIENT LIST is at least `CLOSING_MS` newer than the expiry.
    // Masters without a valid CLIENT LIST are not waited for.
    const listedMs = Math.min(...logs.map((log) => log.listedMs ?? Number.POSITIVE_INFINITY));
    for (const expiry of this.#pending) {
      if (listedMs < expiry.expiredMs + CLOSING_MS) continue;
      const isFirst = expiry.silentHosts === undefined;
      const evidence = (isFirst && gapDuring(expiry.lastWrite, logs)) || hostEvidence(expiry, logs);
      if (evidence !== 'silent' || listedMs > expiry.expiredMs + SILENCE_MS) this.#pending.delete(expiry);
      if (isFirst || evidence === 'open') expiry.answer(evidence);
    }
  }

  #warnOfAddress(): void {
    if (this.#hasWarnedOfAddress || !this.pages || !this.hasOneAddress) return;
    this.#hasWarnedOfAddress = true;
    this.#options.log.warn('all clients of Redis have one address', {
      hint: 'if it is that of a proxy or a service mesh, a host that dies can page; there, set --watch-connections=ticket and rely on the trace',
    });
  }

  #warnOfTwin(): void {
    const hasTwin = this.others === 'twin';
    if (hasTwin && !this.#hadTwin) this.#options.log.warn(TWIN.statement, { hint: TWIN.advice });
    this.#hadTwin = hasTwin;
  }

  #logState(): void {
    const { state } = this;
    if (state === 'starting' || state === this.#logged) return;
    this.#logged = state;
    if (state === 'ok') this.#options.log.info('connections are watched');
    else
      this.#options.log.warn('connections are not watched, so a late holder looks like a dead one', {
        reason: state,
        hint: CONNECTION_HINTS[state],
      });
  }
}

function applicationHosts(logs: readonly ConnectionLog[]): (readonly Connection[])[] {
  const connections = logs.flatMap(({ open }) => [...open]).filter(({ role }) => role === 'application');
  return [...groupBy(connections, ({ host }) => host).values()];
}

function gapDuring(lastWrite: TimeSpan, logs: readonly ConnectionLog[]): ConnectionEvidence | undefined {
  if (logs.length === 0) return 'unseen';
  const reasons = logs.map(
    ({ gaps }) =>
      gaps.find(({ fromMs, untilMs }) => fromMs <= lastWrite.untilMs && lastWrite.fromMs <= untilMs)?.why,
  );
  return reasons.find(Boolean);
}

function hostEvidence(expiry: PendingExpiry, logs: readonly ConnectionLog[]): ConnectionEvidence {
  const { lastWrite, expiredMs } = expiry;
  const hosts = expiry.silentHosts ?? activeHosts(lastWrite, logs);
  // The holder's host must have been active when it took the lock. If none was, we missed its connection, for example
  // because it uses the exporter's connection name.
  if (hosts.length === 0) return 'unseen';
  expiry.silentHosts = hosts.filter((own) => !own.some(({ activeMs }) => activeMs > expiredMs));
  return expiry.silentHosts.length === 0 ? 'open' : 'silent';
}

/**
 * Connections that may have been open when the holder last took or renewed the lock, grouped by host. Leaves out hosts
 * that have sent nothing since before that time, because the holder cannot be on them.
 */
function activeHosts(lastWrite: TimeSpan, logs: readonly ConnectionLog[]): (readonly Connection[])[] {
  const candidates = logs
    .flatMap(({ open }) => [...open])
    .filter(({ role, notBeforeMs }) => role === 'application' && notBeforeMs <= lastWrite.untilMs);
  const hosts = groupBy(candidates, ({ host }) => host).values();
  return [...hosts].filter((own) => own.some(({ silentMs }) => silentMs >= lastWrite.fromMs));
}
