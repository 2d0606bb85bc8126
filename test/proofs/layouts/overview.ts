import { sumBy } from '../../../exporter/model/basics.js';
import { MINUTE, SECOND, START_MS } from '../../simulation/clock.js';
import { askHistory } from '../../support/history.js';
import { queryPanels, shippedDashboards, substitute } from '../../support/panel-queries.js';
import { LENGTH_MS } from './workload.js';

export const MINUTES = Array.from({ length: LENGTH_MS / MINUTE }, (_, at) => at + 1);

/** The figures of one query by minute, and then by resource. A figure of all resources has the name ''. */
export type Shown = Record<number, Record<string, number>>;

/** A query of the overview. */
export interface Place {
  /** The start of the panel's title. */
  readonly panel: string;
  /** The title of a column, or the letter of a query. Default: A. */
  readonly query?: string;
  /** A count depends on where the time shown ends, so the page is loaded again every minute. Bars are added up. */
  readonly count?: 'total' | 'bars';
}

/** As Grafana sets them for the last hour. */
const TIMES = { rateInterval: '4m', range: '1h', intervalMs: MINUTE };
const PANELS = shippedDashboards()
  .filter(({ uid }) => uid === 'redis-lock-overview')
  .flatMap(queryPanels);

export async function readOverview(url: string, place: Place): Promise<Shown> {
  const expr = substitute(exprOf(place), TIMES);
  const secondsOf = (minute: number) => (START_MS + minute * MINUTE) / SECOND;
  const ask = async (first: number, last: number) =>
    (await askHistory(url, expr, { start: secondsOf(first), end: secondsOf(last), step: 60 })).result;
  const whole = place.count ? undefined : await ask(1, MINUTES.length);
  const shown: Shown = {};
  for (const minute of MINUTES) {
    const lines = whole ?? (await ask(place.count === 'bars' ? 1 : minute, minute));
    shown[minute] = Object.fromEntries(
      lines.flatMap(({ metric, values }) => {
        const points = whole ? values.filter(([atS]) => atS === secondsOf(minute)) : values;
        return points.length === 0
          ? []
          : [[metric.resource ?? '', sumBy(points, ([, text]) => Number(text))]];
      }),
    );
  }
  return shown;
}

function exprOf({ panel: title, query = 'A' }: Place): string {
  const panel = PANELS.find((one) => one.title.startsWith(title));
  const [, letter = query] = new RegExp(`"Value #(\\w)":"${query}"`).exec(JSON.stringify(panel)) ?? [];
  const target = panel?.targets.find(({ refId }) => refId === letter);
  if (target === undefined) throw new Error(`The overview lacks ${title} / ${query}`);
  return target.expr;
}
