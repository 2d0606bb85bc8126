import type { Application } from '../apps/application.js';
import type { Hold } from '../apps/truth.js';
import { timeText } from '../clock.js';
import type { Account } from '../recording.js';

const ENDS = {
  released: 'the holder releases the lock',
  expired: 'the lock expires',
  deleted: 'somebody else deletes the lock',
  evicted: 'Redis evicts the lock',
};
const WORK_ENDS = {
  finished: 'the work ends',
  left: 'the work ends, and leaves the lock to expire',
  killed: 'the process is killed',
};

export type Step = readonly [atMs: number, text: string];

/** What happened to one hold, a line for each step. @param more further steps, such as alerts */
export function storyOf(app: Application, hold: Hold, more: readonly Step[], account?: Account): string[] {
  const { key, grantedMs, grantedOn, renewedMs, incident, end, done, back } = hold;
  const struck = incident ? `; incident: ${incident}` : '';
  const steps: (Step | false | undefined)[] = [
    [
      grantedMs,
      `${key} is granted to ${grantedOn.address} for ${Math.round((hold.leaseEndMs - renewedMs) / 1000)} s${struck}`,
    ],
    renewedMs > grantedMs && [
      renewedMs,
      end ? 'the last renewal' : 'it is still renewed when the world ends',
    ],
    done && [done.atMs, WORK_ENDS[done.how]],
    end && [end.atMs, ENDS[end.how]],
    back && [back.atMs, `the holder comes back on ${back.on.address}`],
  ];
  const findings = account?.findings.map(
    ({ kind, pages, why }) => `${kind} (${pages ? 'pages as' : 'no page:'} ${why})`,
  );
  return [
    historyOf(app, grantedMs),
    ...linesOf([...steps.flatMap((step) => (step ? [step] : [])), ...more]),
    ...(findings ? [`findings: ${findings.join('; ') || 'none'}`] : []),
  ];
}

export function linesOf(steps: readonly Step[]): string[] {
  return steps.toSorted(([a], [b]) => a - b).map(([atMs, text]) => `${timeText(atMs)}  ${text}`);
}

/** The earlier holds, from which the exporter has learned. */
function historyOf({ truth }: Application, untilMs: number): string {
  const earlier = truth.holds.filter(({ grantedMs }) => grantedMs < untilMs);
  const [released, expired] = ['released', 'expired'].map(
    (how) => earlier.filter(({ end }) => end?.how === how).length,
  );
  const last = earlier.findLast(({ incident }) => incident);
  const incident = last ? `; the last incident was at ${timeText(last.grantedMs)}` : '';
  return `earlier holds: ${released} released, ${expired} expired${incident}`;
}

/** The hold that an alert without a cause is most likely about: the last that was not released, or else the last. */
export function suspectOf({ truth }: Application, atMs: number): Hold | undefined {
  const earlier = truth.holds.filter(({ grantedMs }) => grantedMs <= atMs).slice(-100);
  return earlier.findLast(({ end }) => end && end.how !== 'released' && end.atMs <= atMs) ?? earlier.at(-1);
}
