// The places of the overview that must point to a resource with an open ticket.
import { MINUTE } from '../../simulation/clock.js';
import { askLines } from '../../support/history.js';
import type { Choice } from '../../support/panel-queries.js';
import { queryOf } from '../dashboards/shown.js';
import { STEPS } from './rules.js';

/** As Grafana sets them for the last hour. */
const TIMES = { rateInterval: '4m', range: '1h', intervalMs: MINUTE };
export const PLACES = { status: 'Status', where: 'Where, and why?', table: 'Resources / Status' } as const;
const WORDS = new Map(queryOf(PLACES.table).words);

/** The rank of a status by Unix second. */
export type Ranks = ReadonlyMap<number, number>;
/** By resource. The status of all resources has the name ''. */
export type Shown = ReadonlyMap<string, Ranks>;

export function overviewQuery(place: string, choice: Choice = {}): string {
  return queryOf(place, choice, TIMES).expr;
}

/** The words that the table shows for a rank. */
export function wordsOf(rank: number): string {
  return WORDS.get(String(rank))?.text ?? '';
}

/** Asks the shipped query at every evaluation of the rules. */
export async function readPlace(url: string, place: string, choice?: Choice): Promise<Shown> {
  const lines = await askLines(url, overviewQuery(place, choice), STEPS);
  return new Map(lines.map(({ labels, byTime }) => [labels.resource ?? '', byTime]));
}
