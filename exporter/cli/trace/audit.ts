import type { Clock } from '../../../contract/clock.js';
import type { ClientCommand, Conclusion, Tracer, TraceSelection } from '../../inference/trace/events.js';
import { LeaseProbe } from '../../inference/trace/lease-probe.js';
import { openMonitor } from '../../inference/trace/monitor.js';
import { createTracer } from '../../inference/trace/rules/tracer.js';
import type { Stopped } from '../../inference/trace/stopped.js';
import { US_PER_MS } from '../../model/basics.js';
import { sleep } from '../../model/sleep.js';
import type { SampledNode } from '../../redis/deployment.js';
import type { Omission } from './omissions.js';

/**
 * Callbacks of an audit. An audit is one run of the `trace` command: it reads MONITOR output, live or from a file, and
 * a tracer derives lock events from the commands.
 */
export interface AuditListener {
  readonly emit: (event: Conclusion) => void;
  readonly onCommand: (command: ClientCommand) => void;
  /**
   * Reports progress. `share` is the part of the input read so far, from 0 to 1; undefined if its length is not known.
   */
  readonly onProgress: (share: number | undefined, commands: number) => void;
  /** Resolves when the user ends the audit early. */
  readonly interrupted: Promise<unknown>;
}

export interface AuditOptions extends AuditListener {
  readonly selection: TraceSelection | undefined;
}

/** The part of the traffic that an audit has read. */
export interface TrafficRead {
  /** Redis's clock at the start. */
  sinceUs: number | undefined;
  /** Length of time that the input covers, not counting gaps in it. */
  tracedMs: number;
  /** Commands of clients, without those inside scripts. */
  commands: number;
  unreadableLines: number;
  gaps: number;
  /** Keys, holds and calls that were dropped because a table was full. */
  evicted: number;
  readonly omissions: Set<Omission>;
  /** Why the input was not read to its end. */
  stopped: { readonly reason: string; readonly message: string } | undefined;
}

/**
 * What an audit has read, or why it failed. After a live audit, `obstacles` lists the reasons why a running exporter
 * would refuse to use MONITOR on these masters.
 */
export type AuditResult =
  (TrafficRead & { readonly obstacles?: readonly Stopped[] }) | { readonly problem: string };

/**
 * How long after a lock has expired the tracer waits for its holder's next command. A later command is not detected.
 */
const WAIT_FOR_HOLDER_MS = 3_600_000;
export const INTERRUPTED = { reason: 'interrupted', message: 'it was interrupted' } as const;

export function nothingRead(): TrafficRead {
  const counts = { tracedMs: 0, commands: 0, unreadableLines: 0, gaps: 0, evicted: 0 };
  return { sinceUs: undefined, stopped: undefined, omissions: new Set(), ...counts };
}

export interface AuditRequest extends AuditListener {
  /** True if the settings select which keys are locks. Otherwise locks are recognised by how they are used. */
  readonly hasSelection: boolean;
  /** The only key that is traced, with one character for each byte. It needs no proof that it is a lock. */
  readonly key: string | undefined;
}

/** Runs an audit on a file, or on one configured Redis. */
export interface Auditor {
  /**
   * Audits saved MONITOR output. A `problem` is worded to follow the file's name, such as "does not exist".
   * @param path `-` is standard input
   */
  readFile(path: string, request: AuditRequest): Promise<AuditResult>;
  readRedis(forMs: number, request: AuditRequest): Promise<AuditResult>;
}

/** Creates the tracer for one MONITOR stream. It also traces the locks of this project's own lock client. */
export function auditTracer({ selection, emit }: AuditOptions, coverage: TrafficRead): Tracer {
  const onEvicted = () => {
    coverage.evicted += 1;
  };
  return createTracer({
    selection,
    emit,
    onEvicted,
    waitForHolderMs: WAIT_FOR_HOLDER_MS,
    includesOwnClient: true,
  });
}

export interface ServerAuditOptions extends AuditOptions {
  readonly clock: Clock;
  readonly forMs: number;
  readonly budgetBytesPerS: number;
}

interface Stream {
  readonly ended: Promise<Stopped | undefined>;
  close(): Promise<void>;
}

/** How long MONITOR stays open after the audit ends, to receive commands that Redis has already run. */
const DRAIN_MS = 300;

/**
 * Runs MONITOR on all masters in parallel, until the time is up, the user interrupts, or a safety limit such as the
 * byte budget stops one stream. Resolves with `Stopped` if a master cannot be traced at all.
 */
export async function auditServers(
  masters: readonly SampledNode[],
  options: ServerAuditOptions,
): Promise<TrafficRead | Stopped> {
  const { clock, forMs } = options;
  const coverage = nothingRead();
  let startMs: number | undefined;
  const onProgress = () => {
    if (startMs !== undefined) options.onProgress((clock.monoMs() - startMs) / forMs, coverage.commands);
  };
  const opened = await Promise.all(masters.map((node) => openStream(node, options, coverage, onProgress)));
  const streams = opened.filter((one) => 'ended' in one);
  const refusal = opened.find((one) => 'reason' in one);
  if (refusal === undefined) {
    startMs = clock.monoMs();
    const after = (ms: number) => sleep(clock, ms).then(() => undefined);
    const stopped = Promise.race(streams.map(({ ended }) => ended));
    coverage.stopped = await Promise.race([
      stopped,
      after(forMs),
      options.interrupted.then(() => INTERRUPTED),
    ]);
    coverage.tracedMs = clock.monoMs() - startMs;
    await Promise.race([stopped, after(DRAIN_MS)]);
  }
  await Promise.all(streams.map((stream) => stream.close()));
  return refusal ?? coverage;
}

async function openStream(
  node: SampledNode,
  options: ServerAuditOptions,
  coverage: TrafficRead,
  onProgress: () => void,
): Promise<Stream | Stopped> {
  const tracer = auditTracer(options, coverage);
  const monitor = await openMonitor({
    node,
    clock: options.clock,
    budgetBytesPerS: options.budgetBytesPerS,
    leaseProbe: new LeaseProbe(),
    needsServerLimit: false,
    onCommand: (command) => {
      coverage.commands += 1;
      options.onCommand(command);
      tracer.apply(command);
    },
    onProgress: (untilUs) => {
      tracer.tick(untilUs);
      onProgress();
    },
  });
  if ('reason' in monitor) return monitor;
  coverage.sinceUs ??= monitor.sinceUs;
  const close = async () => {
    await monitor.close();
    tracer.interrupt();
  };
  return { ended: monitor.ended, close };
}

/** Adds up the results from the files of several servers. Time in which the files overlap counts once. */
export function sumOf(parts: readonly TrafficRead[]): TrafficRead {
  const sum = nothingRead();
  let untilMs = 0;
  for (const part of parts.toSorted((a, b) => (a.sinceUs ?? 0) - (b.sinceUs ?? 0))) {
    const sinceMs = (part.sinceUs ?? 0) / US_PER_MS;
    sum.tracedMs += Math.max(0, part.tracedMs - Math.max(0, untilMs - sinceMs));
    untilMs = Math.max(untilMs, sinceMs + part.tracedMs);
    sum.sinceUs ??= part.sinceUs;
    sum.stopped ??= part.stopped;
    for (const count of ['commands', 'unreadableLines', 'gaps', 'evicted'] as const)
      sum[count] += part[count];
    for (const omission of part.omissions) sum.omissions.add(omission);
  }
  return sum;
}
