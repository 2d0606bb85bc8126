import { sumBy } from '../../exporter/model/basics.js';
import { shortTime } from '../../exporter/model/durations.js';
import type { ResourceFigures } from '../../exporter/model/figures.js';
import { percentText } from '../../exporter/text/plain.js';

type Count = 'calls' | 'renewals' | 'notOwned' | 'lost';
export type Figures = Pick<ResourceFigures, Count | 'outcomes' | 'periodMs' | 'leaseUseP99'>;

/** Reads the figures that the page shows. Empty if the exporter does not answer. */
export async function readFigures(localUrl: string): Promise<readonly Figures[]> {
  try {
    const response = await fetch(`${localUrl}/api/v1/resources`, { signal: AbortSignal.timeout(2000) });
    const { resources = [] } = (await response.json()) as { resources?: Figures[] };
    return resources;
  } catch {
    return [];
  }
}

/** One line with the four numbers of all resources together. Undefined before the first call. */
export function summarise(resources: readonly Figures[]): string | undefined {
  const sum = (name: Count) => resources.reduce((total, one) => total + (one[name] ?? 0), 0);
  if (sum('calls') === 0) return undefined;
  const periodMs = Math.max(...resources.map((one) => one.periodMs));
  const rate = (name: Count) => ((sum(name) * 1000) / periodMs).toFixed(1);
  const share = (outcome: 'refused' | 'failed') =>
    percentText(sumBy(resources, ({ outcomes }) => outcomes?.[outcome] ?? 0) / sum('calls'));
  const figures = [
    `${rate('calls')} acquires/s`,
    `${share('refused')} refused`,
    `${share('failed')} failed`,
    `worst lease use P99 ${leaseUseText(resources)}`,
    `${rate('renewals')} renewals/s`,
    `unlock returned 0: ${sum('notOwned')}`,
    `locks lost: ${sum('lost')}`,
  ];
  return `last ${shortTime(periodMs)}: ${figures.join(', ')}`;
}

function leaseUseText(resources: readonly Figures[]): string {
  const [worst] = resources.flatMap(({ leaseUseP99 }) => leaseUseP99 ?? []).sort((a, b) => b.above - a.above);
  if (worst === undefined) return 'unknown';
  const { above, atMost } = worst;
  return atMost === null || above >= 1 ? `> ${Math.round(above * 100)}%` : `≤ ${Math.round(atMost * 100)}%`;
}
