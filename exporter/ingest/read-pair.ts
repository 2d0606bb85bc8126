import type { AcquireEvent, ReleaseEvent } from '../../contract/wire/event.js';
import { PAIR_COLUMNS, type Pair, pairSchema } from '../../contract/wire/pair.js';
import { createReader, type Read } from './schema-reader.js';

type Granted = Extract<AcquireEvent, { outcome: 'acquired' }>;
type Released = Extract<ReleaseEvent, { outcome: 'released' }>;

const readColumns = createReader(pairSchema);

/** Turns a pair into the two ordinary events that it stands for. Nothing behind this function knows pairs. */
export function readPair(entry: readonly unknown[]): Read<readonly [Granted, Released]> {
  if (entry.length !== PAIR_COLUMNS.length) {
    const message = `must hold ${PAIR_COLUMNS.length} values, as a pair does`;
    return { fault: { reason: 'bad_format', path: '', message } };
  }
  const read = readColumns(entry);
  if ('data' in read) return { data: [grantOf(read.data), releaseOf(read.data)] };
  return { fault: { ...read.fault, path: PAIR_COLUMNS[Number(read.fault.path.split('.')[0])] ?? '' } };
}

function grantOf(pair: Pair): Granted {
  const [resource, lock, owner, fenceOffset, mode, waitUs, attempts, leaseMs, watchdog, grantUs] = pair;
  const event: Granted = {
    kind: 'acquire',
    outcome: 'acquired',
    atMs: grantAtMs(pair),
    resource,
    lock,
    serverUs: grantUs,
    owner,
    mode,
    waitMs: waitUs / 1000,
    attempts,
    leaseMs,
    watchdog,
  };
  if (fenceOffset !== null) event.fence = grantUs + fenceOffset;
  return event;
}

function releaseOf(pair: Pair): Released {
  const [resource, lock, owner, fenceOffset, , , , leaseMs, , grantUs] = pair;
  const event: Released = {
    kind: 'release',
    outcome: 'released',
    atMs: grantAtMs(pair) + pair[14],
    resource,
    lock,
    serverUs: grantUs + pair[16],
    owner,
    holdMs: pair[11] / 1000,
    leaseMs,
    renewals: 0,
    peakUse: pair[12] / 1000,
    lost: false,
    settledUs: grantUs + pair[15],
    loopDelayMs: pair[13] / 1000,
  };
  if (fenceOffset !== null) event.fence = grantUs + fenceOffset;
  return event;
}

function grantAtMs(pair: Pair): number {
  return Math.floor(pair[9] / 1000) + pair[10];
}
