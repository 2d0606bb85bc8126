import type { PageExpiries, PageFinding, PageStatus } from './ports.js';

/** The answer to: are locks safe now? */
export interface Verdict {
  readonly answer: 'yes' | 'no' | 'doubtful' | 'unknown';
  readonly text: string;
  /** Gaps in this exporter's coverage, and how to close them. */
  readonly blindSpots: readonly string[];
}

/** How long a finding counts as recent. */
export const RECENT_MS = 15 * 60_000;

/** Kinds of finding that count as broken mutual exclusion. */
const BROKEN = ['overlap', 'split_brain', 'fence_regression'];

/** Judges the recent findings, and whether the exporter sees enough for a verdict. */
export function judgeLocks(
  findings: readonly PageFinding[],
  status: PageStatus,
  nowMs: number,
  expiries?: PageExpiries,
): Verdict {
  const recent = findings.filter(({ foundAtMs }) => nowMs - foundAtMs < RECENT_MS);
  const broken = recent.filter(({ kind }) => BROKEN.includes(kind));
  const blindSpots = findBlindSpots(status, expiries);
  const lately = 'in the last 15 minutes';
  if (broken.length > 0) {
    // The exporter keeps only the latest findings.
    const times = broken.length === 1 ? 'once' : `at least ${broken.length} times`;
    return {
      answer: 'no',
      text: `No. Two held the same lock ${times} ${lately}: ${resourcesOf(broken)}.`,
      blindSpots,
    };
  }
  if (recent.length > 0) {
    const holds = recent.length === 1 ? 'One hold' : `At least ${recent.length} holds`;
    const text = `Not quite. ${holds} lost the lock or its client ${lately}, and nobody else is known to have entered: ${resourcesOf(recent)}.`;
    return { answer: 'doubtful', text, blindSpots };
  }
  if (expiries && expiries.resources.length > 0) {
    const text = `Not quite. Locks expired instead of being released ${lately}: ${expiries.resources.join(', ')}. Their holders died, or worked on without the lock.`;
    return { answer: 'doubtful', text, blindSpots };
  }
  if (status.sampler.status !== 'ok' && status.producers === 0)
    return { answer: 'unknown', text: 'Nobody can say: this exporter sees no locks.', blindSpots };
  return {
    answer: 'yes',
    text: `Yes, as far as this exporter sees. Nothing was found ${lately}.`,
    blindSpots,
  };
}

function findBlindSpots({ sampler, producers }: PageStatus, expiries: PageExpiries | undefined): string[] {
  const { mode, status, reason } = sampler;
  const spots: string[] = [];
  if (mode === 'off') spots.push('Redis is not read, because of --sample-mode off.');
  else if (status !== 'ok')
    spots.push(`Redis is not read now (${reason ?? status}): the log says what to do.`);
  else if (expiries?.isComplete === false)
    spots.push('Not every lock is watched as it changes, so some expiries are not seen.');
  if (producers === 0)
    spots.push('No lock client reports here, so refused attempts and slow work are not seen.');
  return spots;
}

function resourcesOf(findings: readonly PageFinding[]): string {
  return [...new Set(findings.map(({ resource }) => resource))].join(', ');
}
